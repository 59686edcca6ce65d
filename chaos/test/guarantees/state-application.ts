/** Lists in state per key. */
import { z } from 'zod'
import { delay } from './clock.ts'
import { type Library, workspaceLibrary } from './libraries.ts'

const List = z.array(z.string())
const listsOf = ({ nodosum: { contract, message, request } }: Library, name: string) =>
  contract(name, {
    append: request({ input: z.object({ key: z.string(), id: z.string() }), output: List }),
    note: message({ payload: z.object({ key: z.string(), id: z.string() }) }),
  })
export const storedLists = listsOf(workspaceLibrary, 'stored-lists')
export const memoryLists = listsOf(workspaceLibrary, 'memory-lists')

/** The database of one cluster, and a record of its calls that is independent of the code under test. */
export class Lists {
  /** The ids whose callers got a reply, by key. */
  readonly confirmed = new Map<string, readonly string[]>()
  /** The keys that two calls have used at once. */
  readonly overlaps: string[] = []
  /** The ids of the one-way messages that have used their key. */
  readonly notes: string[] = []
  readonly #database = new Map<string, string[]>()
  readonly #inUse = new Set<string>()

  implement(library: Library) {
    const { keyedState } = library.state
    return ['stored-lists', 'memory-lists'].map((name) => {
      const load = (key: string): string[] => this.#database.get(key) ?? []
      const state =
        name === 'memory-lists'
          ? keyedState({ load, handover: List })
          : keyedState({ load: async (key) => load(key) })
      return listsOf(library, name).implement(
        {
          note: async ({ key, id }, context) => {
            // The key may move meanwhile.
            await delay(5)
            await state.use(context, key, () => this.notes.push(id))
          },
          append: ({ key, id }, context) =>
            state.use(context, key, async (entry) => {
              if (this.#inUse.has(key)) this.overlaps.push(key)
              this.#inUse.add(key)
              const list = [...entry.value, id]
              // The write, during which a second call would show.
              await delay(5)
              if (name === 'stored-lists') this.#database.set(key, list)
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
