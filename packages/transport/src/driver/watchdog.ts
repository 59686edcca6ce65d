import {
  type Logger,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { listenedMs, loopMeterOf } from '@nodosum/kernel/internal'
import type { PoolSettings } from '../options.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { PooledConnection } from './pooled-connection.ts'
import type { ProcessWatch } from './process-watch.ts'

export interface WatchdogDependencies {
  readonly settings: Pick<PoolSettings, 'probeTimeoutMs' | 'stallTimeoutMs'>
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly counters: PoolCounters
  /** Whether the peer or the cluster has been late recently. */
  readonly isLate: (peer: NodeId) => boolean
  /** Returns null if the pool cannot detect a busy peer. */
  readonly watch: (peer: NodeId, isKnownSlow: boolean) => ProcessWatch | null
  /** Closes the connection immediately. */
  readonly abandon: (pooled: PooledConnection, error: NodosumError) => void
}

/** `failed`: its peer is reported as failed or unreachable. The others are findings of a health check. */
export type Doubt = 'silent' | 'stuck' | 'failed'

interface Probe {
  readonly pooled: PooledConnection
  doubt: Doubt
  /** The result of `progressOf` when the probe started. */
  readonly progress: number
  /** Undefined until it is needed. */
  watch: ProcessWatch | null | undefined
  timer: TimerHandle | null
  /** Time without a reply since the peer was last busy. */
  silentMs: number
  /** Time that a peer gets to read its backlog after it was busy. */
  graceMs: number
  wasBusy: boolean
}

/** How often a probe checks for received data during `probeTimeoutMs`. */
const pollsPerProbe = 4

/** A peer that was busy is expected to be slow for this multiple of `stallTimeoutMs`. */
const recoveryFactor = 6

/** A peer that was late, but now answers its probe at once, gets this multiple of `probeTimeoutMs`. */
const recoveredFactor = 2

/**
 * Decides whether a connection in doubt is broken. It pings the peer, and if no reply comes, asks whether its
 * process runs. The silence of a busy process closes nothing: a new connection would not be answered sooner,
 * and its handshake would add to the peer's work.
 */
export class Watchdog {
  readonly #dependencies: WatchdogDependencies
  readonly #probes = new Map<PooledConnection, Probe>()
  /** When a connection last resumed after its peer was busy. */
  readonly #resumedMs = new WeakMap<PooledConnection, number>()

  constructor(dependencies: WatchdogDependencies) {
    this.#dependencies = dependencies
  }

  /** Closes the connection unless it makes progress in time. Time in which the peer is busy does not count. */
  probe(pooled: PooledConnection, doubt: Doubt): void {
    const running = this.#probes.get(pooled)
    if (running !== undefined) {
      if (doubt === 'failed' && running.doubt === 'silent') running.doubt = doubt
      return
    }
    const { stallTimeoutMs, probeTimeoutMs } = this.#dependencies.settings
    const probe: Probe = {
      pooled,
      doubt,
      progress: progressOf(pooled, doubt),
      watch: undefined,
      timer: null,
      silentMs: 0,
      graceMs: this.#isRecovering(pooled) ? stallTimeoutMs - probeTimeoutMs : 0,
      wasBusy: false,
    }
    this.#probes.set(pooled, probe)
    this.#schedule(probe)
    this.#ping(probe)
  }

  /** Cancels all probes. */
  stop(): void {
    for (const probe of [...this.#probes.values()]) this.#end(probe)
  }

  #isRecovering(pooled: PooledConnection): boolean {
    const { scheduler, settings } = this.#dependencies
    const resumedMs = this.#resumedMs.get(pooled) ?? Number.NEGATIVE_INFINITY
    return scheduler.nowMs() - resumedMs < recoveryFactor * settings.stallTimeoutMs
  }

  #ping(probe: Probe): void {
    if (probe.doubt === 'stuck') return
    // A failed ping proves nothing: the connection is closing, or earlier pings are still unanswered.
    void probe.pooled.ping().then((isAnswered) => isAnswered && this.#answered(probe))
  }

  #schedule(probe: Probe): void {
    const { scheduler, settings } = this.#dependencies
    const intervalMs = Math.min(settings.probeTimeoutMs, settings.stallTimeoutMs) / pollsPerProbe
    probe.timer = loopMeterOf(scheduler).after(intervalMs, (lateMs) =>
      this.#poll(probe, intervalMs, lateMs),
    )
  }

  #poll(probe: Probe, intervalMs: number, lateMs: number): void {
    const { pooled, doubt } = probe
    const { watch, abandon } = this.#dependencies
    if (pooled.state === 'closing') return this.#end(probe)
    if (progressOf(pooled, doubt) !== probe.progress) return this.#answered(probe)
    // Most pings are answered before the first poll, and then need no TCP probe.
    if (probe.watch !== undefined) probe.watch?.advance(listenedMs(intervalMs, intervalMs + lateMs))
    else probe.watch = pooled.peer === null ? null : watch(pooled.peer, this.#isRecovering(pooled))
    if (probe.watch?.explainsSilence === true) this.#recordBusy(probe, intervalMs)
    else if (probe.graceMs > 0 && probe.watch?.isAnswered === true && !this.#hasRecovered(probe))
      probe.graceMs -= intervalMs
    // Do not count an interval in which the event loop was blocked: a reply may still be unread.
    else if (lateMs <= intervalMs) probe.silentMs += intervalMs
    const limitMs = this.#limitMs(probe)
    if (probe.silentMs < limitMs) return this.#schedule(probe)
    this.#end(probe)
    abandon(pooled, this.#report(probe, limitMs))
  }

  /** A silent connection gets `stallTimeoutMs`, unless something else shows that the peer could have answered. */
  #limitMs(probe: Probe): number {
    const { doubt, watch, pooled, graceMs } = probe
    const { settings, isLate } = this.#dependencies
    const { probeTimeoutMs, stallTimeoutMs } = settings
    if (doubt === 'failed') return probeTimeoutMs
    const shortMs = Math.min(probeTimeoutMs, stallTimeoutMs)
    if (doubt === 'stuck') return watch === null ? 0 : shortMs
    if (watch === null || watch === undefined) return stallTimeoutMs
    const isPunctual = !isLate(pooled.peer as NodeId)
    // Calls time out after 5 s, so an earlier pause must not cost a running peer's connection that long.
    if (this.#hasRecovered(probe) && (graceMs > 0 || !isPunctual))
      return Math.min(recoveredFactor * probeTimeoutMs, stallTimeoutMs)
    return isPunctual || watch.isHostSilent ? shortMs : stallTimeoutMs
  }

  /** Whether the peer's process has answered the probe without delay, whatever it did before. */
  #hasRecovered({ watch, wasBusy, doubt }: Probe): boolean {
    return doubt === 'silent' && !wasBusy && watch?.isAnswered === true
  }

  #recordBusy(probe: Probe, intervalMs: number): void {
    const { settings, counters, logger } = this.#dependencies
    probe.silentMs = 0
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

  #report({ pooled, doubt: verdict }: Probe, limitMs: number): NodosumError {
    const { connection, peer } = pooled
    const { host, port } = connection.remote
    const { probeTimeoutMs, stallTimeoutMs } = this.#dependencies.settings
    const what = `the connection to ${peer ?? 'a peer'} at ${host}:${port}`
    const message = {
      failed: `closed ${what}: no reply to a ping within ${probeTimeoutMs} ms (pinged because the member is reported as failed or its host is unresponsive)`,
      silent: `${what} stalled: no reply to a ping for ${limitMs} ms`,
      stuck: `${what} stalled: no progress on pending data for ${stallTimeoutMs} ms`,
    }[verdict]
    this.#dependencies.logger.warn(
      { event: 'connection.stalled', peer_id: peer, transport: connection.kind, verdict },
      message,
    )
    const details = { peer, verdict, probeTimeoutMs, stallTimeoutMs }
    return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message, { details })
  }
}

/** Returns a counter that changes when the connection works again. */
function progressOf(pooled: PooledConnection, doubt: Doubt): number {
  if (doubt === 'stuck') return pooled.use?.owed().movedBytes ?? 0
  return pooled.readTraffic().receivedBytes
}
