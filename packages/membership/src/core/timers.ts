import { type HeapTimer, TimerHeap } from '@nodosum/kernel/internal'

/** A reusable timer. `set` replaces the previous deadline. */
export class Timer implements HeapTimer {
  dueMs: number = Number.POSITIVE_INFINITY
  index = -1
  readonly order: number
  readonly run: (nowMs: number) => void
  readonly #timers: TimerHeap<Timer>

  constructor(timers: TimerHeap<Timer>, order: number, run: (nowMs: number) => void) {
    this.#timers = timers
    this.order = order
    this.run = run
  }

  get isSet(): boolean {
    return this.index >= 0
  }

  set(dueMs: number): void {
    this.#timers.move(this, dueMs)
  }

  cancel(): void {
    this.#timers.remove(this)
  }
}

/** The timers of a core. */
export class Timers {
  #created = 0
  readonly #heap = new TimerHeap<Timer>()
  /** Scratch array for `run`, reused because `run` is a hot path. */
  readonly #due: Timer[] = []

  create(run: (nowMs: number) => void): Timer {
    this.#created += 1
    return new Timer(this.#heap, this.#created, run)
  }

  /** Returns the next deadline, or Infinity if no timer is set. */
  nextMs(): number {
    return this.#heap.first?.dueMs ?? Number.POSITIVE_INFINITY
  }

  /** Runs each due timer once, in order. Timers set by these callbacks wait for the next call. */
  run(nowMs: number): void {
    const due = this.#due
    for (
      let next = this.#heap.first;
      next !== undefined && next.dueMs <= nowMs;
      next = this.#heap.first
    ) {
      this.#heap.remove(next)
      due.push(next)
    }
    for (let at = 0; at < due.length; at += 1) {
      const timer = due[at] as Timer
      // Skip the timer if an earlier callback has rescheduled it.
      if (!timer.isSet) timer.run(nowMs)
    }
    due.length = 0
  }
}
