import type { DrainStep } from '@nodosum/kernel/internal'
import type { Environment } from './environment.ts'

/** A subscription, or a publisher's lane in which messages wait. */
export interface Backlog {
  /** Returns how many of its messages the drain must still wait for. */
  unfinished(drain: TopicDrain): number
}

/**
 * The part of topics in a drain. A drained node keeps its subscriptions, so the drain waits only for the messages
 * that arrived before a cut-off. It also waits for the handlers of later ones when the node shuts down.
 */
export class TopicDrain {
  /** The number of cut-offs so far. Each message carries the value at its arrival. */
  epoch = 0
  /** Whether the node will close, so that the drain waits for every running handler. */
  isFinishing = false
  readonly #environment: Pick<Environment, 'drain' | 'idleWatch'>
  readonly #backlogs: () => Iterable<Backlog>
  /** At most one entry per subscription and lane. Null unless the node is draining or drained. */
  #awaited: Set<Backlog> | null = null

  /** @param backlogs is called at each cut-off */
  constructor(
    environment: Pick<Environment, 'drain' | 'idleWatch'>,
    backlogs: () => Iterable<Backlog>,
  ) {
    this.#environment = environment
    this.#backlogs = backlogs
  }

  take(step: DrainStep): void {
    if (step === 'undone') this.#awaited = null
    if (step === 'quiet') this.isFinishing = true
    if (step === 'cutOff' || step === 'quiet') this.#cutOff()
  }

  /** Makes `unfinished` count the messages that have arrived until now. */
  #cutOff(): void {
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

  isExempt(context: object): boolean {
    return this.#environment.drain.callers.has(context)
  }

  /** Whether the drain waits for a running handler, whose message arrived in `epoch`. */
  awaits(context: object, epoch: number): boolean {
    return (this.isFinishing || epoch < this.epoch) && !this.isExempt(context)
  }

  /** Whether a subscription gets no further message, so that a shutdown can end while others keep publishing. */
  hasStopped(subscription: Backlog, epoch: number): boolean {
    return this.isFinishing && epoch === this.epoch && this.#awaited?.has(subscription) === true
  }

  /** Call this after a subscription has taken a message. */
  delivered(subscription: Backlog, epoch: number): void {
    if (this.isFinishing || epoch < this.epoch) this.#watch(subscription)
  }

  #watch(backlog: Backlog): void {
    if (this.#awaited?.has(backlog) !== false || backlog.unfinished(this) === 0) return
    this.#awaited.add(backlog)
    this.#environment.idleWatch.notify()
  }
}
