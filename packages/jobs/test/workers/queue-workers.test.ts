import { expect, it } from 'vitest'
import { Pauses } from '../../src/engine/pauses.ts'
import type { Wake } from '../../src/workers/job-channel.ts'
import { QueueWorkers, type QueueWorkersDependencies } from '../../src/workers/queue-workers.ts'
import { virtualTime } from '../virtual-time.ts'

function oneQueue(isOfTransaction = false) {
  const { scheduler, advance } = virtualTime()
  const counts: number[] = []
  const trySend = (_: string, { count }: Wake) => counts.push(count) && 'accepted'
  const workers = new QueueWorkers({ application: 'mail', route: '' }, () => undefined, {
    self: 'sender',
    scheduler,
    random: { integer: () => 0 },
    directory: { candidates: () => ['worker'] },
    storePeers: () => ['worker'],
    channel: { trySend },
    pauses: new Pauses(),
    leaving: { without: () => ['worker'] },
    lastResort: () => false,
  } as unknown as QueueWorkersDependencies)
  const enqueue = async (jobs: number, priority = 0) => {
    for (let job = 0; job < jobs; job++)
      workers.notify({ count: 1, priority, isUncommitted: false }, isOfTransaction)
    await advance(1)
  }
  return { counts, enqueue, advance }
}

it('delays a wake-up only after a burst, and never for a higher priority', async () => {
  const { counts, enqueue, advance } = oneQueue()
  for (const jobs of [1, 2, 50, 30, 30]) await enqueue(jobs)
  expect(counts).toEqual([1, 2, 50])
  await advance(20)
  await enqueue(3)
  expect(counts).toEqual([1, 2, 50, 60])
  await enqueue(1, 5)
  expect(counts.slice(4)).toEqual([4])
  await advance(100)
  expect(counts).toHaveLength(5)
})

it('delays no job outside a transaction that comes alone, because its caller may await the result', async () => {
  const { counts, enqueue } = oneQueue()
  for (let job = 0; job < 1_000; job++) await enqueue(1)
  expect(counts).toHaveLength(1_000)
})

it('batches the jobs of transactions that end at a high rate, and announces each once', async () => {
  const { counts, enqueue, advance } = oneQueue(true)
  for (let job = 0; job < 1_000; job++) await enqueue(1)
  await advance(40)
  expect(counts.length).toBeLessThan(100)
  expect(counts.reduce((sum, count) => sum + count)).toBe(1_000)
})

it('delays no job at 50 a second, also soon after a large batch', async () => {
  const { counts, enqueue, advance } = oneQueue(true)
  await enqueue(10_000)
  await advance(100)
  for (let job = 1; job <= 300; job++) {
    await enqueue(1)
    expect(counts).toHaveLength(1 + job)
    await advance(19)
  }
})
