import type { HealthProblem, TimerHandle } from '@nodosum/kernel'
import { BoundedMap, listNames, type TableSizes } from '@nodosum/kernel/internal'
import { membersOf } from '@nodosum/messaging/internal'
import { backlogTitle } from '../problem-titles.ts'
import type { Jobs } from '../queries/job-api.ts'
import type { Host } from '../workers/job-channel.ts'

const methodsMax = 256
/** The jobs of one method that are remembered, to find out when the problem is over. */
const idsMax = 16
const checkIntervalMs = 5_000
/** A problem whose jobs cannot be looked up, for example under access rules, ends after this time. */
const unconfirmedMaxMs = 600_000
const askTimeoutMs = 2_000

/** Asks a worker whether it has a message handler for a method. */
export interface HandlesRequest {
  readonly kind: 'handles'
  readonly application: string
  readonly method: string | null
  /** Asks for all such methods instead, each with whether it is a `job()`. */
  readonly listsAll?: true
  /** Asks for a `WorkerReport` instead. */
  readonly withState?: true
}

/** A job that was rejected before its handler. */
export interface UnusableJob {
  readonly code: 'ERR_NODOSUM_PAYLOAD_INVALID' | 'ERR_NODOSUM_NO_HANDLER'
  readonly messageId: string
  readonly application: string
  readonly method: string | null
  readonly logFields: object
  /** Lists the fields that do not match the schema. */
  fields(): readonly string[]
  /** Passes the error to the user's `onError`. */
  report(): void
}

interface Unusable {
  readonly ids: Set<string>
  seenMs: number
  /** Null while another worker has the method, as in a rolling deploy. */
  problem: HealthProblem | null
  askedMs: number
}

interface UnusableJobsDependencies
  extends Pick<Host, 'self' | 'directory' | 'scheduler' | 'logger' | 'channel'> {
  readonly jobs: Pick<Jobs, 'get'>
}

/**
 * Reports stored jobs that this worker cannot start, usually because a deploy has changed or removed their method.
 * No handler runs for them and no caller waits, so they would otherwise be retried unseen until they expire.
 */
export class UnusableJobs {
  readonly #dependencies: UnusableJobsDependencies
  /** By method and error code. */
  readonly #found = new BoundedMap<string, Unusable>(methodsMax)
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(dependencies: UnusableJobsDependencies) {
    this.#dependencies = dependencies
  }

  rejected(job: UnusableJob): void {
    const { scheduler } = this.#dependencies
    if (this.#isClosed) return
    const key = `${nameOf(job)} ${job.code}`
    const nowMs = scheduler.nowMs()
    const entry = this.#found.get(key) ?? {
      ...{ ids: new Set<string>(), seenMs: nowMs },
      ...{ problem: null, askedMs: Number.NEGATIVE_INFINITY },
    }
    entry.seenMs = nowMs
    if (entry.ids.size < idsMax) entry.ids.add(job.messageId)
    this.#found.setNewest(key, entry)
    this.#timer ??= scheduler.after(checkIntervalMs, () => void this.#check())
    if (job.code === 'ERR_NODOSUM_PAYLOAD_INVALID') return this.#report(entry, job)
    if (nowMs - entry.askedMs < askTimeoutMs) return
    entry.askedMs = nowMs
    void this.#hasOtherWorker(job).then((hasWorker) => {
      if (hasWorker) entry.problem = null
      else if (!this.#isClosed) this.#report(entry, job)
    })
  }

  problems(): HealthProblem[] {
    return [...this.#found.entries()].flatMap(([, { problem }]) => problem ?? [])
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#found)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #report(entry: Unusable, job: UnusableJob): void {
    if (entry.problem !== null) return
    const { code, application, method, logFields } = job
    const [name, fields] = [nameOf(job), job.fields()]
    const problem =
      code === 'ERR_NODOSUM_NO_HANDLER'
        ? {
            title: `No worker has the method ${name}`,
            detail: `stored jobs of ${name} are waiting, because no worker has this method`,
            remedy: `Deploy a handler for ${name}. To see the jobs, run "nodosum jobs list --application ${application}". If they are no longer needed, remove any schedule that enqueues them, and cancel them with "nodosum jobs cancel-all".`,
          }
        : {
            title: `Stored jobs of ${name} are invalid`,
            detail: `a stored job of ${name} ${fields.length === 0 ? 'cannot be decoded' : `does not match its schema at ${listNames(fields)}`}`,
            remedy:
              'Deploy a schema that also accepts the stored payloads, or find the jobs with "nodosum jobs list" and run "nodosum jobs cancel ID". Unless another worker accepts them, they are retried until their attempts run out.',
          }
    const subject = { kind: 'queue', name: application } as const
    entry.problem = { ...problem, subject, explains: [backlogTitle(application)] }
    const { detail, remedy } = problem
    this.#dependencies.logger.warn(
      { event: 'job.unusable', method, ...logFields, error_code: code },
      `${detail}. ${remedy}`,
    )
    job.report()
  }

  async #hasOtherWorker({ application, method }: UnusableJob): Promise<boolean> {
    const { self, directory, channel } = this.#dependencies
    const request: HandlesRequest = { kind: 'handles', application, method }
    const others = membersOf(directory, application).filter((node) => node !== self)
    const answers = await Promise.allSettled(
      others.map((node) => channel.request(node, request, { timeoutMs: askTimeoutMs })),
    )
    // A worker that is slow may have the method.
    return answers.some((answer) => answer.status === 'rejected' || answer.value === true)
  }

  /** A backoff can last hours, so a problem ends when its jobs are gone, rather than after a quiet time. */
  async #check(): Promise<void> {
    const { scheduler } = this.#dependencies
    for (const [key, entry] of [...this.#found.entries()]) {
      if (scheduler.nowMs() - entry.seenMs < checkIntervalMs || this.#isClosed) continue
      if (entry.problem === null || !(await this.#isPending(entry))) this.#found.delete(key)
    }
    const isNeeded = this.#found.size > 0 && !this.#isClosed
    this.#timer = isNeeded ? scheduler.after(checkIntervalMs, () => void this.#check()) : null
  }

  async #isPending({ ids, seenMs }: Unusable): Promise<boolean> {
    const { jobs, scheduler } = this.#dependencies
    try {
      for (const id of ids) {
        const job = await jobs.get(id)
        if (job !== null && job.state !== 'dead') return true
        ids.delete(id)
      }
      return false
    } catch {
      return scheduler.nowMs() - seenMs < unconfirmedMaxMs
    }
  }
}

function nameOf({ application, method }: UnusableJob): string {
  return method === null ? application : `${application}.${method}`
}
