/** Losses that are further apart than this are separate incidents. */
const quietMs = 30_000
/** A lost connection causes a gap too, so fewer gaps do not show that a subscriber is slow. */
const gapsTolerated = 4

interface Backlog {
  readonly isFull: boolean
  readonly isClosed: boolean
}

interface Incident {
  readonly sinceMs: number
  lastMs: number
  /** The messages that full subscriptions have dropped. */
  dropped: number
  /** The seconds in which messages were missed, including those that a publisher has dropped. */
  gaps: number
}

/** Tracks the messages of one topic that this node's subscriptions lose because they are too slow. */
export class TopicLosses {
  #incident: Incident | null = null
  /** The reference is weak, so that a closed subscription can be collected. */
  #lastFull: WeakRef<Backlog> | null = null

  dropped(subscription: Backlog, nowMs: number): void {
    this.#extend(nowMs).dropped += 1
    if (this.#lastFull?.deref() !== subscription) this.#lastFull = new WeakRef(subscription)
  }

  missed(nowMs: number): void {
    this.#extend(nowMs).gaps += 1
  }

  /** Returns the current incident, if it needs an operator. */
  current(nowMs: number): Readonly<Incident> | null {
    const incident = this.#ongoing(nowMs)
    return incident && (incident.dropped > 0 || incident.gaps > gapsTolerated) ? incident : null
  }

  #extend(nowMs: number): Incident {
    this.#incident = this.#ongoing(nowMs) ?? { sinceMs: nowMs, lastMs: nowMs, dropped: 0, gaps: 0 }
    this.#incident.lastMs = nowMs
    return this.#incident
  }

  #ongoing(nowMs: number): Incident | null {
    if (this.#incident === null || nowMs - this.#incident.lastMs < quietMs) return this.#incident
    // A subscription that is still full will drop the next message, however late that comes.
    const subscription = this.#lastFull?.deref()
    return subscription?.isFull && !subscription.isClosed ? this.#incident : null
  }
}
