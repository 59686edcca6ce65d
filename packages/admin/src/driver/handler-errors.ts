/** Collects the texts of handlers' errors, which only the payloads scope may see. */
import type { ControlCaller, Scheduler } from '@nodosum/kernel'
import { methodTitle } from '../core/cluster-methods.ts'
import { byName } from '../core/format.ts'
import type { ErrorText, MethodName } from '../core/method-report.ts'
import { payloadsRemedy } from '../core/redaction.ts'
import { sumOf } from '../core/samples.ts'
import type { AdminNode } from '../ports.ts'
import type { Deadline } from './deadline.ts'
import { responseOrReason } from './response-or-reason.ts'

/** They must fit in one message. */
const errorsMax = 50

type LocalError = Omit<MethodName, 'kind'> & ErrorText

/** The errors that handlers have thrown in the last 15 minutes. */
export interface HandlerErrors {
  /** The most frequent first. */
  readonly errors: readonly (Omit<LocalError, 'pattern'> & { readonly nodes: readonly string[] })[]
  /** The nodes with errors whose texts are missing. */
  readonly missing: readonly { readonly node: string; readonly reason: string }[]
}

/** @param peer the node that asks, if it is another. `showsPayloads` then says whether this node's options allow it */
export function localHandlerErrors(
  node: AdminNode,
  scheduler: Scheduler,
  peer?: { readonly caller: ControlCaller; readonly showsPayloads: boolean },
): { readonly errors: readonly LocalError[] } | { readonly problem: string } {
  if (peer?.showsPayloads === false) return { problem: `it hides error texts; ${payloadsRemedy}` }
  const wallMs = (ms: number): number => Math.trunc(ms + scheduler.wallMs() - scheduler.nowMs())
  const all = (node.methodHistories?.() ?? []).flatMap(({ application, method, errorTexts }) => {
    const isShown = peer === undefined || node.showsPayloads(application, method, peer.caller)
    return errorTexts.map((error) => ({
      ...{ application, method, ...error },
      ...{ firstMs: wallMs(error.firstMs), lastMs: wallMs(error.lastMs) },
      ...(!isShown && { text: '[hidden by access rules]', pattern: '' }),
    }))
  })
  return { errors: all.sort((one, other) => other.count - one.count).slice(0, errorsMax) }
}

export async function readHandlerErrors(
  admin: AdminNode,
  scheduler: Scheduler,
  nodes: readonly string[],
  deadline: Deadline,
): Promise<HandlerErrors> {
  const self = admin.members()[0]?.nodeId
  const answers = await Promise.all(
    nodes.toSorted(byName).map(async (node) => ({
      node,
      answer: await responseOrReason(() =>
        node === self
          ? localHandlerErrors(admin, scheduler)
          : admin.ask(node, { get: 'handler-errors' }, { timeoutMs: deadline() }),
      ),
    })),
  )
  const all = answers.flatMap(({ node, answer }) =>
    typeof answer === 'string'
      ? []
      : (answer.errors as LocalError[]).map((one) => ({ ...one, node })),
  )
  const groups = Map.groupBy(all, (one) => `${methodTitle(one)} ${one.pattern}`)
  const errors = [...groups.values()].map((same) => {
    const { application, method, text, pattern } = same[0] as LocalError
    return {
      ...{ application, method, count: sumOf(same, 'count') },
      text: same.every((one) => one.text === text) ? text : pattern,
      firstMs: Math.min(...same.map(({ firstMs }) => firstMs)),
      lastMs: Math.max(...same.map(({ lastMs }) => lastMs)),
      nodes: [...new Set(same.map(({ node }) => node))],
    }
  })
  return {
    errors: errors.sort((one, other) => other.count - one.count),
    missing: answers.flatMap(({ node, answer }) =>
      typeof answer === 'string' ? { node, reason: answer } : [],
    ),
  }
}
