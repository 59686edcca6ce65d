// @module-tag ci
/** Polls and claims beside a snapshot that keeps the rows of finished jobs. */
import type { MessageToStore } from '@nodosum/kernel'
import type pg from 'pg'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { poolOn } from './postgres-set-up.ts'

const server = onePostgres()
const startMs = 50_000
const placement = { route: '', priority: 0, isRunning: false }
let schemas = 0

async function begin(): Promise<pg.PoolClient> {
  const client = await (await server()).pool.connect()
  onTestFinished(() => client.release(true))
  await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1')
  return client
}

/** Makes the next poll of every node a sweep. */
function skipAnHour(): void {
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 3_600_000)
  onTestFinished(() => clock.mockRestore())
}

async function openNode(schema: string, user: string) {
  const pool = poolOn(await server(), { user })
  const statements: [string, unknown[]][] = []
  // Reports every walk as slow, so that the cursor is used, and no further sweep hides what it has missed.
  const query = async (text: string, values: unknown[]) => {
    statements.push([text, values])
    const { rows } = await pool.query(text, values)
    return rows.map((row) => ('walk_ms' in row ? { ...row, walk_ms: 10_000 } : row))
  }
  const store = await postgresStore({ query }, { schema }).open({ cluster: 'shop' })
  onTestFinished(() => store.close())
  const claim = async (limit = 10, route = '') => {
    const terms = { nowMs: startMs, untilMs: startMs + 30_000, limit, bytesMax: 1_000_000 }
    const jobs = await store.due({ ...terms, queue: { application: 'shop', route } })
    return jobs.map(({ id }) => id).sort()
  }
  return {
    ...{ store, statements, claim },
    poll: async (afterMs = 0) =>
      (await store.queues?.poll(startMs + afterMs))?.ready.map(({ route }) => route),
    add: (id: string, job: Partial<MessageToStore> = {}, transaction?: pg.PoolClient) =>
      store.append({ ...message(id), dueMs: 0, placement, ...job }, transaction),
    putBack: (position: number, dueMs: number) =>
      store.settle(position, { kind: 'postponed', dueMs, attempts: 1, failures: [], placement }),
  }
}

