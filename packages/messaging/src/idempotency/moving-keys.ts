import type { ControlChannel, NodeId } from '@nodosum/kernel'
import type {
  DrainStep,
  Guest,
  GuestReport,
  GuestWork,
  IdleWatch,
  LeaveStep,
  MemberNews,
} from '@nodosum/kernel/internal'
import type { NodeContext } from '../base/node-context.ts'
import type { Waits } from '../base/waits.ts'
import type { Membership } from '../ports.ts'
import type { DrainStage } from '../wire/drain-frames.ts'
import type { IdempotencyCache } from './idempotency-cache.ts'
import { KeyCopies } from './key-copies.ts'
import { KeyLookups } from './key-lookups.ts'
import { KeyOwners } from './key-owners.ts'

export interface KeyCluster {
  readonly membership: Pick<Membership, 'onAway' | 'counters'>
  /** Marks this node as draining, in gossip and in the directory. */
  announceDrain(): void
}

interface MovingKeysDependencies extends NodeContext {
  readonly waits: Waits
  readonly idleWatch: IdleWatch
  readonly drain: { readonly stage: DrainStage }
  readonly own: IdempotencyCache
  readonly channel: ControlChannel
  readonly cluster: KeyCluster
}

/** Makes idempotency keys follow their owners when members join, drain and return. See decision 0047. */
export class MovingKeys implements Guest {
  readonly inFlight = 0
  readonly owners: KeyOwners
  readonly copies: KeyCopies
  readonly lookups: KeyLookups
  readonly #deps: MovingKeysDependencies
  /** The boot ids of the members that have departed, but are still listed. */
  readonly #departed = new Map<NodeId, string>()

  constructor(deps: MovingKeysDependencies) {
    const { membership } = deps.cluster
    const owners = new KeyOwners({ ...deps, refutations: () => membership.counters.refutations })
    const copies = new KeyCopies({ ...deps, owners })
    this.#deps = deps
    this.owners = owners
    this.copies = copies
    this.lookups = new KeyLookups({ ...deps, owners, copies })
    deps.channel.onRequest((payload, { from }) => copies.handle(payload, from as NodeId))
    membership.onAway(() => owners.unsettle())
  }

  /** Copies do not hold up the calls' part of a drain, whose end may create more of them. */
  has(work: GuestWork): boolean {
    return work === 'handover' && this.#deps.drain.stage === 'done' && this.copies.review()
  }

  memberChanged(news: MemberNews): void {
    if (news.kind === 'ready' || news.kind === 'draining') this.#memberSeen(news.node)
    else if (news.kind === 'gone') this.#memberGone(news.node)
    else if (news.kind === 'joined' || news.kind === 'applications') this.owners.unsettle()
  }

  drain(step: DrainStep): void {
    if (step === 'announced') this.copies.review()
    else if (step === 'undone') this.owners.unsettle()
  }

  watchDrain(): () => Partial<GuestReport> {
    return () => ({ isComplete: !this.copies.review() })
  }

  /** Gives this node's keys to their next owners. */
  async leave({ name }: LeaveStep): Promise<void> {
    if (name !== 'handOver') return
    if (this.copies.hasHeirs()) {
      this.#deps.cluster.announceDrain()
      await this.copies.handOver()
    }
    // A copy that arrived now would be lost.
    this.close()
  }

  close(): void {
    this.copies.close()
  }

  #memberSeen(node: NodeId): void {
    // A member that has left still reports the end of its drain on its sessions.
    if (this.#deps.directory.isPresent(node)) {
      // Behind a partition, it has served this node's keys too.
      if (this.#departed.get(node) === this.owners.bootOf(node)) this.owners.unsettle()
      this.#departed.delete(node)
    }
    this.copies.review()
  }

  #memberGone(node: NodeId): void {
    this.#departed.set(node, this.owners.bootOf(node))
    for (const other of this.#departed.keys())
      if (this.#deps.directory.bootId?.(other) === undefined) this.#departed.delete(other)
    this.copies.review()
  }
}
