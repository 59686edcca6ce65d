import { type AbortController, type AbortSignal, newAbortController } from './abort.ts'
import { isError } from './any-realm.ts'
import { errorFields } from './error-fields.ts'
import type { Logger } from './logger.ts'
import { isNodosumError, NodosumError } from './nodosum-error.ts'
import { callListener, catchRejection } from './thenable.ts'

/** Maximum number of concurrent tasks. */
const tasksMax = 1_024

/**
 * Isolates failures of callbacks and background tasks: an exception is logged as `task.failed` and counted,
 * and never becomes an unhandled rejection. `close` waits for running tasks.
 */
export class Supervisor {
  readonly #logger: Logger
  readonly #name: string
  readonly #controller: AbortController = newAbortController()
  #failures = 0
  #running = 0
  #closed: Promise<void> | undefined
  #allEnded: (() => void) | undefined

  /** @param options.name the `component` field in log lines */
  constructor(options: { logger: Logger; name: string }) {
    this.#logger = options.logger
    this.#name = options.name
  }

  /** Number of callbacks and tasks that have thrown. */
  get failures(): number {
    return this.#failures
  }

  /** Number of running tasks. */
  get running(): number {
    return this.#running
  }

  /**
   * Wraps a timer, socket or event callback so that it neither throws nor leaves a rejection unhandled. The
   * wrapper keeps working after `close`, because event sources close later.
   */
  guard<A extends unknown[]>(task: string, run: (...given: A) => void): (...given: A) => void {
    return (...given: A): void => {
      try {
        const result: unknown = run(...given)
        if (result !== undefined) catchRejection(result, (error) => this.#failed(task, error))
      } catch (error) {
        this.#failed(task, error)
      }
    }
  }

  /**
   * Starts a background task, which should stop soon after its signal aborts. Rejecting because of that abort
   * is not a failure.
   *
   * @throws `ERR_NODOSUM_LIMIT_PENDING` if `tasksMax` tasks are running
   * @throws `ERR_NODOSUM_SHUT_DOWN` after `close`
   */
  run(task: string, work: (signal: AbortSignal) => Promise<void>): void {
    if (this.#closed !== undefined) {
      throw new NodosumError(
        'ERR_NODOSUM_SHUT_DOWN',
        `${this.#name} is closed; '${task}' was not started`,
        { details: { component: this.#name, task } },
      )
    }
    if (this.#running >= tasksMax) {
      throw new NodosumError(
        'ERR_NODOSUM_LIMIT_PENDING',
        `${this.#name}: too many tasks, ${tasksMax} are running; '${task}' was not started`,
        { details: { component: this.#name, task, tasksMax } },
      )
    }
    this.#running += 1
    void this.#attempt(task, work)
  }

  /**
   * Aborts all tasks and resolves when they have ended. Idempotent. A task that ignores its signal delays
   * `close`, and a task that awaits `close` deadlocks.
   */
  close(): Promise<void> {
    if (this.#closed !== undefined) return this.#closed
    this.#closed = new Promise<void>((resolve) => {
      this.#allEnded = resolve
    })
    this.#controller.abort(new NodosumError('ERR_NODOSUM_SHUT_DOWN', `${this.#name} is closing`))
    if (this.#running === 0) this.#allEnded?.()
    return this.#closed
  }

  async #attempt(task: string, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    try {
      await work(this.#controller.signal)
    } catch (error) {
      if (!this.#isAbort(error)) this.#failed(task, error)
    }
    this.#running -= 1
    if (this.#running === 0) this.#allEnded?.()
  }

  #isAbort(error: unknown): boolean {
    const signal = this.#controller.signal
    if (!signal.aborted) return false
    if (error === signal.reason || isNodosumError(error, 'ERR_NODOSUM_CANCELLED')) return true
    // Node.js APIs reject with AbortError when their signal aborts.
    return isError(error) && error.name === 'AbortError'
  }

  #failed(task: string, error: unknown): void {
    this.#failures += 1
    const fields = { event: 'task.failed', component: this.#name, task }
    const message = `${this.#name}: ${task} failed`
    callListener(
      () => this.#logger.error({ ...fields, ...errorFields(error) }, message),
      // A failing logger must not break the caller.
      () => undefined,
    )
  }
}
