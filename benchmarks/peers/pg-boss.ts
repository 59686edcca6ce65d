/** pg-boss. A worker fetches and completes a batch at a time, without a pause while batches are full. */
import { PgBoss } from 'pg-boss'
import { inTransactions, jobOfSubscriber, subscriberNames } from '../src/jobs/event-queue.ts'
import { type Job, type JobQueue, postgresUrl, workerSlots } from '../src/jobs/job-queue.ts'

const name = 'benchmark'
/** The shortest interval that pg-boss allows. */
const pollSeconds = 0.5

export const jobQueue: JobQueue = {
  async startProducer({ port, database }) {
    const boss = await new PgBoss(postgresUrl(port, database)).start()
    await boss.createQueue(name, { notify: true })
    return {
      enqueue: (job) => boss.send(name, job),
      enqueueBulk: (jobs) =>
        boss.insert(
          name,
          jobs.map((data) => ({ data })),
        ),
    }
  },

  async startWorker({ port, database }, handle) {
    const boss = await new PgBoss({
      connectionString: postgresUrl(port, database),
      useListenNotify: true,
    }).start()
    await work(boss, name, handle)
  },
}

async function work(boss: PgBoss, queue: string, handle: (job: Job) => Promise<void>) {
  const options = {
    batchSize: workerSlots,
    burstWhenBatchFull: true,
    pollingIntervalSeconds: pollSeconds,
    notifyPollingIntervalSeconds: pollSeconds,
  }
  await boss.work<Job>(queue, options, async (jobs) => {
    await Promise.all(jobs.map(({ data }) => handle(data)))
  })
}

/** The workers only poll, as by default. With `notify`, an event took about twice the CPU time or more. */
function publishing(hasTransactions: boolean): JobQueue {
  return {
    async startProducer(settings) {
      const boss = await new PgBoss(postgresUrl(settings.port, settings.database)).start()
      for (const queue of subscriberNames()) {
        await boss.createQueue(queue)
        await boss.subscribe(name, queue)
      }
      if (!hasTransactions) return { enqueue: (event) => boss.publish(name, event) }
      return inTransactions(settings, (event, client) =>
        boss.publish(name, event, {
          db: { executeSql: (sql, values) => client.query(sql, values) },
        }),
      )
    },

    async startWorker({ port, database }, handle) {
      const boss = await new PgBoss(postgresUrl(port, database)).start()
      for (const [at, queue] of subscriberNames().entries())
        await work(boss, queue, (event) => handle(jobOfSubscriber(at, event)))
    },
  }
}

export const events: JobQueue = publishing(false)
export const eventsInTransactions: JobQueue = publishing(true)
