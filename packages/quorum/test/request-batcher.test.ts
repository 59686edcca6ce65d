import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { RequestBatcher } from '../src/voters/request-batcher.ts'

it('batches the requests of one turn, matches the responses, and fails only the affected batch', async () => {
  const scheduler = simulatedScheduler()
  const sent: string[] = []
  const batcher = new RequestBatcher<number>({
    send: async (to, requests) => {
      sent.push(`${to} ${requests}`)
      if (requests.includes(13)) throw new Error('unreachable')
      return requests.map((request) => request * 10)
    },
    batchMax: 2,
    scheduler,
  })
  const asked = [1, 2, 13].map((request) => batcher.add('a', request))
  asked.push(batcher.add('b', 4))
  const outcomes = Promise.allSettled(asked)
  scheduler.runFor(1)
  expect(await outcomes).toMatchObject([
    { value: 10 },
    { value: 20 },
    { reason: { message: 'unreachable' } },
    { value: 40 },
  ])
  expect(sent).toEqual(['a 1,2', 'a 13', 'b 4'])
  const later = batcher.add('a', 5)
  scheduler.runFor(1)
  expect(await later).toBe(50)
})
