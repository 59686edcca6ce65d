/** pg-boss. A worker fetches and completes a batch at a time, without a pause while batches are full. */
import { PgBoss } from 'pg-boss'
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
    const options = {
      batchSize: workerSlots,
      burstWhenBatchFull: true,
      pollingIntervalSeconds: pollSeconds,
      notifyPollingIntervalSeconds: pollSeconds,
    }
    await boss.work<Job>(name, options, async (jobs) => {
      await Promise.all(jobs.map(({ data }) => handle(data)))
    })
  },
}
