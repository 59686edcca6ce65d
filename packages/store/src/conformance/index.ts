/** The conformance suite for `MessageStore`, independent of any test framework. */
import { missingMembers } from '@nodosum/kernel/internal'
import { codeOf, expectEqual, type StoreConformanceTest, test } from './conformance-test.ts'
import { deadLetterTests } from './dead-letter-tests.ts'
import { claimDue, claimIds, idsOf, job, message, text } from './messages.ts'
import { queueTests } from './queue-tests.ts'
import { recordTests } from './record-tests.ts'
import { sharedTests } from './shared-tests.ts'

export type { StoreConformanceTest, StoreHarness } from './conformance-test.ts'

const noLimits = { limit: 100, bytesMax: 1_000_000 }

/** Conformance tests for appending, claiming and settling. */
const deliveryTests: readonly StoreConformanceTest[] = [
  test('has every member of a store', async ({ store }) => {
    expectEqual('missing members', missingMembers(store), [])
    store.countTables({
      add: (kind, { size, max }) => expectEqual(`${kind} is within its limit`, size <= max, true),
    })
  }),

  test('preserves every field and byte of a message across a restart', async ({
    store: first,
    open,
  }) => {
    const kept = { ...message('a'), payload: Uint8Array.from({ length: 256 }, (_, byte) => byte) }
    const position = await first.append(kept)
    await first.close()
    const [found] = await claimDue(await open(), { nowMs: 1_000, untilMs: 2_000, ...noLimits })
    const { payload, ...rest } = found ?? message('none')
    const { payload: sent, ...others } = kept
    expectEqual('the payload', [...payload], [...sent])
    const expected = { ...others, position, dueMs: 2_000, attempts: 1, failures: [] }
    expectEqual('the other fields', sorted(rest), sorted(expected))
  }),

  test("copies the caller's buffer", async ({ store }) => {
    const payload = new TextEncoder().encode('before')
    const appended = store.append({ ...message('a'), payload })
    payload.fill(0)
    await appended
    const [found] = await claimDue(store, { nowMs: 1_000, untilMs: 2_000, ...noLimits })
    expectEqual('the payload', text(found?.payload), 'before')
  }),

  test('claims only due messages, each once per lease', async ({ store }) => {
    for (const dueMs of [300, 100, 200, 900]) {
      await store.append({ ...message(`due ${dueMs}`), dueMs })
    }
    const ids = async (nowMs: number): Promise<string[]> => {
      const found = await claimDue(store, {
        nowMs,
        untilMs: nowMs + 1_000,
        limit: 2,
        bytesMax: 1_000,
      })
      return found.map(({ id }) => id).sort()
    }
    expectEqual('before the first', await ids(99), [])
    const first = await ids(300)
    expectEqual('claim limit', first.length, 2)
    const all = [...first, ...(await ids(300))].sort()
    expectEqual('all due messages', all, ['due 100', 'due 200', 'due 300'])
    expectEqual('none twice', await ids(300), [])
    const later = [...(await ids(1_300)), ...(await ids(1_300))]
    expectEqual('later', later.sort(), ['due 100', 'due 200', 'due 300', 'due 900'])
  }),

  test('limits a claim by size, but returns at least one message', async ({ store }) => {
    for (const id of ['a', 'b', 'c']) {
      await store.append({ ...message(id), payload: new Uint8Array(1_000) })
    }
    const sizes: number[] = []
    for (const bytesMax of [10, 2_500]) {
      const found = await claimDue(store, { nowMs: 1_000, untilMs: 2_000, limit: 10, bytesMax })
      sizes.push(found.length)
    }
    expectEqual('messages', sizes, [1, 2])
  }),

  test('increments attempts from the appended value', async ({ store }) => {
    await store.append({ ...message('a'), attempts: 1, dueMs: 500 })
    const seen: number[] = []
    for (const nowMs of [1_000, 2_000, 3_000]) {
      const [found] = await claimDue(store, { nowMs, untilMs: nowMs + 500, ...noLimits })
      seen.push(found?.attempts ?? 0)
    }
    expectEqual('attempts', seen, [2, 3, 4])
  }),

  test('deletes an acknowledged message and reports whether it existed', async ({
    store,
    open,
  }) => {
    const position = await store.append(message('a'))
    expectEqual('first', await store.settle(position, { kind: 'delivered' }), true)
    expectEqual('again', await store.settle(position, { kind: 'delivered' }), false)
    await store.close()
    const again = await open()
    expectEqual('left', await claimDue(again, { nowMs: 9_000, untilMs: 9_999, ...noLimits }), [])
  }),

  test('reschedules a message with the given attempts and failures', async ({ store }) => {
    const position = await store.append(message('a'))
    const failures = [{ atMs: 7, code: 'ERR_NODOSUM_NO_TARGET', message: 'nobody "there"' }]
    await store.settle(position, { kind: 'postponed', dueMs: 5_000, attempts: 3, failures })
    expectEqual('early', await claimDue(store, { nowMs: 4_999, untilMs: 9_999, ...noLimits }), [])
    const [found] = await claimDue(store, { nowMs: 5_000, untilMs: 9_999, ...noLimits })
    expectEqual('then', [found?.attempts, found?.failures], [4, failures])
  }),

  test('assigns unique positions to concurrent appends', async ({ store }) => {
    const ids = Array.from({ length: 1_000 }, (_, index) => `id ${index}`)
    const positions = await Promise.all(ids.map((id) => store.append(message(id))))
    expectEqual('positions', new Set(positions).size, ids.length)
    expectEqual('pending', store.figures.pending, ids.length)
  }),

  test('ends the claims of the previous process, if it is local', async ({
    store: first,
    open,
  }) => {
    if (first.shared !== null) return
    await first.append(job('running'))
    await claimIds(first, { untilMs: Number.MAX_SAFE_INTEGER })
    await first.append({ ...job('delayed'), dueMs: 90_000 })
    await first.close()
    const store = await open()
    expectEqual(
      'queues',
      (await store.queues.poll(100)).ready.map(({ route }) => route),
      ['lost'],
    )
    expectEqual('lost', await claimIds(store, { route: 'lost', isAttempt: false }), 'running:1')
  }),

  test('claims all jobs that are not running for a handoff, if it is local', async ({ store }) => {
    const terms = { nowMs: 100, untilMs: Number.MAX_SAFE_INTEGER, ...noLimits }
    if (store.shared !== null) {
      const code = await codeOf(() => store.claimForHandoff(terms))
      return expectEqual('a shared store', code, 'ERR_NODOSUM_CONFIG_INVALID')
    }
    await store.append(job('running'))
    await claimIds(store, terms)
    await store.append({ ...job('mail'), application: 'mail' })
    await store.append({ ...job('delayed'), dueMs: 90_000 })
    await store.queues.markWoken('delayed')
    const one = await store.claimForHandoff({ ...terms, limit: 1 })
    const moving = [...one, ...(await store.claimForHandoff(terms))]
    expectEqual('limit', one.length, 1)
    expectEqual(
      'jobs',
      moving
        .map((row) => [row.id, row.application, row.attempts, row.runAtMs, row.isWoken === true])
        .sort((one, other) => String(one).localeCompare(String(other))),
      [
        ['delayed', 'shop', 1, 90_000, true],
        ['mail', 'mail', 1, null, false],
      ],
    )
    expectEqual('none twice', idsOf(await store.claimForHandoff(terms)), '')
  }),

  test('writes a backup, or says that it cannot', async ({ store, backupPath }) => {
    if (backupPath === undefined) return
    const code = await codeOf(() => store.backUp(backupPath))
    if (code !== 'none') expectEqual('the error', code, 'ERR_NODOSUM_CONFIG_INVALID')
  }),

  test('finishes pending writes on close and rejects later ones', async ({ store, open }) => {
    const appended = store.append(message('a'))
    const closing = store.close()
    await appended
    await closing
    expectEqual('after', await codeOf(() => store.append(message('b'))), 'ERR_NODOSUM_SHUT_DOWN')
    const again = await open()
    expectEqual('kept', again.figures.pending, 1)
  }),
]

