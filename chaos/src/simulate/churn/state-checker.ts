import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'

/** The value of a key. Its numbers are positions in the run's log. */
export interface Copy {
  /** The load from which this copy descends, through any number of handovers. */
  readonly loadedAt: number
  /** On the wall clock. A copy has none before its first use, or if the state does not expire. */
  expiresAtMs?: number | undefined
  readonly updates: number[]
}

interface Update {
  readonly id: number
  readonly process: SimulatedProcess
  readonly pausesBefore: number
  isRunning: boolean
  confirmedAt: number | null
}

/** Checks the guarantees of state per key against what callbacks and callers observed. */
export class StateChecker {
  readonly #log: RunLog
  readonly #isLossless: boolean
  readonly #updates = new Map<string, Update[]>()

  constructor(log: RunLog, isLossless: boolean) {
    this.#log = log
    this.#isLossless = isLossless
  }

  /** Checks the copy that a callback has received. The caller clears `isRunning` when it returns. */
  started(process: SimulatedProcess, key: string, copy: Copy): Update {
    const log = this.#log
    const id = log.record('uses', `${key} on ${process.name} after ${copy.updates.at(-1)}`)
    const updates = this.#updates.get(key) ?? []
    const included = new Set(copy.updates)
    for (const other of updates) {
      const violated = (invariant: string, verb: string): void =>
        log.violated(
          invariant,
          `${key} on ${process.name} ${verb} update ${other.id} of ${other.process.name}`,
        )
      if (other.isRunning) {
        if (this.#excludes(other, process)) violated('one call at a time per key', 'overlaps')
      } else if (other.confirmedAt !== null && !included.has(other.id)) {
        // In a partition, each side has its own copy. That excuses no update that was confirmed before.
        const isSplit = log.partitionedAt !== null && other.confirmedAt > log.partitionedAt
        const isStale = other.id > copy.loadedAt && !isSplit
        if (isStale) violated('no owner resumes from a stale copy', 'was loaded before')
        else if (this.#isLossless && !log.hasPausedNodeFailed)
          violated('no confirmed update is lost', 'lacks')
      }
    }
    const last = updates.at(-1)
    if (last !== undefined && last.process !== process) {
      log.record(copy.loadedAt < last.id ? 'moves with handover' : 'moves with load', key)
    }
    const update = {
      id,
      process,
      pausesBefore: process.pauses,
      isRunning: true,
      confirmedAt: null,
    }
    updates.push(update)
    this.#updates.set(key, updates)
    return update
  }

  confirmed(key: string, id: number): void {
    const position = this.#log.record('confirmed', `${key} ${id}`)
    const update = this.#updates.get(key)?.findLast((one) => one.id === id)
    if (update !== undefined) update.confirmedAt = position
  }

  /** No node can stop a callback on a peer that is paused or unreachable. */
  #excludes({ process, pausesBefore }: Update, next: SimulatedProcess): boolean {
    if (process === next) return true
    return !process.isKilled && process.pauses === pausesBefore && this.#log.partitionedAt === null
  }
}
