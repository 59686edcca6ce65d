import { inspect } from 'node:util'
import { isNodosumError, NodosumError } from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import { BoundedMap, isBytes, isPlainArray, isPlainObject } from '@nodosum/kernel/internal'

/** A send or request by application code. A call to a list of nodes has one entry per node. */
interface RecordedSend extends Pick<RecordedDelivery, 'application' | 'kind' | 'from' | 'payload'> {
  /** The target node id; null for `anyNode()`, `nearest()` and `ownerOf(key)`. */
  readonly to: string | null
  /** The result of the call: `pending`, `accepted`, `delivered`, or an error code. */
  readonly outcome: string
}

/** One invocation of a handler. */
export interface RecordedDelivery {
  readonly application: string
  readonly lane: string
  readonly kind: 'message' | 'request'
  readonly from: string
  readonly to: string
  readonly messageId: string
  readonly payload: unknown
  readonly handler: 'running' | 'done' | 'threw'
}

/** One successful call of `emit`. */
export interface RecordedEvent {
  readonly name: string
  readonly from: string
  readonly payload: unknown
}

/** Compares sent messages with handler invocations. Requests are excluded, because each gets a reply. */
export interface DeliveryAccount {
  readonly accepted: number
  readonly delivered: number
  /** Number of accepted messages that were later reported as `undelivered`. */
  readonly undelivered: number
  /** Accepted messages with no delivery or `undelivered` event. Each shows its route and payload. */
  readonly lost: readonly string[]
  /** Messages that were handled more often than they were sent. */
  readonly duplicated: readonly string[]
}

type Mutable<Entry> = { -readonly [K in keyof Entry]: Entry[K] } & { readonly key: string }

const errorsMax = 5

