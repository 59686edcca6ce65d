/** What every call that takes a transaction must do, with any client library. */
import { silentLogger } from '@nodosum/kernel'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  contract,
  createJobClient,
  event,
  type JobClient,
  type JobContext,
  job,
  message,
  type NodeOptions,
} from '../../packages/nodosum/src/index.ts'
import {
  createPostgresTables,
  type DatabaseClient,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { runSql } from '../../packages/store/src/postgres/sql-client.ts'
import type { Library } from '../../packages/store/test/postgres-library.ts'
import { poolOn } from '../../packages/store/test/postgres-set-up.ts'
import type { PostgresServer } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

type Call = (transaction: DatabaseClient) => Promise<unknown>

export const later = { delayMs: 3_600_000 }
export const ended = 'ended'
export const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'done',
    (error) => (error.details?.transactionEnded ? ended : `${error.code}: ${error.message}`),
  )

/** Starts a node on empty tables. `gate.wait` delays the validation of the methods `checked` and `note`. */
export async function startDepot(
  { pool }: PostgresServer,
  { client, close }: Library,
  options: Partial<NodeOptions> = {},
) {
  onTestFinished(close)
  await pool.query('DROP SCHEMA IF EXISTS nodosum CASCADE')
  await createPostgresTables(pool)
  const gate = { wait: Promise.resolve() }
  const payload = z.string().refine(async (text) => await gate.wait.then(() => text !== 'bad'))
  const [stocked, counted] = [
    event('stocked', { payload: z.string() }),
    event('counted', { payload }),
  ]
  const depot = contract('depot', {
    shelve: job({ on: stocked }),
    label: job({ on: stocked }),
    report: job({ on: counted }),
    plain: job({ payload: z.string(), keepMs: 60_000, keepPayload: true }),
    checked: job({ payload }),
    note: message({ payload }),
    hold: job({ payload: z.null() }),
  })
  const [ran, contexts] = [[] as string[], [] as JobContext[]]
  const held = Promise.withResolvers<void>()
  const run = (text: string): void => void ran.push(text)
  const worker = depot.implement({
    ...{ plain: run, checked: run, note: run, shelve: run, label: run, report: run },
    hold: (_, context) => {
      contexts.push(context as JobContext)
      return held.promise
    },
  })
  const store = postgresStore(client)
  const node = await startNode({
    ...{ profile: 'development', developmentDirectory: scratch(), join: { alone: true } },
    ...{ store, applications: [worker], subscribers: [depot], ...options },
  })
  onTestFinished(async () => {
    held.resolve()
    await node.close()
  })
  // Only with a logger to warn does a job client accept a SQL client that changes values.
  const newClient = (): JobClient =>
    createJobClient({ cluster: node.cluster, store, subscribers: [depot], logger: silentLogger })

  /** Lists the rows that the calls can change. */
  async function rows(): Promise<string[]> {
    const found =
      await pool.query(`SELECT concat('job ', id, run_at_ms) AS row FROM nodosum.messages
      UNION ALL SELECT 'schedule ' || key FROM nodosum.schedules UNION ALL SELECT 'handled ' || id FROM nodosum.handled
      UNION ALL SELECT 'key ' || key FROM nodosum.keys
      UNION ALL SELECT name || ' ' || id FROM nodosum.job_records WHERE name ~ '^(step|outcome|latest )' ORDER BY 1`)
    return found.rows.map(({ row }) => row)
  }

  async function jobCalls(name: string, caller: () => JobClient): Promise<Call[]> {
    const daily = { everyMs: 86_400_000 }
    for (const id of ['cancel', 'move', 'now'])
      await node.enqueue(depot.plain, 'now', { id: name + id, ...later })
    await node.jobs.setSchedule(depot.plain, '', { id: `${name}old`, ...daily })
    return [
      (transaction) => caller().enqueue(depot.plain, 'plain', { transaction }),
      (transaction) => caller().enqueue(depot.checked, 'checked', { transaction }),
      (transaction) =>
        caller().enqueue(depot.checked, 'own', { transaction, id: name, group: name }),
      (transaction) => caller().enqueueMany(depot.checked, ['many', 'more'], { transaction }),
      (transaction) => caller().jobs.get(depot.plain, `${'0'.repeat(32)}.1`, { transaction }),
      (transaction) => caller().jobs.cancel(depot.plain, `${name}cancel`, { transaction }),
      (transaction) => caller().jobs.runNow(depot.plain, `${name}now`, { transaction }),
      (transaction) =>
        caller().jobs.reschedule(depot.plain, `${name}move`, new Date(4e12), { transaction }),
      (transaction) =>
        caller().jobs.setSchedule(depot.checked, '', { id: `${name}new`, ...daily, transaction }),
      (transaction) => caller().jobs.removeSchedule(depot.plain, `${name}old`, { transaction }),
      (transaction) => caller().emit(stocked, 'stocked', { transaction }),
      (transaction) => caller().emit(counted, 'counted', { transaction }),
    ]
  }

  async function everyCall(caller = newClient): Promise<Call[]> {
    for (const idempotencyKey of [undefined, 'key'])
      await node.enqueue(depot.hold, null, { idempotencyKey })
    await until(() => contexts.length === 2)
    const lease = await node.lock('depot')
    onTestFinished(() => lease.release())
    return [
      ...(await jobCalls('node', () => node)),
      ...(await jobCalls('client', caller)),
      (transaction) => node.send(depot.note, 'sent', { transaction }),
      (transaction) => node.broadcast(depot.note, 'broadcast', { transaction, includeSelf: true }),
      ...contexts.map((context): Call => context.firstTime),
      (transaction) => (contexts[0] as JobContext).step('pack', () => gate.wait, { transaction }),
      (transaction) => lease.check(transaction),
    ]
  }

  return { node, newClient, depot, gate, ran, rows, everyCall }
}

