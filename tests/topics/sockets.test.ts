import { contract, type Node, topic } from 'nodosum'
import { expect, test } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const { counted } = contract('counter', { counted: topic({ key: ['name'] }) })

// No test cluster has preloaded topics in this file, so the first calls wait for the import.
test('calls keep their order and arguments while the code loads, and messages cross relays', async () => {
  const developmentDirectory = scratch()
  const layers = {
    topology: { gateways: 1 },
    messaging: { sendTimeoutMs: 30_000 },
    membership: { suspicionMinMs: 30_000 },
  }
  const nodes = await Promise.all(
    ['eu-1', 'eu-2', 'us-1', 'us-2'].map((nodeId) =>
      startNode({
        nodeId,
        profile: 'development',
        developmentDirectory,
        cohort: nodeId.slice(0, 2),
        layers,
      }),
    ),
  )
  await settled(nodes)
  const [first] = nodes as [Node]
  const own: string[] = []
  const subscribing = first.subscribe(counted, {}, (payload, { key }) =>
    own.push(`${key.name} ${payload}`),
  )
  const [key, bytes] = [{ name: '' }, Buffer.alloc(1)]
  await Promise.all([
    subscribing,
    ...['a', 'b', 'c'].map((name) =>
      first.publish(counted, Object.assign(key, { name }), bytes.fill(name)),
    ),
  ])
  await until(() => own.length === 3)
  expect(own).toEqual(['a a', 'b b', 'c c'])

  const pairs = new Set<string>()
  for (const node of nodes)
    await node.subscribe(counted, { name: 'all' }, (_, { from }) => pairs.add(from + node.id))
  for (const node of nodes) await node.publish(counted, { name: 'all' }, null)
  await until(() => pairs.size === 16)
  expect(nodes.some((node) => node.metrics().relays.forwarded > 0)).toBe(true)
})
