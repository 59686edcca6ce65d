import { NodosumError, type TimerHandle } from '@nodosum/kernel'
import { queuedCopyMs } from '../broadcast/broadcast.ts'
import { BroadcastQueue } from '../broadcast/broadcast-queue.ts'
import type { LaneLinks } from '../links/peer-links.ts'
import type { BroadcastBudget } from '../overload/broadcast-budget.ts'
import { PeerLane, type SendSettings } from '../send/peer-lane.ts'
import { encodeHeaders, envelopeBit } from '../wire/envelope.ts'
import type { TopicDependencies } from './dependencies.ts'
import type { Peer } from './peer.ts'
import { encodePrefix } from './topic-wire.ts'

export const copySettings: SendSettings = {
  confirm: 'accepted',
  timeoutMs: queuedCopyMs,
  signal: undefined,
  marks: envelopeBit.broadcast,
  isDurable: false,
}

/** Denials are reported in batches, so that the subscriber cannot count the messages that it may not read. */
const denialDelayMs = 1_000

/** The messages of one contract to one subscribing process. Its queue follows each drop with a gap notice. */
export class Feed {
  readonly peer: Peer
  readonly queue: BroadcastQueue
  readonly #deps: TopicDependencies
  readonly #denied = new Set<string>()
  #denialTimer: TimerHandle | null = null
  #closed: NodosumError | null = null

  constructor(peer: Peer, contract: string, budget: BroadcastBudget, deps: TopicDependencies) {
    const { environment, channel } = deps
    const { application, traffic } = channel.handlers
    const { scheduler, waits, memory } = environment
    this.peer = peer
    this.#deps = deps
    const links = this.#processLinks()
    const identity = {
      application,
      name: contract,
      class: 'interactive',
      counters: traffic.messages,
      importance: 'control',
    } as const
    const lane = new PeerLane(peer.nodeId, identity, links, environment)
    const directory = { isPresent: () => this.#closed === null, bootId: () => peer.bootId }
    const queueDeps = { scheduler, waits, memory, directory, broadcasts: budget }
    this.queue = new BroadcastQueue(lane, channel.handlers, links, queueDeps, () =>
      scheduler.nowMs(),
    )
  }

  /** Whether the subscriber has confirmed every message, or a notice in its place. */
  get isSettled(): boolean {
    return this.#denied.size === 0 && this.queue.isSettled
  }

  /** Records that access rules withheld a message of this topic. */
  deny(topic: string): void {
    this.#denied.add(topic)
    this.#denialTimer ??= this.#deps.environment.scheduler.after(denialDelayMs, () =>
      this.#reportDenials(),
    )
  }

  close(): void {
    this.#closed = new NodosumError(
      'ERR_NODOSUM_NOT_CONNECTED',
      `${this.peer.nodeId} no longer subscribes`,
    )
    this.#denialTimer?.cancel()
    this.queue.lane.close(this.#closed)
  }

  #reportDenials(): void {
    this.#denialTimer = null
    const payload = { bytes: new Uint8Array(), cbor: false }
    for (const method of this.#denied) {
      const headers = encodePrefix(encodeHeaders({ method }) as Uint8Array, 'denied')
      this.queue.enqueue({
        payload,
        headers,
        shared: { bytes: headers.length, copies: 0 },
        settings: copySettings,
      })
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
