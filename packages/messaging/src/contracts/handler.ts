import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { Schema } from '../base/standard-schema.ts'
import type { MessageContext } from './handler-context.ts'

/** Handles a message. The message counts as handled when the promise resolves. */
export type MessageHandler = (payload: unknown, context: MessageContext) => void | Promise<void>
/** Handles a request. Its return value or thrown error is sent to the caller. */
export type RequestHandler = (payload: unknown, context: MessageContext) => unknown

/** Produces the items of one streaming reply. */
export interface StreamHandler {
  readonly kind: 'streaming'
  open(payload: unknown, context: MessageContext): Promise<AsyncIterator<unknown>>
  /**
   * Validates an item. Returns it, or a promise of its snapshot if validation is async.
   *
   * @throws `PAYLOAD_INVALID`
   */
  check(item: unknown, codec: PayloadCodec): unknown
  /** Converts a handler error to the error sent to the consumer. */
  failure(error: unknown, codec: PayloadCodec): unknown
}

/** The handler of one contract method, wrapped with payload validation. */
export type MethodHandler =
  | {
      readonly kind: 'request' | 'message'
      readonly handle: RequestHandler
      readonly payload?: Schema
      readonly expectedDurationMs?: number | undefined
      readonly isJob?: true
      /** The name of the event to which the job subscribes. */
      readonly on?: string | undefined
      /** Whether a `message()` declares a `guarantee`. */
      readonly hasGuarantee?: boolean
      readonly keepMs?: number
    }
  | StreamHandler
