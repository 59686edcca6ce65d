import type { Scheduler } from '@nodosum/kernel'

interface RequestBatcherDependencies<Request> {
  /** Sends one batch, and resolves with the responses in the same order. */
  readonly send: (to: string, requests: readonly Request[]) => Promise<readonly unknown[]>
  /** Maximum number of requests per batch. */
  readonly batchMax: number
  readonly scheduler: Pick<Scheduler, 'soon' | 'immediate'>
}

interface Waiting<Request> {
  readonly request: Request
  readonly response: PromiseWithResolvers<unknown>
}

/** Batches the requests to a node that are made in one turn of the event loop. */
export class RequestBatcher<Request> {
  readonly #dependencies: RequestBatcherDependencies<Request>
  readonly #waiting = new Map<string, Waiting<Request>[]>()

  constructor(dependencies: RequestBatcherDependencies<Request>) {
    this.#dependencies = dependencies
  }

  add(to: string, request: Request): Promise<unknown> {
    const response = Promise.withResolvers<unknown>()
    const waiting = this.#waiting.get(to)
    if (waiting !== undefined) waiting.push({ request, response })
    else {
      this.#waiting.set(to, [{ request, response }])
      const flush = (): void => this.#flush(to)
      const { scheduler } = this.#dependencies
      if (scheduler.soon === undefined) scheduler.immediate(flush)
      else scheduler.soon(flush)
    }
    return response.promise
  }

  #flush(to: string): void {
    const waiting = this.#waiting.get(to) ?? []
    this.#waiting.delete(to)
    const { batchMax } = this.#dependencies
    for (let from = 0; from < waiting.length; from += batchMax) {
      void this.#send(to, waiting.slice(from, from + batchMax))
    }
  }

  async #send(to: string, batch: readonly Waiting<Request>[]): Promise<void> {
    try {
      const requests = batch.map(({ request }) => request)
      const responses = await this.#dependencies.send(to, requests)
      for (const [index, { response }] of batch.entries()) response.resolve(responses[index])
    } catch (error) {
      for (const { response } of batch) response.reject(error)
    }
  }
}
