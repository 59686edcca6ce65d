/** What the compared products share when a queue's `enqueue` emits an event. */
import pg from 'pg'
import { type Job, type Producer, postgresUrl, type QueueSettings } from './job-queue.ts'

export const eventCallers = 16
export const eventSubscribers = 3

export function subscriberNames(count: number = eventSubscribers): string[] {
  return Array.from({ length: count }, (_, at) => `subscriber-${at}`)
}

/** An event reserves one id for each subscriber, so that one's duplicate cannot hide another's loss. */
export function jobOfSubscriber(at: number, { id, text }: Job): Job {
  return { id: id + at, text }
}

/** Runs each emit in a transaction of its own. Every caller has a connection. */
export function inTransactions(
  { port, database }: QueueSettings,
  emit: (event: Job, client: pg.PoolClient) => Promise<unknown>,
): Producer {
  const connectionString = postgresUrl(port, database)
  const pool = new pg.Pool({ connectionString, max: eventCallers, idleTimeoutMillis: 0 })
  return {
    // An error ends the case, so nothing is rolled back.
    async enqueue(event) {
      const client = await pool.connect()
      await client.query('BEGIN')
      await emit(event, client)
      await client.query('COMMIT')
      client.release()
    },
  }
}
