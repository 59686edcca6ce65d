import { generateSecret } from 'nodosum'
import type pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import {
  onePostgres,
  type PostgresServer,
} from '../../../tools/test-support/src/postgres-server.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { eventually, Instance, longTimeouts } from './instance.ts'
import { Shoppers } from './shoppers.ts'

const postgres = onePostgres()

it('all seven features stay correct through a kill, a rolling restart, scaling and a database restart', async () => {
  requireAbilities('signals')
  const server = await postgres()
  const { pool } = server
  const env = {
    DATABASE_URL: server.url(),
    NODOSUM_SECRET: generateSecret(),
    REPORT_CRON: '*/3 * * * * *',
    ...longTimeouts,
  }
  const started = await Promise.all([1, 2, 3].map(() => Instance.start(env)))
  const shoppers = new Shoppers()
  for (const instance of started) shoppers.instances.add(instance)

  async function addInstance(): Promise<Instance> {
    const instance = await shoppers.during(() => Instance.start(env))
    started.push(instance)
    shoppers.instances.add(instance)
    await shoppers.checkPrices()
    await shoppers.checkCarts()
    return instance
  }
  async function removeInstance(instance: Instance): Promise<void> {
    await instance.openTab('bob', 'leaving')
    shoppers.instances.delete(instance)
    await shoppers.during(() => instance.stop('SIGTERM'))
    await shoppers.expectEverywhere('/rooms/leaving/users', [])
    await shoppers.checkPrices()
    await shoppers.checkCarts()
  }

  await shoppers.during(() => shoppers.reportTimes())
  await shoppers.guess('fresh', { times: 15, allowed: 5 })
  await shoppers.checkReceipts()
  await shoppers.checkPrices()

  await killWorker(shoppers, pool)
  await shoppers.guess('killed', { times: 6, allowed: 5 })
  await addInstance()

  await shoppers.guess('rolling', { times: 1, allowed: 1 })
  for (const instance of Array.from(shoppers.instances)) {
    await removeInstance(instance)
    await addInstance()
    await shoppers.guess('rolling', { times: 1, allowed: 1 })
  }
  await shoppers.guess('rolling', { times: 3, allowed: 1 })

  // Removing the newest instance returns its keys to their former owners.
  await shoppers.guess('scaling', { times: 2, allowed: 2 })
  const fourth = await addInstance()
  await shoppers.during(() => shoppers.guess('scaling', { times: 2, allowed: 2 }))
  await removeInstance(fourth)
  await shoppers.guess('scaling', { times: 3, allowed: 1 })

  await shoppers.checkReceipts()
  await shoppers.checkConfirmations(() => started.map(({ output }) => output).join('\n'))
  await expectEveryReport(shoppers)
  // The table hides repeated ticks, so count them in the logs. Only the kill may repeat one.
  const runs = started.flatMap(({ output }) => output.match(/Wrote the report for \S+/g) ?? [])
  expect(runs.length).toBeGreaterThan(0)
  expect(runs.length - new Set(runs).size).toBeLessThanOrEqual(1)

  await restartDatabase(shoppers, server, env)
  await shoppers.during(() => expectEveryReport(shoppers))
  await shoppers.checkReceipts()
  await shoppers.checkPrices()
  await shoppers.checkCarts()
}, 600_000)

async function expectEveryReport(shoppers: Shoppers): Promise<void> {
  const times = await shoppers.reportTimes()
  expect(times).toEqual(times.map((_, index) => (times[0] as number) + index * 3_000))
}

/** Crashes the database while a job is running, and starts another instance before it is back. */
async function restartDatabase(
  shoppers: Shoppers,
  server: PostgresServer,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  await blockJob(shoppers, server.pool)
  const restart = await server.crash()
  const late = await Instance.launch({ ...env, NODOSUM_JOIN__TIMEOUT_MS: '120000' })
  // Its log names the socket that it cannot connect to.
  await late.prints(server.directory)
  await restart()
  await late.ready()
  shoppers.instances.add(late)
  await shoppers.checkReceipts()
}

/** Places an order, and resolves when its job is waiting for a table that `blocker` has locked. */
async function blockJob(shoppers: Shoppers, pool: pg.Pool) {
  const blocker = await pool.connect()
  onTestFinished(() => blocker.release(true))
  // The restart of the database breaks this connection.
  blocker.on('error', () => undefined)
  await blocker.query('BEGIN; LOCK receipts IN SHARE MODE')
  await shoppers.order()
  const job = await eventually(async () => {
    const { rows } = await pool.query(`SELECT pid, application_name AS url FROM pg_stat_activity
      WHERE wait_event_type = 'Lock' AND query LIKE 'INSERT INTO receipts%'`)
    expect(rows).toHaveLength(1)
    return rows[0]
  })
  return { blocker, job }
}

/** Kills an instance that is running a job, has users online, and has not yet published a new price. */
async function killWorker(shoppers: Shoppers, pool: pg.Pool): Promise<void> {
  const { blocker, job } = await blockJob(shoppers, pool)
  const victim = [...shoppers.instances].find(({ url }) => url === job.url) as Instance
  await victim.openTab('one-tab', 'lobby')
  for (const instance of shoppers.instances) await instance.openTab('three-tabs', 'lobby')
  await shoppers.expectEverywhere('/rooms/lobby/users', ['one-tab', 'three-tabs'])
  const cached = await victim.call('GET', '/prices/tea')
  await pool.query('UPDATE prices SET cents = 99999')
  await shoppers.expectEverywhere('/prices/tea', cached)

  shoppers.instances.delete(victim)
  await victim.stop('SIGKILL')
  // PostgreSQL would otherwise finish the dead worker's statement.
  await pool.query('SELECT pg_terminate_backend($1, 60000)', [job.pid])
  await blocker.query('COMMIT')

  await shoppers.expectEverywhere('/rooms/lobby/users', ['three-tabs'])
  await shoppers.expectEverywhere('/prices/tea', { cents: 99_999 })
  await shoppers.checkCarts()
}
