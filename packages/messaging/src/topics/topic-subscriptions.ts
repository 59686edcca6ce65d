import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import { type ValidationResult, validate } from '../base/standard-schema.ts'
import type { TopicMethod } from '../contracts/method.ts'
import type { LossReason } from '../contracts/topic-calls.ts'
import type { Environment } from '../environment/environment.ts'
import type { TopicDrain } from '../environment/topic-drain.ts'
import { adapterMarkOf } from '../middleware/adapter-mark.ts'
import type { BroadcastBudget } from '../overload/broadcast-budget.ts'
import { GapMerger } from './gap-merger.ts'
import { type CachedKey, KeyCache, KeyIndex } from './key-index.ts'
import { type Interest, Labels } from './keys/interest.ts'
import type { BaseSubscription, Delivery, SubscriptionOwner } from './subscription.ts'
import { type Caller, type Topic, withDeadline } from './topic-table.ts'
import type { WireKey } from './topic-wire.ts'

/** Longer lists are not cached, because each key would hold its own copy of the wildcard subscriptions. */
const cachedMatchesMax = 16

const dropCodes = {
  denied: 'ERR_NODOSUM_ACL_DENIED',
  invalid: 'ERR_NODOSUM_PAYLOAD_INVALID',
  missed: 'ERR_NODOSUM_BACKPRESSURE',
} as const

/** A message as it arrives. Its payload is decoded only if a subscription matches. */
export interface Arrival
  extends Pick<Delivery, 'origin' | 'sequence' | 'envelope' | 'lane' | 'epoch'> {
  readonly caller: Caller
  readonly key: CachedKey<readonly Group[]>
  readonly bytes: Uint8Array
  readonly cbor: boolean
}

/** The subscriptions of one definition that a message concerns. */
interface Group {
  readonly method: TopicMethod
  /** Null if the publisher's contract lacks a part. */
  readonly key: Delivery['key'] | null
  readonly matches: readonly BaseSubscription[]
}

/** This node's subscriptions to one topic. */
export class TopicSubscriptions implements SubscriptionOwner {
  readonly topic: Topic
  readonly environment: Environment
  readonly budget: BroadcastBudget
  /** Shared by the topics of its contract. */
  readonly interest: Interest
  /** Recent keys with their matches. */
  readonly keys: KeyCache<readonly Group[]> = new KeyCache()
  /** When the first `subscribe` resolved. Nothing is promised for earlier messages. */
  readyMs: number | null = null
  isClosed = false
  /** By definition, because two modules may declare the same topic with different schemas. */
  readonly #indexes = new Map<TopicMethod, KeyIndex<BaseSubscription>>()
  /** Those of the subscriptions that an adapter has narrowed. */
  readonly #labels = new Map<BaseSubscription, Labels>()
  readonly #gaps: GapMerger
  readonly #drain: TopicDrain
  readonly #removed: () => void

  constructor(
    topic: Topic,
    environment: Environment,
    budget: BroadcastBudget,
    interest: Interest,
    drain: TopicDrain,
    removed: () => void,
  ) {
    this.topic = topic
    this.environment = environment
    this.budget = budget
    this.interest = interest
    this.#gaps = new GapMerger(topic, environment)
    this.#drain = drain
    this.#removed = removed
  }

