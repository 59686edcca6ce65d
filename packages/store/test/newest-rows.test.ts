// @module-tag ci
import { join } from 'node:path'
import type { MessageStore, NewestRows } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, openSqliteStore, postgresStore } from '../src/index.ts'
import { poolOn } from './postgres-set-up.ts'
import { scratch } from './scratch.ts'

const server = onePostgres()
const states = ['waiting', 'delayed', 'running', 'retrying'] as const
const [nowMs, top] = [100, Number.MAX_SAFE_INTEGER]
const unfiltered = { nowMs, application: undefined, states, payloadBytesMax: undefined, hint: {} }
let schemas = 0

type Store = MessageStore & { readonly newest: NewestRows }

async function postgres() {
  const [pool, schema] = [poolOn(await server(), { max: 1 }), `newest_${schemas++}`]
  await createPostgresTables(pool, { schema })
  const store = (await postgresStore(pool, { schema }).open({ cluster: 'shop' })) as Store
  onTestFinished(() => store.close())
  return { pool, schema, store }
}

async function sqlite() {
  const store = (await openSqliteStore(join(scratch(), 'messages.db'))) as Store
  onTestFinished(() => store.close())
  return { store }
}

function queued(id: string, application: string, dueMs = 0) {
  const placement = { route: '', priority: 0, isRunning: false }
  return { ...message(id), application, dueMs, placement }
}

describe.each([
  ['SQLite', sqlite, top],
  ['PostgreSQL', postgres, 30_000],
])('%s', (_, open, claimedMs) => {
  it("finds the newest jobs of any states behind another application's backlog, as a scan does", async () => {
    const { store } = await open()
    const kinds = ['audit', 'shop'].flatMap((application) =>
      [0, 0, 0, 50, 500, claimedMs].flatMap((dueMs) =>
        [0, 1].flatMap((attempts) =>
          ['', 'eu', 'lost'].map((route) => ({
            ...queued(`${dueMs}-${attempts}-${route}`, application, dueMs),
            attempts,
            placement: { route, priority: attempts, isRunning: route === 'lost' || dueMs === top },
          })),
        ),
      ),
    )
    const backlog = Array.from({ length: 700 }, (_, n) => queued(`${n}`, 'mail'))
    await Promise.all([...kinds, ...backlog, ...kinds, ...backlog].map((job) => store.append(job)))
    // These go behind newer jobs in their queue.
    const queue = { application: 'shop', route: 'eu' }
    for (const job of await store.due({ nowMs: 1, untilMs: 9, limit: 4, bytesMax: 1e6, queue })) {
      const again = { dueMs: 2, attempts: 1, failures: [], goesBehind: true }
      const placement = { route: 'eu', priority: 1, isRunning: false }
      await store.settle(job.position, { kind: 'postponed', ...again, placement })
    }
    await store.queues?.poll(3)
    const all = (await store.jobs?.({ nowMs }, { after: 0, limit: 5_000 }))?.toReversed() ?? []

    for (const application of ['shop', 'none', undefined])
      for (const wanted of [states, ...states.map((one) => [one]), states.slice(1)]) {
        const filter = { ...unfiltered, application, states: wanted }
        const size = application === undefined && wanted[0] === 'waiting' ? 100 : 4
        const found = []
        for (let [before, hasMore] = [top, true]; hasMore;) {
          const page = await store.newest.jobs(filter, { before, limit: size, scanMax: size })
          found.push(...page.rows)
          ;[before, hasMore] = [Number(page.rows.at(-1)?.position), page.hasMore]
        }
        expect(found).toEqual(
          all
            .filter((job) => job.application === (application ?? job.application))
            .filter((job) => wanted.some((state) => state === job.state)),
        )
      }
  })

  it('skips the jobs that a hint rejects, but not the last one that it has examined', async () => {
    const { store } = await open()
    for (const id of 'abcdef')
      await store.append({ ...queued(id, 'shop'), envelope: `{"${id}":1}` })
    const read = async (scanMax: number) => {
      const filter = { ...unfiltered, hint: { text: '"e"' } }
      const { rows, hasMore } = await store.newest.jobs(filter, { before: top, limit: 3, scanMax })
      return [rows.map(({ id }) => id).join(''), hasMore]
    }
    expect([await read(4), await read(9)]).toEqual([
      ['ec', true],
      ['ea', false],
    ])
  })

  it('pages through dead letters by their time of death, although many share it', async () => {
    const { store } = await open()
    for (const [index, id] of [...'abcdef'].entries()) {
      const position = await store.append(queued(id, 'shop'))
      await store.settle(position, {
        kind: 'dead',
        diedMs: 9 - (index % 2),
        reason: 'E',
        failures: [],
      })
    }
    const pages = []
    for (
      let before: { diedMs: number; position: number } | undefined = { diedMs: top, position: top };
      before;
    ) {
      const rows = await store.newest.deadLetters(
        { application: 'shop', hint: {} },
        { before, limit: 2 },
      )
      pages.push(rows.map(({ id }) => id).join(''))
      before = rows.at(-1)
    }
    expect(pages).toEqual(['ec', 'af', 'db', ''])
  })
})

it.each(['never', 'while empty', 'with the backlog'])(
  'PostgreSQL reads no backlog for a page, if the table was analyzed %s',
  async (when) => {
    const { pool, schema, store } = await postgres()
    const table = `${schema}.messages`
    await pool.query(`ALTER TABLE ${table} SET (autovacuum_enabled = false)`)
    if (when === 'while empty') await pool.query(`ANALYZE ${table}`)
    const fill = (application: string, count: number, dueMs = 0) =>
      pool.query(`INSERT INTO ${table} (cluster, route, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, run_at_ms, attempts)
        SELECT 'shop', '', n, '${application}', '{}', '', 1, 9e12, ${dueMs}, nullif(${dueMs}, 0), 0 FROM generate_series(1, ${count}) AS n`)
    await fill('rare', 3)
    await fill('older', 10_000)
    await fill('later', 10_000, 9e9)
    await fill('newer', 10_000)
    if (when === 'with the backlog') await pool.query(`ANALYZE ${table}`)
    // Within a transaction, the counters only grow. The pool has one connection.
    await pool.query('BEGIN')
    const rowsRead = async () => {
      const { rows } = await pool.query(`SELECT seq_tup_read + idx_tup_fetch AS count
        FROM pg_stat_xact_user_tables WHERE relid = '${table}'::regclass`)
      return Number(rows[0].count)
    }
    for (const [application, wanted, count] of [
      [undefined, states, 25],
      [undefined, ['running', 'retrying'], 0],
      ['rare', states, 3],
      ['older', states, 25],
      // Only statistics tell whether the index by due time or the one by application has fewer rows.
      ...(when === 'with the backlog' ? [['later', ['waiting'], 0] as const] : []),
      ['newer', ['delayed'], 0],
    ] as const)
      for (const before of [top, 5_000]) {
        const [filter, start] = [{ ...unfiltered, application, states: wanted }, await rowsRead()]
        const { rows } = await store.newest.jobs(filter, { before, limit: 25, scanMax: 25 })
        expect(rows).toHaveLength(count)
        expect((await rowsRead()) - start, `${application} ${wanted}`).toBeLessThan(1_000)
      }
    await pool.query('ROLLBACK')
  },
)
