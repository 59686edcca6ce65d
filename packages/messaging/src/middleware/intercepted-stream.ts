import { type AsyncScope, captureScope } from '../base/async-scope.ts'
import { invalid } from '../base/failure.ts'

const done: IteratorReturnResult<undefined> = { done: true, value: undefined }

/**
 * A stream that runs inside middleware, whose `next()` settles when the stream ends. A generator resumes in
 * the async context of its reader, so each step re-enters the context that the middleware has set up.
 */
export class InterceptedStream implements AsyncIterableIterator<unknown> {
  /** Resolves when the source is open, or will never be. */
  readonly #opened = Promise.withResolvers<void>()
  readonly #ended = Promise.withResolvers<void>()
  readonly #outcome: Promise<unknown>
  #source: { readonly iterator: AsyncIterator<unknown>; readonly scope: AsyncScope } | null = null
  #isOver = false
  #isReported = false

  constructor(
    runChain: (last: () => unknown) => Promise<unknown>,
    open: () => AsyncIterator<unknown>,
  ) {
    const chain = runChain(() => {
      if (this.#source !== null)
        throw invalid('a middleware called next() twice for a stream, which cannot be restarted')
      if (this.#isOver) return
      this.#source = { iterator: open(), scope: captureScope() }
      this.#opened.resolve()
      return this.#ended.promise
    })
    this.#outcome = this.#closeAfter(chain)
    // The reader gets the error from its next read.
    this.#outcome.catch(() => undefined)
  }

  async next(): Promise<IteratorResult<unknown, undefined>> {
    if (this.#source === null) await this.#opened.promise
    if (this.#source !== null && !this.#isOver) {
      const { iterator, scope } = this.#source
      try {
        const step = await scope.runInAsyncScope(() => iterator.next())
        if (step.done !== true) return step
        this.#isOver = true
        this.#ended.resolve()
      } catch (error) {
        this.#ended.reject(error)
      }
    }
    return await this.#finish()
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    await this.#close()
    return await this.#finish()
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  /** Middleware that ends before the source does must not leave it open. */
  async #closeAfter(chain: Promise<unknown>): Promise<void> {
    try {
      await chain
    } finally {
      await this.#close()
    }
  }

  async #close(): Promise<void> {
    if (this.#isOver) return
    this.#isOver = true
    this.#opened.resolve()
    const source = this.#source
    try {
      await source?.scope.runInAsyncScope(() => source.iterator.return?.())
      this.#ended.resolve()
    } catch (error) {
      this.#ended.reject(error)
    }
  }

  /** Waits for the middleware. Like a generator, the stream throws its error only once. */
  async #finish(): Promise<IteratorReturnResult<undefined>> {
    try {
      await this.#outcome
    } catch (error) {
      if (this.#isReported) return done
      this.#isReported = true
      throw error
    }
    return done
  }
}
