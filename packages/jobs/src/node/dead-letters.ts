import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { ListedLetter } from '@nodosum/kernel/internal'
import type { Target } from '@nodosum/messaging'
import type { DeadLetters as DeadLetterQueue } from '../engine/dead-letters.ts'
import type { DeadLetterFormat } from '../ports.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { parseStoredCall } from './stored-json.ts'

/** A job that could not be delivered. Times are milliseconds since the Unix epoch. */
export interface DeadLetter extends ListedLetter {
  readonly to: Target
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
