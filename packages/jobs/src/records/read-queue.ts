import { isNodosumError } from '@nodosum/kernel'

interface Waiting extends PromiseWithResolvers<void> {
  readonly count: number
}

/** Bounds the results that are being read or sent at once. Further calls wait in their order. */
export class ReadQueue {
  readonly #resultsMax: () => number
  readonly #waiting = new Set<Waiting>()
  #running = 0

  constructor(resultsMax: () => number) {
    this.#resultsMax = resultsMax
  }

  get isIdle(): boolean {
    return this.#running === 0
  }

  /** @param count the most results that `read` can return */
  async run<Value>(read: () => Promise<Value>, count = 1): Promise<Value> {
    if (this.#waiting.size === 0 && this.#hasRoom(count)) this.#running += count
    else {
      const turn = { ...Promise.withResolvers<void>(), count }
      this.#waiting.add(turn)
      await turn.promise
    }
    try {
      return await read()
    } catch (error) {
      // During an outage, the queue would otherwise grow faster than its reads time out.
      if (isOutage(error)) {
        for (const { reject } of this.#waiting) reject(error)
        this.#waiting.clear()
      }
      throw error
    } finally {
      this.#running -= count
      for (const next of this.#waiting) {
        if (!this.#hasRoom(next.count)) break
        this.#waiting.delete(next)
        this.#running += next.count
        next.resolve()
      }
    }
  }

  #hasRoom(count: number): boolean {
    return this.#running === 0 || this.#running + count <= this.#resultsMax()
  }
}

/** One queue for each node that is in use, so that a frozen node delays only its own calls. */
export class NodeQueues {
  readonly #resultsMax: () => number
  readonly #queues = new Map<string, ReadQueue>()

  constructor(resultsMax: () => number) {
    this.#resultsMax = resultsMax
  }

  async run<Value>(node: string, read: () => Promise<Value>): Promise<Value> {
    const queue = this.#queues.getOrInsertComputed(node, () => new ReadQueue(this.#resultsMax))
    try {
      return await queue.run(read)
    } finally {
      if (queue.isIdle && this.#queues.get(node) === queue) this.#queues.delete(node)
    }
  }
}

function isOutage(error: unknown): boolean {
  return (
    isNodosumError(error, 'ERR_NODOSUM_STORE_FAILED') ||
    isNodosumError(error, 'ERR_NODOSUM_REQUEST_TIMEOUT')
  )
}
