/** The counterparts of Nodosum's job calls in BullMQ on Redis. */
import { strictEqual } from 'node:assert'
import { type Job as BullJob, FlowProducer, Queue, UnrecoverableError, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import type { JobCall } from '../src/jobs/call-cases.ts'
import {
  type CallScript,
  countsOf,
  HandledJobs,
  largeBytes,
  pageSize,
} from '../src/jobs/call-meter.ts'
import {
  type Job,
  jobsOf,
  keepMs,
  paddingFor,
  type QueueSettings,
  workerSlots,
} from '../src/jobs/job-queue.ts'

const bulkSize = 1_000

export function calls({ port }: QueueSettings): CallScript {
  const connection = new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null })
  const backlog = new Queue<Job>('backlog', { connection })
  const busy = new Queue<Job>('busy', { connection })
  const handled = new HandledJobs()
  const [text, largeText] = [paddingFor(128), paddingFor(largeBytes)]

  async function addAll(queue: Queue<Job>, name: string, all: readonly Job[]): Promise<number> {
    const opts = { removeOnComplete: name === 'plain' }
    let added = 0
    while (added < all.length) {
      const bulk = all.slice(added, added + bulkSize).map((data) => ({ name, data, opts }))
      added += (await queue.addBulk(bulk)).length
    }
    return added
  }

  const finished = (queue: Queue<Job>, count: number): Promise<number> =>
    handled.take(count, async () => (await queue.getJobCountByTypes('waiting', 'active')) === 0)

  const workerOf = (queue: Queue<Job>): Worker<Job> =>
    new Worker<Job>(
      queue.name,
      async ({ name, data }) => {
        handled.add(data.id)
        if (name === 'die') throw new UnrecoverableError('the benchmark needs a failed job')
        return name === 'result' ? largeText : undefined
      },
      { connection, concurrency: workerSlots },
    )

  /** Resolves with the number of right results. */
  async function runFlow(size: number): Promise<number> {
    const right = Promise.withResolvers<number>()
    const worker = new Worker<Job>(
      'family',
      async (job) => {
        if (job.name === 'parent')
          return right.resolve(new Set(Object.values(await job.getChildrenValues())).size)
        handled.add(job.data.id)
        return job.data.id
      },
      { connection, concurrency: workerSlots },
    )
    const children = jobsOf(size, text).map((data) => ({
      name: 'child',
      queueName: 'family',
      data,
    }))
    await new FlowProducer({ connection }).add({ name: 'parent', queueName: 'family', children })
    await right.promise
    await worker.close()
    await handled.take(size, async () => true)
    return right.promise
  }

  return async (work, meter) => {
    const { size } = work
    if (work.script === 'children') return meter.perJob('child', size, () => runFlow(size))
    const { calls: count, jobs, largeJobs } = countsOf(work)
    const list = (call: JobCall, state: 'waiting' | 'failed', isAscending: boolean) =>
      meter.perCall(
        call,
        count,
        async () =>
          (await backlog.getJobs(state, 0, pageSize - 1, isAscending)).length === pageSize,
      )
    const payloads = jobsOf(size, text)
    await meter.perJob('enqueue-many', size, () => addAll(backlog, 'die', payloads))
    await list('list', 'waiting', true)
    await list('list-newest', 'waiting', false)
    await meter.perJob('count', size, async () => (await backlog.getJobCounts()).waiting)

    // Only a delayed job can be rescheduled. These calls throw if they fail.
    const added: BullJob<Job>[] = []
    const each = (call: JobCall, run: (job: BullJob<Job>) => Promise<unknown>) =>
      meter.perCall(call, count, (at) =>
        run(added[at] as BullJob<Job>).then((one) => one !== false),
      )
    await meter.perCall('enqueue', count, async (id) => {
      added.push(await backlog.add('die', { id, text }, { delay: keepMs }))
      return true
    })
    await each('get', async ({ id = '' }) => (await backlog.getJob(id)) !== undefined)
    await each('reschedule', (job) => job.changeDelay(2 * keepMs))
    await each('run-now', (job) => job.promote())
    await each('cancel', (job) => job.remove())

    const worker = workerOf(busy)
    await worker.waitUntilReady()
    const run = (call: JobCall, name: string, all: readonly Job[]) =>
      meter.perJob(call, all.length, async () => finished(busy, await addAll(busy, name, all)))
    const clean = async (queue: Queue<Job>, state: 'completed' | 'failed', limit = 0) =>
      (await queue.clean(0, limit, state)).length
    await run('run', 'plain', jobsOf(jobs, text))
    await run('run-payload', 'plain', jobsOf(largeJobs, largeText))
    await run('run-result', 'result', jobsOf(largeJobs, text))
    strictEqual((await busy.getCompleted(0, 0))[0]?.returnvalue, largeText)
    strictEqual(await clean(busy, 'completed'), largeJobs)
    const share = size / 10
    await finished(busy, await addAll(busy, 'kept', jobsOf(share, text)))
    await worker.close()
    await meter.perJob('purge-completed', share, () => clean(busy, 'completed'))

    await meter.perJob('die', size, () => {
      const failing = workerOf(backlog)
      return finished(backlog, size).finally(() => failing.close())
    })
    await list('list-dead', 'failed', true)
    await meter.perJob('purge-dead', share, () => clean(backlog, 'failed', share))
    await meter.perJob('retry-all', size - share, async () => {
      await backlog.retryJobs()
      return backlog.getWaitingCount()
    })
    await meter.perJob('cancel-all', size - share, async () => {
      await backlog.drain(true)
      return size - share - (await backlog.count())
    })
  }
}
