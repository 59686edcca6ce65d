import type { PathSample } from '../wire/path-report.ts'

/** Decides from the samples of both ends whether a session should leave its connection's transport. */
export interface TransportChoice {
  /** How long both ends keep sampling after a relevant sample. */
  readonly watchMs: number
  /** Whether the other transport would be better now. */
  readonly shouldMove: boolean
  /** Whether a sample is a reason to start or continue sampling. */
  isRelevant(sample: PathSample): boolean
  observe(end: 'self' | 'peer', sample: PathSample, nowMs: number): void
  /** Takes each sample of this end, and leaves out the bytes that are no reason for sampling. */
  withoutBursts?(sample: PathSample, nowMs: number): PathSample
}

/** An event loop that is delayed this long counts as overloaded. */
export const overloadLagMs = 250

/** Below both rates, sent by either end, QUIC costs only a few percent of a core. */
const busy = { packetsPerSecond: 250, bytesPerSecond: 524_288 }

/** A path counts as lossy above this share of lost packets. Congestion control alone loses less. */
const lossShareMax = 0.001

/** The busy period over which loss is measured. It is longer once the connection has shown loss. */
const firstPeriod = { ms: 750, packets: 1_000 }
const periodAfterLoss = { ms: 5_000, packets: 5_000 }

/** Recommends HTTP/2 for a QUIC connection that is busy and loses no packets on the path. */
export class QuicChoice implements TransportChoice {
  readonly watchMs: number = 2_000
  #period = firstPeriod
  #isPeerBusy = false
  /** Whether the last complete period was free of loss, and the connection has been busy since. */
  #wasClean = false
  #busyMs = 0
  #packets = 0
  #lostPackets = 0
  #socketDrops = 0
  #hasPeerSample = false
  #wasOverloaded = false

  get shouldMove(): boolean {
    return this.#wasClean && !this.#isLossy
  }

  isRelevant({ elapsedMs, sentPackets, sentBytes }: PathSample): boolean {
    const seconds = Math.max(1, elapsedMs) / 1_000
    return (
      sentPackets >= busy.packetsPerSecond * seconds || sentBytes >= busy.bytesPerSecond * seconds
    )
  }

