import type { MembershipOptions } from '../options.ts'
import type { MembershipView } from './effects.ts'
import { isDown, type Member } from './member.ts'
import type { NodeState } from './node-state.ts'
import type { Timer, Timers } from './timers.ts'

/** Debounce times of the view, in milliseconds. */
export type ViewOptions = Pick<MembershipOptions, 'viewQuietMs' | 'viewDelayMaxMs'>

/** A view is published early once this many peers have the same digest. */
const agreementsNeeded = 3

/**
 * Publishes a changed view once it has settled: when three other members (or all, if there are fewer) have
 * reported the same digest since the last change.
 */
export class ViewPublisher {
  #changedMs: number | null = null
  #firstMs = 0
  readonly #agreed = new Set<string>()
  readonly #timer: Timer
  readonly #options: ViewOptions
  readonly #publish: (nowMs: number) => void
  readonly #others: () => number

  /** @param others returns the number of other active members */
  constructor(options: {
    timers: Timers
    options: ViewOptions
    others: () => number
    publish: (nowMs: number) => void
  }) {
    this.#options = options.options
    this.#others = options.others
    this.#publish = options.publish
    this.#timer = options.timers.create((nowMs) => this.#onTimeout(nowMs))
  }

  /** Records a user-visible change. */
  changed(nowMs: number): void {
    if (this.#changedMs === null) this.#firstMs = nowMs
    this.#changedMs = nowMs
    this.#agreed.clear()
    if (!this.#timer.isSet) this.#timer.set(this.#dueMs())
  }

  /** Records that another node has the same digest. */
  agreedWith(nowMs: number, nodeId: string): void {
    if (this.#changedMs === null) return
    this.#agreed.add(nodeId)
    if (this.#agreed.size >= Math.min(agreementsNeeded, this.#others())) this.#settle(nowMs)
  }

  #dueMs(): number {
    const { viewQuietMs, viewDelayMaxMs } = this.#options
    return Math.min((this.#changedMs ?? 0) + viewQuietMs, this.#firstMs + viewDelayMaxMs)
  }

  /** Checks the deadline again: changes do not reschedule the timer, so it may fire early. */
  #onTimeout(nowMs: number): void {
    if (this.#changedMs === null) return
    const dueMs = this.#dueMs()
    if (nowMs >= dueMs) this.#settle(nowMs)
    else this.#timer.set(dueMs)
  }

  #settle(nowMs: number): void {
    this.#changedMs = null
    this.#agreed.clear()
    this.#timer.cancel()
    this.#publish(nowMs)
  }
}

/** A published view. Its member list is built lazily, because it is rarely read. */
export class PublishedView implements MembershipView {
  readonly number: number
  readonly size: number
  readonly #state: NodeState
  #members: readonly Member[] | null = null

  constructor(number: number, state: NodeState) {
    this.number = number
    this.#state = state
    const held = state.table.present.some(({ heldBack }) => heldBack !== null)
    this.size = held ? this.members.length : state.table.size
  }

  get members(): readonly Member[] {
    if (this.#members === null) {
      const members = [this.#state.self.member]
      for (const entry of this.#state.table.present) {
        if (!isDown(entry.shownState)) members.push(entry.member)
      }
      this.#members = members
    }
    return this.#members
  }
}
