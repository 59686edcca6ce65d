// @module-tag ci
import { expect, it } from 'vitest'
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
