import type { SessionLimits } from '../options.ts'
import { type LaneClass, laneClasses } from '../wire/open.ts'
import { PathEstimate } from './path-estimate.ts'
import { type Segment, segmentBytes } from './retransmit-queue.ts'
import type { SendStream } from './send-stream.ts'

/** When both classes have data, interactive lanes send this many bytes for each byte of bulk lanes. */
export const interactiveWeight = 8

/** Bulk lanes get to send once they have accumulated this much credit, about one segment. */
const bulkQuantumBytes = 65_536

type ScheduleLimits = Pick<SessionLimits, 'pathSpareBytes' | 'scheduledWaitMaxMs'>

/**
 * Picks the stream of a session that sends next: the control stream first, then interactive lanes. Bulk and
 * scheduled lanes send only what the path can carry, so that later interactive data does not queue behind
 * them. While interactive lanes saturate the path, bulk lanes get a fixed share. Scheduled lanes send when
 * the others are idle, or after their maximum wait. Lanes of one class are served round-robin.
 */
export class SendSchedule {
  path: PathEstimate
  readonly #limits: ScheduleLimits
  readonly #lanes: Readonly<Record<LaneClass, SendStream[]>> = {
    interactive: [],
    bulk: [],
    scheduled: [],
  }
  #control: SendStream | null = null
  /** Credit that bulk lanes have accumulated while interactive lanes sent. */
  #bulkCreditBytes = 0
  /** When scheduled lanes started waiting for other lanes. */
  #waitsSinceMs: number | null = null
  #nowMs = 0

  constructor(limits: ScheduleLimits) {
    this.#limits = limits
    this.path = new PathEstimate(limits.pathSpareBytes)
  }

  /** Queues a stream that has data to send. */
  add(stream: SendStream): void {
    stream.isListed = true
    if (stream.laneClass === null) this.#control = stream
    else this.#lanes[stream.laneClass].push(stream)
  }

  clear(): void {
    this.#control = null
    for (const each of laneClasses) this.#lanes[each].length = 0
    this.#waitsSinceMs = null
  }

  /** Whether bulk or scheduled lanes are waiting to send. An acknowledgement may unblock them. */
  get isHolding(): boolean {
    return this.#lanes.bulk.length > 0 || this.#lanes.scheduled.length > 0
  }

  /** When the maximum wait of scheduled lanes ends; null if none is waiting. */
  get overdueAtMs(): number | null {
    const sinceMs = this.#waitsSinceMs
    return sinceMs === null ? null : sinceMs + this.#limits.scheduledWaitMaxMs
  }

  /** Whether bulk lanes may send even though interactive lanes saturate the path. */
  get owesBulk(): boolean {
    return this.#bulkCreditBytes >= bulkQuantumBytes
  }

  /** Resets the path estimate for a new connection. */
  restart(): void {
    this.path = new PathEstimate(this.#limits.pathSpareBytes)
    this.#waitsSinceMs = null
    this.#bulkCreditBytes = 0
  }

  turn(nowMs: number): void {
    this.#nowMs = nowMs
    this.path.turn(nowMs)
  }

  /** The next segment to send, or null. */
  next(): Segment | null {
    const control = this.#control
    if (control !== null) {
      const segment = control.next()
      if (segment !== null) return segment
      control.isListed = false
      this.#control = null
    }
    if (this.isHolding) return this.#nextShared()
    this.#bulkCreditBytes = 0
    this.#waitsSinceMs = null
    return this.#take('interactive')
  }

  /** Picks the next segment while bulk or scheduled lanes also have data. */
  #nextShared(): Segment | null {
    const { bulk, scheduled } = this.#lanes
    if (bulk.length === 0) this.#bulkCreditBytes = 0
    if (this.owesBulk) {
      const paid = this.#take('bulk')
      if (paid !== null) {
        this.#bulkCreditBytes = Math.max(0, this.#bulkCreditBytes - segmentBytes(paid))
        return paid
      }
    }
    const { overdueAtMs } = this
    if (overdueAtMs !== null && this.#nowMs >= overdueAtMs) {
      this.#waitsSinceMs = null
      const late = this.#take('scheduled')
      if (late !== null) return late
    }
    const first = this.#take('interactive')
    if (first !== null) {
      if (bulk.length > 0) this.#addBulkCredit(segmentBytes(first))
      return first
    }
    if (!this.isHolding) return null
    if (this.path.hasRoom()) {
      const filler = this.#take('bulk') ?? this.#take('scheduled')
      if (filler !== null) return filler
    }
    if (scheduled.length > 0) this.#waitsSinceMs ??= this.#nowMs
    return null
  }

  #addBulkCredit(bytes: number): void {
    const earned = this.#bulkCreditBytes + bytes / interactiveWeight
    this.#bulkCreditBytes = Math.min(earned, 2 * bulkQuantumBytes)
  }

  /** Takes the next segment of a class, round-robin over its lanes. */
  #take(laneClass: LaneClass): Segment | null {
    const lanes = this.#lanes[laneClass]
    for (;;) {
      const stream = lanes[0]
      if (stream === undefined) return null
      const segment = stream.next()
      if (segment === null) {
        lanes.shift()
        stream.isListed = false
        continue
      }
      if (lanes.length > 1) lanes.push(lanes.shift() as SendStream)
      if (laneClass === 'scheduled') this.#waitsSinceMs = null
      this.path.sent(segmentBytes(segment), this.#nowMs)
      return segment
    }
  }
}
