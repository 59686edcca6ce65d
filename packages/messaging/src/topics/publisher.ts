import { NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import { listNames, shortText } from '@nodosum/kernel/internal'
import { validateOutgoing } from '../base/declared-fields.ts'
import { limitReached } from '../base/failure.ts'
import { isTooLarge, tooLarge } from '../base/size-limit.ts'
import type { ValidationResult } from '../base/standard-schema.ts'
import { unwrap } from '../contracts/implement.ts'
import { KeyedQueue } from '../contracts/keyed-queue.ts'
import type { TopicMethod } from '../contracts/method.ts'
import { parseKey } from '../contracts/topic-key.ts'
import type { PublishOptions } from '../contracts/typed-calls.ts'
import type { Environment } from '../environment/environment.ts'
import { adapterMarkOf } from '../middleware/adapter-mark.ts'
import { burstBytesMax, copyOverheadBytes } from '../overload/broadcast-budget.ts'
import { tracedFailure, withTrace } from '../receive/tracing.ts'
import { encodeHeaders } from '../wire/envelope.ts'
import { type ConfirmedCopy, type Feeds, isUnconfirmed } from './feeds.ts'
import type { Address } from './keys/key-hashes.ts'
import type { Peer } from './peer.ts'
import type { Pace } from './publish-pacer.ts'
import type { StatusExchange } from './status-exchange.ts'
import { type Topic, type TopicTable, withDeadline } from './topic-table.ts'
import { encodePrefix } from './topic-wire.ts'

/** What a client has learned: the members that did not list their topics, why it knows none, or that none runs. */
type Lookup = readonly Peer[] | NodosumError | 'cluster-down'

const resolved = Promise.resolve()

/** The share of `memoryBytesMax` for messages that are kept for silent members. */
const keptShare = 1 / 16

/** One call of `publish`. */
interface Publication extends Address {
  readonly topic: Topic
  readonly method: TopicMethod
  readonly payload: unknown
  /** Set once the payload is encoded. */
  payloadBytes: number
}

/** Validates and encodes each published message once, and passes messages on in call order. */
export class Publisher {
  readonly #environment: Environment
  readonly #topics: TopicTable
  readonly #exchange: StatusExchange
  readonly #feeds: Feeds
  /** Messages that wait for the discovery or for an async schema, by contract. */
  readonly #held = new KeyedQueue()
  readonly #prefixes = new PrefixCache()
  #heldBytes = 0
  /** Pending while the first publish fetches the members' topics; undefined before. */
  #discovery: Promise<void> | null | undefined
  /** Resolves when messages may go ahead of the discovery, to the subscribers that are known. */
  #witnessed: Promise<void> = resolved
  /** The messages that went ahead, for the members that have yet to list their topics. */
  #kept: (readonly [Topic, prefix: Uint8Array, EncodedPayload])[] = []
  #keptBytes = 0
  /** Pending until the subscribers know that this node publishes. It delays calls, but not their messages. */
  #announcement: Promise<void> | null = null
  /** The lookup of subscribers that a client's calls of this turn share. */
  #lookup: Promise<Lookup> | null = null
  #stopped: NodosumError | null = null
  #isClosed = false

  constructor(
    environment: Environment,
    topics: TopicTable,
    exchange: StatusExchange,
    feeds: Feeds,
  ) {
    this.#environment = environment
    this.#topics = topics
    this.#exchange = exchange
    this.#feeds = feeds
  }

  /** Whether no further message can reach the feeds. */
  get hasEnded(): boolean {
    return this.#stopped !== null && this.#held.isEmpty
  }

  /** Whether messages have gone ahead of the discovery, which is still running. */
  get keepsMessages(): boolean {
    return this.#kept.length > 0
  }

  sendKept(peer: Peer): void {
    for (const message of this.#kept) this.#feeds.sendLate(peer, ...message)
  }

  /** May throw synchronously. */
  publish(
    method: TopicMethod,
    key: unknown,
    payload: unknown,
    options: PublishOptions | undefined,
  ): Promise<void> {
    const values = parseKey('publish', method, key) as readonly string[]
    const topic = this.#topics.admit('publish', method)
    const labels = adapterMarkOf(method)?.labelsOf?.(key, payload)
    const call = { topic, method, values, labels, payload, payloadBytes: 0 }
    const { outgoing, tracing } = this.#environment
    if (outgoing === null && tracing === null) return this.#send(call, options)
    return this.#intercept(call, options)
  }

  /** Rejects new calls. Held messages are still sent. */
  stop(error: NodosumError): void {
    this.#stopped = error
  }

  close(error: NodosumError): void {
    this.stop(error)
    this.#isClosed = true
  }

  async #intercept(call: Publication, options: PublishOptions | undefined): Promise<void> {
    const { outgoing } = this.#environment
    if (outgoing === null) return await this.#sendTraced(call, options)
    const { application, name: method } = call.method
    const subject = { kind: 'publish', application, method, payload: call.payload } as const
    const mark = adapterMarkOf(call.method)
    await outgoing.run(subject, options, (changed) => this.#sendTraced(call, changed), mark)
  }

  async #sendTraced(call: Publication, options: PublishOptions | undefined): Promise<void> {
    const { tracing } = this.#environment
    if (tracing === null) return await this.#send(call, options)
    const { application, name: method } = call.method
    const correlationId = options?.correlationId
    const trace = tracing.sending({
      kind: 'message',
      application,
      method,
      correlationId,
      hasCopies: true,
      to: null,
    })
    try {
      await this.#send(call, { ...options, headers: withTrace(options?.headers, trace.headers) })
      trace.ended({ payloadBytes: call.payloadBytes }, null)
    } catch (error) {
      trace.ended({ payloadBytes: call.payloadBytes }, tracedFailure(error))
      throw error
    }
  }

  #send(call: Publication, options: PublishOptions | undefined): Promise<void> {
    if (this.#stopped !== null) throw this.#stopped
    const { codec, messageBytesMax, waits } = this.#environment
    const { topic, method } = call
    const checked = validateOutgoing(codec, method.payload, call.payload, 'payload')
    const validation = withDeadline(checked, topic, waits)
    const isValidated = 'issues' in validation
    // Until an async schema has answered, the whole payload counts against the limits.
    const payload = codec.encode(isValidated ? unwrap(method, 'payload', validation) : call.payload)
    call.payloadBytes = payload.bytes.length
    const prefix = this.#prefixOf(call, options)
    if (isTooLarge(call.payloadBytes, prefix.length, messageBytesMax)) {
      throw tooLarge(
        `the message to ${topic.label}`,
        call.payloadBytes,
        prefix.length,
        messageBytesMax,
      )
    }
    const includeSelf = options?.includeSelf !== false
    const pace = options?.pace ?? 'slowest'
    if (this.#environment.directory.client !== undefined)
      return this.#sendAsClient(call, prefix, toHeld(validation, payload))
    if (this.#discovery === undefined) this.#discover(topic)
    if (isValidated && this.#discovery === null && this.#held.isEmpty) {
      return this.#whenAnnounced(
        this.#feeds.send(topic, call, prefix, payload, includeSelf, pace) ?? resolved,
        pace,
      )
    }
    const held = toHeld(validation, payload)
    const ready = this.#whenSendable(call.payloadBytes + prefix.length)?.then(() => held) ?? held
    const send = (owned: EncodedPayload): Promise<void> | null => {
      if (this.#discovery !== null) this.#kept.push([topic, prefix, owned])
      return this.#feeds.send(topic, call, prefix, owned, includeSelf, pace)
    }
    return this.#whenAnnounced(this.#hold(call, prefix, ready, send), pace)
  }

  /** A message that cannot be kept waits for the whole discovery. */
  #whenSendable(bytes: number): Promise<void> | null {
    if (!this.#discovery) return null
    this.#keptBytes += bytes + copyOverheadBytes
    const fits = this.#keptBytes <= this.#environment.options.memoryBytesMax * keptShare
    return fits ? this.#witnessed : this.#discovery
  }

  #whenAnnounced(sent: Promise<void>, pace: Pace): Promise<void> {
    const announcement = this.#announcement
    return announcement === null || pace === 'fastest' ? sent : sent.then(() => announcement)
  }

  /** No subscriber notices the end of a client, so its call waits until each has the message. */
  async #sendAsClient(
    call: Publication,
    prefix: Uint8Array,
    validation: ValidationResult | Promise<ValidationResult>,
  ): Promise<void> {
    const { topic } = call
    const { client } = this.#environment.directory
    const lookup = this.#lookUp(topic)
    let found: Lookup = []
    let sent: Promise<readonly ConfirmedCopy[]> = Promise.resolve([])
    const ready = lookup.then((result) => {
      found = result
      return validation
    })
    await this.#hold(call, prefix, ready, (payload) => {
      if (found === 'cluster-down') return null
      if (found instanceof Error) throw found
      if (client?.problem) throw client.problem
      sent = this.#feeds.sendCopies(topic, prefix, payload)
      return null
    })
    let copies = await sent
    if (copies.some(isUnconfirmed)) {
      // A subscriber that has shut down since the lookup has missed nothing, and another lookup shows that.
      if (copies.some((copy) => isUnconfirmed(copy) && copy.hasLostSession))
        await this.#lookUp(topic)
      copies = copies.filter((copy) => !isUnconfirmed(copy) || subscribes(copy.peer, topic))
    }
    checkCopies(topic, copies, Array.isArray(found) ? found : [])
  }

  #lookUp({ handlers }: Topic): Promise<Lookup> {
    const { view, directory } = this.#environment
    const { client } = directory
    const { sendTimeoutMs } = handlers.policy.settings
    this.#lookup ??= resolved
      .then(async (): Promise<Lookup> => {
        this.#lookup = null
        if (client?.problem && (await client.isClusterDown())) return 'cluster-down'
        if (view.isStale && view.closing === null)
          await view.whenFresh(sendTimeoutMs, undefined, () => undefined)
        const silent = client?.problem ? [] : await this.#exchange.fetchAll(sendTimeoutMs)
        if (!client?.problem) return silent
        // The last member may have ended meanwhile.
        const { problem } = client
        return (await client.isClusterDown()) ? 'cluster-down' : problem
      })
      .catch((error: unknown) => error as NodosumError)
    return this.#lookup
  }

  #prefixOf({ method, values }: Publication, options: PublishOptions | undefined): Uint8Array {
    if (options?.headers === undefined && options?.correlationId === undefined)
      return this.#prefixes.get(method, values)
    const { headers, correlationId } = options
    const block = encodeHeaders({ method: method.name, headers, correlationId })
    return encodePrefix(block as Uint8Array, { parts: method.key, values })
  }

  /** A new node would otherwise publish before the subscribers have learned of it, and cause a gap. */
  #discover({ handlers }: Topic): void {
    const { sendTimeoutMs } = handlers.policy.settings
    this.#discovery =
      this.#exchange.discover(sendTimeoutMs)?.then(() => {
        this.#discovery = null
        this.#kept = []
      }) ?? null
    if (this.#discovery !== null) this.#witnessed = this.#exchange.witnessed(sendTimeoutMs)
    this.#announcement =
      this.#exchange.announced()?.then(() => {
        this.#announcement = null
      }) ?? null
  }

  async #hold(
    { method, payloadBytes }: Publication,
    prefix: Uint8Array,
    ready: ValidationResult | Promise<ValidationResult>,
    send: (payload: EncodedPayload) => Promise<void> | null,
  ): Promise<void> {
    const { memory, options } = this.#environment
    if (this.#heldBytes >= burstBytesMax(options.memoryBytesMax)) {
      throw limitReached('ERR_NODOSUM_BACKPRESSURE', 'too many publishes are waiting', memory.limit)
    }
    const bytes = payloadBytes + prefix.length + copyOverheadBytes
    this.#heldBytes += bytes
    await this.#held.run(method.application, ready, (result) => {
      this.#heldBytes -= bytes
      if (this.#isClosed) throw this.#stopped as NodosumError
      return send(unwrap(method, 'payload', result) as EncodedPayload)
    })
  }
}

