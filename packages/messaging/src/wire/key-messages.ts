import { type ApplicationId, NodosumError } from '@nodosum/kernel'
import type { Group } from '@nodosum/kernel/internal'
import type { Failure } from './message-frames.ts'

/** The internal application over which idempotency keys reach their new owners. */
export const idempotencyApplication = 'nodosum.idempotency' as ApplicationId

export type Payload = Failure['data']

/** A handler's result, shared by all calls with the same key. */
export type CallResult = ({ readonly reply: Payload } | { readonly failure: Failure }) & {
  /** `KeyCaller.name`. Absent if the caller is unknown, in which case any may repeat the key. */
  readonly caller?: string | undefined
  /** `KeyCaller.headers`. 669b96c8 does not record it. */
  readonly headersHash?: string | undefined
  /** The encoded result of a job. */
  readonly jobResult?: string | undefined
}

/** What decides the owner of a call: its routing key, which need not be its idempotency key, and its group. */
export interface KeyRoute {
  readonly application: ApplicationId
  readonly key: string
  readonly group: Group | null
}

/** A finished call. */
export interface KeyRecord extends Omit<KeyRoute, 'application'> {
  readonly idempotencyKey: string
  readonly fingerprint: string
  readonly ageMs: number
  readonly result: CallResult
}

/** Gives finished calls to their new owner. The reply is false if the receiver does not own them all. */
export interface Copy {
  readonly type: 'copy'
  readonly application: ApplicationId
  readonly records: readonly KeyRecord[]
}

/** Asks an earlier owner for one key. */
export interface Ask extends KeyRoute {
  readonly type: 'ask'
  readonly idempotencyKey: string
  /** The sender's `KeyView.hash`. */
  readonly view: string
}

/** The reply to `Ask`, which is `running` while the call runs, and `early` while the receiver may still start it. */
export type Answer =
  | 'running'
  | 'early'
  | {
      readonly record: KeyRecord | null
      /** The receiver has the same view, and has nothing left to give to the sender. */
      readonly isDone: boolean
      /** The receiver has been an owner for so long that it has the keys of the members that rank below it. */
      readonly isSettled: boolean
    }

/** @throws `PAYLOAD_INVALID` */
export function parseKeyRequest(payload: unknown): Copy | Ask {
  const request = payload as Copy | Ask | null
  const isValid =
    typeof request?.application === 'string' &&
    (request.type === 'copy'
      ? Array.isArray(request.records) && request.records.every(isKeyRecord)
      : request.type === 'ask' && namesKey(request))
  if (isValid) return request
  throw new NodosumError(
    'ERR_NODOSUM_PAYLOAD_INVALID',
    `malformed request to ${idempotencyApplication}`,
  )
}

export function isKeyRecord(record: KeyRecord | null): record is KeyRecord {
  if (!record || !namesKey(record) || typeof record.fingerprint !== 'string') return false
  const { ageMs, result } = record
  if (!(ageMs >= 0) || typeof result !== 'object' || result === null) return false
  if ('failure' in result && typeof result.failure?.message !== 'string') return false
  const payload = 'failure' in result ? result.failure.data : result.reply
  return payload === undefined || payload?.bytes instanceof Uint8Array
}

function namesKey({ idempotencyKey, key, group }: KeyRecord | Ask): boolean {
  return typeof idempotencyKey === 'string' && typeof key === 'string' && typeof group === 'object'
}
