import type { SharedJobs } from '@nodosum/kernel'

type Page = Awaited<ReturnType<SharedJobs['finishedSteps']>>

/** No further page is read while this many bytes wait for their steps. */
const heldBytesMax = 8 * 1_048_576

/**
 * Reads ahead the results that a resumed job will ask for. A stored result never changes, so none can be stale. A step
 * that is missing here may still have finished: only the store can say that it has not.
 */
export class FinishedSteps {
  readonly #read: (offset: number) => Promise<Page>
  readonly #values = new Map<string, string>()
  #heldBytes = 0
  #next: number | null = 0
  #reading: Promise<void> | null = null

  constructor(read: (offset: number) => Promise<Page>) {
    this.#read = read
  }

  /** Returns the value of a step's record, and forgets it. */
  async take(name: string): Promise<string | undefined> {
    while (!this.#values.has(name) && this.#next !== null && this.#heldBytes < heldBytesMax) {
      this.#reading ??= this.#readPage(this.#next).finally(() => {
        this.#reading = null
      })
      await this.#reading
    }
    const value = this.#values.get(name)
    this.#values.delete(name)
    this.#heldBytes -= value?.length ?? 0
    return value
  }

  async #readPage(offset: number): Promise<void> {
    const { steps, next } = await this.#read(offset)
    for (const { name, value } of steps) {
      if (!this.#values.has(name)) this.#heldBytes += value.length
      this.#values.set(name, value)
    }
    this.#next = next
  }
}
