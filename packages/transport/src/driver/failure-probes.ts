import {
  type Logger,
  listenedMs,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { type PoolSettings, stallTimeoutMsDefault } from '../options.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { PooledConnection } from './pooled-connection.ts'
import type { ProcessWatch } from './process-watch.ts'

export interface FailureProbesDependencies {
  readonly settings: Pick<PoolSettings, 'probeTimeoutMs' | 'stallTimeoutMs'>
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly counters: PoolCounters
  /** Returns null if the pool cannot detect a busy peer. */
  readonly watch: (peer: NodeId, isKnownSlow: boolean) => ProcessWatch | null
  /** Closes the connection immediately. */
  readonly abandon: (pooled: PooledConnection, error: NodosumError) => void
}

/** A health check's finding that a connection has stalled. */
export interface Stall {
  readonly verdict: 'silent' | 'stuck'
  /** Logs the stall and returns the error with which the connection is closed. */
  readonly report: () => NodosumError
}

interface Probe {
  readonly pooled: PooledConnection
  /** Null if the probe was started by a report about the peer. */
  readonly stall: Stall | null
  /** The result of `progressOf` when the probe started. */
  readonly progress: number
  /** Undefined until it is needed. */
  watch: ProcessWatch | null | undefined
  timer: TimerHandle | null
  /** Polls without a reply since the peer was last busy. */
  silentPolls: number
  /** Time that a peer gets to read its backlog after it was busy. */
  graceMs: number
  wasBusy: boolean
}

/** How often a probe checks for received data during `probeTimeoutMs`. */
const pollsPerProbe = 4

/** A peer that was busy is expected to be slow for this multiple of `stallTimeoutMs`. */
const recoveryFactor = 6

/**
 * Decides whether a silent connection is broken. A report that its peer has failed does not close it, because
 * it may still work. Neither does silence while the peer's process is busy: a new connection would not be
 * answered sooner, and its handshake would add to the peer's work.
 */
export class FailureProbes {
  readonly #dependencies: FailureProbesDependencies
  readonly #probes = new Map<PooledConnection, Probe>()
  /** When a connection last resumed after its peer was busy. */
  readonly #resumedMs = new WeakMap<PooledConnection, number>()

  constructor(dependencies: FailureProbesDependencies) {
    this.#dependencies = dependencies
  }

  /**
   * Closes the connection if nothing arrives within `probeTimeoutMs`, not counting time in which the peer is
   * busy. No-op if it is already being probed.
   */
  start(pooled: PooledConnection): void {
    if (!this.#probes.has(pooled)) this.#ping(this.#add(pooled, null, undefined))
  }

  /** Closes a stalled connection, unless its peer is busy. */
  confirm(pooled: PooledConnection, stall: Stall): void {
    const { settings, abandon } = this.#dependencies
    // An operator who has lowered the timeout wants it to apply whatever the cause.
    if (settings.stallTimeoutMs < stallTimeoutMsDefault) return abandon(pooled, stall.report())
    const running = this.#probes.get(pooled)
    if (running !== undefined && running.watch !== null) return
    const watch = this.#watch(pooled)
    if (watch === null) return abandon(pooled, stall.report())
    if (running !== undefined) this.#end(running)
    // The connection has been silent for long, so an unsuspected peer has used up most of its time.
    watch.advance(Math.max(0, settings.stallTimeoutMs - 2 * settings.probeTimeoutMs))
    this.#add(pooled, stall, watch).silentPolls = pollsPerProbe / 2
  }

  /** Cancels all probes. */
  stop(): void {
    for (const probe of [...this.#probes.values()]) this.#end(probe)
  }

  #add(pooled: PooledConnection, stall: Stall | null, watch: ProcessWatch | undefined): Probe {
    const { stallTimeoutMs, probeTimeoutMs } = this.#dependencies.settings
    const probe: Probe = {
      pooled,
      stall,
      progress: progressOf(pooled, stall),
      watch,
      timer: null,
      silentPolls: 0,
      graceMs: this.#isRecovering(pooled) ? stallTimeoutMs - probeTimeoutMs : 0,
      wasBusy: false,
    }
    this.#probes.set(pooled, probe)
    this.#schedule(probe)
    return probe
  }

  #isRecovering(pooled: PooledConnection): boolean {
    const { scheduler, settings } = this.#dependencies
    const resumedMs = this.#resumedMs.get(pooled) ?? Number.NEGATIVE_INFINITY
    return scheduler.nowMs() - resumedMs < recoveryFactor * settings.stallTimeoutMs
  }

  #watch(pooled: PooledConnection): ProcessWatch | null {
    const { peer } = pooled
    return peer === null ? null : this.#dependencies.watch(peer, this.#isRecovering(pooled))
  }

  #ping(probe: Probe): void {
    const answered = (): void => {
      if (probe.stall?.verdict !== 'stuck') this.#answered(probe)
    }
    // A failed ping proves nothing: the connection is closing, or earlier pings are still unanswered.
    probe.pooled.connection.ping().then(answered, () => undefined)
  }

  #schedule(probe: Probe): void {
    const { scheduler, settings } = this.#dependencies
    const intervalMs = settings.probeTimeoutMs / pollsPerProbe
    const sinceMs = scheduler.nowMs()
    probe.timer = scheduler.after(intervalMs, () =>
      this.#poll(probe, intervalMs, scheduler.nowMs() - sinceMs),
    )
  }

  #poll(probe: Probe, intervalMs: number, tookMs: number): void {
    const { pooled, stall } = probe
    if (pooled.state === 'closing') return this.#end(probe)
    if (progressOf(pooled, stall) !== probe.progress) return this.#answered(probe)
    // Most pings are answered before the first poll, and then need no TCP probe.
    if (probe.watch === undefined) probe.watch = this.#watch(pooled)
    else probe.watch?.advance(listenedMs(intervalMs, tookMs))
    // Do not count an interval in which the event loop was blocked: a reply may still be unread.
    const hasListened = tookMs <= 2 * intervalMs
    if (probe.watch?.explainsSilence === true) this.#recordBusy(probe, intervalMs)
    else if (probe.graceMs > 0 && probe.watch?.isAnswered === true) probe.graceMs -= intervalMs
    else if (hasListened) probe.silentPolls += 1
    if (probe.silentPolls < pollsPerProbe) return this.#schedule(probe)
    this.#end(probe)
    this.#dependencies.abandon(pooled, stall?.report() ?? this.#reportStall(pooled))
  }

  #recordBusy(probe: Probe, intervalMs: number): void {
    const { settings, counters, logger } = this.#dependencies
    probe.silentPolls = 0
    probe.graceMs = Math.min(probe.graceMs + intervalMs, settings.stallTimeoutMs)
    if (probe.wasBusy) return
    probe.wasBusy = true
    counters.keptForBusyPeer += 1
    const { peer, connection } = probe.pooled
    logger.info(
      { event: 'connection.peer_busy', peer_id: peer, transport: connection.kind },
      `keeping the silent connection to ${peer as NodeId}: its process appears to be busy or paused`,
    )
    const watch = probe.watch as ProcessWatch
    // If the peer's buffer overflowed, QUIC has backed off and would not retransmit for seconds.
    watch.onChange = () => {
      if (!watch.isAnswered) return
      watch.onChange = null
      this.#ping(probe)
    }
  }

  #answered(probe: Probe): void {
    const { pooled } = probe
    if (this.#probes.get(pooled) !== probe) return
    this.#end(probe)
    if (probe.wasBusy) this.#resumedMs.set(pooled, this.#dependencies.scheduler.nowMs())
  }

  #end(probe: Probe): void {
    this.#probes.delete(probe.pooled)
    probe.timer?.cancel()
    probe.watch?.stop()
  }

  #reportStall({ connection, peer }: PooledConnection): NodosumError {
    const { host, port } = connection.remote
    const { probeTimeoutMs } = this.#dependencies.settings
    const message = `closed the connection to ${peer as NodeId} at ${host}:${port}: no reply to a ping within ${probeTimeoutMs} ms (pinged because the member is reported as failed or its host is unresponsive)`
    this.#dependencies.logger.warn(
      { event: 'connection.stalled', peer_id: peer, transport: connection.kind, verdict: 'failed' },
      message,
    )
    const details = { peer, verdict: 'failed', probeTimeoutMs }
    return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message, { details })
  }
}

/** Returns a counter that changes when the connection works again. */
function progressOf(pooled: PooledConnection, stall: Stall | null): number {
  if (stall?.verdict === 'stuck') return pooled.use?.owed().movedBytes ?? 0
  return pooled.readTraffic().receivedBytes
}
