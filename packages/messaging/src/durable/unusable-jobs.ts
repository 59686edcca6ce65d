import { backlogTitle, type JobChannel, type Jobs, membersOf } from '@nodosum/jobs/internal'
import {
  BoundedMap,
  type HealthProblem,
  listNames,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import { declaredPaths } from '../base/declared-path.ts'
import { errorOf } from '../base/failure.ts'
import type { Schema } from '../base/standard-schema.ts'
import type { HandlerContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { Failure } from '../wire/message-frames.ts'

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
  /** Asks for all such methods instead, each with whether it is a `job()`. Earlier releases ignore it. */
  readonly listsAll?: true
}

interface Unusable {
  readonly ids: Set<string>
  seenMs: number
  /** Null while another worker has the method, as in a rolling deploy. */
  problem: HealthProblem | null
  askedMs: number
}

interface UnusableJobsDependencies
  extends Pick<Environment, 'self' | 'directory' | 'scheduler' | 'logger' | 'middleware'> {
  channel(): JobChannel
  schemaOf(job: HandlerContext): Schema | undefined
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

  /** Call when a job was rejected before its handler. @param payload undefined if it was not decoded */
  rejected(failure: Failure, context: HandlerContext, payload?: unknown): void {
    const { scheduler } = this.#dependencies
    const isInvalid = failure.code === 'ERR_NODOSUM_PAYLOAD_INVALID'
    const isUnknown = failure.code === 'ERR_NODOSUM_NO_HANDLER' && failure.remoteCode === ''
    if (this.#isClosed || !(isInvalid || isUnknown)) return
    const key = `${nameOf(context)} ${failure.code}`
    const nowMs = scheduler.nowMs()
    const entry = this.#found.get(key) ?? {
      ...{ ids: new Set<string>(), seenMs: nowMs },
      ...{ problem: null, askedMs: Number.NEGATIVE_INFINITY },
    }
    entry.seenMs = nowMs
    if (entry.ids.size < idsMax) entry.ids.add(context.messageId)
    this.#found.setNewest(key, entry)
    this.#timer ??= scheduler.after(checkIntervalMs, () => void this.#check())
    if (isInvalid) return this.#report(entry, failure, context, payload)
    if (nowMs - entry.askedMs < askTimeoutMs) return
    entry.askedMs = nowMs
    void this.#hasOtherWorker(context).then((hasWorker) => {
      if (hasWorker) entry.problem = null
      else if (!this.#isClosed) this.#report(entry, failure, context, payload)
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

  #report(entry: Unusable, failure: Failure, context: HandlerContext, payload: unknown): void {
    if (entry.problem !== null) return
    const { self, logger, middleware } = this.#dependencies
    const error = errorOf(failure, self)
    const name = nameOf(context)
    const issues = (error.details.issues ?? []) as readonly string[]
    const fields = declaredPaths(issues, this.#dependencies.schemaOf(context))
    const problem =
      error.code === 'ERR_NODOSUM_NO_HANDLER'
        ? {
            title: `No worker has the method ${name}`,
            detail: `stored jobs of ${name} are waiting, because no worker has this method`,
            remedy: `Deploy a handler for ${name}. To see the jobs, run "nodosum jobs list --application ${context.application}".`,
          }
        : {
            title: `Stored jobs of ${name} are invalid`,
            detail: `a stored job of ${name} ${fields.length === 0 ? 'cannot be decoded' : `does not match its schema at ${listNames(fields)}`}`,
            remedy:
              'Deploy a schema that also accepts the stored payloads, or find the jobs with "nodosum jobs list" and run "nodosum jobs cancel ID". Unless another worker accepts them, they are retried until their attempts run out.',
          }
    const subject = { kind: 'queue', name: context.application } as const
    entry.problem = { ...problem, subject, explains: [backlogTitle(context.application)] }
    const { detail, remedy } = problem
    const { method, logFields } = context
    logger.warn(
      { event: 'job.unusable', method, ...logFields, error_code: error.code },
      `${detail}. ${remedy}`,
    )
    middleware?.reportRejected(error, payload, context)
  }

  async #hasOtherWorker({ application, method }: HandlerContext): Promise<boolean> {
    const { self, directory, channel } = this.#dependencies
    const request: HandlesRequest = { kind: 'handles', application, method }
    const others = membersOf(directory, application).filter((node) => node !== self)
    const answers = await Promise.allSettled(
      others.map((node) => channel().request(node, request, { timeoutMs: askTimeoutMs })),
    )
    // A worker that is slow, or of a release that cannot answer, may have the method.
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

function nameOf({ application, method }: HandlerContext): string {
  return method === null ? application : `${application}.${method}`
}
