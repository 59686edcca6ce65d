import type { NodosumError } from '@nodosum/kernel'
import { type CallEntry, CallTable } from '../base/call-table.ts'

/** Delivery counters of one application, from the sender's side unless stated otherwise. */
export interface DeliveryCounters {
  accepted: number
  delivered: number
  rejected: number
  expired: number
  unknown: number
  /** Calls refused before being accepted. Not included in `accepted` or the outcome counters. */
  refused: number
  /** Messages and requests received by this node. */
  received: number
  /** Handlers on this node that threw or rejected. */
  handlerErrors: number
}

export function newDeliveryCounters(): DeliveryCounters {
  return {
    accepted: 0,
    delivered: 0,
    rejected: 0,
    expired: 0,
    unknown: 0,
    refused: 0,
    received: 0,
    handlerErrors: 0,
  }
}

/** Returns the number of accepted calls that have no outcome yet. */
export function inFlight(counters: DeliveryCounters): number {
  const { accepted, delivered, rejected, expired, unknown } = counters
  return accepted - delivered - rejected - expired - unknown
}

/** Follows a message whatever its caller waits for, and takes over the reporting of its loss. */
export interface Watcher {
  /** Called again when a handler whose end is awaited has finished. */
  started(): void
  undelivered(error: NodosumError): void
  /** Whether another node would take the message if it were given back now, without having been sent. */
  canMove(isQueued: boolean): boolean
}

/** Receives the outcome of a message, once. */
export interface Confirmation {
  /**
   * True if the sender redelivers the message until it is confirmed. Such a message is counted only after its
   * handler succeeds, and its failed attempts are not reported as undelivered.
   */
  readonly isDurable?: boolean
  readonly watcher?: Watcher | null
  readonly headers?: Uint8Array | null
  confirmed(): void
  failed(error: NodosumError): void
}

/** Whether a message counts as delivered when its handler starts or when it finishes. */
export type DeliveredWhen = 'started' | 'handled'

/** A message that needs its own ledger entry. */
class Tracked implements CallEntry {
  readonly sequence: number
  next: this | null = null
  readonly when: DeliveredWhen
  readonly confirmation: Confirmation | null
  /** True if the message got its outcome before the handlers of earlier messages had started. */
  hasEnded = false

  constructor(sequence: number, when: DeliveredWhen, confirmation: Confirmation | null) {
    this.sequence = sequence
    this.when = when
    this.confirmation = confirmation
  }
}

/**
 * Tracks the outcomes of the messages on one lane of one session.
 *
 * Sequences are consecutive and the receiver starts handlers in order, so everything up to `settled` is
 * delivered and a fire-and-forget message needs no entry. A message gets an entry only if it needs a
 * confirmation or ends out of order, so entries never outnumber the messages in flight.
 */
export class LaneLedger {
  /** The sequence number of the last accepted message. */
  accepted: number
  /** The handlers of all messages up to this sequence have started, or never will. */
  settled: number
  readonly #tracked = new CallTable<Tracked>()
  /** Number of messages after `settled` that already have an outcome. */
  #endedAhead = 0
  /** Number of messages up to `settled` that are waiting for their handlers to finish. */
  #handling = 0
  readonly #counters: DeliveryCounters

  constructor(counters: DeliveryCounters, firstSequence: number) {
    this.#counters = counters
    this.accepted = firstSequence - 1
    this.settled = firstSequence - 1
  }

  get inFlight(): number {
    return this.notStarted + this.#handling
  }

  /** Number of messages in flight, plus messages that ended out of order. */
  get held(): number {
    return this.accepted - this.settled + this.#handling
  }

  /** Messages in flight whose handlers are not known to have started. */
  get notStarted(): number {
    return this.accepted - this.settled - this.#endedAhead
  }

  /** @param confirmation set if the caller is waiting for the outcome */
  accept(sequence: number, when: DeliveredWhen, confirmation: Confirmation | null): void {
    this.accepted = sequence
    if (confirmation === null || confirmation.isDurable !== true) this.#counters.accepted += 1
    if (when === 'started' && confirmation === null) return
    this.#tracked.add(new Tracked(sequence, when, confirmation))
  }

