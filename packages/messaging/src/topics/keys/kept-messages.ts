import type { Scheduler } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import { copyOverheadBytes } from '../../overload/broadcast-budget.ts'
import type { Topic } from '../topic-table.ts'
import type { Route } from './key-hashes.ts'

/** The share of `memoryBytesMax` above which every subscriber gets copies. */
const keptShare = 1 / 4

/** What each subscriber adds to the memory of a kept message. */
const referenceBytes = 8

/** A message that at least one subscriber gets as a stub. */
export interface KeptMessage {
  readonly topic: Topic
  readonly route: Route
  readonly prefix: Uint8Array
  readonly payload: EncodedPayload
  readonly bytes: number
  readonly subscribers: number
  /** When a copy would have left, which is at the end of the turn that published it. Null until then. */
  leftMs: number | null
  holders: number
}

/** Counts the messages that a publisher keeps until no subscriber can fetch them any more. */
export class KeptMessages {
  readonly maxBytes: number
  bytes = 0
  /** Set when the node closes, so that no new stub delays its sign-off. */
  isStopped = false
  readonly #scheduler: Scheduler
  #ofThisTurn: KeptMessage[] = []
  #batches = 0

  constructor(scheduler: Scheduler, memoryBytesMax: number) {
    this.#scheduler = scheduler
    this.maxBytes = memoryBytesMax * keptShare
  }

  /** Returns null if there is no room. The caller must `take` the message. */
  keep(
    topic: Topic,
    route: Route,
    prefix: Uint8Array,
    payload: EncodedPayload,
    subscribers: number,
  ): KeptMessage | null {
    const bytes =
      prefix.length + payload.bytes.length + copyOverheadBytes + subscribers * referenceBytes
    if (this.isStopped || this.bytes + bytes > this.maxBytes) return null
    const owned = toOwnedPayload(payload)
    const message = {
      topic,
      route,
      prefix,
      payload: owned,
      bytes,
      subscribers,
      leftMs: null,
      holders: 0,
    }
    if (this.#ofThisTurn.push(message) === 1) this.#scheduler.immediate(this.#endTurn)
    return message
  }

  take(message: KeptMessage): void {
    if (message.holders++ === 0) this.bytes += message.bytes
  }

  give(message: KeptMessage): void {
    if (--message.holders === 0) this.bytes -= message.bytes
  }

  /** No id is used twice, so a late fetch cannot get a message of the feed that has taken over its lane. */
  nextBatchId(): number {
    this.#batches += 1
    return this.#batches
  }

  readonly #endTurn = (): void => {
    const nowMs = this.#scheduler.nowMs()
    for (const message of this.#ofThisTurn) message.leftMs = nowMs
    this.#ofThisTurn = []
  }
}
