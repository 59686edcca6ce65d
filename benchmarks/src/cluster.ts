import { setTimeout as sleep } from 'node:timers/promises'
import { loopbackBytes } from './loopback-bytes.ts'
import type { Round } from './pair.ts'
import { type ForAll, type Member, RunningCluster } from './running-cluster.ts'
import { median } from './statistics.ts'
import type { Work } from './subject.ts'

/**
 * Starts a cluster with one process per node, measures it, and stops it. The result is the total number of
 * messages per second.
 *
 * Call `buildPackages()` first. Messages are sent for `ms`. Before that, the processes idle for five times as
 * long, which equals the ping interval.
 */
export async function clusterRound(
  { nodes, ms }: Extract<Work, { readonly kind: 'cluster' }>,
  onFalseDeath?: (nodeId: string) => void,
): Promise<Round> {
  let falseDeaths = 0
  await using cluster = await RunningCluster.start({
    nodes,
    isBuilt: true,
    transport: 'auto',
    onFalseDeath: (nodeId) => {
      falseDeaths += 1
      onFalseDeath?.(nodeId)
    },
  })
  const { members, all, startTimes } = cluster
  const resting = await rest(all, ms * 5)
  const scraped = await members.get('node-1')?.request({ command: 'scrape' }, 'scraped')
  const scrapeMs = scraped?.ms ?? Number.NaN
  const requestCpuUs = await costOfRequests(members, ms)
  const { seconds, count, cpuUs } = await sendToAll(all, ms)
  const more = { ...startTimes, ...resting, scrapeMs, requestCpuUs, falseDeaths }
  return { seconds, count, cpuUs, value: count / seconds, more }
}

/** The median resource usage of an idle process. */
async function rest(
  all: ForAll,
  ms: number,
): Promise<{ restingMiB: number; restingCorePercent: number; restingBytesPerS: number }> {
  const before = await all((member) => member.request({ command: 'usage' }, 'usage'))
  const bytesBefore = loopbackBytes()
  await sleep(ms)
  const restingBytesPerS = ((loopbackBytes() - bytesBefore) * 1_000) / ms / before.length
  const after = await all((member) => member.request({ command: 'usage' }, 'usage'))
  const shares = after.map(({ cpuUs }, at) => (cpuUs - (before[at]?.cpuUs ?? 0)) / (ms * 10))
  const restingMiB = median(after.map(({ rssBytes }) => rssBytes / 2 ** 20))
  return { restingMiB, restingCorePercent: median(shares), restingBytesPerS }
}

/** The CPU time of both ends for a request between two nodes, while the others are idle. */
async function costOfRequests(members: ReadonlyMap<string, Member>, ms: number): Promise<number> {
  const ends = [...members.values()].slice(0, 2)
  const used = async (): Promise<number> => {
    const usages = await Promise.all(ends.map((end) => end.request({ command: 'usage' }, 'usage')))
    return usages.reduce((sum, { cpuUs }) => sum + cpuUs, 0)
  }
  const command = { command: 'request', to: 'node-2', ms } as const
  // Warm up the JIT.
  await ends[0]?.request(command, 'requested')
  const before = await used()
  const requested = await ends[0]?.request(command, 'requested')
  return ((await used()) - before) / (requested?.count ?? Number.NaN)
}

async function sendToAll(
  all: ForAll,
  ms: number,
): Promise<{ seconds: number; count: number; cpuUs: number }> {
  const used = async (): Promise<number> => {
    const usages = await all((member) => member.request({ command: 'usage' }, 'usage'))
    return usages.reduce((sum, { cpuUs }) => sum + cpuUs, 0)
  }
  const before = await used()
  const sent = await all((member) => member.request({ command: 'send', ms }, 'sent'))
  const totals = new Map<string, number>()
  for (const { counts } of sent) {
    for (const [to, count] of counts) totals.set(to, (totals.get(to) ?? 0) + count)
  }
  const arrivals = await all((member, id) =>
    member.request({ command: 'expect', total: totals.get(id) ?? 0 }, 'received'),
  ).catch(async (cause: unknown) => {
    throw new Error(`${cause}. ${await describeOutcomes(all)}`, { cause })
  })
  const startedNs = Math.min(...sent.map((one) => Number(one.startedNs)))
  const endedNs = Math.max(...arrivals.map(({ atNs }) => Number(atNs)))
  const count = [...totals.values()].reduce((sum, one) => sum + one, 0)
  return { seconds: (endedNs - startedNs) / 1e9, count, cpuUs: (await used()) - before }
}

/** Summarises the message outcomes. More delivered than arrived would mean silent loss. */
async function describeOutcomes(all: ForAll): Promise<string> {
  const accounts = await all((member) => member.request({ command: 'account' }, 'account'))
  const sums = new Map<string, number>()
  for (const { sent, arrived, delivered, dropped } of accounts) {
    for (const [what, count] of Object.entries({ sent, arrived, delivered, ...dropped })) {
      sums.set(what, (sums.get(what) ?? 0) + count)
    }
  }
  return `Messages: ${[...sums].map(([what, count]) => `${count} ${what}`).join(', ')}`
}
