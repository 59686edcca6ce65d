import {
  afterCoarse,
  type Logger,
  NodosumError,
  type Random,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import type { HealthStatus } from '../core/connection-health.ts'
import {
  newReplacement,
  type Replacement,
  type ReplacementReason,
  replacementReason,
  replacementStep,
} from '../core/replacement.ts'
import type { PoolSettings } from '../options.ts'
import type { Stall } from './failure-probes.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { PooledConnection } from './pooled-connection.ts'

/** Idle timeout for spare connections (those that were never needed). */
const spareIdleMs = 60_000

/**
 * Interval between rounds, in which all idle connections get their keep-alives and pings at once. Waking up
 * costs far more than a packet (benchmark `idle-50`). NATs commonly forget a UDP flow after 30 s.
 */
const roundMs = 20_000

export interface PoolMaintenanceDependencies {
  readonly settings: PoolSettings
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly connections: () => Iterable<PooledConnection>
  readonly counters: PoolCounters
  /** Number of credential reloads so far. */
  readonly credentials: () => number
  /** Offers the connection's transport the chance to send its keep-alive. */
  readonly keepAlive: (pooled: PooledConnection) => void
  /** Closes the connection and opens another, unless its peer is only busy. */
  readonly stalled: (pooled: PooledConnection, stall: Stall) => void
  /** Closes the connection if neither end has work in flight. */
  readonly retire: (pooled: PooledConnection) => void
  readonly replace: (pooled: PooledConnection) => void
  /** Called for a connection that has had traffic since the previous sweep. */
  readonly used: (pooled: PooledConnection, nowMs: number) => void
}

/** Periodically checks connections for stalls, idleness and age. An idle one is checked only once per round. */
export class PoolMaintenance {
  readonly #dependencies: PoolMaintenanceDependencies
  #timer: TimerHandle | null = null
  #sweptMs = Number.NEGATIVE_INFINITY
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
      if (isRound) {
        this.#dependencies.keepAlive(pooled)
        pooled.health.advanceIdlePing(nowMs, roundMs - slackMs)
      } else if (nowMs < pooled.restsUntilMs) continue
      pooled.health.skipped(this.#sweptMs)
      this.#check(pooled, nowMs)
      this.#rest(pooled, nowMs)
    }
    this.#sweptMs = nowMs
  }

  /** Lets sweeps skip an idle connection until it has traffic or its next deadline. */
  #rest(pooled: PooledConnection, nowMs: number): void {
    const { use, health, lastUsedMs } = pooled
    const pingMs = health.restsUntilMs
    pooled.restsUntilMs = nowMs
    if (pingMs === null || use?.onNextActivity === undefined) return
    if (pooled.state !== 'active' || pooled.replacement !== null) return
    const spareMs = lastUsedMs + spareIdleMs
    pooled.restsUntilMs = Math.min(
      pingMs,
      pooled.openedMs + pooled.ageLimitMs,
      lastUsedMs + this.#dependencies.settings.idleTimeoutMs,
      spareMs > nowMs ? spareMs : pingMs,
    )
    use.onNextActivity(pooled.wake)
  }

  #check(pooled: PooledConnection, nowMs: number): void {
    if (pooled.state === 'waiting' || pooled.state === 'closing') return
    const { health, use } = pooled
    const wasUsed = pooled.noticeUse(nowMs)
    if (!wasUsed && pooled.state === 'active' && health.skipCheck(nowMs)) {
      return this.#checkLifetime(pooled, nowMs)
    }
    if (use?.mayBackOffPings?.() !== true) health.recordWork()
    if (health.isPingDue(nowMs) && use?.needsFewPings?.() === true) health.postpone(nowMs)
    const isBusy = wasUsed && !pooled.isIdle
    if (isBusy || health.isListening(nowMs)) pooled.traffic = pooled.readTraffic()
    const verdict = this.#checkHealth(pooled, nowMs)
    if (verdict !== 'ok') {
      const report = (): NodosumError => this.#reportStall(pooled, verdict)
      this.#dependencies.stalled(pooled, { verdict, report })
    } else if (pooled.state === 'active') this.#checkLifetime(pooled, nowMs)
    if (wasUsed && pooled.state === 'active') this.#dependencies.used(pooled, nowMs)
  }

  #checkHealth(pooled: PooledConnection, nowMs: number): HealthStatus {
    const { connection, health, use } = pooled
    const { receivedBytes } = pooled.traffic
    const owed = use?.owed() ?? { waitingBytes: 0, movedBytes: 0 }
    const verdict = health.observe(nowMs, { receivedBytes, ...owed })
    if (verdict === 'ok' && health.isPingDue(nowMs)) {
      health.pinged(nowMs)
      connection.ping().then(
        (rttMs) => health.answered(rttMs),
        () => health.failed(),
      )
    }
    return verdict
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

  #reportStall(pooled: PooledConnection, verdict: Exclude<HealthStatus, 'ok'>): NodosumError {
    const { connection, peer } = pooled
    const { host, port } = connection.remote
    const { stallTimeoutMs } = this.#dependencies.settings
    const what = verdict === 'silent' ? 'no reply to a ping' : 'no progress on pending data'
    const message = `the connection to ${peer ?? 'a peer'} at ${host}:${port} stalled: ${what} for ${stallTimeoutMs} ms`
    this.#dependencies.logger.warn(
      { event: 'connection.stalled', peer_id: peer, transport: connection.kind, verdict },
      message,
    )
    return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message, {
      details: { peer, verdict, stallTimeoutMs },
    })
  }
}
