/** Approximate memory used by a broadcast copy (the message queued for one receiver), excluding its payload. */
export const copyOverheadBytes = 512

/** The largest burst that a topic's publisher keeps. By default, about 65,000 messages of 1 KB fit. */
export function burstBytesMax(memoryBytesMax: number): number {
  return 1.5 * memoryBytesMax
}

/** The payload of one broadcast. It is counted once, because the messages for all receivers share it. */
export interface SharedPayload {
  readonly bytes: number
  copies: number
}

/**
 * Tracks the memory used by queued broadcast copies. It is separate from `MemoryBudget`, so that a stalled
 * receiver cannot cause `MEMORY_PRESSURE` for calls to healthy receivers.
 */
export class BroadcastBudget {
  /** The number of receivers to which a gap notice is on its way. */
  notices = 0
  readonly maxBytes: number
  bytes = 0
  copies = 0

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /** Whether a receiver's queue is large enough that broadcast callers should wait. */
  isHigh(queueBytes: number): boolean {
    return queueBytes >= this.maxBytes / 8 || (queueBytes > 0 && this.bytes >= this.maxBytes / 2)
  }

  /** Whether a queue must drop new messages. Never true for an empty one, so healthy peers are served. */
  isFull(queueBytes: number): boolean {
    return queueBytes >= this.maxBytes / 2 || (queueBytes > 0 && this.bytes >= this.maxBytes)
  }

  take(payload: SharedPayload): void {
    this.copies += 1
    this.bytes += copyOverheadBytes + (payload.copies++ === 0 ? payload.bytes : 0)
  }

  give(payload: SharedPayload): void {
    this.copies -= 1
    this.bytes -= copyOverheadBytes + (--payload.copies === 0 ? payload.bytes : 0)
  }
}
