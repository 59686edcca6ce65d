// @module-tag ci
import { expect, it, onTestFinished, vi } from 'vitest'
import type { NodeId } from '../../packages/kernel/src/index.ts'
import { rendezvousOwner } from '../../packages/messaging/src/routing/rendezvous.ts'
import { Claims } from '../../packages/messaging/src/state/claims.ts'
import { Peers } from '../../packages/messaging/src/state/peers.ts'
import { keys, sleep, startCounters } from './counters.ts'

// Enough for the rules of a large cluster.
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

it('lets a new member ask only the late peer again', async () => {
  const { cluster, violations, addToEach } = await startCounters({ nodes, source: 'handover' })
  await addToEach('n0')
  await cluster.run(cluster.node('n1').drain())
  await cluster.run(cluster.node('n1').close())
  await cluster.advance(2_000)
  const prepares: string[] = []
  let lateMs = 10_000
  const { request } = Peers.prototype
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(Peers.prototype, 'request').mockImplementation(async function (this: Peers, ...call) {
    const [[id], message, timeoutMs] = call
    if (message.type === 'prepare' && message.view !== undefined) prepares.push(id)
    if (id !== 'n2' || lateMs <= 0) return await request.apply(this, call)
    lateMs -= timeoutMs
    await sleep(cluster, timeoutMs)
    throw new Error('no reply')
  })
  await cluster.restart('n1')
  await cluster.advance(2_500)
  prepares.length = 0
  await cluster.advance(15_000)

  const repeated = prepares.filter((id, at) => prepares.indexOf(id) < at)
  expect(new Set(repeated)).toEqual(new Set(['n2']))
  expect(await addToEach('n0')).toEqual(new Set([2]))
  expect(cluster.node('n1').metrics().state.counters?.uses).toBeGreaterThan(0)
  expect(violations).toEqual([])
})

it('hands the keys of a draining node over without a new member that cannot answer', async () => {
  const { cluster, violations, add, addToEach, keysOf } = await startCounters({
    ...{ nodes, source: 'handover' },
    network: { delayMs: 2 },
  })
  const moving = keysOf('n1')
  const leaver = nodes.slice(2).find((id) => keysOf(id).length > 1) as string
  const ownerWithout = (key: string, id: string) =>
    rendezvousOwner(key, nodes.filter((one) => one !== id) as NodeId[])
  // A key that moves from the draining node to the new member has to wait.
  const served = [...keysOf(leaver), ...moving].filter(
    (key) => ownerWithout(key, 'n1') !== leaver || ownerWithout(key, leaver) !== 'n1',
  )
  await addToEach('n0')
  await cluster.run(cluster.node('n1').drain())
  await cluster.run(cluster.node('n1').close())
  await cluster.advance(2_000)
  // Its claim cannot start, as if it were still connecting.
  const ensure = vi.spyOn(Claims.prototype, 'ensure').mockImplementation(() => undefined)
  onTestFinished(() => ensure.mockRestore())
  await cluster.restart('n1')
  await cluster.converge()
  cluster.pause('n1')
  ensure.mockRestore()

  const drained = cluster.node(leaver).drain()
  await cluster.advance(300)
  const counts: number[] = []
  for (const key of served) void add('n0', key).then((count) => counts.push(count))
  await cluster.advance(500)
  expect(counts).toEqual(served.map(() => 2))

  cluster.resume('n1')
  expect(await cluster.run(drained)).toMatchObject({ complete: true, stateLost: 0 })
  await cluster.advance(2_000)
  await addToEach('n0')
  expect(cluster.node('n1').metrics().state.counters?.uses).toBeGreaterThanOrEqual(moving.length)
  expect(violations).toEqual([])
})

it.each([
  ['three peers if nobody suspects it', 'none', 3],
  ['all peers if they suspect it', 'deaf', 11],
  ['all peers if it has heard an accusation', 'heard', 11],
])('a node that has stalled asks %s', async (_, accusation, count) => {
  const { cluster, violations, add, addToEach, keysOf } = await startCounters({
    ...{ nodes, source: 'handover' },
    network: { delayMs: 2 },
  })
  await addToEach('n0')
  const key = keysOf('n1')[0] as string
  const holds = vi.spyOn(Claims.prototype, 'holds')
  const request = vi.spyOn(Peers.prototype, 'request')
  onTestFinished(() => void vi.restoreAllMocks())
  await cluster.run(add('n1', key))
  // Gossip decides by chance whether a real pause draws an accusation. The scenario `state-large-swarm` has real ones.
  const claims = holds.mock.contexts[0] as Claims
  if (accusation === 'deaf') vi.spyOn(Peers.prototype, 'isAlive').mockReturnValue(false)
  claims.paused([])
  if (accusation === 'heard') claims.accused()

  expect(await cluster.run(add('n0', key))).toBe(3)
  expect(new Set(request.mock.calls.map(([[id]]) => id)).size).toBe(count)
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

it.each([3, 12].flatMap((size) => seeds.map((seed) => [size, seed])))(
  'keeps what a failed owner confirms after it has resumed (%i nodes, seed %i)',
  async (size, seed) => {
    const { cluster, add, addToEach, keysOf } = await startCounters({
      ...{ nodes: nodes.slice(0, size), seed, source: 'handover' },
      network: { delayMs: 2 },
    })
    await addToEach('n0')
    const key = keysOf('n1')[0] as string
    cluster.pause('n1')
    const hasFailed = ({ state }: { state: string }) => state === 'failed'
    while (!cluster.node('n0').members().some(hasFailed)) await cluster.advance(500)
    await cluster.advance(2_000)
    cluster.resume('n1')
    const counts: number[] = []
    for (let call = 0; call < 50; call++) {
      counts.push(await cluster.run(add('n1', key)))
      await cluster.advance(100)
    }
    expect(counts).toEqual(counts.map((_, at) => at + 1))
  },
)
