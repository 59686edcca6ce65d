/** What the compared products share when a queue's `enqueue` emits an event. */
import pg from 'pg'
import { type Job, type Producer, postgresUrl, type QueueSettings } from './job-queue.ts'

export const eventCallers = 16
export const eventSubscribers = 3

export function subscriberNames(count: number = eventSubscribers): string[] {
  return Array.from({ length: count }, (_, at) => `subscriber-${at}`)
}

/** An event reserves one id for each subscriber, so that one's duplicate cannot hide another's loss. */
export function jobOfSubscriber(at: number, job: Job): Job {
  return { ...job, id: job.id + at }
}

/** Runs each call in a transaction of its own. Every caller has a connection. */
export function inTransactions(
  { port, database, writesRow }: QueueSettings,
  emit: (event: Job, client: pg.PoolClient) => Promise<unknown>,
): Producer {
  const connectionString = postgresUrl(port, database)
  const pool = new pg.Pool({ connectionString, max: eventCallers, idleTimeoutMillis: 0 })
  const created =
    writesRow && pool.query('CREATE TABLE orders (id bigserial PRIMARY KEY, note text)')
  return {
    // An error ends the case, so nothing is rolled back.
    async enqueue(event) {
      await created
      const client = await pool.connect()
      await client.query('BEGIN')
      if (writesRow) await client.query('INSERT INTO orders (note) VALUES ($1)', ['tea'])
      await emit(event, client)
      await client.query('COMMIT')
      client.release()
    },
  }
}
