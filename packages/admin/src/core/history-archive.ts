import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import type { ClusterEvent } from './cluster-report.ts'
import type { NodeReport } from './node-report.ts'
import {
  copiedEventsMax,
  type HistoryCursor,
  type HistoryDelta,
  isRecent,
  isRunning,
  type ProcessHistory,
} from './process-history.ts'
import { packSamples, SampleRing, unpackSamples } from './sample-ring.ts'
import { columnOf } from './samples.ts'

const copiesMax = 128

/** A copy of another process's history. */
export class HistoryCopy implements ProcessHistory {
  report: NodeReport
  revision = 0
  isFinal = false
  hasUnknownOutcomes = false
  /** Boot ids of the peers that have confirmed this revision. */
  confirmedBy: readonly string[] = []
  readonly #events = new Map<string, ClusterEvent>()
  #samples: SampleRing | null = null
  #lastSecond = 0
  #lastEvent = 0

  constructor(report: NodeReport) {
    this.report = report
  }

  get cursor(): HistoryCursor {
    return { samplesAfter: this.#lastSecond, eventsAfter: this.#lastEvent }
  }

  apply(report: NodeReport, { revision, isFinal, samples, events, lastEvent }: HistoryDelta): void {
    if (revision <= this.revision) return
    this.report = report
    this.revision = revision
    this.isFinal = isFinal
    this.confirmedBy = []
    for (const [second, row] of samples === null ? [] : unpackSamples(samples)) {
      this.#samples ??= new SampleRing(row.length)
      this.#samples.set(second, row.subarray(0, this.#samples.columns))
      this.#lastSecond = Math.max(this.#lastSecond, second)
      this.hasUnknownOutcomes ||= columnOf(row, 'unknown') > 0
    }
    this.#lastEvent = lastEvent
    for (const event of events) {
      this.#events.delete(event.id)
      this.#events.set(event.id, event)
    }
    for (const id of this.#events.keys()) {
      if (this.#events.size <= copiedEventsMax) break
      this.#events.delete(id)
    }
  }

  after({ samplesAfter, eventsAfter }: HistoryCursor): HistoryDelta {
    return {
      samplesAfter,
      eventsAfter,
      revision: this.revision,
      isFinal: this.isFinal,
      samples: this.#samples && packSamples(this.#samples, samplesAfter, this.#lastSecond),
      // Readers deduplicate events by id.
      events: eventsAfter < this.#lastEvent ? [...this.#events.values()] : [],
      lastEvent: this.#lastEvent,
    }
  }
}

/** The histories that this node holds for other processes, by boot id. */
export class HistoryArchive {
  readonly #copies = new BoundedMap<string, HistoryCopy>(copiesMax)

  countTables(tables: TableSizes): void {
    tables.add('history_copies', this.#copies)
  }

  get(bootId: string): HistoryCopy | undefined {
    return this.#copies.get(bootId)
  }

  cursorOf(bootId: string): HistoryCursor {
    return this.get(bootId)?.cursor ?? { samplesAfter: 0, eventsAfter: 0 }
  }

  /** Returns false if the delta would leave a gap. */
  store(report: NodeReport, delta: HistoryDelta): boolean {
    const { bootId } = report
    const { samplesAfter, eventsAfter } = this.cursorOf(bootId)
    if (delta.samplesAfter > samplesAfter || delta.eventsAfter > eventsAfter) return false
    if (this.#copies.isFull && !this.#copies.has(bootId)) {
      // A restart loop must not evict the evidence of a loss.
      this.#copies.delete(this.#copies.victim((copy) => !copy.hasUnknownOutcomes) as string)
    }
    const copy = this.get(bootId) ?? new HistoryCopy(report)
    copy.apply(report, delta)
    this.#copies.setNewest(bootId, copy)
    return true
  }

  /** Drops the expired copies, and returns those of processes that have ended. */
  departed(members: Parameters<typeof isRunning>[1], nowMs: number): readonly HistoryCopy[] {
    for (const [bootId, { report }] of this.#copies) {
      if (!isRecent(report.atMs, nowMs)) this.#copies.delete(bootId)
    }
    return [...this.#copies.values()].filter(
      ({ isFinal, report }) => isFinal || !isRunning(report, members),
    )
  }
}
