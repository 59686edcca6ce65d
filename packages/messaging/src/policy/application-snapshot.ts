import type { HistogramSnapshot } from '@nodosum/kernel/internal'
import type { MessageSnapshot } from '../stats/application-traffic.ts'
import type { DeliveryCounters } from '../stats/delivery-ledger.ts'
import type { MethodSnapshot } from '../stats/served-method.ts'
import type { PolicySnapshot } from './application-policy.ts'

/** An accepted message or broadcast that did not reach one receiver, or whose delivery is unknown. */
export interface Undelivered {
  readonly application: string
  /** The contract method. Absent for an untyped message. */
  readonly method?: string
  readonly messageId: string
  readonly to: string
  /** The error code, such as `ERR_NODOSUM_DELIVERY_UNKNOWN` if the peer was lost before confirming. */
  readonly code: string
}

/** Counters of one application. `accepted = delivered + rejected + expired + unknown + inFlight`. */
export interface ApplicationSnapshot extends PolicySnapshot, Readonly<DeliveryCounters> {
  readonly inFlight: number
  /** Async message handlers running on this node. */
  readonly messagesRunning: number
  /** Request handlers running on this node. */
  readonly requestsRunning: number
  /** Streaming replies that this node is producing. */
  readonly streamsRunning: number
  /** Requests queued for a handler on this node. */
  readonly requestsWaiting: number
  /** Requests and streams that this node rejected because it would have answered them too late. */
  readonly requestsShed: number
  readonly messages: MessageSnapshot
  /** The methods that this node serves. */
  readonly methods: readonly MethodSnapshot[]
  /** The payload size of each sent attempt of a request or streaming call. */
  readonly requestBytes: HistogramSnapshot
  /** Incoming calls that `access.rules` denied, or would have denied without `dryRun`. */
  readonly denied: { readonly refused: number; readonly dryRun: number }
}
