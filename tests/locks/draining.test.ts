import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const secret = randomBytes(32).toString('base64')

async function start(nodeId: string) {
  const { pool } = await server()
  const listen = { host: '127.0.0.1', port: 0 }
  return await startNode({ nodeId, secret, listen, store: postgresStore(pool) })
}

it('a drain waits for a loop that takes one lock after another', async () => {
  const [node, { pool }] = [await start('editor'), await server()]
  let saved = 0
  const saving = (async () => {
    for (; saved < 150; saved++) {
      await using _lease = await node.lock(`page/${saved}`)
      await pool.query('SELECT pg_sleep(0.005)')
    }
  })()
  const { complete } = await node.drain()
  expect([complete, saved]).toEqual([true, 150])
  await saving
  await node.close()
})

it('a drain does not wait for a caller behind the holder on another node', async () => {
  const [leader, standby] = [await start('leader'), await start('standby')]
  await using _lease = await leader.lock('leader')
  const waiting = standby.lock('leader').catch((error: unknown) => error)
  const { complete, durationMs } = await standby.drain()
  expect([complete, durationMs < 5_000]).toEqual([true, true])
  await standby.close()
  expect(await waiting).toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
})
