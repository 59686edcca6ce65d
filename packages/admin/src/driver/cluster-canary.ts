import type { CanaryCounts, CanaryWatch } from '@nodosum/kernel/internal'
import { type CanaryLimits, type CanaryReport, compareCalls } from '../core/canary-report.ts'
import { isPresent } from '../core/node-report.ts'
import { isObject } from '../core/peer-protocol.ts'
import type { AdminNode } from '../ports.ts'
import type { Deadline } from './deadline.ts'
import { deniedReason, responseOrReason } from './response-or-reason.ts'

/** Collects the counts of every member. They stay on the members, so any node can serve any poll. */
export async function canaryReport(
  node: AdminNode,
  watch: CanaryWatch,
  limits: CanaryLimits,
  deadline: Deadline,
): Promise<CanaryReport> {
  const counts: CanaryCounts[] = []
  const silent: string[] = []
  const unobserved: string[] = []
  const reads = node
    .members()
    .filter(isPresent)
    .map(async ({ nodeId }, at) => {
      const response = await responseOrReason(() =>
        at === 0
          ? localCanaryCounts(node, watch)
          : node.ask(nodeId, { get: 'canary', watch }, { timeoutMs: deadline() }),
      )
      if (isCounts(response)) {
        counts.push(response)
        if (response.isTruncated) unobserved.push(`${nodeId} (too many methods)`)
      } else if (
        typeof response !== 'string' ||
        ['not responding', deniedReason].includes(response)
      )
        silent.push(nodeId)
      else unobserved.push(`${nodeId} (${response})`)
    })
  await Promise.all(reads)
  const tagged = node.members().filter(({ tags }) => tags[watch.tag] === watch.value)
  const applications = new Set(tagged.flatMap((member) => member.applications))
  return {
    canaries: tagged.map(({ nodeId, bootId, state }) => ({ node: nodeId, bootId, state })),
    ...compareCalls(counts, applications, limits),
    silent,
    unobserved,
  }
}

/** Returns this node's counts, or null for a malformed request. */
export function localCanaryCounts(node: AdminNode, watch: unknown): CanaryCounts | null {
  const { id, tag, value } = isObject(watch) ? watch : {}
  if (typeof id !== 'string' || typeof tag !== 'string' || typeof value !== 'string') return null
  return node.canaryCounts({ id, tag, value })
}

function isCounts(response: unknown): response is CanaryCounts {
  const isRow = (row: unknown): boolean =>
    isObject(row) && [row.calls, row.failed, row.running].every(Number.isSafeInteger)
  const { methods, outages = [] } = isObject(response) ? response : {}
  return (
    Array.isArray(methods) &&
    methods.every(isRow) &&
    Array.isArray(outages) &&
    outages.every(isObject)
  )
}
