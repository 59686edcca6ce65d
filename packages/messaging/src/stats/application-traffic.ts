import {
  ErrorCounts,
  Histogram,
  type HistogramSnapshot,
  latencyBoundsMs,
  sizeBoundsBytes,
} from '@nodosum/kernel'
import { type DeliveryCounters, newDeliveryCounters } from '../send/delivery-ledger.ts'

/** Cumulative counters for messages, excluding requests. */
export interface MessageSnapshot {
  /** Messages accepted for sending. */
  readonly sent: number
  /** Messages whose handler has started at the receiver. */
  readonly delivered: number
  readonly received: number
  /** Messages that this node refused to accept for sending. */
  readonly refused: number
  /** The refused messages that were durable and could not be stored. */
  readonly notStored?: number
  /** Accepted messages that the receiver rejected. */
  readonly rejected: number
  readonly expired: number
  /** Accepted messages whose receiver was lost before it confirmed them. */
  readonly unknown: number
  /** Undelivered messages by error code. A broadcast counts once per receiver. */
  readonly dropped: Readonly<Record<string, number>>
  readonly payloadBytes: HistogramSnapshot
  /** Time from acceptance until the handler's start is confirmed. Sampled: one message per lane at a time. */
  readonly latencyMs: HistogramSnapshot
}

/** The traffic counters of one application. Streaming calls count as requests. */
export class ApplicationTraffic {
  readonly messages: DeliveryCounters = newDeliveryCounters()
  readonly requests: DeliveryCounters = newDeliveryCounters()
  readonly dropped: ErrorCounts = new ErrorCounts()
  readonly payloadBytes: Histogram = new Histogram(sizeBoundsBytes)
  readonly latencyMs: Histogram = new Histogram(latencyBoundsMs)
  #notStored = 0

  countNotStored(): void {
    this.messages.refused += 1
    this.#notStored += 1
  }

  /** The sum of the message and request counters. */
  get total(): DeliveryCounters {
    const { messages, requests } = this
    const total = newDeliveryCounters()
    for (const name of Object.keys(total) as (keyof DeliveryCounters)[]) {
      total[name] = messages[name] + requests[name]
    }
    return total
  }

  messageSnapshot(): MessageSnapshot {
    const { accepted, delivered, received, refused, rejected, expired, unknown } = this.messages
    return {
      sent: accepted,
      delivered,
      received,
      refused,
      notStored: this.#notStored,
      rejected,
      expired,
      unknown,
      dropped: this.dropped.snapshot(),
      payloadBytes: this.payloadBytes.snapshot(),
      latencyMs: this.latencyMs.snapshot(),
    }
  }
}
