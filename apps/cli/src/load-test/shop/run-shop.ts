/** `nodosum load-test --postgres`: runs the shop on this machine, in a schema that exists only meanwhile. */
import { randomBytes } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import { generateSecret } from 'nodosum'
import { createPostgresTables } from 'nodosum/postgres'
import type pg from 'pg'
import { loadTestSchemaPrefix } from '../../connection/database.ts'
import { openPool } from '../../connection/database-pool.ts'
import { clusterSettings } from '../../connection/settings.ts'
import { Failure } from '../../failure.ts'
import { milliseconds } from '../../format.ts'
import { printNotice, show } from '../../output.ts'
import { Ledger } from './ledger.ts'
import { OrderTally, sendOrders } from './orders.ts'
import { renderResult, resultOf, type ShopResult } from './result.ts'
import { ShopProcess } from './shop-process.ts'
import type { WorkerSettings } from './worker.ts'

export interface ShopFlags {
  readonly processes: number
  readonly rate: number
  readonly duration: number
  readonly hubs?: boolean
  readonly json?: boolean
}

type Worker = ShopProcess<WorkerSettings>

const progressMs = 10_000

/** After an interruption, the open orders and their jobs get this long. */
const graceMs = 5_000

/** The deadline of the statement that removes the schema. */
const dropTimeoutMs = 30_000

/** Resolves to whether the test has passed. */
export async function runShop(flags: ShopFlags): Promise<boolean> {
  const given = clusterSettings({}, process.env).postgres
  if (given === undefined)
    throw new Failure('config', '--postgres needs a database. Set DATABASE_URL or PGHOST')
  const { pool, name } = await openPool(given)
  // The workers need not find out again whether the server wants TLS.
  const sslMode = given.sslMode ?? (pool.options.ssl ? 'verify-full' : 'disable')
  const schema = loadTestSchemaPrefix + randomBytes(6).toString('hex')
  const settings = {
    database: { ...given, sslMode },
    schema,
    secret: generateSecret(),
    hubs: flags.hubs === true,
  }
  const signal = interruption()
  const workers: Worker[] = []
  let isRemoved = false
  let result: ShopResult
  try {
    // Without IF NOT EXISTS, so that the schema to remove can only be this run's own.
    await pool.query(`CREATE SCHEMA ${schema}`)
    try {
      printNotice(`Created the schema ${schema} in the database "${name}".`)
      result = await unlessStuck(run(pool, settings, workers, flags, signal), signal)
    } finally {
      // A drain would only tidy up tables that are about to go.
      await Promise.all(workers.map((worker) => worker.stop('SIGKILL')))
      isRemoved = await dropSchema(pool, schema)
    }
  } catch (error) {
    if (error instanceof Failure) throw error
    const { code, message } = error as NodeJS.ErrnoException
    const remedy = code === '42501' ? '. The role must be allowed to create a schema' : ''
    throw new Failure('failed', `The load test broke off: ${message}${remedy}`, { cause: error })
  } finally {
    // A statement that hangs must not keep the command from ending.
    void pool.end()
  }
  show(flags, result, renderResult)
  return result.passed && isRemoved
}

/** No signal ends this process, not even a second one, because that would leave the schema behind. */
function interruption(): AbortSignal {
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort())
  // The terminal or the pipe has gone.
  process.stderr.on('error', () => stop.abort())
  return stop.signal
}

function unlessStuck<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => void setTimeout(reject, graceMs, interrupted()).unref()
    if (signal.aborted) giveUp()
    else signal.addEventListener('abort', giveUp)
    work.then(resolve, reject)
  })
}

function interrupted(): Failure {
  return new Failure('failed', 'The load test was interrupted')
}

async function run(
  pool: pg.Pool,
  settings: WorkerSettings,
  workers: Worker[],
  { processes, rate, duration }: ShopFlags,
  signal: AbortSignal,
): Promise<ShopResult> {
  const ledger = new Ledger(pool, settings.schema)
  await ledger.createTables()
  // A worker's migration could outlive the worker, and create the schema again.
  await createPostgresTables(pool, { schema: settings.schema })
  await startWorkers(workers, processes, settings, signal)
  printNotice(`All ${processes} processes have joined.`)

  const [tally, startMs] = [new OrderTally(), performance.now()]
  const progress = setInterval(() => {
    const seconds = Math.round((performance.now() - startMs) / 1_000)
    const p99 = milliseconds(tally.quantileMs('order', 0.99)) || 'unknown'
    printNotice(`${seconds} s: ${tally.orders} orders, ${tally.failed} failed, p99 ${p99}`)
  }, progressMs).unref()
  await sendOrders(workers, { perSecond: rate, ms: duration }, tally, signal)
  clearInterval(progress)
  const durationMs = Math.round(performance.now() - startMs)
  const balance = await ledger.settle()
  const exited = workers.filter(({ isRunning }) => !isRunning).length
  return resultOf(tally, { processes, durationMs, ...balance }, [
    ...(signal.aborted ? ['the test was interrupted'] : []),
    ...(exited > 0 ? [`processes that exited: ${exited}`] : []),
  ])
}

/** Starts one per core at a time, and none after a failure or an interruption. */
async function startWorkers(
  workers: Worker[],
  processes: number,
  settings: WorkerSettings,
  signal: AbortSignal,
): Promise<void> {
  const script = fileURLToPath(import.meta.resolve('#load-test-shop'))
  while (workers.length < processes) {
    if (signal.aborted) throw interrupted()
    // The first forms the cluster alone.
    const length =
      workers.length === 0 ? 1 : Math.min(availableParallelism(), processes - workers.length)
    const started = Array.from({ length }, (): Worker => new ShopProcess(script))
    workers.push(...started)
    await Promise.all(started.map((worker) => worker.open(settings))).catch((error: Error) => {
      if (signal.aborted) throw interrupted()
      throw new Failure('failed', `A process of the load test could not start: ${error.message}`)
    })
  }
  await Promise.all(workers.map((worker) => worker.meet(processes)))
}

/** Resolves to whether the schema is gone, and otherwise tells the user how to remove it. */
async function dropSchema(pool: pg.Pool, schema: string): Promise<boolean> {
  const statement = {
    text: `DROP SCHEMA IF EXISTS ${schema} CASCADE`,
    query_timeout: dropTimeoutMs,
  }
  try {
    // It can deadlock with the last statement of a worker, or find its connection broken.
    await pool.query(statement).catch(() => pool.query(statement))
    printNotice(`Removed the schema ${schema}.`)
    return true
  } catch (error) {
    printNotice(`Could not remove the schema: ${(error as Error).message}. Run: ${statement.text}`)
    return false
  }
}
