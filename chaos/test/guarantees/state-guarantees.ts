/** The guarantees of state per key. */
import { ownerOf } from 'nodosum'
import { expect } from 'vitest'
import { each } from './each.ts'
import type { Guarantee } from './guarantee.ts'
import type { Scene } from './scene.ts'
import { memoryLists, storedLists } from './state-application.ts'

export const stateGuarantees = [
  {
    name: 'write-through state serves one call per key at a time, and loses no confirmed update',
    check: (scene) => appendConcurrently(scene, storedLists, 'stored'),
  },
  {
    name: 'state that is only handed over serves one call per key at a time, and loses no confirmed update',
    // A single node that restarts has no peer to take its entries.
    appliesTo: ({ history, size }) => history !== 'rolling restart' || size !== '1 node',
    check: (scene) => appendConcurrently(scene, memoryLists, 'memory'),
  },
] as const satisfies readonly Guarantee[]

/** Every check uses the same keys, so their lists must survive the set-up's history. */
async function appendConcurrently(
  scene: Scene,
  lists: typeof storedLists,
  prefix: string,
): Promise<void> {
  const { confirmed, overlaps } = scene.cluster.lists
  const keys = Array.from({ length: 3 }, (_, index) => `${prefix} ${index}`)
  await each(keys, async (key) => {
    const append = async ({ node }: Scene['sender']): Promise<void> => {
      const id = scene.newId().slice(0, 8)
      const before = confirmed.get(key) ?? []
      const list = await scene.attempt(
        node.request(lists.append, { key, id }, { to: ownerOf(key) }),
      )
      if (list === undefined) return
      confirmed.set(key, [...(confirmed.get(key) ?? []), id])
      expect(
        before.filter((one) => !list.includes(one)),
        `lost updates of ${key}`,
      ).toEqual([])
    }
    // In a mixed cluster, the receiver is a released node.
    await each([scene.sender, scene.cluster.receiver], append)
    await append(scene.sender)
  })
  expect(overlaps, 'keys that two calls used at once').toEqual([])
}
