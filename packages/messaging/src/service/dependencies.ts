import type { BootId, Logger, NodeId, Random, Scheduler } from '@nodosum/kernel'
import type { SubscribingContract } from '../contracts/subscribers.ts'
import type { ErrorHook, Middleware } from '../middleware/handler-middleware.ts'
import type { OutgoingMiddleware } from '../middleware/outgoing-middleware.ts'
import type { MessagingOptions } from '../options.ts'
import type { Directory, Membership, Sessions } from '../ports.ts'
import type { StateCluster } from '../state/state-registry.ts'

/** The argument of `new MessagingService`. */
export interface MessagingDependencies {
  self: { nodeId: NodeId; bootId: BootId }
  sessions: Sessions
  directory: Directory
  scheduler: Scheduler
  random: Random
  logger: Logger
  options: MessagingOptions
  /** Maximum size of a frame body. */
  messageBytesMax: number
  /** Identifies the node's internal applications, which are exempt from limits. */
  isControl?: (application: string) => boolean
  /** Set if time advances only on request, so that an awaited `publish` must not wait for the network. */
  hasManualClock?: boolean | undefined
  /** Replaces `cluster`. @internal */
  membership?: Membership | undefined
  /** The cluster in which state per key moves. If omitted, applications cannot have a state. */
  cluster?: StateCluster
  /** Counts messages and requests by peer. Default: false. */
  peerMetrics?: boolean | undefined
  middleware?: readonly Middleware[] | undefined
  outgoingMiddleware?: readonly OutgoingMiddleware[] | undefined
  /** The contracts whose jobs subscribe to events. `emit` requires it. */
  subscribers?: readonly SubscribingContract[] | undefined
  onError?: ErrorHook | undefined
}
