import { NodosumError } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { problemOf } from '../src/adapters/problem.ts'
import { countErrors, mergeErrors } from '../src/driver/letter-errors.ts'
import { FakeLetters } from './fake-cluster.ts'

async function storeOf(messages: readonly string[], showsText = true) {
  const box = new FakeLetters(messages)
  const all = (await box.list({ after: 0, limit: messages.length })).map((letter) => ({
    ...letter,
    failures: [{ atMs: 1, code: letter.reason, message: letter.messageId }],
  }))
  box.list = async ({ after, limit }) => all.slice(after, after + limit)
  return await countErrors(box, showsText)
}

it('merges errors that differ only in their node, numbers or addresses, across stores', async () => {
  const { errors } = mergeErrors([
    await storeOf(['a: no user 1', 'a: no user ada@example.com', 'a: HTTP 503', 'a: port 25']),
    await storeOf(['b: no user 3f-a9', 'b: HTTP 404', 'b: port 25']),
  ])
  expect(errors.map(({ count, text }) => `${count} ${text}`)).toEqual([
    '3 no user …',
    '2 port 25',
    '1 HTTP 503',
    '1 HTTP 404',
  ])
})

it('reveals nothing of hidden texts', async () => {
  expect(await storeOf(['one', 'two'], false)).toEqual(await storeOf(['six', 'six'], false))
})

it('marks a count that a store with too many errors may have left out', async () => {
  const many = await storeOf(Array.from({ length: 101 }, (_, index) => 'x'.repeat(index + 1)))
  expect(mergeErrors([many]).errors.map(({ isAtLeast }) => isAtLeast)).toEqual(
    Array(100).fill(false),
  )
  const merged = mergeErrors([many, await storeOf(['x'.repeat(101)])])
  expect(merged.count).toBe(102)
  expect(merged.errors.filter(({ isAtLeast }) => isAtLeast)).toMatchObject([{ count: 1 }])
})

it('does not blame a file for a database that is down', () => {
  const { title } = problemOf(new NodosumError('ERR_NODOSUM_STORE_FAILED', 'PostgreSQL is down'))
  expect(title).toBe('The store failed')
})
