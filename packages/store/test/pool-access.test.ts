import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import type { Pool } from '../src/postgres/pg-pool.ts'
import { PoolAccess } from '../src/postgres/pool-access.ts'
import { runSql } from '../src/postgres/sql-client.ts'
import { poolOn } from './postgres-set-up.ts'

const server = onePostgres()

it.each([
  ['a string', (password: string) => password],
  ['a function', (password: string) => async () => password],
])("the spare connection logs in with the pool's password, which is %s", async (_, wrap) => {
  const postgres = await server()
  const pool = poolOn(postgres, { max: 1, password: wrap(postgres.config.password) })
  const held = await pool.connect()
  onTestFinished(() => held.release())
  const access = new PoolAccess(pool as unknown as Pool)
  onTestFinished(() => access.close())
  const { obstacle } = access

  let rows: unknown
  access
    .borrow(60_000, () => new Error('no connection'))
    .then(async ({ client, release }) => {
      rows = await runSql(client, 'SELECT current_user').finally(() => release(false))
    })
    .catch((error) => (rows = error))
  // A refused spare does not reject the statement, which goes on waiting for the pool.
  await expect.poll(() => rows !== undefined || access.obstacle !== obstacle).toBe(true)
  expect(rows, access.obstacle).toEqual([{ current_user: 'app' }])
})