const keyTests: readonly StoreConformanceTest[] = [
  test('retains idempotency keys for their window, across a restart', async ({ store, open }) => {
    const record = (key: string, fingerprint: string, nowMs: number): Promise<string | null> =>
      store.recordKey({ application: 'shop', key, fingerprint }, { nowMs, sinceMs: nowMs - 100 })
    expectEqual('before', await store.fingerprintOf('shop', 'a', 0), null)
    expectEqual('the first', await record('a', 'tea', 1_000), null)
    expectEqual('the same again', await record('a', 'tea', 1_050), 'tea')
    expectEqual('another use', await record('a', 'jam', 1_099), 'tea')
    expectEqual('another key', await record('b', 'jam', 1_099), null)
    await store.close()
    const again = await open()
    expectEqual('after', await again.fingerprintOf('shop', 'a', 999), 'tea')
    expectEqual('another application', await again.fingerprintOf('mail', 'a', 999), null)
    expectEqual('later', await again.fingerprintOf('shop', 'a', 1_000), null)
    const late = { nowMs: 1_200, sinceMs: 1_100 }
    const jam = { application: 'shop', key: 'a', fingerprint: 'jam' }
    expectEqual('a new use', await again.recordKey(jam, late), null)
    expectEqual('the new fingerprint', await again.fingerprintOf('shop', 'a', 1_100), 'jam')
  }),

  test('forgets no idempotency key that is newer than it is told', async ({ store }) => {
    // A store may also have a retention of its own, by its own clock.
    const nowMs = Date.now()
    await store.recordKey(
      { application: 'shop', key: 'a', fingerprint: 'tea' },
      { nowMs, sinceMs: 0 },
    )
    await store.forgetKeys(nowMs - 1)
    expectEqual('fingerprint', await store.fingerprintOf('shop', 'a', 0), 'tea')
  }),

  test('records an idempotency key once under concurrent calls', async ({ store }) => {
    const uses = Array.from({ length: 20 }, (_, index) => `use ${index}`)
    const times = { nowMs: 1_000, sinceMs: 0 }
    const known = await Promise.all(
      uses.map((fingerprint) =>
        store.recordKey({ application: 'shop', key: 'a', fingerprint }, times),
      ),
    )
    const winner = await store.fingerprintOf('shop', 'a', 0)
    expectEqual('the first', known.filter((each) => each === null).length, 1)
    expectEqual('the others', new Set(known.filter((each) => each !== null)).size, 1)
    expectEqual('fingerprint returned to the others', known.includes(winner), true)
  }),
]

/** The conformance tests for `MessageStore`. Run all of them against a custom store. Each passes for the kind of store that it is not about. */
export const storeConformanceTests: readonly StoreConformanceTest[] = [
  ...deliveryTests,
  ...keyTests,
  ...deadLetterTests,
  ...queueTests,
  ...recordTests,
  ...sharedTests,
]

function sorted(fields: object): [string, unknown][] {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .sort(([one], [other]) => (one < other ? -1 : 1))
}
