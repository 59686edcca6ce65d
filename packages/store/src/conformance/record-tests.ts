import type { JobRecord } from '@nodosum/kernel'
import { expectEqual, type StoreConformanceTest, test } from './conformance-test.ts'
import { job } from './messages.ts'

function record(id: string, name: string, value = '{}', expiresMs = 1_000): JobRecord {
  return { id, name, value, expiresMs }
}

/** An outcome with its entry in a list, and with a payload. */
function kept(id: string, list: string, finishedMs: number): JobRecord {
  const entries = [record(list, `${finishedMs}.${id}`, '')]
  return {
    ...record(id, 'outcome'),
    attached: { entries, details: [record(id, 'payload', 'tea')] },
  }
}

/** An outcome is JSON, to which a store may add white space. */
function shown(records: readonly JobRecord[]): string[] {
  return records.map(({ id, name, value }) => `${id} ${name} ${value}`.trim()).sort()
}

/** Conformance tests for `records`. */
export const recordTests: readonly StoreConformanceTest[] = [
  test('keeps the records of a job across a restart', async ({ store: first, open }) => {
    await first.records.write(record('a', 'progress', '1'), false)
    await first.records.write(record('a', 'progress', '2'), true)
    await first.records.write(record('a', 'outcome', '3', 2_000), false)
    await first.records.write(record('a', 'outcome', '4', 2_000), false)
    await first.records.write(record('b', 'outcome'), true)
    await first.close()
    const { records } = await open()
    expectEqual('read', shown(await records.read('a')), ['a outcome 3', 'a progress 2'])
    expectEqual('unexpired', shown(await records.readAll('a', 1_000)), ['a outcome 3'])
    expectEqual('unknown', await records.read('c'), [])
    expectEqual('cluster', typeof records.cluster, 'string')
  }),

  test('prunes expired records, except those of a stored job', async ({ store }) => {
    const { records } = store
    await store.append(job('stored'))
    for (const id of ['stored', 'gone']) await records.write(record(id, 'progress'), true)
    await records.write(record('expired', 'outcome'), true)
    await records.write(record('later', 'outcome', '{}', 9_000), true)
    await records.prune(2_000)
    const left = await Promise.all(
      ['stored', 'gone', 'expired', 'later'].map((id) => records.read(id)),
    )
    expectEqual('left', shown(left.flat()), ['later outcome {}', 'stored progress {}'])
  }),

  test('lists, reads and removes the jobs that have an outcome', async ({ store }) => {
    const { records } = store
    const { lists } = records
    const outcomes = [kept('a', 'all x', 100), kept('b', 'all y', 200), kept('c', 'all x', 300)]
    for (const one of [...outcomes, kept('d', 'other', 400)]) await records.write(one, true)
    const entries = async (from: string, before: string, limit = 10): Promise<string> => {
      const found = await lists.entries(['all x', 'all y'], { from, before, limit })
      return found.map(({ id, name }) => `${id} ${name}`).join()
    }
    expectEqual('names', (await lists.names('all ')).toSorted(), ['all x', 'all y'])
    expectEqual('merged', await entries('', '~', 2), 'all x 300.c,all y 200.b')
    expectEqual('range', await entries('100.a', '200.b'), 'all x 100.a')
    expectEqual('details', shown(await lists.read(['a', 'z'], ['payload'])), ['a payload tea'])
    expectEqual('unlisted', await lists.unlisted('', 10), [])
    expectEqual('other clusters', await lists.hasOtherClusters(), false)
    await lists.enlist([])
    expectEqual('removed', await lists.remove([record('all x', '300.c')], ['c', 'z']), 1)
    expectEqual('entries left', await entries('', '~'), 'all y 200.b,all x 100.a')
    expectEqual('records left', await lists.read(['c'], ['outcome', 'payload']), [])
  }),

  test('counts each job once, whether it has a row, an outcome or both', async ({ store }) => {
    for (const id of ['pending', 'both']) await store.append({ ...job(id), attempts: 1 })
    for (const id of ['both', 'finished']) await store.records.write(kept(id, 'all x', 100), true)
    const count = async (nowMs: number): Promise<number> => {
      const { stored, kept: lists } = await store.queues.countWithKept(nowMs, 'all ')
      return (stored[0]?.waiting ?? 0) + (new Map(lists).get('all x') ?? 0)
    }
    expectEqual('before and after the expiry', [await count(100), await count(1_000)], [3, 2])
  }),
]
