import type { Entry } from './entry.ts'
import type { NodeState } from './node-state.ts'
import { confirmationsNeeded, Suspicion, suspicionTimeoutMs } from './suspicion.ts'
import type { Timer } from './timers.ts'

/** With this many confirmations, the timeout multiplier is capped at `certainMultiplierMax`. */
const certainConfirmations = 3
const certainMultiplierMax = 2
/** If a suspicion lasts this multiple of the minimum timeout, this node probably missed its outcome. */
const overdueMultiple = 1.5

/** The active suspicions. Each collects accusers until it is refuted or expires. */
export class Suspicions {
  /** Called when a suspicion was not refuted in time. */
  onExpired: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called with the suspects for which a confirmation or refutation should have arrived by now. */
  onOverdue: (nowMs: number, entries: readonly Entry[]) => void = () => undefined
  readonly #state: NodeState
  readonly #overdueTimer: Timer
  readonly #suspects = new Set<Entry>()

  constructor(state: NodeState) {
    this.#state = state
    this.#overdueTimer = state.timers.create((nowMs) => this.#checkOverdue(nowMs))
  }

  get size(): number {
    return this.#suspects.size
  }

  /** Counts the members that are suspected by a node other than the given one. */
  accusedByOthersThan({ hash }: Entry): number {
    let count = 0
    for (const { suspicion } of this.#suspects) {
      if (suspicion?.accusers.some((accuser) => accuser !== hash)) count += 1
    }
    return count
  }

  start(nowMs: number, entry: Entry, accusers: readonly number[]): void {
    this.end(entry)
    const timer = this.#state.timers.create((atMs) => this.onExpired(atMs, entry))
    entry.suspicion = new Suspicion(nowMs, accusers, timer)
    this.#suspects.add(entry)
    if (!this.#overdueTimer.isSet) this.#overdueTimer.set(nowMs + this.#checkPeriodMs())
    this.#state.counters.suspicions += 1
    this.#arm(nowMs, entry.suspicion)
  }

  /** Adds accusers. Returns true if one is new. */
  confirm(nowMs: number, entry: Entry, accusers: readonly number[]): boolean {
    const { suspicion } = entry
    if (suspicion === null || !suspicion.confirm(accusers)) return false
    this.#state.counters.confirmations += 1
    this.#arm(nowMs, suspicion)
    return true
  }

  /** Applies the minimum timeout, because other nodes have already declared the member failed. */
  shorten(nowMs: number, entry: Entry): void {
    if (entry.suspicion === null) return
    entry.suspicion.isShortened = true
    this.#arm(nowMs, entry.suspicion)
  }

  end(entry: Entry): void {
    entry.suspicion?.end()
    entry.suspicion = null
    this.#suspects.delete(entry)
  }

  /** Extends all deadlines after a stall of this process, during which it could receive no refutations. */
  extend(nowMs: number, byMs: number): void {
    for (const entry of this.#suspects) {
      const { suspicion } = entry
      if (suspicion === null) continue
      suspicion.graceMs += Math.min(byMs, Math.max(0, nowMs - suspicion.startedMs))
      this.#arm(nowMs, suspicion)
    }
  }

  /** Finds suspicions for which this node missed either the refutation or the failure report. */
  #checkOverdue(nowMs: number): void {
    const overdueMs = overdueMultiple * this.#state.options.suspicionMinMs
    const overdue = [...this.#suspects].filter(
      ({ suspicion }) => nowMs - (suspicion?.startedMs ?? nowMs) >= overdueMs,
    )
    if (overdue.length > 0) this.onOverdue(nowMs, overdue)
    const periodMs = this.#checkPeriodMs() * this.#state.delays.backoff(nowMs)
    if (this.#suspects.size > 0) this.#overdueTimer.set(nowMs + periodMs)
  }

  #checkPeriodMs(): number {
    return this.#state.options.suspicionMinMs / 2
  }

  #arm(nowMs: number, suspicion: Suspicion): void {
    if (suspicion.isDeclaredFailed) return suspicion.armAt(nowMs)
    if (suspicion.isShortened) return suspicion.arm(nowMs, this.#limits(certainMultiplierMax).minMs)
    const { options, table } = this.#state
    const needed = confirmationsNeeded(options.suspicionConfirmations, table.size)
    const confirmations = Math.min(needed, suspicion.accusers.length - 1)
    const isCertain = confirmations >= certainConfirmations
    const limits = this.#limits(isCertain ? certainMultiplierMax : Number.POSITIVE_INFINITY)
    suspicion.arm(nowMs, suspicionTimeoutMs(limits, Math.max(0, confirmations), needed))
  }

  /** Returns the bounds of the suspicion timeout, which grow with poor local health and packet loss. */
  #limits(multiplierMax = Number.POSITIVE_INFINITY): { minMs: number; maxMs: number } {
    const { options, health, answers } = this.#state
    const multiplier = Math.max(health.multiplier, answers.tries)
    const minMs = options.suspicionMinMs * Math.min(multiplier, multiplierMax)
    return { minMs, maxMs: minMs * options.suspicionMaxMultiple }
  }
}
