import { JobReporter, type ScopedKey } from '@nodosum/jobs/internal'
import type { HandlerContext } from '../contracts/handler-context.ts'
import { JobRun, type JobRunDependencies } from './job-run.ts'

/** Keeps a job's result where its worker keeps the idempotency key, and gives it to the jobs that repeat the key. */
export class KeyResults {
  readonly #runs: JobRunDependencies

  constructor(runs: JobRunDependencies) {
    this.#runs = runs
  }

  /** Call before the key is recorded, so that a job which finds the key also finds the result. */
  async keep(key: ScopedKey, context: HandlerContext): Promise<void> {
    const result = context instanceof JobRun ? JobRun.resultOf(context) : undefined
    if (result === undefined) return
    const { application, method } = context
    const { outbox, store } = this.#runs.durable
    if (store?.records !== undefined) await outbox?.keys.keepResult(key, result)
    else this.#runs.results.add(cacheIdOf(key), { application, method, result })
  }

  /** Reports the kept result as that of a job whose handler was skipped. */
  async repeat(key: ScopedKey, { messageId, application, method }: HandlerContext): Promise<void> {
    const { results, jobs } = this.#runs
    const result =
      results.get(cacheIdOf(key))?.result ?? (await this.#runs.durable.outbox?.keys.resultOf(key))
    if (result === undefined) return
    results.add(messageId, { application, method, result })
    const holder = jobs.holderOf(messageId)
    if (holder !== undefined)
      await new JobReporter(messageId, { ...this.#runs, holder: () => holder }).finish(result)
  }
}

function cacheIdOf({ application, key, fingerprint }: ScopedKey): string {
  return `${application} ${fingerprint} ${key}`
}
