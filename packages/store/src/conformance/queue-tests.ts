import type { JobState, MessageStore } from '@nodosum/kernel'
import { codeOf, expectEqual, type StoreConformanceTest, test } from './conformance-test.ts'
import { claim, claimIds, firstPage, idsOf, job, leaseEndMs, message, waiting } from './messages.ts'

const retry = { kind: 'postponed', attempts: 1, failures: [], placement: waiting } as const

/** Conformance tests for `queues`, and for the lists of pending jobs. */
export const queueTests: readonly StoreConformanceTest[] = [
  test('appends several jobs at once, in their order', async ({ store }) => {
    const payloads = [Uint8Array.of(0, 255), new Uint8Array(0), Uint8Array.of(7)]
    const jobs = payloads.map((payload, index) => ({ ...job(`job ${index}`), payload }))
    const positions = await store.appendAll(jobs)
    const claimed = await claim(store)
    expectEqual(
      'jobs',
      claimed.map(({ position, id, payload }) => `${position} ${id} ${payload.join()}`),
      jobs.map(({ id, payload }, index) => `${positions[index]} ${id} ${payload.join()}`),
    )
  }),

  test('appends all jobs or none', async ({ store }) => {
    const broken = Object.defineProperty(job('broken'), 'payload', {
      get: () => {
        throw new Error('unreadable')
      },
    })
    const code = await codeOf(() => store.appendAll([job('first'), broken, job('last')]))
    expectEqual('rejected', code !== 'none', true)
    const list = (): ReturnType<MessageStore['jobs']> => store.jobs({ nowMs: 100 }, firstPage)
    expectEqual('after a failure', [idsOf(await list()), store.figures.pending], ['', 0])
    const appending = store.appendAll(Array.from({ length: 50 }, (_, index) => job(`${index}`)))
    for (let read = 0; read < 10; read++)
      expectEqual('seen during the call, modulo all', (await list()).length % 50, 0)
    await appending
  }),

  test('claims from one queue, by priority and then by age', async ({ store, queues }) => {
    const mail = await store.append({ ...job('mail'), application: 'mail' })
    const routed = await store.append(job('routed', { route: 'eu' }))
    await store.append(job('low', { priority: -1 }))
    for (const id of ['a', 'b', 'c']) await store.append(job(id))
    const high = await store.append(job('high', { priority: 5 }))
    const { ready } = await queues.poll(100)
    const heads = ready.map(
      (one) => `${one.application}/${one.route} ${one.priority} ${one.position}`,
    )
    expectEqual('heads', heads.sort(), [
      `mail/ 0 ${mail}`,
      `shop/ 5 ${high}`,
      `shop/eu 0 ${routed}`,
    ])
    expectEqual('limit', await claimIds(store, { limit: 2 }), 'a:1,high:1')
    expectEqual('bytesMax', await claimIds(store, { bytesMax: 1 }), 'b:1')
    expectEqual('priorityMin', await claimIds(store, { priorityMin: 0 }), 'c:1')
    expectEqual('without an attempt', await claimIds(store, { isAttempt: false }), 'low:0')
    expectEqual('none twice', await claimIds(store), '')
  }),

  test('moves due, lapsed and expired jobs to their queues in a poll', async ({
    store,
    queues,
  }) => {
    const position = await store.append({ ...job('a'), dueMs: 500 })
    const { ready, nextDueMs } = await queues.poll(499)
    expectEqual('before the due time', [ready, nextDueMs], [[], 500])
    await queues.poll(500)
    expectEqual('due', await claimIds(store, { nowMs: 500 }), 'a:1')
    expectEqual('during the lease', (await queues.poll(leaseEndMs - 1)).ready, [])
    await store.append({ ...job('expired'), expiresMs: leaseEndMs })
    await store.append(message('plain'))
    await queues.poll(leaseEndMs)
    const later = { nowMs: leaseEndMs, untilMs: 2 * leaseEndMs, isAttempt: false }
    expectEqual('lost', await claimIds(store, { ...later, route: 'lost' }), 'a:1')
    expectEqual(
      'unrouted',
      await claimIds(store, { ...later, route: 'unrouted' }),
      'expired:0,plain:0',
    )
    const placement = { ...waiting, route: 'eu' }
    await store.settle(position, { ...retry, dueMs: 0, placement })
    expectEqual('rerouted', await claimIds(store, { ...later, route: 'eu' }), 'a:1')
  }),

  test('counts, lists, cancels and reschedules jobs by their state', async ({ store, queues }) => {
    const first = await store.append(job('running'))
    await claim(store)
    await store.append(job('waiting'))
    await store.append({ ...job('delayed'), dueMs: 500 })
    await store.append({ ...job('retrying'), dueMs: 500, attempts: 1 })
    const death = { kind: 'dead', diedMs: 50, reason: 'ERR_NODOSUM_EXPIRED', failures: [] } as const
    await store.settle(await store.append(job('dead')), death)
    const list = async (filter: object, after = 0, limit = 10): Promise<string> =>
      (await store.jobs({ nowMs: 100, ...filter }, { after, limit })).map(({ id }) => id).join()
    const [counts] = await queues.count(100)
    for (const state of ['running', 'waiting', 'delayed', 'retrying'] as const) {
      expectEqual(state, [counts?.[state], await list({ state })], [1, state])
      expectEqual(`${state} of its application`, await list({ state, application: 'shop' }), state)
    }
    expectEqual('dead, oldest due', [counts?.dead, counts?.oldestDueMs], [1, 10])
    expectEqual('page', await list({}, first, 2), 'waiting,delayed')
    const wanted = { nowMs: 100, id: 'running', withPayload: true }
    const [read] = await store.jobs(wanted, { after: 0, limit: 1 })
    expectEqual('payload', [...(read?.payload ?? [])], [...job('running').payload])
    expectEqual('of another application', await list({ application: 'mail' }), '')
    for (const id of ['running', 'dead', 'unknown']) {
      expectEqual(
        `changing the ${id} job`,
        [await queues.reschedule(id, 900), await queues.cancel(id)],
        [false, false],
      )
    }
    expectEqual('cancelled', await queues.cancel('waiting'), true)
    expectEqual('left', await list({}), 'running,delayed,retrying')
    expectEqual('rescheduled', await queues.reschedule('delayed', 900), true)
    const [moved] = await store.jobs({ nowMs: 100, id: 'delayed' }, { after: 0, limit: 1 })
    expectEqual('due time, expiry', [moved?.runAtMs, moved?.expiresMs], [900, 100_400])
  }),

  test('keeps the failures of a job that was handed off', async ({ store }) => {
    const failures = [{ atMs: 7, code: 'ERR_NODOSUM_DELIVERY_UNKNOWN', message: 'lost' }]
    await store.append({ ...job('a'), failures })
    const [found] = await claim(store)
    expectEqual(
      'codes',
      found?.failures.map(({ code }) => code),
      [failures[0]?.code],
    )
  }),

  test('applies the terms of a retry', async ({ store, queues }) => {
    await store.append(job('retried'))
    const [{ position } = { position: 0 }] = await claim(store)
    await store.append(job('next'))
    const terms = { dueMs: 500, deferredMs: 300, goesBehind: true, envelope: '{"to":"b"}' }
    const held = { id: 'retried', attempts: 1, untilMs: leaseEndMs }
    await store.settle(position, { ...retry, ...terms, claim: held })
    await queues.poll(500)
    expectEqual('first', await claimIds(store, { nowMs: 500, limit: 1 }), 'next:1')
    const [found] = await claim(store, { nowMs: 500 })
    const seen = [found?.envelope, found?.expiresMs, found?.runAtMs]
    expectEqual('envelope, expiry, due time', seen, [terms.envelope, 100_300, 500])
  }),

  test('ends the postponement of a job that was woken during its attempt', async ({
    store,
    queues,
  }) => {
    const position = await store.append(job('a'))
    const postpone = async (attempts: number): Promise<unknown[]> => {
      const claim = { id: 'a', attempts, untilMs: leaseEndMs }
      const terms = { attempts, claim, dueMs: 9_000, deferredMs: 50, wokenMs: 200 }
      await store.settle(position, { ...retry, ...terms })
      const [found] = await store.jobs({ nowMs: 100, id: 'a' }, firstPage)
      return [found?.runAtMs, found?.expiresMs]
    }
    await claim(store)
    await queues.markWoken('a')
    const [marked] = await store.jobs({ nowMs: 100, id: 'a' }, firstPage)
    if (store.shared === null) expectEqual('isWoken', marked?.isWoken, true)
    expectEqual('woken', await postpone(1), [200, 100_000])
    await queues.poll(200)
    await claim(store, { nowMs: 200 })
    expectEqual('the next attempt', await postpone(2), [9_000, 100_050])
  }),

  test('changes the priority and envelope of jobs that are not running', async ({
    store,
    queues,
  }) => {
    const running = await store.append(job('running'))
    await claim(store)
    const position = await store.append(job('rewritten'))
    await store.append(job('raised'))
    await store.append(job('high', { priority: 9 }))
    await queues.raisePriority('shop', ['running', 'raised', 'high'], 5)
    await queues.raisePriority('mail', ['rewritten'], 7)
    const ids = ['running', 'rewritten', 'raised', 'high', 'unknown']
    expectEqual('priorities', await Promise.all(ids.map((id) => queues.priorityOf(id))), [
      0,
      0,
      5,
      9,
      null,
    ])
    const change = { isDead: false, envelope: '{"to":"b"}', priority: 7 }
    expectEqual(
      'running',
      await store.rewrite({ ...change, id: 'running', position: running }),
      false,
    )
    expectEqual('waiting', await store.rewrite({ ...change, id: 'rewritten', position }), true)
    expectEqual('first', await claimIds(store, { limit: 1 }), 'high:1')
    const [found] = await claim(store, { limit: 1 })
    expectEqual('second', [found?.id, found?.envelope], ['rewritten', change.envelope])
  }),

  test('lists the newest jobs first', async ({ store }) => {
    await store.append(job('a'))
    await store.append({ ...job('mail'), application: 'mail' })
    const position = await store.append(job('b'))
    await store.append({ ...job('delayed'), dueMs: 500 })
    const list = async (
      states: readonly Exclude<JobState, 'dead'>[],
      application?: string,
      before = Number.MAX_SAFE_INTEGER,
    ): Promise<unknown[]> => {
      const filter = { nowMs: 100, application, states, payloadBytesMax: undefined, hint: {} }
      const { rows, hasMore } = await store.newest.jobs(filter, { before, limit: 2, scanMax: 2 })
      return [idsOf(rows), hasMore]
    }
    expectEqual('all', await list(['waiting', 'delayed']), ['delayed,b', true])
    expectEqual('by state', await list(['waiting']), ['b,mail', true])
    expectEqual('second page', await list(['waiting'], 'shop', position), ['a', false])
  }),

  test('tallies the jobs of a group, or leaves that to its caller', async ({ store }) => {
    const envelope = '{"group":"acme"}'
    for (const id of ['a', 'b']) await store.append({ ...job(id), envelope })
    await store.append(job('other'))
    const filter = { nowMs: 100, group: 'acme', application: undefined, state: undefined }
    const tallies = await store.tallyGroup(filter, firstPage)
    if (tallies === null) return
    const own = tallies.filter((one) => one.envelope === envelope)
    expectEqual(
      'tallies',
      own.map(({ state, ids }) => [state, ids.toSorted()]),
      [['waiting', ['a', 'b']]],
    )
  }),
]
