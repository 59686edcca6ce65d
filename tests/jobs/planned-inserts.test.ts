// @module-tag ci
/** The functions of migration 15. transaction-suite.ts runs every call and library through them. */
import { contract, createJobClient, event, type JobClient, job } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import type pg from 'pg'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { coded, inTransaction } from './report-cluster.ts'

const server = onePostgres()
const placed = event('placed', { payload: z.null() })
const mail = contract('mail', { send: job({ payload: z.null() }), thank: job({ on: placed }) })
let serial = 0

type Call = (client: JobClient, transaction: pg.PoolClient) => Promise<unknown>
const calls: Record<string, Call> = {
  enqueue: (client, transaction) => client.enqueue(mail.send, null, { transaction }),
  'enqueue with an id': (client, transaction) =>
    client.enqueue(mail.send, null, { transaction, id: `${serial++}` }),
  emit: (client, transaction) => client.emit(placed, null, { transaction }),
  'emit with an id': (client, transaction) =>
    client.emit(placed, null, { transaction, id: `${serial++}` }),
}

/** The pool has one connection, whose plans the server reports. */
async function setUp(change = '') {
  const name = `shop_${serial++}`
  const pool = poolOn(await server(), { max: 1 })
  await createPostgresTables(pool, { schema: name })
  const run = (sql: string) => pool.query(sql.replaceAll('SHOP', name))
  await run(change)
  const schema = change.includes('RENAME') ? `${name}_old` : name
  const store = postgresStore(pool, { schema, migrate: false })
  const client = createJobClient({ cluster: 'shop', store, subscribers: [mail] })
  await client.jobs.count()
  const jobs = async () => (await pool.query(`TABLE ${schema}.messages`)).rowCount
  return {
    run,
    jobs,
    send: (call: Call, end?: string) =>
      inTransaction(pool, (transaction) => call(client, transaction), end),
  }
}

const dropFunctions = `DO $$ DECLARE one regprocedure; BEGIN
  FOR one IN SELECT oid FROM pg_proc WHERE pronamespace = 'SHOP'::regnamespace AND proname LIKE 'add%' LOOP
    EXECUTE format('DROP FUNCTION %s', one); END LOOP; END $$; DELETE FROM SHOP.migrations WHERE number = 15`
const revoke = 'REVOKE ALL ON ALL FUNCTIONS IN SCHEMA SHOP FROM PUBLIC'

describe.each(Object.entries(calls))('%s', (_, call) => {
  /** Resolves with whether the server has planned an insert. */
  const isPlanned: Call = async (client, transaction) => {
    const plans: string[] = []
    const onNotice = ({ detail = '' }: { detail?: string | undefined }) => plans.push(detail)
    transaction.on('notice', onNotice)
    await transaction.query('SET LOCAL debug_print_plan = on; SET LOCAL client_min_messages = log')
    await call(client, transaction).finally(() => transaction.off('notice', onNotice))
    expect(plans).not.toEqual([])
    return plans.some((plan) => plan.includes('MODIFYTABLE'))
  }

  it('is planned once on a connection, prepares no statement, and rolls back', async () => {
    const { run, send, jobs } = await setUp()
    const planned = [
      await send(isPlanned),
      await send(isPlanned),
      await send(isPlanned, 'ROLLBACK'),
    ]
    expect([planned, await jobs()]).toEqual([[true, false, false], 2])
    expect(
      (await run(`SELECT FROM pg_prepared_statements WHERE statement ~ 'INSERT|add_'`)).rowCount,
    ).toBe(0)
  })

  it.each([
    ['without the migration', dropFunctions],
    ['if PUBLIC may not execute the functions', revoke],
    ['after the schema was renamed', 'ALTER SCHEMA SHOP RENAME TO SHOP_old'],
  ])('runs the statement itself %s', async (name, change) => {
    // The function for own ids has the schema's name in its text too.
    if (name.includes('renamed') && call === calls['enqueue with an id']) return
    const { send, jobs } = await setUp(change)
    expect([await send(isPlanned), await send(isPlanned), await jobs()]).toEqual([true, true, 2])
  })

  it('fails one transaction if the functions are dropped, and then does without them', async () => {
    const { run, send, jobs } = await setUp()
    await send(call)
    await run(dropFunctions)
    await expect(send(call)).rejects.toMatchObject(coded('STORE_FAILED'))
    await send(call)
    expect(await jobs()).toBe(2)
  })
})
