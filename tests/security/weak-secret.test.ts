import { generateSecret } from 'nodosum'
import { expect, it } from 'vitest'
import { startNode } from '../support/start-nodes.ts'

it('a node with an encoded phrase among its secrets is ready, and its health names the entry', async () => {
  const node = await startNode({
    secret: [generateSecret(), btoa('nobody will ever guess this one, right?')],
    listen: { host: '127.0.0.1', port: 0 },
    discovery: () => [],
    join: { alone: true },
  })
  expect(node.readiness().status).toBe('ok')
  expect(node.health().checks.find(({ name }) => name === 'secret')).toMatchObject({
    status: 'degraded',
    detail: 'secret 2 of 2 decodes to typed text, not to random bytes',
  })
})
