// @module-tag ci
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Claims } from '../../packages/messaging/src/state/claims.ts'
import { keys, startCounters } from './counters.ts'

// Enough for the rules of a large cluster, and more than the simulator's scenarios have.
const nodes = Array.from({ length: 12 }, (_, n) => `n${n}`)
const seeds = [1, 2]

it.each(seeds)('hands over every value through joins and drains (seed %i)', async (seed) => {
  const { cluster, violations, add, addToEach } = await startCounters({
    ...{ nodes, seed, source: 'handover' },
    network: { delayMs: 2, jitterMs: 20 },
  })
  for (const leavers of [['n1'], ['n2', 'n3'], ['n1', 'n4', 'n5']]) {
    const calls = keys.map((key, at) => add('n0', key, 30, 40 * at))
    const replaced = leavers.map(async (id) => {
      await cluster.node(id).drain()
      await cluster.node(id).close()
    })
    await cluster.run(Promise.all([...calls, ...replaced]))
    for (const id of leavers) await cluster.restart(id)
    await addToEach('n0')
  }
  expect(await addToEach('n6')).toEqual(new Set([7]))
  expect(violations).toEqual([])
})

it('serves the keys of a new member from their earlier owners, for as long as it cannot reach all', async () => {
  const { cluster, violations, add, addToEach, keysOf } = await startCounters({
    nodes,
    source: 'handover',
  })
  const moving = keysOf('n1')
  expect(moving).not.toEqual([])
  await cluster.run(cluster.node('n1').drain())
  await cluster.run(cluster.node('n1').close())
  await addToEach('n0')
  await cluster.advance(2_000)
  const silent = nodes.slice(2).find((id) => !moving.some((key) => keysOf(id).includes(key)))
  cluster.pause(silent as string)
  await cluster.restart('n1')
  const isMember = (id: string) =>
    cluster
      .node(id)
      .members()
      .some(({ nodeId, state }) => nodeId === 'n1' && state === 'alive')
  while (!nodes.every((id) => id === silent || isMember(id))) await cluster.advance(50)

  const startMs = cluster.scheduler.nowMs()
  expect(await cluster.run(Promise.all(moving.map((key) => add('n0', key))))).toEqual(
    moving.map(() => 2),
  )
  expect(cluster.scheduler.nowMs() - startMs).toBeLessThan(500)
  expect(keysOf('n1')).toEqual(moving)

  cluster.resume(silent as string)
  await cluster.advance(5_000)
  await cluster.run(Promise.all(moving.map((key) => add('n0', key))))
  expect(cluster.node('n1').metrics().state.counters?.uses).toBe(moving.length)
  expect(violations).toEqual([])
})

describe('a drain just after another member has started', () => {
  /** Restarts n1 after the hindrance has begun. */
  async function startNewcomer(hinder?: (cluster: { pause(id: string): void }) => void) {
    const counters = await startCounters({ nodes, source: 'handover', network: { delayMs: 2 } })
    const { cluster, addToEach } = counters
    await addToEach('n0')
    await cluster.run(cluster.node('n1').drain())
    await cluster.run(cluster.node('n1').close())
    await cluster.advance(2_000)
    hinder?.(cluster)
    await cluster.restart('n1')
    const stateOf = (id: string) =>
      cluster
        .node('n3')
        .members()
        .find(({ nodeId }) => nodeId === id)?.state
    while (stateOf('n1') !== 'alive') await cluster.advance(10)
    return { ...counters, isAnnounced: () => stateOf('n3') === 'draining' }
  }

  it('is prompt if that member can reach all', async () => {
    const { cluster, violations, addToEach } = await startNewcomer()
    await cluster.advance(1_000)
    const { complete, durationMs } = await cluster.run(cluster.node('n3').drain())
    expect([complete, durationMs < 1_000]).toEqual([true, true])
    expect([await addToEach('n0'), violations]).toEqual([new Set([2]), []])
  })

  it('keeps serving until that member has its keys', async () => {
    const { cluster, violations, addToEach, isAnnounced } = await startNewcomer((all) =>
      all.pause('n2'),
    )
    const drained = cluster.node('n3').drain()
    await cluster.advance(1_000)
    expect(isAnnounced()).toBe(false)
    cluster.resume('n2')
    const { complete, durationMs } = await cluster.run(drained)
    expect([complete, durationMs < 4_000]).toEqual([true, true])
    expect([await addToEach('n0'), violations]).toEqual([new Set([2]), []])
  })

  it.each([
    [5_000, {}],
    [1_000, { deadlineMs: 4_000 }],
  ])('waits for at most %i ms with the options %j', async (waitMs, options) => {
    const claim = vi.spyOn(Claims.prototype, 'ensure')
    onTestFinished(() => claim.mockRestore())
    const { cluster, isAnnounced } = await startNewcomer(() =>
      claim.mockImplementation(() => undefined),
    )
    const drained = cluster.node('n3').drain(options)
    await cluster.advance(waitMs - 100)
    expect(isAnnounced()).toBe(false)
    await cluster.advance(200)
    expect(isAnnounced()).toBe(true)
    claim.mockRestore()
    await cluster.run(drained)
  })
})

it.each(
  seeds.flatMap((seed) => [
    [1, 'n0', seed],
    [3, 'n0', seed],
    [1, 'n11', seed],
  ]) as [number, string, number][],
)(
  'serves no stale value after %i nodes were cut off, while %s wrote (seed %i)',
  async (count, writer, seed) => {
    const { cluster, violations, addToEach } = await startCounters({ nodes, seed, source: 'both' })
    await addToEach('n0')
    cluster.partition(nodes.slice(0, -count), nodes.slice(-count))
    const side = nodes.slice(-count).includes(writer) ? count : nodes.length - count
    const isPresent = ({ state }: { state: string }) => state !== 'failed'
    while (cluster.node(writer).members().filter(isPresent).length > side)
      await cluster.advance(5_000)
    await addToEach(writer)
    cluster.heal()
    await cluster.converge()
    for (const id of ['n0', 'n11', 'n5']) await addToEach(id)
    expect(violations).toEqual([])
  },
)
