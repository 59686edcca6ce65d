import { setTimeout as sleep } from 'node:timers/promises'

const collectIntervalMs = 50
/** Pending jobs count as lost when no handler has run for this long. */
export const lostAfterMs = 15_000

/** The jobs that a worker has handled since it was last asked, and the time of the latest one. */
export interface Handled {
  readonly ids: readonly number[]
  readonly lastNs: bigint
}

/** Checks that each job is handled exactly once. */
export class JobLedger {
  readonly #pending = new Set<number>()
  #nextId = 0

  get pending(): number {
    return this.#pending.size
  }

  /** Reserves consecutive ids, and returns the first. */
  reserve(count: number): number {
    for (let at = 0; at < count; at++) this.#pending.add(this.#nextId++)
    return this.#nextId - count
  }

  /** @throws if a job is not pending */
  settle(ids: readonly number[]): void {
    for (const id of ids) {
      if (!this.#pending.delete(id))
        throw new Error(`job ${id} was handled twice, or never enqueued`)
    }
  }

  /**
   * Resolves to the time at which the last handler ran.
   *
   * @param collect asks each worker
   * @throws if a job is lost or handled twice
   */
  async waitUntilHandled(collect: () => readonly Promise<Handled>[]): Promise<bigint> {
    let progressMs = performance.now()
    while (this.pending > 0) {
      const { pending } = this
      await this.#settleAll(collect())
      if (this.pending < pending) progressMs = performance.now()
      if (performance.now() - progressMs > lostAfterMs) {
        throw new Error(`${pending} jobs are lost: no handler has run for ${lostAfterMs} ms`)
      }
      await sleep(collectIntervalMs)
    }
    // The last interval lets the final acks finish, and late duplicates arrive.
    return this.#settleAll(collect())
  }

  /** Resolves to the time of the latest job. */
  async #settleAll(replies: readonly Promise<Handled>[]): Promise<bigint> {
    let latestNs = 0n
    for (const { ids, lastNs } of await Promise.all(replies)) {
      this.settle(ids)
      if (lastNs > latestNs) latestNs = lastNs
    }
    return latestNs
  }
}
