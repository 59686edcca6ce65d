import type { HealthProblem, TimerHandle } from '@nodosum/kernel'
import { type TurnPace, type Turns, untilTurnMs } from '@nodosum/kernel/internal'
import type { OutboxDependencies } from '../ports.ts'
import { deleteExpiredLetters } from '../records/dead-letter-expiry.ts'
import { enlistOutcomes } from '../records/kept-job.ts'
import type { TaskFailures } from '../stats/task-failures.ts'

const intervalMs = 60_000
/** The interval while something is wrong, so that health follows it closely. */
const retryMs = 5_000
const batchSize = 1_000
const deletionPace: TurnPace = { stepMs: intervalMs, periodMsMax: 10 * intervalMs }

interface CleanerDependencies
  extends Pick<OutboxDependencies, 'store' | 'options' | 'scheduler' | 'logger' | 'onlyEnqueues'> {
  readonly failures: TaskFailures
  /** Returns null unless the node rests. */
  turns(): Turns | null
}

/** The periodic tasks of a store. Several nodes that share it may run one at once, so each must be idempotent. */
export class Cleaner {
  /** Jobs that other clusters have left in a shared store. */
  abandoned: readonly HealthProblem[] = []
  readonly #dependencies: CleanerDependencies
  readonly #tasks: Readonly<Record<string, () => Promise<unknown>>> = {
    'wake the jobs whose ordering key is free': async () => {
      const { store, scheduler } = this.#dependencies
      await store.shared?.queues.recoverKeys(Math.floor(scheduler.wallMs()))
    },
    'delete old idempotency records': async () => {
      const { store, options, scheduler } = this.#dependencies
      if (this.#mayDelete) await store.forgetKeys(scheduler.wallMs() - options.idempotencyWindowMs)
    },
    'delete old dead letters': () => this.#pruneDeadLetters(),
    'delete old results': async () => {
      const { store, scheduler } = this.#dependencies
      if (this.#mayDelete) await store.records.prune(Math.floor(scheduler.wallMs()))
    },
    'look for the jobs of other clusters': () => this.#findAbandoned(),
    // Once is enough, because each list adds the jobs that have finished since.
    'index the kept jobs of an earlier release': async () => {
      const { lists } = this.#dependencies.store.records
      this.#hasEnlisted ||= await enlistOutcomes(lists, () => !this.#isClosed)
    },
  }
  #hasEnlisted = false
  #wasWell = true
  /** Resting nodes take turns at the deletions that only free space. No job and no health check waits for those. */
  #mayDelete = true
  #timer: TimerHandle | null = null
  #running: Promise<void>
  #isClosed = false

  constructor(dependencies: CleanerDependencies) {
    this.#dependencies = dependencies
    this.#running = this.#run()
  }

  /** Resolves when the current run has finished. */
  close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    return this.#running
  }

  async #run(): Promise<void> {
    const { options, scheduler, failures } = this.#dependencies
    const turns = this.#wasWell ? this.#dependencies.turns() : null
    this.#mayDelete = ((turns && untilTurnMs(turns, deletionPace)) ?? 0) <= intervalMs
    let isWell = true
    for (const [name, task] of this.#dependencies.onlyEnqueues?.()
      ? []
      : Object.entries(this.#tasks)) {
      try {
        await task()
        failures.succeeded(name)
      } catch (error) {
        isWell = false
        if (!this.#isClosed) failures.failed(name, error)
      }
      if (this.#isClosed) return
    }
    this.#wasWell = isWell
    const delayMs = Math.min(isWell ? intervalMs : retryMs, options.idempotencyWindowMs)
    this.#timer = scheduler.after(delayMs, () => {
      this.#running = this.#run()
    })
  }

  async #pruneDeadLetters(): Promise<void> {
    const { store, options, scheduler } = this.#dependencies
    if (store.figures.dead === 0) return
    await deleteExpiredLetters(store, scheduler.wallMs(), () => !this.#isClosed)
    const { deadLettersKeptMs, deadLettersMax } = options
    if (deadLettersKeptMs !== undefined) {
      const beforeMs = scheduler.wallMs() - deadLettersKeptMs
      this.#logPruned(await store.purge({ beforeMs }), 'layers.messaging.deadLettersKeptMs')
    }
    if (deadLettersMax === undefined) return
    let removed = 0
    while (!this.#isClosed && store.figures.dead > deadLettersMax) {
      const count = await store.trimDeadLetters(deadLettersMax, batchSize)
      if (count === 0) break
      removed += count
    }
    this.#logPruned(removed, 'layers.messaging.deadLettersMax')
  }

  async #findAbandoned(): Promise<void> {
    const { store, scheduler, logger } = this.#dependencies
    const found = (await store.shared?.queues.abandoned(Math.floor(scheduler.wallMs()))) ?? []
    this.abandoned = found.map(({ cluster, count }) => {
      const title = `Jobs of the cluster ${cluster} are stranded`
      const detail = `the database has ${count} jobs of the cluster ${cluster}, which has no running node`
      const remedy = `Start that cluster, or move its jobs with movePostgresJobs(client, { from: '${cluster}', to }) of nodosum/postgres. Access rules must still allow the nodes that sent them.`
      if (!this.abandoned.some((known) => known.title === title))
        logger.warn({ event: 'message.stranded', count }, `${detail}. ${remedy}`)
      return { title, detail, remedy, severity: 'minor' }
    })
  }

  #logPruned(count: number, option: string): void {
    if (count === 0) return
    const fields = { event: 'message.forgotten', count, option }
    this.#dependencies.logger.warn(fields, `deleted ${count} dead letters that exceeded ${option}`)
  }
}
