import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it, onTestFinished } from 'vitest'
import { message } from '../src/conformance/messages.ts'
import { openSqliteStore } from '../src/index.ts'
import { creation, statements } from '../src/sqlite/message-table.ts'
import { listStatements, queueMigration } from '../src/sqlite/queue-table.ts'
import { scratch } from './scratch.ts'

const states = ['waiting', 'delayed', 'running', 'retrying'] as const

it("lists an application's jobs behind another's backlog, exactly as a scan does", async () => {
  const store = await openSqliteStore(join(scratch(), 'messages.db'))
  onTestFinished(() => store.close())
  const kinds = [0, 50, 500, Number.MAX_SAFE_INTEGER].flatMap((dueMs) =>
    [0, 1].flatMap((attempts) =>
      ['', 'eu', 'lost'].map((route) => ({
        ...message(`${dueMs}-${attempts}-${route}`),
        ...{
          dueMs,
          attempts,
          placement: { route, priority: attempts, isRunning: route === 'lost' },
        },
      })),
    ),
  )
  const backlog = Array.from({ length: 4_000 }, (_, n) => ({
    ...message(`${n}`),
    application: 'mail',
  }))
  await Promise.all([...kinds, ...backlog, ...kinds].map((job) => store.append(job)))
  const filter = { nowMs: 100, application: 'shop' }
  const all = await store.jobs({ nowMs: filter.nowMs }, { after: 0, limit: 5_000 })
  const scanned = all.filter(({ application }) => application === 'shop')
  expect(scanned).toHaveLength(2 * kinds.length)
  expect(await store.jobs(filter, { after: 0, limit: 100 })).toEqual(scanned)
  for (const state of states) {
    const expected = scanned.filter((job) => job.state === state)
    for (const limit of [expected.length / 2 + 1, 100]) {
      expect(await store.jobs({ ...filter, state }, { after: 0, limit })).toEqual(
        expected.slice(0, limit),
      )
    }
  }
})

it.each([...states, 'all'] as const)(
  'finds %s jobs without scanning the table or a whole index',
  (state) => {
    const database = new DatabaseSync(':memory:')
    onTestFinished(() => database.close())
    database.exec(
      [
        ...creation.map((name) => statements[name as keyof typeof statements]),
        ...Object.values(queueMigration),
      ].join(';'),
    )
    const plan = database.prepare(`EXPLAIN QUERY PLAN ${listStatements[`${state}Jobs`]}`).all()
    const reads = plan.map(({ detail }) => String(detail)).filter((step) => / messages/.test(step))
    expect(reads.length).toBeGreaterThan(2)
    expect(reads.filter((step) => !/^SEARCH .*\((rowid|application|due_ms)=\?/.test(step))).toEqual(
      [],
    )
  },
)
