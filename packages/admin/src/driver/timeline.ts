import type { ClusterEvent } from '../core/cluster-report.ts'
import { recoveryEvents } from '../core/delivery-incidents.ts'
import { retainedEventsMax } from '../core/event-ring.ts'
import { isRecent } from '../core/process-history.ts'

/** The events of all nodes, in chronological order. */
export class Timeline {
  #events: ClusterEvent[] = []
  readonly #new = new Map<string, ClusterEvent>()
  readonly #byId = new Map<string, ClusterEvent>()

  get newestFirst(): readonly ClusterEvent[] {
    return this.#events.toReversed()
  }

  add(events: readonly ClusterEvent[]): void {
    if (events.length === 0) return
    for (const event of events) {
      const known = this.#byId.get(event.id)
      if (known !== undefined && (known.count ?? 1) >= (event.count ?? 1)) continue
      this.#byId.set(event.id, event)
      this.#new.set(event.id, event)
    }
    const sorted = [...this.#byId.values()].sort((a, b) => a.atMs - b.atMs)
    // Routine events go first: a deploy of n nodes causes n² of them, which would displace every failure.
    const newestMs = sorted.at(-1)?.atMs ?? 0
    const isRoutine = ({ level, atMs, lastAtMs }: ClusterEvent): boolean =>
      level === 'info' || !isRecent(lastAtMs ?? atMs, newestMs)
    const spare = sorted.slice(0, -retainedEventsMax / 2).filter(isRoutine)
    for (const { id } of [...spare, ...sorted]) {
      if (this.#byId.size <= retainedEventsMax) break
      this.#byId.delete(id)
      this.#new.delete(id)
    }
    this.#events = sorted.filter(({ id }) => this.#byId.has(id))
  }

  /** The nodes that left, or that failed, in the last 15 minutes. */
  departures(state: 'left' | 'failed', nowMs: number): readonly string[] {
    return this.#events
      .filter(({ event, atMs }) => event === `member.${state}` && isRecent(atMs, nowMs))
      .flatMap(({ node }) => node ?? [])
  }

  /** Returns the events added or repeated since the last call, oldest first. */
  takeNew(): readonly ClusterEvent[] {
    const taken = [...this.#new.values()].sort((a, b) => a.atMs - b.atMs)
    this.#new.clear()
    return taken
  }

  /** When the first node saw a member enter this state, so that later witnesses do not move the time. */
  sinceOf(nodeId: string, state: string): number | undefined {
    const witnesses = new Set<string>()
    let sinceMs: number | undefined
    for (const { event, node, by, atMs } of this.#events) {
      if (node !== nodeId) continue
      const isEntry = event === `member.${state}`
      // A node that has just started sees every member join, which does not end that member's state.
      const hasEnded = witnesses.has(by) && (isEntry || recoveryEvents.has(event))
      if (hasEnded || event === 'member.restarted') witnesses.clear()
      if (!isEntry) continue
      if (witnesses.size === 0) sinceMs = atMs
      witnesses.add(by)
    }
    return sinceMs
  }
}
