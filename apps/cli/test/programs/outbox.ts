/** A production program that rolls one job back and commits another. The handler records each in a table. */

import { postgresStore } from '@nodosum/store'
import { closeOnSignals, contract, createNode, job } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
await pool.query('CREATE TABLE IF NOT EXISTS notes (note text)')

async function inTransaction(
  end: string,
  work: (client: pg.PoolClient) => Promise<unknown>,
): Promise<void> {
  const client = await pool.connect()
  await client.query('BEGIN')
  await work(client)
  await client.query(end)
  client.release()
}

const notes = contract('notes', { add: job({ payload: z.string() }) })
const worker = notes.implement({
  add: (note, { firstTime }) =>
    inTransaction('COMMIT', async (client) => {
      if (await firstTime(client)) await client.query('INSERT INTO notes VALUES ($1)', [note])
    }),
})
const node = await createNode(
  { cluster: 'notes', store: postgresStore(pool), applications: [worker] },
  { env: process.env },
)
closeOnSignals(node)
for (const end of ['ROLLBACK', 'COMMIT'])
  await inTransaction(end, (transaction) =>
    node.enqueue(notes.add, `${end} ${node.id}`, { transaction }),
  )