describe.each(['the owner', 'a role that cannot read the sequence'])('for %s', (role) => {
  async function setUp() {
    const { pool } = await server()
    const schema = `old_${++schemas}`
    await createPostgresTables(pool, { schema })
    await pool.query(`CREATE ROLE ${schema} ${canLogIn}; GRANT USAGE ON SCHEMA ${schema} TO ${schema};
      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA ${schema} TO ${schema}`)
    await begin()
    const user = role === 'the owner' ? 'app' : schema
    const [one, other] = [await openNode(schema, user), await openNode(schema, user)]
    const pollAll = async () => {
      for (const node of [one, other, one, other]) await node.poll()
    }
    /** Lets later jobs come and go, the last of them `distance` positions on. */
    const moveOn = async (distance = 5_000, count = 1) => {
      await pool.query(`SELECT setval(name, nextval(name) + ${distance})
          FROM pg_get_serial_sequence('${schema}.messages', 'position') AS name;
        INSERT INTO ${schema}.messages (cluster, id, application, route, envelope, payload, accepted_ms, expires_ms, due_ms, attempts)
          SELECT 'shop', 'done', 'shop', '', repeat('x', 400), '', 0, 1e9, 0, 0 FROM generate_series(1, ${count});
        UPDATE ${schema}.messages SET due_ms = ${startMs + 30_000} WHERE id = 'done'`)
      await pollAll()
      await pool.query(`DELETE FROM ${schema}.messages WHERE id = 'done'`)
      await pollAll()
    }
    await moveOn()
    return { pool, schema, one, other, moveOn }
  }

  it('polls, claims and acks do not read the rows of finished jobs', async () => {
    const { pool, schema, one, moveOn } = await setUp()
    // Their rows fill 2,500 pages.
    await moveOn(0, 20_000)
    await one.add('delayed', { dueMs: startMs + 100 })
    await pool.query(`ANALYZE ${schema}.messages`)
    const position = await one.add('new', { placement: { ...placement, orderingKey: 'cart' } })
    one.statements.length = 0
    await one.poll(100)
    expect(await one.claim()).toEqual(['delayed', 'new'])
    await one.store.settle(position, { kind: 'delivered' })
    for (const [text, values] of one.statements) {
      const { rows } = await pool.query(`EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${text}`, values)
      const [{ Plan: plan }] = rows[0]['QUERY PLAN']
      const isPoll = text.includes('soon')
      // A poll alternates between the two versions of the newest rows.
      expect(plan['Shared Hit Blocks'] + plan['Shared Read Blocks'], text).toBeLessThan(
        isPoll ? 2_400 : 300,
      )
    }
  })

  it('a claim stays far below the cost at which the server compiles it', async () => {
    const { pool, schema, one } = await setUp()
    await pool.query(`INSERT INTO ${schema}.messages (cluster, id, application, route, envelope, payload, accepted_ms, expires_ms, due_ms, attempts)
      SELECT 'shop', 'waiting', 'shop', '', '', '', 0, 1e9, 0, 0 FROM generate_series(1, 20000); ANALYZE ${schema}.messages`)
    await one.claim()
    const [text, values] = one.statements.at(-1) ?? []
    const { rows } = await pool.query(`EXPLAIN (FORMAT JSON) ${text}`, values)
    expect(rows[0]['QUERY PLAN'][0].Plan['Total Cost']).toBeLessThan(1_000)
  })

  it('polls and claims do not sort a backlog that the statistics have missed', async () => {
    const { pool, schema, one } = await setUp()
    const table = `${schema}.messages`
    const fill = `INSERT INTO ${table} (cluster, id, application, route, envelope, payload, accepted_ms, expires_ms, due_ms, attempts)
      SELECT 'shop', 'waiting', 'shop', '', repeat('x', 1000), '', 0, 1e9, 0, 0 FROM generate_series(1, 10000)`
    for (const step of [
      fill,
      `ANALYZE ${table}`,
      `DELETE FROM ${table}`,
      `VACUUM ANALYZE ${table}`,
      fill,
    ])
      await pool.query(step)
    await one.poll()
    await one.poll()
    expect(await one.claim()).toHaveLength(10)
    const sweep = one.statements.filter(([text]) => /RECURSIVE heads/.test(text))
    expect(sweep).toHaveLength(2)
    for (const [text, values] of [...sweep, ...one.statements.slice(-2)]) {
      const { rows } = await pool.query(`EXPLAIN (ANALYZE, FORMAT JSON) ${text}`, values)
      const counts = JSON.stringify(rows).match(/(?<="Actual Rows":)\d+/g) ?? []
      expect.soft(Math.max(...counts.map(Number)), text).toBeLessThan(2_000)
    }
  })

  it.each([
    ['poll', 500],
    ['sweep', 5_000],
  ])('a %s finds a job that commits %i jobs late', async (kind, distance) => {
    const { one, other, moveOn } = await setUp()
    const transaction = await begin()
    await one.add('late', {}, transaction)
    await one.add('overdue', { dueMs: 20 }, transaction)
    await moveOn(distance)
    await transaction.query('COMMIT')
    if (kind === 'sweep') skipAnHour()
    expect(await other.poll()).toEqual([''])
    expect(await other.claim()).toEqual(['late', 'overdue'])
  })

  it('finds a delayed job that another node has made ready', async () => {
    const { one, other, moveOn } = await setUp()
    await one.add('delayed', { dueMs: startMs + 5_000 })
    await moveOn()
    expect(await other.poll(4_600)).toEqual([])
    await one.poll(5_000)
    await other.poll(5_100)
    expect(await other.claim()).toEqual(['delayed'])
  })

  it('keeps the order of more priorities than a sweep reads', async () => {
    const { one, moveOn } = await setUp()
    for (let priority = 1; priority <= 70; priority++)
      await one.add(`job ${priority}`, { placement: { ...placement, priority } })
    await moveOn()
    await one.add('new')
    skipAnHour()
    await one.poll()
    await one.claim(69)
    expect(await one.claim(1)).toEqual(['job 1'])
  })

  it('finds the jobs that it has released, retried, rescheduled or found lost or expired', async () => {
    const { one, moveOn } = await setUp()
    const [released, retried] = await Promise.all([
      one.add('released'),
      one.add('retried'),
      one.add('lost'),
    ])
    await one.add('rescheduled', { dueMs: 90_000 })
    await one.add('expired', { expiresMs: 85_000, placement: { ...placement, route: 'unserved' } })
    await one.claim()
    await moveOn()
    const afterPolls = async (afterMs: number, route = '') => {
      expect(await one.poll(afterMs)).toContain(route)
      return await one.claim(10, route)
    }
    await one.putBack(released, 0)
    await one.putBack(retried, startMs + 5_000)
    expect(await afterPolls(4_999)).toEqual(['released'])
    expect(await afterPolls(5_000)).toEqual(['retried'])
    await one.store.queues?.reschedule('rescheduled', 1)
    expect(await afterPolls(5_000)).toEqual(['rescheduled'])
    expect(await afterPolls(35_000, 'lost')).toContain('lost')
    expect(await one.claim(10, 'unrouted')).toEqual(['expired'])
  })

  it('claims by priority and then by age, without a poll', async () => {
    const { one, other, moveOn } = await setUp()
    const released = await one.add('released')
    await one.claim()
    const add = (age: string, priority: number) =>
      other.add(`${age} ${priority}`, { placement: { ...placement, priority } })
    for (const priority of [-5, 5]) await add('old', priority)
    await moveOn()
    for (const priority of [-9, -5, 0, 3, 5, 9]) await add('new', priority)
    await one.putBack(released, 0)
    for (const id of [
      'new 9',
      'old 5',
      'new 5',
      'new 3',
      'released',
      'new 0',
      'old -5',
      'new -5',
      'new -9',
    ])
      expect(await one.claim(1)).toEqual([id])
  })

  it('finds the next job of an ordering key', async () => {
    const { one, other, moveOn } = await setUp()
    const add = (id: string) => one.add(id, { placement: { ...placement, orderingKey: 'cart' } })
    const [first, second] = await Promise.all([add('a'), add('b'), add('c')])
    expect(await one.claim()).toEqual(['a'])
    await moveOn()
    await one.store.settle(first, { kind: 'delivered' })
    expect(await one.claim()).toEqual(['b'])
    await one.store.settle(second, { kind: 'delivered' })
    skipAnHour()
    await other.poll()
    expect(await other.claim()).toEqual(['c'])
  })

  it('a sweep finds a job that an earlier release has made ready', async () => {
    const { pool, schema, one, moveOn } = await setUp()
    await one.add('delayed', { dueMs: 90_000 })
    await moveOn()
    await pool.query(`UPDATE ${schema}.messages SET due_ms = 0`)
    expect(await one.poll()).toEqual([])
    skipAnHour()
    await one.poll()
    expect(await one.claim()).toEqual(['delayed'])
  })
})
