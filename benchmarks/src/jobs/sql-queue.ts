/** The least that a queue on PostgreSQL must do: one prepared statement per batch to insert, to claim and to delete. */
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { type Job, type JobQueue, postgresUrl, workerSlots } from './job-queue.ts'

const schema = `CREATE TABLE jobs (id bigserial PRIMARY KEY, payload json, running boolean DEFAULT false);
  CREATE INDEX ON jobs (id) WHERE NOT running`
const insert = { name: 'insert', text: 'INSERT INTO jobs (payload) SELECT json_array_elements($1)' }
const claim = {
  name: 'claim',
  text: `UPDATE jobs SET running = true WHERE id = ANY (ARRAY(
    SELECT id FROM jobs WHERE NOT running ORDER BY id LIMIT ${workerSlots} FOR UPDATE SKIP LOCKED)) RETURNING id, payload`,
}
const remove = { name: 'remove', text: 'DELETE FROM jobs WHERE id = ANY ($1)' }
/** An idle worker backs off to this interval, so that it does not slow down the rounds of other cases. */
const pollMsMax = 100

async function connect(url: string): Promise<pg.Client> {
  // A plan that is prepared while the table is nearly empty would keep scanning all of it.
  const client = new pg.Client({ connectionString: url, options: '-c enable_seqscan=off' })
  await client.connect()
  return client
}

async function work(client: pg.Client, handle: (job: Job) => Promise<void>): Promise<never> {
  for (let pollMs = 1; ;) {
    const { rows } = await client.query<{ id: string; payload: Job }>({ ...claim })
    if (rows.length === 0) {
      await sleep(pollMs)
      pollMs = Math.min(2 * pollMs, pollMsMax)
      continue
    }
    pollMs = 1
    await Promise.all(rows.map(({ payload }) => handle(payload)))
    await client.query({ ...remove, values: [rows.map(({ id }) => id)] })
  }
}

export const sqlQueue: JobQueue = {
  async startProducer({ port, database }) {
    const client = await connect(postgresUrl(port, database))
    await client.query(schema)
    const enqueueBulk = (jobs: readonly Job[]): Promise<unknown> =>
      client.query({ ...insert, values: [JSON.stringify(jobs)] })
    return { enqueue: (job) => enqueueBulk([job]), enqueueBulk }
  },

  async startWorker({ port, database }, handle) {
    void work(await connect(postgresUrl(port, database)), handle)
  },
}
