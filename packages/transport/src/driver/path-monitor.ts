import type { ConnectionStats, Scheduler, TimerHandle } from '@nodosum/kernel'
import { loopMeterOf } from '@nodosum/kernel/internal'
import type { TransportKind } from '../core/dial-plan.ts'
import { MovePacer } from '../core/move-limits.ts'
import { SteadyUse } from '../core/steady-use.ts'
import {
  H2Choice,
  lagTimerMs,
  overloadLagMs,
  QuicChoice,
  type TransportChoice,
} from '../core/transport-choice.ts'
import type { PathUse } from '../ports.ts'
import {
  decodePathReport,
  encodePathReport,
  isMoveOffer,
  moveOffer,
  type PathSample,
} from '../wire/path-report.ts'
import type { PooledConnection } from './pooled-connection.ts'

export interface PathMonitorDependencies {
  /** The transports that this node dials. Without both QUIC and HTTP/2, it monitors nothing. */
  readonly kinds: readonly TransportKind[]
  readonly sweepMs: number
  readonly scheduler: Scheduler
  /** Total datagrams that this node's UDP socket has dropped. */
  readonly socketDrops: () => number
  /** Called on the dialer when the acceptor asks for the other transport. */
  readonly move: (pooled: PooledConnection, isOverloaded: boolean) => void
}

const reportIntervalMs = 500

/** After a relevant sample, the acceptor needs all of the dialer's samples for this long to judge it. */
const judgedWithinMs = 2_000

/** Steady links are in no hurry, so a node offers one move per default sweep, which may run a little early. */
const offerIntervalMs = 900

/**
 * Only the stalls of a link in regular use are sampled. On an overloaded machine every link stalls, and the
 * reports of the rarely used ones would outnumber their calls.
 */
const regularChecks = 4

/** An empty report asks the peer to start sampling. */
const startReport = new Uint8Array(0)

type Counters = Pick<ConnectionStats, 'sentBytes' | 'sentPackets' | 'lostPackets'>

/** The sampling state of one connection. */
class SampledPath {
  readonly pooled: PooledConnection
  readonly use: PathUse
  readonly choice: TransportChoice
  readonly steadyUse = new SteadyUse()
  /** When either end last had a relevant sample. */
  relevantMs = 0
  askedMs = 0
  wasPaused = false
  #checkedMs = Number.NEGATIVE_INFINITY
  /** The number of checks in a row that had at most one sweep without traffic between them. */
  #closeChecks = 0
  #stats: Counters = { sentBytes: 0, sentPackets: 0, lostPackets: 0 }
  #sampledMs: number

  constructor(pooled: PooledConnection, use: PathUse, nowMs: number) {
    this.pooled = pooled
    this.use = use
    this.choice = pooled.connection.kind === 'quic' ? new QuicChoice() : new H2Choice()
    this.#stats = this.#readWithoutLoss()
    this.#sampledMs = nowMs
  }

  /** Records a sweep that has seen traffic, and returns whether the link carries about a call a second. */
  isInRegularUse(nowMs: number, sweepMs: number): boolean {
    this.#closeChecks = nowMs - this.#checkedMs <= 2.5 * sweepMs ? this.#closeChecks + 1 : 0
    this.#checkedMs = nowMs
    return this.#closeChecks >= regularChecks
  }

  /** Returns the measurements since the previous call. */
  sample(nowMs: number, node: Pick<PathSample, 'lagMs' | 'socketDrops'>): PathSample {
    return this.#advance(nowMs, node, this.pooled.connection.stats())
  }

  /** Like `sample`, but without the losses, which are costly to read and matter only on a watched connection. */
  sampleRate(nowMs: number): PathSample {
    return this.#advance(nowMs, unmeasured, this.#readWithoutLoss())
  }

  /** Whether a sample can change what the peer does. Sending all would double the packets of a light link. */
  mattersToPeer(sample: PathSample, nowMs: number): boolean {
    if (this.pooled.connection.role === 'acceptor') return this.choice.isRelevant(sample)
    const mayExplainStall = sample.wasPaused || sample.lagMs >= lagTimerMs
    return mayExplainStall || nowMs - this.relevantMs <= judgedWithinMs
  }

