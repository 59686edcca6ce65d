import type { ApplicationId, ControlChannel, NodeId, NodosumError } from '@nodosum/kernel'
import { stateChannelOf } from '../routing/state-port.ts'
import type { Borrow, Lend, Piece, Prepare, Pull } from './messages.ts'
import type { StateHost } from './types.ts'

/** One process of a member. */
export type Peer = readonly [node: NodeId, boot: string]

/** The members that have an application's state. They announce its channel in gossip. */
export class Peers {
  readonly channelId: ApplicationId
  readonly channel: ControlChannel
  readonly #host: StateHost
  readonly #requests = new Map<AbortController, Peer>()

  constructor(host: StateHost) {
    this.#host = host
    this.channelId = stateChannelOf(host.application)
    this.channel = host.channel(this.channelId)
  }

  /** The nodes among which `ownerOf` chooses. Some may run a version without this state. */
  get candidates(): readonly NodeId[] {
    return this.#host.environment.drain.owners(this.#host.application)
  }

  /** The nodes that may hold entries, including draining ones and this one. */
  get holders(): readonly NodeId[] {
    return this.#host.environment.directory.members?.(this.channelId) ?? []
  }

  /** Returns the processes of the given nodes, except for this one. */
  others(nodes: readonly NodeId[] = this.holders): Peer[] {
    const { self } = this.#host.environment
    return nodes.filter((node) => node !== self).map((node) => this.processOf(node))
  }

  processOf(node: NodeId): Peer {
    return [node, this.#host.environment.directory.bootId?.(node) ?? '']
  }

  /** Returns an error if the access rules do not let the node run the application. */
  denial(node: NodeId): NodosumError | null {
    const { application, environment } = this.#host
    return environment.directory.servers?.denial(application, node) ?? null
  }

  isKnown([node, boot]: Peer): boolean {
    return this.#host.environment.directory.bootId?.(node) === boot
  }

  isAlive(node: NodeId): boolean {
    return this.#host.membership
      .members()
      .some((one) => one.nodeId === node && one.state === 'alive')
  }

  /** Whether the member has failed, left or been excluded. */
  isAbsent(node: NodeId): boolean {
    const { directory } = this.#host.environment
    return !directory.isPresent(node) || directory.absence?.(node) != null
  }

  async request(
    peer: Peer,
    message: Prepare | Pull | Piece | Borrow | Lend,
    timeoutMs: number,
  ): Promise<unknown> {
    const abort = new AbortController()
    this.#requests.set(abort, peer)
    try {
      return await this.channel.request(peer[0], message, { timeoutMs, signal: abort.signal })
    } finally {
      this.#requests.delete(abort)
    }
  }

  /** Stops waiting for processes that are no longer members. */
  cancelAbsent(): void {
    for (const [abort, peer] of this.#requests) {
      if (!this.isKnown(peer) || this.isAbsent(peer[0])) abort.abort()
    }
  }
}

export function isSameView(one: readonly string[], other: readonly string[]): boolean {
  if (one.length !== other.length) return false
  // The directory sorts its lists.
  return one.every((node, at) => node === other[at] || other.includes(node))
}
