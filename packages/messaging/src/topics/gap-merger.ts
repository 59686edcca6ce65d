import type { TimerHandle } from '@nodosum/kernel'
import type { Gap, LossReason } from '../contracts/topic-calls.ts'
import type { Environment } from '../environment/environment.ts'
import type { BaseSubscription } from './subscription.ts'
import type { Topic } from './topic-table.ts'

export const mergeMs = 1_000

/** Reports a topic's first gap in the next turn, and later ones once a second. No gap is discarded. */
export class GapMerger {
  readonly #topic: Topic
  readonly #deps: Pick<Environment, 'logger' | 'scheduler'>
  #pending = new Map<BaseSubscription, Gap>()
  readonly #nodesByReason = new Map<LossReason, Set<string>>()
  #timer: TimerHandle | null = null

  constructor(topic: Topic, deps: Pick<Environment, 'logger' | 'scheduler'>) {
    this.#topic = topic
    this.#deps = deps
  }

  add(reason: LossReason, node: string, subscriptions: readonly BaseSubscription[]): void {
    if (subscriptions.length === 0) return
    const gap: Gap = { reason, nodes: [node] }
    // Subscriptions with the same history share one object.
    const merged = new Map<Gap | undefined, Gap>([[undefined, gap]])
    for (const subscription of subscriptions) {
      subscription.interrupt(gap)
      if (subscription.isClosed) continue
      const earlier = this.#pending.get(subscription)
      if (!merged.has(earlier))
        merged.set(earlier, { reason, nodes: [...new Set(earlier?.nodes).add(node)] })
      this.#pending.set(subscription, merged.get(earlier) as Gap)
    }
    const nodes = this.#nodesByReason.getOrInsert(reason, new Set())
    if (nodes.size === 0) this.#topic.gaps[reason] += 1
    nodes.add(node)
    this.#timer ??= this.#deps.scheduler.immediate(this.#tick)
  }

  /** Reports the pending gaps now. */
  close(): void {
    this.#timer?.cancel()
    this.#flush()
  }

  readonly #tick = (): void => {
    this.#timer =
      this.#nodesByReason.size === 0 ? null : this.#deps.scheduler.after(mergeMs, this.#tick)
    this.#flush()
  }

  #flush(): void {
    const topic = this.#topic
    const { logger, scheduler } = this.#deps
    for (const [reason, [...nodes]] of this.#nodesByReason) {
      if (reason === 'missed') topic.losses.missed(scheduler.nowMs())
      if (reason === 'invalid' || reason === 'denied')
        topic.lastRejection = { reason, nodes, atMs: scheduler.nowMs() }
      logger.warn(
        {
          event: 'topic.gap',
          application: topic.handlers.application,
          method: topic.name,
          reason,
          peer_id: nodes[0],
        },
        `subscriptions to ${topic.label} may have missed messages (${reason})`,
      )
    }
    this.#nodesByReason.clear()
    const pending = this.#pending
    this.#pending = new Map()
    for (const [subscription, gap] of pending) subscription.notify(gap)
  }
}