  observe(end: 'self' | 'peer', sample: PathSample): void {
    this.#packets += sample.sentPackets
    this.#lostPackets += sample.lostPackets
    this.#socketDrops += sample.socketDrops
    this.#wasOverloaded ||= sample.lagMs >= overloadLagMs
    if (end === 'peer') {
      this.#hasPeerSample = true
      this.#isPeerBusy = this.isRelevant(sample)
    } else if (this.#isPeerBusy || this.isRelevant(sample)) this.#busyMs += sample.elapsedMs
    else return this.#endPeriod(false)
    // A peer that sends no samples has a fixed transport.
    const { ms, packets } = this.#period
    if (!this.#hasPeerSample || this.#busyMs < ms || this.#packets < packets) return
    if (this.#isLossy) this.#period = periodAfterLoss
    this.#endPeriod(!this.#isLossy)
  }

  /**
   * Ignores packets that overflowed the socket buffer of either end, which TCP's flow control prevents. Only
   * Linux counts those, so loss next to a blocked event loop is also taken for overflow.
   */
  get #isLossy(): boolean {
    const lostOnPath = this.#lostPackets - this.#socketDrops
    return !this.#wasOverloaded && lostOnPath > this.#packets * lossShareMax
  }

  #endPeriod(wasClean: boolean): void {
    this.#wasClean = wasClean
    this.#busyMs = 0
    this.#packets = 0
    this.#lostPackets = 0
    this.#socketDrops = 0
    this.#hasPeerSample = false
    this.#wasOverloaded = false
  }
}

/** A silence this long looks like a TCP retransmission timeout, which takes at least 200 ms on Linux. */
const stallMs = 150

/** The interval of the timer whose lateness measures the lag. A turn can be this much longer than the lag. */
export const lagTimerMs = 25

/** An acknowledgement can take this many turns of the two event loops. */
const turnsPerAcknowledgement = 3

/** A stall and its cause can appear this far apart, because the two ends sample independently. */
const sampleSkewMs = 750

/** Bounds the samples kept for that time, in case a peer sends a flood of them. */
const explanationsMax = 16

/** Loss hurts once this many stalls fall within this time. At 1 % loss, TCP repairs most losses without one. */
const hurting = { stalls: 2, withinMs: 60_000 }

/** A connection that sends this much is sampled before it stalls, so that its first stall counts. */
const sampledBytesPerSecond = 32_768

/**
 * After a pause, that rate must last this long, unless the connection is busy. Otherwise an occasional large
 * message would keep both ends sampling for ever.
 */
const sustained = { ms: 8_000, pauseMs: 1_500 }

/**
 * Recommends QUIC for an HTTP/2 connection that stalls repeatedly while both processes are responsive.
 * Node.js does not expose TCP's retransmission counters, so such stalls stand in for packet loss.
 */
export class H2Choice implements TransportChoice {
  readonly watchMs: number = 15_000
  shouldMove = false
  /** The stall that a later sample may still explain. */
  #pending: { readonly atMs: number; readonly silenceMs: number } | null = null
  /** For each recent sample, the longest silence that its process could have caused. */
  #explanations: readonly { readonly atMs: number; readonly silenceMs: number }[] = []
  readonly #sampledMs = { self: Number.NEGATIVE_INFINITY, peer: Number.NEGATIVE_INFINITY }
  /** The times of the latest unexplained stalls. */
  #stallsMs: readonly number[] = []
  #pausedMs = Number.NEGATIVE_INFINITY

  withoutBursts(sample: PathSample, nowMs: number): PathSample {
    const { sentBytes, elapsedMs } = sample
    const rate = (sentBytes * 1_000) / Math.min(elapsedMs, sustained.pauseMs)
    if (rate < sampledBytesPerSecond || elapsedMs > sustained.pauseMs) this.#pausedMs = nowMs
    const isBurst = rate < busy.bytesPerSecond && nowMs - this.#pausedMs < sustained.ms
    return isBurst ? { ...sample, sentBytes: 0 } : sample
  }

  isRelevant({ silenceMs, sentBytes, elapsedMs }: PathSample): boolean {
    return silenceMs >= stallMs || sentBytes > (sampledBytesPerSecond * elapsedMs) / 1_000
  }

  observe(end: 'self' | 'peer', sample: PathSample, nowMs: number): void {
    this.#sampledMs[end] = nowMs
    const silenceMs = sample.wasPaused
      ? Number.POSITIVE_INFINITY
      : turnsPerAcknowledgement * (sample.lagMs + lagTimerMs)
    this.#explanations = [...this.#explanations, { atMs: nowMs, silenceMs }]
      .filter(({ atMs }) => nowMs - atMs <= sampleSkewMs)
      .slice(-explanationsMax)
    const explainedMs = Math.max(...this.#explanations.map((one) => one.silenceMs))
    if (this.#pending !== null && this.#pending.silenceMs <= explainedMs) this.#pending = null
    const bothSampledMs = Math.min(this.#sampledMs.self, this.#sampledMs.peer)
    if (this.#pending !== null && bothSampledMs >= this.#pending.atMs + sampleSkewMs) {
      this.#stallsMs = [...this.#stallsMs, this.#pending.atMs].slice(-hurting.stalls)
      this.#pending = null
    }
    if (sample.silenceMs >= stallMs && sample.silenceMs > explainedMs) {
      this.#pending ??= { atMs: nowMs, silenceMs: sample.silenceMs }
    }
    const recent = this.#stallsMs.filter((atMs) => nowMs - atMs <= hurting.withinMs)
    this.shouldMove = recent.length === hurting.stalls
  }
}
