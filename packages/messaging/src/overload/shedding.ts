import type { Logger } from '@nodosum/kernel'
import { LogThrottle } from '@nodosum/kernel/internal'
import { refusal } from '../base/failure.ts'
import type { Failure } from '../wire/message-frames.ts'

/** Minimum interval between log entries of one application. */
const logIntervalMs = 10_000

/** A method's rejections within this time share one message, so that it is built and encoded once. */
const reuseMs = 50

/** Builds, counts and logs an application's rejections of calls that it would answer too late. */
export class Shedding {
  count = 0
  readonly #application: string
  readonly #logger: Logger
  readonly #warnings = new LogThrottle(logIntervalMs)
  #last: { readonly method: string | null; readonly atMs: number; failure: Failure } | null = null

  constructor(application: string, logger: Logger) {
    this.#application = application
    this.#logger = logger
  }

  reject(method: string | null, reason: string, nowMs: number): Failure {
    this.count += 1
    const last = this.#last
    if (last?.method === method && nowMs - last.atMs < reuseMs) return last.failure
    const application = this.#application
    const name = method === null ? application : `${application}.${method}`
    const message = `${name} is overloaded and ${reason}; add nodes or lower the call rate`
    if (this.#warnings.allows(nowMs)) {
      this.#logger.warn({ event: 'request.shed', application, method, count: this.count }, message)
    }
    this.#last = { method, atMs: nowMs, failure: refusal('ERR_NODOSUM_OVERLOAD', message) }
    return this.#last.failure
  }
}
