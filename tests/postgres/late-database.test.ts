// @module-tag ci

import { generateSecret } from 'nodosum'
import { expect, it } from 'vitest'
import { postgresStore } from '../../packages/store/src/index.ts'
import { collectingLogger, linkTo, poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { rejection, startNode } from '../support/start-nodes.ts'

const server = onePostgres()

async function setUp(mode: 'open' | 'silent' | 'reset', more: object = {}) {
  const link = await linkTo(await server())
  link.mode = mode
  const { logger, lines } = collectingLogger()
  const store = postgresStore(poolOn(await server(), { ...link.address, ...more }))
  const listen = { host: '127.0.0.1', port: 0 }
  return { link, lines, options: { store, logger, listen, secret: generateSecret() } }
}

it.each([
  ['reset', /ECONNRESET|terminated/],
  ['silent', /no response/],
] as const)(
  'logs what it waits for while connections are %s, and then starts',
  async (mode, cause) => {
    const { link, lines, options } = await setUp(mode)
    const starting = startNode({ ...options, join: { timeoutMs: 60_000 } })
    await expect.poll(() => lines[0]).toMatch(/^store.waiting: waiting for the database/)
    expect(lines[0]).toMatch(cause)
    link.mode = 'open'
    expect(await (await starting).jobs.count()).toEqual([])
  },
)

it('waits for a read-only database in which it must create the tables', async () => {
  const { pool } = await server()
  await pool.query('CREATE DATABASE standby')
  await pool.query('ALTER DATABASE standby SET default_transaction_read_only = on')
  const { lines, options } = await setUp('open', { database: 'standby' })
  const starting = startNode({ ...options, join: { timeoutMs: 60_000 } })
  await expect.poll(() => lines.join()).toMatch(/store.waiting.*read-only/)
  await pool.query('ALTER DATABASE standby RESET default_transaction_read_only')
  expect(await (await starting).jobs.count()).toEqual([])
})

it.each([
  ['reset', /ECONNRESET|terminated/],
  ['silent', /no response/],
] as const)('names the cause at join.timeoutMs if connections stay %s', async (mode, cause) => {
  const { options } = await setUp(mode)
  const error = await rejection({ ...options, join: { timeoutMs: 1_500 } })
  expect(error).toMatchObject({ code: 'ERR_NODOSUM_STORE_FAILED', class: 'temporary' })
  expect(error.message).toMatch(/1500 ms \(join.timeoutMs\)/)
  expect(error.message).toMatch(cause)
})

it('does not wait after a permanent error or an abort', async () => {
  const join = { timeoutMs: 600_000 }
  const wrong = await setUp('open', { password: 'wrong' })
  expect(await rejection({ ...wrong.options, join })).toMatchObject({
    class: 'permanent',
    message: expect.stringContaining('password authentication failed for user "app"'),
  })
  const { options } = await setUp('silent')
  expect(await rejection({ ...options, join, signal: AbortSignal.timeout(500) })).toMatchObject({
    code: 'ERR_NODOSUM_CANCELLED',
  })
})
