import type {
  MessageStore,
  SharedJobs,
  SqlClient,
  StoredJob,
  StoreTransactions,
} from '@nodosum/kernel'
import { childIdOf } from '@nodosum/kernel/internal'
import {
  expectEqual,
  type StoreConformanceTest,
  type StoreHarness,
  test,
} from './conformance-test.ts'
import { claim, claimIds, idsOf, job, leaseEndMs, text, waiting } from './messages.ts'

/** Defines a test that a local store passes. */
function sharedTest(
  name: string,
  check: (store: MessageStore, shared: SharedJobs, harness: StoreHarness) => Promise<void>,
): StoreConformanceTest {
  return test(`${name}, if it is shared`, async ({ store, ...harness }) => {
    if (store.shared !== null) await check(store, store.shared, harness)
  })
}

const retry = { kind: 'postponed', dueMs: 500, attempts: 1, failures: [] } as const
const death = { kind: 'dead', diedMs: 500, reason: 'ERR_NODOSUM_EXPIRED', failures: [] } as const
const unique = { key: 'key~', replaces: false, expiresMs: 100_000 }
const keyed = { orderingKey: unique.key }

/** Conformance tests for `shared`. */
export const sharedTests: readonly StoreConformanceTest[] = [
  sharedTest('claims the jobs of an ordering key one at a time', async (store) => {
    const append = (id: string): Promise<number> => store.append(job(id, { orderingKey: 'cart' }))
    const [a, b] = [await append('a'), await append('b'), await append('c'), await append('d')]
    await store.append(job('other', { orderingKey: 'account' }))
    expectEqual('the first of each key', await claimIds(store), 'a:1,other:1')
    await store.settle(a, retry)
    expectEqual('during a backoff', await claimIds(store), '')
    await store.queues.poll(500)
    const later = { nowMs: 500 }
    expectEqual('the retry', await claimIds(store, later), 'a:2')
    await store.settle(a, { kind: 'delivered' })
    expectEqual('after an ack', await claimIds(store, later), 'b:1')
    await store.settle(b, death)
    await store.queues.cancel('c')
    expectEqual('after a dead letter and a cancellation', await claimIds(store, later), 'd:1')
  }),

  sharedTest('renews only the claims that are still held', async (store, shared) => {
    await store.append(job('held'))
    const taken = await store.append(job('taken'))
    const claims = await claim(store)
    await store.settle(taken, { ...retry, dueMs: 0, placement: waiting })
    await claim(store)
    expectEqual('taken by others', await shared.queues.renew(claims, 2 * leaseEndMs, []), ['taken'])
    await store.queues.poll(leaseEndMs)
    expectEqual('lost', await claimIds(store, { route: 'lost', isAttempt: false }), 'taken:2')
  }),

  sharedTest(
    'limits the running jobs of a group and of an application',
    async (store, { queues }) => {
      const announced = Promise.withResolvers<string>()
      queues.watchKeys(({ application }) => announced.resolve(application))
      const groupLimit = { key: 'acme', max: 1 }
      const first = await store.append(job('a', { groupLimit }))
      await store.append(job('b', { groupLimit }))
      expectEqual('the group', await claimIds(store), 'a:1')
      const group = { application: 'shop', key: 'acme' }
      await store.settle(first, {
        kind: 'delivered',
        claim: { id: 'a', attempts: 1, untilMs: leaseEndMs, group },
      })
      expectEqual('announced', await announced.promise, 'shop')
      await queues.recoverKeys(100)
      expectEqual('after an ack', await claimIds(store), 'b:1')
      await store.append(job('c'))
      queues.limitRunning('shop', 1)
      expectEqual('the application', await claimIds(store), '')
    },
  ),

  sharedTest(
    'limits the starts of a group, pauses it, and says why it waits',
    async (store, { queues }) => {
      await queues.requireRates()
      const perMs = 3_600_000
      const limitOf = (key: string) => ({ key, max: 10, rate: { max: 2, perMs } })
      for (const id of ['a', 'b', 'c']) await store.append(job(id, { groupLimit: limitOf('acme') }))
      await store.append(job('d', { groupLimit: limitOf('paused') }))
      await queues.pauseGroup({ application: 'shop', key: 'paused', perMs }, 100, 60_000)
      expectEqual('the starts', await claimIds(store), 'a:1,b:1')
      await queues.recoverGroups()
      expectEqual('further starts', await claimIds(store), '')
      const held = async (key?: string) =>
        (await queues.heldGroups({ key }, 100, 10))
          .map(({ id, untilMs, isPaused }) => [id, Math.round(Number(untilMs) / 60_000), isPaused])
          .sort((one, other) => String(one).localeCompare(String(other)))
      expectEqual('all groups', await held(), [
        ['c', 60, false],
        ['d', 1, true],
      ])
      expectEqual('one group', await held('acme'), [['c', 60, false]])
    },
  ),

  sharedTest(
    'has one id, and nothing to report when it is new',
    async (store, shared, { open }) => {
      const { id, leaseMs, queues } = shared
      expectEqual('the id for another node', (await open()).shared?.id, id)
      expectEqual('lease', leaseMs > 0, true)
      queues.maintain()
      queues.adoptCount(await store.queues.count(100), 0, 0)
      const reports = [
        queues.scannedBytes,
        queues.unclaimingIds,
        await queues.abandoned(100),
        await queues.checkVacuum(0),
      ]
      expectEqual('reports', reports, [0, [], [], null])
    },
  ),

  sharedTest('keeps or replaces the job of a unique key', async (store, shared) => {
    const append = async (id: string, replaces: boolean): Promise<string> => {
      const stays = await shared.appendUnique(job(id, keyed), { ...unique, replaces })
      return `${stays.id} ${stays.status}`
    }
    expectEqual('new', await append('key~1', false), 'key~1 added')
    expectEqual('repeated', await append('key~2', false), 'key~1 kept')
    expectEqual('replacing', await append('key~3', true), 'key~3 replaced')
    await claim(store)
    expectEqual('beside a running job', await append('key~4', true), 'key~4 added')
    expectEqual('latest', await shared.latestOf(unique.key), 'key~4')
    expectEqual('found', idsOf(await shared.find(unique.key, 100)), 'key~3,key~4')
    expectEqual('snapshot', (await shared.snapshot(unique.key, 100)).job?.id, 'key~4')
    expectEqual('ended', await shared.ended(['key~1', 'key~3']), ['key~1'])
    const [running] = (await shared.find('key~3', 100)) as [StoredJob]
    const replaced: string[] = []
    shared.watchReplaced(async ({ payload }) => void replaced.push(text(payload)))
    await store.settle(running.position, { ...retry, placement: { ...waiting, ...keyed } })
    expectEqual(
      'gave way',
      [await shared.giveWay('key~3', 1, 100), replaced],
      [true, ['payload of key~3']],
    )
  }),

  sharedTest('changes jobs together with their records', async (store, shared) => {
    await store.append(job('running'))
    await claim(store)
    await store.append(job('waiting'))
    const ids = ['running', 'waiting']
    expectEqual(
      'payload',
      text((await shared.withPayloads(['waiting']))[0]?.payload),
      'payload of waiting',
    )
    expectEqual('rescheduled', await shared.change(ids, 900), ['waiting'])
    const records = ids.map((id) => ({ id, name: 'outcome', value: '{}', expiresMs: 9_000 }))
    expectEqual('cancelled', await shared.change(ids, null, undefined, { records }), ['waiting'])
    const outcomes = await Promise.all(ids.map((id) => store.records.read(id)))
    expectEqual('outcomes', idsOf(outcomes.flat()), 'waiting')
    expectEqual('stopped', await shared.change(ids, null, undefined, { stops: true }), ['running'])
  }),

  sharedTest('keeps the first result of each step', async (store, shared) => {
    await store.append(job('a'))
    const step = { id: 'a', name: 'step pay', expiresMs: 9_000 }
    expectEqual('of an unknown job', await shared.beginStep({ ...step, id: 'b' }), null)
    expectEqual('new', await shared.resumeStep(step), { value: '', failed: '' })
    expectEqual('begun', await shared.begunSteps('a'), [step.name])
    const finish = (value: string): Promise<string> => shared.finishStep({ ...step, value })
    expectEqual(
      'finished',
      [await finish('1'), await finish('2'), await shared.beginStep(step)],
      ['1', '1', '1'],
    )
    const { steps, next } = await shared.finishedSteps('a', 0)
    const listed = [...steps, ...(await shared.steps('a', 10))].map(({ value }) => value)
    expectEqual('listed', [listed, next], [['1', '1'], null])
  }),

  sharedTest('reports its paused queues', async (store, shared) => {
    for (const name of ['mail', 'shop send']) await shared.setPaused(name, true)
    await shared.setPaused('mail', false)
    const seen = [await shared.pauses(), (await store.queues.poll(100)).pauses]
    expectEqual('listed and polled', seen, [['shop send'], ['shop send']])
  }),

  sharedTest('keeps the last list of subscribers, or none at all', async (_store, shared) => {
    const seen: (string | null)[] = []
    for (const list of [null, '["a"]', '["b"]', null]) {
      await shared.recordSubscribers(list)
      await shared.refreshSubscribers()
      seen.push(shared.knownSubscribers())
    }
    // The harness may not have opened the store as a server.
    const kept = seen[1] === null ? [null, null, null] : ['["a"]', '["b"]', '["b"]']
    expectEqual('known', seen, [null, ...kept])
  }),

  sharedTest('fires each tick of a schedule once', async (store, shared) => {
    const key = 'shop send daily'
    const row = { key, timing: '1', value: '{}', tickMs: 500, revision: 'a' }
    const tickOf = async (): Promise<number | undefined> =>
      (await shared.schedules(key, key, 1))[0]?.tickMs
    await shared.setSchedule(row, 100)
    expectEqual('next tick', (await store.queues.poll(100)).nextTickMs, 500)
    const [schedule = row] = await shared.claimSchedules(500, 900, 10)
    expectEqual('claimed twice', await shared.claimSchedules(500, 900, 10), [])
    for (const id of ['tick', 'repeat'])
      await shared.fire([{ schedule, nextMs: 1_500, job: job(id) }])
    expectEqual('fired', [await claimIds(store), await tickOf()], ['tick:1', 1_500])
    expectEqual('started by hand', await shared.startRun(key, job('manual')), true)
    await shared.endRun({ key, messageId: 'manual', state: 'completed' })
    await store.queues.cancel('manual')
    const last = (await shared.lastRuns([key], 600)).get(key)
    expectEqual('last run', [last?.messageId, last?.state], ['manual', 'completed'])
    expectEqual(
      'retimed',
      await shared.retimeSchedule({ ...row, timing: '2', tickMs: 2_000 }, 600),
      2_000,
    )
    const rewrite = (): Promise<boolean> => shared.rewriteSchedule(row, 'b')
    expectEqual('rewritten once', [await rewrite(), await rewrite()], [true, false])
    expectEqual('paused', [await shared.pauseSchedule(key), await tickOf()], [true, 0])
    const resumed = await shared.resumeSchedule({ key, timing: '2', tickMs: 3_000 })
    expectEqual('resumed', [resumed, await tickOf()], [true, 3_000])
    expectEqual('removed', [await shared.removeSchedule(key), await tickOf()], [true, undefined])
  }),

  sharedTest('stores a family once, until its record is replaced', async (store, { families }) => {
    const append = (value: string, replacesUntilMs: number): ReturnType<typeof families.append> =>
      families.append({ id: 'event', name: 'placed', value, expiresMs: 500, replacesUntilMs }, [
        job(`${value}1`),
        job(`${value}2`),
      ])
    const [first, second] = await Promise.all([append('a', 0), append('b', 0)])
    expectEqual('two at once', [first.length, second], [2, 'a'])
    expectEqual('before its end', await append('c', 499), 'a')
    await append('d', 500)
    expectEqual('the jobs', await claimIds(store), 'a1:1,a2:1,d1:1,d2:1')
  }),

  sharedTest(
    'wakes a parent after its last child, and keeps their outcomes as long as the parent',
    async (store, { families }) => {
      const key = 'f'.repeat(32)
      const ids = [0, 1, 2].map((at) => childIdOf(key, at))
      const [first = '', , last = ''] = ids
      const parent = await store.append(job('parent'))
      await claim(store)
      const record = { id: key, name: 'parent parent step ended', value: '3', expiresMs: 200 }
      const children = await families.append(
        { ...record, replacesUntilMs: 0 },
        ids.map((id) => job(id)),
      )
      const [completed = 0, dead = 0, lost = 0] = children as readonly number[]
      await store.settle(parent, { ...retry, dueMs: 50_000, placement: waiting })
      expectEqual('the idle ones', (await families.idle([key.slice(0, 20)], 100)).length, 3)
      await claim(store)
      await store.records.write(
        { id: first, name: 'outcome', value: 'done', expiresMs: 200 },
        false,
      )
      await store.settle(completed, { kind: 'delivered' })
      await store.settle(dead, death)
      expectEqual('beside a child', await families.wakeParent(key, 100), false)
      await store.settle(lost, { kind: 'delivered' })
      expectEqual('after the last', await families.wakeParent(key, 100), true)
      await store.queues.poll(100)
      expectEqual('the parent', await claimIds(store), 'parent:2')
      await store.records.prune(1_000)
      expectEqual('the states', await families.states(key, 3, 1_000), [
        'completed',
        'dead',
        'unknown',
      ])
      await store.settle(parent, { kind: 'delivered' })
      for (const days of [1, 2]) await store.records.prune(days * 86_400_000)
      expectEqual('after the parent', await families.outcomes(first, last, 1_000), [])
    },
  ),

  sharedTest("writes in the caller's transaction", async (store, _shared, harness) => {
    const transactions = store.transactions as StoreTransactions
    if (harness.inTransaction === undefined) throw new Error('the harness needs inTransaction')
    const seen: boolean[] = []
    for (const id of ['a', 'b'])
      await harness.inTransaction((client) =>
        transactions.bindTransaction(client, async (bound) => {
          const first = transactions.firstTime(bound as SqlClient, 'shop', 'message')
          await Promise.all([first, store.append(job(id), bound as SqlClient)])
          seen.push(await first)
        }),
      )
    await transactions.undoMockedRecord('shop', { id: 'unknown' })
    expectEqual('the first time', seen, [true, false])
    expectEqual('committed', await claimIds(store), 'a:1,b:1')
  }),
]
