import {
  burstBytesMax,
  copyOverheadBytes,
  type SharedPayload,
} from '../overload/broadcast-budget.ts'

/** Queues share their messages, so a further subscriber costs only a reference. */
const referenceBytes = 8

/** The memory of the published messages that wait for their subscribers, and its limits. */
export class FeedBudget {
  /** More than one burst, so that one slow subscriber leaves room for the others. */
  readonly maxBytes: number
  bytes = 0
  readonly #memoryBytesMax: number

  constructor(memoryBytesMax: number) {
    this.#memoryBytesMax = memoryBytesMax
    this.maxBytes = 2 * memoryBytesMax
  }

  get isExhausted(): boolean {
    return this.bytes >= this.maxBytes
  }

  /** Whether callers should wait for a queue of this size. */
  isHigh(queueBytes: number): boolean {
    return (
      queueBytes >= this.#memoryBytesMax / 4 || (queueBytes > 0 && this.bytes >= this.maxBytes / 2)
    )
  }

  /** Whether a queue must drop new messages. Never true for an empty one. */
  isFull(queueBytes: number, isStalled: boolean): boolean {
    const limit = isStalled ? this.#memoryBytesMax / 2 : burstBytesMax(this.#memoryBytesMax)
    return queueBytes >= limit || (queueBytes > 0 && this.isExhausted)
  }

  take(message: SharedPayload): void {
    this.bytes += referenceBytes + (message.copies++ === 0 ? message.bytes + copyOverheadBytes : 0)
  }

  give(message: SharedPayload): void {
    this.bytes -= referenceBytes + (--message.copies === 0 ? message.bytes + copyOverheadBytes : 0)
  }
}
