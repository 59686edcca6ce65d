import type { ByteStream, Scheduler, TimerHandle } from '@nodosum/kernel'
import { TokenBucket } from '@nodosum/kernel/internal'
import type { TopologyOptions } from '../options.ts'
import type { Refusal } from '../wire/reset-codes.ts'

export interface ForwarderDependencies {
  readonly limits: Pick<
    TopologyOptions,
    'relayedMax' | 'relayedBytesPerSecond' | 'relayedBufferBytesMax' | 'relayLoadMax'
  >
  readonly scheduler: Scheduler
  /** The cumulative busy time of this process, in milliseconds. */
  readonly busyMs: () => number
}

/** Lifecycle callbacks of a forwarded connection. */
export interface PipeEvents {
  /** Called when the first bytes arrive from the outgoing stream. */
  readonly answered: () => void
  readonly over: () => void
  /**
   * Called after `over` if the outgoing stream was reset before it responded. Return true to keep the
   * incoming stream open and try another route; otherwise that stream is reset too.
   *
   * @param opening all bytes received from the incoming stream so far
   */
  readonly unanswered?: (code: number, opening: readonly Uint8Array[]) => boolean
}

/** Maximum bytes of the TLS ClientHello kept for a retry over another route. Above it, there is no retry. */
const openingBytesMax = 16_384

/** Minimum poll interval while forwarding is throttled. */
const pollIntervalMs = 10
/** Sampling interval for the load, while connections are being forwarded. */
const loadSampleMs = 1_000
/** The burst size is this many seconds of traffic at the rate limit. */
const burstSeconds = 0.25

/** One direction of a forwarded connection. */
class Direction {
  readonly from: ByteStream
  readonly to: ByteStream
  /** Paused by backpressure from the receiver. */
  isFull = false
  /** Paused by this node's rate or buffer limit. */
  isThrottled = false
  /** Bytes buffered for the receiver at the last check. */
  waitingBytes = 0

  constructor(from: ByteStream, to: ByteStream) {
    this.from = from
    this.to = to
  }

  resume(): void {
    if (!this.isFull && !this.isThrottled) this.from.resume()
  }
}

/** Pipes pairs of byte streams into each other, within the node's relay limits. */
export class Forwarder {
  readonly counters = { forwarded: 0, bytes: 0 }
  readonly #deps: ForwarderDependencies
  /** Bytes on an open connection cannot be dropped, so traffic over the rate is delayed. */
  readonly #budget: TokenBucket
  readonly #directions = new Set<Direction>()
  #active = 0
  #waitingBytes = 0
  #load = 0
  #throttleTimer: TimerHandle | null = null
  #loadTimer: TimerHandle | null = null

  constructor(deps: ForwarderDependencies) {
    this.#deps = deps
    const ratePerSecond = deps.limits.relayedBytesPerSecond
    const burst = ratePerSecond * burstSeconds
    this.#budget = new TokenBucket({ ratePerSecond, burst, nowMs: deps.scheduler.nowMs() })
  }

  /** The number of connections being forwarded. */
  get active(): number {
    return this.#active
  }

  /** Bytes buffered for slow receivers at the last check. */
  get waitingBytes(): number {
    return this.#waitingBytes
  }

  /** Returns the reason to reject a new connection, or null to accept it. */
  refusal(): Refusal | null {
    const { limits, scheduler } = this.#deps
    if (this.#active >= limits.relayedMax) return 'connections'
    if (this.#budget.msUntil(scheduler.nowMs()) > 0) return 'bytes'
    return this.#load > limits.relayLoadMax ? 'load' : null
  }

  /** Pipes the incoming stream `one` and the outgoing stream `other` until both end or either is reset. */
  join(one: ByteStream, other: ByteStream, events: PipeEvents): void {
    this.#active += 1
    this.counters.forwarded += 1
    this.#sampleLoad()
    const directions = [new Direction(one, other), new Direction(other, one)]
    for (const direction of directions) this.#directions.add(direction)
    let open = directions.length
    let isAnswered = false
    let opening: Uint8Array[] | null = []
    let openingBytes = 0
    const ended = (count: number): void => {
      if (open === 0) return
      open -= Math.min(open, count)
      if (open > 0) return
      this.#active -= 1
      for (const direction of directions) this.#forget(direction)
      events.over()
    }
    for (const direction of directions) {
      const { from, to } = direction
      to.onWritable = () => {
        direction.isFull = false
        direction.resume()
      }
      from.onEnd = () => {
        opening = null
        to.end()
        ended(1)
      }
      from.onData = (chunk) => {
        if (from === other && !isAnswered) {
          isAnswered = true
          opening = null
          events.answered()
        }
        openingBytes += chunk.length
        if (openingBytes > openingBytesMax) opening = null
        opening?.push(chunk)
        this.#forward(direction, chunk)
      }
    }
    // Set `onReset` last, because it fires immediately on a stream that is already closed.
    one.onReset = (code) => {
      opening = null
      ended(directions.length)
      other.reset(code)
    }
    other.onReset = (code) => {
      ended(directions.length)
      one.onData = null
      one.onEnd = null
      one.resume()
      if (opening === null || events.unanswered?.(code, opening) !== true) one.reset(code)
    }
  }

  close(): void {
    this.#throttleTimer?.cancel()
    this.#loadTimer?.cancel()
  }

  #forward(direction: Direction, chunk: Uint8Array): void {
    const { from, to } = direction
    const nowMs = this.#deps.scheduler.nowMs()
    if (!to.write(chunk)) {
      direction.isFull = true
      from.pause()
    }
    this.counters.bytes += chunk.length
    this.#budget.spend(nowMs, chunk.length)
    this.#updateBuffered(direction)
    const isOver = this.#waitingBytes > this.#deps.limits.relayedBufferBytesMax
    const waitMs = this.#budget.msUntil(nowMs)
    if (!isOver && waitMs === 0) return
    direction.isThrottled = true
    from.pause()
    this.#schedulePoll(waitMs)
  }

  #schedulePoll(waitMs: number): void {
    this.#throttleTimer ??= this.#deps.scheduler.after(Math.max(pollIntervalMs, waitMs), () => {
      this.#throttleTimer = null
      this.#poll()
    })
  }

  /** Resumes the throttled directions once there is capacity again. */
  #poll(): void {
    for (const direction of this.#directions) this.#updateBuffered(direction)
    const waitMs = this.#budget.msUntil(this.#deps.scheduler.nowMs())
    const isOver = this.#waitingBytes * 2 > this.#deps.limits.relayedBufferBytesMax
    if (isOver || waitMs > 0) return this.#schedulePoll(waitMs)
    for (const direction of this.#directions) {
      if (!direction.isThrottled) continue
      direction.isThrottled = false
      direction.resume()
    }
  }

  #sampleLoad(): void {
    if (this.#loadTimer !== null) return
    const { scheduler, busyMs } = this.#deps
    const [sinceMs, busySinceMs] = [scheduler.nowMs(), busyMs()]
    this.#loadTimer = scheduler.after(loadSampleMs, () => {
      this.#loadTimer = null
      this.#load = Math.min(1, (busyMs() - busySinceMs) / (scheduler.nowMs() - sinceMs))
      if (this.#active > 0) this.#sampleLoad()
      else this.#load = 0
    })
  }

  #updateBuffered(direction: Direction): void {
    const waiting = direction.to.bufferedBytes
    this.#waitingBytes += waiting - direction.waitingBytes
    direction.waitingBytes = waiting
  }

  #forget(direction: Direction): void {
    this.#directions.delete(direction)
    this.#waitingBytes -= direction.waitingBytes
  }
}
