import { setImmediate as nextTurn } from 'node:timers/promises'
import { seededRandom, silentLogger } from '@nodosum/kernel'
import type { NodeRegistration, NodeRegistry } from '@nodosum/kernel/internal'
import { describe, expect, it } from 'vitest'
import { simulatedScheduler } from '../../testkit/src/simulated-scheduler.ts'
import { openDiscovery } from '../src/open-discovery.ts'

/** Nodes on virtual time that cannot reach each other, so only the registry keeps them from forming clusters. */
function setUp(seed = 1, latencyMs = 5) {
  const scheduler = simulatedScheduler()
  const random = seededRandom(seed)
  const rows = new Map<string, NodeRegistration & { renewedMs: number; registeredMs: number }>()
  const founders: string[] = []
  const offline = new Set<string>()
  const openPorts = new Set<string>()
  const mayNotDelete = new Set<string>()
  const warnings: string[] = []
  /** The nodes that have joined each other, in spite of the above. */
  const members = new Set<string>()
  const doubting = new Set<string>()
  const renewals: { id: string; atMs: number }[] = []
  const sleep = (ms: number) => new Promise<void>((resolve) => scheduler.after(ms, resolve))
  const records = () =>
    [...rows.values()].map((row) => ({
      ...row,
      ageMs: scheduler.nowMs() - row.renewedMs,
      renewal: `${row.renewedMs}`,
      clockMs: scheduler.nowMs(),
    }))

  function start(id: string, { host = id, keyIds = ['key'], skewMs = 0 } = {}) {
    const ownClock = {
      after: scheduler.after.bind(scheduler),
      immediate: scheduler.immediate.bind(scheduler),
      nowMs: () => scheduler.nowMs() + skewMs,
      wallMs: () => scheduler.wallMs() + skewMs,
    }
    const registeredMs = scheduler.nowMs() + random.float()
    const travel = async () => {
      await sleep(random.float() * latencyMs)
      if (offline.has(id)) throw new Error('connection refused')
    }
    const registry: NodeRegistry = {
      description: 'the table',
      prepare: travel,
      renew: async (self) => {
        await travel()
        rows.set(id, { ...self, registeredMs, renewedMs: scheduler.nowMs() })
        renewals.push({ id, atMs: scheduler.nowMs() })
      },
      list: () => travel().then(() => records().sort((a, b) => a.registeredMs - b.registeredMs)),
      renewAndList: (self, limit) => registry.renew(self).then(() => registry.list(limit)),
      renewAlone: () => expect.unreachable(),
      closeAlone: () => expect.unreachable(),
      checkCluster: () => expect.unreachable(),
      prune: async (ageMs) => {
        if (mayNotDelete.has(id)) throw new Error('permission denied')
        for (const row of records()) if (row.ageMs > ageMs) rows.delete(row.bootId)
      },
      close: async () => void rows.delete(id),
    }
    const discovery = openDiscovery({
      sources: undefined,
      registry,
      logger: { ...silentLogger, warn: (_, message) => void warnings.push(String(message)) },
      self: {
        ...{ nodeId: id, bootId: id, address: { host, port: 1 }, scheduler: ownClock, random },
        keyIds: () => keyIds,
        hasJoined: () => founders.includes(id) || members.has(id),
        members: () => [...(members.has(id) ? members : [id])].map((bootId) => ({ bootId })),
        isInDoubt: () => doubting.has(id),
        checkPort: async (to) =>
          openPorts.has(to.host) ? 'open' : sleep(1_000).then(() => 'silent'),
        formCluster: () => void founders.push(id),
      },
    })
    const find = () => discovery.find(new AbortController().signal)
    void find()
    return { discovery, find }
  }

  async function run(durationMs: number) {
    const endMs = scheduler.nowMs() + durationMs
    while (scheduler.runNext(endMs - scheduler.nowMs())) await nextTurn()
    scheduler.runFor(endMs - scheduler.nowMs())
  }
  return {
    scheduler,
    rows,
    founders,
    offline,
    openPorts,
    mayNotDelete,
    warnings,
    members,
    doubting,
    renewals,
    start,
    run,
  }
}

async function withFounder() {
  const world = setUp()
  const first = world.start('first')
  await world.run(100)
  expect(world.founders).toEqual(['first'])
  return { ...world, first }
}

it('elects exactly one of 20 nodes that start at once', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const { start, run, founders } = setUp(seed, 300)
    for (let node = 0; node < 20; node++) start(`node-${node}`)
    await run(4_000)
    expect(founders, `seed ${seed}`).toHaveLength(1)
  }
})

it.each(['first', 'elsewhere'])(
  'replaces a killed cluster within 5 s, at the address %s',
  async (host) => {
    const { start, run, founders, offline, openPorts, rows } = await withFounder()
    offline.add('first')
    openPorts.add(host)
    start('second', { host })
    await run(5_000)
    expect(founders).toEqual(['first', 'second'])
    await run(30_000)
    expect([...rows.keys()]).toEqual(['second'])
  },
)

it('does not wait for a node that was killed while starting', async () => {
  const { start, run, founders, offline, first } = await withFounder()
  start('killed')
  await run(100)
  offline.add('killed')
  await first.discovery.withdraw?.()
  start('second')
  await run(5_000)
  expect(founders).toEqual(['first', 'second'])
})

it.each(['its port is open', 'its secret differs'])(
  'waits for a silent member to expire if %s',
  async (why) => {
    const { start, run, founders, offline, openPorts } = await withFounder()
    offline.add('first')
    if (why === 'its port is open') openPorts.add('first')
    const second = start('second', why === 'its secret differs' ? { keyIds: ['other'] } : {})
    await run(19_000)
    expect(founders).toEqual(['first'])
    const cause = why === 'its secret differs' ? 'different secret' : 'not being renewed'
    expect(await second.find()).toMatchObject({
      addresses: [],
      detail: expect.stringContaining(cause),
    })
    await run(3_000)
    expect(founders).toEqual(['first', 'second'])
  },
)

