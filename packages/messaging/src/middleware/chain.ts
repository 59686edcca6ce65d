import { type AsyncScope, captureScope } from '../base/current-handler.ts'
import { invalid } from '../base/failure.ts'

/** Runs the remaining middleware and then the handler or call, and settles with their outcome. */
export type Next = () => Promise<unknown>

/** A list of middleware, outermost first. */
export class Chain<Call extends { readonly kind: string }> {
  readonly #option: string
  readonly #middleware: readonly ((call: Call, next: Next) => unknown)[]

  /** @param option the name of the list, for errors */
  constructor(option: string, middleware: readonly ((call: Call, next: Next) => unknown)[]) {
    this.#option = option
    this.#middleware = [...middleware]
  }

  get isEmpty(): boolean {
    return this.#middleware.length === 0
  }

  /** Calls `last` synchronously unless a middleware awaits first, so that messages keep their order. */
  async run(call: Call, last: () => unknown, index = 0): Promise<unknown> {
    const middleware = this.#middleware[index]
    if (middleware === undefined) return await last()
    let inner: Promise<unknown> | undefined
    let hasEnded = false
    const next: Next = () => {
      inner = hasEnded
        ? Promise.reject(invalid(`${this.#option}[${index}] called next() after it had returned`))
        : this.run(call, last, index + 1)
      // A middleware that drops this promise must not crash the process.
      inner.catch(ignore)
      return inner
    }
    let result: unknown
    try {
      result = await middleware(call, next)
    } finally {
      hasEnded = true
    }
    // Only a request has a reply to replace. Elsewhere a value is an accident, such as the id of an error report.
    if (result === null || (result !== undefined && call.kind === 'request')) return result
    // A forgotten `await` or `return` must not ack a job that is still running or has failed.
    if (inner !== undefined) {
      const outcome = await inner
      return result === undefined ? outcome : result
    }
    const missing = call.kind === 'request' ? 'a value' : 'null'
    throw invalid(
      `${this.#option}[${index}] neither called next() nor returned ${missing}; return next(), or return null to skip the call`,
    )
  }

  /** Like `run`, and calls `onRefusal` if middleware throws before `last` has started. */
  async runReporting(
    call: Call,
    last: () => unknown,
    onRefusal: (cause: unknown) => void,
  ): Promise<unknown> {
    let hasStarted = false
    try {
      return await this.run(call, () => {
        hasStarted = true
        return last()
      })
    } catch (error) {
      if (!hasStarted) onRefusal(error)
      throw error
    }
  }
}

function ignore(): void {}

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
