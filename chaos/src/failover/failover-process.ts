/**
 * The README's production set-up, with jobs, a lock, a singleton and a schedule:
 * `failover-process.ts <directory of the journals>`. Its handlers do not use the database, so any stall is Nodosum's.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { postgresStore } from '@nodosum/store'
import { contract, createNode, isNodosumError, message } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import { answerParent } from '../child.ts'
import { nowMs, openJournal, sampleHolding } from '../diskless/journal.ts'
import { type Entry, tickMs } from './failover-audit.ts'

export interface FailoverOrder {
  /** Stops starting sends and lock requests. Handlers keep running. */
  readonly order: 'stop'
}

const stepMs = 250
const sampleIntervalMs = 50
const { pid } = process
const append = openJournal<Entry>(String(process.argv[2]))
const record = (entry: Omit<Entry, 'pid' | 'atMs'>): void =>
  append({ pid, atMs: nowMs(), ...entry })

// The second queue has only this worker, so that a healthy process cannot hide a stalled one.
const queues = ['shop', `shop-${pid}`].map((name) =>
  contract(name, {
    ship: message({
      payload: z.object({ id: z.string(), sentMs: z.number() }),
      guarantee: 'at-least-once',
    }),
  }),
)
const applications = queues.map((queue) => queue.implement({ ship: (ran) => record({ ran }) }))

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
const node = await createNode(
  { cluster: 'shop', store: postgresStore(pool), applications },
  { env: process.env },
)
let isStopped = false

function recordUnlessTemporary(error: unknown): void {
  if (isNodosumError(error) && error.class !== 'permanent') return
  record({ unexpectedError: String(error) })
}

async function send(queue: (typeof queues)[number]): Promise<void> {
  const id = randomUUID()
  await node.send(queue.ship, { id, sentMs: nowMs() })
  record({ acknowledged: id })
}

async function holdLock(): Promise<void> {
  await using lease = await node.lock('invoices')
  void sampleHolding(lease.name, lease, sampleIntervalMs, record)
  await sleep(stepMs)
}

async function repeat(work: () => unknown): Promise<void> {
  while (!isStopped) {
    await work()
    await sleep(stepMs)
  }
}

node.singleton('leader', (turn) => sampleHolding('leader', turn, sampleIntervalMs, record))
node.schedule('tick', { everyMs: tickMs, missed: 'all' }, ({ plannedAt }) => {
  record({ tick: { plannedAt: plannedAt.getTime(), lateMs: Date.now() - plannedAt.getTime() } })
})
void repeat(() => holdLock().catch(recordUnlessTemporary))
// Like the requests of a web server, sends do not wait for earlier ones.
void repeat(() => queues.map((queue) => send(queue).catch(recordUnlessTemporary)))

answerParent(async (_: FailoverOrder) => {
  isStopped = true
})
