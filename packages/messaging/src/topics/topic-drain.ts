import { topicHandler } from '../base/current-handler.ts'
import type { Environment } from '../environment/environment.ts'

const pollMs = 20

/** A subscription, or a publisher's lane in which messages wait. */
export interface Backlog {
  /** Returns how many of its messages the drain must still wait for. */
  unfinished(drain: TopicDrain): number
}

/**
 * The part of topics in a drain. A drained node keeps its subscriptions, so the drain waits only for the messages
 * that arrived before a cut-off. `finish` waits for the handlers of later ones when the node shuts down.
 */
export class TopicDrain {
  /** The number of cut-offs so far. Each message carries the value at its arrival. */
  epoch = 0
  /** Whether `finish` has begun. */
  isFinishing = false
  readonly #environment: Pick<Environment, 'scheduler'>
  readonly #backlogs: () => Iterable<Backlog>
  /** At most one entry per subscription and lane. Null unless the node is draining or drained. */
  #awaited: Set<Backlog> | null = null
  readonly #exempt = new WeakSet<object>()
  #untilMs = 0

  /** @param backlogs is called at each cut-off */
  constructor(environment: Pick<Environment, 'scheduler'>, backlogs: () => Iterable<Backlog>) {
    this.#environment = environment
    this.#backlogs = backlogs
  }

  /** Call this in the async context of each caller of `drain()` or `close()`, who would otherwise wait for itself. */
  exemptCaller(): void {
    const context = topicHandler.getStore()
    if (context !== undefined) this.#exempt.add(context)
  }

  /** Limits `finish`. Call this for each `drain()`, because a node may shut down long after its first drain. */
  setDeadline(deadlineMs: number): void {
    this.#untilMs = this.#environment.scheduler.nowMs() + deadlineMs
  }

  /** Makes `unfinished` count the messages that have arrived until now. */
  cutOff(): void {
    this.epoch += 1
    this.#awaited = new Set()
    for (const backlog of this.#backlogs()) this.#watch(backlog)
  }

  /** The running handlers and unread messages from before the cut-off, plus one for each lane that holds more. */
  get unfinished(): number {
    let sum = 0
    for (const backlog of this.#awaited ?? []) sum += backlog.unfinished(this)
    return sum
  }

  undo(): void {
    this.#awaited = null
  }

  /**
   * Waits for the handlers that started after the cut-off, and ends the delivery to their subscriptions for good.
   * Returns null if there are none, or if no drain has finished the earlier ones.
   *
   * @param hasFollowUps whether calls that they have made are still unfinished
   */
  finish(hasFollowUps: () => boolean = () => false): Promise<void> | null {
    if (!this.isFinishing) {
      if (this.#awaited === null || this.unfinished > 0) return null
      this.isFinishing = true
      this.cutOff()
    }
    return this.unfinished === 0 ? null : this.#finished(hasFollowUps)
  }

  isExempt(context: object): boolean {
    return this.#exempt.has(context)
  }

  /** Whether the drain waits for a running handler, whose message arrived in `epoch`. */
  awaits(context: object, epoch: number): boolean {
    return (this.isFinishing || epoch < this.epoch) && !this.isExempt(context)
  }

  /** Whether a subscription gets no further message, so that `finish` can end while others keep publishing. */
  hasStopped(subscription: Backlog, epoch: number): boolean {
    return this.isFinishing && epoch === this.epoch && this.#awaited?.has(subscription) === true
  }

  /** Call this after a subscription has taken a message. */
  delivered(subscription: Backlog, epoch: number): void {
    if (this.isFinishing || epoch < this.epoch) this.#watch(subscription)
  }

  #watch(backlog: Backlog): void {
    if (this.#awaited?.has(backlog) === false && backlog.unfinished(this) > 0)
      this.#awaited.add(backlog)
  }

  async #finished(hasFollowUps: () => boolean): Promise<void> {
    const { scheduler } = this.#environment
    while ((this.unfinished > 0 || hasFollowUps()) && scheduler.nowMs() < this.#untilMs)
      await new Promise<void>((resolve) => void scheduler.after(pollMs, resolve))
  }
}
