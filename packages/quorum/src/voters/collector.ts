import type { TimerHandle } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import type { Change } from '../core/attempt.ts'
import { type CollectionStep, collections } from '../core/collection.ts'
import { floorKeyOf, floorKeys } from '../core/floor.ts'
import { isSameWrite, type Vote } from '../core/voter.ts'
import type { HistoryWatchDependencies } from './history-watch.ts'
import { keysPage, type VoterRequest } from './messages.ts'

interface CollectorDependencies extends HistoryWatchDependencies {
  readonly ask: (node: string, request: VoterRequest) => Promise<unknown>
  /** Takes the vote from these voters until they are admitted again. */
  readonly suspend: (names: readonly string[]) => Promise<unknown>
}

type Entry = readonly [key: string, vote: Vote]

/** A register is deleted only if it was unused for this long, so that operations in flight are not preempted. */
const idleMs = 200
/** Other voters wait this much longer each, so that normally the first one does all the work. */
const staggerMs = 1_000
/** Limits of one collection. It must delete more than the callers release during its four round trips. */
const messagesMax = 32
const tombstonesMax = 8_192
const rewritesMax = 64
const rewrite = { isMaintenance: true, writesBack: true }

/** Deletes released locks, expired locks and unset registers from the voters. It has no timer while idle. */
export class Collector {
  readonly #dependencies: CollectorDependencies
  #collecting: TimerHandle | null = null
  #expiring: TimerHandle | null = null
  /** The voters that block collections, each with the time of its first failure. */
  #blockedSinceMs = new Map<string, number>()
  #hasFailed = false
  #isClosed = false

  constructor(dependencies: CollectorDependencies) {
    this.#dependencies = dependencies
  }

  /** Call this when this voter's registers have changed. */
  schedule(): void {
    const { voters, scheduler, options } = this.#dependencies
    const { voter, electorate } = voters
    if (this.#isClosed) return
    if (this.#expiring === null && voters.hasLeases) {
      this.#expiring = scheduler.after(options.leaseMs * 4, () => {
        void this.#expireLeases()
          .catch((error: unknown) => this.#failed(error))
          .finally(() => {
            this.#expiring = null
            this.schedule()
          })
      })
    }
    if (this.#collecting !== null) return
    const excess = voter.unset.size - Math.min(options.releasedKept, this.#capacity() >> 2)
    if (excess <= 0) return
    const oldest = [...voter.unset].slice(0, excess)
    const rank = electorate.seatedNames.filter((name) => name < voter.name).length
    const delayMs = idleMs + rank * staggerMs + (this.#hasFailed ? options.timeoutMs : 0)
    this.#collecting = scheduler.after(delayMs, () => {
      void this.#collect(oldest)
        .catch((error: unknown) => this.#failed(error))
        .finally(() => {
          this.#collecting = null
          this.schedule()
        })
    })
  }

  close(): void {
    this.#isClosed = true
    this.#collecting?.cancel()
    this.#expiring?.cancel()
  }

  /** The number of unset registers that fit beside those in use. */
  #capacity(): number {
    const { voters, options } = this.#dependencies
    return Math.max(0, options.registersMax - voters.voter.registers + voters.voter.unset.size)
  }

  async #collect(candidates: readonly Entry[]): Promise<void> {
    const { voter, electorate, tombstonesPerMessage } = this.#dependencies.voters
    const isIdle = ([key, vote]: Entry): boolean => voter.unset.get(key) === vote
    if (electorate.facts.former !== null || !candidates.some(isIdle)) {
      this.#blockedSinceMs.clear()
      return
    }
    this.#hasFailed = !(await this.#checkVoters())
    if (this.#hasFailed) return
    for (const floorKey of floorKeys) {
      const covered = candidates.filter(([key]) => floorKeyOf(key) === floorKey)
      while (covered.length > 0 && !this.#isClosed) {
        const page = covered
          .splice(0, Math.min(tombstonesPerMessage * messagesMax, tombstonesMax))
          .filter(isIdle)
        if (page.length === 0) continue
        const collection = collections.run(electorate, floorKey, page)
        let step = collection.next()
        while (step.done !== true) step = collection.next(await this.#run(step.value))
        await this.#rewrite(step.value.map((key) => [key, () => undefined]))
      }
    }
  }

  async #run(step: CollectionStep): Promise<unknown> {
    const { registers, voters, ask } = this.#dependencies
    if (step.kind === 'raise') {
      const { key, change, versionMin, roundMin } = step
      return await registers.change(key, change, { ...rewrite, versionMin, roundMin })
    }
    const asked: Promise<unknown>[] = []
    for (const rest = [...step.request.tombstones]; rest.length > 0;) {
      const request = { ...step.request, tombstones: rest.splice(0, voters.tombstonesPerMessage) }
      asked.push(...step.names.map((name) => ask(name, request)))
    }
    const replies = await Promise.all(asked)
    return replies.flatMap((reply) => keysPage.parse(reply).keys)
  }

  /** Returns whether all voters can collect. Suspends unreachable ones before the others fill up. */
  async #checkVoters(): Promise<boolean> {
    const { voters, scheduler, options, suspend, logger } = this.#dependencies
    const { electorate, voter } = voters
    const nowMs = scheduler.nowMs()
    const blocking = await failing(electorate.seatedNames, (name) => voters.probe(name))
    const sinceMs = (name: string): number => this.#blockedSinceMs.get(name) ?? nowMs
    this.#blockedSinceMs = new Map(blocking.map((name) => [name, sinceMs(name)]))
    if (blocking.length === 0) return true
    const isDue =
      voter.unset.size * 2 >= this.#capacity() &&
      blocking.every((name) => nowMs - sinceMs(name) >= options.leaseMs) &&
      electorate.isQuorum({
        has: (name) => electorate.seatedNames.includes(name) && !blocking.includes(name),
      })
    if (!isDue) return false
    // A voter that cannot collect but is reachable responds to this, and keeps its vote.
    const down = await failing(blocking, (name) => voters.compareWith(name))
    if (down.length < blocking.length || voters.electorate !== electorate) return false
    const message = `suspending the unreachable voters ${down.join(', ')}, so that ${voter.unset.size} released locks and unset registers can be deleted; they are admitted again when they return`
    logger.warn({ event: 'voters.suspended' }, message)
    await suspend(down)
    return false
  }

  #expireLeases(): Promise<void> {
    const release =
      (expired: Vote): Change =>
      (current) =>
        current.writers.length > 0 && isSameWrite(current, expired) ? null : undefined
    const expired = this.#dependencies.voters.expiredLeases()
    return this.#rewrite(expired.map(([key, vote]) => [key, release(vote)]))
  }

  async #rewrite(changes: (readonly [key: string, change: Change])[]): Promise<void> {
    const { registers } = this.#dependencies
    while (changes.length > 0 && !this.#isClosed) {
      const some = changes.splice(0, rewritesMax)
      await Promise.all(some.map(([key, change]) => registers.change(key, change, rewrite)))
    }
  }

  #failed(error: unknown): void {
    this.#hasFailed = true
    const fields = { event: 'voter.waits', ...errorFields(error) }
    this.#dependencies.logger.debug(fields, 'cannot delete released locks yet')
  }
}

async function failing(
  names: readonly string[],
  ask: (name: string) => Promise<unknown>,
): Promise<readonly string[]> {
  const results = await Promise.allSettled(names.map(ask))
  return names.filter((_, at) => results[at]?.status === 'rejected')
}
