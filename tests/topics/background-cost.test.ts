// @module-tag ci
import { expect, onTestFinished, test, vi } from 'vitest'
import { StatusExchange } from '../../packages/messaging/src/topics/status-exchange.ts'
import { listen, range, say, start } from './chat.ts'

const nodes = ['a', 'b', 'c', ...range(13).map((n) => `n${n}`)]

async function startPublishers() {
  const { cluster } = await start({ nodes })
  const heard = []
  for (const id of nodes) heard.push(await listen(cluster, cluster.node(id)))
  for (const id of nodes) await say(cluster, cluster.node(id), 1)
  await cluster.advance(15_000)
  const statuses = vi.spyOn(StatusExchange.prototype, 'respond')
  onTestFinished(() => void vi.restoreAllMocks())
  return { cluster, statuses, gaps: () => heard.slice(1).map(({ gaps }) => gaps.length > 0) }
}

test('a publisher that leaves costs each other node a few statuses, and no gap', async () => {
  const { cluster, statuses, gaps } = await startPublishers()
  await cluster.run(cluster.node('a').close())
  await cluster.advance(30_000)
  expect(statuses.mock.calls.length).toBeLessThanOrEqual(3 * nodes.length)
  // By now the nodes have forgotten it, and must not hear of it again.
  await cluster.advance(600_000)
  await cluster.run(cluster.node('b').close())
  await cluster.advance(30_000)
  expect(new Set(gaps())).toEqual(new Set([false]))
})

test('a publisher that crashes costs each other node a few statuses, and a gap', async () => {
  const { cluster, statuses, gaps } = await startPublishers()
  await cluster.kill('a')
  await cluster.advance(30_000)
  expect(statuses.mock.calls.length).toBeLessThanOrEqual(4 * nodes.length)
  expect(new Set(gaps())).toEqual(new Set([true]))
})

test('every subscriber that has missed a publisher gets a gap, wherever it is on the ring', async () => {
  const { cluster, a } = await start({
    nodes: nodes.slice(0, 10),
    options: () => ({ layers: { membership: { suspicionMinMs: 60_000 } } }),
  })
  await cluster.run(a.close())
  const [near, far] = [nodes.slice(1, 3), nodes.slice(3, 10)]
  const heard = []
  for (const id of [...far, ...near]) heard.push(await listen(cluster, cluster.node(id)))
  cluster.partition(far, ['a', ...near])
  const brief = await cluster.restart('a')
  await say(cluster, brief, 1)
  await cluster.run(brief.close())
  await cluster.advance(10_000)
  cluster.heal()
  await cluster.advance(60_000)
  for (const { gaps } of heard.slice(0, far.length))
    expect(gaps).toContainEqual({ reason: 'failed', nodes: ['a'] })
})
