import {
  Histogram,
  type HistogramSnapshot,
  type LaneKind,
  lifetimeBoundsMs,
} from '@nodosum/kernel/internal'

const applicationsMax = 64

/** Cumulative lane counters of a node, for all sessions and both directions. */
export interface LaneCountsSnapshot {
  readonly opened: number
  /** Opened lanes by application and kind. After the first 64, further applications are summed as `(other)`. */
  readonly openedBy: Readonly<Record<string, Readonly<Record<LaneKind, number>>>>
  readonly closed: number
  /** Incoming lanes that this node refused. */
  readonly refused: number
  /** Lifetimes of closed lanes. */
  readonly lifetimeMs: HistogramSnapshot
}

/** Counts lanes across all sessions, including closed ones. */
export class LaneCounts {
  refused = 0
  #opened = 0
  readonly #openedBy = new Map<string, Record<LaneKind, number>>()
  #closed = 0
  readonly #lifetimeMs = new Histogram(lifetimeBoundsMs)

  opened(application: string, kind: LaneKind): void {
    this.#opened += 1
    const isNamed = this.#openedBy.size < applicationsMax || this.#openedBy.has(application)
    const name = isNamed ? application : '(other)'
    this.#openedBy.getOrInsert(name, { messages: 0, requests: 0, streams: 0 })[kind] += 1
  }

  closed(openForMs: number): void {
    this.#closed += 1
    this.#lifetimeMs.add(openForMs)
  }

  snapshot(): LaneCountsSnapshot {
    return {
      opened: this.#opened,
      openedBy: Object.fromEntries(
        [...this.#openedBy].map(([name, counts]) => [name, { ...counts }]),
      ),
      refused: this.refused,
      closed: this.#closed,
      lifetimeMs: this.#lifetimeMs.snapshot(),
    }
  }
}
