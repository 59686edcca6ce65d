import { createInterface } from 'node:readline'
import type { ClusterReport, NodeRow } from '@nodosum/admin'
import type { DrainProgress } from '@nodosum/admin/internal'
import type { Command } from 'commander'
import type { AdminClient } from '../admin-client.ts'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { invocation } from '../invocation.ts'
import { printNotice, progress, show } from '../output.ts'

/** More than one, because a report or a node's stats may have been collected before the drain began. */
const reportsWithoutDrainMax = 3

/** How long to look for a node that reports. There may be none, if the draining node was the only reachable one. */
const silenceMsMax = 30_000

interface Flags extends AdminFlags {
  readonly wait: boolean
  readonly yes?: boolean
}

type DrainResult = DrainProgress & Pick<NodeRow, 'lastFor'>

export function drain(program: Command): void {
  adminCommand(program, {
    usage: 'drain [node]',
    description:
      'Drain a node: finish in-flight work and reject new work. Waits until done; the process keeps running.',
    example: 'drain shop-2',
  })
    .option('--no-wait', 'return as soon as the drain has started')
    .option('--yes', 'on a terminal, drain the last node of an application without asking')
    .action(async (named: string | undefined, flags: Flags) => {
      const client = await createClient(flags)
      const node = named ?? (await defaultNode(client, 'drain'))
      await warnIfLast(client, node, flags)
      await client.post(`/api/v1/members/${encodeURIComponent(node)}/drain`)
      if (!flags.wait) return show(flags, { node, isOver: false }, () => `${node} is draining`)
      const result = await drained(client, node)
      progress('')
      show(flags, { node, ...result }, () => textOf(node, result))
      if (result.left > 0 || result.stateLost !== undefined) invocation().exitCode = 1
    })
}

export function undrain(program: Command): void {
  adminCommand(program, {
    usage: 'undrain [node]',
    description: 'Undo a drain, so that the node accepts work again.',
    example: 'undrain shop-2',
  }).action(async (named: string | undefined, flags: AdminFlags) => {
    const client = await createClient(flags)
    const node = named ?? (await defaultNode(client, 'undrain'))
    await client.post(`/api/v1/members/${encodeURIComponent(node)}/undrain`)
    show(flags, { node, undrained: true }, () => `${node} accepts work`)
  })
}

/** Returns the connected node's id. Throws if it was auto-discovered: it may be the wrong node. */
async function defaultNode(client: AdminClient, verb: string): Promise<string> {
  const { by, nodes } = await client.get<ClusterReport>('/api/v1/cluster')
  if (!client.isAutoDiscovered) return by
  throw new Failure('usage', `Specify the node to ${verb}: ${Object.keys(nodes).join(', ')}.`)
}

/** Throws if the user declines. A script is only warned, because a shutdown hook must drain the last node too. */
async function warnIfLast(client: AdminClient, node: string, { yes }: Flags): Promise<void> {
  const { state, lastFor } = await client
    .get<NodeRow>(`/api/v1/members/${encodeURIComponent(node)}`)
    .catch((error: unknown): Partial<NodeRow> => {
      // The report may be older than the node, so the drain itself decides whether it exists.
      if (error instanceof Failure && error.code === 'ERR_NODOSUM_PEER_UNKNOWN') return {}
      throw error
    })
  if (lastFor === undefined || state === 'draining') return
  printNotice(
    `No other node accepts work for ${lastFor.join(', ')}: after this drain, requests fail with NO_TARGET and jobs wait`,
  )
  const { stdin, stderr, env } = invocation()
  // Some CI systems give a job a terminal, at which nobody answers.
  if (yes || !stdin.isTTY || !stderr.isTTY || env.CI) return
  printNotice(`Drain ${node}? [y/N]`)
  using lines = createInterface({ input: stdin })
  const { value: answer = '' } = await lines[Symbol.asyncIterator]().next()
  if (!/^y(es)?$/i.test(answer.trim())) throw new Failure('failed', `${node} was not drained`)
}

/** Waits for the end of a drain. `signal` limits the wait. */
export async function drained(
  client: AdminClient,
  node: string,
  signal: AbortSignal = new AbortController().signal,
): Promise<DrainResult> {
  let reports = 0
  let reportsWithoutDrain = 0
  for await (const { nodes } of reportsUntilSilence(client, signal)) {
    // The first report may be cached from before the node's start or undrain.
    if (++reports === 1) continue
    const row = nodes[node]
    if (row?.state === 'left') return { left: 0, ...row.drain, isOver: true }
    if (row?.state === 'failed') throw new Failure('failed', `${node} failed while draining`)
    // The row of a silent node may be as old as the first report.
    if (row?.isAnswering && row.drain?.isOver)
      return { ...row.drain, ...(row.lastFor && { lastFor: row.lastFor }) }
    if (row?.drain != null) progress(`${node} is draining: ${row.drain.left} in flight`)
    const showsNoDrain = row === undefined || (row.isAnswering && row.drain == null)
    reportsWithoutDrain = showsNoDrain ? reportsWithoutDrain + 1 : 0
    if (reportsWithoutDrain < reportsWithoutDrainMax) continue
    // Reports keep a node that left, but omit one that crashed during its drain, since it needs no replacement.
    if (row === undefined) throw new Failure('failed', `${node} failed while draining`)
    throw new Failure('failed', `${node} is no longer draining: it was undrained or restarted`)
  }
  throw new Failure('unavailable', 'no node is reporting the progress of the drain')
}

async function* reportsUntilSilence(
  client: AdminClient,
  signal: AbortSignal,
): AsyncGenerator<ClusterReport> {
  const { reportsWithFailover } = await import('../top/live-reports.ts')
  const silence = new AbortController()
  const timer = setTimeout(() => silence.abort(), silenceMsMax)
  const ended = AbortSignal.any([signal, silence.signal])
  try {
    for await (const report of reportsWithFailover(client, ended, () => undefined)) {
      timer.refresh()
      yield report
    }
  } finally {
    clearTimeout(timer)
  }
}

function textOf(node: string, { left, stranded, stateLost, lastFor }: DrainResult): string {
  const notes: string[] = []
  if (stranded !== undefined)
    notes.push(`Jobs that wait until a node starts with its data directory: ${stranded}`)
  if (stateLost !== undefined)
    notes.push(`State entries that no other node took over: ${stateLost}`)
  if (lastFor !== undefined) notes.push(`No other node accepts work for ${lastFor.join(', ')}`)
  if (left === 0 && notes.length === 0) return `${node} has drained and can be stopped`
  const timedOut = `Drain of ${node} timed out with ${left} requests, messages, jobs or streams still in flight`
  return [left === 0 ? `${node} has drained` : timedOut, ...notes].join('. ')
}
