// @module-tag ci
/** Workers and callers whose releases have different schemas. */

import { contract, type EnqueueOptions, job, nearest } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered, postgresStores, type Stores, sqliteStores } from './job-cluster.ts'

const postgres = postgresStores(onePostgres())
const release = (accepted: RegExp, progress: z.ZodType = z.number()) =>
  contract('notify', {
    send: job({ payload: z.string().regex(accepted), result: z.string(), progress, attempts: 1 }),
  })
const [before, after, sender] = [release(/^mail/), release(/^(mail|sms)/), release(/./)]
const bare = contract('notify', { other: job({ payload: z.string() }) })

/** `old-*` accepts only mails until it restarts, and `bare-*` lacks the method. `sms held` runs until `finish`. */
async function setUp(stores: Stores | undefined, workers: readonly string[]) {
  const storeOf = await stores?.()
  const runs: string[] = []
  const { promise: held, resolve: finish } = Promise.withResolvers<void>()
  const upgraded = new Set<string>()
  const cluster = await createTestCluster({
    nodes: ['web', ...workers],
    time: stores === undefined ? 'virtual' : 'real',
    options: (id) => {
      const store = storeOf?.(id)
      const worker = (id.startsWith('old') && !upgraded.has(id) ? before : after).implement(
        {
          send: async (name, { progress }) => {
            runs.push(name)
            progress(100)
            if (name === 'sms held') await held
            return id
          },
        },
        { handlerConcurrencyMax: 1 },
      )
      const application = id.startsWith('bare')
        ? bare.implement({ other: () => undefined })
        : worker
      return { ...(store && { store }), applications: id === 'web' ? [] : [application] }
    },
  })
  onTestFinished(() => {
    finish()
    return cluster.close()
  })
  const web = cluster.node('web')
  const enqueue = async (names: readonly string[], options?: EnqueueOptions) =>
    (await cluster.run(web.enqueueMany(sender.send, names, options))).map(({ id }) => id)
  const results = (ids: readonly string[]) =>
    cluster.run(Promise.all(ids.map((id) => web.jobs.result(sender.send, id))))
  const occupy = async () => {
    await enqueue(['sms held'], { to: 'new-1' })
    await cluster.until('the new worker is busy', () => runs.length === 1)
  }
  return { cluster, web, runs, upgraded, finish, enqueue, results, occupy }
}

describe.each([
  ['SQLite', sqliteStores],
  ['PostgreSQL', postgres],
])('in %s', (_, stores) => {
  it('keeps a backlog for the busy new worker, while the old ones run what they can', async () => {
    const { enqueue, results, occupy, finish } = await setUp(stores, ['old-1', 'old-2', 'new-1'])
    await occupy()
    const backlog = await enqueue(numbered('sms', 40))
    await results(await enqueue(numbered('mail', 5)))
    finish()
    expect(new Set(await results(backlog))).toEqual(new Set(['new-1']))
  })

  it('uses attempts if each worker rejects the job or lacks its method', async () => {
    const { web, enqueue, results } = await setUp(stores, ['old-1', 'new-1', 'bare-1'])
    for (const id of await enqueue(numbered('fax', 6), { attempts: 2, redeliveryMinMs: 1 })) {
      await expect(results([id])).rejects.toMatchObject({ details: { attempts: 2 } })
      const { failures = [] } = (await web.jobs.get(id)) ?? {}
      expect(failures.filter(({ code }) => code === 'ERR_NODOSUM_PAYLOAD_INVALID')).toHaveLength(2)
    }
  })
})

it('keeps the order of a key whose jobs change workers', async () => {
  const { runs, enqueue, results } = await setUp(postgres, ['old-1', 'old-2', 'new-1'])
  const names = numbered('', 6).flatMap((index) => [`sms${index}`, `mail${index}`])
  await results(await enqueue(names, { orderingKey: 'ada' }))
  expect(runs).toEqual(names)
})

it('offers a job again to a worker that has restarted under the same id', async () => {
  const { cluster, upgraded, enqueue, results, occupy } = await setUp(undefined, ['old-1', 'new-1'])
  await occupy()
  const ids = await enqueue(['sms'])
  await results(await enqueue(['mail']))
  await cluster.kill('old-1')
  upgraded.add('old-1')
  await cluster.restart('old-1')
  expect(await results(ids)).toEqual(['old-1'])
})

it('uses attempts once the only other worker is gone, or if the job names its worker', async () => {
  const { cluster, enqueue, results, occupy } = await setUp(undefined, ['old-1', 'new-1'])
  const rejected = { cause: { code: 'ERR_NODOSUM_PAYLOAD_INVALID' } }
  await occupy()
  const ids = await enqueue(['sms'])
  await expect(results(await enqueue(['sms'], { to: 'old-1' }))).rejects.toMatchObject(rejected)
  await cluster.kill('new-1')
  await expect(results(ids)).rejects.toMatchObject(rejected)
})

it('goes on to the next nearest worker', async () => {
  const { cluster, results } = await setUp(undefined, ['old-1', 'new-1'])
  const { id } = await cluster.run(
    cluster.node('old-1').enqueue(sender.send, 'sms', { to: nearest() }),
  )
  expect(await results([id])).toEqual(['new-1'])
})

it('leaves out progress that no longer fits its schema', async () => {
  const { cluster, web, enqueue } = await setUp(undefined, ['new-1'])
  const { send } = release(/./, z.object({ percent: z.number() }))
  const [id = ''] = await enqueue(['sms'])
  const seen: unknown[] = []
  const onProgress = (progress: unknown) => seen.push(progress)
  expect(await cluster.run(web.jobs.result(send, id, { onProgress }))).toBe('new-1')
  expect(seen).toEqual([])
  expect(await cluster.run(web.jobs.get(send, id))).toMatchObject({
    result: 'new-1',
    progress: undefined,
  })
})