  /** Records that all handlers up to `sequence` have started. Returns false for an out-of-range sequence. */
  settle(sequence: number): boolean {
    if (sequence < this.settled || sequence > this.accepted) return false
    const first = this.settled + 1
    this.settled = sequence
    if (this.#tracked.size === 0) this.#counters.delivered += sequence - first + 1
    else for (let each = first; each <= sequence; each++) this.#started(each)
    return true
  }

  /**
   * Records that a handler has finished.
   *
   * @param error the error it threw, or null
   * @returns false unless the message was waiting for this confirmation
   */
  handle(sequence: number, error: NodosumError | null): boolean {
    const message = this.#tracked.get(sequence)
    if (message === null || message.when === 'started' || message.hasEnded) return false
    if (message.confirmation?.isDurable !== true) this.#counters.delivered += 1
    else if (error === null) {
      this.#counters.accepted += 1
      this.#counters.delivered += 1
    }
    if (sequence > this.settled) this.#endAhead(message)
    else {
      this.#tracked.take(sequence)
      this.#handling -= 1
    }
    message.confirmation?.watcher?.started()
    if (error === null) message.confirmation?.confirmed()
    else message.confirmation?.failed(error)
    return true
  }

  confirmationOf(sequence: number): Confirmation | null {
    const message = this.#tracked.get(sequence)
    return message === null || message.hasEnded ? null : message.confirmation
  }

  /** Returns the headers of the messages that have started and await their handler's end, by sequence. */
  handling(): Map<number, Uint8Array | null> {
    const started = this.#tracked.all().filter(({ sequence }) => sequence <= this.settled)
    return new Map(started.map((one) => [one.sequence, one.confirmation?.headers ?? null]))
  }

  /** Fails the current delivery of jobs so that they are retried. They stay in flight. */
  failStored(error: NodosumError): void {
    for (const { confirmation, hasEnded } of this.#tracked.all()) {
      if (!hasEnded && confirmation?.isDurable === true) confirmation.failed(error)
    }
  }

  /** Records a rejection. Returns false if the message is not in flight or its handler has started. */
  reject(sequence: number, error: NodosumError): boolean {
    if (sequence <= this.settled || sequence > this.accepted) return false
    let message = this.#tracked.get(sequence)
    if (message?.hasEnded) return false
    if (message === null) {
      message = new Tracked(sequence, 'started', null)
      this.#tracked.add(message)
    }
    if (!message.confirmation?.isDurable) this.#counters.rejected += 1
    this.#endAhead(message)
    message.confirmation?.watcher?.undelivered(error)
    message.confirmation?.failed(error)
    return true
  }

  /**
   * Fails all in-flight messages because the session or lane has ended.
   *
   * @param as `rejected` if none of them reached a handler
   * @returns their sequences, excluding durable and watched messages
   */
  lose(as: 'unknown' | 'rejected', error: NodosumError): number[] {
    const tracked = this.#tracked.clear()
    const ended = new Set(tracked.filter((each) => each.hasEnded).map((each) => each.sequence))
    const open = tracked.filter((each) => !each.hasEnded)
    const lost = open.map((each) => each.sequence).filter((sequence) => sequence <= this.settled)
    for (let each = this.settled + 1; each <= this.accepted; each++) {
      if (!ended.has(each)) lost.push(each)
    }
    this.settled = this.accepted
    this.#endedAhead = 0
    this.#handling = 0
    const durable = open.filter(({ confirmation }) => confirmation?.isDurable)
    this.#counters[as] += lost.length - durable.length
    const unreported = new Set(durable.map(({ sequence }) => sequence))
    for (const { confirmation, sequence } of open) {
      if (confirmation?.watcher) unreported.add(sequence)
      confirmation?.watcher?.undelivered(error)
      confirmation?.failed(error)
    }
    return lost.filter((sequence) => !unreported.has(sequence))
  }

  #started(sequence: number): void {
    const message = this.#tracked.get(sequence)
    if (message === null) {
      this.#counters.delivered += 1
      return
    }
    if (!message.hasEnded) message.confirmation?.watcher?.started()
    if (message.when === 'handled' && !message.hasEnded) {
      this.#handling += 1
      return
    }
    this.#tracked.take(sequence)
    if (message.hasEnded) {
      this.#endedAhead -= 1
      return
    }
    // Gap notices are not counted as application messages.
    if (message.confirmation?.isDurable !== true) this.#counters.delivered += 1
    message.confirmation?.confirmed()
  }

  #endAhead(message: Tracked): void {
    message.hasEnded = true
    this.#endedAhead += 1
  }
}
