import { postgresStore } from '@nodosum/store'
import { contract, createNode, generateSecret, job } from 'nodosum'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { emptyDatabases } from './databases.ts'

const newDatabase = emptyDatabases()
const eventually = { timeout: patienceMs }
const mail = contract('mail', { send: job({ payload: z.string(), redeliveryMinMs: 20 }) })

it('beside an old snapshot, late commits, retries, lost jobs and priorities all start', async () => {
  const pool = new pg.Pool(await newDatabase()).on('error', () => undefined)
  onTestFinished(() => pool.end())
  const begin = async () => {
    const client = await pool.connect()
    onTestFinished(() => client.release(true))
    await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1')
    return client
  }
  const runs: string[] = []
  const failure = Promise.withResolvers<void>()
  const send = async (name: string) => {
    if (runs.push(name) === 1) await failure.promise
  }
  const secret = generateSecret()
  const start = async (isWorker: boolean) => {
    const cursor = { position: 0 }
    // The server seems to need 60 ms for the dead rows, so claims use the hints, and sweeps are seconds apart.
    const query = async (text: string, values: unknown[]) => {
      const { rows } = await pool.query(text, values)
      cursor.position = Number(rows[0]?.newest ?? cursor.position)
      return rows.map((row) => ('walk_ms' in row ? { ...row, walk_ms: 60 } : row))
    }
    const node = await createNode({
      ...{ cluster: 'shop', secret, store: postgresStore({ query }), logLevel: 'silent' },
      listen: { host: '127.0.0.1', port: 0 },
      applications: isWorker ? [mail.implement({ send })] : [],
      layers: { messaging: { handlerConcurrencyMax: 1 } },
    })
    onTestFinished(() => node.close())
    return { node, cursor }
  }
  const [{ node }, { cursor }] = [await start(false), await start(true)]
  await begin()

  await node.enqueue(mail.send, 'retried')
  await expect.poll(() => [runs, cursor.position], eventually).toEqual([['retried'], 1])
  const transaction = await begin()
  await node.enqueue(mail.send, 'late', { transaction })
  const delayed = await node.enqueue(mail.send, 'delayed', { delayMs: 3_600_000 })
  const lost = await node.enqueue(mail.send, 'lost', { delayMs: 3_600_000 })
  await node.enqueue(mail.send, 'old', { priority: 1 })
  await pool.query("SELECT setval(pg_get_serial_sequence('nodosum.messages', 'position'), 50000)")
  await expect.poll(() => cursor.position, eventually).toBe(50_000)
  await node.enqueue(mail.send, 'new', { priority: 1 })
  await node.enqueue(mail.send, 'urgent', { priority: 2 })

  failure.reject(new Error('busy'))
  await expect.poll(() => runs.slice(1), eventually).toEqual(['urgent', 'old', 'new', 'retried'])
  await transaction.query('COMMIT')
  await expect.poll(() => runs, eventually).toContain('late')
  await node.jobs.reschedule(delayed.id, new Date())
  await expect.poll(() => runs, eventually).toContain('delayed')
  // As if a worker had claimed the job and died.
  await pool.query(
    `UPDATE nodosum.messages SET running = true, attempts = 1, run_at_ms = 1,
      due_ms = extract(epoch FROM clock_timestamp()) * 1000 + 500 WHERE id = $1`,
    [lost.id],
  )
  await expect.poll(() => runs.slice(5), eventually).toEqual(['late', 'delayed', 'lost'])
})
