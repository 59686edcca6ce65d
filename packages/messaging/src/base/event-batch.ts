import type { MessageToStore } from '@nodosum/kernel'

/**
 * The jobs of one event. Each takes the path of an ordinary job up to the store, and waits here until all have passed
 * their checks. The last to arrive writes them, without an await in between, so a transaction gets one statement.
 */
export class EventBatch {
  readonly #size: number
  readonly #jobs: MessageToStore[] = []
  readonly #written = Promise.withResolvers<readonly number[]>()
  #failure: { readonly error: unknown } | null = null

  constructor(size: number) {
    this.#size = size
  }

  /**
   * Resolves with the job's position.
   *
   * @param write stores all jobs or none, and resolves with their positions
   */
  add(
    job: MessageToStore,
    write: (jobs: readonly MessageToStore[]) => Promise<readonly number[]>,
  ): Promise<number> {
    const index = this.#jobs.push(job) - 1
    if (index === this.#size - 1)
      write(this.#jobs).then(this.#written.resolve, this.#written.reject)
    return this.#written.promise.then((positions) => positions[index] as number)
  }

  /** Awaits the call of each job. Rejects with the first failure, and only when nothing is running any more. */
  async settle<Result>(calls: readonly Promise<Result>[]): Promise<Result[]> {
    const results = await Promise.all(calls.map((call) => call.catch(this.#fail)))
    if (this.#failure !== null) throw this.#failure.error
    return results as Result[]
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= { error }
    if (this.#jobs.length === this.#size) return
    this.#written.promise.catch(() => undefined)
    // A plain error, because the engine would take a Nodosum error for a failure of the store.
    this.#written.reject(new Error('another job of the event was refused'))
  }
}
