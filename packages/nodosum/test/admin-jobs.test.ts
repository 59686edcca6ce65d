import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { adminHandler, contract, job } from '../src/index.ts'
import { createTestCluster } from '../src/testing/index.ts'

const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32), payloads: 'p'.repeat(32) }
const shop = contract('shop', {
  pack: job({ payload: z.string(), result: z.string(), progress: z.string(), attempts: 1 }),
})

/** Runs one job that completes and one that fails. `web` enqueues them, and `get` asks `worker`. */
async function start(sharedStore: boolean) {
  const worker = shop.implement({
    pack: async (item, { step, progress }) => {
      if (item === 'bad') throw new Error('no', { cause: new Error('secret-stack') })
      if (sharedStore) await step('secret-step', () => 1n)
      progress('secret-progress')
      return 'secret-result'
    },
  })
  const cluster = await createTestCluster({
    nodes: ['web', 'worker'],
    time: 'virtual',
    sharedStore,
    options: (id) => ({ applications: id === 'worker' ? [worker] : [] }),
  })
  onTestFinished(() => cluster.close())
  const serve = async (node: string) => {
    const handler = adminHandler(cluster.node(node), { tokens })
    // The admin code is loaded on real time.
    await (await handler(new Request('http://localhost/livez'))).text()
    return handler
  }
  const [handler, web] = [await serve('worker'), cluster.node('web')]
  const get = async (path: string, token = tokens.read): Promise<unknown> => {
    const headers = { Authorization: `Bearer ${token}` }
    const request = new Request(`http://localhost/api/v1/${path}`, { headers })
    return await (await cluster.run(handler(request))).json()
  }
  const secretsIn = async (path: string, token = tokens.payloads) =>
    JSON.stringify(await get(path, token))
      .match(/(?<=secret-)\w+/g)
      ?.sort() ?? []
  const finish = async (item: string) => {
    const { id } = await web.enqueue(shop.pack, item, sharedStore ? { id: `secret-${item}` } : {})
    await web.jobs.result(shop.pack, id).catch(() => undefined)
    return (await web.jobs.get(shop.pack, id))?.messageId
  }
  const [good, bad] = await cluster.run(Promise.all(['good', 'bad'].map(finish)))
  return { cluster, web, serve, get, secretsIn, good, bad }
}

it('shows the data of jobs only with the payloads scope, and no stacks in lists', async () => {
  const { cluster, web, get, secretsIn, good, bad } = await start(true)
  const timing = { id: 'secret-tenant', cron: '0 9 29 2 *' }
  await cluster.run(web.jobs.setSchedule(shop.pack, 'secret-payload', timing))
  await cluster.run(web.jobs.pause(shop))
  await cluster.advance(3_000)
  const byId = 'job-by-id?application=shop&method=pack&id=secret'
  const shown = {
    [`jobs/${good}`]: [],
    [`jobs/${good}/result`]: ['good', 'progress', 'result', 'step'],
    [`jobs/${bad}`]: ['stack'],
    [`${byId}-good`]: [],
    [`${byId}-bad`]: ['stack'],
    [`dead-letters?messageId=${bad}`]: ['stack'],
    [`dead-letters/${bad}/payload`]: [],
    'stored-schedules': ['payload', 'tenant'],
    'jobs?state=dead': [],
    'dead-letters': [],
    'job-overview?recentOf=shop': [],
    events: [],
    history: [],
    cluster: [],
  }
  for (const [path, secrets] of Object.entries(shown)) {
    expect(await get(path, tokens.payloads), path).not.toHaveProperty('detail')
    expect(await secretsIn(path), path).toEqual(secrets)
    expect(await secretsIn(path, tokens.operate), path).toEqual([])
  }
  expect(await get(`jobs/${good}`)).toMatchObject({ state: 'completed' })
  expect(await get('job-overview')).toMatchObject({ paused: [{ application: 'shop' }] })
})

it("shows the results and stacks of another node's store only if that node allows payloads", async () => {
  const { serve, secretsIn, good, bad } = await start(false)
  const shown = async () => [
    ...(await secretsIn(`jobs/${good}/result`)),
    ...(await secretsIn(`jobs/${bad}`)),
  ]
  expect(await shown()).toEqual([])
  await serve('web')
  expect(await shown()).toEqual(['progress', 'result', 'stack'])
})
