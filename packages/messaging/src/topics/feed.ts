import { NodosumError, type TimerHandle } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { BroadcastQueue } from '../broadcast/broadcast-queue.ts'
import type { LaneLinks } from '../links/peer-links.ts'
import type { BroadcastBudget } from '../overload/broadcast-budget.ts'
import { PeerLane } from '../send/peer-lane.ts'
import { encodeHeaders } from '../wire/envelope.ts'
import type { TopicDependencies } from './dependencies.ts'
import { copySettings, type FeedBudget, FeedQueue, toNotice, toStubs } from './feed-queue.ts'
import type { KeptMessages } from './keys/kept-messages.ts'
import { StubSender } from './keys/stub-sender.ts'
import type { Peer } from './peer.ts'
import type { Topic } from './topic-table.ts'
import { encodePrefix } from './topic-wire.ts'

/** Callers stop waiting for a subscriber after this long without progress, as in a broadcast. */
const patienceMs = 1_000

/** Denials are reported in batches, so that the subscriber cannot count the messages that it may not read. */
const denialDelayMs = 1_000

export interface FeedDependencies extends TopicDependencies {
  readonly budget: FeedBudget
  /** The memory of the messages that a client has queued. */
  readonly confirmedBudget: BroadcastBudget
  readonly kept: KeptMessages
  /** Called when a caller that waits for a feed may be able to continue. */
  readonly changed: () => void
}

/** The messages of one contract to one subscribing process. A gap notice follows each drop. */
export class Feed {
  readonly peer: Peer
  readonly lane: PeerLane
  readonly queue: FeedQueue
  /** Sends what needs a confirmation: a client's messages, and gap notices that must outlive a session. */
  readonly confirmed: BroadcastQueue
  readonly stubs: StubSender
  readonly #contract: Topic['handlers']
  readonly #deps: FeedDependencies
  readonly #denied = new Set<string>()
  #denialTimer: TimerHandle | null = null
  #closed: NodosumError | null = null

  constructor(peer: Peer, contract: Topic['handlers'], deps: FeedDependencies) {
    const { environment, channel } = deps
    const { application, traffic } = channel.handlers
    const { scheduler, waits, idleWatch, memory } = environment
    this.peer = peer
    this.#contract = contract
    this.#deps = deps
    const links = this.#processLinks()
    const identity = {
      application,
      name: contract.application,
      class: 'interactive',
      counters: traffic.messages,
      importance: 'control',
    } as const
    const lane = new PeerLane(peer.nodeId, identity, links, environment)
    const directory = { isPresent: () => this.#closed === null, bootId: () => peer.bootId }
    const queueDeps = {
      scheduler,
      waits,
      idleWatch,
      memory,
      directory,
      broadcasts: deps.confirmedBudget,
    }
    this.lane = lane
    this.confirmed = new BroadcastQueue(lane, channel.handlers, links, queueDeps, () =>
      scheduler.nowMs(),
    )
    this.queue = new FeedQueue(lane, deps.budget, scheduler, {
      isHeld: () => peer.isAwaitingTurn && this.#closed === null,
      changed: deps.changed,
      refused: () => this.confirmed.skipped(scheduler.nowMs()),
    })
    this.stubs = new StubSender(deps.kept, scheduler, {
      send: (batch, onDropped) => this.#sendStubs(batch, onDropped),
      mayRead: ({ topic }) => topic.authorize(environment.access, 'subscribe', peer) === null,
      fetched: () => this.countSent(),
    })
    lane.topicListener = this.stubs
  }

  /** Whether the subscriber made progress at the last check. */
  get isReading(): boolean {
    return this.peer.state === 'present' && this.queue.silentMs === 0
  }

  /** Whether the subscriber is far behind, but making progress. */
  get needsTime(): boolean {
    const { bytes, silentMs } = this.queue
    return this.#deps.budget.isHigh(bytes) && silentMs < patienceMs && !this.isStalled
  }

  /** Whether the subscriber may never read its queue, which therefore gets less memory. */
  get isStalled(): boolean {
    const { sendTimeoutMs } = this.#contract.policy.settings
    return this.peer.state !== 'present' || this.queue.silentMs >= sendTimeoutMs
  }

  get isFull(): boolean {
    return this.#deps.budget.isFull(this.queue.bytes, this.isStalled)
  }

  /** Whether the subscriber has confirmed every message, or a notice in its place. */
  get isSettled(): boolean {
    if (this.stubs.hasWaiting) return false
    return this.#denied.size === 0 && this.queue.bytes === 0 && this.confirmed.isSettled
  }

  /** Writes a message directly to the session's buffer. Returns false if it must be queued instead. */
  offer(payload: EncodedPayload, prefix: Uint8Array): boolean {
    if (this.queue.bytes > 0 || this.peer.isAwaitingTurn) return false
    return this.lane.offerCopy(payload, prefix, copySettings.marks)
  }

  /** Counts a message that the subscriber gets in full. A stub or notice is no message. */
  countSent(): void {
    const { peers } = this.#deps.environment
    peers?.countMessage(this.peer.nodeId, this.#contract.application, 'messagesSent')
  }

  /** Records that access rules withheld a message of this topic. */
  deny(topic: string): void {
    this.#denied.add(topic)
    this.#denialTimer ??= this.#deps.environment.scheduler.after(denialDelayMs, () =>
      this.#reportDenials(),
    )
  }

  /** @param error set if this node closes, and not the subscription */
  close(error?: NodosumError): void {
    this.#closed =
      error ??
      new NodosumError('ERR_NODOSUM_NOT_CONNECTED', `${this.peer.nodeId} no longer subscribes`)
    this.#denialTimer?.cancel()
    this.stubs.close()
    this.lane.close(this.#closed)
    // The closed lane rejects what was held, which frees its memory.
    this.queue.resume()
  }

  #sendStubs(batch: Uint8Array, onDropped: () => void): void {
    const stubs = toStubs(batch)
    const { payload, prefix, settings } = stubs
    if (this.queue.bytes === 0 && this.lane.offerCopy(payload, prefix, settings.marks)) return
    if (!this.isFull) return this.queue.add({ ...stubs, onDropped })
    this.queue.addGap()
    onDropped()
  }

  #reportDenials(): void {
    this.#denialTimer = null
    for (const method of this.#denied) {
      if (this.isFull) this.queue.addGap()
      else this.queue.add(toNotice(encodePrefix(encodeHeaders({ method }) as Uint8Array, 'denied')))
    }
    this.#denied.clear()
  }

  /**
   * Binds the lane to the process that subscribed and was authorized. Gossip may not list it yet, and a
   * successor with the same id must not get its messages.
   */
  #processLinks(): LaneLinks {
    const { links } = this.#deps
    const { bootId } = this.peer
    return {
      get: (nodeId) => {
        const link = links.get(nodeId)
        return link?.session.peerBootId === bootId ? link : null
      },
      open: async (nodeId) => {
        const link = await links.open(nodeId)
        if (link.session.peerBootId === bootId) return link
        throw new NodosumError('ERR_NODOSUM_CONNECTION_LOST', `${nodeId} has restarted`)
      },
      problem: () => this.#closed,
      reportDropped: () => undefined,
    }
  }
}
