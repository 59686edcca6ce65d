// @module-tag ci

import { contract, createJobClient, event, generateSecret, job, topic } from 'nodosum'
import pg from 'pg'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import {
  createPostgresTables,
  movePostgresJobs,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'
import { coded, inTransaction } from './report-cluster.ts'

const postgres = onePostgres()

const placed = event('placed', { payload: z.string() })
const mail = contract('mail', { send: job({ on: placed }) })
const news = contract('news', { said: topic({ payload: z.string() }) })
const secret = generateSecret()
const unknown = (cluster: string, known: string) => ({
  ...coded('CONFIG_INVALID'),
  message: expect.stringMatching(`the cluster ${cluster} .* only ${known}:`),
})

let schemas = 0

/** `producer` has one connection, and a role that may only insert jobs. */
async function database() {
  const { pool, config } = await postgres()
  const schema = `names_${++schemas}`
  await createPostgresTables(pool, { schema })
  await pool.query(`CREATE ROLE ${schema}; GRANT USAGE ON SCHEMA ${schema} TO ${schema};
    GRANT INSERT, SELECT (position) ON ${schema}.messages TO ${schema}`)
  const producer = new pg.Pool({ ...config, max: 1, options: `-c role=${schema}` })
  onTestFinished(() => producer.end())
  const ran: string[] = []
  const optionsOf = (cluster: string, own: pg.Pool) => ({
    cluster,
    store: postgresStore(own, { schema }),
    subscribers: [mail],
  })
  return {
    ...{ pool, producer, ran, schema },
    clientOf: (cluster: string, own = pool) => createJobClient(optionsOf(cluster, own)),
    start: (cluster: string, client = false) =>
      startNode({
        ...{ ...optionsOf(cluster, pool), secret, client },
        listen: { host: '127.0.0.1', port: 0 },
        applications: [mail.implement({ send: (text) => void ran.push(`${cluster} ${text}`) })],
      }),
    stored: async () =>
      (await pool.query(`SELECT FROM ${schema}.messages UNION ALL SELECT FROM ${schema}.schedules`))
        .rowCount,
    /** A server that started before the table of clusters existed has written nothing but this row. */
    listOldNode: (cluster: string) =>
      pool.query(`INSERT INTO ${schema}.nodes VALUES ($1, 'boot', 'old', '', 1, NULL, '', true)`, [
        cluster,
      ]),
  }
}

it('a client with a mistyped cluster stores nothing, also while no server runs', async () => {
  const { producer, clientOf, start, stored } = await database()
  for (const cluster of ['shop', 'blog']) await (await start(cluster)).close()
  const refused = (call: Promise<unknown>) =>
    expect(call).rejects.toMatchObject(unknown('shpo', 'blog.* shop'))
  await using node = await start('shpo', true)
  for (const client of [clientOf('shpo'), node]) {
    await refused(client.enqueue(mail.send, 'a'))
    await refused(client.enqueue(mail.send, 'a', { id: 'a' }))
    await refused(client.enqueueMany(mail.send, ['a', 'b']))
    await refused(client.emit(placed, 'a'))
  }
  await refused(clientOf('shpo').jobs.setSchedule(mail.send, 'a', { id: 'a', everyMs: 60_000 }))
  await refused(clientOf('shpo', producer).enqueue(mail.send, 'a'))
  await inTransaction(producer, async (transaction) => {
    await refused(clientOf('shpo', producer).enqueue(mail.send, 'a', { transaction }))
    await transaction.query('SELECT 1')
  })
  expect(await stored()).toBe(0)
})

it('a client with a mistyped cluster reports neither an empty store nor a pause', async () => {
  const { clientOf, start } = await database()
  await (await start('shop')).close()
  const { id } = await clientOf('shop').enqueue(mail.send, 'a')
  await using node = await start('shpo', true)
  const calls = [clientOf('shpo'), node].flatMap(({ jobs }) => [
    ...[jobs.get(mail.send, id), jobs.cancel(mail.send, id), jobs.list(), jobs.count()],
    ...[
      jobs.getSchedule(mail.send, 'a'),
      jobs.removeSchedule(mail.send, 'a'),
      jobs.listSchedules(),
    ],
  ])
  await Promise.all(
    [
      ...calls,
      node.jobs.pause(mail),
      node.jobs.resume(mail),
      node.jobs.paused(),
      node.deadLetters.list(),
    ].map((call) => expect(call).rejects.toMatchObject(unknown('shpo', 'shop'))),
  )
  expect(await clientOf('shop').jobs.cancel(mail.send, id)).toBe(true)
})

it('clients can use the cluster that jobs were moved to, before its first server', async () => {
  const { pool, schema, clientOf, start } = await database()
  await (await start('blue')).close()
  const { id } = await clientOf('blue').enqueue(mail.send, 'a')
  await movePostgresJobs(pool, { from: 'blue', to: 'green', schema })
  const green = clientOf('green')
  await green.enqueue(mail.send, 'b')
  expect(await green.jobs.cancel(mail.send, id)).toBe(true)
})

it('a role without a grant on the table of clusters can move jobs', async () => {
  const { pool, producer, schema, clientOf, start } = await database()
  await (await start('blue')).close()
  await clientOf('blue').enqueue(mail.send, 'a')
  await pool.query(`GRANT ALL ON ALL TABLES IN SCHEMA ${schema} TO ${schema};
    REVOKE ALL ON ${schema}.known_clusters FROM ${schema}`)
  const moved = await movePostgresJobs(producer, { from: 'blue', to: 'green', schema })
  expect(moved).toEqual({ jobs: 1, deadLetters: 0 })
})

it('a client with a mistyped cluster takes no lock that would exclude nobody', async () => {
  const { start } = await database()
  await (await start('shop')).close()
  await using right = await start('shop', true)
  await using _lease = await right.lock('migration')
  await using wrong = await start('shpo', true)
  await Promise.all(
    [wrong.lock('migration'), wrong.register('flag').get()].map((call) =>
      expect(call).rejects.toMatchObject(unknown('shpo', 'shop')),
    ),
  )
})

it('while no server runs, only a client with a mistyped cluster cannot publish', async () => {
  const { start } = await database()
  await using right = await start('shop', true)
  await right.publish(news.said, {}, 'before the first server')
  await (await start('shop')).close()
  await using later = await start('shop', true)
  await later.publish(news.said, {}, 'after the last server')
  await using wrong = await start('shpo', true)
  await expect(wrong.publish(news.said, {}, 'a')).rejects.toMatchObject(unknown('shpo', 'shop'))
})

it('clients work before the first server, beside another cluster, and while no server runs', async () => {
  const { producer, clientOf, start, ran } = await database()
  await clientOf('shop', producer).enqueue(mail.send, 'early')
  await using _shop = await start('shop')
  await (await start('blog')).close()
  await inTransaction(producer, (transaction) =>
    clientOf('blog', producer).enqueue(mail.send, 'asleep', { transaction }),
  )
  await using _blog = await start('blog')
  await expect.poll(() => ran.toSorted()).toEqual(['blog asleep', 'shop early'])
})

it('the first call of a refused client succeeds once a server of its cluster has started', async () => {
  const { producer, clientOf, start, ran } = await database()
  await (await start('shop')).close()
  const [plain, own, outbox] = [clientOf('blog'), clientOf('blog'), clientOf('blog', producer)]
  const calls = [
    () => plain.enqueue(mail.send, 'plain'),
    () => own.enqueue(mail.send, 'own', { id: 'own' }),
    () => inTransaction(producer, (transaction) => outbox.emit(placed, 'outbox', { transaction })),
  ]
  for (const call of calls) await expect(call()).rejects.toMatchObject(unknown('blog', 'shop'))
  await using _blog = await start('blog')
  for (const call of calls) await call()
  await expect.poll(() => ran.toSorted()).toEqual(['blog outbox', 'blog own', 'blog plain'])
})

it('a refused client node works once a server of its cluster has started', async () => {
  const { start, ran } = await database()
  await (await start('shop')).close()
  await using node = await start('blog', true)
  const calls = [() => node.jobs.paused(), () => node.lock('a'), () => node.enqueue(mail.send, 'a')]
  for (const call of calls) await expect(call()).rejects.toMatchObject(unknown('blog', 'shop'))
  await using _blog = await start('blog')
  for (const call of calls) await call()
  await expect.poll(() => ran).toEqual(['blog a'])
})

it('a client node becomes healthy when the first server of its cluster appears', async () => {
  const { start } = await database()
  await (await start('shop')).close()
  await using node = await start('blog', true)
  const store = () => node.health().checks.find(({ name }) => name === 'store')
  expect(store()?.detail).toContain('knows only shop')
  await using _blog = await start('blog')
  await expect.poll(() => store()?.status).toBe('ok')
})

it('a mistyped client that began before the first server is refused from then on', async () => {
  const { clientOf, start } = await database()
  const { enqueue } = clientOf('shpo')
  await enqueue(mail.send, 'a')
  await (await start('shop')).close()
  await expect(enqueue(mail.send, 'a')).rejects.toMatchObject(unknown('shpo', 'shop'))
})

it('clients are accepted whose servers have started before the table of clusters existed', async () => {
  const { producer, clientOf, start, listOldNode, stored } = await database()
  await listOldNode('blog')
  await clientOf('asleep').enqueue(mail.send, 'a')
  await (await start('shop')).close()
  await clientOf('blog', producer).enqueue(mail.send, 'a')
  expect(await stored()).toBe(2)
})

it('a client of a known cluster sends one statement for each job', async () => {
  const { producer, clientOf, start } = await database()
  await (await start('shop')).close()
  const { enqueue } = clientOf('shop', producer)
  const query = vi.spyOn(pg.Client.prototype, 'query')
  onTestFinished(() => query.mockRestore())
  await enqueue(mail.send, 'a')
  query.mockClear()
  for (const text of 'abc') await enqueue(mail.send, text)
  expect(query.mock.calls.map(([text]) => JSON.stringify(text))).toEqual(
    Array(3).fill(expect.stringContaining('INSERT')),
  )
})
