import {
  afterCoarse,
  type NodeId,
  type Random,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import {
  newReplacement,
  type Replacement,
  type ReplacementReason,
  replacementReason,
  replacementStep,
} from '../core/replacement.ts'
import type { PoolSettings } from '../options.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { PooledConnection } from './pooled-connection.ts'
import type { Doubt } from './watchdog.ts'

/** Idle timeout for spare connections (those that were never needed). */
const spareIdleMs = 60_000

/**
 * Interval between rounds, in which idle connections get their pings at once. Waking up costs far more than a
 * packet (benchmark `idle-50`).
 */
const roundMs = 10_000

/**
 * The silence after which a round sends a keep-alive. The dialer does so in every second round, because NATs
 * commonly forget a flow after 30 s. The acceptor sends one only if those of the dialer fail to arrive.
 */
const keepAliveMs = { dialer: 12_000, acceptor: 25_000 }

/**
 * The same where the kernels keep the connection alive. These pings are for a firewall that counts only data, and
 * Azure's forgets a flow after four minutes.
 */
const backstopMs = { dialer: 220_000, acceptor: 250_000 }

/** The dialer measures the round trip in every sixth round, however busy the connection is, unless it rests. */
const measureMs = 55_000

export interface PoolMaintenanceDependencies {
  readonly settings: PoolSettings
  readonly scheduler: Scheduler
  readonly random: Random
  readonly connections: () => Iterable<PooledConnection>
  readonly counters: PoolCounters
  /** Number of credential reloads so far. */
  readonly credentials: () => number
  /** Whether the failure detector watches this peer. Only pings find a frozen client, or tell it of a frozen member. */
  readonly isMember: (peer: NodeId) => boolean
  /** Hands a connection to the watchdog. */
  readonly doubt: (pooled: PooledConnection, doubt: Doubt) => void
  /** Closes the connection if neither end has work in flight. */
  readonly retire: (pooled: PooledConnection) => void
  readonly replace: (pooled: PooledConnection) => void
  /** Called for a connection that has had traffic since the previous sweep. */
  readonly used: (pooled: PooledConnection, nowMs: number) => void
}

/** Checks connections for silence, idleness and age. One that has no traffic and no work waits for the next round. */
export class PoolMaintenance {
  readonly #dependencies: PoolMaintenanceDependencies
  #timer: TimerHandle | null = null
  #nextRoundMs: number

  constructor(dependencies: PoolMaintenanceDependencies) {
    this.#dependencies = dependencies
    // Nodes that start together must not have their rounds together.
    const { scheduler, random } = dependencies
    this.#nextRoundMs = scheduler.nowMs() + roundMs * random.stream('rounds').float()
  }

  /** Schedules sweeps for as long as there are connections. */
  start(): void {
    const { scheduler, settings } = this.#dependencies
    this.#timer ??= afterCoarse(scheduler, settings.sweepMs, () => {
      this.#timer = null
      this.#sweep()
    })
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = null
  }

  #sweep(): void {
    const all = [...this.#dependencies.connections()]
    if (all.length > 0) this.start()
    const nowMs = this.#dependencies.scheduler.nowMs()
    const slackMs = this.#dependencies.settings.sweepMs / 2
    const isRound = nowMs >= this.#nextRoundMs - slackMs
    // Keep the phase, which a pause of the whole machine would otherwise make the same on all its nodes.
    while (nowMs >= this.#nextRoundMs - slackMs) this.#nextRoundMs += roundMs
    for (const pooled of all) {
      if (isRound || nowMs >= pooled.restsUntilMs) this.#check(pooled, nowMs, isRound)
    }
  }

  #check(pooled: PooledConnection, nowMs: number, isRound: boolean): void {
    if (pooled.state === 'waiting' || pooled.state === 'closing') return
    const { health, use } = pooled
    const wasUsed = pooled.noticeUse(nowMs)
    pooled.wake()
    pooled.traffic = pooled.readTraffic()
    const status = health.observe(nowMs, {
      receivedBytes: pooled.traffic.receivedBytes,
      awaitsResponse: use?.awaitsResponse?.() === true,
      ...(use?.owed() ?? { waitingBytes: 0, movedBytes: 0 }),
    })
    if (status !== 'ok') return this.#dependencies.doubt(pooled, status)
    const hasWork = use?.mayBackOffPings?.() !== true
    const isPingDue =
      this.#offerKernel(pooled) ||
      nowMs >= this.#nextPingMs(pooled, hasWork) ||
      (isRound && isKeepAliveDue(pooled, nowMs))
    if (isPingDue && !health.isPingOut) void pooled.ping()
    if (pooled.state === 'active') this.#checkLifetime(pooled, nowMs)
    if (wasUsed && pooled.state === 'active') this.#dependencies.used(pooled, nowMs)
    if (!hasWork && !health.isWatched) this.#rest(pooled, nowMs)
  }

  /** Returns whether an offer waits for a ping to carry it. A new member's connection can arrive before its gossip. */
  #offerKernel(pooled: PooledConnection): boolean {
    const { use, health, connection } = pooled
    if (pooled.hasOfferedKernel || !pooled.needsKeepAlive || health.isPingOut) return false
    if (use === null || !this.#dependencies.isMember(use.peer)) return false
    pooled.hasOfferedKernel = true
    return connection.offerKernelKeepAlive?.() === true
  }

  /** When the next ping is due, apart from keep-alives. The first one measures the round trip. */
  #nextPingMs({ health, use, connection }: PooledConnection, hasWork: boolean): number {
    const { pingMs, sweepMs } = this.#dependencies.settings
    const { pingedMs, heardMs } = health
    if (pingedMs === Number.NEGATIVE_INFINITY && use !== null) return pingedMs
    if (!hasWork || use?.needsFewPings?.() === true) return Number.POSITIVE_INFINITY
    const dueMs = Math.max(pingedMs, heardMs) + pingMs
    return connection.role === 'acceptor' ? dueMs + sweepMs : dueMs - sweepMs / 2
  }

  /** Lets sweeps skip an idle connection until it has traffic or its next deadline. */
  #rest(pooled: PooledConnection, nowMs: number): void {
    const { use, lastUsedMs } = pooled
    if (use?.onNextActivity === undefined) return
    if (pooled.state !== 'active' || pooled.replacement !== null) return
    const spareMs = lastUsedMs + spareIdleMs
    pooled.restsUntilMs = Math.min(
      this.#nextPingMs(pooled, false),
      pooled.openedMs + pooled.ageLimitMs,
      lastUsedMs + this.#dependencies.settings.idleTimeoutMs,
      spareMs > nowMs ? spareMs : Number.POSITIVE_INFINITY,
    )
    use.onNextActivity(pooled.wake)
  }

  #checkLifetime(pooled: PooledConnection, nowMs: number): void {
    const { settings } = this.#dependencies
    const reason = this.#reason(pooled, nowMs)
    if (reason !== null) {
      pooled.replacement ??= newReplacement(reason, nowMs)
      const step = replacementStep(pooled.replacement, pooled.connection.role, nowMs, settings)
      if (step === 'ask') this.#ask(pooled, pooled.replacement)
      else if (step === 'try') this.#dependencies.replace(pooled)
    } else if (this.#isDone(pooled, nowMs - pooled.lastUsedMs)) this.#dependencies.retire(pooled)
  }

  #isDone(pooled: PooledConnection, idleMs: number): boolean {
    const isOver = idleMs >= this.#dependencies.settings.idleTimeoutMs
    return (isOver || (idleMs >= spareIdleMs && pooled.use?.isSpare?.() === true)) && pooled.isIdle
  }

  #ask(pooled: PooledConnection, replacement: Replacement): void {
    pooled.replacement = { ...replacement, hasAsked: true }
    this.#dependencies.counters.replacementsAsked += 1
    pooled.use?.askToReplace()
  }

  #reason(pooled: PooledConnection, nowMs: number): ReplacementReason | null {
    const facts = {
      ageMs: nowMs - pooled.openedMs,
      ageLimitMs: pooled.ageLimitMs,
      sentPackets: pooled.traffic.sentPackets,
      isOutdated: pooled.credentials !== this.#dependencies.credentials(),
      isAsked: pooled.isAsked,
    }
    return replacementReason(facts, this.#dependencies.settings)
  }
}

function isKeepAliveDue(pooled: PooledConnection, nowMs: number): boolean {
  const { role } = pooled.connection
  const { heardMs, pingedMs } = pooled.health
  const isInKernel = pooled.connection.hasKernelKeepAlive === true
  const isResting = isInKernel && pooled.lastUsedMs <= pingedMs
  if (role === 'dialer' && !isResting && nowMs - pingedMs >= measureMs) return true
  const silentMs = nowMs - Math.max(heardMs, pingedMs)
  if (isInKernel) return silentMs >= backstopMs[role]
  return silentMs >= (pooled.needsKeepAlive ? keepAliveMs[role] : measureMs + roundMs)
}
