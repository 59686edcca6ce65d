/** An entry of a {@link TimerHeap}. Only the heap changes its deadline and its index. */
export interface HeapTimer {
  dueMs: number
  /** This timer's index in the heap, or -1. */
  index: number
  /** Decides between timers with the same deadline: the lower comes first. */
  readonly order: number
}

/** A binary heap of timers, ordered by deadline. */
export class TimerHeap<Timer extends HeapTimer> {
  readonly #heap: Timer[] = []

  get size(): number {
    return this.#heap.length
  }

  get first(): Timer | undefined {
    return this.#heap[0]
  }

  /** Adds a timer, or changes its deadline. */
  move(timer: Timer, dueMs: number): void {
    if (timer.index < 0) {
      timer.index = this.#heap.length
      this.#heap.push(timer)
    }
    timer.dueMs = dueMs
    this.#up(timer)
    this.#down(timer)
  }

  remove(timer: Timer): void {
    const at = timer.index
    if (at < 0) return
    timer.index = -1
    const last = this.#heap.pop() as Timer
    if (last === timer) return
    this.#heap[at] = last
    last.index = at
    this.#up(last)
    this.#down(last)
  }

  #up(timer: Timer): void {
    const heap = this.#heap
    let at = timer.index
    while (at > 0) {
      const parent = heap[(at - 1) >> 1] as Timer
      if (!isBefore(timer, parent)) break
      heap[at] = parent
      parent.index = at
      at = (at - 1) >> 1
    }
    heap[at] = timer
    timer.index = at
  }

  #down(timer: Timer): void {
    const heap = this.#heap
    let at = timer.index
    for (;;) {
      let child = 2 * at + 1
      if (child >= heap.length) break
      const right = heap[child + 1]
      if (right !== undefined && isBefore(right, heap[child] as Timer)) child += 1
      const smaller = heap[child] as Timer
      if (!isBefore(smaller, timer)) break
      heap[at] = smaller
      smaller.index = at
      at = child
    }
    heap[at] = timer
    timer.index = at
  }
}

function isBefore(a: HeapTimer, b: HeapTimer): boolean {
  return a.dueMs === b.dueMs ? a.order < b.order : a.dueMs < b.dueMs
}
