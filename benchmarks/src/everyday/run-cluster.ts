/** Starts one subject's cluster, measures all its phases, and stops it. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Child, compileCache } from '../child.ts'
import { tlsOptionsOf } from '../credentials.ts'
import { openLink, packetStats, sentPackets } from '../link.ts'
import { cpuUsOf } from '../process-usage.ts'
import { connectInTurns } from '../running-cluster.ts'
import { quantile } from '../statistics.ts'
import type { EverydayCase } from './cases.ts'
import { type Setup, timeoutMs } from './endpoint.ts'
import { Disturbed, type Member } from './faults.ts'
import { runKeyedPhases } from './keyed-phases.ts'
import type { Figures, Run } from './runs.ts'

interface Plan extends Pick<Setup, 'subject' | 'traffic' | 'entry'> {
  readonly seconds: number
  readonly isBuilt: boolean
}

/**
 * A failed call fails the run, but does not end it, because the other figures help to explain it.
 *
 * @throws if too few or too many calls arrive
 */
export async function runCluster({
  seconds,
  isBuilt,
  ...plan
}: Plan): Promise<Pick<Run, 'figures' | 'failure'>> {
  const { traffic } = plan
  await using cleanUp = new AsyncDisposableStack()
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  cleanUp.defer(() => rmSync(directory, { recursive: true, force: true }))
  // The namespace keeps other programs' packets out of the count.
  const network = cleanUp.adopt(openLink('offload'), (link) => link.remove())
  network.configure(0, 'ip', 'link', 'set', 'lo', 'mtu', '65536')
  const { cert, key, ca } = await tlsOptionsOf(directory, 'client')
  const shared = {
    ...plan,
    host: '127.0.0.1',
    directory,
    secret: randomBytes(32).toString('base64'),
    tls: { cert, key, ca },
  }
  const members: Member[] = []
  const byIndex: Member[] = []
  cleanUp.defer(async () => {
    await Promise.all(members.map((member) => member.close({ command: 'close' })))
  })
  let broker: Setup['broker']
  const start = async (index: number, seeds?: readonly number[]): Promise<Member> => {
    const options = { isBuilt, prefix: network.enter(0), env: compileCache }
    const member: Member = new Child(`node-${index}`, 'everyday/traffic-process.ts', [], options)
    members.push(member)
    byIndex[index] = member
    const setup = { ...shared, index, broker, seeds }
    broker = (await member.request({ command: 'start', setup }, 'started')).broker
    return member
  }
  const beganMs = performance.now()
  await start(0)
  await connectInTurns(
    Array.from({ length: traffic.processes - 1 }, (_, at) => at + 1),
    (index) => start(index),
  )
  await Promise.all(members.map((member) => member.request({ command: 'see' }, 'seen')))
  const startS = (performance.now() - beganMs) / 1_000
  if (traffic.phases !== undefined)
    return await runKeyedPhases(members, { ...plan, seconds }, broker?.pid)
  // The goals are defined for traffic that begins after this pause, in which gossip also spreads the subscriptions.
  await sleep(2_000 + 50 * traffic.processes)

  const atStart = await (members[0] as Member).request({ command: 'count' }, 'counted')
  const errors: string[] = []
  const phase = async (among: readonly Member[], lengthS: number) => {
    const { failed, ...figures } = await runPhase(among, traffic, lengthS, broker?.pid)
    errors.push(...failed)
    return figures
  }
  const outcomeOf = (figures: Figures) => ({
    figures: { ...figures, failedCalls: errors.length },
    ...(errors.length > 0 && { failure: `${errors.length} calls failed: ${errors[0]}` }),
  })
  const cold = await phase(members, traffic.warmUpS)
  const warm = await phase(members, seconds)
  const counts = await Promise.all(
    members.map((member) => member.request({ command: 'count' }, 'counted')),
  )
  const ends = counts.reduce((sum, { connections = 0 }) => sum + connections, 0)
  const suspicions = (counts[0]?.suspicions ?? 0) - (atStart.suspicions ?? 0)
  const figures = {
    ...warm,
    startS,
    ...(ends > 0 && { connections: ends / 2, suspicions }),
    coldCpuUs: cold.cpuUs,
    coldPackets: cold.packets,
    coldP99Ms: cold.p99Ms,
  }
  if (traffic.faults !== undefined) {
    const cluster = new Disturbed(byIndex)
    const failed: Partial<Record<'killFailedCalls' | 'deployFailedCalls', number>> = {}
    for (const fault of traffic.faults) {
      const during = await (fault === 'kill' ? cluster.kill() : cluster.deploy(start))
      failed[`${fault}FailedCalls`] = during.length
      errors.push(...during)
    }
    return outcomeOf({ ...figures, ...failed })
  }
  if (!traffic.hasJoiner) return outcomeOf(figures)

  const joinAndCall = async (): Promise<Figures> => {
    const startMs = performance.now()
    const joiner = await start(traffic.processes)
    await joiner.request({ command: 'see' }, 'seen')
    const joinMs = performance.now() - startMs
    return { joinMs, joinerP99Ms: (await phase([joiner], seconds / 2)).p99Ms }
  }
  const [others, joiner] = await Promise.all([phase([...members], seconds), joinAndCall()])
  return outcomeOf({ ...figures, ...joiner, othersP99Ms: others.p99Ms })
}

/** A phase lasts until its last call has arrived. */
async function runPhase(
  members: readonly Member[],
  { call, processes }: EverydayCase,
  seconds: number,
  brokerPid?: number,
): Promise<{ cpuUs: number; packets: number; p99Ms: number; failed: string[] }> {
  const pids = members.map(({ pid }) => pid).concat(brokerPid ?? [])
  const usage = () => ({
    cpuUs: pids.reduce((sum, pid) => sum + cpuUsOf(pid), 0),
    packets: sentPackets(pids[0] as number),
  })
  const before = usage()
  const ms = seconds * 1_000
  const loads = await Promise.all(
    members.map((member) => member.request({ command: 'load', ms }, 'loaded', ms)),
  )
  const calls = loads.reduce((sum, one) => sum + one.calls, 0)
  const failed = loads.flatMap((one) => one.errors)
  const latenciesMs = await collect(
    members,
    (calls - failed.length) * (call === 'publish' ? processes : 1),
  )
  const after = usage()
  return {
    cpuUs: (after.cpuUs - before.cpuUs) / calls,
    packets: packetStats(before.packets, after.packets, calls).packetsPerMessage,
    p99Ms: quantile(latenciesMs, 0.99),
    failed,
  }
}

async function collect(members: readonly Member[], expected: number): Promise<number[]> {
  const deadlineMs = performance.now() + timeoutMs
  let all: number[] = []
  for (;;) {
    const replies = await Promise.all(
      members.map((member) => member.request({ command: 'collect' }, 'collected')),
    )
    all = all.concat(replies.flatMap(({ latenciesMs }) => latenciesMs))
    if (all.length === expected) return all
    if (all.length > expected || performance.now() > deadlineMs) {
      throw new Error(`${all.length} messages arrived instead of ${expected}`)
    }
    await sleep(200)
  }
}
