import { describe, expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../../store/src/conformance/messages.ts'
import { createPostgresTables, postgresStore } from '../../store/src/index.ts'
import { simulatedScheduler } from '../../testkit/src/index.ts'
import { Lease } from '../src/engine/lease.ts'

const server = onePostgres()
const renewEveryMs = 10_000
const retry = { kind: 'postponed', dueMs: 7, attempts: 1, failures: [] } as const

/** Sets up an in-flight message in PostgreSQL under a lease, on virtual time. */
async function delivering() {
  const { pool } = await server()
  await createPostgresTables(pool)
  await pool.query('TRUNCATE nodosum.messages RESTART IDENTITY')
  const queries: Promise<unknown>[] = []
  const query = (text: string, values: unknown[]): Promise<unknown> => {
    const result = pool.query(text, values)
    queries.push(result)
    return result
  }
  const store = await postgresStore({ query }).open()
  onTestFinished(() => store.close())
  const scheduler = simulatedScheduler()
  const lease = new Lease(
    store,
    scheduler,
    () => scheduler.nowMs(),
    (error) => expect.unreachable(String(error)),
  )
  const claim = async (nowMs: number) => {
    const queue = (await store.queues?.poll(nowMs))?.ready[0]
    const [claimed] = await store.due({
      queue,
      nowMs,
      untilMs: nowMs + 30_000,
      limit: 1,
      bytesMax: 99,
    })
    return claimed ?? expect.unreachable('nothing is due')
  }
  await store.append({ ...message('a'), dueMs: 0 })
  const claimed = await claim(0)
  void lease.renewDuring(claimed, new Promise(() => undefined))
  /** Resolves with the due time in the table after the next renewal. */
  const renew = async (): Promise<number> => {
    scheduler.runFor(renewEveryMs)
    await Promise.all(queries)
    return Number((await pool.query('SELECT due_ms FROM nodosum.messages')).rows[0].due_ms)
  }
  return { pool, store, lease, claimed, claim, renew }
}

describe('a lease in PostgreSQL', () => {
  it('can still retry its message after several renewals', async () => {
    const { lease, claimed, renew } = await delivering()
    expect([await renew(), await renew()]).toEqual([40_000, 50_000])
    expect(await lease.settle(claimed, retry)).toBe(true)
  })

  it('neither renews nor retries a message that another node has claimed', async () => {
    const { lease, claimed, claim, renew } = await delivering()
    const lost: unknown[] = []
    lease.onLost = (message) => lost.push(message)
    await claim(31_000)
    expect([await renew(), await renew()]).toEqual([61_000, 61_000])
    expect(await lease.settle(claimed, retry)).toBe(false)
    expect(lost).toEqual([claimed])
  })

  it('does not renew another message at its position after a failover', async () => {
    const { pool, store, renew } = await delivering()
    await pool.query('TRUNCATE nodosum.messages RESTART IDENTITY')
    await store.append({ ...message('b'), attempts: 1 })
    expect(await renew()).toBe(message('b').dueMs)
  })
})
