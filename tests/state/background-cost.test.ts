// @module-tag ci
import { expect, it, onTestFinished, vi } from 'vitest'
import { Claims } from '../../packages/messaging/src/state/claims.ts'
import { Peers } from '../../packages/messaging/src/state/peers.ts'
import { startCounters } from './counters.ts'

const names = (count: number): string[] => Array.from({ length: count }, (_, n) => `n${n}`)

function spyOn<Target extends object>(target: Target, method: keyof Target) {
  const spy = vi.spyOn(target as Record<string, () => unknown>, method as string)
  onTestFinished(() => spy.mockRestore())
  return spy
}

it.each([
  [5, 'with entries'],
  [16, 'with entries'],
  [16, 'without entries'],
])('when one of %i nodes %s leaves, the others send a few requests each', async (count, use) => {
  const nodes = names(count)
  const { cluster, violations, addToEach } = await startCounters({ nodes, source: 'handover' })
  await cluster.advance(5_000)
  const rounds = use === 'with entries' ? 1 : 0
  if (rounds > 0) await addToEach('n0')
  const requests = spyOn(Claims.prototype, 'handle')
  for (const id of ['n1', 'n2']) {
    const { complete, durationMs } = await cluster.run(cluster.node(id).drain())
    expect([complete, durationMs < 1_000]).toEqual([true, true])
    await cluster.run(cluster.node(id).close())
  }
  await cluster.advance(5_000)
  expect(await addToEach('n0')).toEqual(new Set([rounds + 1]))
  expect(violations).toEqual([])
  // A `prepare`, a page of values, and the last page.
  expect(requests.mock.calls.length).toBeLessThanOrEqual(2 * 3 * count)
})

it.each([5, 16])('when one of %i nodes crashes, the others ask nobody', async (count) => {
  const { cluster, violations, addToEach } = await startCounters({
    nodes: names(count),
    source: 'both',
  })
  await cluster.advance(5_000)
  await addToEach('n0')
  const requests = spyOn(Claims.prototype, 'handle')
  await cluster.kill('n1')
  await cluster.advance(30_000)
  expect(await addToEach('n0')).toEqual(new Set([2]))
  expect(violations).toEqual([])
  expect(requests).not.toHaveBeenCalled()
})

it('a state that nobody uses does not look at its peers', async () => {
  const { cluster, addToEach } = await startCounters({ nodes: names(4), source: 'handover' })
  await addToEach('n0')
  await cluster.advance(5_000)
  const [scans, ticks] = [spyOn(Peers.prototype, 'others'), spyOn(Claims.prototype, 'ensure')]
  await cluster.advance(20_000)
  expect(scans).not.toHaveBeenCalled()
  expect(ticks.mock.calls.length).toBeLessThanOrEqual(4 * 21)
  expect(await addToEach('n0')).toEqual(new Set([2]))
})
