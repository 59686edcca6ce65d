/** BullMQ on Redis or PostgreSQL, without TLS. Its workers fetch one job at a time; batches need BullMQ Pro. */
import { createPostgresBackend, FlowProducer, Queue, Worker, withBackend } from 'bullmq'
import { Redis } from 'ioredis'
import { jobOfSubscriber, subscriberNames } from '../src/jobs/event-queue.ts'
import {
  type Job,
  type JobQueue,
  keepMs,
  postgresUrl,
  type QueueSettings,
  workerSlots,
} from '../src/jobs/job-queue.ts'

const name = 'benchmark'
const postgres = withBackend(createPostgresBackend)

const redisClient = ({ port }: QueueSettings): Redis =>
  new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null })

const poolConfig = ({ port, database }: QueueSettings) => ({
  connectionString: postgresUrl(port, database),
  // Otherwise each round would start with new connections, which must compile BullMQ's SQL functions again.
  idleTimeoutMillis: 0,
})

function bullmq(server: 'redis' | 'postgres', keepsResults: boolean): JobQueue {
  return {
    async startProducer(settings) {
      const defaultJobOptions = { removeOnComplete: keepsResults ? { age: keepMs / 1_000 } : true }
      const queue =
        server === 'redis'
          ? new Queue<Job>(name, { connection: redisClient(settings), defaultJobOptions })
          : new postgres.Queue<Job>(name, {
              connection: { ...poolConfig(settings), migrate: true },
              defaultJobOptions,
            })
      await queue.waitUntilReady()
      return {
        enqueue: (job, jobId?: string) =>
          queue.add(name, job, jobId === undefined ? undefined : { jobId }),
        enqueueBulk: (jobs) => queue.addBulk(jobs.map((data) => ({ name, data }))),
        resultOf: async ({ id }) => (await queue.getJob(id))?.returnvalue,
      }
    },

    async startWorker(settings, handle) {
      const run = ({ data }: { data: Job }): Promise<unknown> =>
        keepsResults ? handle(data).then(() => data.id) : handle(data)
      const concurrency = settings.hasDefaultSlots ? 5 : workerSlots
      const worker =
        server === 'redis'
          ? new Worker<Job>(name, run, { connection: redisClient(settings), concurrency })
          : new postgres.Worker<Job>(name, run, { connection: poolConfig(settings), concurrency })
      await worker.waitUntilReady()
    },

    async startNode(settings, handle) {
      const { enqueue } = await this.startProducer(settings)
      await this.startWorker(settings, handle)
      return enqueue
    },
  }
}

export const jobQueue: JobQueue = bullmq('redis', false)
export const onPostgres: JobQueue = bullmq('postgres', false)
export const onPostgresWithResults: JobQueue = bullmq('postgres', true)

/** BullMQ has no subscriptions. Its documentation advises a `FlowProducer` to add to several queues at once. */
export const events: JobQueue = {
  async startProducer(settings) {
    const flows = new FlowProducer({ connection: redisClient(settings) })
    await flows.waitUntilReady()
    const [queueNames, opts] = [subscriberNames(), { removeOnComplete: true }]
    return {
      enqueue: (data) =>
        flows.addBulk(queueNames.map((queueName) => ({ name, queueName, data, opts }))),
    }
  },

  async startWorker(settings, handle) {
    for (const [at, queueName] of subscriberNames().entries()) {
      const options = { connection: redisClient(settings), concurrency: workerSlots }
      const run = ({ data }: { data: Job }): Promise<void> => handle(jobOfSubscriber(at, data))
      await new Worker<Job>(queueName, run, options).waitUntilReady()
    }
  },
}