/** Records application calls and handler invocations, independently of the nodes' own counters. */
export class DeliveryBook {
  readonly #entriesMax: number
  readonly #sends: Mutable<RecordedSend>[] = []
  readonly #deliveries: Mutable<RecordedDelivery>[] = []
  readonly #undelivered: { application: string; from: string; to: string; messageId: string }[] = []
  readonly #events: RecordedEvent[] = []
  /** How often each of the latest errors was thrown, by its description. */
  readonly #errors = new BoundedMap<string, number>(errorsMax)
  #omitted = 0

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax
  }

  get deliveries(): readonly RecordedDelivery[] {
    return this.#requireComplete(this.#deliveries)
  }

  get events(): readonly RecordedEvent[] {
    return this.#requireComplete(this.#events)
  }

  /** The latest errors of handlers, one line each. */
  get errors(): string[] {
    return Array.from(this.#errors.entries(), ([text, times]) =>
      times === 1 ? text : `${text} (${times} times)`,
    )
  }

  emitted(event: RecordedEvent): void {
    if (this.#hasCapacity()) this.#events.push(event)
  }

  /** @param handler names the application, and the method if there is one */
  threw(handler: string, error: unknown): void {
    const text = `${handler}: ${Error.isError(error) ? `${error.name}: ${error.message}` : brief(error)}`
    const times = (this.#errors.get(text) ?? 0) + 1
    this.#errors.setNewest(text, times)
  }

  /** @returns a function that records the result of the call */
  sent(send: Omit<RecordedSend, 'outcome'>): (outcome: string) => void {
    if (!this.#hasCapacity()) return () => undefined
    const payload = codec.dataOf(send.payload)
    const entry = { ...send, payload, outcome: 'pending', key: keyOf(payload) }
    this.#sends.push(entry)
    return (outcome) => {
      entry.outcome = outcome
    }
  }

  /** @returns a function that records how the handler ended */
  started(delivery: Omit<RecordedDelivery, 'handler'>): (handler: 'done' | 'threw') => void {
    if (!this.#hasCapacity()) return () => undefined
    const key = keyOf(delivery.payload)
    const entry: Mutable<RecordedDelivery> = { ...delivery, handler: 'running', key }
    this.#deliveries.push(entry)
    return (handler) => {
      entry.handler = handler
    }
  }

  undelivered(event: { application: string; from: string; to: string; messageId: string }): void {
    if (this.#hasCapacity()) this.#undelivered.push(event)
  }

  /** Whether all recorded calls have settled. */
  get isSettled(): boolean {
    return this.#sends.every(({ outcome }) => outcome !== 'pending')
  }

  account(): DeliveryAccount {
    const sends = this.#requireComplete(this.#sends).filter(({ kind }) => kind === 'message')
    // A topic message may reach any number of handlers, and its loss is reported as a gap.
    const deliveries = this.#deliveries.filter(
      ({ kind, lane }) => kind === 'message' && lane !== 'nodosum.topics',
    )
    const isDelivered = new Set(deliveries.map(({ messageId }) => messageId))
    const reported = this.#undelivered.filter(({ messageId }) => !isDelivered.has(messageId))
    const arrived = new Tally()
    const sent = new Set(sends.map(messageKeyOf))
    const seen = new Set<string>()
    for (const delivery of deliveries) {
      const [key, copy] = [messageKeyOf(delivery), `${delivery.application} ${delivery.messageId}`]
      // Schedule ticks and atomic broadcasts have no recorded send, so only their repeats are extra.
      if (sent.has(key) || seen.has(copy)) arrived.add(key, delivery.to)
      seen.add(copy)
    }
    const reportedTally = new Tally()
    for (const { application, from, to } of reported)
      reportedTally.add(`${application} ${from}`, to)
    const accepted = sends.filter(({ outcome }) => isAccepted(outcome))
    const lost: string[] = []
    // Match calls to a named node first. Calls to any node match the remaining deliveries.
    for (const send of accepted.toSorted((a, b) => Number(a.to === null) - Number(b.to === null))) {
      const { application, from, to, payload } = send
      if (arrived.take(messageKeyOf(send), to)) continue
      if (reportedTally.take(`${application} ${from}`, to)) continue
      lost.push(`${application} ${from} > ${to ?? 'any'}: ${brief(payload)}`)
    }
    // Failed and pending calls may also have been delivered, so match them too.
    for (const send of sends) {
      if (!isAccepted(send.outcome)) arrived.take(messageKeyOf(send), send.to)
    }
    return {
      accepted: accepted.length,
      delivered: deliveries.length,
      undelivered: reported.length,
      lost,
      duplicated: arrived.rest(),
    }
  }

  /** Returns whether another entry fits. If not, counts the entry as omitted. */
  #hasCapacity(): boolean {
    if (this.#sends.length + this.#deliveries.length + this.#events.length < this.#entriesMax)
      return true
    this.#omitted += 1
    return false
  }

  /** Throws if entries were omitted, because assertions on an incomplete record would be unreliable. */
  #requireComplete<Entry>(list: readonly Entry[]): readonly Entry[] {
    if (this.#omitted === 0) return list
    throw new NodosumError(
      'ERR_NODOSUM_LIMIT_PENDING',
      `the test cluster's ledger is full (ledgerMax is ${this.#entriesMax}); ${this.#omitted} sends and deliveries were not recorded`,
    )
  }
}

/** Returns the error code, or the error as a string if it has none. */
export function outcomeOf(error: unknown): string {
  return isNodosumError(error) ? error.code : String(error)
}

/** Formats a payload for an assertion message. */
export function brief(payload: unknown): string {
  const text = inspect(payload, { depth: 4, breakLength: Number.POSITIVE_INFINITY })
  return text.length > 120 ? `${text.slice(0, 120)}…` : text
}

/** The maximum allowed value of the `payloadDepthMax` option. */
const depthMax = 128
const codec = new PayloadCodec({ depthMax, itemsMax: 1_000_000, bytesMax: Number.MAX_SAFE_INTEGER })

/** Returns a stored payload as its handler receives it. */
export function decoded(bytes: Uint8Array, cbor: boolean): unknown {
  return codec.decode(bytes, cbor)
}

/** Returns a comparison key that is the same for equal payloads, before and after encoding. */
export function keyOf(payload: unknown): string {
  if (isBytes(payload)) return `bytes ${copyOf(payload).toString('hex')}`
  return inspect(asDelivered(payload), {
    depth: null,
    sorted: true,
    breakLength: Number.POSITIVE_INFINITY,
    maxArrayLength: null,
    maxStringLength: null,
  })
}

/** Normalizes a payload to what its handler receives: plain data, with Buffers and no array holes. */
export function asDelivered(value: unknown, outer: readonly unknown[] = []): unknown {
  if (isBytes(value)) return copyOf(value)
  // Guard against cycles: a payload is recorded before the call validates it.
  if (typeof value !== 'object' || outer.includes(value) || outer.length > depthMax) return value
  const trail = [...outer, value]
  if (isPlainArray(value)) return Array.from(value, (item) => asDelivered(item, trail))
  if (!isPlainObject(value) || Object.hasOwn(value as object, 'toJSON')) {
    const prepared = codec.prepare(value)
    if (codec.isConverted(prepared)) return asDelivered(codec.dataOf(prepared), outer)
  }
  if (!isPlainObject(value)) return value
  const names = Object.keys(value)
  // Do not invoke getters: if one throws, the call itself must report it.
  if (names.some((name) => Object.getOwnPropertyDescriptor(value, name)?.get)) return value
  return Object.fromEntries(names.map((name) => [name, asDelivered(value[name], trail)]))
}

/** Copies bytes, tolerating a detached buffer so that the recorded call reports the error itself. */
function copyOf(bytes: Uint8Array): Buffer {
  return bytes.length === 0 ? Buffer.alloc(0) : Buffer.from(bytes)
}

function isAccepted(outcome: string): boolean {
  return outcome === 'accepted' || outcome === 'delivered'
}

/** Identifies a message by application, sender and payload, ignoring the receiver. */
function messageKeyOf(entry: Mutable<RecordedSend | RecordedDelivery>): string {
  return `${entry.application} ${entry.from}: ${entry.key}`
}

/** Counts entries by receiver. */
class Tally {
  readonly #counts = new Map<string, Map<string, number>>()

  add(what: string, to: string): void {
    const counts = this.#counts.getOrInsertComputed(what, () => new Map<string, number>())
    counts.set(to, (counts.get(to) ?? 0) + 1)
  }

  /** Removes one entry for the receiver `to`. Null matches any receiver. */
  take(what: string, to: string | null): boolean {
    const counts = this.#counts.get(what)
    const [first] = counts?.keys() ?? []
    const found = to ?? first
    const count = found === undefined ? 0 : (counts?.get(found) ?? 0)
    if (found === undefined || count === 0) return false
    if (count > 1) counts?.set(found, count - 1)
    else counts?.delete(found)
    return true
  }

  rest(): string[] {
    return [...this.#counts].flatMap(([what, counts]) =>
      [...counts].map(
        ([to, count]) => `${what.slice(0, 160)} > ${to} (extra deliveries: ${count})`,
      ),
    )
  }
}