  #readWithoutLoss(): Counters & { readonly rttMs: number } {
    const { connection } = this.pooled
    const sent = connection.sent?.()
    if (sent === undefined) return connection.stats()
    return { ...sent, lostPackets: this.#stats.lostPackets, rttMs: 0 }
  }

  #advance(
    nowMs: number,
    node: Pick<PathSample, 'lagMs' | 'socketDrops'>,
    stats: Counters & { readonly rttMs: number },
  ): PathSample {
    const roundTripMs = this.pooled.health.pings.minRttMs ?? stats.rttMs
    const sample = {
      ...node,
      elapsedMs: nowMs - this.#sampledMs,
      sentBytes: stats.sentBytes - this.#stats.sentBytes,
      sentPackets: stats.sentPackets - this.#stats.sentPackets,
      lostPackets: stats.lostPackets - this.#stats.lostPackets,
      silenceMs: Math.max(0, this.use.takeSilenceMs() - 1.5 * roundTripMs),
      wasPaused: this.wasPaused,
    }
    this.#stats = stats
    this.#sampledMs = nowMs
    this.wasPaused = false
    return this.choice.withoutBursts?.(sample, nowMs) ?? sample
  }
}

const unmeasured = { lagMs: 0, socketDrops: 0 }

/**
 * Samples the connections that might do better on the other transport, and exchanges the samples with their
 * peers. The acceptor decides and the dialer moves, so each end can pace its own handshakes. No timer runs
 * unless a connection is busy or has stalled.
 */
export class PathMonitor {
  readonly #dependencies: PathMonitorDependencies
  readonly #paths = new WeakMap<PooledConnection, SampledPath>()
  readonly #watched = new Set<SampledPath>()
  readonly #pacer: MovePacer
  #timer: TimerHandle | null = null
  #reportedMs = 0
  #offeredMs = Number.NEGATIVE_INFINITY
  #lagMs = 0
  #wasOverloaded = false
  /** The socket's drop count at the last report; null if no QUIC connection was watched then. */
  #socketDrops: number | null = null

  constructor(dependencies: PathMonitorDependencies) {
    this.#dependencies = dependencies
    this.#pacer = new MovePacer(dependencies.scheduler.nowMs())
  }

  /** Adds a connection that has been taken into use. */
  add(pooled: PooledConnection): void {
    const { kinds, scheduler } = this.#dependencies
    const use = pooled.use?.path
    if (use === undefined || !kinds.includes('quic') || !kinds.includes('h2')) return
    this.#paths.set(pooled, new SampledPath(pooled, use, scheduler.nowMs()))
  }

