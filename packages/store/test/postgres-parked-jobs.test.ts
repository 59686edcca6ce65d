/** Jobs that wait for an earlier one with their ordering key. */
import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { runningOutbox } from './postgres-set-up.ts'

const server = onePostgres()
const dayMs = 86_400_000

/** The job `a` runs for a day, and `b` and `c` wait for it. */
async function blockedKey(schema: string, expiresInMs = dayMs) {
  const { pool } = await server()
  await createPostgresTables(pool, { schema })
  const source = postgresStore(pool, { schema })
  const store = await source.open({ cluster: 'shop' })
  onTestFinished(() => store.close())
  const startMs = Date.now()
  for (const id of ['a', 'b', 'c']) {
    await store.append({
      ...{ ...message(id), application: 'mail', dueMs: 0, expiresMs: startMs + expiresInMs },
      envelope: '{"deliveriesMax":3,"orderingKey":"ada"}',
      placement: { route: '', priority: 0, orderingKey: 'ada', isRunning: false },
    })
  }
  const workAt = async (minute: number) => {
    const nowMs = startMs + minute * 60_000
    await store.shared?.queues.recoverKeys(nowMs)
    const [queue] = (await store.queues?.poll(nowMs))?.ready ?? []
    if (queue) await store.due({ queue, nowMs, untilMs: nowMs + dayMs, limit: 9, bytesMax: 999 })
    return queue?.route
  }
  await workAt(0)
  return { pool, source, store, workAt }
}

it('lists them as waiting, and does not rewrite them every minute', async () => {
  const { pool, store, workAt } = await blockedKey('resting')
  const versions = async () => (await pool.query('SELECT id, xmin FROM resting.messages')).rows
  const before = await versions()
  for (const minute of [1, 2, 8]) await workAt(minute)
  expect(await versions()).toEqual(before)
  for (const nowMs of [Date.now(), Date.now() + 500_000]) {
    const filter = { application: 'mail', state: 'waiting', nowMs } as const
    expect(await store.jobs?.(filter, { after: 0, limit: 9 })).toMatchObject([
      { id: 'b' },
      { id: 'c' },
    ])
  }
})

it('keeps them due within ten minutes, because b3def7df lists and recovers them by that time', async () => {
  const { pool } = await blockedKey('released')
  const soon = 'SELECT id FROM released.messages WHERE parked AND due_ms <= $1 ORDER BY id'
  expect((await pool.query(soon, [Date.now() + 600_000])).rows).toEqual([{ id: 'b' }, { id: 'c' }])
})

it('runs them in order although their wake-up was lost', async () => {
  const { pool, source } = await blockedKey('lost')
  await pool.query(`DELETE FROM lost.messages WHERE id = 'a'`)
  const { handled } = await runningOutbox(source)
  await expect.poll(() => handled).toEqual(['b', 'c'])
})

it('finds them when they expire', async () => {
  const { workAt } = await blockedKey('expiring', 300_000)
  expect([await workAt(4), await workAt(5)]).toEqual([undefined, 'unrouted'])
})
