import type { Clock, NodeId } from '@nodosum/kernel'
import { LogThrottle, within } from '@nodosum/kernel/internal'
import { declaredLater, declaredNow } from '../base/declared-fields.ts'
import { type Schema, validate } from '../base/standard-schema.ts'
import { rendezvousOwner } from '../routing/rendezvous.ts'
import type { Entry, EntryTable } from './entry-table.ts'
import { keyBytes, type Page, type PageValue, type Pull } from './messages.ts'
import { isReference, type Pieces } from './pieces.ts'
import type { StateCounters, StateHost } from './types.ts'
import { decodeValue, encodeValue } from './value-codec.ts'
import { valueLimits } from './values.ts'

/** A page ends after the entry that crosses these limits, and still fits a control message. */
const pageBytes = 128 * 1_024
const pageKeysMax = 2_000
/** Bounds the time for which one page blocks the event loop. */
const pageScansMax = 20_000
/** While calls wait for the next page, it is this share of the usual size. */
const urgentShare = 1 / 4
/** How long values wait for an async schema. A closing node gives up after 5 s without progress, and would lose them. */
const schemaTimeoutMs = 2_000
const warnIntervalMs = 10_000
/** Stands for the methods of an application without a contract. */
const untyped = [[null, { kind: 'request' }]] as const

/** How far one pull has got. */
export interface Cursor {
  readonly keys: Iterator<string, undefined>
  /** Whether no key so far has stayed here although the peer ranks above this node for it. */
  isClear: boolean
}

/** Moves entries between the table and the pages of a claim. */
export class Handover {
  /** The entries that were removed for a peer, less those that a peer has reported as stored. */
  unconfirmed = 0
  readonly reservations: Reservations
  readonly #pieces: Pieces
  readonly #host: StateHost
  readonly #table: EntryTable
  readonly #counters: StateCounters
  readonly #schema: Schema | undefined
  /** Set once the schema has returned a promise. Its fields are then stripped after encoding. */
  #isAsync = false
  readonly #warnings = new LogThrottle(warnIntervalMs)

  constructor(
    host: StateHost,
    table: EntryTable,
    counters: StateCounters,
    schema: Schema | undefined,
    pieces: Pieces,
  ) {
    this.#pieces = pieces
    this.reservations = new Reservations(host.environment.scheduler)
    this.#host = host
    this.#table = table
    this.#counters = counters
    this.#schema = schema
  }

  /** The size limit of a value in a page; 0 without handover. */
  get bytesMax(): number {
    return this.#schema === undefined ? 0 : this.#host.environment.messageBytesMax
  }

  /** Whether no key has an entry or a reservation. */
  get isEmpty(): boolean {
    return this.#table.size + this.reservations.size === 0
  }

  cursor(): Cursor {
    return { keys: this.#keys(), isClear: true }
  }

  /** Reserved keys come first, because they may yet get an entry. */
  *#keys(): Iterator<string, undefined> {
    yield* this.reservations.keys()
    yield* this.#table.keys()
  }

