/** The first job of a queue. Its priority is an upper bound. */
export interface Rank {
  readonly priority: number
  readonly position?: number
}

/** The totals at the start of a claim or a poll, which show afterwards what has happened meanwhile. */
export interface BacklogMark {
  readonly added: number
  readonly wakeUps: number
  readonly isUnranked: boolean
}

/** What this node believes of the ready jobs in one queue. Wake-ups raise it, and claims and polls correct it. */
export class Backlog {
  /** Ready jobs that no claim in flight covers. `Infinity` if their number is unknown. */
  waiting = 0
  priority = 0
  position = 0
  /** The queue may have jobs below a priority that it had to leave to another queue. The next poll tells. */
  isUnranked = false
  #added = 0
  #wakeUps = 0

  get mayHaveJobs(): boolean {
    return this.waiting > 0 || this.isUnranked
  }

  /** @param count default: an unknown number */
  add(count?: number, head?: Rank): void {
    if (head !== undefined && (this.waiting === 0 || head.priority > this.priority))
      this.priority = head.priority
    this.position = head?.position ?? this.position
    this.waiting += count ?? Number.POSITIVE_INFINITY
    if (count === undefined) this.#wakeUps += 1
    else this.#added += count
  }

  mark(): BacklogMark {
    return { added: this.#added, wakeUps: this.#wakeUps, isUnranked: this.isUnranked }
  }

  /** Call when a poll has ended, and before its results are added. */
  polled(since: BacklogMark): void {
    if (since.isUnranked) this.isUnranked = false
    if (this.#isUnchanged(since)) this.waiting = 0
  }

  /** Call when a claim has found all the jobs that there were. Only those that were added since can be left. */
  exhausted(since: BacklogMark): void {
    if (this.#wakeUps === since.wakeUps)
      this.waiting = Math.min(this.waiting, this.#added - since.added)
  }

  /** Call when a claim has found too few jobs from a priority on. What is left has a lower one, unless it is new. */
  exhaustedFrom(priorityMin: number, since: BacklogMark): void {
    if (this.#isUnchanged(since)) this.priority = priorityMin - 1
    this.isUnranked = true
  }

  #isUnchanged({ added, wakeUps }: BacklogMark): boolean {
    return this.#added === added && this.#wakeUps === wakeUps
  }
}
