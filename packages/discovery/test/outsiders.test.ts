import { setImmediate as nextTurn } from 'node:timers/promises'
import { NodosumError, silentLogger } from '@nodosum/kernel'
import type { NodeRegistry, RegisteredNode } from '@nodosum/kernel/internal'
import { expect, it } from 'vitest'
import { simulatedScheduler } from '../../testkit/src/simulated-scheduler.ts'
import { Outsiders } from '../src/internal.ts'

type Row = Omit<RegisteredNode, 'ageMs' | 'renewal' | 'clockMs'> & { readonly renewedMs: number }

/** Nodes with `join.alone` on virtual time, which share one table. */
function setUp() {
  const scheduler = simulatedScheduler()
  const rows = new Map<string, Row>()
  const seen = { writes: 0, warnings: [] as string[] }
  const offline = new Set<string>()
  const published = new Map<string, { id: string; count: number; lastMs: number }[]>()
  const missed: { topic: string; from: string; atMs: number }[] = []
  const publish = (id: string, count: number): number => {
    published.set(id, [{ id: 'news/said', count, lastMs: scheduler.nowMs() }])
    return scheduler.nowMs()
  }
  const put = (id: string, changes: Partial<Row>): void => {
    const own = { bootId: id, nodeId: id, hosts: [], port: 0, keyIds: [], isMember: false }
    rows.set(id, { ...own, renewedMs: scheduler.nowMs(), ...changes })
  }
  function start(id: string, features: readonly string[] = [], members: readonly string[] = []) {
    const write: NodeRegistry['renewAlone'] = async ({ notes, backdatedMs }) => {
      if (offline.has(id)) return
      seen.writes += 1
      put(id, { hosts: notes, renewedMs: scheduler.nowMs() - backdatedMs })
    }
    const outsiders = new Outsiders({
      registry: {
        list: async () => {
          if (offline.has(id)) throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', 'refused')
          return [...rows.values()].map((row) => ({
            ...row,
            ageMs: scheduler.nowMs() - row.renewedMs,
            renewal: String(row.renewedMs),
            clockMs: scheduler.nowMs(),
          }))
        },
        renewAlone: write,
        closeAlone: write,
      },
      self: { nodeId: id, bootId: id },
      members: () => members.map((bootId) => ({ bootId })),
      memberFeatures: () => features,
      topics: {
        published: () => published.get(id) ?? [],
        publishedOutside: (topic, from, atMs) => void missed.push({ topic, from, atMs }),
      },
      scheduler,
      logger: { ...silentLogger, warn: (_, text) => void seen.warnings.push(String(text)) },
    })
    void outsiders.watch()
    return outsiders
  }
  async function run(durationMs: number, eachStep = (): unknown => undefined): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 500) {
      await nextTurn()
      scheduler.runFor(500)
      await nextTurn()
      eachStep()
    }
  }
  return { rows, seen, offline, put, start, run, publish, missed }
}

const statusOf = (outsiders: Outsiders) => outsiders.health()[0]?.status

it('writes once, and never names a killed predecessor', async () => {
  const { seen, start, run } = setUp()
  const killed = start('old')
  await run(1_000)
  await killed.close()
  const next = start('new', ['the topics of news'])
  await run(15_000, () => expect(next.health()).toEqual([]))
  const { writes } = seen
  await run(120_000)
  expect(seen).toEqual({ writes, warnings: [] })
})

it('wakes a quiet process, and degrades only the one whose feature cannot cover the other', async () => {
  const { seen, start, run } = setUp()
  const web = start('web', ['the topics of news'])
  await run(60_000)
  const worker = start('worker')
  await run(8_000)
  expect([web.names, worker.names]).toEqual([['worker'], ['web']])
  await run(60_000)
  expect(worker.health()).toMatchObject([{ status: 'ok', detail: expect.stringContaining('web') }])
  expect(web.health()).toMatchObject([
    { status: 'degraded', detail: expect.stringMatching(/worker.*the topics of news/) },
  ])
  expect(seen.warnings).toHaveLength(1)
})

it.each([
  ['closes', 2_000],
  ['is killed', 10_000],
])('forgets a process that %s within %i ms, and then stops writing', async (end, withinMs) => {
  const { rows, seen, start, run } = setUp()
  const [old, next] = [start('old'), start('new', ['the topics of news'])]
  await run(20_000)
  expect(statusOf(next)).toBe('degraded')
  await old.close()
  if (end === 'closes') rows.delete('old')
  await run(withinMs)
  expect(next.health()).toEqual([])
  const { writes } = seen
  await run(60_000)
  expect(seen.writes).toBe(writes)
})

it('stays healthy through a short overlap that ends with a kill', async () => {
  const { start, run } = setUp()
  const old = start('old')
  await run(1_000)
  const next = start('new', ['the topics of news'])
  await run(4_000)
  await old.close()
  await run(20_000, () => expect(statusOf(next)).not.toBe('degraded'))
})

it.each([['a'], ['a', 'b']])('finds the other again after a lost database (%#)', async (...ids) => {
  const { offline, start, run } = setUp()
  const [a, b] = [start('a'), start('b')]
  await run(10_000)
  for (const id of ids) offline.add(id)
  await run(90_000)
  offline.clear()
  await run(70_000)
  expect([a.names, b.names]).toEqual([['b'], ['a']])
})

it('names the members of another cluster, but neither its own nor a starting node', async () => {
  const { put, start, run } = setUp()
  const alone = start('alone', [], ['sibling'])
  start('sibling', [], ['alone'])
  await run(10_000, () => {
    put('member', { isMember: true, port: 1 })
    put('starting', { port: 1 })
  })
  expect(alone.names).toEqual(['member'])
})

it('reports the messages of another process once, with the time of the last', async () => {
  const { start, run, publish, missed } = setUp()
  start('old')
  const firstMs = publish('old', 1)
  await run(60_000)
  start('new')
  await run(30_000)
  const secondMs = publish('old', 2)
  await run(30_000)
  expect(missed).toEqual(
    [firstMs, secondMs].map((atMs) => ({ topic: 'news/said', from: 'old', atMs })),
  )
})

it.each([
  ['closes', 1],
  ['falls silent', 2],
])('reports a publisher that %s %i times', async (end, times) => {
  const { start, run, publish, missed, offline } = setUp()
  const [reader, writer] = [start('reader'), start('writer')]
  publish('writer', 1)
  await run(10_000)
  if (end === 'closes') await writer.close()
  else offline.add('writer')
  await run(30_000)
  expect([missed.length, reader.names]).toEqual([times, []])
})
