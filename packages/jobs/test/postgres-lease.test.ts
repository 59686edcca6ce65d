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
async function delivering(jobLeaseMs?: number, attempts = 0) {
  const { pool } = await server()
  await createPostgresTables(pool)
  await pool.query('TRUNCATE nodosum.messages RESTART IDENTITY')
  const queries: Promise<unknown>[] = []
  const query = (text: string, values: unknown[]): Promise<unknown> => {
    const result = pool.query(text, values)
    queries.push(result)
    return result
  }
  const store = await postgresStore({ query }, { jobLeaseMs }).open()
  onTestFinished(() => store.close())
  const scheduler = simulatedScheduler()
  const lease = new Lease({
    store,
    scheduler,
    nowMs: () => scheduler.nowMs(),
    onError: (error) => expect.unreachable(String(error)),
  })
  const claim = async (nowMs: number) => {
    const [queue = expect.unreachable()] = (await store.queues.poll(nowMs)).ready
    const [claimed] = await store.due({
      queue,
      nowMs,
      untilMs: lease.untilMs(nowMs),
      limit: 1,
      bytesMax: 99,
    })
    return claimed ?? expect.unreachable('nothing is due')
  }
  await store.append({ ...message('a'), dueMs: 0, attempts })
  const claimed = await claim(0)
  void lease.renewDuring(claimed, new Promise(() => undefined))
  /** Resolves with the due time in the table after the next renewal. */
  const renew = async (afterMs = renewEveryMs): Promise<number> => {
    scheduler.runFor(afterMs)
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

  it.each([
    [6_000, 2_000],
    [120_000, 10_000],
  ])(
    'of %i ms is renewed after %i ms, and binds a node with another jobLeaseMs',
    async (leaseMs, afterMs) => {
      const { pool, renew } = await delivering(leaseMs)
      const other = await postgresStore(pool).open()
      onTestFinished(() => other.close())
      await renew(afterMs)
      expect((await other.queues?.poll(afterMs + leaseMs - 1))?.ready).toEqual([])
      expect((await other.queues?.poll(afterMs + leaseMs))?.ready).toMatchObject([
        { route: 'lost' },
      ])
    },
  )

  it.each([30, 300_001, Number.NaN, '30000'])('cannot be %o', async (jobLeaseMs) => {
    const { pool } = await server()
    expect(() => postgresStore(pool, { jobLeaseMs } as never)).toThrow(/from 5000 to 300000/)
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

  it.each([
    ['is lost if another attempt has completed its job', 1, 1],
    ['goes on if the database has lost the job of its only attempt', 0, 0],
  ])('%s', async (_, earlierAttempts, lostCount) => {
    const { store, lease, claimed, renew } = await delivering(undefined, earlierAttempts)
    const lost: unknown[] = []
    lease.onLost = (message) => lost.push(message)
    await store.append({ ...message('b'), dueMs: 9e12 })
    await store.settle(claimed.position, { kind: 'delivered' })
    await renew()
    expect(lost).toHaveLength(lostCount)
  })

  it('does not renew another message at its position after a failover', async () => {
    const { pool, store, renew } = await delivering()
    await pool.query('TRUNCATE nodosum.messages RESTART IDENTITY')
    await store.append({ ...message('b'), attempts: 1 })
    expect(await renew()).toBe(message('b').dueMs)
  })
})
