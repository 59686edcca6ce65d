import type { NodeId, Scheduler, TimerHandle } from '@nodosum/kernel'
import { BoundedMap, ErrorCounts, type TableSizes } from '@nodosum/kernel/internal'

const peersMax = 128
const applicationsPerPeerMax = 16
/** The name under which further peers or applications are summed. Their names have no parentheses. */
const others = '(other)'
const checkIntervalMs = 60_000
/** The counters outlive their peer by at least five minutes, so that a scrape sees its last drops. */
const absentChecksMax = 6

/** The traffic with one peer, over all applications. Each attempt of a call counts, and each copy of a topic message. */
export interface PeerTrafficSnapshot {
  readonly messagesSent: number
  readonly messagesReceived: number
  /** Undelivered messages by error code, including broadcasts that could not be sent. Excludes topics. */
  readonly messagesDropped: Readonly<Record<string, number>>
  /** Includes streaming calls, as does `requestsReceived`. */
  readonly requestsSent: number
  readonly requestsReceived: number
  /** The messages by application. After the first 16, further applications are summed as `(other)`. */
  readonly applications: Readonly<
    Record<string, { readonly messagesSent: number; readonly messagesReceived: number }>
  >
}

type MessageCounter = 'messagesSent' | 'messagesReceived'
type Counter = MessageCounter | 'requestsSent' | 'requestsReceived'

interface Entry {
  readonly counts: Record<Counter, number>
  readonly applications: Map<string, Record<MessageCounter, number>>
  readonly dropped: ErrorCounts
  absentChecks: number
}

/** Counts messages and requests by peer. It forgets departed peers, because generated names never return. */
export class PeerTraffic {
  readonly #entries = new BoundedMap<NodeId, Entry>(peersMax)
  readonly #scheduler: Scheduler
  readonly #isPresent: (peer: NodeId) => boolean
  #others: Entry | null = null
  #timer: TimerHandle

  constructor(scheduler: Scheduler, isPresent: (peer: NodeId) => boolean) {
    this.#scheduler = scheduler
    this.#isPresent = isPresent
    this.#timer = scheduler.after(checkIntervalMs, this.#forgetAbsent)
  }

  count(peer: NodeId, counter: Counter): void {
    this.#entryOf(peer).counts[counter] += 1
  }

  countMessage(peer: NodeId, application: string, counter: MessageCounter): void {
    const { counts, applications } = this.#entryOf(peer)
    counts[counter] += 1
    const isNamed = applications.size < applicationsPerPeerMax || applications.has(application)
    const name = isNamed ? application : others
    const own = applications.get(name) ?? { messagesSent: 0, messagesReceived: 0 }
    own[counter] += 1
    applications.set(name, own)
  }

  countDropped(peer: NodeId, error: unknown): void {
    this.#entryOf(peer).dropped.add(error)
  }

  snapshot(): Record<string, PeerTrafficSnapshot> {
    const entries: [string, Entry][] = [...this.#entries.entries()]
    if (this.#others !== null) entries.push([others, this.#others])
    return Object.fromEntries(
      entries.map(([peer, { counts, applications, dropped }]) => [
        peer,
        {
          ...counts,
          messagesDropped: dropped.snapshot(),
          applications: Object.fromEntries(
            [...applications].map(([name, own]) => [name, { ...own }]),
          ),
        },
      ]),
    )
  }

  countTables(tables: TableSizes): void {
    tables.add('peer_counters', this.#entries)
  }

  close(): void {
    this.#timer.cancel()
  }

  #entryOf(peer: NodeId): Entry {
    const known = this.#entries.get(peer)
    if (known !== undefined) {
      known.absentChecks = 0
      return known
    }
    // Evicting a peer instead would reset counters that are still in use.
    if (this.#entries.isFull) {
      this.#others ??= newEntry()
      return this.#others
    }
    const entry = newEntry()
    this.#entries.set(peer, entry)
    return entry
  }

  readonly #forgetAbsent = (): void => {
    for (const [peer, entry] of this.#entries.entries()) {
      entry.absentChecks = this.#isPresent(peer) ? 0 : entry.absentChecks + 1
      if (entry.absentChecks >= absentChecksMax) this.#entries.delete(peer)
    }
    this.#timer = this.#scheduler.after(checkIntervalMs, this.#forgetAbsent)
  }
}

function newEntry(): Entry {
  return {
    counts: { messagesSent: 0, messagesReceived: 0, requestsSent: 0, requestsReceived: 0 },
    applications: new Map(),
    dropped: new ErrorCounts(),
    absentChecks: 0,
  }
}
