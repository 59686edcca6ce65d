/** The guarantees for job queues: dead letters, unusable jobs, order and crashes. */
import * as nodosum from 'nodosum'
import { expect } from 'vitest'
import { z } from 'zod'
import { until } from './clock.ts'
import { handlerSlots } from './cluster.ts'
import { each } from './each.ts'
import { type Guarantee, needsStore } from './guarantee.ts'
import { codeOf } from './scene.ts'
import { placed, shop } from './shop.ts'

const anyJob = () => nodosum.message({ payload: z.any(), guarantee: 'at-least-once' })
/** A version of the app that had another method, and accepted more payloads. */
const earlierShop = nodosum.contract('shop', { enqueue: anyJob(), removed: anyJob() })

export const queueGuarantees = [
  {
    name: 'health reports a dead letter with a remedy, until it is purged',
    rejection: needsStore,
    isDisruptive: true,
    async check(scene) {
      const { node, to, processes } = scene
      const problemsOf = (one: nodosum.Node) =>
        one.health().checks.find(({ name }) => name === 'dead-letters')?.problems ?? []
      const problems = () => processes.flatMap((process) => problemsOf(process.node))
      const job = { id: scene.newId(), failures: 1 }
      const messageId = await node.send(shop.enqueue, job, { to, deliveriesMax: 1 })
      await until('the job is dead', async () => (await node.jobs.get(messageId))?.state === 'dead')
      await until('health reports it', () => problems().some(({ remedy }) => /purge/.test(remedy)))
      await until('the report has cleared', async () => {
        // Denied jobs of other checks become dead letters too.
        await node.deadLetters.purge({})
        return problemsOf(node).length === 0
      })
    },
  },
  {
    name: 'jobs without a method or with an invalid payload hold up no others, and health names them',
    rejection: needsStore,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, processes } = scene
      const details = () => processes.map((process) => JSON.stringify(process.node.health())).join()
      const unusable = [
        await node.send(earlierShop.enqueue, { id: 1 }, { to, redeliveryMinMs: 500 }),
      ]
      await each(scene.newIds(30), async (id) => {
        unusable.push(await node.send(earlierShop.removed, { id }, { to }))
      })
      const id = scene.newId()
      await node.send(shop.enqueue, { id }, { to })
      await until('the usable job has run', () => journal.finishedOn(id).length > 0)
      await until('health names the method', () => details().includes('method shop.removed'))
      await until('health names the field', () => details().includes('schema at payload.id'))
      await each(unusable, (messageId) =>
        until('the job is gone', async () => {
          await node.deadLetters.purge({ messageId })
          return (await node.jobs.cancel(messageId)) || (await node.jobs.get(messageId)) === null
        }),
      )
    },
  },
  {
    name: 'jobs start oldest first within the limit, and one that expires while it waits never starts',
    rejection: needsStore,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal } = scene
      const [gate, expired, cancelled] = [scene.newId(), scene.newId(), scene.newId()]
      const ids = scene.newIds(handlerSlots + 5)
      const orders = () => ids.flatMap((id) => journal.runs(id).map(({ order }) => order))
      const unblock = journal.block(gate, to)
      try {
        await each(ids, (id) => node.send(shop.enqueue, { id, gate }, { to }))
        await until('all slots are taken', () => orders().length >= handlerSlots)
        expect(
          await node.jobs.cancel(await node.send(shop.enqueue, { id: cancelled }, { to })),
        ).toBe(true)
        const messageId = await node.send(shop.enqueue, { id: expired }, { to, expiresInMs: 50 })
        await until(
          'the job has expired',
          async () => (await node.jobs.get(messageId))?.state === 'dead',
        )
        await node.deadLetters.purge({ messageId })
        expect(orders()).toHaveLength(handlerSlots)
      } finally {
        unblock()
      }
      await until('all have started', () => orders().length === ids.length)
      expect(orders()).toEqual(orders().toSorted((a, b) => a - b))
      scene.audit(() => expect([expired, cancelled].flatMap((id) => journal.runs(id))).toEqual([]))
    },
  },
  {
    name: 'a running job does not start again when its sender leaves',
    rejection: needsStore,
    // Access rules deny the guest.
    appliesTo: (setup) => setup.access === 'no rules',
    isDisruptive: true,
    async check(scene) {
      const { node, journal, cluster, processes } = scene
      const id = scene.newId()
      const unblocks = processes.map((one) => journal.block(id, one.node.id))
      const guest = await cluster.startGuest()
      let messageId = ''
      try {
        messageId = await guest.node.send(shop.enqueue, { id, gate: id })
        await until('its handler runs', () => journal.runs(id).length > 0)
      } finally {
        await guest.node.drain({ deadlineMs: 300 })
        await cluster.stop(guest)
      }
      const stateOf = () => node.jobs.get(messageId).then((job) => job?.state ?? 'done', codeOf)
      await until('another node knows that it runs', async () => (await stateOf()) === 'running')
      for (const unblock of unblocks) unblock()
      await until('it is acked', async () => (await stateOf()) === 'done')
      scene.audit(() => expect(journal.runs(id)).toHaveLength(1))
    },
  },
  {
    name: 'an at-least-once message and an event survive a crash of all nodes',
    rejection: needsStore,
    isDisruptive: true,
    async check(scene) {
      const { node, to, journal, cluster } = scene
      const id = scene.newId()
      const [billing, search] = [
        { id: scene.newId(), gate: id },
        { id: scene.newId(), gate: id },
      ]
      const unblocks = scene.processes.map((one) => journal.block(id, one.node.id))
      await node.send(shop.enqueue, { id, gate: id }, { to })
      await until('its handler runs', () => journal.runs(id).length > 0)
      await node.emit(placed, { billing, search })
      await cluster.crashAndRestart('kept')
      for (const unblock of unblocks) unblock()
      await until('the message is handled', () => journal.finishedOn(id).includes(to))
      await until('both subscribers have handled the event', () =>
        [billing, search].every((job) => journal.finishedOn(job.id).length > 0),
      )
    },
  },
] as const satisfies readonly Guarantee[]
