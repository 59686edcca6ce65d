import type { NodeEndpoint } from '../member-options.ts'
import type { HandlerFault } from './handler-faults.ts'

/** Settings of a process, passed as JSON. */
export interface DeliverySettings extends NodeEndpoint {
  /** Advertised host: the address of the node's proxy, if it has one. */
  readonly advertise: string | null
  readonly directory: string
  /** Directory of the release to run; null for the workspace packages. */
  readonly release: string | null
  readonly transport: 'auto' | 'quic' | 'h2'
  /** Number of founders. */
  readonly expect: number
  readonly isSender: boolean
  readonly isReceiver: boolean
  /** Fault injected into the handlers. */
  readonly handlerFault: HandlerFault
  /** Interval at which certificates are reloaded; 0 for never. */
  readonly reloadEveryMs: number
  /** Interval between sends, in milliseconds. */
  readonly turnMs: number
  /** Unconfirmed messages per peer and interval. */
  readonly burst: number
  /** Maximum unconfirmed messages over the life of the process. */
  readonly firesMax: number
}
