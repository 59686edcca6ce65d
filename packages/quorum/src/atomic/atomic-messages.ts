import { type ErrorCode, NodosumError } from '@nodosum/kernel'
import { errorCatalog, isBytes } from '@nodosum/kernel/internal'
import { type ZodType, z } from 'zod'
import { readTransactionId } from '../core/transaction-id.ts'
import type { AtomicMetadata } from '../ports.ts'
import type { Conclusion } from './atomic-coordinator.ts'
import type { HeldMessage } from './atomic-participant.ts'

/** The application message that an atomic broadcast delivers. */
export interface AtomicMessage extends AtomicMetadata {
  readonly application: string
  readonly method: string
  /** Whether the payload is CBOR. */
  readonly cbor: boolean
  readonly payload: Uint8Array
}

/** A two-phase commit request from the coordinator to a participant. */
export type AtomicRequest =
  | {
      readonly kind: 'prepare'
      readonly id: string
      /** Boot id of the target process. */
      readonly bootId: string
      readonly leftMs: number
      readonly message: AtomicMessage
    }
  | { readonly kind: 'conclude'; readonly id: string; readonly isCommitted: boolean }

/** A participant's reason for rejecting a message; null if it stored the message. */
export type AtomicRefusal = { readonly code: ErrorCode; readonly message: string } | null

const id = z.string().refine((text) => readTransactionId(text) !== null)
const name = z.string().max(256)
const time = z.number().min(0)
const message: ZodType<AtomicMessage> = z.object({
  application: name,
  method: name,
  cbor: z.boolean(),
  payload: z.custom<Uint8Array>(isBytes),
  headers: z.record(z.string(), z.string()).optional(),
  correlationId: z.string().optional(),
})
export const requestSchema: ZodType<AtomicRequest> = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('prepare'), id, bootId: name, leftMs: time, message }),
  z.object({ kind: z.literal('conclude'), id, isCommitted: z.boolean() }),
])
export const heldSchema: ZodType<HeldMessage<AtomicMessage>> = z.object({
  id,
  coordinator: name,
  endMs: time,
  message,
})
export const conclusionSchema: ZodType<Conclusion> = z.enum(['released', 'held', 'lost'])
export const refusalSchema: ZodType<AtomicRefusal> = z
  .object({
    // Tolerate unknown error codes, which later releases may send.
    code: z
      .string()
      .transform((code) => (code in errorCatalog ? code : 'ERR_NODOSUM_REMOTE_ERROR')),
    message: z.string(),
  })
  .nullable() as ZodType<AtomicRefusal>

/** @throws `PAYLOAD_INVALID` for malformed input */
export function readAtomic<Value>(schema: ZodType<Value>, payload: unknown): Value {
  const { success, data } = schema.safeParse(payload)
  if (success) return data
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed atomic broadcast message')
}