  /**
   * Removes the next of the peer's entries from the table, starting with those that it wants. Pass the page to `wrap`.
   *
   * @param isInDoubt the entries may be stale, so they are neither sent nor saved
   */
  give(
    peer: NodeId,
    pull: Pick<Pull, 'view' | 'bytesMax' | 'takesPieces' | 'wanted' | 'keysMax'>,
    cursor: Cursor,
    isInDoubt: boolean,
  ): Page {
    const inPageMax = Math.min(pull.bytesMax, this.bytesMax)
    const bytesMax = inPageMax > 0 && pull.takesPieces ? valueLimits.bytesMax : inPageMax
    const denial = this.#authorize(peer)
    const values: PageValue[] = []
    const busy: string[] = []
    const pair = [this.#host.environment.self, peer]
    let bytes = 0
    const add = (key: string): void => {
      if (rendezvousOwner(key, pull.view) !== peer) {
        // Its owner has yet to take it, and may fail before it does.
        cursor.isClear &&= rendezvousOwner(key, pair) !== peer
        return
      }
      const entry = isInDoubt ? this.#table.get(key) : this.#table.live(key)
      const isReserved = this.reservations.withholds(key)
      let value: PageValue | undefined
      if (entry !== undefined && !isReserved && !entry.isLocked) {
        if (isInDoubt) this.#table.invalidate(entry)
        else value = this.#remove(entry, bytesMax, denial)
      }
      if (value !== undefined) values.push(value)
      // An entry that is being unloaded is locked, so the peer waits before it loads the key.
      else if (isReserved || entry?.isLocked) busy.push(key)
      else return
      cursor.isClear &&= value !== undefined
      bytes += keyBytes(key) + (value?.[1].length ?? 0)
    }
    let served = 0
    for (const key of pull.wanted ?? []) {
      if (bytes >= pageBytes) break
      add(key)
      const entry = this.#table.get(key)
      if (entry?.isLeaving) this.#table.unloader?.hurry(entry)
      served += 1
    }
    const page = { values, busy, ...(served > 0 && { served }) }
    const share = Math.min(
      pull.wanted === undefined ? 1 : urgentShare,
      (pull.keysMax || pageKeysMax) / pageKeysMax,
    )
    const keysMax = values.length + busy.length + share * pageKeysMax
    for (let scans = 0; scans < share * pageScansMax; scans++) {
      if (bytes >= pageBytes || values.length + busy.length >= keysMax) break
      const key = cursor.keys.next().value
      // The last page has no values, so that the request for it acknowledges all of them.
      if (key === undefined) {
        const isLast = values.length === 0
        return { ...page, isLast, ...(isLast && cursor.isClear && { isClear: true }) }
      }
      add(key)
    }
    return { ...page, isLast: false }
  }

  /** Makes values fit into a message to the peer. */
  async wrap(values: readonly PageValue[], peer: NodeId, bytesMax: number): Promise<PageValue[]> {
    const inPageMax = Math.min(bytesMax, this.bytesMax)
    return (await this.#declared(values)).map((value) => this.#pieces.offer(value, peer, inPageMax))
  }

  /** Strips what an async schema does not declare. `give` cannot wait for it, because entries must leave the table at once. */
  async #declared(values: readonly PageValue[]): Promise<readonly PageValue[]> {
    if (!this.#isAsync || values.length === 0) return values
    const stripped = [...values]
    const stripping = values.map(async (packed, at) => {
      const [key, bytes, cbor, ...time] = packed
      const data = decodeValue({ bytes, cbor })
      const declared = await declaredLater(this.#schema as Schema, data)
      const encoded = declared === data ? 'unchanged' : encodeValue(declared)
      // The page has room for no more than the whole value.
      if (typeof encoded !== 'string' && encoded.bytes.length <= bytes.length)
        stripped[at] = [key, encoded.bytes, encoded.cbor, ...time]
    })
    const { scheduler } = this.#host.environment
    await within(scheduler, schemaTimeoutMs, Promise.allSettled(stripping))
    return [...stripped]
  }

  /** Removes an entry for a peer, and returns its value if that can be sent. */
  #remove(entry: Entry, bytesMax: number, denial: string | null): PageValue | undefined {
    if (bytesMax === 0) return void this.#table.abandon(entry)
    const value = denial ?? this.#encode(entry, bytesMax)
    if (typeof value === 'string' && this.#table.unloader) return void this.#table.retire(entry)
    this.#table.remove(entry)
    this.unconfirmed += 1
    if (typeof value === 'string') return void this.lose(1, value)
    this.#counters.sent += 1
    return value
  }

  /** Stores the values of a page, for as long as `isCurrent` holds. Returns how many caused no loss. */
  async take(peer: NodeId, { values }: Page, isCurrent: () => boolean): Promise<number> {
    if (this.#schema === undefined || values.length === 0) return 0
    const denial = this.#authorize(peer)
    if (denial !== null) {
      this.lose(values.length, denial)
      return 0
    }
    let stored = 0
    for (const packed of values) {
      const unpacked = await this.unpack(packed, peer)
      if (!isCurrent()) break
      const [key, , , leftMs = Infinity] = packed
      if (unpacked !== null && this.#store(key, unpacked.value, leftMs)) stored += 1
    }
    return stored
  }

  /** Whether the access rules let this node exchange entries with the peer. */
  trusts(peer: NodeId): boolean {
    const { application, environment } = this.#host
    return this.#schema === undefined
      ? !environment.directory.servers?.denial(application, peer)
      : this.#authorize(peer) === null
  }

  /** Encodes the value of a loan, if it can be sent. */
  async pack(key: string, value: unknown, peer: NodeId): Promise<PageValue | undefined> {
    if (this.#schema === undefined) return undefined
    const packed = this.#encode({ key, value, expiresAtMs: 0 }, valueLimits.bytesMax)
    // The peer's own `messageBytesMax` may be lower.
    if (typeof packed !== 'string')
      return (await this.wrap([[key, packed[1], packed[2]]], peer, pageBytes))[0]
    if (this.#table.unloader === null) this.lose(1, packed)
    return undefined
  }

  /** Returns null if there is no valid value. */
  async unpack(packed: PageValue | undefined, peer: NodeId): Promise<{ value: unknown } | null> {
    if (packed === undefined || this.#schema === undefined) return null
    let decoded: unknown
    try {
      const [, bytes, cbor] = isReference(packed) ? await this.#pieces.fetch(packed, peer) : packed
      decoded = decodeValue({ bytes, cbor })
    } catch {
      this.lose(1, `a value from ${peer} has not arrived whole`)
      return null
    }
    const { value, issues } = await validate(this.#schema, decoded, 'value')
    if (issues === null) return { value }
    this.lose(1, `the handover schema rejects a value from ${peer}`)
    return null
  }

  /** Counts and logs entries that could not be handed over or saved. Keys and values stay out of the log. */
  lose(count: number, reason: string, verb = 'hand over'): void {
    const { application, environment } = this.#host
    this.#counters.lost += count
    const nowMs = environment.scheduler.nowMs()
    if (!this.#warnings.allows(nowMs)) return
    environment.logger.warn(
      { event: 'state.lost', application },
      `cannot ${verb} state of ${application}: ${reason}`,
    )
  }

  /** Returns false if an entry was lost: either this one, or one that was evicted for it. */
  #store(key: string, value: unknown, leftMs: number): boolean {
    const rival = this.#table.get(key)
    // Of two copies, neither is known to be the newer one.
    if (rival !== undefined) {
      this.#table.invalidate(rival)
      return false
    }
    const { expiry, max, unloader } = this.#table
    let expiresAtMs = Infinity
    try {
      if (expiry !== null) expiresAtMs = expiry.timeOf(value, expiry.hasTtl ? leftMs : Infinity)
    } catch {
      this.lose(1, 'expiresAt failed for a received value')
      return false
    }
    if (unloader === null && expiry?.hasPassed(expiresAtMs)) {
      this.#counters.expired += 1
      return true
    }
    const hasRoom = unloader !== null || this.#table.makeRoom()
    if (!hasRoom) this.lose(1, `this node already holds ${max} entries; raise entriesMax`)
    const entry = this.#table.add(key, unloader !== null)
    if (entry === null) return false
    expiry?.set(entry, expiresAtMs)
    entry.value = value
    entry.isLoaded = true
    this.#counters.received += 1
    return hasRoom
  }

  /** Returns null if the value is safer with `unload`. Otherwise one that this schema rejects may fit the peer's, which can be newer. */
  #declaredPart(value: unknown): { readonly value: unknown } | null {
    const schema = this.#schema as Schema
    if (this.#isAsync) return { value }
    const validation = validate(schema, value, 'value')
    this.#isAsync = validation instanceof Promise
    if (validation instanceof Promise) return { value }
    if (validation.issues === null) return { value: declaredNow(schema, value, validation.value) }
    return this.#table.unloader === null ? { value } : null
  }

  /** Returns the encoded entry, or the reason why it cannot be sent. */
  #encode(
    { key, value, expiresAtMs }: Pick<Entry, 'key' | 'value' | 'expiresAtMs'>,
    bytesMax: number,
  ): PageValue | string {
    let encoded: ReturnType<typeof encodeValue>
    try {
      const declared = this.#declaredPart(value)
      encoded = declared === null ? 'the schema rejects a value' : encodeValue(declared.value)
    } catch {
      return 'a getter of a value has thrown'
    }
    if (typeof encoded === 'string') return encoded
    const { bytes, cbor } = encoded
    if (bytes.length > bytesMax)
      return `a value exceeds the ${bytesMax} bytes that the peer accepts`
    return this.#table.expiry?.hasTtl
      ? [key, bytes, cbor, expiresAtMs - this.#host.environment.scheduler.nowMs()]
      : [key, bytes, cbor]
  }

  /** A handover reads or writes whole values, so the peer needs the right to call every method. */
  #authorize(from: NodeId): string | null {
    const { application, environment } = this.#host
    const { access, directory } = environment
    if (access === null || access.isDryRun) return null
    const denial = directory.servers?.denial(application, from)
    if (denial) return denial.message
    const identity = this.#host.identityOf(from)
    // Topics have no handler that could use the state.
    const methods = [...this.#host.methods()].filter(([, { kind }]) => kind !== 'topic')
    for (const [method, { kind }] of methods.length > 0 ? methods : untyped) {
      const refusals = verbsOf(kind).map(
        (verb) => access.judge({ application, method, verb, from, identity }).refusal,
      )
      if (!refusals.includes(null)) return refusals[0] as string
    }
    return null
  }
}

function verbsOf(kind: string): readonly ('send' | 'broadcast' | 'stream' | 'request')[] {
  if (kind === 'message') return ['send', 'broadcast']
  return [kind === 'streaming' ? 'stream' : 'request']
}

/**
 * How long a reservation keeps a key from its new owner. The handler may never use the key, or be waiting
 * for a call to that owner, so this is shorter than the default timeouts.
 */
const graceMs = 3_000

interface Reservation {
  readonly handlers: Set<object>
  untilMs: number | null
}

/**
 * Keeps the keys of running message handlers on this node. A request whose key moves before `use` starts
 * again at the new owner, but a message must not run twice.
 */
class Reservations {
  /** Bounded by the running handlers. */
  readonly #byKey = new Map<string, Reservation>()
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get size(): number {
    return this.#byKey.size
  }

  keys(): Iterable<string> {
    return this.#byKey.keys()
  }

  /** Reserves a key that this node holds. Returns the function that ends the reservation. */
  add(key: string, handler: object): () => void {
    const reservation = this.#byKey.get(key) ?? { handlers: new Set<object>(), untilMs: null }
    reservation.handlers.add(handler)
    reservation.untilMs = null
    this.#byKey.set(key, reservation)
    return () => {
      reservation.handlers.delete(handler)
      if (reservation.handlers.size === 0 && this.#byKey.get(key) === reservation)
        this.#byKey.delete(key)
    }
  }

  has(key: string, handler: object): boolean {
    return this.#byKey.get(key)?.handlers.has(handler) === true
  }

  /** Whether a peer that asks for the key has to wait. Its first request starts the grace period. */
  withholds(key: string): boolean {
    const reservation = this.#byKey.get(key)
    if (reservation === undefined) return false
    const nowMs = this.#clock.nowMs()
    reservation.untilMs ??= nowMs + graceMs
    if (nowMs < reservation.untilMs) return true
    this.#byKey.delete(key)
    return false
  }

  clear(): void {
    this.#byKey.clear()
  }
}