/** Returns a validation whose value is a payload that can wait. That of an async schema already is. */
function toHeld(
  validation: ValidationResult | Promise<ValidationResult>,
  payload: EncodedPayload,
): ValidationResult | Promise<ValidationResult> {
  return 'issues' in validation ? { value: toOwnedPayload(payload), issues: null } : validation
}

function subscribes(peer: Peer, topic: Topic): boolean {
  return !peer.hasLeft && peer.endedMs === null && peer.topics.has(topic.id)
}

/** Logs the dropped copies of a client's message. @throws `DELIVERY_UNKNOWN`, `ACL_DENIED` */
function checkCopies(
  topic: Topic,
  copies: readonly ConfirmedCopy[],
  silent: readonly Peer[],
): void {
  for (const { peer, code } of copies) if (code !== null) topic.dropped(code, peer.nodeId)
  const unconfirmed = new Set([...silent, ...copies.filter(isUnconfirmed).map(({ peer }) => peer)])
  if (unconfirmed.size > 0) {
    const nodes = [...unconfirmed].map(({ nodeId }) => nodeId)
    const message = `${listNames(nodes)} did not confirm the message to ${topic.label}; all other subscribers have it, unless access rules denied it`
    throw new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message, { details: { nodes } })
  }
  if (copies.length === 0 || copies.some(({ code }) => code === null)) return
  const nodes = copies.map(({ peer }) => peer.nodeId)
  const message = `access rules denied the message to ${topic.label} for every subscriber (${listNames(nodes)}); allow this client to publish, and them to subscribe`
  throw new NodosumError('ERR_NODOSUM_ACL_DENIED', message, { details: { nodes } })
}

const prefixesMax = 1_024

interface CachedPrefix {
  readonly method: TopicMethod
  readonly values: readonly string[]
  readonly prefix: Uint8Array
}

/**
 * The encoded topic names and keys of recent messages without headers. Encoding them is a tenth of the cost of
 * publishing a small message (benchmark `nodosum-publish-bytes`).
 */
class PrefixCache {
  /** By the key's last part, which is usually the most specific. */
  readonly #entries = new Map<string | undefined, CachedPrefix>()

  get(method: TopicMethod, values: readonly string[]): Uint8Array {
    const last = values.at(-1)
    const known = this.#entries.get(last)
    if (known?.method === method && values.every((value, at) => value === known.values[at]))
      return known.prefix
    const block = encodeHeaders({ method: method.name }) as Uint8Array
    const prefix = encodePrefix(block, { parts: method.key, values })
    if (this.#entries.size >= prefixesMax) this.#entries.clear()
    const copies = values.map((value) => shortText(value, value.length))
    this.#entries.set(copies.at(-1), { method, values: copies, prefix })
    return prefix
  }
}
