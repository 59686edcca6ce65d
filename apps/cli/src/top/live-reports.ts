import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterReport } from '@nodosum/admin'
import { applyMergePatch } from '@nodosum/admin/merge-patch'
import type { AdminClient } from '../admin-client.ts'
import { Failure } from '../failure.ts'
import { adminUrlOf } from '../node-port.ts'

/** Nodes report every second, so a node that is silent for this long is down or stalled. */
const silentMs = 5_000

const pauseMs = 1_000

/** Yields the cluster report on each change, until the serving node goes away. */
export async function* liveReports(
  client: AdminClient,
  signal?: AbortSignal,
): AsyncGenerator<ClusterReport> {
  // Connecting as a client takes time, which must not count as silence.
  await client.prepare()
  const silence = new AbortController()
  const timer = setTimeout(() => silence.abort(), silentMs)
  const signals = [silence.signal, ...(signal === undefined ? [] : [signal])]
  let report: ClusterReport | null = null
  try {
    const events = client.follow('/api/v1/live', { signal: AbortSignal.any(signals) })
    for await (const { event, data } of events) {
      timer.refresh()
      if (event === 'report') report = data as ClusterReport
      else if (event === 'changes') report = applyMergePatch(report, data)
      else continue
      if (report !== null) yield report
    }
  } finally {
    clearTimeout(timer)
  }
}

/**
 * Like `liveReports`, but fails over to other nodes until the signal aborts.
 *
 * @param lost called with the node that was lost and the node that is tried next
 * @throws the error of the first node if it never sent a report, because no other node is known yet
 */
export async function* reportsWithFailover(
  client: AdminClient,
  signal: AbortSignal,
  lost: (gone: string, next: string) => void,
): AsyncGenerator<ClusterReport> {
  let last: ClusterReport | null = null
  for (let turn = 0, asked = client; ; turn++) {
    try {
      for await (const report of liveReports(asked, signal)) {
        last = report
        yield report
      }
    } catch (error) {
      if (signal.aborted) return
      if (last === null || !(error instanceof Failure)) throw error
    }
    if (signal.aborted) return
    if (last === null)
      throw new Failure(
        'deadline',
        `${client.usesPort ? (await client.url()).origin : 'The node'} sent no report`,
      )
    const clients = await clientsAfter(last, client)
    const [next, other] = clients[turn % clients.length] as (typeof clients)[number]
    lost(last.by, next)
    asked = other
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined)
  }
}

/** Lists the nodes to fail over to. The lost node is tried last, in case it has recovered. */
async function clientsAfter(
  report: ClusterReport,
  client: AdminClient,
): Promise<readonly (readonly [name: string, client: AdminClient])[]> {
  if (!client.usesPort) {
    const names = Object.entries(report.nodes).flatMap(([name, { state }]) =>
      name === report.by || state === 'failed' || state === 'left' ? [] : name,
    )
    return [...names, report.by].map((name) => [name, client.through(name)])
  }
  const asked = await client.url()
  const others = Object.keys(report.nodes).flatMap((name) => {
    const url = name === report.by ? null : adminUrlOf(report, name, asked)
    return url === null ? [] : [[name, client.at(url)] as const]
  })
  return [...others, [report.by, client.at(asked)] as const]
}
