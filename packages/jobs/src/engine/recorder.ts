import { isNodosumError, type StoredMessage, type TimerHandle } from '@nodosum/kernel'
import type { Envelope, OutboxDependencies } from '../ports.ts'
import {
  type EncodedStatus,
  finishedStatus,
  jobOf,
  type Progress,
  recordGraceMs,
} from '../records/job-status.ts'
import { outcomeRecord } from '../records/kept-job.ts'
import type { JobFeatures } from '../records/stored-call.ts'
import type { OutboxState } from './outbox-state.ts'
import type { Workers } from './workers.ts'

/** Waiters get each report at once. The store gets only the last one of this interval. */
const progressIntervalMs = 250

/** An attempt of a job whose method keeps something. */
export interface KeptAttempt {
  readonly message: StoredMessage
  readonly call: Envelope
  readonly startedMs: number
  /** Unknown if this node has attached to an attempt that was already running. */
  readonly worker: string | undefined
  result: string | undefined
  progress: Progress
  /** Set while the store lacks the last progress. */
  timer: TimerHandle | null
  isWriting: boolean
}

interface RecorderDependencies
  extends Pick<OutboxDependencies, 'store' | 'scheduler' | 'self' | 'onJobEvent'> {
  readonly state: OutboxState
  readonly workers: Pick<Workers<never>, 'fetchResult'>
  nowMs(): number
}

/** Stores the progress and the results that workers report for the attempts which this node has claimed. */
export class Recorder {
  readonly #dependencies: RecorderDependencies
  /** By message id. Bounded by `deliveringMax`, and the claimer counts their results. */
  readonly #attempts = new Map<string, KeptAttempt>()

  constructor(dependencies: RecorderDependencies) {
    this.#dependencies = dependencies
  }

  begin(message: StoredMessage, call: Envelope, worker: string | undefined): KeptAttempt {
    const startedMs = this.#dependencies.nowMs()
    const reported = { result: undefined, progress: {}, timer: null, isWriting: false }
    const attempt = { message, call, startedMs, worker, ...reported }
    this.#attempts.set(message.id, attempt)
    return attempt
  }

  report(
    id: string,
    from: string,
    { progress, result }: Pick<EncodedStatus, 'progress' | 'result'>,
  ): void {
    const attempt = this.#attempts.get(id)
    if (attempt === undefined || from !== (attempt.worker ?? from)) return
    if (typeof result === 'string') this.#holdResult(attempt, result)
    if (typeof progress !== 'string' || progress === attempt.progress.progress) return
    const { progressOrder = 0 } = attempt.progress
    const clock = this.#dependencies.nowMs() * 1_000
    attempt.progress = { progress, progressOrder: Math.max(progressOrder + 1, clock) }
    this.#writeLater(attempt)
    this.#publish(attempt)
  }

  /** Publishes a running job's last progress again, for a new waiter. */
  republish(id: string): void {
    const attempt = this.#attempts.get(id)
    if (attempt?.progress.progress !== undefined) this.#publish(attempt)
  }

  /** Call when the attempt has failed. */
  failed(attempt: KeptAttempt): void {
    if (attempt.timer !== null) this.#writeProgress(attempt)
    this.#end(attempt)
    this.#holdResult(attempt, undefined)
  }

  /**
   * Stores the outcome. Delete the job afterwards: a crash in between repeats it, but never loses a result.
   *
   * @returns null if this node is closing and could not get the result, which the job's next claimant still can
   */
  async completed(attempt: KeptAttempt, finishedMs: number): Promise<EncodedStatus | null> {
    try {
      return await this.#storeOutcome(attempt, finishedMs)
    } finally {
      this.#holdResult(attempt, undefined)
    }
  }

  /** A worker's slot is free once it has reported, so a slow store would otherwise let results pile up here. */
  #holdResult(attempt: KeptAttempt, result: string | undefined): void {
    const [{ resultBytes }, { application }] = [this.#dependencies.state, attempt.message]
    const change = (result?.length ?? 0) - (attempt.result?.length ?? 0)
    const bytes = (resultBytes.get(application) ?? 0) + change
    attempt.result = result
    if (bytes === 0) resultBytes.delete(application)
    else resultBytes.set(application, bytes)
  }

  async #storeOutcome(attempt: KeptAttempt, finishedMs: number): Promise<EncodedStatus | null> {
    const { store, state, workers, self } = this.#dependencies
    const { message, call, worker, startedMs, progress } = attempt
    const features = call.features as JobFeatures
    this.#end(attempt)
    if (features.hasResult) {
      this.#holdResult(attempt, attempt.result ?? (await workers.fetchResult?.(message)))
      if (attempt.result === undefined && state.isClosed) return null
    }
    const stored = { ...message, worker, startedMs, payloadBytes: message.payload.length }
    const job = jobOf({ ...stored, state: 'running', runAtMs: 0 }, call, self)
    const status = {
      ...finishedStatus(job, features, 'completed', finishedMs),
      ...progress,
      result: attempt.result,
    }
    const outcome = outcomeRecord(status, call, message.payload)
    await state.persist(async () => {
      await store.records.write(outcome, false).catch((error: unknown) => {
        // A full disk must not keep the job from being deleted.
        if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
        state.reportError(error)
      })
    })
    return status
  }

  #end(attempt: KeptAttempt): void {
    attempt.timer?.cancel()
    if (this.#attempts.get(attempt.message.id) === attempt)
      this.#attempts.delete(attempt.message.id)
  }

  #publish({ message: { id, application }, call, progress }: KeptAttempt): void {
    this.#dependencies.onJobEvent?.({ id, application, method: call.method ?? null, progress })
  }

  #writeLater(attempt: KeptAttempt): void {
    attempt.timer ??= this.#dependencies.scheduler.after(progressIntervalMs, () => {
      attempt.timer = null
      if (attempt.isWriting) this.#writeLater(attempt)
      else this.#writeProgress(attempt)
    })
  }

  #writeProgress(attempt: KeptAttempt): void {
    const { store, state, nowMs } = this.#dependencies
    const [{ id }, value] = [attempt.message, JSON.stringify(attempt.progress)]
    attempt.isWriting = true
    void store.records
      .write({ id, name: 'progress', value, expiresMs: nowMs() + recordGraceMs }, true)
      .catch(state.reportError)
      .then(() => {
        attempt.isWriting = false
      })
  }
}
