import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { currentHandler, topicHandler } from '../base/current-handler.ts'
import type { Directory, Session } from '../ports.ts'
import type { DrainStage } from '../wire/drain-frames.ts'

/** How long a handover waits for the peers to confirm this node's data after a pause. They first have to reconnect. */
export const confirmationMs = 2_000

/** How far this node and its peers have drained, and which of them take calls when no member is ready. */
export class DrainState {
  stage: DrainStage = 'serving'
  /** The deadline of this node's drain. */
  untilMs: number = Number.NEGATIVE_INFINITY
  /** When half of the drain's time will have passed. */
  halfwayMs: number = Number.NEGATIVE_INFINITY
  /** False for a drain without membership, in which senders keep choosing this node. */
  isAnnounced = false
  /**
   * Set while the calls of every running handler are tracked. Other calls of the program are then new work, which
   * would otherwise keep the drain going for ever.
   */
  isNestedOnly = false
  /** The number of messages that this node has refused for its drain, and that cannot go to another node. */
  refused = 0
  /** The contexts of the topic handlers that have called `drain()` or `close()`, and are not waited for. */
  readonly callers: WeakSet<object> = new WeakSet()
  readonly #directory: Directory
  /** The members that have announced a drain on their session, with their boot ids. Bounded by the member list. */
  readonly #peers = new Map<NodeId, { readonly bootId: string; readonly stage: DrainStage }>()
  /** State per key detects a change of owners by the identity of the list. */
  #finishing = new WeakMap<readonly NodeId[], readonly NodeId[]>()

  constructor(directory: Directory) {
    this.#directory = directory
  }

  enter(stage: DrainStage): void {
    this.stage = stage
    this.#finishing = new WeakMap()
  }

  /** Whether a call that is made now belongs to the work that this node's drain is finishing. */
  get isFollowUp(): boolean {
    if (this.stage !== 'finishing' || !this.isAnnounced) return false
    return !this.isNestedOnly || currentHandler() !== null || topicHandler.getStore() !== undefined
  }

  /** Records what a peer has announced. Returns whether that is news. */
  peerEntered({ peer, peerBootId: bootId }: Session, stage: DrainStage): boolean {
    const directory = this.#directory
    const isMember = peer !== directory.self && directory.bootId?.(peer) === bootId
    if (!isMember || this.stageOf(peer) === stage) return false
    if (stage === 'serving') this.#peers.delete(peer)
    else this.#peers.set(peer, { bootId, stage })
    this.#finishing = new WeakMap()
    directory.excludeDraining?.(
      (node) => node !== directory.self && this.stageOf(node) !== 'serving',
    )
    return true
  }

  forget(peer: NodeId): void {
    this.#peers.delete(peer)
  }

  stageOf(node: NodeId): DrainStage {
    if (node === this.#directory.self) return this.stage
    const known = this.#peers.get(node)
    return known !== undefined && known.bootId === this.#directory.bootId?.(node)
      ? known.stage
      : 'serving'
  }

  /** The members that run the application, including those whose drain is not over. */
  working(application: ApplicationId): readonly NodeId[] {
    const members = this.#directory.members?.(application) ?? []
    return this.#finishing.getOrInsertComputed(members, () =>
      members.filter((node) => this.stageOf(node) !== 'done'),
    )
  }

  /** The nodes that own the application's keys. When all drain together, they keep them until they are done. */
  owners(application: ApplicationId): readonly NodeId[] {
    const ready = this.#directory.candidates(application)
    return ready.length > 0 || this.stage === 'serving' ? ready : this.working(application)
  }
}
