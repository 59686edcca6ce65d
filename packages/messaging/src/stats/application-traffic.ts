import { isNodosumError, type NodeId, type StoredMessage } from '@nodosum/kernel'
import {
  ErrorCounts,
  Histogram,
  type HistogramSnapshot,
  latencyBoundsMs,
  sizeBoundsBytes,
} from '@nodosum/kernel/internal'
import { type DeliveryCounters, newDeliveryCounters } from './delivery-ledger.ts'
import type { PeerTraffic } from './peer-traffic.ts'

/** Cumulative counters for messages, excluding requests. */
export interface MessageSnapshot {
  /** Messages accepted for sending. A job counts once, when its handler first finishes or fails. */
  readonly sent: number
  /** Messages whose handler has started at the receiver. A job counts when it counts as `sent`. */
  readonly delivered: number
  readonly received: number
  /** Messages that this node refused to accept for sending. */
  readonly refused: number
  /** The refused messages that were durable and could not be stored. */
  readonly notStored: number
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
  readonly application: string
  readonly messages: DeliveryCounters = newDeliveryCounters()
  readonly requests: DeliveryCounters = newDeliveryCounters()
  readonly payloadBytes: Histogram = new Histogram(sizeBoundsBytes)
  readonly requestBytes: Histogram = new Histogram(sizeBoundsBytes)
  readonly latencyMs: Histogram = new Histogram(latencyBoundsMs)
  /** Null unless the node counts by peer, and for internal applications. */
  readonly peers: PeerTraffic | null
  readonly dropped: ErrorCounts = new ErrorCounts()
  #notStored = 0
  /** Corrects `messages.accepted` and `messages.delivered`, which include a job only once its handler has succeeded. */
  #failedJobs = 0

  constructor(application: string, peers: PeerTraffic | null) {
    this.application = application
    this.peers = peers
  }

  countDropped(to: NodeId, error: unknown): void {
    this.dropped.add(error)
    this.peers?.countDropped(to, error)
  }

  /** Counts a job as sent and delivered at its handler's first failure, and not again if a retry succeeds. */
  countJobAttempt({ failures }: StoredMessage, attempt: Promise<unknown>): void {
    if (failures.some(({ code }) => code === 'ERR_NODOSUM_REMOTE_ERROR')) {
      attempt.then(
        () => (this.#failedJobs -= 1),
        () => undefined,
      )
    } else {
      attempt.catch((error: unknown) => {
        if (isNodosumError(error, 'ERR_NODOSUM_REMOTE_ERROR')) this.#failedJobs += 1
      })
    }
  }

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
      sent: accepted + this.#failedJobs,
      delivered: delivered + this.#failedJobs,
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
