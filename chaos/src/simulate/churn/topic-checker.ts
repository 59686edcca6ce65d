import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'

/** A topic and a key, which is partial for a subscription. */
export interface Address {
  readonly topic: string
  readonly key: Readonly<Record<string, string>>
}

export interface Publication extends Address {
  /** The position of the call in the run's log. */
  readonly id: number
  readonly atMs: number
  readonly process: SimulatedProcess
  readonly includeSelf: boolean
  outcome: 'pending' | 'accepted' | 'rejected'
}

export interface Subscriber extends Address {
  readonly name: string
  readonly process: SimulatedProcess
  /** Publications since `subscribe` resolved, without a delivery or a later gap. */
  readonly owed: Set<Publication>
  readonly received: Set<number>
  readonly firstFrom: Map<SimulatedProcess, number>
  readonly lastFrom: Map<SimulatedProcess, number>
  isResolved: boolean
  closedMs: number
}

/** Without outages, a subscription that stays open this long after a publish must receive it. */
const orderlyDeliveryMs = 10_000

/** Checks the guarantees of topics against what publishers and handlers observed. */
export class TopicChecker {
  readonly #log: RunLog
  readonly #isOrderly: boolean
  readonly #isLossless: boolean
  readonly #publications = new Map<number, Publication>()
  readonly #subscribers: Subscriber[] = []

  constructor(log: RunLog, isOrderly: boolean, isLossless: boolean) {
    this.#log = log
    this.#isOrderly = isOrderly
    this.#isLossless = isLossless
  }

  subscribing(process: SimulatedProcess, address: Address): Subscriber {
    const name = `s${this.#subscribers.length}@${process.name}`
    this.#log.record('subscribes', `${name} ${JSON.stringify(address)}`)
    const subscriber: Subscriber = {
      ...address,
      name,
      process,
      owed: new Set(),
      received: new Set(),
      firstFrom: new Map(),
      lastFrom: new Map(),
      isResolved: false,
      closedMs: Number.POSITIVE_INFINITY,
    }
    this.#subscribers.push(subscriber)
    return subscriber
  }

  subscribed(subscriber: Subscriber): void {
    this.#log.record('subscribed', subscriber.name)
    subscriber.isResolved = true
  }

  closed(subscriber: Subscriber): void {
    this.#log.record('unsubscribed', subscriber.name)
    subscriber.closedMs = this.#log.nowMs()
  }

  publishing(process: SimulatedProcess, address: Address, includeSelf: boolean): Publication {
    const id = this.#log.record('publishes', `${process.name} ${JSON.stringify(address)}`)
    const atMs = this.#log.nowMs()
    const publication: Publication = {
      ...address,
      id,
      atMs,
      process,
      includeSelf,
      outcome: 'pending',
    }
    this.#publications.set(id, publication)
    for (const { owed } of this.#audience(publication)) owed.add(publication)
    return publication
  }

  delivered(subscriber: Subscriber, id: number, from: string): void {
    if (subscriber.process.isKilled) return
    const log = this.#log
    const detail = `${subscriber.name} received ${id} from ${from}`
    log.record('deliveries', detail)
    const publication = this.#publications.get(id)
    if (
      publication?.process.id !== from ||
      publication.outcome === 'rejected' ||
      !matches(subscriber, publication)
    ) {
      return log.violated('only matching messages arrive', detail)
    }
    const { received, lastFrom, owed, closedMs } = subscriber
    const last = lastFrom.get(publication.process) ?? 0
    if (Number.isFinite(closedMs)) log.violated('a closed subscription receives nothing', detail)
    if (received.has(id)) log.violated('a message arrives once', detail)
    else if (id < last)
      log.violated("messages arrive in the publisher's order", `${detail} after ${last}`)
    received.add(id)
    if (last === 0) subscriber.firstFrom.set(publication.process, id)
    lastFrom.set(publication.process, id)
    owed.delete(publication)
  }

  gap(subscriber: Subscriber, reason: string, nodes: readonly string[]): void {
    if (subscriber.process.isKilled) return
    const detail = `${subscriber.name}: ${reason} ${nodes.join(' ')}`
    this.#log.record(`gap ${reason}`, detail)
    if (this.#isOrderly) this.#log.violated('restarts and broken connections cause no gap', detail)
    // A gap about another node is a coincidence, and would hide a missing one.
    const { owed, process } = subscriber
    for (const publication of owed) {
      // A publisher that was paused during `subscribe` may skip messages until it learns of it.
      const firstId = subscriber.firstFrom.get(publication.process) ?? Number.POSITIVE_INFINITY
      if (this.#isLossless && publication.id > firstId) continue
      if (nodes.includes(publication.process.id) || nodes.includes(process.id))
        owed.delete(publication)
    }
  }

  /** Describes a message for which a subscription has had neither a delivery nor a gap. */
  unaccounted(): string | null {
    for (const subscriber of this.#subscribers) {
      for (const publication of subscriber.owed) {
        if (this.#isDue(subscriber, publication)) return describeMissing(subscriber, publication)
      }
    }
    return null
  }

  /** Describes a missing delivery of these messages, whether or not a gap was reported. */
  undelivered(publications: readonly Publication[]): string | null {
    for (const publication of publications) {
      const missing = this.#audience(publication).find(
        ({ received }) => !received.has(publication.id),
      )
      if (missing !== undefined) return describeMissing(missing, publication)
    }
    return null
  }

  #audience(publication: Publication): Subscriber[] {
    return this.#subscribers.filter(
      (one) => one.isResolved && isOpen(one) && matches(one, publication),
    )
  }

  /** A subscription that has ended may have done so just before its message or gap. */
  #isDue(subscriber: Subscriber, { id, atMs, process, outcome }: Publication): boolean {
    if (outcome !== 'accepted') return false
    if (isOpen(subscriber)) return true
    const isSkipped = id < (subscriber.lastFrom.get(process) ?? 0)
    return this.#isOrderly && (isSkipped || endedMs(subscriber) - atMs > orderlyDeliveryMs)
  }
}

function endedMs({ closedMs, process }: Subscriber): number {
  return Math.min(closedMs, process.endedMs)
}

function isOpen(subscriber: Subscriber): boolean {
  return !Number.isFinite(endedMs(subscriber))
}

function matches({ topic, key, process }: Subscriber, publication: Publication): boolean {
  if (topic !== publication.topic) return false
  if (process === publication.process && !publication.includeSelf) return false
  return Object.entries(key).every(([part, value]) => publication.key[part] === value)
}

function describeMissing({ name }: Subscriber, { id, process, atMs }: Publication): string {
  return `${name} lacks ${id}, which ${process.name} published at ${Math.round(atMs)} ms`
}
