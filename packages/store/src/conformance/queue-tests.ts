import type { JobQueues, MessageStore, MessageToStore, StoredMessage } from '@nodosum/kernel'
import type { Placement } from '@nodosum/kernel/internal'
import { expectEqual, type StoreConformanceTest, test } from './conformance-test.ts'
import { message } from './messages.ts'

const waiting: Placement = { route: '', priority: 0, isRunning: false }
const leaseEndMs = 5_000

/** Defines a test that passes for a store without `queues`. */
function queueTest(
  name: string,
  check: (store: MessageStore, queues: JobQueues) => Promise<void>,
): StoreConformanceTest {
  return test(name, async ({ open }) => {
    const store = await open()
    if (store.queues !== undefined) await check(store, store.queues)
  })
}

/** Creates a job that is ready to be claimed. */
function job(id: string, placement: Partial<Placement> = {}): MessageToStore {
  return { ...message(id), dueMs: 0, placement: { ...waiting, ...placement } }
}

type ClaimTerms = Partial<Parameters<MessageStore['due']>[0]> & { readonly route?: string }

function claim(
  store: MessageStore,
  { route = '', ...terms }: ClaimTerms = {},
): Promise<readonly StoredMessage[]> {
  const queue = { application: 'shop', route }
  return store.due({ nowMs: 100, untilMs: leaseEndMs, limit: 10, bytesMax: 1_000, queue, ...terms })
}

/** Claims jobs and returns `id:attempts` of each, sorted because a claim has no order. */
async function claimIds(store: MessageStore, terms?: ClaimTerms): Promise<string> {
  return (await claim(store, terms))
    .map(({ id, attempts }) => `${id}:${attempts}`)
    .sort()
    .join()
}

/** Conformance tests for the optional `queues` and `jobs`. */
export const queueTests: readonly StoreConformanceTest[] = [
  queueTest('appends several jobs at once, in their order', async (store) => {
    const payloads = [Uint8Array.of(0, 255), new Uint8Array(0), Uint8Array.of(7)]
    const jobs = payloads.map((payload, index) => ({ ...job(`job ${index}`), payload }))
    const positions = await store.appendAll?.(jobs)
    if (positions === undefined) return
    const claimed = await claim(store)
    expectEqual(
      'jobs',
      claimed.map(({ position, id, payload }) => `${position} ${id} ${payload.join()}`),
      jobs.map(({ id, payload }, index) => `${positions[index]} ${id} ${payload.join()}`),
    )
  }),
  queueTest('claims from one queue, by priority and then by age', async (store, queues) => {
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

  queueTest(
    'moves due, lapsed and expired jobs to their queues in a poll',
    async (store, queues) => {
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
      await store.settle(position, {
        kind: 'postponed',
        dueMs: 0,
        attempts: 1,
        failures: [],
        placement,
      })
      expectEqual('rerouted', await claimIds(store, { ...later, route: 'eu' }), 'a:1')
    },
  ),

  queueTest('counts, lists, cancels and reschedules jobs by their state', async (store, queues) => {
    const first = await store.append(job('running'))
    await claim(store)
    await store.append(job('waiting'))
    await store.append({ ...job('delayed'), dueMs: 500 })
    await store.append({ ...job('retrying'), dueMs: 500, attempts: 1 })
    const death = { kind: 'dead', diedMs: 50, reason: 'ERR_NODOSUM_EXPIRED', failures: [] } as const
    await store.settle(await store.append(job('dead')), death)
    const list = async (filter: object, after = 0, limit = 10): Promise<string | undefined> =>
      (await store.jobs?.({ nowMs: 100, ...filter }, { after, limit }))?.map(({ id }) => id).join()
    const [counts] = await queues.count(100)
    for (const state of ['running', 'waiting', 'delayed', 'retrying'] as const) {
      expectEqual(state, [counts?.[state], await list({ state })], [1, state])
      expectEqual(`${state} of its application`, await list({ state, application: 'shop' }), state)
    }
    expectEqual('dead, oldest due', [counts?.dead, counts?.oldestDueMs], [1, 10])
    expectEqual('page', await list({}, first, 2), 'waiting,delayed')
    const wanted = { nowMs: 100, id: 'running', withPayload: true }
    const [read] = (await store.jobs?.(wanted, { after: 0, limit: 1 })) ?? []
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
    const [moved] =
      (await store.jobs?.({ nowMs: 100, id: 'delayed' }, { after: 0, limit: 1 })) ?? []
    expectEqual('due time, expiry', [moved?.runAtMs, moved?.expiresMs], [900, 100_400])
  }),

  queueTest(
    'claims the jobs of an ordering key one at a time, if supported',
    async (store, queues) => {
      if (!queues.supportsOrdering) return
      const append = (id: string): Promise<number> => store.append(job(id, { orderingKey: 'cart' }))
      const [a, b] = [await append('a'), await append('b'), await append('c'), await append('d')]
      await store.append(job('other', { orderingKey: 'account' }))
      expectEqual('the first of each key', await claimIds(store), 'a:1,other:1')
      await store.settle(a, { kind: 'postponed', dueMs: 500, attempts: 1, failures: [] })
      expectEqual('during a backoff', await claimIds(store), '')
      await queues.poll(500)
      const later = { nowMs: 500 }
      expectEqual('the retry', await claimIds(store, later), 'a:2')
      await store.settle(a, { kind: 'delivered' })
      expectEqual('after an ack', await claimIds(store, later), 'b:1')
      await store.settle(b, {
        kind: 'dead',
        diedMs: 500,
        reason: 'ERR_NODOSUM_EXPIRED',
        failures: [],
      })
      await queues.cancel('c')
      expectEqual('after a dead letter and a cancellation', await claimIds(store, later), 'd:1')
    },
  ),

  queueTest('renews only the claims that are still held, if supported', async (store, queues) => {
    if (queues.renew === undefined) return
    await store.append(job('held'))
    const taken = await store.append(job('taken'))
    const claims = await claim(store)
    await store.settle(taken, {
      kind: 'postponed',
      dueMs: 0,
      attempts: 1,
      failures: [],
      placement: waiting,
    })
    await claim(store)
    expectEqual('taken by others', await queues.renew(claims, 2 * leaseEndMs, []), ['taken'])
    await queues.poll(leaseEndMs)
    expectEqual('lost', await claimIds(store, { route: 'lost', isAttempt: false }), 'taken:2')
  }),
]
