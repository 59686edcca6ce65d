import type { FailedDelivery } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { Target } from '@nodosum/messaging'
import type { DeadLetters as DeadLetterQueue } from '../engine/dead-letters.ts'
import type { DeadLetterFormat } from '../ports.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { parseStoredCall } from './stored-json.ts'

/** A job that could not be delivered. Times are milliseconds since the Unix epoch. */
export interface DeadLetter {
  /** The id that `send` resolved with. */
  readonly messageId: string
  readonly application: string
  /** The contract method; null for an untyped message. */
  readonly method: string | null
  readonly to: Target
  /** The code of the error that dead-lettered the message, such as `ERR_NODOSUM_EXPIRED`. */
  readonly reason: string
  /** Number of delivery attempts in which the handler may have run. */
  readonly attempts: number
  /** Failed deliveries, oldest first; at most 100. */
  readonly failures: readonly FailedDelivery[]
  readonly acceptedMs: number
  readonly diedMs: number
  readonly payloadBytes: number
  readonly headers: Readonly<Record<string, string>>
  readonly correlationId: string | null
  /** Set if the encryption key is not in `payloadKeys`: its id. Method, target and headers are unknown. */
  readonly missingKey?: string | undefined
  /** Pagination cursor: pass it as `after` to `list` for the next page. */
  readonly position: number
}

/** A dead letter with its payload. */
export interface OpenedLetter extends DeadLetter {
  /** The decoded payload, or the raw bytes if they are corrupt. */
  readonly payload: unknown
}

/** The dead-letter queue for the jobs that this node has sent. */
export type DeadLetters = DeadLetterQueue<DeadLetter>

export function deadLetterFormat(codec: PayloadCodec): DeadLetterFormat<DeadLetter> {
  return {
    describe: ({ messageId, ...rest }, envelope) => {
      const { method, to, headers = {}, correlationId = null } = parseEnvelope(envelope)
      return { messageId, method, to, headers, correlationId, ...rest }
    },
    decode: (payload, envelope) => codec.decode(payload, parseEnvelope(envelope).cbor),
  }
}

/** Parses an envelope. Returns placeholder values if it is malformed or could not be decrypted. */
function parseEnvelope(envelope: string): Omit<StoredCall, 'lane' | 'class' | 'deliveriesMax'> {
  return parseStoredCall(envelope) ?? { method: null, to: { kind: 'any', key: null }, cbor: false }
}
