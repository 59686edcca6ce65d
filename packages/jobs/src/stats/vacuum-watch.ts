import { type HealthProblem, isNodosumError } from '@nodosum/kernel'
import { PolledCheck } from '@nodosum/kernel/internal'
import type { OutboxDependencies } from '../ports.ts'

const intervalMs = 15_000
/** The role may be denied the statistics views, and PostgreSQL logs each failed statement. */
const afterDenialMs = 3_600_000
/** A finding expires, because a draining node no longer polls, and a check can fail. */
const keptMs = 3 * intervalMs

type VacuumWatchDependencies = Pick<OutboxDependencies, 'store' | 'scheduler' | 'logger'>

/** Asks the store periodically whether something keeps it from reclaiming the rows of finished jobs. */
export class VacuumWatch {
  readonly #dependencies: VacuumWatchDependencies
  #found: { readonly problem: HealthProblem; readonly atMs: number } | null = null
  readonly #pace: PolledCheck

  constructor(dependencies: VacuumWatchDependencies) {
    this.#dependencies = dependencies
    this.#pace = new PolledCheck(dependencies.scheduler.nowMs() + intervalMs)
  }

  problems(): HealthProblem[] {
    const nowMs = this.#dependencies.scheduler.nowMs()
    return this.#found !== null && nowMs - this.#found.atMs < keptMs ? [this.#found.problem] : []
  }

  /** Call after each poll. Never rejects. */
  async polled(): Promise<void> {
    const { store, scheduler, logger } = this.#dependencies
    const atMs = scheduler.nowMs()
    if (!this.#pace.polled(atMs)) return
    this.#pace.dueAt(atMs + intervalMs)
    try {
      const problem = await store.shared?.queues.checkVacuum(atMs)
      if (problem && this.#found === null)
        logger.warn({ event: 'store.old_snapshot' }, `${problem.detail}. ${problem.remedy}`)
      this.#found = problem ? { problem, atMs } : null
      if (problem) this.#pace.dueAt(atMs + intervalMs, true)
    } catch (error) {
      // Jobs work without this check, and the polls report an outage.
      if (isNodosumError(error) && error.class === 'permanent')
        this.#pace.dueAt(atMs + afterDenialMs)
    }
  }
}
