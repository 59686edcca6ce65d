/** Measures the phases of keyed traffic on a cluster that has started. */
import { setTimeout as sleep } from 'node:timers/promises'
import { packetStats, sentPackets } from '../link.ts'
import { loopbackBytes } from '../loopback-bytes.ts'
import { cpuUsOf } from '../process-usage.ts'
import { connectInTurns } from '../running-cluster.ts'
import { quantile } from '../statistics.ts'
import { type EverydayCase, type KeyedPhase, keyedPhasesOf } from './cases.ts'
import { type ChannelKind, timeoutMs } from './endpoint.ts'
import type { Member } from './faults.ts'
import { KeyedLedger } from './keyed-ledger.ts'
import type { Figures, Run } from './runs.ts'

const kinds = { topic: 'topic', room: 'room', churn: 'topic' } as const
/** New subscriptions per publish. */
const churns = { topic: 0.1, room: 0.1, churn: 1 }
/** Long enough for subscribers to withdraw their filters. */
const churnWarmUpS = 12

/** A missing or doubled event or a gap fails the run, but does not end it, so that an overloaded subject has figures too. */
export async function runKeyedPhases(
  members: readonly Member[],
  { subject, traffic, seconds }: { subject: string; traffic: EverydayCase; seconds: number },
  brokerPid?: number,
): Promise<Pick<Run, 'figures' | 'failure'>> {
  const phases = keyedPhasesOf(traffic, subject)
  const allKinds = [...new Set(phases.map((phase) => kinds[phase]))]
  const ledger = new KeyedLedger()
  const pids = members.map(({ pid }) => pid).concat(brokerPid ?? [])
  const usage = () => ({
    cpuUs: pids.reduce((sum, pid) => sum + cpuUsOf(pid), 0),
    packets: sentPackets(pids[0] as number),
    bytes: loopbackBytes(pids[0]),
  })

  /** Lasts until the last event has arrived. */
  const load = async (among: readonly ChannelKind[], churn: number, lengthS: number) => {
    const command = { command: 'publish', kinds: among, churn, ms: lengthS * 1_000 } as const
    const replies = await Promise.all(
      members.map((member) => member.request(command, 'published', command.ms)),
    )
    const loads = replies.flatMap((reply) => reply.loads)
    for (const { expected } of loads) ledger.expect(expected)
    await collect(members, ledger)
    return { calls: loads.reduce((sum, { calls }) => sum + calls, 0), delaysMs: ledger.endPhase() }
  }
  const measure = async (phase: KeyedPhase): Promise<Figures> => {
    const before = usage()
    const { calls, delaysMs } = await load([kinds[phase]], churns[phase], seconds)
    const after = usage()
    return {
      [`${phase}CpuUs`]: (after.cpuUs - before.cpuUs) / calls,
      [`${phase}Packets`]: packetStats(before.packets, after.packets, calls).packetsPerMessage,
      [`${phase}Bytes`]: (after.bytes - before.bytes) / calls,
      ...(delaysMs.length > 0 && {
        [`${phase}P50Ms`]: quantile(delaysMs, 0.5),
        [`${phase}P99Ms`]: quantile(delaysMs, 0.99),
      }),
    }
  }

  // A first subscription contacts every peer, which could time out if all processes did it at once.
  await connectInTurns(members, (member) =>
    member.request({ command: 'subscribe', kinds: allKinds }, 'subscribed'),
  )
  await load(allKinds, churns.topic, traffic.warmUpS)
  const figures: Figures = {}
  for (const phase of phases) {
    if (phase === 'churn')
      await load([kinds.churn], churns.churn, Math.min(churnWarmUpS, traffic.warmUpS))
    Object.assign(figures, await measure(phase))
  }
  const { problems } = ledger
  return {
    figures: { ...figures, failedCalls: problems.length },
    ...(problems.length > 0 && { failure: `${problems.length} problems: ${problems[0]}` }),
  }
}

/** Waits until nothing is pending, or nothing has arrived for a long time. */
async function collect(members: readonly Member[], ledger: KeyedLedger): Promise<void> {
  let deadlineMs = performance.now() + timeoutMs
  for (;;) {
    const before = ledger.pending
    const replies = await Promise.all(
      members.map((member) => member.request({ command: 'observe' }, 'observed')),
    )
    for (const reply of replies) ledger.record(reply)
    if (ledger.pending < before) deadlineMs = performance.now() + timeoutMs
    if (ledger.pending === 0 || performance.now() > deadlineMs) return
    await sleep(100)
  }
}