it('gives members time to renew their records after an outage', async () => {
  const { start, run, founders, offline, first } = await withFounder()
  start('second')
  await run(5_000)
  offline.add('first').add('second')
  await run(60_000)
  await first.find()
  expect(first.discovery.health()).toMatchObject({
    status: 'degraded',
    detail: 'cannot use the table: connection refused',
  })
  offline.delete('second')
  await run(1_500)
  offline.delete('first')
  await run(60_000)
  expect(founders).toEqual(['first'])
  await first.find()
  expect(first.discovery.health().status).toBe('ok')
})

it('reports a prune that keeps failing, and still finds the other members', async () => {
  const { start, run, founders, mayNotDelete, warnings, first } = await withFounder()
  mayNotDelete.add('first')
  founders.push('second')
  start('second')
  const problem = 'cannot delete the records of dead nodes from the table: permission denied'
  for (let second = 0; second < 60; second++) {
    await run(1_000)
    expect((await first.find()).addresses).toEqual([{ host: 'second', port: 1 }])
    if (second > 15) {
      expect(first.discovery.health()).toMatchObject({ status: 'degraded', detail: problem })
    }
  }
  expect(warnings).toEqual([`discovery: ${problem}`])
  mayNotDelete.clear()
  await run(12_000)
  await first.find()
  expect(first.discovery.health().status).toBe('ok')
})

it.each([
  [['key', 'new'], 'no contact with first: allow UDP and TCP'],
  [['new', 'key'], 'before you move it to the front'],
  [['other'], 'a different secret (or gossipKeys) than first'],
])('explains why members do not respond to the keys %j', async (keyIds, cause) => {
  const { start, run } = await withFounder()
  const second = start('second', { keyIds })
  // A record counts once it has been seen to change.
  await run(2_000)
  expect((await second.find()).detail).toContain(cause)
})

it('leaves no record or timer if it withdraws during an election', async () => {
  const { start, run, offline, first, rows, scheduler, founders } = await withFounder()
  offline.add('first')
  const second = start('second')
  await run(3_500)
  await Promise.all([first, second].map(async ({ discovery }) => await discovery.withdraw?.()))
  await run(2_000)
  expect([rows.size, scheduler.pendingTimers, founders]).toEqual([0, 0, ['first']])
})

it('lets a member dial a starting node only if it has waited, still runs and shares a key', async () => {
  const { start, run, offline, first } = await withFounder()
  const dialed = async () => (await first.find()).addresses.map(({ host }) => host)
  start('stuck')
  start('killed')
  start('stranger', { keyIds: ['other'] })
  await run(1_900)
  expect(await dialed()).toEqual([])
  offline.add('killed')
  await run(5_000)
  expect(await dialed()).toEqual(['stuck'])
})

describe('four members at rest, whose clocks differ', () => {
  const ids = ['a', 'b', 'c', 'd']

  async function resting() {
    const world = setUp()
    for (const id of ids) world.members.add(id)
    const nodes = ids.map((id, at) => world.start(id, { skewMs: at * 1_000 }))
    await world.run(20_000)
    /** Runs, and returns the renewals of these nodes with the longest time without one. */
    const watch = async (durationMs: number, watched = ids) => {
      const { renewals, scheduler } = world
      const from = renewals.length - 1
      await world.run(durationMs)
      const times = renewals
        .slice(from)
        .flatMap(({ id, atMs }) => (watched.includes(id) ? atMs : []))
      const gaps = times.map((atMs, at) => (times[at + 1] ?? scheduler.nowMs()) - atMs)
      return { count: times.length - 1, gapMs: Math.max(...gaps) }
    }
    return { ...world, nodes, watch }
  }

  it('renew one record a second, and each record every four', async () => {
    const { watch } = await resting()
    const all = await watch(60_000)
    expect(all.count).toBeLessThanOrEqual(61)
    expect(all.gapMs).toBeLessThan(1_100)
    for (const id of ids) expect((await watch(20_000, [id])).gapMs).toBeLessThan(4_100)
  })

  it.each(ids)('keep a record fresh after %s has died unnoticed', async (id) => {
    const { watch, offline } = await resting()
    offline.add(id)
    expect((await watch(30_000)).gapMs).toBeLessThan(2_100)
  })

  it('leave the turns if the others have lost the database', async () => {
    const { watch, offline, run } = await resting()
    for (const id of ids.slice(1)) offline.add(id)
    await run(8_000)
    expect((await watch(20_000)).gapMs).toBeLessThan(1_500)
  })

  it.each([0, 1_000, 2_000, 3_000])(
    'keep a record fresh if three leave after %i ms',
    async (ms) => {
      const { watch, members, nodes, run } = await resting()
      await run(ms)
      for (const id of ids.slice(1)) members.delete(id)
      for (const { discovery } of nodes.slice(1)) await discovery.withdraw?.()
      expect((await watch(10_000)).gapMs).toBeLessThan(3_000)
    },
  )

  it.each(['a member is in doubt', 'a node is starting'])(
    'read every second while %s',
    async (why) => {
      const { watch, doubting, start, run } = await resting()
      if (why === 'a member is in doubt') doubting.add('a')
      else start('starting')
      await run(why === 'a member is in doubt' ? 1_500 : 4_500)
      expect((await watch(10_000, ['a'])).gapMs).toBeLessThan(1_500)
    },
  )
})
