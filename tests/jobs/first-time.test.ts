/** `firstTime` and `{ transaction }` when they are given something other than an open transaction. */

import { contract, generateSecret, type MessageContext, message } from 'nodosum'
import type pg from 'pg'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore, type SqlClient } from '../../packages/store/src/index.ts'
import { collectingLogger } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const shop = contract('shop', { pay: message({ payload: z.null(), guarantee: 'at-least-once' }) })
let schemas = 0

/** Hides what kind of client it is, as the wrappers of query builders do. */
const opaque = (client: pg.Pool | pg.PoolClient): SqlClient => ({
  query: (text, values) => client.query(text, values),
})

async function setUp(pay: (context: MessageContext) => Promise<void>) {
  const { logger, lines } = collectingLogger()
  const node = await startNode({
    ...{ logger, secret: generateSecret(), listen: { host: '127.0.0.1', port: 0 } },
    store: postgresStore((await server()).pool, { schema: `first_${++schemas}` }),
    applications: [shop.implement({ pay: (_, context) => pay(context) })],
  })
  const finished = () => expect.poll(() => node.jobs.count()).toEqual([])
  const warnings = () => lines.filter((line) => line.startsWith('store.autocommit'))
  return { node, finished, warnings }
}

it.each([
  ['a pool', (pool: pg.Pool): SqlClient => pool, undefined],
  ['a wrapped pool', opaque, undefined],
  ['a pool and an idempotency key', (pool: pg.Pool): SqlClient => pool, 'order-1'],
])(
  'with %s, the retry of a failed handler is no duplicate',
  async (_, clientOf, idempotencyKey) => {
    const { pool } = await server()
    const answers: boolean[] = []
    const { node, finished, warnings } = await setUp(async ({ firstTime, attempt }) => {
      answers.push(await firstTime(clientOf(pool)))
      if (attempt < 3) throw new Error('a passing failure')
      answers.push(await firstTime(clientOf(pool)))
    })
    await node.send(shop.pay, null, { idempotencyKey })
    await finished()
    expect(answers).toEqual([true, true, true, false])
    expect(warnings()).toEqual([expect.stringMatching(/firstTime.*crash/)])
  },
)

it.each([
  ['a client', (client: pg.PoolClient): SqlClient => client],
  ['a wrapped client', opaque],
])('with %s, a committed record outlives a later failure', async (_, clientOf) => {
  const { pool } = await server()
  const answers: boolean[] = []
  const inTransaction = async (work: (client: SqlClient) => Promise<unknown>) => {
    const client = await pool.connect()
    await client.query('BEGIN')
    await work(clientOf(client))
    await client.query('COMMIT')
    client.release()
  }
  const { node, finished, warnings } = await setUp(async ({ firstTime, attempt }) => {
    await inTransaction(async (client) => answers.push(await firstTime(client)))
    if (attempt === 1) throw new Error('a failure after the commit')
  })
  await inTransaction((transaction) => node.send(shop.pay, null, { transaction }))
  await finished()
  expect(answers).toEqual([true, false])
  expect(warnings()).toEqual([])
})

it.each([(pool: pg.Pool): SqlClient => pool, opaque])(
  'stores a job whose transaction is a pool, and warns once (%#)',
  async (clientOf) => {
    let runs = 0
    const { node, finished, warnings } = await setUp(async () => void runs++)
    const transaction = clientOf((await server()).pool)
    await node.send(shop.pay, null, { transaction })
    await node.send(shop.pay, null, { transaction })
    await finished()
    expect(runs).toBe(2)
    expect(warnings()).toEqual([expect.stringMatching(/send.*rolls back/)])
  },
)
