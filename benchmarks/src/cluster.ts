import { setTimeout as sleep } from 'node:timers/promises'
import { loopbackBytes } from './loopback-bytes.ts'
import type { Round } from './pair.ts'
import { type ForAll, type Member, RunningCluster } from './running-cluster.ts'
import { median } from './statistics.ts'
import type { Work } from './subject.ts'

type ClusterWork = Extract<Work, { readonly kind: 'cluster' }>

/** The number of bursts after the first, which opens the lanes and runs code that is not compiled yet. */
const laterBursts = 2

/**
 * Starts a cluster with one process per node, measures it, and stops it. The result is the total number of
 * messages per second in the first burst.
 *
 * Call `buildPackages()` first. Messages are sent for `ms`. Before that, the processes idle for five times as
 * long, which equals the ping interval.
 */
export async function clusterRound(
  { nodes, ms }: ClusterWork,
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
  const resting = await measureRest(all, ms * 5)
  const scraped = await members.get('node-1')?.request({ command: 'scrape' }, 'scraped')
  const scrapeMs = scraped?.ms ?? Number.NaN
  const requestCpuUs = await costOfRequests(members, ms)
  const round = await measureTraffic(all, ms).catch(async (cause: unknown) => {
    throw new Error(`${cause}. ${await describeOutcomes(all)}`, { cause })
  })
  return {
    ...round,
    more: { ...startTimes, ...resting, ...round.more, scrapeMs, requestCpuUs, falseDeaths },
  }
}

/** The median resource usage of an idle process. */
async function measureRest(
  all: ForAll,
  ms: number,
): Promise<{ restingMiB: number; restingCorePercent: number; restingBytesPerS: number }> {
  const before = await all((member) => member.request({ command: 'resources' }, 'resources'))
  const bytesBefore = loopbackBytes()
  await sleep(ms)
  const restingBytesPerS = ((loopbackBytes() - bytesBefore) * 1_000) / ms / before.length
  const after = await all((member) => member.request({ command: 'resources' }, 'resources'))
  const shares = after.map(({ cpuUs }, at) => (cpuUs - (before[at]?.cpuUs ?? 0)) / (ms * 10))
  const restingMiB = median(after.map(({ rssBytes }) => rssBytes / 2 ** 20))
  return { restingMiB, restingCorePercent: median(shares), restingBytesPerS }
}

/** The CPU time of both ends for a request between two nodes, while the others are idle. */
async function costOfRequests(members: ReadonlyMap<string, Member>, ms: number): Promise<number> {
  const ends = [...members.values()].slice(0, 2)
  const used = async (): Promise<number> => {
    const usages = await Promise.all(
      ends.map((end) => end.request({ command: 'resources' }, 'resources')),
    )
    return usages.reduce((sum, { cpuUs }) => sum + cpuUs, 0)
  }
  const command = { command: 'request', to: 'node-2', ms } as const
  // Warm up the JIT.
  await ends[0]?.request(command, 'requested')
  const before = await used()
  const requested = await ends[0]?.request(command, 'requested')
  return ((await used()) - before) / (requested?.count ?? Number.NaN)
}

/** All processes send to all others in bursts of `ms`. A burst lasts until its last message has arrived. */
async function measureTraffic(all: ForAll, ms: number): Promise<Round> {
  const totals = new Map<string, number>()
  const first = await sendToAll(all, ms, totals)
  const later = { count: 0, seconds: 0 }
  for (let burst = 0; burst < laterBursts; burst += 1) {
    const { count, seconds } = await sendToAll(all, ms, totals)
    later.count += count
    later.seconds += seconds
  }
  const value = first.count / first.seconds
  return {
    ...first,
    value,
    more: { firstPerSecond: value, laterPerSecond: later.count / later.seconds },
  }
}

/** @param totals the messages sent to each process so far, to which this burst is added */
async function sendToAll(
  all: ForAll,
  ms: number,
  totals: Map<string, number>,
): Promise<{ seconds: number; count: number; cpuUs: number }> {
  const used = async (): Promise<number> => {
    const usages = await all((member) => member.request({ command: 'resources' }, 'resources'))
    return usages.reduce((sum, { cpuUs }) => sum + cpuUs, 0)
  }
  const before = await used()
  const sent = await all((member) => member.request({ command: 'send', ms }, 'sent'))
  for (const { counts } of sent) {
    for (const [to, count] of counts) totals.set(to, (totals.get(to) ?? 0) + count)
  }
  const arrivals = await all((member, id) =>
    member.request({ command: 'expect', total: totals.get(id) ?? 0 }, 'received'),
  )
  const startedNs = Math.min(...sent.map((one) => Number(one.startedNs)))
  const endedNs = Math.max(...arrivals.map(({ atNs }) => Number(atNs)))
  const count = sent
    .flatMap(({ counts }) => [...counts.values()])
    .reduce((sum, one) => sum + one, 0)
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
