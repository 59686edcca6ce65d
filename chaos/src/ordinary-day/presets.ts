/** Days with faults that only real processes can suffer. Each has a site, a profile and a script of faults. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeOptions } from 'nodosum'
import { type DisklessFault, disklessFaults } from './diskless-faults.ts'
import { failovers, suffer } from './outages.ts'
import { everyday, type Profile } from './profile.ts'
import { type DayResult, runPreset, type Stage } from './real-day.ts'
import { diskNodeIds } from './records.ts'
import { inNamespaces, onDisks, onLoopback } from './sites.ts'

/** Short work without nested calls, so that a call that is late or fails points to its own feature. */
const brisk: Profile = {
  ...everyday,
  workMsMax: 20,
  hasNestedCalls: false,
  // The other policies rightly drop the ticks that a fault delays.
  policies: ['all'],
  hasSingleton: true,
  timeoutMs: 60_000,
}

/** For days whose kills follow each other faster than a leader is elected. */
const leaderless: Profile = { ...brisk, policies: [], hasSingleton: false }

export interface DisklessDay {
  readonly nodes: number
  readonly leaseMs: number
  /** The longest acceptable duration of `createNode`. */
  readonly joinMs: number
  readonly ipv6?: boolean
  readonly faults: readonly DisklessFault[]
}

/** Replaces, kills and freezes processes that have only `DATABASE_URL` and `NODOSUM_SECRET`, and restarts their database. */
export function runDiskless({
  nodes,
  leaseMs,
  joinMs,
  ipv6,
  faults,
}: DisklessDay): Promise<DayResult> {
  return runPreset({
    replicas: nodes,
    profile: {
      ...brisk,
      kinds: [
        'idempotent request',
        'job',
        'job with a result',
        'order',
        'fenced write',
        'register update',
      ],
      callEveryMs: 40,
      callsAtOnceMax: 8,
      leaseMs,
      joinMsMax: joinMs,
    },
    options: { logLevel: 'error', layers: { quorum: { leaseMs } } },
    openSite: (cleanup) => inNamespaces(cleanup, nodes, ipv6 ? 'ip6' : 'ip'),
    async injectFaults(stage) {
      for (const name of faults) {
        await stage.operator.start(nodes - stage.operator.replicas.length)
        await disklessFaults[name](stage, Math.round(1.5 * leaseMs))
        await stage.platform.awaitRecovery(name)
      }
    },
  })
}

export interface FailoverDay {
  readonly fault: keyof typeof failovers
  readonly nodes: number
  /** At least 20 s, so that every lock expires in its first half. */
  readonly outageMs: number
  /** The level of the nodes, which log to stderr. */
  readonly logLevel: NonNullable<NodeOptions['logLevel']>
}

/** Longer than the 30 s of a job's lease. */
export const defaultOutageMs = 33_000

/** Takes the database away and gives it back. The handlers do not use it, so any stall is Nodosum's. */
export function runFailover({ fault, nodes, outageMs, logLevel }: FailoverDay): Promise<DayResult> {
  return runPreset({
    replicas: nodes,
    profile: {
      ...brisk,
      kinds: ['request', 'message', 'job', 'job with a result', 'lock'],
      callEveryMs: 100,
      workMsMax: 300,
      resumeMsMax: 30_000,
    },
    options: { logLevel },
    async openSite(cleanup) {
      const site = await inNamespaces(cleanup, nodes)
      return { ...site, outage: await failovers[fault](site, cleanup) }
    },
    async injectFaults({ site, platform, operator }) {
      // These jobs are in the middle of their steps when the outage begins, and their callers await the results.
      const burst = { kind: 'job with a result', count: 5, workMs: 1_500 } as const
      await Promise.all(operator.replicas.map((replica) => replica.burst(burst)))
      await platform.until('a long step was stored', () => platform.count('stored backlog') > 0)
      await suffer(platform, site.outage, outageMs)
      await platform.awaitRecovery(fault)
    },
  })
}

export interface StoredDay {
  readonly kills: number
  /** How long the last jobs may take. */
  readonly secondsMax: number
}

/** Kills the senders and workers of jobs that are stored in SQLite. */
export function runStored(day: StoredDay): Promise<DayResult> {
  return runPreset({
    replicas: diskNodeIds.length,
    profile: {
      ...leaderless,
      kinds: ['job'],
      callEveryMs: 4,
      callsAtOnceMax: 16,
      settleMsMax: day.secondsMax * 1_000,
    },
    options: { logLevel: 'silent' },
    openSite: (_, directory) => onDisks(directory),
    injectFaults: (stage) =>
      killInTurn(stage, 300, () => day.kills - stage.platform.count('killed')),
  })
}

/** Kills the coordinators, members and voters of atomic broadcasts. */
export function runAtomic(kills: number): Promise<DayResult> {
  return runPreset({
    replicas: diskNodeIds.length,
    profile: { ...leaderless, kinds: ['atomic broadcast'], callEveryMs: 20, callsAtOnceMax: 2 },
    options: { logLevel: 'silent' },
    openSite: (_, directory) => onDisks(directory),
    injectFaults: (stage) => killInTurn(stage, 100, () => kills - stage.platform.count('killed')),
  })
}

export interface TransactionsDay {
  /** The kills go on until this many orders are placed. */
  readonly orders: number
  /** The longest time between two kills. */
  readonly pauseMs: number
  readonly secondsMax: number
}

/** Kills processes that place orders and charge them in PostgreSQL transactions. */
export function runTransactions({
  orders,
  pauseMs,
  secondsMax,
}: TransactionsDay): Promise<DayResult> {
  return runPreset({
    replicas: 4,
    profile: {
      ...leaderless,
      kinds: ['order'],
      callEveryMs: 20,
      callsAtOnceMax: 2,
      settleMsMax: secondsMax * 1_000,
    },
    options: { logLevel: 'silent' },
    openSite: onLoopback,
    injectFaults(stage) {
      const isOver = (): boolean =>
        stage.platform.count('killed') > 0 && stage.platform.count('resolved') >= orders
      return killInTurn(stage, pauseMs, () => (isOver() ? 0 : Number.POSITIVE_INFINITY))
    },
  })
}

/** Kills and replaces the oldest replica, or the two oldest, each time up to `withinMs` after a call has succeeded. */
async function killInTurn(
  { platform, operator }: Stage,
  withinMs: number,
  killsLeft: () => number,
): Promise<void> {
  for (let turn = 0; killsLeft() > 0; turn += 1) {
    const resolved = platform.count('resolved')
    await platform.until('a call succeeded', () => platform.count('resolved') > resolved)
    await sleep(Math.random() * withinMs)
    const victims = operator.replicas.slice(0, Math.min(killsLeft(), turn % 3 === 0 ? 2 : 1))
    await operator.kill(victims)
    // A process must also survive a kill while it recovers from the previous one.
    if (turn % 5 === 1 && killsLeft() > 0) await platform.killWhileStarting()
    await operator.start(victims.length)
  }
  await platform.awaitRecovery('the kills')
}
