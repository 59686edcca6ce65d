/** Lists in state per key. Only current nodes run these applications. */
import { contract, request } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { z } from 'zod'
import { delay } from './clock.ts'

const List = z.array(z.string())
const methods = () => ({
  append: request({ input: z.object({ key: z.string(), id: z.string() }), output: List }),
})
export const storedLists = contract('stored-lists', methods())
export const memoryLists = contract('memory-lists', methods())

/** The database of one cluster, and a record of its calls that is independent of the code under test. */
export class Lists {
  /** The ids whose callers got a reply, by key. */
  readonly confirmed = new Map<string, readonly string[]>()
  /** The keys that two calls have used at once. */
  readonly overlaps: string[] = []
  readonly #database = new Map<string, string[]>()
  readonly #inUse = new Set<string>()

  implement() {
    return [storedLists, memoryLists].map((lists) => {
      const state = keyedState({
        load: async (key) => this.#database.get(key) ?? [],
        ...(lists === memoryLists && { handover: List }),
      })
      return lists.implement(
        {
          append: ({ key, id }, context) =>
            state.use(context, key, async (entry) => {
              if (this.#inUse.has(key)) this.overlaps.push(key)
              this.#inUse.add(key)
              const list = [...entry.value, id]
              // The write, during which a second call would show.
              await delay(5)
              if (lists === storedLists) this.#database.set(key, list)
              entry.value = list
              this.#inUse.delete(key)
              return list
            }),
        },
        { state },
      )
    })
  }
}
