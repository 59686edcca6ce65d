import { createHash, hash } from 'node:crypto'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { isPlainArray, isPlainObject } from '@nodosum/kernel/internal'
import type { KeyCaller } from '../base/outbox-port.ts'

/** Only the end of a name counts, because `user-agent` or `account-token` may change between repeats. */
const callerName =
  /(^|-)(tenant|(end)?user|account|customer|org|organi[sz]ation|workspace|team|company|principal|actor|owner|caller)(-?(id|uuid|name|slug|code|email))?$/
const idFields = ['id', '_id', 'sub', 'uid', 'uuid', 'slug', 'email', 'username', 'name']

/** The ids of traces and requests, which differ between the attempts of one caller. */
const attemptName =
  /(^|-)(trace(r|id|parent|state)?|baggage|b3|datadog|newrelic|(req(uest)?|correlation|span)-?id)(-|$)/

type Headers = Readonly<Record<string, string>>

/**
 * Finds out on whose behalf a handler runs. If no name says so, any header might.
 *
 * @param listed further names that denote a caller; undefined unless the app has said which there are
 */
export function callerOf(
  headers: Headers,
  locals: object,
  listed: readonly string[] | undefined,
): KeyCaller {
  const name = hashOfNames(headers, locals, listed ?? [])
  if (listed !== undefined) return { name, headers: undefined }
  const compared = name === '' ? comparedHeaders(headers) : []
  return { name, headers: hashOfSet(compared.map((each) => JSON.stringify([each, headers[each]]))) }
}

/** The names of the headers that a repeat must share if its caller has no known name. */
export function comparedHeaders(headers: Headers): string[] {
  return Object.keys(headers).filter((name) => !attemptName.test(wordsOf(name)))
}

function hashOfNames(headers: object, locals: object, listed: readonly string[]): string {
  const found = new Set<string>()
  const others = listed.map(wordsOf)
  const search = (fields: object, depth: number): void => {
    for (const name of Object.keys(fields)) {
      const words = wordsOf(name)
      const isCaller = callerName.test(words) || others.includes(words)
      // Reading another property could run a getter.
      const value: unknown = isCaller
        ? Reflect.get(fields, name)
        : Object.getOwnPropertyDescriptor(fields, name)?.value
      const id = isCaller ? idOf(value, 1) : undefined
      if (id !== undefined) found.add(JSON.stringify([words, id]))
      if (depth > 0 && isPlainObject(value)) search(value, depth - 1)
    }
  }
  search(headers, 0)
  search(locals, 1)
  return hashOfSet([...found])
}

function hashOfSet(items: readonly string[]): string {
  if (items.length === 0) return ''
  return hash('sha256', items.toSorted().join(), 'buffer').toString('base64url', 0, 16)
}

function wordsOf(name: string): string {
  return name
    .replace(/([a-z\d])([A-Z])/g, '$1-$2')
    .replace(/[_.:]/g, '-')
    .toLowerCase()
}

/** An object counts by its id alone, because its other fields may change between repeats. */
function idOf(value: unknown, depth: number): string | undefined {
  if (typeof value === 'string') return value
  if (typeof value === 'number' || typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return undefined
  for (const field of depth > 0 ? idFields : []) {
    const id = idOf(Reflect.get(value, field), depth - 1)
    if (id !== undefined) return id
  }
  // Ids of databases, such as ObjectId, are instances that print themselves.
  const { toString: print } = value as { toString?: () => string }
  return typeof print !== 'function' || print === Object.prototype.toString
    ? undefined
    : print.call(value)
}

/** Hashes a payload. Equal payloads get the same hash regardless of property order. */
export function fingerprintOf(what: string, payload: unknown, codec: PayloadCodec): string {
  const { bytes, cbor } = codec.encode(sorted(payload))
  return createHash('sha256').update(`${what} ${cbor}\n`).update(bytes).digest('base64url')
}

function sorted(value: unknown): unknown {
  // Hash -0 as 0, to match the fingerprints that earlier releases have stored.
  if (value === 0) return 0
  if (isPlainArray(value)) return value.map(sorted)
  if (!isPlainObject(value)) return value
  const names = Object.keys(value).sort()
  return Object.fromEntries(names.map((name) => [name, sorted(value[name])]))
}