export async function expectRefusals(
  { node, everyCall, rows, ran }: Awaited<ReturnType<typeof startDepot>>,
  clients: readonly DatabaseClient[],
): Promise<void> {
  const calls = await everyCall()
  const before = await rows()
  for (const client of clients)
    for (const call of calls)
      await expect(call(client), String(call)).rejects.toMatchObject({
        code: 'ERR_NODOSUM_CONFIG_INVALID',
        message: expect.stringContaining('not a pool'),
      })
  expect([await rows(), ran, node.metrics().stored?.problem]).toEqual([before, [], null])
}

const ranByEach = [
  'plain',
  'checked',
  'own',
  'many',
  'more',
  'now',
  'stocked',
  'stocked',
  'counted',
]
const ranByAll = [...ranByEach, ...ranByEach, 'sent', 'broadcast'].sort()

/** For the libraries that run the statements which they hold when a transaction's callback returns. */
export function itTakesUnawaitedCalls(
  server: () => Promise<PostgresServer>,
  open: (max: number) => Promise<Library>,
): void {
  const names = Array.from({ length: 100 }, (_, index) => String(index))

  it.each(['node', 'job client'])('of a %s commit in order, although not awaited', async (name) => {
    const library = await open(1)
    const { pool } = await server()
    const { node, newClient, depot, ran } = await startDepot(await server(), library)
    const caller = name === 'node' ? node : newClient()
    await caller.jobs.listSchedules()
    await node.jobs.pause(depot)
    const outcomes = await library.inTransaction(async (transaction) =>
      names.map((text, index) => {
        const options = { transaction, orderingKey: 'one', ...(index % 3 === 1 && { id: text }) }
        return outcomeOf(caller.enqueue(depot.plain, text, options))
      }),
    )
    expect(await Promise.all(outcomes)).toEqual(names.map(() => 'done'))
    const writers = await pool.query('SELECT DISTINCT xmin::text FROM nodosum.messages')
    expect(writers.rows).toHaveLength(1)
    await node.jobs.resume(depot)
    await until(() => ran.length >= names.length)
    expect(ran).toEqual(names)
  })

  it('that are not awaited leave nothing after a rollback, not even in the next transaction', async () => {
    const library = await open(1)
    const { node, depot, rows, ran } = await startDepot(await server(), library)
    const outcomes: Promise<string>[] = []
    const undone = library.inTransaction(async (transaction) => {
      for (const text of [...names, ...names])
        outcomes.push(outcomeOf(node.enqueue(depot.plain, text, { transaction })))
      throw new Error('undone')
    })
    await expect(undone).rejects.toThrow('undone')
    await library.inTransaction(async (transaction) => {
      await node.enqueue(depot.plain, 'next', { transaction, ...later })
      for (const outcome of await Promise.all(outcomes)) expect(outcome).toBeOneOf([ended, 'done'])
    })
    expect([await rows(), ran]).toEqual([[expect.stringMatching(/^job/)], []])
  })
}

