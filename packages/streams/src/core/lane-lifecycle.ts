import { BoundedQueue } from '@nodosum/kernel'
import { BoundedMap, ByteReader, type LaneRefusal, type TableSizes } from '@nodosum/kernel/internal'
import type { SessionLimits } from '../options.ts'
import { frameType, mustUnderstand } from '../wire/frame.ts'
import {
  decodeClose,
  decodeRefuse,
  encodeClose,
  encodeRefuse,
  type LaneEnd,
} from '../wire/lane-end.ts'
import type { Open } from '../wire/open.ts'
import type { LaneCounts } from './lane-counts.ts'
import {
  activityOf,
  type LaneRecord,
  type LaneSnapshot,
  laneSnapshot,
  StreamTotals,
} from './lane-record.ts'
import type { ReceiveStream } from './receive-stream.ts'
import type { SendStream } from './send-stream.ts'
import type { Reaped } from './session-types.ts'
import { StreamTimes } from './stream-state.ts'

/** Number of closed lanes that snapshots still show. */
const pastMax = 16

/** Maximum number of unacknowledged REFUSE frames. A valid peer never has more lanes than this. */
const refusalsMax = 1_000

const ignoresRefusals = 'the peer opens lanes and ignores refusals'

/** Maximum number of lanes that a peer may open out of order. More is a protocol violation. */
const aheadMax = 4_096

/** The lane numbers that a peer has used: a contiguous prefix, plus those whose OPEN arrived out of order. */
export class LaneNumbers {
  #allUpTo = 0
  readonly #ahead = new Set<number>()

  has(number: number): boolean {
    return number <= this.#allUpTo || this.#ahead.has(number)
  }

