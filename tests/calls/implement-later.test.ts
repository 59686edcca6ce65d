import { contract, job, request, topic } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const mail = contract('mail', {
  'send-email': job({ payload: z.string(), result: z.number(), attempts: 1 }),
  'address.check': request({ input: z.string(), output: z.boolean() }),
  'email.sent': topic({ key: ['to'], payload: z.string() }),
})
const handlers = mail.implement({
  'send-email': (_, { attempt }) => attempt,
  'address.check': (address) => address.includes('@'),
})

async function start(sharedStore = true) {
  const cluster = await createTestCluster({
    nodes: ['web', 'worker'],
    time: 'virtual',
    sharedStore,
  })
  onTestFinished(() => cluster.close())
  return { cluster, web: cluster.node('web'), worker: cluster.node('worker') }
}

it.each([true, false])(
  'jobs wait for handlers that are added later; shared store: %s',
  async (isShared) => {
    const { cluster, web, worker } = await start(isShared)
    const { id } = await cluster.run(web.enqueue(mail['send-email'], 'ada'))
    await cluster.advance(10_000)
    const listed = await cluster.run(web.jobs.list({ application: 'mail', method: 'send-email' }))
    expect(listed.jobs).toMatchObject([{ state: 'waiting' }])
    worker.implement(handlers)
    expect(await cluster.run(web.request(mail['address.check'], 'a@b'))).toBe(true)
    expect(await cluster.run(web.jobs.result(mail['send-email'], id))).toBe(1)
  },
)

it('pauses, schedules and topics take names with hyphens and dots', async () => {
  const { cluster, web, worker } = await start()
  worker.implement(handlers)
  const name = { application: 'mail', method: 'send-email' }
  await cluster.run(worker.jobs.pause(name))
  expect(await cluster.run(web.jobs.paused())).toEqual([name])
  await cluster.run(web.jobs.setSchedule(mail['send-email'], 'ada', { id: 'a', cron: '0 0 * * *' }))
  expect((await cluster.run(web.jobs.listSchedules(name))).schedules).toMatchObject([name])
  const { promise, resolve } = Promise.withResolvers<string>()
  await cluster.run(web.subscribe(mail['email.sent'], { to: 'ada' }, resolve))
  await cluster.run(worker.publish(mail['email.sent'], { to: 'ada' }, 'hello'))
  expect(await cluster.run(promise)).toBe('hello')
})

it('a refused call adds nothing', async () => {
  const { cluster, worker } = await start()
  expect(() => worker.implement(handlers, mail as never)).toThrow(
    'takes the results of contract.implement',
  )
  expect(() => worker.implement(handlers, handlers)).toThrow('already implemented')
  worker.implement(handlers)
  expect(() => worker.implement(handlers)).toThrow('already implemented')
  await cluster.run(worker.close())
  expect(() => worker.implement(handlers)).toThrow('closed')
})
