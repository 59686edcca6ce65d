/** Handlers faster than this are not waiting in any queue. */
const negligibleMs = 1

/** A level averages over this many samples, or half its concurrency if that is more. */
const samplesMin = 8

/** Latency ratios, between about fourfold different concurrencies, that prove and disprove a queue. */
const queueingRatio = 1.75
const flatRatio = 1.25

/**
 * The limit takes effect when a request would spend `onsetShare` of its timeout in its handler, and then allows
 * `timeoutShare`. A dependency that slows down gradually looks like a queue, but must not be limited while
 * its replies are in time.
 */
const onsetShare = 0.8
const timeoutShare = 1 / 3

/** The levels, with fewer than eight handlers, whose latency stands for a handler that does not queue. */
const unloadedLevels = 3

/** A level is outdated after this many latencies, plus `freshMs`. */
const freshLatencies = 20
const freshMs = 1_000

/** Handlers have stalled when none finishes for this long, and for this many mean intervals. */
const stallMs = 250
const stallIntervals = 8

/** The mean latency of the handlers that started at about the same concurrency. */
interface Level {
  samples: number
  concurrency: number
  latencyMs: number
  /** The latest sample. */
  lastMs: number
  timeoutMs: number
  updatedMs: number
}

/**
 * Detects a queue inside a method's handlers, such as that of a connection pool, and derives a concurrency
 * limit that keeps it short. As in gradient limiters, the evidence is latency that rises with concurrency.
 *
 * It compares levels of concurrency that occur anyway, so it needs no minimum latency and no probing phase.
 * A handler that is slow at every level is not limited, unless it misses its deadlines.
 */
export class LatencyGradient {
  /** By the binary logarithm of the concurrency, so at most 21. */
  readonly #levels: (Level | undefined)[] = []
  /** Handlers finished per millisecond while they queue, by Little's law. Infinity if they do not. */
  #throughput = Number.POSITIVE_INFINITY
  #unloadedMs = 0
  #isPastOnset = false
  /** When a handler last finished, or the limit was last relaxed. */
  #progressMs = 0

  get isLimiting(): boolean {
    return this.#throughput !== Number.POSITIVE_INFINITY
  }

  /** Whether a request may start beside `running` others. */
  allows(running: number, timeoutMs: number): boolean {
    if (!this.isLimiting || running < 2) return true
    // After a stall, even the lowest latency on record may be a late one.
    const floorMs = this.#unloadedMs < timeoutMs ? flatRatio * this.#unloadedMs : 0
    const share = this.#isPastOnset ? timeoutShare : onsetShare
    if (running < this.#throughput * Math.max(share * timeoutMs, floorMs)) return true
    this.#isPastOnset = true
    return false
  }

  /** Call when a request is shed. The method is then known to be overloaded. */
  tighten(): void {
    this.#isPastOnset = this.isLimiting
  }

  /**
   * Doubles the limit if no handler has finished for unusually long. A pool would have made progress, so the
   * handlers may be waiting for a request that the limit holds back.
   */
  relax(nowMs: number): void {
    const usualMs = Math.max(stallMs, 2 * this.#unloadedMs, stallIntervals / this.#throughput)
    if (nowMs - this.#progressMs < usualMs) return
    this.#progressMs = nowMs
    this.#throughput *= 2
  }

  /** @param concurrency the handlers that were running when this one started, including itself */
  record(concurrency: number, latencyMs: number, timeoutMs: number, nowMs: number): void {
    this.#progressMs = nowMs
    if (latencyMs < negligibleMs && !this.isLimiting) return
    const index = 31 - Math.clz32(concurrency)
    this.#levels[index] ??= {
      samples: 0,
      concurrency,
      latencyMs,
      lastMs: 0,
      timeoutMs,
      updatedMs: nowMs,
    }
    const level = this.#levels[index]
    const outdatedMs = nowMs - freshMs - freshLatencies * latencyMs
    level.samples = level.updatedMs < outdatedMs ? 1 : level.samples + 1
    const weight = 1 / Math.min(level.samples, Math.max(samplesMin, concurrency / 2))
    level.concurrency += (concurrency - level.concurrency) * weight
    level.latencyMs += (latencyMs - level.latencyMs) * weight
    level.timeoutMs += (timeoutMs - level.timeoutMs) * weight
    level.lastMs = latencyMs
    level.updatedMs = nowMs
    if (level.samples > 1) this.#compare(index, level, outdatedMs)
    if (!this.isLimiting) this.#isPastOnset = false
  }

  #compare(index: number, level: Level, outdatedMs: number): void {
    let other: Level | undefined
    let unloadedMs = Number.POSITIVE_INFINITY
    for (let at = 0; at < this.#levels.length; at++) {
      const each = this.#levels[at]
      if (each === undefined) continue
      if (at < unloadedLevels) unloadedMs = Math.min(unloadedMs, each.latencyMs)
      // Late replies at a lower concurrency are left over from a stall, and would hide the gradient.
      if (at < index && each.latencyMs > each.timeoutMs) continue
      if (Math.abs(at - index) < 2 || each.samples < 2 || each.updatedMs < outdatedMs) continue
      if (other === undefined || each.updatedMs >= other.updatedMs) other = each
    }
    this.#unloadedMs = unloadedMs
    const wasQueueing = this.isLimiting
    const throughput = level.concurrency / level.latencyMs
    if (level.latencyMs > level.timeoutMs) {
      // This work is wasted, so a limit can lose nothing. It also ends a queue that formed without a gradient,
      // as during a stall of the database.
      this.#throughput = throughput
      this.#isPastOnset = true
    } else if (other === undefined) {
      // Without a comparison, only latency that is back to normal ends the limit.
      const isOver = !wasQueueing || (index < 2 && level.latencyMs < flatRatio * unloadedMs)
      this.#throughput = isOver ? Number.POSITIVE_INFINITY : throughput
    } else if (other.concurrency < level.concurrency) {
      const ratio = wasQueueing ? flatRatio : queueingRatio * (1 + 1 / other.samples)
      // If handlers have become slower at the lower concurrency too, its mean is outdated.
      const isSlowAnyway = !wasQueueing && other.lastMs >= level.latencyMs
      const isQueueing = !isSlowAnyway && level.latencyMs > ratio * other.latencyMs
      this.#throughput = isQueueing ? throughput : Number.POSITIVE_INFINITY
    } else if (wasQueueing) {
      // Fewer handlers may not fill the pool, so their throughput says little about its capacity.
      const hasHelped = other.latencyMs > flatRatio * level.latencyMs
      this.#throughput = hasHelped
        ? Math.max(throughput, other.concurrency / other.latencyMs)
        : Number.POSITIVE_INFINITY
    }
  }
}
