import type { SharedJobs } from '@nodosum/kernel'
import { hashText } from '@nodosum/kernel/internal'

/** This node's copy of the paused queues of a shared store. */
export class Pauses {
  /** The paused methods of each application, as the hashes that routes hold. Null stands for all. */
  #paused = new Map<string, (number | null)[]>()
  #names: readonly string[] = []
  #reads = 0
  #applied = 0

  get isEmpty(): boolean {
    return this.#paused.size === 0
  }

  /** Whether the application, or its method with this hash, is paused. */
  stops(application: string, method?: number): boolean {
    return this.#paused.get(application)?.some((one) => one === null || one === method) === true
  }

  hasMethod(application: string, method: number): boolean {
    return this.#paused.get(application)?.includes(method) === true
  }

  affects(application: string): boolean {
    return this.#paused.has(application)
  }

  /** Names what is paused of an application: itself, or else its methods, such as `mail/send`. */
  queuesOf(application: string): string[] {
    if (this.stops(application)) return [application]
    return this.#names
      .filter((name) => name.startsWith(`${application} `))
      .map((name) => name.replace(' ', '/'))
  }

  async read(shared: Pick<SharedJobs, 'pauses'> | null): Promise<void> {
    const set = this.beginRead()
    set(await shared?.pauses())
  }

  /** Call before reading the store. The returned function takes the result, unless a later read was faster. */
  beginRead(): (names?: readonly string[]) => void {
    const read = ++this.#reads
    return (names = []) => {
      if (read < this.#applied) return
      this.#applied = read
      this.#names = names
      this.#paused = new Map()
      for (const [application = '', method] of names.map((name) => name.split(' '))) {
        this.#paused
          .getOrInsert(application, [])
          .push(method === undefined ? null : hashText(method))
      }
    }
  }
}
