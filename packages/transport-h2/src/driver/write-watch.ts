import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import type { Link } from '../ports.ts'

/** Unfinished writes below this amount start no timer, so that small calls cause no extra wake-ups. */
const notableBytes = 4_096
const intervalMinMs = 10
const intervalMaxMs = 500

/**
 * Keeps a link reading while its write is unfinished, which prevents a deadlock with a peer that is writing too,
 * and reveals a reset that a write has met.
 * It polls, because Node starts writes by itself, for example when a window update arrives, and reports none.
 */
export class WriteWatch {
  readonly #scheduler: Scheduler
  readonly #link: Link
  readonly #hasUnsentBytes: () => boolean
  #timer: TimerHandle | null = null
  #intervalMs = intervalMaxMs
  /** Bytes passed to HTTP/2 since the last check, or since it last had none. */
  #writtenBytes = 0
  /** The link's total at the last check. */
  #receivedBytes = 0

  constructor(scheduler: Scheduler, link: Link, hasUnsentBytes: () => boolean) {
    this.#scheduler = scheduler
    this.#link = link
    this.#hasUnsentBytes = hasUnsentBytes
  }

  /** Counts bytes that were passed to HTTP/2. */
  wrote(bytes: number): void {
    this.#writtenBytes += bytes
    if (this.#writtenBytes < notableBytes) return
    if (this.#timer === null || this.#intervalMs > intervalMinMs) this.#checkAfter(intervalMinMs)
  }

  /** Call it when all that was passed to HTTP/2 has reached the socket. */
  flushed(): void {
    this.#writtenBytes = 0
  }

  /** Checks now. Every ping does so, which covers a write that was too small to start the timer. */
  check(): void {
    if (this.#link.keepReading() && this.#timer === null) this.#checkAfter(intervalMinMs)
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = null
  }

  #checkAfter(intervalMs: number): void {
    this.#timer?.cancel()
    this.#intervalMs = intervalMs
    this.#timer = this.#scheduler.after(intervalMs, this.#poll)
  }

  readonly #poll = (): void => {
    const { receivedBytes } = this.#link
    // Received data causes window updates, which are writes too.
    const isReceiving = receivedBytes - this.#receivedBytes >= notableBytes
    this.#timer = null
    this.#writtenBytes = 0
    this.#receivedBytes = receivedBytes
    const isBlocked = this.#link.keepReading()
    if (isReceiving) this.#checkAfter(intervalMinMs)
    else if (isBlocked || this.#hasUnsentBytes()) {
      this.#checkAfter(Math.min(this.#intervalMs * 2, intervalMaxMs))
    }
  }
}
