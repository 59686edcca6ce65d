import type { DeadLetterFilter, MessageStore } from '@nodosum/kernel'
import { expectEqual, type StoreConformanceTest, test } from './conformance-test.ts'
import { claimDue, claimIds, firstPage, idsOf, job, message, text } from './messages.ts'

const failures = [{ atMs: 30, code: 'ERR_NODOSUM_REMOTE_ERROR', message: 'no such product' }]

/** Appends a message and dead-letters it. */
async function addDeadLetter(
  store: MessageStore,
  id: string,
  diedMs: number,
  reason = 'ERR_NODOSUM_REMOTE_ERROR',
): Promise<number> {
  const position = await store.append(message(id))
  await store.settle(position, { kind: 'dead', diedMs, reason, failures })
  return position
}

/** Conformance tests for the dead-letter queue. */
export const deadLetterTests: readonly StoreConformanceTest[] = [
  test('stores a dead letter with its reason and never delivers it', async ({
    store: first,
    open,
  }) => {
    const position = await addDeadLetter(first, 'a', 40)
    expectEqual('settled', await first.settle(position, { kind: 'delivered' }), false)
    await first.close()
    const store = await open()
    const wanted = { nowMs: 90_000, untilMs: 99_999, limit: 9, bytesMax: 9 }
    expectEqual('due', await claimDue(store, wanted), [])
    const [letter] = await store.deadLetters({}, { after: 0, limit: 10 })
    const { id, reason, diedMs, failures: kept, payloadBytes } = letter ?? {}
    const expected = ['a', 'ERR_NODOSUM_REMOTE_ERROR', 40, failures, 12]
    expectEqual('dead letter', [id, reason, diedMs, kept, payloadBytes], expected)
    expectEqual('payload', text(await store.payloadOf(position)), 'payload of a')
    expectEqual('payload at an unused position', await store.payloadOf(position + 1), null)
  }),

  test('paginates and filters dead letters', async ({ store }) => {
    for (const id of ['a', 'b', 'c', 'd']) await addDeadLetter(store, id, id.charCodeAt(0))
    await addDeadLetter(store, 'late', 500, 'ERR_NODOSUM_DELIVERY_UNKNOWN')
    await store.append(message('alive'))
    const ids = async (filter: DeadLetterFilter, after = 0, limit = 10): Promise<string> => {
      const letters = await store.deadLetters(filter, { after, limit })
      return letters.map(({ id }) => id).join()
    }
    const [, second] = await store.deadLetters({}, { after: 0, limit: 2 })
    expectEqual('first page', await ids({}, 0, 2), 'a,b')
    expectEqual('second page', await ids({}, second?.position, 2), 'c,d')
    expectEqual('by reason', await ids({ reason: 'ERR_NODOSUM_DELIVERY_UNKNOWN' }), 'late')
    expectEqual('by time', await ids({ beforeMs: 99 }), 'a,b')
    expectEqual('by id', await ids({ id: 'c', application: 'shop' }), 'c')
    expectEqual('of another application', await ids({ application: 'other' }), '')
  }),

  test('requeues a dead letter', async ({ store }) => {
    const position = await addDeadLetter(store, 'a', 40)
    expectEqual('revived', await store.revive(position, 50, 200_000), true)
    expectEqual('only once', await store.revive(position, 50, 200_000), false)
    const wanted = { nowMs: 60, untilMs: 99_999, limit: 9, bytesMax: 9 }
    const [found] = await claimDue(store, wanted)
    expectEqual(
      'requeued message',
      [found?.id, found?.attempts, found?.expiresMs],
      ['a', 1, 200_000],
    )
    expectEqual('failure history', found?.failures, failures)
  }),

  test('deletes dead letters but not pending messages', async ({ store, open }) => {
    await addDeadLetter(store, 'a', 97)
    const second = await addDeadLetter(store, 'b', 98)
    await addDeadLetter(store, 'c', 99)
    const alive = await store.append(message('alive'))
    const { pending, dead } = store.figures
    expectEqual('before', [pending, dead], [1, 3])
    expectEqual('purged by age', await store.purge({ beforeMs: 98 }), 1)
    expectEqual('removed by position', await store.remove([second, second, alive]), 1)
    expectEqual('all', await store.purge({}), 1)
    await store.close()
    const { figures } = await open()
    expectEqual('after', [figures.pending, figures.dead], [1, 0])
  }),

  test('requeues a dead letter in the given queue, with a new envelope', async ({ store }) => {
    const position = await addDeadLetter(store, 'a', 40)
    const change = { id: 'a', position, envelope: '{"to":"b"}', priority: 0 }
    expectEqual('as a pending job', await store.rewrite({ ...change, isDead: false }), false)
    expectEqual('rewritten', await store.rewrite({ ...change, isDead: true }), true)
    await store.revive(position, 50, 200_000, 'a', { route: 'eu', priority: 3 })
    const { ready } = await store.queues.poll(60)
    expectEqual(
      'queue',
      ready.map(({ route, priority }) => [route, priority]),
      [['eu', 3]],
    )
    expectEqual(
      'envelope',
      (await store.jobs({ nowMs: 60 }, firstPage))[0]?.envelope,
      change.envelope,
    )
  }),

  test('replaces the envelope of a job that dies, or discards the job', async ({ store }) => {
    const [kept, gone] = [await store.append(job('kept')), await store.append(job('gone'))]
    await claimIds(store)
    const death = { kind: 'dead', diedMs: 40, reason: 'ERR_NODOSUM_EXPIRED', failures } as const
    const claim = { id: 'kept', attempts: 1, untilMs: 9_000 }
    await store.settle(kept, { ...death, claim, envelope: '{"to":"b"}' })
    expectEqual('discarded', await store.settle(gone, { ...death, isDiscarded: true }), true)
    const letters = await store.deadLetters({}, firstPage)
    expectEqual(
      'left',
      letters.map(({ id, envelope }) => [id, envelope]),
      [['kept', '{"to":"b"}']],
    )
    expectEqual('figures', [store.figures.pending, store.figures.dead], [0, 1])
  }),

  test('trims the oldest dead letters', async ({ store }) => {
    await store.append(message('alive'))
    for (const id of ['a', 'b', 'c', 'd', 'e']) await addDeadLetter(store, id, id.charCodeAt(0))
    const trim = (): Promise<number> => store.trimDeadLetters(2, 2)
    expectEqual('deleted', [await trim(), await trim(), await trim()], [2, 1, 0])
    expectEqual('left', idsOf(await store.deadLetters({}, firstPage)), 'd,e')
    expectEqual('figures', [store.figures.pending, store.figures.dead], [1, 2])
  }),

  test('lists the newest dead letters first', async ({ store }) => {
    await addDeadLetter(store, 'last', 90)
    await addDeadLetter(store, 'a', 40)
    const position = await addDeadLetter(store, 'b', 40)
    const top = { diedMs: Number.MAX_SAFE_INTEGER, position: Number.MAX_SAFE_INTEGER }
    const ids = async (before: typeof top, application?: string): Promise<string> =>
      idsOf(await store.newest.deadLetters({ application, hint: {} }, { before, limit: 2 }))
    expectEqual('first page', await ids(top), 'last,b')
    expectEqual('second page', await ids({ diedMs: 40, position }, 'shop'), 'a')
    expectEqual('of another application', await ids(top, 'mail'), '')
  }),
]
