import { NodosumError } from '@nodosum/kernel'

/** Requests permission to pull. Of two concurrent claims, the one with the lower stamp goes first. */
export interface Prepare {
  readonly type: 'prepare'
  readonly boot: string
  readonly stamp: number
  /** The stamp of the sender's last completed claim that has not spared the receiver, or 0. */
  readonly completed: number
  /** The view with which the sender intends to pull. Absent if it only probes. */
  readonly view?: readonly string[]
}

export interface Permission {
  /** `unknown`: in the receiver's view, the sender owns no keys. */
  readonly answer: 'granted' | 'wait' | 'unknown'
  readonly boot: string
  readonly completed: number
  /** The node and boot ids of the members that have this state. */
  readonly peers: readonly (readonly [string, string])[]
  /** The receiver's own claim runs alongside, so each must have the other in its view when it pulls. */
  readonly isShared?: boolean
  /** The sender has said that it is clear, and has had the receiver in its view ever since. No pull is needed. */
  readonly isClear?: boolean
  /** The sender has heard no accusation that the receiver has yet to refute. */
  readonly isTrusted?: boolean
}

/** Takes the next page of the keys that the sender owns among `view`. */
export interface Pull {
  readonly type: 'pull'
  readonly boot: string
  readonly stamp: number
  readonly view: readonly string[]
  /** The size limit of a value in a page; 0 if the sender accepts none. */
  readonly bytesMax: number
  /** The sender fetches larger values in pieces. */
  readonly takesPieces?: boolean
  /** How many values of the previous page the sender has stored. */
  readonly stored: number
  /** The keys that calls are waiting for, which go first. */
  readonly wanted?: readonly string[]
  /** The sender has given up this claim, and only confirms the previous page. */
  readonly isAbandoned?: boolean
  /** Asks for a smaller page. Wanted keys do not count. */
  readonly keysMax?: number
  /** The sender had no key at all when it began to pull. */
  readonly isClear?: boolean
}

/** The time is only sent for a state with `ttlMs`. */
export type PageValue = readonly [key: string, bytes: Uint8Array, cbor: boolean, leftMs?: number]

export interface Page {
  readonly values: readonly PageValue[]
  /** The keys that stay behind, because a call is using them. */
  readonly busy: readonly string[]
  readonly isLast: boolean
  /** How many of the wanted keys are in this page, or not on this node. */
  readonly served?: number
  /** On the last page: the sender has no key left for which it ranks the receiver above itself. */
  readonly isClear?: boolean
}

/** Asks for the part of a large value that starts at the byte `at`. */
export interface Piece {
  readonly type: 'piece'
  readonly id: number
  readonly at: number
}

/** Asks the owner to lock a key and to send a `Lend`. The reply follows when it is unlocked. */
export interface Borrow {
  readonly type: 'borrow'
  readonly loan: number
  readonly key: string
}

/** Runs the borrower's callback, once however often it is sent. Without a value, the borrower loads one. */
export interface Lend extends Omit<Borrow, 'type'> {
  readonly type: 'lend'
  readonly value?: PageValue
}

/** The reply to `Lend`. If the callback has run and left no value, the owner loads the key again. */
export interface Return {
  readonly hasRun: boolean
  readonly value?: PageValue
}

/** An upper bound of the space that a key takes in a message. */
export function keyBytes(key: string): number {
  return 3 * key.length + 32
}

type Check = (value: unknown) => boolean

const isText: Check = (value) => typeof value === 'string'
const isFlag: Check = (value) => typeof value === 'boolean'
const isCount: Check = (value) => Number.isSafeInteger(value) && Number(value) >= 0
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value)
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check)
const tupleOf =
  (...checks: Check[]): Check =>
  (value) =>
    Array.isArray(value) && checks.every((check, at) => check(value[at]))
const isValue = tupleOf(
  isText,
  (bytes) => ArrayBuffer.isView(bytes),
  isFlag,
  optional(Number.isFinite),
)

function parse<Message>(payload: unknown, fields: Record<keyof Message, Check>): Message {
  const given = (payload ?? {}) as Record<string, unknown>
  for (const [name, check] of Object.entries<Check>(fields)) {
    if (!check(given[name]))
      throw new NodosumError(
        'ERR_NODOSUM_PAYLOAD_INVALID',
        `malformed state message: invalid ${name}`,
      )
  }
  return payload as Message
}

export function parseRequest(payload: unknown): Prepare | Pull {
  const common = { boot: isText, stamp: isCount }
  return (payload as Partial<Pull> | null)?.type === 'pull'
    ? parse<Pull>(payload, {
        type: isText,
        ...common,
        view: listOf(isText),
        bytesMax: isCount,
        takesPieces: optional(isFlag),
        stored: isCount,
        wanted: optional(listOf(isText)),
        isAbandoned: optional(isFlag),
        keysMax: optional(isCount),
        isClear: optional(isFlag),
      })
    : parse<Prepare>(payload, {
        type: (type) => type === 'prepare',
        ...common,
        completed: isCount,
        view: optional(listOf(isText)),
      })
}

/** Returns null for a request of another type. */
export function parseLoan(payload: unknown): Borrow | Lend | null {
  const type = (payload as { type?: unknown } | null)?.type
  if (type !== 'borrow' && type !== 'lend') return null
  return parse<Lend>(payload, {
    type: isText,
    loan: isCount,
    key: isText,
    value: optional(isValue),
  })
}

/** Returns null for a request of another type. */
export function parsePiece(payload: unknown): Piece | null {
  if ((payload as { type?: unknown } | null)?.type !== 'piece') return null
  return parse<Piece>(payload, { type: isText, id: isCount, at: isCount })
}

export function parseReturn(payload: unknown): Return {
  return parse<Return>(payload, { hasRun: isFlag, value: optional(isValue) })
}

export function parsePermission(payload: unknown): Permission {
  const peers = listOf(tupleOf(isText, isText))
  return parse<Permission>(payload, {
    answer: isText,
    boot: isText,
    completed: isCount,
    peers,
    isShared: optional(isFlag),
    isTrusted: optional(isFlag),
    isClear: optional(isFlag),
  })
}

export function parsePage(payload: unknown): Page {
  return parse<Page>(payload, {
    values: listOf(isValue),
    busy: listOf(isText),
    isLast: isFlag,
    served: optional(isCount),
    isClear: optional(isFlag),
  })
}
