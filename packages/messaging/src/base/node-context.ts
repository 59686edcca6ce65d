import type { BootId, Logger, NodeId, Random, Scheduler } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { MessagingOptions } from '../options.ts'
import type { Directory } from '../ports.ts'

/** What messaging is given by its node. */
export interface NodeContext {
  readonly self: NodeId
  readonly bootId: BootId
  readonly directory: Directory
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** The current options. Updated in place when the node is reconfigured. */
  readonly options: MessagingOptions
  /** Maximum size of a frame body. */
  readonly messageBytesMax: number
  readonly codec: PayloadCodec
}
