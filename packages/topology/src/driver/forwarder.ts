import type { ByteStream, Scheduler, TimerHandle } from '@nodosum/kernel'
import { ForwardBudget, type ForwardLimits } from '../core/forward-budget.ts'
import type { Refusal } from '../wire/answers.ts'

export interface ForwarderParts {
  readonly limits: ForwardLimits & { readonly relayedBufferBytesMax: number }
  readonly scheduler: Scheduler
  /** For how long this process has been busy since some start, in milliseconds. */
  readonly busyMs: () => number
}

/** Hears what becomes of a forwarded connection. */
export interface JoinedEvents {
  /** The first bytes have come back from the second stream. */
  readonly answered: () => void
  readonly over: () => void
  /**
   * After `over`, if the second stream was reset before it answered. True takes the first stream back, for
   * another way; else that is reset too.
   *
   * @param opening all that has come from the first stream
   */
  readonly unanswered?: (code: number, opening: readonly Uint8Array[]) => boolean
}

/** A connection opens with the first message of TLS. Whoever says more before an answer gets no second way. */
const openingBytesMax = 16_384

/** While bytes are held up, this is the shortest time until the next look. */
const lookMs = 10
/** The load is measured over this time, while there is something to forward. */
const loadMs = 1_000

/** One direction of a forwarded connection. */
class Direction {
  readonly from: ByteStream
  readonly to: ByteStream
  /** The receiver takes no more for now. */
  isFull = false
  /** This node forwards no more for now. */
  isHeldUp = false
  /** What waited for the receiver at the last look. */
  waitingBytes = 0

  constructor(from: ByteStream, to: ByteStream) {
    this.from = from
    this.to = to
  }

  goOn(): void {
    if (!this.isFull && !this.isHeldUp) this.from.resume()
  }
}

/** Forwards bytes between pairs of byte streams, within what the node gives for that. */
export class Forwarder {
  readonly counters = { forwarded: 0, bytes: 0 }
  readonly #parts: ForwarderParts
  readonly #budget: ForwardBudget
  readonly #directions = new Set<Direction>()
  #active = 0
  #waitingBytes = 0
  #load = 0
  #heldUp: TimerHandle | null = null
  #measuring: TimerHandle | null = null

  constructor(parts: ForwarderParts) {
    this.#parts = parts
    this.#budget = new ForwardBudget(parts.limits, parts.scheduler.nowMs())
  }

  /** Connections that are forwarded now. */
  get active(): number {
    return this.#active
  }

  /** Bytes that waited for slower receivers at the last look. */
  get waitingBytes(): number {
    return this.#waitingBytes
  }

  /** Why no further connection is taken now, or null. */
  refusal(): Refusal | null {
    return this.#budget.refusal(this.#active, this.#load, this.#parts.scheduler.nowMs())
  }

  /** Joins two streams until both directions have ended, or one of them is reset. */
  join(one: ByteStream, other: ByteStream, events: JoinedEvents): void {
    this.#active += 1
    this.counters.forwarded += 1
    this.#measure()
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
        direction.goOn()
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
    // Last: it is called at once for a stream that is gone already.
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
    this.#heldUp?.cancel()
    this.#measuring?.cancel()
  }

  #forward(direction: Direction, chunk: Uint8Array): void {
    const { from, to } = direction
    const nowMs = this.#parts.scheduler.nowMs()
    if (!to.write(chunk)) {
      direction.isFull = true
      from.pause()
    }
    this.counters.bytes += chunk.length
    this.#budget.spend(chunk.length, nowMs)
    this.#count(direction)
    const isOver = this.#waitingBytes > this.#parts.limits.relayedBufferBytesMax
    const waitMs = this.#budget.waitMs(nowMs)
    if (!isOver && waitMs === 0) return
    direction.isHeldUp = true
    from.pause()
    this.#lookAfter(waitMs)
  }

  #lookAfter(waitMs: number): void {
    this.#heldUp ??= this.#parts.scheduler.after(Math.max(lookMs, waitMs), () => {
      this.#heldUp = null
      this.#look()
    })
  }

  /** Lets those that were held up go on, if there is room again. */
  #look(): void {
    for (const direction of this.#directions) this.#count(direction)
    const waitMs = this.#budget.waitMs(this.#parts.scheduler.nowMs())
    const isOver = this.#waitingBytes * 2 > this.#parts.limits.relayedBufferBytesMax
    if (isOver || waitMs > 0) return this.#lookAfter(waitMs)
    for (const direction of this.#directions) {
      if (!direction.isHeldUp) continue
      direction.isHeldUp = false
      direction.goOn()
    }
  }

  #measure(): void {
    if (this.#measuring !== null) return
    const { scheduler, busyMs } = this.#parts
    const [sinceMs, busySinceMs] = [scheduler.nowMs(), busyMs()]
    this.#measuring = scheduler.after(loadMs, () => {
      this.#measuring = null
      this.#load = (busyMs() - busySinceMs) / (scheduler.nowMs() - sinceMs)
      if (this.#active > 0) this.#measure()
      else this.#load = 0
    })
  }

  #count(direction: Direction): void {
    const waiting = direction.to.bufferedBytes
    this.#waitingBytes += waiting - direction.waitingBytes
    direction.waitingBytes = waiting
  }

  #forget(direction: Direction): void {
    this.#directions.delete(direction)
    this.#waitingBytes -= direction.waitingBytes
  }
}
