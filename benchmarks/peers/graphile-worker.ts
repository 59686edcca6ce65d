/** graphile-worker, with the batching options of https://worker.graphile.org/docs/performance. */
import { Logger, makeWorkerUtils, type Runner, type RunnerOptions, run } from 'graphile-worker'
import pg from 'pg'
import { inTransactions } from '../src/jobs/event-queue.ts'
import { type Job, type JobQueue, postgresUrl, workerSlots } from '../src/jobs/job-queue.ts'

const identifier = 'benchmark'
/** The default logger prints a line for each job. */
const logger = new Logger(() => (level, message) => {
  if (level === 'error') process.stderr.write(`${message}\n`)
})

export const jobQueue: JobQueue = {
  async startProducer({ port, database }) {
    const utils = await makeWorkerUtils({ connectionString: postgresUrl(port, database), logger })
    await utils.migrate()
    return {
      enqueue: (job) => utils.addJob(identifier, job),
      enqueueBulk: (jobs) => utils.addJobs(jobs.map((payload) => ({ identifier, payload }))),
    }
  },

  async startWorker({ port, database }, handle) {
    await startRunner({ connectionString: postgresUrl(port, database) }, handle)
  },

  async startNode({ port, poolIdleMs }, handle) {
    const pgPool = new pg.Pool({
      connectionString: postgresUrl(port),
      idleTimeoutMillis: poolIdleMs,
    })
    pgPool.on('error', console.error).on('connect', (client) => client.on('error', console.error))
    const runner = await startRunner({ pgPool }, handle)
    return (job, jobKey) => runner.addJob(identifier, job, jobKey === undefined ? {} : { jobKey })
  },
}

/** Its documentation advises the SQL function for a transaction. */
export const inTransaction: JobQueue = {
  ...jobQueue,
  async startProducer(settings) {
    await jobQueue.startProducer(settings)
    return inTransactions(settings, (job, client) =>
      client.query('SELECT graphile_worker.add_job($1, $2::json)', [identifier, job]),
    )
  },
}

function startRunner(
  connection: RunnerOptions,
  handle: (job: Job) => Promise<void>,
): Promise<Runner> {
  return run({
    ...connection,
    logger,
    noHandleSignals: true,
    taskList: { [identifier]: (job) => handle(job as Job) },
    parsedCronItems: [],
    preset: {
      worker: {
        concurrentJobs: workerSlots,
        localQueue: { size: 500 },
        completeJobBatchDelay: 0,
        failJobBatchDelay: 0,
      },
    },
  })
}
