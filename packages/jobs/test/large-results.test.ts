import type { JobRecord } from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import { expect, it } from 'vitest'
import type { QueryContext } from '../src/queries/query-context.ts'
import { readOutcomes, readSnapshot } from '../src/queries/result-reads.ts'
import { decodeResult } from '../src/records/job-results.ts'
import { RecentResults } from '../src/waiters/recent-results.ts'
import { claimedJob } from './engine/claimed-job.ts'

const mebibyte = 1_048_576
const entryOf = (length: number) => ({ application: 'a', method: 'm', result: 'b'.repeat(length) })

/** A store whose outcomes all have one size. It counts how many it returns at once. */
function storeOf(length: number, resultBytesMax = 786_432) {
  const value = JSON.stringify({ result: 'b'.repeat(length) })
  const reads = { now: 0, most: 0 }
  const read = async (ids: readonly string[]): Promise<JobRecord[]> => {
    reads.now += ids.length
    reads.most = Math.max(reads.most, reads.now)
    await new Promise(setImmediate)
    reads.now -= ids.length
    return ids.map((id) => ({ id, name: 'outcome', value, expiresMs: 1 }))
  }
  const snapshot = async (id: string) => ({ records: await read([id]) })
  const store = { shared: { snapshot }, records: { lists: { read } } }
  const context = { store, resultBytesMax } as unknown as QueryContext
  const ids = Array.from({ length: 200 }, (_, index) => String(index))
  const mostOf = async (work: () => Promise<unknown>): Promise<number> => {
    reads.most = 0
    await work()
    return reads.most
  }
  return {
    lookUp: () => mostOf(() => Promise.all(ids.map((id) => readSnapshot(id, context)))),
    list: () => mostOf(() => Promise.all([0, 1].map(() => readOutcomes(ids.slice(170), context)))),
  }
}

it('small results are read 128 at a time, and large ones by their bytes', async () => {
  const [small, large] = [storeOf(1_000), storeOf(mebibyte)]
  expect([await small.lookUp(), await small.lookUp(), await small.list()]).toEqual([128, 128, 60])
  expect([await large.lookUp(), await large.lookUp(), await large.list()]).toEqual([128, 22, 22])
  expect(await storeOf(1_000, 12 * mebibyte).lookUp()).toBe(8)
})

it('large results evict only each other, and leave the cause behind', () => {
  const results = new RecentResults()
  results.add('small', entryOf(10))
  for (const id of ['first', 'second']) results.add(id, entryOf(16 * mebibyte + 1))
  expect(results.get('small')?.result).toHaveLength(10)
  expect(results.get('second')?.result.length).toBe(16 * mebibyte + 1)
  const codec = new PayloadCodec({ depthMax: 8, itemsMax: 8, bytesMax: mebibyte })
  expect(() => decodeResult(codec, String(results.get('first')?.result))).toThrow(
    /has completed, but its result was not stored.*newer large results/,
  )
})

it('a holder counts a reported result until it is stored, or its attempt has failed', async () => {
  const { recorder, state, message, call } = await claimedJob()
  const kept = { ...call, features: { keepMs: 1_000, hasResult: true } } as const
  for (const end of ['failed', 'completed'] as const) {
    const attempt = recorder.begin(message, kept, 'worker')
    recorder.report(message.id, 'worker', { result: 'b'.repeat(500) })
    expect([...state.resultBytes]).toEqual([[message.application, 500]])
    await recorder[end](attempt, 0)
    expect(state.resultBytes.size).toBe(0)
  }
})
