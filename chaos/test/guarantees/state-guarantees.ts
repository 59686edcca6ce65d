/** The guarantees of state per key. */
import { ownerOf } from 'nodosum'
import { expect } from 'vitest'
import { until } from './clock.ts'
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
  {
    name: 'a one-way message to the owner of a key uses its state once',
    // A single node that restarts has no peer to take its messages.
    appliesTo: ({ history, size }) => history !== 'rolling restart' || size !== '1 node',
    check: sendToOwners,
  },
] as const satisfies readonly Guarantee[]

async function sendToOwners(scene: Scene): Promise<void> {
  const { notes } = scene.cluster.lists
  await each(scene.newIds(4), async (id) => {
    const key = `note ${id[0]}`
    // A stopping node may close before the message has left it, which only a confirmation shows.
    const confirm = scene.sender.isUp ? 'accepted' : 'received'
    const sent = await scene.attemptFrom(
      scene.sender,
      scene.node.send(memoryLists.note, { key, id }, { to: ownerOf(key), confirm }),
    )
    if (sent !== undefined) await until('the message has used its key', () => notes.includes(id))
    scene.audit(() => expect(notes.lastIndexOf(id), 'a second run').toBe(notes.indexOf(id)))
  })
}

/** Every check uses the same keys, so their lists must survive the set-up's history. */
async function appendConcurrently(
  scene: Scene,
  lists: typeof storedLists,
  prefix: string,
): Promise<void> {
  const { confirmed, overlaps } = scene.cluster.lists
  const keys = Array.from({ length: 3 }, (_, index) => `${prefix} ${index}`)
  await each(keys, async (key) => {
    const append = async (caller: Scene['sender']): Promise<void> => {
      const id = scene.newId().slice(0, 8)
      const before = confirmed.get(key) ?? []
      const list = await scene.attemptFrom(
        caller,
        caller.node.request(lists.append, { key, id }, { to: ownerOf(key) }),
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
