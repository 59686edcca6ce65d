import type { HealthCheck, HealthProblem, JobReport } from '@nodosum/kernel'
import { defaultSlots } from '../job-options.ts'
import type { OutboxDependencies } from '../ports.ts'
import {
  deadLettersHealth,
  isHeldUp,
  jobsHealth,
  judgeQueue,
  outgrowsDefaultSlots,
  storeHealth,
} from '../stats/health.ts'
import { SavedActivity } from '../stats/job-activity.ts'
import type { QueueProgress } from '../stats/job-stats.ts'
import { PostponedJobs } from '../stats/postponed-jobs.ts'
import { VacuumWatch } from '../stats/vacuum-watch.ts'
import { toleratedWaitMs, WaitCauses } from '../stats/wait-causes.ts'
import type { OutboxState } from './outbox-state.ts'

interface MonitorDependencies extends Omit<OutboxDependencies, 'workers' | 'deliver' | 'format'> {
  readonly state: OutboxState
  readonly processId: string
  nowMs(): number
}

/** Builds the health checks and the job report of an outbox, without waiting for its store. */
export class OutboxMonitor {
  readonly saved: SavedActivity
  readonly postponed: PostponedJobs
  readonly #dependencies: MonitorDependencies
  readonly #state: OutboxState
  readonly #vacuum: VacuumWatch
  readonly #waitCauses: WaitCauses
  /** The applications whose present backlog has been logged. */
  readonly #outgrown = new Set<string>()

  constructor(dependencies: MonitorDependencies) {
    this.saved = new SavedActivity(dependencies.state.activity, dependencies)
    this.postponed = new PostponedJobs(dependencies)
    this.#dependencies = dependencies
    this.#state = dependencies.state
    this.#vacuum = new VacuumWatch(dependencies)
    this.#waitCauses = new WaitCauses(dependencies)
  }

  polled(): void {
    const queues = this.#state.jobs.progress()
    void this.#vacuum.polled()
    this.#waitCauses.update(queues)
    this.postponed.update(queues)
    this.#logOutgrown(queues)
  }

  jobReport(detailed: string | undefined, wantsRecount: boolean): JobReport {
    const { jobs, activity, problem } = this.#state
    if (wantsRecount) jobs.watched()
    return {
      sharedId: this.#dependencies.store.shared?.id ?? null,
      ...jobs.latest(),
      ...(problem?.code === 'ERR_NODOSUM_STORE_FAILED' && { problem: problem.message }),
      backlogToleratedMs: toleratedWaitMs(this.#dependencies.options),
      stuck: this.#dependencies.workerStatus?.stuckHere() ?? [],
      verdicts: this.#queueProgress().flatMap((queue) => {
        const verdict = judgeQueue(queue, this.#dependencies.options)
        return verdict === null ? [] : { application: queue.application, verdict }
      }),
      processId: this.#dependencies.processId,
      activity: activity.report(detailed),
    }
  }

  health(): HealthCheck {
    return storeHealth(this.#state.snapshot(), [
      ...this.#state.taskFailures.problems(),
      ...this.#vacuum.problems(),
    ])
  }

  jobHealth(others: readonly HealthProblem[]): HealthCheck[] {
    const { store, options } = this.#dependencies
    const queues = this.#queueProgress()
    const context = {
      options,
      isShared: store.shared !== null,
      wallMs: this.#dependencies.nowMs(),
      failedMethods: (application: string) => this.#state.activity.failedMethods(application),
    }
    return [
      jobsHealth(queues, context, [...others, ...this.postponed.problems()]),
      deadLettersHealth(store.figures.dead, queues, options),
    ]
  }

  /** Whether jobs of the application are waiting for a free worker. */
  hasWaitingJobs(application: string): boolean {
    return this.#queueProgress().some(
      (queue) => queue.application === application && isHeldUp(queue),
    )
  }

  async close(): Promise<void> {
    await Promise.all([this.saved.close(), this.postponed.close()])
  }

  #logOutgrown(queues: readonly QueueProgress[]): void {
    const growing = queues.filter(({ isGrowing }) => isGrowing)
    for (const logged of this.#outgrown)
      if (!growing.some(({ application }) => application === logged)) this.#outgrown.delete(logged)
    for (const queue of growing) {
      const { application } = queue
      if (this.#outgrown.has(application)) continue
      if (!outgrowsDefaultSlots(this.#waitCauses.explain(queue))) continue
      this.#outgrown.add(application)
      this.#dependencies.logger.warn(
        { event: 'job.slots_busy', application },
        `the backlog of ${application} is growing while a worker runs its default of ${defaultSlots} jobs at once; raise handlerConcurrencyMax, or add workers`,
      )
    }
  }

  #queueProgress(): QueueProgress[] {
    return this.#state.jobs.progress().map((queue) => this.#waitCauses.explain(queue))
  }
}
