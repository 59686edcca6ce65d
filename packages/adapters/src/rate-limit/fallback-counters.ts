import {
  applyCommand,
  type Command,
  type Count,
  type Counter,
  clock,
  createCounter,
} from './counter.ts'

const generationMax = 10_000

/** Counts in this process while an owner is unavailable. Two generations approximate LRU eviction. */
export class FallbackCounters {
  #current = new Map<string, Counter>()
  #previous = new Map<string, Counter>()

  apply(command: Command): Count {
    const [key] = command
    const counter = this.#current.get(key) ?? this.#previous.get(key) ?? createCounter()
    if (this.#current.set(key, counter).size >= generationMax) {
      this.#previous = this.#current
      this.#current = new Map()
    }
    return applyCommand(counter, command, clock.nowMs)
  }

  delete(key: string): void {
    this.#current.delete(key)
    this.#previous.delete(key)
  }
}
