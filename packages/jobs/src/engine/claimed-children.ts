/** What the holder of a child's claim does for its family. */
import type { SharedJobs, StoredMessage } from '@nodosum/kernel'
import type { Envelope } from '../ports.ts'
import { parentOf } from '../records/families.ts'
import type { CompleterDependencies } from './completer.ts'

/** A parent is looked up once in this time. */
const knownForMs = 250

interface ClaimedChildrenDependencies
  extends Pick<CompleterDependencies<never>, 'state' | 'poller' | 'scheduler' | 'nowMs'> {
  readonly shared: SharedJobs
  callOf(job: Pick<StoredMessage, 'envelope'>): Envelope | null
}

export class ClaimedChildren {
  readonly #dependencies: ClaimedChildrenDependencies
  /** How many children of each family this node holds. */
  readonly #held = new Map<string, number>()
  /** By the message id of a parent. */
  #wanted = new Map<string, boolean | Promise<boolean>>()
  #wantedSinceMs = Number.NEGATIVE_INFINITY

  constructor(dependencies: ClaimedChildrenDependencies) {
    this.#dependencies = dependencies
  }

  /**
   * Wakes the parent when this node has settled the last child that it holds. Each node looks after its own commit, so
   * of two last children, at least one sees that both are gone.
   *
   * @param settled never rejects
   */
  async hold(key: string, settled: Promise<void>): Promise<void> {
    const { shared, state, poller, nowMs } = this.#dependencies
    this.#held.set(key, (this.#held.get(key) ?? 0) + 1)
    await settled
    const left = (this.#held.get(key) as number) - 1
    if (left > 0) return void this.#held.set(key, left)
    this.#held.delete(key)
    try {
      if (await state.persist(() => shared.families.wakeParent(key, nowMs()))) poller.pollWithin(0)
    } catch (error) {
      if (!state.isClosed) state.reportError(error)
    }
  }

  /** Whether a job's ancestors are still stored, however they may have been deleted. It never rejects. */
  isWanted(call: Envelope | null): boolean | Promise<boolean> {
    const parent = parentOf(call)
    if (parent === null || call?.isRevived === true) return true
    const nowMs = this.#dependencies.scheduler.nowMs()
    if (nowMs - this.#wantedSinceMs > knownForMs) {
      this.#wanted = new Map()
      this.#wantedSinceMs = nowMs
    }
    const wanted = this.#wanted
    return wanted.getOrInsertComputed(parent, async () => {
      const isWanted = await this.#lookUp(parent).catch(() => true)
      wanted.set(parent, isWanted)
      return isWanted
    })
  }

  async #lookUp(parent: string): Promise<boolean> {
    const { shared, callOf, nowMs } = this.#dependencies
    const { job } = await shared.snapshot(parent, nowMs())
    // The children of a dead job go on, so that its retry finds them done.
    return job !== undefined && ('diedMs' in job || (await this.isWanted(callOf(job))))
  }
}
