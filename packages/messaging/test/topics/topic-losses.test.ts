import { expect, test } from 'vitest'
import { TopicLosses } from '../../src/topics/topic-table.ts'

test('repeated gaps are an incident until they stop, but a few are not', () => {
  const losses = new TopicLosses()
  for (const atMs of [0, 1_000, 2_000, 3_000]) losses.missed(atMs)
  expect(losses.current(3_000)).toBeNull()
  losses.missed(4_000)
  expect(losses.current(33_999)).toMatchObject({ sinceMs: 0, gaps: 5 })
  expect(losses.current(34_000)).toBeNull()
})

test('a drop is an incident for as long as its subscription is full and open', () => {
  const [losses, subscription] = [new TopicLosses(), { isFull: true, isClosed: false }]
  losses.dropped(subscription, 0)
  expect(losses.current(600_000)).toMatchObject({ dropped: 1 })
  subscription.isClosed = true
  expect(losses.current(600_000)).toBeNull()
})
