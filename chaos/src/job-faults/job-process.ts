/** A worker of the workspace or of a release, which journals its runs: `job-process.ts <settings as JSON>`. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { postgresStore } from '@nodosum/store'
import { contract, createNode, type EnqueueOptions, event, type JobContext, job } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import { answerParent } from '../child.ts'
import { dispatch, type OrderOf } from '../orders.ts'
import { SharedJournal } from '../shared-journal.ts'
import {
  type Ending,
  type Fact,
  jobOf,
  type Method,
  markerOf,
  methodLimit,
  type Subscriber,
  subscribers,
  Task,
} from './records.ts'

export interface JobSettings {
  readonly nodeId: string
  readonly secret: string
  readonly directory: string
  readonly database: pg.PoolConfig
  /** The subscribers that this process runs. */
  readonly runs: readonly Subscriber[]
}

export type JobOrder = OrderOf<typeof orders>

const { nodeId, secret, directory, database, runs } = JSON.parse(
  process.argv[2] ?? '{}',
) as JobSettings
const hourMs = 3_600_000
const journal = new SharedJournal<Fact>(join(directory, 'journal'))
const pool = new pg.Pool({ ...database, application_name: nodeId })
pool.on('error', () => undefined)
pool.on('connect', (client) => client.on('error', () => undefined))

const retries = { attempts: 100, redeliveryMinMs: 20, redeliveryMaxMs: 300 }
const terms = { payload: Task, ...retries }
const limited = { ...terms, groupConcurrencyMax: methodLimit }
const imports = contract('imports', { page: job(limited), image: job(limited) })
const payments = contract('payments', { payment: job(terms) })
const mails = contract('mails', { mail: job(terms) })
const methods = {
  page: imports.page,
  image: imports.image,
  payment: payments.payment,
  mail: mails.mail,
}

const albums = contract('albums', { album: job({ payload: z.array(Task), ...retries }) })

const placed = event('orders.placed', { payload: Task })
const contractOf = (subscriber: Subscriber) =>
  contract(subscriber, { handle: job({ on: placed, ...retries }) })

interface Context {
  readonly attempt: number
  readonly postpone: (delayMs: number) => never
}

/** @param work resolves with the delay of a postponement, or with null if the job is done */
function journaled(work: (task: Task) => Promise<number | null>) {
  return async (task: Task, { attempt, postpone }: Context): Promise<void> => {
    const { name } = task
    journal.append(nodeId, { event: 'started', task, attempt })
    const delayMs = await work(task).catch((error: unknown) => {
      journal.append(nodeId, { event: 'ended', name, outcome: 'failed' })
      throw error
    })
    const outcome = delayMs === null ? 'done' : 'postponed'
    journal.append(nodeId, { event: 'ended', name, outcome })
    if (delayMs !== null) postpone(delayMs)
  }
}

async function work({ name, firstRun, runMs = 0 }: Task): Promise<number | null> {
  const marker = markerOf(directory, name)
  const plan = firstRun !== undefined && !existsSync(marker) ? firstRun : null
  if (plan !== null) writeFileSync(marker, '')
  await sleep(plan === 'hangs' ? hourMs : runMs)
  if (plan === 'fails') throw new Error('planned failure')
  return plan === 'postpones' ? 30 : null
}

const run = journaled(work)
const postponedHere = new Set<string>()
/** `firstRun` applies to the run that finds the webhook, unless this process has also postponed the job. */
const awaitWebhook = journaled(async (task) => {
  const { rowCount } = await pool.query('SELECT FROM webhooks WHERE name = $1', [task.name])
  if (rowCount === 0) postponedHere.add(task.name)
  await work(postponedHere.has(task.name) ? { ...task, firstRun: undefined } : task)
  return rowCount === 0 ? hourMs : null
})

/** The first task is the parent's own, which it runs after its children. */
async function album([own, ...pages]: Task[], context: JobContext<never>): Promise<void> {
  await context.children('pages', mails.mail, () => pages)
  await run(own as Task, context)
}

const slots = { handlerConcurrencyMax: 8 }
const node = await createNode({
  cluster: 'shop',
  nodeId,
  secret,
  listen: { host: '127.0.0.1', port: 0 },
  logLevel: 'silent',
  store: postgresStore(pool, { jobLeaseMs: 5_000 }),
  layers: { messaging: { drainNoticeMs: 50 } },
  subscribers: subscribers.map(contractOf),
  applications: [
    imports.implement({ page: run, image: run }, slots),
    payments.implement({ payment: awaitWebhook }, slots),
    mails.implement({ mail: run }, slots),
    // A worker of the last release runs children, but no parent.
    ...('keepMs' in placed ? [albums.implement({ album })] : []),
    ...runs.map((name) =>
      contractOf(name).implement({ handle: (task, context) => run(jobOf(task, name), context) }),
    ),
  ],
})

const recordWebhook = 'INSERT INTO webhooks VALUES ($1) ON CONFLICT DO NOTHING'

async function wakeInTransaction(name: string, id: string): Promise<boolean> {
  const transaction = await pool.connect()
  let hasFailed = true
  try {
    await transaction.query('BEGIN')
    await transaction.query(recordWebhook, [name])
    const answer = await node.jobs.runNow(payments.payment, id, { transaction })
    // The attempt may postpone its job while the transaction is still open.
    await transaction.query('SELECT pg_sleep(0.02)')
    await transaction.query('COMMIT')
    hasFailed = false
    return answer
  } finally {
    transaction.release(hasFailed)
  }
}

async function wake(name: string, id: string): Promise<boolean> {
  await pool.query(recordWebhook, [name])
  return await node.jobs.runNow(payments.payment, id)
}

async function emit(task: Task, ending: Ending): Promise<unknown> {
  const options = { orderingKey: task.orderingKey, ...(task.hasId && { id: task.name }) }
  if (ending === 'no transaction') return await node.emit(placed, task, options)
  const transaction = await pool.connect()
  try {
    await transaction.query('BEGIN')
    await node.emit(placed, task, { ...options, transaction })
    if (ending === 'stays open') return null
    await transaction.query(ending)
  } catch (error) {
    transaction.release(true)
    throw error
  }
  return transaction.release()
}

const orders = {
  async enqueue(call: { method: Method; task: Task; options?: EnqueueOptions }): Promise<string> {
    const { method, task, options } = call
    const { group, limit, orderingKey } = task
    const override = limit !== undefined && { groupConcurrencyMax: limit }
    const all = { group, orderingKey, ...override, ...options }
    const { id } = await node.enqueue(methods[method], task, all)
    journal.append(nodeId, { event: 'accepted', method, task })
    return id
  },
  async album({ tasks }: { tasks: Task[] }): Promise<void> {
    await node.enqueue(albums.album, tasks)
    for (const task of tasks) journal.append(nodeId, { event: 'accepted', method: 'mail', task })
  },
  async emit({ task, ending }: { task: Task; ending: Ending }): Promise<void> {
    await emit(task, ending)
    if (ending === 'ROLLBACK' || ending === 'stays open') return
    for (const method of subscribers)
      journal.append(nodeId, { event: 'accepted', method, task: jobOf(task, method) })
  },
  async webhook(call: { name: string; id: string; inTransaction: boolean }): Promise<void> {
    const { name, id, inTransaction } = call
    const answer = await (inTransaction ? wakeInTransaction : wake)(name, id)
    journal.append(nodeId, { event: 'woken', name, answer, inTransaction })
  },
  async stop(): Promise<void> {
    await node.drain()
    await node.close()
  },
}
answerParent(dispatch(orders))
