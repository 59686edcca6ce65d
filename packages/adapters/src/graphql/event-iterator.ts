import { type EventBus, gapError, type Listener } from './event-bus.ts'

const backlogMax = 10_000
const backlogSizeMax = 16 * 2 ** 20
const done = { done: true, value: undefined } as const

/**
 * The events of some triggers, with a bounded backlog. It is not an async generator, whose `return` would wait for
 * the next event, and so leak the subscriptions of disconnected clients.
 */
export class EventIterator<Payload> implements AsyncIterableIterator<Payload> {
  readonly #bus: EventBus
  readonly #triggers: readonly string[]
  readonly #backlog: { readonly value: Payload; readonly size: number }[] = []
  readonly #readers: PromiseWithResolvers<IteratorResult<Payload>>[] = []
  readonly #listener: Listener = {
    push: (payload, size) => this.#push(payload as Payload, size),
    fail: (error) => this.#end(error),
  }
  #backlogSize = 0
  #state: 'new' | 'listening' | 'ended' = 'new'
  /** Thrown once, after the backlog. */
  #error: Error | null = null

  constructor(bus: EventBus, triggers: readonly string[]) {
    this.#bus = bus
    this.#triggers = triggers
  }

  async next(): Promise<IteratorResult<Payload>> {
    // An iterator that is never read is never returned either, so it must not be registered earlier.
    if (this.#state === 'new') {
      for (const trigger of this.#triggers) this.#bus.add(trigger, this.#listener)
      this.#state = 'listening'
    }
    const event = this.#backlog.shift()
    if (event !== undefined) {
      this.#backlogSize -= event.size
      return { done: false, value: event.value }
    }
    const reader = Promise.withResolvers<IteratorResult<Payload>>()
    this.#readers.push(reader)
    if (this.#state === 'ended') this.#releaseReaders()
    return await reader.promise
  }

  async return(): Promise<IteratorResult<Payload>> {
    this.#backlog.length = 0
    this.#end(null)
    return done
  }

  async throw(error: unknown): Promise<never> {
    await this.return()
    throw error
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  #push(value: Payload, size: number): void {
    if (this.#state === 'ended') return
    const reader = this.#readers.shift()
    if (reader !== undefined) {
      reader.resolve({ done: false, value })
    } else if (this.#backlog.length < backlogMax && this.#backlogSize < backlogSizeMax) {
      this.#backlog.push({ value, size })
      this.#backlogSize += size
    } else {
      // A stalled client may never read its backlog, and has to query again anyway.
      this.#backlog.length = 0
      this.#end(gapError('the client is too far behind'))
      this.#bus.reporter.warn(
        'behind',
        `a subscription ended because it fell ${backlogMax} events or ${backlogSizeMax} characters behind; its client must subscribe and query again`,
      )
    }
  }

  #end(error: Error | null): void {
    for (const trigger of this.#triggers) this.#bus.remove(trigger, this.#listener)
    this.#state = 'ended'
    this.#error = error
    this.#releaseReaders()
  }

  #releaseReaders(): void {
    for (const reader of this.#readers.splice(0)) {
      if (this.#error === null) reader.resolve(done)
      else reader.reject(this.#error)
      this.#error = null
    }
  }
}
