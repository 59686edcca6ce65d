import type { Scheduler } from '@nodosum/kernel'
import type { OutgoingLane, Session } from '../ports.ts'

/** Buffer space reserved for confirmations and rejections, which cannot be queued. */
const spareBytes = 262_144

/** A reply that is ready to be sent. Exactly one of `send` and `drop` is called, once. */
export interface QueuedReply {
  readonly application: string
  readonly bytes: number
  /** Time until the deadline of its request. */
  readonly leftMs: number
  /** Aborts when the caller cancels or the session ends. */
  readonly signal: AbortSignal
  send(): void
  drop(): void
}

/**
 * Queues replies while a session's control buffer is full. Many handlers can finish at once with large
 * replies, and an overflow would end the session. A queued reply keeps its handler's slot, so
 * `handlerConcurrencyMax` bounds the queue.
 */
export class ReplyQueue {
  readonly shares: ReplyShares
  readonly #session: Session
  readonly #scheduler: Scheduler
  /** Queued replies in arrival order, each mapped to a function that dequeues it. */
  readonly #waiting = new Map<QueuedReply, () => void>()
  readonly #waitingBytes = new Map<string, number>()

  constructor(session: Session, scheduler: Scheduler) {
    this.#session = session
    this.#scheduler = scheduler
    this.shares = new ReplyShares(session.control)
  }

  /** Whether a reply of this size can be sent now. The more an application occupies, the more it must leave to others. */
  hasCapacity(application: string, bytes: number): boolean {
    const session = this.#session
    if (!session.controlIsLate) return true
    return session.control.hasRoom(bytes + spareBytes + (this.shares.of(application) >>> 1))
  }

  /** Whether the session is late only because of the large replies of other applications. */
  isBystander(application: string): boolean {
    const { control, controlLateBytes } = this.#session
    if (controlLateBytes === undefined) return false
    const ownBytes = (control.bufferedBytes ?? 0) - this.shares.ofOthers(application)
    return ownBytes + (this.#waitingBytes.get(application) ?? 0) <= controlLateBytes
  }

  /** Queues a reply. Call this after `hasCapacity` has returned false. */
  add(reply: QueuedReply): void {
    const { application, bytes, signal } = reply
    if (signal.aborted) return reply.drop()
    const drop = (): void => {
      remove()
      reply.drop()
    }
    const timer = this.#scheduler.after(Math.max(0, reply.leftMs), drop)
    const remove = (): void => {
      this.#waiting.delete(reply)
      addBytes(this.#waitingBytes, application, -bytes)
      timer.cancel()
      signal.removeEventListener('abort', drop)
    }
    signal.addEventListener('abort', drop)
    this.#waiting.set(reply, remove)
    addBytes(this.#waitingBytes, application, bytes)
    this.#session.control.onRoom = () => this.#sendWaiting()
  }

  #sendWaiting(): void {
    for (const [reply, remove] of this.#waiting) {
      if (!this.hasCapacity(reply.application, reply.bytes)) continue
      remove()
      reply.send()
    }
  }
}

/** Smaller replies are not attributed. That keeps them free of cost, and bounds the runs by the buffer's size. */
const largeBytes = 1_024

/** Consecutive replies of one application are merged up to this size, so that few of them allocate. */
const runBytes = 65_536

interface Run {
  readonly application: string
  bytes: number
  /** The lane's `sentBytes` after the last of these replies. */
  end: number
}

/** Tracks how much of a control lane's buffer the large replies of each application occupy. */
class ReplyShares {
  readonly #lane: OutgoingLane
  readonly #runs: Run[] = []
  readonly #bytes = new Map<string, number>()
  #totalBytes = 0

  constructor(lane: OutgoingLane) {
    this.#lane = lane
  }

  /** Call this after a reply has been written to the lane. */
  add(application: string, bytes: number): void {
    if (bytes < largeBytes) return
    const end = this.#lane.sentBytes ?? 0
    let run = this.#runs.at(-1)
    if (run?.application !== application || run.bytes >= runBytes) {
      this.#dropAcknowledged()
      run = { application, bytes: 0, end }
      this.#runs.push(run)
    }
    run.bytes += bytes
    run.end = end
    this.#count(application, bytes)
  }

  of(application: string): number {
    this.#dropAcknowledged()
    return this.#bytes.get(application) ?? 0
  }

  ofOthers(application: string): number {
    const own = this.of(application)
    return this.#totalBytes - own
  }

  #dropAcknowledged(): void {
    const acknowledged = (this.#lane.sentBytes ?? 0) - (this.#lane.bufferedBytes ?? 0)
    while (this.#runs[0] !== undefined && this.#runs[0].end <= acknowledged) {
      const { application, bytes } = this.#runs.shift() as Run
      this.#count(application, -bytes)
    }
  }

  #count(application: string, bytes: number): void {
    this.#totalBytes += bytes
    addBytes(this.#bytes, application, bytes)
  }
}

/** Changes an application's total, and removes it at zero. */
function addBytes(totals: Map<string, number>, application: string, bytes: number): void {
  const total = (totals.get(application) ?? 0) + bytes
  if (total === 0) totals.delete(application)
  else totals.set(application, total)
}
