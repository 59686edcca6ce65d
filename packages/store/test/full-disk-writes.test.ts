import { expect, it } from 'vitest'
import { minimalHistory } from '../src/failure-history.ts'
import { changeAllRows, runWithinSpace } from '../src/sqlite/row-batches.ts'
import { SqliteError } from '../src/sqlite/sqlite-thread.ts'

const full: Error = Object.assign(Object.create(SqliteError.prototype), { number: 13 })

it('changes all rows in the largest batches that fit on the disk', async () => {
  const batches: number[] = []
  let left = 150
  const total = await changeAllRows(async (limit) => {
    if (limit > 100) throw new Error('cannot write', { cause: full })
    const count = Math.min(limit, left)
    left -= count
    batches.push(count)
    return count
  })
  expect([total, batches]).toEqual([150, [64, 64, 22]])
})

it.each([
  ['a full disk at one row', full, [64, 8, 1]],
  ['another error at once', new Error('locked'), [64]],
])('gives up after %s', async (_, error, expected) => {
  const limits: number[] = []
  const run = (limit: number) => {
    limits.push(limit)
    return Promise.reject(error)
  }
  await expect(runWithinSpace(64, run)).rejects.toBe(error)
  expect(limits).toEqual(expected)
})

it('keeps a failure only if nothing else shows that a handler may have run', () => {
  const unknown = { atMs: 1, code: 'ERR_NODOSUM_DELIVERY_UNKNOWN', message: 'lost' }
  const unsent = { atMs: 2, code: 'ERR_NODOSUM_NO_TARGET', message: 'nobody' }
  const retry = { kind: 'postponed', dueMs: 0, attempts: 0, failures: [unknown, unsent] } as const
  expect(minimalHistory(retry)).toEqual([{ ...unknown, message: 'omitted: store full' }])
  expect(minimalHistory({ ...retry, attempts: 1 })).toEqual([])
  expect(minimalHistory({ ...retry, failures: [unsent] })).toEqual([])
})
