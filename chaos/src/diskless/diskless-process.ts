/**
 * A node without a disk that has only `DATABASE_URL` and `NODOSUM_SECRET`, and uses requests, jobs, a lock, a
 * singleton, a register and a schedule: `diskless-process.ts <settings as JSON>`.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { postgresStore } from '@nodosum/store'
import { anyNode, contract, createNode, isNodosumError, message, request } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import { answerParent } from '../child.ts'
import { type Entry, tickMs } from './diskless-audit.ts'
import { nowMs, openJournal, sampleHolding } from './journal.ts'

export interface DisklessSettings {
  /** Whether its secret differs from the cluster's. */
  readonly isForeign: boolean
  readonly directory: string
  readonly leaseMs: number
}

export type Breakpoint = 'before check' | 'after check' | 'before effect' | 'after effect'

export type DisklessOrder =
  /** Replies when the lock holder or tick handler has reached the breakpoint, where it waits for `continue`. */
  | { readonly order: 'break'; readonly at: Breakpoint }
  | { readonly order: 'continue' | 'close' | 'members' | 'stop' }

const settings = JSON.parse(process.argv[2] ?? '{}') as DisklessSettings
const { isForeign, directory, leaseMs } = settings
const stepMs = 20
const record = openJournal<Entry>(directory)
const callIntervalMs = 200
const outageCodes = /^ERR_NODOSUM_(NO_QUORUM|QUORUM_UNKNOWN|LOCK_LOST|STORE_FAILED|CANCELLED)$/
const ignore = (): void => undefined

const shop = contract('shop', {
  echo: request({ input: z.string(), output: z.string(), idempotent: true }),
  ship: message({ payload: z.string(), guarantee: 'at-least-once' }),
})
const handlers = shop.implement({
  echo: (text) => text,
  ship: async (id, context) => {
    if (isForeign) record({ unexpectedError: 'a process with another secret ran a job' })
    await inTransaction(async (client) => {
      if (await context.firstTime(client)) await client.query('INSERT INTO jobs VALUES ($1)', [id])
    })
  },
})

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 6 })
pool.on('connect', (client) => client.on('error', ignore))
const startedMs = nowMs()
const node = await createNode(
  {
    cluster: 'shop',
    logLevel: 'error',
    store: postgresStore(pool),
    applications: [handlers],
    layers: { quorum: { leaseMs } },
  },
  { env: process.env },
).catch((error: unknown) => {
  if (!isForeign) throw error
  return new Promise<never>(() => answerParent(async () => undefined, String(error)))
})
record({ joinMs: Math.round(nowMs() - startedMs) })
const register = node.register<string>('settings')
const closing = new AbortController()
let breakpoint: { readonly at: Breakpoint; onReached(): void } | null = null
let resume = ignore

function recordUnlessOutage(error: unknown): void {
  if (isNodosumError(error) && outageCodes.test(error.code)) return
  record({ unexpectedError: String(error) })
}

async function reach(at: Breakpoint): Promise<void> {
  if (breakpoint?.at !== at) return
  breakpoint.onReached()
  await new Promise<void>((resolve) => {
    resume = resolve
  })
}

async function inTransaction(work: (client: pg.PoolClient) => Promise<void>): Promise<void> {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    await work(client)
    await client.query('COMMIT')
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
}

/** Ignores the lease's signal, so that only `check` keeps a former holder from writing. */
async function writeUnderLock(): Promise<void> {
  await using lease = await node.lock('invoices', { signal: closing.signal })
  void sampleHolding(lease.name, lease, stepMs / 2, record)
  await reach('before check')
  await inTransaction(async (client) => {
    await lease.check(client)
    await reach('after check')
    await sleep(stepMs)
    await client.query('INSERT INTO writes VALUES ($1, $2)', [lease.name, lease.token])
  }).catch((error) => {
    // The other errors are those of pg while the database restarts.
    if (isNodosumError(error)) throw error
  })
}

async function updateRegister(): Promise<void> {
  const readMs = nowMs()
  const { version: expected, value = null } = await register.get()
  const read = { startMs: readMs, endMs: nowMs(), wrote: null, version: expected, value }
  record({ registerCall: { ...read, outcome: 'done' } })
  await sleep(Math.random() * stepMs)
  const call = { startMs: nowMs(), wrote: randomUUID(), expected }
  try {
    const { isSet, version, value = null } = await register.compareAndSet(expected, call.wrote)
    const result = { version, value, changedTo: isSet ? version : null }
    record({
      registerCall: { ...call, ...result, endMs: nowMs(), outcome: isSet ? 'done' : 'not' },
    })
  } catch (error) {
    const outcome = isNodosumError(error, 'ERR_NODOSUM_NO_QUORUM') ? 'not' : 'unknown'
    record({ registerCall: { ...call, endMs: nowMs(), outcome } })
    throw error
  }
}

async function callAndEnqueue(): Promise<void> {
  const id = randomUUID()
  const reply = await node
    .request(shop.echo, id, { to: anyNode(), timeoutMs: 60_000 })
    .catch(String)
  record(reply === id ? { request: id } : { unexpectedError: `request: ${reply}` })
  await node.send(shop.ship, id, { to: anyNode() })
  record({ job: id })
}

async function repeat(work: () => Promise<void>, intervalMs = stepMs): Promise<void> {
  while (!closing.signal.aborted) {
    await work().catch(recordUnlessOutage)
    await sleep(intervalMs)
  }
}

node.singleton('leader', (turn) => sampleHolding('leader', turn, stepMs / 2, record))
node.schedule('tick', { everyMs: tickMs, missed: 'all' }, async ({ plannedAt, firstTime }) => {
  record({ tickStart: plannedAt.getTime() })
  await reach('before effect')
  await inTransaction(async (client) => {
    if (!(await firstTime(client))) return
    await client.query('INSERT INTO ticks VALUES ($1)', [plannedAt.getTime()])
  })
  await reach('after effect')
})
const calling = repeat(callAndEnqueue, callIntervalMs)
const working = Promise.all([repeat(writeUnderLock), repeat(updateRegister)])

answerParent(async (command: DisklessOrder) => {
  switch (command.order) {
    case 'break':
      return await new Promise<void>((onReached) => {
        breakpoint = { at: command.at, onReached }
      })
    case 'continue':
      breakpoint = null
      return resume()
    case 'members':
      return node.members().flatMap(({ nodeId, state }) => (state === 'alive' ? nodeId : []))
    case 'stop':
      closing.abort()
      return await calling
    case 'close':
      closing.abort()
      await calling
      await Promise.all([node.drain(), working])
      await node.close()
      return await pool.end()
  }
}, node.id)