  /** Checks whether to watch or move a connection. Call it from a sweep that has seen traffic on it. */
  check(pooled: PooledConnection, nowMs: number): void {
    const path = this.#paths.get(pooled)
    if (path === undefined || this.#watched.has(path)) return
    // Earlier sweeps saw no traffic, so all of it belongs to the last interval.
    const { sweepMs, scheduler } = this.#dependencies
    // Its own lag would explain the stall anyway, and sampling would only add to the load of a starved machine.
    const hasLagged = nowMs - loopMeterOf(scheduler).blockedAtMs <= 3 * sweepMs
    const ignored = path.isInRegularUse(nowMs, sweepMs) && !hasLagged ? {} : { silenceMs: 0 }
    const sample = { ...path.sampleRate(nowMs), elapsedMs: sweepMs, ...ignored }
    if (!path.choice.isRelevant(sample)) return this.#offerIfSteady(path, sample, nowMs)
    this.#watch(path, nowMs)
    path.use.reportPath(startReport)
  }

  /** Handles a report of the peer. */
  received(pooled: PooledConnection, bytes: Uint8Array): void {
    const path = this.#paths.get(pooled)
    if (path === undefined || pooled.state === 'closing') return
    const nowMs = this.#dependencies.scheduler.nowMs()
    if (bytes.length === 0) return this.#watch(path, nowMs)
    if (isMoveOffer(bytes)) return this.#considerOffer(path)
    const report = decodePathReport(bytes)
    if (report === null) return
    if (path.choice.isRelevant(report)) this.#watch(path, nowMs)
    if (pooled.connection.role === 'acceptor') path.choice.observe('peer', report, nowMs)
    else if (report.asksToMove) this.#dependencies.move(pooled, this.#wasOverloaded)
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#watched.clear()
    this.#socketDrops = null
    this.#lagMs = 0
    this.#wasOverloaded = false
  }

  #offerIfSteady({ pooled, steadyUse, use }: SampledPath, sample: PathSample, nowMs: number): void {
    const { connection } = pooled
    if (connection.kind !== 'quic' || connection.role !== 'acceptor') return
    if (!steadyUse.observe(sample.sentPackets, nowMs)) return
    if (!pooled.isMovable || nowMs - this.#offeredMs < offerIntervalMs) return
    steadyUse.restart(nowMs)
    if (!steadyUse.checkLossFree(connection.stats())) return
    if (!this.#pacer.tryTake(nowMs, this.#wasOverloaded)) return
    this.#offeredMs = nowMs
    use.reportPath(moveOffer)
  }

  /** The acceptor has seen only the loss of its own packets, so the dialer checks the other direction. */
  #considerOffer({ pooled, steadyUse }: SampledPath): void {
    const { connection } = pooled
    if (connection.kind !== 'quic' || connection.role !== 'dialer') return
    if (!steadyUse.checkLossFree(connection.stats())) return
    this.#dependencies.move(pooled, this.#wasOverloaded)
  }

  #watch(path: SampledPath, nowMs: number): void {
    path.relevantMs = nowMs
    if (this.#watched.has(path)) return
    this.#watched.add(path)
    // Discard what happened while the event loop and the socket were not measured.
    path.sample(nowMs, unmeasured)
    if (path.pooled.connection.kind === 'quic') {
      this.#socketDrops ??= this.#dependencies.socketDrops()
    }
    if (this.#timer !== null) return
    this.#reportedMs = nowMs
    this.#timer = loopMeterOf(this.#dependencies.scheduler).every(lagTimerMs, this.#tick)
  }

  readonly #tick = (lateMs: number): void => {
    const nowMs = this.#dependencies.scheduler.nowMs()
    this.#lagMs = Math.max(this.#lagMs, lateMs)
    for (const path of this.#watched) {
      const isOver = nowMs > path.relevantMs + path.choice.watchMs
      if (path.pooled.state === 'closing' || isOver) this.#watched.delete(path)
      else path.wasPaused ||= path.use.hasPausedLane
    }
    if (this.#watched.size === 0) this.stop()
    else if (nowMs - this.#reportedMs >= reportIntervalMs) this.#report(nowMs)
  }

  #report(nowMs: number): void {
    const node = { lagMs: this.#lagMs, socketDrops: this.#takeSocketDrops() }
    this.#wasOverloaded = node.lagMs >= overloadLagMs
    this.#reportedMs = nowMs
    this.#lagMs = 0
    // Take turns, so that dialers that decline to move do not use up the pacer's allowance.
    for (const path of [...this.#watched].sort((a, b) => a.askedMs - b.askedMs)) {
      const { choice, pooled, use } = path
      const sample = path.sample(nowMs, node)
      if (choice.isRelevant(sample)) this.#watch(path, nowMs)
      if (pooled.connection.role === 'acceptor') choice.observe('self', sample, nowMs)
      const asksToMove =
        choice.shouldMove && pooled.isMovable && this.#pacer.tryTake(nowMs, this.#wasOverloaded)
      if (asksToMove) path.askedMs = nowMs
      else if (!path.mattersToPeer(sample, nowMs)) continue
      use.reportPath(encodePathReport({ ...sample, asksToMove }))
    }
  }

  #takeSocketDrops(): number {
    const before = this.#socketDrops
    const hasQuic = [...this.#watched].some(({ pooled }) => pooled.connection.kind === 'quic')
    this.#socketDrops = hasQuic ? this.#dependencies.socketDrops() : null
    return before === null || this.#socketDrops === null ? 0 : this.#socketDrops - before
  }
}
