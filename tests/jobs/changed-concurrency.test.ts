import { expect, it } from 'vitest'
import { jobCluster, numbered, work } from './job-cluster.ts'

const limits = { handlerConcurrencyMax: 2 }

it.each([
  ['another node', 'web', false],
  ['the worker', 'worker', false],
  ['all nodes', 'web', true],
])('a worker follows a changed limit, with the store of %s', async (_, from, sharedStore) => {
  const made = await jobCluster({ nodes: ['web', 'worker'], limits, sharedStore })
  const { cluster, send, started, running, runs } = made
  const application = cluster.node('worker').application('work')
  await send(numbered('held', 20), {}, from)
  await started(2)
  // Whatever the phase of the senders' heartbeat and of the polls, the change takes effect before the next.
  for (const handlerConcurrencyMax of [4, 6, 8]) {
    await cluster.advance(1_300)
    application.configure({ handlerConcurrencyMax })
    await cluster.advance(50)
    expect(running()).toHaveLength(handlerConcurrencyMax)
  }

  application.configure({ handlerConcurrencyMax: 3 })
  for (const run of running().slice(3)) run.finish()
  await cluster.advance(3_000)
  expect([running().length, runs.length]).toEqual([3, 8])
  for (const run of running()) run.finish()
  await cluster.advance(3_000)
  expect([running().length, runs.length]).toEqual([3, 11])
})

it('a higher limit also starts the plain messages that are waiting', async () => {
  const { cluster, started, running } = await jobCluster({ nodes: ['web', 'worker'], limits })
  for (const name of numbered('held', 5))
    await cluster.run(cluster.node('web').send(work.plain, name))
  await started(2)
  await cluster.advance(100)
  cluster.node('worker').application('work').configure({ handlerConcurrencyMax: 4 })
  expect(running()).toHaveLength(2)
  await cluster.advance(50)
  expect(running()).toHaveLength(4)
})

it('a higher limit also starts the requests that are waiting', async () => {
  const { cluster } = await jobCluster({ nodes: ['web', 'worker'] })
  const [reply, started] = [Promise.withResolvers<void>(), [] as unknown[]]
  const application = cluster.node('worker').application('slow').configure(limits)
  application.onRequest((payload) => started.push(payload) && reply.promise)
  await cluster.converge()
  const caller = cluster.node('web').application('slow')
  const replies = [1, 2, 3, 4].map((one) => caller.request('worker', one))
  await cluster.advance(100)
  expect(started).toEqual([1, 2])
  application.configure({ handlerConcurrencyMax: 3 })
  await cluster.advance(50)
  expect(started).toEqual([1, 2, 3])
  reply.resolve()
  await cluster.run(Promise.all(replies))
})
