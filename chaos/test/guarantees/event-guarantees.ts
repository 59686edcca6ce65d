/** The guarantees of `emit`. `../job-faults` adds real faults. */
import { expect } from 'vitest'
import { until } from './clock.ts'
import { type Guarantee, needsStore } from './guarantee.ts'
import { databaseOf, hasDatabase, needsDatabase } from './job-guarantees.ts'
import type { Scene } from './scene.ts'
import { placed } from './shop.ts'

export const eventGuarantees = [
  {
    name: 'each subscriber handles an event, and the retry of one does not repeat the other',
    rejection: needsStore,
    async check(scene) {
      const order = newOrder(scene, 1)
      if (!(await scene.attemptFrom(scene.sender, scene.node.emit(placed, order)))) return
      await handled(scene, order)
      scene.audit(() => expect(runsOf(scene, order)).toEqual([2, 1]))
    },
  },
  {
    name: 'an event reaches every subscriber if its transaction commits, and none if it is rolled back',
    appliesTo: hasDatabase,
    async check(scene) {
      const [undone, committed] = [newOrder(scene), newOrder(scene)]
      scene.audit(() => expect(runsOf(scene, undone)).toEqual([0, 0]))
      await emitInTransaction(scene, undone, 'ROLLBACK')
      if (!(await emitInTransaction(scene, committed, 'COMMIT'))) return
      await handled(scene, committed)
      scene.audit(() => expect(runsOf(scene, committed)).toEqual([1, 1]))
    },
  },
  {
    name: 'an event that is repeated with its id runs each subscriber once, and keeps their outcomes',
    rejection: needsDatabase,
    async check(scene) {
      const [order, id] = [newOrder(scene), scene.newId()]
      const emit = () => scene.attemptFrom(scene.sender, scene.node.emit(placed, order, { id }))
      if (!(await emit())) return
      await handled(scene, order)
      expect((await emit())?.[0]?.status ?? 'kept').toBe('kept')
      await until('both outcomes are kept', async () => {
        const found = await scene.attempt(scene.cluster.sender.node.jobs.ofEvent(placed, id))
        return found?.jobs.map(({ state }) => state).join() === 'completed,completed'
      })
      scene.audit(() => expect(runsOf(scene, order)).toEqual([1, 1]))
    },
  },
] as const satisfies readonly Guarantee[]

type Order = ReturnType<typeof newOrder>

/** @param failures how often `billing` throws */
function newOrder(scene: Scene, failures = 0) {
  return { billing: { id: scene.newId(), failures }, search: { id: scene.newId() } }
}

function runsOf({ journal }: Scene, order: Order): number[] {
  return Object.values(order).map(({ id }) => journal.runs(id).length)
}

function handled({ journal }: Scene, order: Order): Promise<void> {
  return until('both subscribers have handled the event', () =>
    Object.values(order).every(({ id }) => journal.finishedOn(id).length > 0),
  )
}

/** Resolves with false if the sender was stopping. */
async function emitInTransaction(scene: Scene, order: Order, end: string): Promise<boolean> {
  const transaction = await databaseOf(scene).connect()
  try {
    await transaction.query('BEGIN')
    const emitting = scene.node.emit(placed, order, { transaction })
    return (await scene.attemptFrom(scene.sender, emitting)) !== undefined
  } finally {
    await transaction.query(end)
    transaction.release()
  }
}
