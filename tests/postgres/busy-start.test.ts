// @module-tag ci
// @module-tag isolated
import { generateSecret } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { postgresStore } from '../../packages/store/src/index.ts'
import { collectingLogger, linkTo, poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { rejection, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const listen = { host: '127.0.0.1', port: 0 }

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
}

it('does not blame the database for an event loop that is blocked beyond every timeout', async () => {
  const pool = poolOn(await server())
  pool.once('connect', () => block(3_500))
  const { logger, lines } = collectingLogger()
  const store = postgresStore(pool, { queryTimeoutMs: 2_000 })
  await startNode({ store, logger, listen, secret: generateSecret(), join: { timeoutMs: 3_000 } })
  expect(lines.join('\n')).not.toMatch(/store\.waiting|firewall/)
})

it('does not count a blocked event loop against the join', async () => {
  const secret = generateSecret()
  const seed = await startNode({ secret, listen, join: { alone: true } })
  let blockMs = 2_500
  const discovery = async () => {
    block(blockMs)
    blockMs = 0
    return [`127.0.0.1:${seed.address.port}`]
  }
  const node = await startNode({ secret, listen, discovery, join: { timeoutMs: 2_000 } })
  expect(node.members()).toHaveLength(2)
})

it('still gives up on a silent database while the process is busy', async () => {
  const link = await linkTo(await server())
  link.mode = 'silent'
  const store = postgresStore(poolOn(await server(), link.address))
  const busy = setInterval(block, 1, 120)
  onTestFinished(() => clearInterval(busy))
  const join = { timeoutMs: 2_000 }
  const error = await rejection({ store, listen, secret: generateSecret(), join })
  expect(error.message).toMatch(/2000 ms \(join.timeoutMs\): no response/)
})
