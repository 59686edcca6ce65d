/**
 * A node that places orders in PostgreSQL transactions, or charges each order once, until it is killed:
 * `transactions-process.ts <settings as JSON>`.
 */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { postgresStore } from '@nodosum/store'
import { createNode, type MessageContext } from 'nodosum'
import pg from 'pg'
import { answerParent } from '../child.ts'
import { memberOptions } from '../member-options.ts'
import { type ProcessOrder, type ProcessSettings, pause } from './killed-processes.ts'

const settings = JSON.parse(process.argv[2] ?? '{}') as ProcessSettings
const { nodeId, directory, role, expect } = settings
const journal = join(directory, `${nodeId}.journal`)
const pool = new pg.Pool({ ...settings.database, max: 10 })
const sendersAtOnce = 2
/** Pause between the orders of one loop, for a steady load. */
const betweenMs = 10

/** Synchronous, so that the entry survives a kill. Timestamps are comparable across processes. */
const write = (what: string, id: string, atMs = performance.timeOrigin + performance.now()): void =>
  appendFileSync(journal, `${what} ${id} ${atMs}\n`)

const node = await createNode({
  ...memberOptions(settings, directory),
  store: postgresStore(pool),
  join: { expect, timeoutMs: 60_000 },
})
const payments = node.application('payments')
let isSending = role === 'sender'
let count = 0

async function inTransaction(work: (client: pg.PoolClient) => Promise<void>): Promise<void> {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    await work(client)
    await client.query('COMMIT')
  } catch (error) {
    await client.query('ROLLBACK')
    throw error
  } finally {
    client.release()
  }
}

async function pay(id: unknown, context: MessageContext): Promise<void> {
  write('started', String(id))
  await inTransaction(async (client) => {
    if (!(await context.firstTime(client))) return
    await client.query('INSERT INTO payments VALUES ($1)', [id])
  })
}
if (role === 'receiver') payments.onMessage(pay)

async function placeOrders(): Promise<void> {
  while (isSending) {
    count += 1
    const id = `${nodeId}.${process.pid}.${count}`
    const to = { kind: 'any', key: null } as const
    await inTransaction(async (transaction) => {
      await transaction.query('INSERT INTO orders VALUES ($1)', [id])
      await payments.send(to, id, { transaction, deliveriesMax: 100 })
      write('commits', id)
    })
    await pause(betweenMs)
  }
}
const placing = Promise.all(Array.from({ length: sendersAtOnce }, placeOrders))

const does: Readonly<Record<ProcessOrder['order'], () => Promise<unknown>>> = {
  rest: async () => {
    isSending = false
    await placing
  },
  close: async () => {
    await node.close()
    await pool.end()
  },
}
answerParent(({ order }: ProcessOrder) => does[order]())
