import type { Scheduler } from '@nodosum/kernel'
import type { Session } from '../ports.ts'

/** Buffer space reserved for confirmations and rejections, which cannot be queued. */
const spareBytes = 262_144

/** A reply that is ready to be sent. Exactly one of `send` and `drop` is called, once. */
export interface QueuedReply {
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
  readonly #session: Session
  readonly #scheduler: Scheduler
  /** Queued replies in arrival order, each mapped to a function that dequeues it. */
  readonly #waiting = new Map<QueuedReply, () => void>()

  constructor(session: Session, scheduler: Scheduler) {
    this.#session = session
    this.#scheduler = scheduler
  }

  /** Whether a reply of this size can be sent now. */
  hasCapacity(bytes: number): boolean {
    const session = this.#session
    return !session.controlIsLate || session.control.hasRoom(bytes + spareBytes)
  }

  /** Queues a reply. Call this after `hasCapacity` has returned false. */
  add(reply: QueuedReply): void {
    const { signal } = reply
    if (signal.aborted) return reply.drop()
    const drop = (): void => {
      remove()
      reply.drop()
    }
    const timer = this.#scheduler.after(Math.max(0, reply.leftMs), drop)
    const remove = (): void => {
      this.#waiting.delete(reply)
      timer.cancel()
      signal.removeEventListener('abort', drop)
    }
    signal.addEventListener('abort', drop)
    this.#waiting.set(reply, remove)
    this.#session.control.onRoom = () => this.#sendWaiting()
  }

  #sendWaiting(): void {
    for (const [reply, remove] of this.#waiting) {
      if (!this.hasCapacity(reply.bytes)) return
      remove()
      reply.send()
    }
  }
}
