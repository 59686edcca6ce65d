import { type AbortController, type AbortSignal, newAbortController } from './abort.ts'
import { isError } from './any-realm.ts'
import { errorFields } from './error-fields.ts'
import { invariant } from './invariant.ts'
import type { Logger } from './logger.ts'
import { isNodosumError, NodosumError } from './nodosum-error.ts'
import { callListener, catchRejection } from './thenable.ts'

/**
 * Isolates failures of callbacks and background tasks: an exception is logged as `task.failed` and counted,
 * and never becomes an unhandled rejection. `close` waits for running tasks.
 */
export class Supervisor {
  readonly #logger: Logger
  readonly #name: string
  readonly #tasksMax: number
  readonly #onFailure: ((failure: { task: string; error: unknown }) => void) | undefined
  readonly #controller: AbortController = newAbortController()
  #failures = 0
  #running = 0
  #closed: Promise<void> | undefined
  #allEnded: (() => void) | undefined

  /**
   * @param options.name the `component` field in log lines
   * @param options.tasksMax maximum number of concurrent tasks; default 1,024
   * @param options.onFailure called after each failure is logged; its own exceptions are logged too
   */
  constructor(options: {
    logger: Logger
    name: string
    tasksMax?: number
    onFailure?: (failure: { task: string; error: unknown }) => void
  }) {
    const tasksMax = options.tasksMax ?? 1_024
    invariant(Number.isInteger(tasksMax) && tasksMax >= 1, 'the task limit must be 1 or more')
    this.#logger = options.logger
    this.#name = options.name
    this.#tasksMax = tasksMax
    this.#onFailure = options.onFailure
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
    if (this.#running >= this.#tasksMax) {
      throw new NodosumError(
        'ERR_NODOSUM_LIMIT_PENDING',
        `${this.#name}: too many tasks, ${this.#tasksMax} are running; '${task}' was not started`,
        { details: { component: this.#name, task, tasksMax: this.#tasksMax } },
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
    this.#log(task, error, `${this.#name}: ${task} failed`)
    callListener(
      () => this.#onFailure?.({ task, error }),
      (second) => this.#log(task, second, `${this.#name}: the failure handler threw for ${task}`),
    )
  }

  #log(task: string, error: unknown, message: string): void {
    const fields = { event: 'task.failed', component: this.#name, task }
    callListener(
      () => this.#logger.error({ ...fields, ...errorFields(error) }, message),
      // A failing logger must not break the caller.
      () => undefined,
    )
  }
}