  add(subscription: BaseSubscription): void {
    const index = this.#indexes.getOrInsertComputed(subscription.method, () => new KeyIndex())
    index.add(subscription)
    this.keys.clear()
    this.topic.stats.subscriptions += 1
    const narrow = adapterMarkOf(subscription.method)?.narrow
    if (narrow === undefined) return this.interest.add(this.#hashOf(subscription))
    const labels = new Labels(this.interest, this.topic.id)
    this.#labels.set(subscription, labels)
    narrow(labels)
  }

  remove(subscription: BaseSubscription): void {
    const index = this.#indexes.get(subscription.method)
    index?.delete(subscription)
    this.keys.clear()
    if (index?.isEmpty) this.#indexes.delete(subscription.method)
    this.topic.stats.subscriptions -= 1
    this.#labels.get(subscription)?.close()
    if (!this.#labels.delete(subscription)) this.interest.keys.delete(this.#hashOf(subscription))
    this.#removed()
  }

  /** Returns a promise if a schema is async or a subscription needs time. The lane's next message must wait for it. */
  receive(arrival: Arrival): Promise<unknown> | null {
    // Match first: a handler may close its subscription and open another, which must not get this message.
    const groups = arrival.key.derived ?? this.#match(arrival.key.key)
    if (
      arrival.key.derived === null &&
      groups.every(({ matches }) => matches.length <= cachedMatchesMax)
    )
      arrival.key.derived = groups
    if (groups.length === 0) return null
    this.topic.stats.received += 1
    const isDenied =
      this.topic.authorize(this.environment.access, 'publish', arrival.caller) !== null
    let pending: Promise<unknown> | null = null
    for (const { method, key, matches } of groups) {
      if (isDenied || key === null) {
        this.#drop(isDenied ? 'denied' : 'invalid', arrival, matches)
        continue
      }
      // A view in a backlog would keep the whole network chunk alive, which no limit counts.
      const isBehind = matches.some((subscription) => subscription.isBehind)
      const bytes = isBehind
        ? toOwnedPayload({ bytes: arrival.bytes, cbor: false }).bytes
        : arrival.bytes
      const validation = this.#validate(method, bytes, arrival.cbor)
      const wait =
        'issues' in validation
          ? this.#deliver(validation, key, arrival, matches)
          : validation.then((result) => this.#deliver(result, key, arrival, matches))
      if (wait !== null) pending = Promise.all([pending, wait])
    }
    return pending
  }

  report(reason: LossReason, node: string): void {
    if (this.readyMs !== null) this.#gaps.add(reason, node, this.all())
  }

  close(): void {
    this.isClosed = true
    this.#gaps.close()
    const all = this.all()
    const count = all.reduce((sum, subscription) => sum + subscription.abandoned(this.#drain), 0)
    if (count > 0) this.topic.reportDropped('ERR_NODOSUM_SHUT_DOWN', this.environment.self, count)
    for (const subscription of all) subscription.close()
  }

  all(): BaseSubscription[] {
    return [...this.#indexes.values()].flatMap((index) => index.all())
  }

  #hashOf({ method, pattern }: BaseSubscription): number {
    return this.interest.hashOf(this.topic.id, method.key, pattern)
  }

  #match(published: WireKey): readonly Group[] {
    let groups: readonly Group[] = []
    for (const [method, index] of this.#indexes) {
      const values = valuesOf(method.key, published)
      const matches = values === null ? index.all() : index.match(values)
      if (matches.length === 0) continue
      const group = { method, key: values && keyOf(method.key, values), matches }
      groups = groups.length === 0 ? [group] : [...groups, group]
    }
    return groups
  }

  #validate(
    method: TopicMethod,
    bytes: Uint8Array,
    cbor: boolean,
  ): ValidationResult | Promise<ValidationResult> {
    const { codec, waits } = this.environment
    try {
      const payload = cbor ? codec.decode(bytes, true) : bytes
      return withDeadline(validate(method.payload, payload, 'payload'), this.topic, waits)
    } catch {
      return { value: undefined, issues: ['the payload could not be decoded'] }
    }
  }

  #deliver(
    result: ValidationResult,
    key: Delivery['key'],
    arrival: Arrival,
    matches: readonly BaseSubscription[],
  ): Promise<unknown> | null {
    if (result.issues !== null) {
      this.#drop('invalid', arrival, matches)
      return null
    }
    const { origin, sequence, envelope, lane, epoch, bytes } = arrival
    const delivery = {
      payload: result.value,
      isShared: matches.length > 1,
      key,
      origin,
      sequence,
      envelope,
      lane,
      epoch,
      bytes: bytes.length,
      copies: 0,
    }
    let pending: Promise<unknown> | null = null
    for (const subscription of matches) {
      if (subscription.isClosed || this.#drain.hasStopped(subscription, epoch)) continue
      if (subscription.isFull) {
        this.topic.losses.dropped(subscription, this.environment.scheduler.nowMs())
        this.#drop('missed', arrival, [subscription])
      } else {
        subscription.deliver(delivery)
        this.#drain.delivered(subscription, epoch)
      }
      const room = subscription.whenRoom()
      if (room !== null) pending = Promise.all([pending, room])
    }
    return pending
  }

  #drop(
    reason: keyof typeof dropCodes,
    { caller }: Arrival,
    subscriptions: readonly BaseSubscription[],
  ): void {
    this.topic.dropped(dropCodes[reason], caller.nodeId)
    this.#gaps.add(reason, caller.nodeId, subscriptions)
  }
}

function keyOf(parts: readonly string[], values: readonly string[]): Delivery['key'] {
  const key: Record<string, string> = {}
  for (let index = 0; index < parts.length; index++)
    key[parts[index] as string] = values[index] as string
  return Object.freeze(key)
}

/** Orders a published key by this node's parts. Returns null if the publisher's contract lacks one. */
function valuesOf(parts: readonly string[], key: WireKey): readonly string[] | null {
  if (parts.every((part, index) => part === key.parts[index])) return key.values
  const values: string[] = []
  for (const part of parts) {
    const value = key.values[key.parts.indexOf(part)]
    if (value === undefined) return null
    values.push(value)
  }
  return values
}
