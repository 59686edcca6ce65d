import type { Logger } from '@nodosum/kernel'
import {
  type DrainStep,
  type Guest,
  type GuestWork,
  type LeaveStep,
  listNames,
} from '@nodosum/kernel/internal'
import type { LockService } from './lock-service.ts'

/** The locks together with the singletons. See `Quorum`. */
interface Holders {
  readonly isBusy: boolean
  drain(): Promise<void>
  undrain(): void
  release(waitMs?: number): Promise<void>
}

/** The part of locks and singletons in a drain. Quorum follows the members and closes by itself, as it also votes. */
export class LockGuest implements Guest {
  readonly inFlight = 0
  readonly #holders: Holders
  readonly #locks: LockService
  readonly #logger: Logger
  #hasWarned = false

  constructor(holders: Holders, locks: LockService, logger: Logger) {
    this.#holders = holders
    this.#locks = locks
    this.#logger = logger
  }

  has(work: GuestWork): boolean {
    return work === 'program' && this.#holders.isBusy
  }

  memberChanged(): void {}

  drain(step: DrainStep): void {
    // Singletons stop in parallel with the rest of the drain; other nodes cannot take over until then.
    if (step === 'announced') void this.#holders.drain()
    else if (step === 'slow' && !this.#hasWarned && this.#holders.isBusy) this.#warn()
    else if (step === 'undone') this.#holders.undrain()
  }

  watchDrain(): () => object {
    this.#hasWarned = false
    return () => ({})
  }

  async leave(step: LeaveStep): Promise<void> {
    if (step.name === 'beforeHooks') await this.#locks.abortHolders(step.waitMs, step.closeByMs)
    else if (step.name === 'release') await this.#holders.release(step.hasFailed ? 0 : undefined)
  }

  close(): void {}

  #warn(): void {
    const names = this.#locks.held().map(({ name }) => name)
    if (names.length === 0) return
    this.#hasWarned = true
    const locks = listNames(names)
    const remedy = names.every((name) => name.includes('nodosum.schedule'))
      ? "a schedule's run keeps its lock until its handler returns"
      : 'release a lock when lease.stopSignal aborts'
    const message = `the drain is waiting for the release of ${locks}; ${remedy}`
    this.#logger.warn({ event: 'lock.delays_drain', locks }, message)
  }
}