export function itKeepsToTransactions(
  server: () => Promise<PostgresServer>,
  open: (max: number, database?: string) => Promise<Library>,
): void {
  it('refuse a transaction of another database, except for firstTime', async () => {
    const { pool } = await server()
    const database = `tenant_${crypto.randomUUID().slice(0, 8)}`
    await pool.query(`CREATE DATABASE ${database} TEMPLATE template0`)
    const [library, tenant] = [await open(2), await open(1, database)]
    onTestFinished(tenant.close)
    await createPostgresTables(poolOn(await server(), { database }))
    const { node, depot, everyCall, rows } = await startDepot(await server(), library)
    // A SQL client that no store has used yet, as in a function's cold start.
    const coldClient = (): JobClient => {
      const query = (text: string, values: unknown[]) => runSql(library.client, text, values)
      const store = postgresStore({ query })
      return createJobClient({
        cluster: node.cluster,
        store,
        subscribers: [depot],
        logger: silentLogger,
      })
    }
    const calls = await everyCall(coldClient)
    const before = await rows()
    const outcomes: unknown[] = []
    for (const call of calls)
      outcomes.push(
        await tenant.inTransaction(call).catch(({ code, message }) => `${code}: ${message}`),
      )
    const refused = expect.stringMatching(/^ERR_NODOSUM_CONFIG_INVALID: .* another database/)
    const lost = expect.stringContaining('ERR_NODOSUM_LOCK_LOST')
    // The last four are `firstTime` without and with a key, a step, and the check of a lease.
    expect(outcomes).toEqual([...calls.slice(4).map(() => refused), true, true, refused, lost])
    const written = await runSql(
      tenant.client,
      'SELECT id FROM nodosum.messages UNION ALL SELECT id FROM nodosum.job_records UNION ALL SELECT key FROM nodosum.schedules',
    )
    expect([written, await rows(), node.metrics().stored?.problem]).toEqual([[], before, null])
  })

  it('work with a pool of one, also as the first call of a job client', async () => {
    const library = await open(1)
    const { node, depot, everyCall, ran, rows } = await startDepot(await server(), library)
    for (const call of await everyCall()) await library.inTransaction(call)
    await until(() => ran.length >= ranByAll.length)
    expect(ran.sort()).toEqual(ranByAll)
    const { schedules } = await node.jobs.listSchedules()
    expect(schedules.map(({ id }) => id)).toEqual(['clientnew', 'nodenew'])
    expect(await node.jobs.get(depot.plain, 'clientcancel')).toMatchObject({ state: 'cancelled' })
    const { jobs } = await node.jobs.list({ state: 'cancelled', withPayloads: true })
    expect(jobs.map(({ id, payload }) => [id, payload])).toEqual([
      ['clientcancel', 'now'],
      ['nodecancel', 'now'],
    ])
    expect(await node.jobs.purge(depot, { state: 'cancelled' })).toBe(2)
    const messageId = await node.jobs.runSchedule(depot.checked, 'nodenew')
    await expect
      .poll(() => node.jobs.getSchedule(depot.checked, 'nodenew'))
      .toMatchObject({ lastRun: { messageId, state: 'completed' } })
    // The job with an idempotency key records both its key and its id.
    expect((await rows()).filter((row) => /^(handled|key|step) /.test(row))).toHaveLength(4)
  })

  it('refuse a client that is not a transaction, and store nothing', async () => {
    const library = await open(1)
    await expectRefusals(await startDepot(await server(), library), [library.client])
  })

  it('take effect only at the commit, and hold up no other job until then', async () => {
    const library = await open(4)
    const { node, depot, everyCall, ran, rows } = await startDepot(await server(), library)
    const calls = await everyCall()
    const before = await rows()
    await library.inTransaction(async (transaction) => {
      await Promise.all(calls.map((call) => call(transaction)))
      expect(await rows()).toEqual(before)
      for (const text of ['first', 'second'])
        await node.enqueue(depot.plain, text, { orderingKey: 'beside' })
      await until(() => ran.length >= 2)
      expect(ran.splice(0)).toEqual(['first', 'second'])
    })
    await until(() => ran.length >= ranByAll.length)
    expect(ran.sort()).toEqual(ranByAll)
  })

  it('keep their order when they are concurrent', async () => {
    const library = await open(1)
    const { node, depot } = await startDepot(await server(), library)
    const all = await library.inTransaction((transaction) =>
      Promise.all(
        Array.from({ length: 150 }, () => node.enqueue(depot.plain, '', { transaction, ...later })),
      ),
    )
    const stored = await runSql(library.client, 'SELECT id FROM nodosum.messages ORDER BY position')
    expect(stored.map(({ id }) => id)).toEqual(all.map(({ messageId }) => messageId))
  })

  it('that are not awaited resolve only if their job is stored', async () => {
    const library = await open(1)
    const { node, depot, rows } = await startDepot(await server(), library)
    const outcomes = await library.inTransaction(async (transaction) =>
      [...'abc'].map((text) =>
        outcomeOf(node.enqueue(depot.plain, text, { transaction, ...later })),
      ),
    )
    const stored = (await Promise.all(outcomes)).filter((outcome) => outcome !== ended)
    expect(stored).toEqual((await rows()).map(() => 'done'))
  })

  it('write nothing after a rollback in mid-call, not even in the next transaction', async () => {
    const library = await open(1)
    const { node, newClient, everyCall, gate, ran, rows } = await startDepot(
      await server(),
      library,
    )
    const client = newClient()
    await client.jobs.listSchedules()
    const calls = await everyCall(() => client)
    const before = await rows()
    const states = ['alone', 'behind another call', 'reused']
    for (const [state, call] of states.flatMap((one) =>
      calls.map((call) => [one, call] as const),
    )) {
      const { promise, resolve } = Promise.withResolvers<void>()
      let outcome = Promise.resolve('')
      gate.wait = promise
      const undone = library.inTransaction(async (transaction) => {
        // The call then shares the mark of the lookup, which occupies the connection.
        if (state !== 'alone') void outcomeOf((calls[4] as Call)(transaction))
        outcome = outcomeOf(call(transaction))
        throw new Error('undone')
      })
      await expect(undone).rejects.toThrow('undone')
      const finish = async (next: DatabaseClient): Promise<void> => {
        resolve()
        // A statement that was sent at once is rolled back with the transaction.
        expect(await outcome, String(call)).toBeOneOf([ended, 'done'])
        await runSql(next, 'SELECT 1 AS alive')
      }
      await (state !== 'reused' ? finish(library.client) : library.inTransaction(finish))
      expect([await rows(), ran], String(call)).toEqual([before, []])
    }
    expect(node.metrics().stored?.problem).toBeNull()
  })
}