  /** Marks a number as used. Returns false for a duplicate, or if too many are out of order. */
  use(number: number): boolean {
    if (this.has(number) || this.#ahead.size >= aheadMax) return false
    this.#ahead.add(number)
    while (this.#ahead.delete(this.#allUpTo + 1)) this.#allUpTo += 1
    return true
  }
}

/**
 * Manages the lanes of one session: accepts or refuses incoming lanes, closes idle ones, and remembers
 * recently closed ones. CLOSE and REFUSE use the control stream, so they stay ordered across connections and
 * a paused lane cannot delay them.
 *
 * Idle lanes close because a node with many modules and peers has thousands. A session with few lanes frees only
 * their buffers, because reopening costs more packets than a rare call. Numbers are never reused, so message ids
 * stay unique, and a late reply to a closed lane differs from one to a lane that never existed.
 */
export class LaneLifecycle {
  readonly totals: StreamTotals = new StreamTotals()
  readonly outgoing: BoundedMap<number, SendStream>
  readonly incoming: BoundedMap<number, ReceiveStream>
  /** Recently closed lanes. */
  readonly #past: BoundedQueue<LaneRecord> = new BoundedQueue(pastMax)
  readonly #records = new Map<SendStream | ReceiveStream, LaneRecord>()
  readonly #control: SendStream
  readonly #limits: SessionLimits
  readonly #counts: LaneCounts
  /** Maps each closing outgoing lane to the sequence number of its unacknowledged CLOSE. */
  readonly #closing = new Map<SendStream, number>()
  /** Refused incoming lanes, each with the sequence number of its unacknowledged REFUSE. */
  readonly #refused = new Map<number, { lane: ReceiveStream | null; sequence: number }>()
  readonly #numbers = new LaneNumbers()
  #last = 0
  /** Lanes opened or closed since the last `turn` call. They still need a timestamp. */
  #changed: LaneRecord[] = []
  /** Closed lanes whose byte streams have yet to be ended. */
  #ended: number[] = []

  constructor(control: SendStream, limits: SessionLimits, counts: LaneCounts) {
    this.#control = control
    this.#limits = limits
    this.#counts = counts
    // A closing lane and its successor can exist at once.
    this.outgoing = new BoundedMap(2 * limits.lanesPerSessionMax)
    this.incoming = new BoundedMap(2 * limits.lanesPerSessionMax)
  }

  /** Returns the lanes closed since the last call, so that their byte streams can end. */
  takeEnded(): readonly number[] {
    return this.#ended.length === 0 ? this.#ended : this.#ended.splice(0)
  }

  turn(nowMs: number): void {
    if (this.#changed.length === 0) return
    for (const record of this.#changed) {
      if (record.times === null) this.#counts.opened(record.open.application, record.open.kind)
      record.times ??= new StreamTimes(nowMs)
      if (!record.isOver) continue
      record.times.enter(nowMs, 'closed')
      this.#counts.closed(nowMs - record.times.openedMs)
    }
    this.#changed = []
  }

  // Outgoing lanes

  /** Returns why an application cannot open another lane, or null if it can. */
  problem(application: string): string | null {
    const open = [...this.outgoing.values()].filter((lane) => !this.#closing.has(lane))
    const opens = open.map((lane) => this.#openOf(lane))
    return this.#limitError(opens, application)
  }

  nextNumber(): number {
    this.#last += 1
    return this.#last
  }

  /** Whether this number belongs to an outgoing lane that is already closed. */
  isPast(stream: number): boolean {
    return stream > 0 && stream <= this.#last && !this.outgoing.has(stream)
  }

  /** Completes each CLOSE and REFUSE that the peer has acknowledged. */
  settle(): void {
    if (this.#closing.size === 0 && this.#refused.size === 0) return
    const { acknowledgedFrames } = this.#control
    for (const [lane, sequence] of this.#closing) {
      if (acknowledgedFrames < sequence) continue
      this.#closing.delete(lane)
      this.#forget(lane, null)
    }
    for (const [number, { sequence }] of this.#refused) {
      if (sequence <= acknowledgedFrames) this.#refused.delete(number)
    }
  }

  // Incoming lanes

  /** Calls `offer`, and accepts the lane only if that sets a receiver. Returns any protocol violation. */
  admit(lane: ReceiveStream, offer: () => void): string | null {
    const { stream } = lane
    if (!this.#numbers.use(stream)) {
      lane.release()
      return `lane number ${stream} was reused`
    }
    let refusal = this.#refusalFor(lane)
    if (refusal === null) {
      this.incoming.set(stream, lane)
      offer()
      if (lane.receiver !== null) {
        this.track(lane, lane)
        return null
      }
      this.incoming.delete(stream)
      const message = `no handler for the lane ${lane.name} of ${lane.application}`
      refusal = lane.refusal ?? { code: 'ERR_NODOSUM_NO_HANDLER', message }
    }
    lane.release()
    return this.#refuse(stream, null, refusal) ? null : ignoresRefusals
  }

  isRefused(stream: number): boolean {
    return this.#refused.size > 0 && this.#refused.has(stream)
  }

  /** Lanes that were refused after being accepted. RESUME must still list them. */
  refusedLanes(): ReceiveStream[] {
    return [...this.#refused.values()].flatMap(({ lane }) => (lane === null ? [] : [lane]))
  }

  /** Refuses a lane. Returns false when the peer ignores refusals. */
  #refuse(stream: number, lane: ReceiveStream | null, refusal: LaneRefusal): boolean {
    if (this.#refused.size >= refusalsMax) return false
    this.totals.refusedLanes += 1
    this.#counts.refused += 1
    const next = lane?.expected ?? 1
    this.#write(frameType.refuse, encodeRefuse({ stream, next, ...refusal }))
    this.#refused.set(stream, { lane, sequence: this.#control.frames })
    if (lane === null) return true
    this.#archive(lane, refusal)
    // Resume the lane to discard its buffered frames. REFUSE tells the peer which were delivered.
    if (lane.isPaused) lane.resume()
    return true
  }

  /** Handles CLOSE and REFUSE. Returns a protocol violation, or null. */
  frame(type: number, bytes: Uint8Array, start: number, end: number): string | null {
    const reader = new ByteReader(bytes, start, end)
    if (type === frameType.close) {
      const close = decodeClose(reader)
      return close === null ? 'malformed CLOSE frame' : this.#closedByPeer(close)
    }
    if (type === frameType.refuse) {
      const refuse = decodeRefuse(reader)
      return refuse === null ? 'malformed REFUSE frame' : this.#refusedByPeer(refuse)
    }
    return mustUnderstand(type) ? `control frame type ${type} is unknown` : null
  }

  // Housekeeping

  /** Closes idle lanes and leaked lanes. Returns the leaked ones. */
  sweep(nowMs: number, mayWrite: boolean): Reaped[] {
    this.sample(nowMs)
    const reaped: Reaped[] = []
    // Do not add control frames while the peer or the connection is slow.
    if (!mayWrite || this.#control.bufferedBytes * 2 > this.#limits.controlBufferBytesMax) return []
    for (const lane of [...this.outgoing.values()]) {
      const isOwned = lane.owner !== null
      if (!this.#closeIfUnused(lane, nowMs) || isOwned) continue
      reaped.push({ kind: 'lane', name: lane.label, why: 'it has no owner' })
    }
    for (const lane of [...this.incoming.values()]) {
      if (lane.receiver !== null) continue
      const name = `${lane.application}/${lane.name}`
      if (!this.orphaned(lane)) break
      reaped.push({ kind: 'lane', name, why: 'it has no receiver' })
    }
    this.totals.reaped += reaped.length
    return reaped
  }

  /** Updates the states and times of all lanes. */
  sample(nowMs: number): void {
    this.turn(nowMs)
    const idleAfterMs = this.#limits.laneIdleMs / 4
    for (const record of this.#records.values()) {
      record.times?.sample(nowMs, activityOf(record), idleAfterMs)
    }
  }

  /** Refuses a lane whose receiver was removed. Returns false when the peer ignores refusals. */
  orphaned(lane: ReceiveStream): boolean {
    if (this.#refused.has(lane.stream)) return true
    const message = `the lane ${lane.name} of ${lane.application} has no handler any more`
    this.incoming.delete(lane.stream)
    lane.release()
    const refusal = lane.refusal ?? { code: 'ERR_NODOSUM_NO_HANDLER', message }
    return this.#refuse(lane.stream, lane, refusal)
  }

  /** Lists open lanes, then recently closed ones, up to `lanesMax`. */
  snapshots(nowMs: number, lanesMax: number): LaneSnapshot[] {
    this.sample(nowMs)
    const all = [...this.#records.values(), ...[...this.#past].reverse()]
    return all.slice(0, lanesMax).map((record) => laneSnapshot(record, nowMs))
  }

  countTables(tables: TableSizes): void {
    const { lanesPerSessionMax: max } = this.#limits
    tables.add('lanes', { size: this.outgoing.size - this.#closing.size, max })
    tables.add('lanes', { size: distinct([...this.incoming.values()]).length, max })
    tables.add('refused_lanes', { size: this.#refused.size, max: refusalsMax })
    tables.add('closed_lanes', this.#past)
  }

  /** Cleans up when the session ends. */
  end(nowMs: number): void {
    this.turn(nowMs)
    for (const { times } of this.#records.values()) {
      this.#counts.closed(nowMs - (times?.openedMs ?? nowMs))
    }
    this.#records.clear()
    this.#closing.clear()
    this.#refused.clear()
    this.#changed = []
  }

  #closeIfUnused(lane: SendStream, nowMs: number): boolean {
    const record = this.#records.get(lane)
    if (record?.times == null) return false
    const { times } = record
    if (this.#closing.has(lane) || this.#hasClosingNamesake(record.open)) return false
    const { owner } = lane
    const idleMs = owner === null ? this.#limits.leakAfterMs : this.#limits.laneIdleMs
    if (nowMs - times.lastUsedMs < idleMs || owner?.isIdle === false) return false
    // Keep the lane open while it has unacknowledged frames, because they may have to be resent.
    if (lane.bufferedBytes > 0) return false
    if (owner !== null && this.#isWorthKeeping(lane)) {
      lane.rest()
      return false
    }
    const { stream, frames } = lane
    lane.retire()
    this.#write(frameType.close, encodeClose({ stream, next: frames + 1 }))
    this.#closing.set(lane, this.#control.frames)
    times.enter(nowMs, 'closing')
    this.#ended.push(stream)
    if (owner === null) return true
    this.totals.closedIdle += 1
    owner.closed(null, false)
    return true
  }

  /** Closing and reopening costs packets. It pays only if lanes are many, or to free a window that has grown. */
  #isWorthKeeping(lane: SendStream): boolean {
    const { keptLanesMax, laneWindowBytesMin } = this.#limits
    return this.outgoing.size <= keptLanesMax && lane.creditBytes <= laneWindowBytesMin
  }

  /** Whether a lane of the same name is closing. The peer accepts at most two lanes per name. */
  #hasClosingNamesake(open: Open): boolean {
    for (const lane of this.#closing.keys()) if (isSameName(this.#openOf(lane), open)) return true
    return false
  }

  #refusalFor(open: Open): LaneRefusal | null {
    const all = [...this.incoming.values()]
    const same = all.filter((other) => isSameName(other, open)).length
    // Allow a second lane of this name: the peer has closed the first, but its CLOSE is still in flight.
    if (same === 1) return null
    const limit = this.#limitError(distinct(all), open.application)
    if (limit === null && same === 0) return null
    const message = limit ?? `${open.application} already has two lanes named ${open.name}`
    return { code: 'ERR_NODOSUM_LIMIT_STREAMS', message }
  }

  #closedByPeer({ stream, next }: LaneEnd): string | null {
    const lane = this.incoming.get(stream)
    if (lane === undefined) {
      // This end may have refused the lane in the meantime.
      return this.#numbers.has(stream) ? null : 'CLOSE for an unknown lane'
    }
    if (lane.expected !== next) {
      return `CLOSE of lane ${stream} after frame ${next - 1}, but frame ${lane.expected} is missing`
    }
    const { receiver } = lane
    this.incoming.delete(stream)
    this.#archive(lane, null)
    lane.close()
    receiver?.ended?.()
    return null
  }

  #refusedByPeer({ stream, next, code, message }: LaneEnd & LaneRefusal): string | null {
    const lane = this.outgoing.get(stream)
    if (lane === undefined) return this.isPast(stream) ? null : 'REFUSE for an unknown lane'
    if (next > lane.frames + 1) return 'REFUSE refers to frames that were not sent'
    const isClosing = this.#closing.delete(lane)
    this.totals.refusedByPeer += 1
    const refusal = { code, message }
    this.#forget(lane, refusal)
    const { owner } = lane
    lane.close()
    if (!isClosing) owner?.closed(refusal, next <= 2)
    return null
  }

  #forget(lane: SendStream, refusal: LaneRefusal | null): void {
    this.outgoing.delete(lane.stream)
    this.#ended.push(lane.stream)
    this.#archive(lane, refusal)
  }

  /** Moves a lane's record to the recently closed ones. */
  #archive(lane: SendStream | ReceiveStream, refusal: LaneRefusal | null): void {
    const record = this.#records.get(lane)
    if (record === undefined) return
    this.#records.delete(lane)
    this.totals.add(record)
    record.refusal = refusal
    record.isOver = true
    this.#changed.push(record)
    if (this.#past.isFull) this.#past.poll()
    this.#past.offer(record)
  }

  track(lane: SendStream | ReceiveStream, open: Open): void {
    const { stream, serial, kind, application, name, laneClass } = open
    const fields = { stream, serial, kind, application, name, laneClass }
    const record = { lane, open: fields, times: null, isOver: false, refusal: null }
    this.#records.set(lane, record)
    this.#changed.push(record)
  }

  #openOf(lane: SendStream): Open {
    return (this.#records.get(lane) as LaneRecord).open
  }

  #limitError(lanes: readonly { application: string }[], application: string): string | null {
    const { lanesPerSessionMax, lanesPerApplicationMax } = this.#limits
    if (lanes.length >= lanesPerSessionMax) {
      return `too many open lanes (layers.streams.lanesPerSessionMax is ${lanesPerSessionMax})`
    }
    const mine = lanes.filter((lane) => lane.application === application).length
    if (mine < lanesPerApplicationMax) return null
    const limit = `layers.streams.lanesPerApplicationMax is ${lanesPerApplicationMax}`
    return `${application} has too many open lanes (${limit})`
  }

  #write(type: number, body: Uint8Array): void {
    const at = this.#control.frame(type, 0, body.length)
    this.#control.buffer.set(body, at)
  }
}

function isSameName(one: Open, other: Open): boolean {
  const isSame = one.kind === other.kind && one.name === other.name
  return isSame && one.application === other.application
}

/** Deduplicates lanes by name. Of two lanes with one name, the older is just waiting for its CLOSE. */
function distinct(lanes: readonly Open[]): Open[] {
  const keyOf = (lane: Open): string => JSON.stringify([lane.kind, lane.application, lane.name])
  return [...new Map(lanes.map((lane) => [keyOf(lane), lane])).values()]
}
