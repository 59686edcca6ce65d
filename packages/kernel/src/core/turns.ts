/** Work that any one node can do for all. Nodes that agree on the list and on a clock need no messages to share it. */
export interface Turns {
  readonly self: string
  /** The nodes that take turns, in any order. */
  readonly nodes: readonly string[]
  /** The time now, on a clock that all of them read. Their own clocks may differ by more than a turn. */
  readonly clockMs: number
}

export interface TurnPace {
  /** Some node has its turn at least this often. One that misses its turn doubles the gap. */
  readonly stepMs: number
  /** Each node has its turn at least this often, so many nodes take shorter steps. */
  readonly periodMsMax: number
}

/**
 * Returns the time until this node's next turn, or null if it shares the work with nobody.
 *
 * @param servedMs a turn that is this close counts as taken, because a timer can fire early by the shared clock
 */
export function untilTurnMs(
  { self, nodes, clockMs }: Turns,
  { stepMs, periodMsMax }: TurnPace,
  servedMs = 0,
): number | null {
  if (nodes.length < 2 || !nodes.includes(self)) return null
  const periodMs = Math.min(periodMsMax, stepMs * nodes.length)
  const turnMs = (periodMs * nodes.filter((node) => node < self).length) / nodes.length
  const sinceMs = (((clockMs + servedMs - turnMs) % periodMs) + periodMs) % periodMs
  return servedMs + periodMs - sinceMs
}

const pollsPerCheck = 8
/** A check that is overdue by this much waits for no further polls. */
const overdueMaxMs = 30_000

/**
 * Paces a check that follows a node's polls. Nodes that take turns poll rarely, so it also waits for a number of polls,
 * and the checks of all nodes then grow no faster than their polls.
 */
export class PolledCheck {
  #dueMs: number
  #polls = 0

  constructor(dueMs: number) {
    this.#dueMs = dueMs
  }

  /** Counts a poll, and returns whether the check is due. */
  polled(nowMs: number): boolean {
    return nowMs >= this.#dueMs + (++this.#polls >= pollsPerCheck ? 0 : overdueMaxMs)
  }

  /** @param isUrgent whether the next poll from then on is enough, as while there is a problem */
  dueAt(dueMs: number, isUrgent = false): void {
    this.#dueMs = dueMs
    this.#polls = isUrgent ? pollsPerCheck : 0
  }
}
