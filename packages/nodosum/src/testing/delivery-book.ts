import { inspect } from 'node:util'
import { isBytes, isNodosumError, isPlainArray, isPlainObject, NodosumError } from '@nodosum/kernel'

/** A send or request of a user's module. A call to a list of nodes has one entry per node. */
export interface RecordedSend {
  readonly application: string
  readonly lane: string
  readonly kind: 'message' | 'request'
  readonly from: string
  /** Null for `anyNode()`, `nearest()` and `ownerOf(key)`. */
  readonly to: string | null
  readonly payload: unknown
  /** What the call resolved with: `pending`, `accepted`, `delivered`, or an error code. */
  readonly outcome: string
}

/** A handler that has started. */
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

/** Compares messages with started handlers. Requests are left out, since each gets an answer. */
export interface DeliveryAccount {
  readonly accepted: number
  readonly delivered: number
  /** Accepted, and then reported by `undelivered`. */
  readonly undelivered: number
  /** Accepted, neither delivered nor reported: `application from > to`, with the payload. */
  readonly lost: readonly string[]
  /** Handlers that started more often than the message was sent. */
  readonly duplicated: readonly string[]
}

type Told<Entry> = { -readonly [K in keyof Entry]: Entry[K] } & { readonly key: string }

/**
 * Records calls and started handlers at the boundary to the user's modules. It does not use
 * counters of the nodes.
 */
export class DeliveryBook {
  readonly #entriesMax: number
  readonly #sends: Told<RecordedSend>[] = []
  readonly #deliveries: Told<RecordedDelivery>[] = []
  readonly #undelivered: { application: string; from: string; to: string; messageId: string }[] = []
  #omitted = 0

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax
  }

  get sends(): readonly RecordedSend[] {
    return this.#complete(this.#sends)
  }

  get deliveries(): readonly RecordedDelivery[] {
    return this.#complete(this.#deliveries)
  }

  /** @returns a function that records the result of the call */
  sent(send: Omit<RecordedSend, 'outcome'>): (outcome: string) => void {
    if (!this.#hasRoom()) return () => undefined
    const entry = { ...send, outcome: 'pending', key: keyOf(send.payload) }
    this.#sends.push(entry)
    return (outcome) => {
      entry.outcome = outcome
    }
  }

  /** @returns a function that records how the handler ended */
  started(delivery: Omit<RecordedDelivery, 'handler'>): (handler: 'done' | 'threw') => void {
    if (!this.#hasRoom()) return () => undefined
    const running: RecordedDelivery['handler'] = 'running'
    const entry: Told<RecordedDelivery> = {
      ...delivery,
      handler: running,
      key: keyOf(delivery.payload),
    }
    this.#deliveries.push(entry)
    return (handler) => {
      entry.handler = handler
    }
  }

  undelivered(event: { application: string; from: string; to: string; messageId: string }): void {
    if (this.#hasRoom()) this.#undelivered.push(event)
  }

  /** All recorded calls have settled. */
  get isSettled(): boolean {
    return this.#sends.every(({ outcome }) => outcome !== 'pending')
  }

  account(): DeliveryAccount {
    const sends = this.#complete(this.#sends).filter(({ kind }) => kind === 'message')
    const deliveries = this.#deliveries.filter(({ kind }) => kind === 'message')
    const isDelivered = new Set(deliveries.map(({ messageId }) => messageId))
    const told = this.#undelivered.filter(({ messageId }) => !isDelivered.has(messageId))
    const arrived = new Tally()
    for (const delivery of deliveries) arrived.add(journeyOf(delivery), delivery.to)
    const excuses = new Tally()
    for (const { application, from, to } of told) excuses.add(`${application} ${from}`, to)
    const accepted = sends.filter(({ outcome }) => isAccepted(outcome))
    const lost: string[] = []
    // Matches calls to a named node first. Calls to any node match the rest.
    for (const send of accepted.toSorted((a, b) => Number(a.to === null) - Number(b.to === null))) {
      const { application, from, to, payload } = send
      if (arrived.take(journeyOf(send), to)) continue
      if (excuses.take(`${application} ${from}`, to)) continue
      lost.push(`${application} ${from} > ${to ?? 'any'}: ${brief(payload)}`)
    }
    // A call that failed or is pending may have been delivered too.
    for (const send of sends) {
      if (!isAccepted(send.outcome)) arrived.take(journeyOf(send), send.to)
    }
    return {
      accepted: accepted.length,
      delivered: deliveries.length,
      undelivered: told.length,
      lost,
      duplicated: arrived.rest(),
    }
  }

  /** Counts entries that do not fit. */
  #hasRoom(): boolean {
    if (this.#sends.length + this.#deliveries.length < this.#entriesMax) return true
    this.#omitted += 1
    return false
  }

  /** An incomplete record proves nothing. */
  #complete<Entry>(list: readonly Entry[]): readonly Entry[] {
    if (this.#omitted === 0) return list
    throw new NodosumError(
      'ERR_NODOSUM_LIMIT_PENDING',
      `the test cluster has recorded ${this.#entriesMax} sends and deliveries (ledgerMax) and left out ${this.#omitted}`,
    )
  }
}

/** The error code, or the text of an error without one. */
export function outcomeOf(error: unknown): string {
  return isNodosumError(error) ? error.code : String(error)
}

/** A short text for a payload. */
export function brief(payload: unknown): string {
  const text = inspect(payload, { depth: 4, breakLength: Number.POSITIVE_INFINITY })
  return text.length > 120 ? `${text.slice(0, 120)}…` : text
}

/** The highest `payloadDepthMax`. */
const depthMax = 128

/** A text that is equal for equal payloads, also after encoding. */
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

/** A payload as its handler gets it: with a Buffer for all bytes, and without holes in arrays. */
export function asDelivered(value: unknown, outer: readonly unknown[] = []): unknown {
  if (isBytes(value)) return copyOf(value)
  // A call with a cycle is recorded too, before it is rejected.
  if (typeof value !== 'object' || outer.includes(value) || outer.length > depthMax) return value
  const trail = [...outer, value]
  if (isPlainArray(value)) return Array.from(value, (item) => asDelivered(item, trail))
  if (!isPlainObject(value)) return value
  const names = Object.keys(value)
  // A getter that throws is the call's to report.
  if (names.some((name) => Object.getOwnPropertyDescriptor(value, name)?.get)) return value
  return Object.fromEntries(names.map((name) => [name, asDelivered(value[name], trail)]))
}

/** Detached bytes cannot be copied. Their call reports that. */
function copyOf(bytes: Uint8Array): Buffer {
  return bytes.length === 0 ? Buffer.alloc(0) : Buffer.from(bytes)
}

function isAccepted(outcome: string): boolean {
  return outcome === 'accepted' || outcome === 'delivered'
}

/** Application, sender and payload, without the receiver. */
function journeyOf(entry: {
  readonly application: string
  readonly from: string
  readonly key: string
}): string {
  return `${entry.application} ${entry.from}: ${entry.key}`
}

/** Counts entries by receiver. */
class Tally {
  readonly #counts = new Map<string, Map<string, number>>()

  add(what: string, to: string): void {
    const counts = this.#counts.get(what) ?? new Map<string, number>()
    this.#counts.set(what, counts)
    counts.set(to, (counts.get(to) ?? 0) + 1)
  }

  /** Removes one entry, of any receiver if `to` is null. */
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
      [...counts].map(([to, count]) => `${what.slice(0, 160)} > ${to} (${count} times too often)`),
    )
  }
}
