// @module-tag ci
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { contract, generateSecret, type Implementation, type JobContext, job } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode, until } from '../support/start-nodes.ts'
import { reportCluster, reports } from './report-cluster.ts'

type Pool = ReturnType<typeof poolOn>

const server = onePostgres()
const imports = contract('imports', { row: job({ payload: z.number() }) })
const rows = Array.from({ length: 300 }, (_, index) => index)
let schemas = 0

/** Runs a backlog on a pool of ten connections, and resolves with the most handlers that have run at once. */
async function peakOf(
  work: (query: (text: string) => Promise<unknown>, pool: Pool) => Promise<unknown>,
  isOver: (counts: { started: number; finished: number }) => boolean,
  limits?: Implementation['limits'],
): Promise<number> {
  const [pool, schema] = [poolOn(await server(), { max: 10 }), `room_${++schemas}`]
  await createPostgresTables(pool, { schema })
  const counts = { started: 0, finished: 0 }
  const over = Promise.withResolvers<void>()
  let [peak, isStopped] = [0, false]
  const row = async (): Promise<void> => {
    if (isStopped) return
    peak = Math.max(peak, ++counts.started - counts.finished)
    if (isOver(counts)) over.resolve()
    await Promise.race([work((text) => pool.query(text), pool), over.promise])
    counts.finished += 1
  }
  const node = await startNode({
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port: 0 },
    store: postgresStore(pool, { schema }),
    applications: [imports.implement({ row }, limits)],
  })
  await node.enqueueMany(imports.row, rows)
  await over.promise
  isStopped = true
  await node.close()
  return peak
}

it("a backlog of slow queries does not queue up for the app's pool", async () => {
  const peak = await peakOf(
    (query) => query('SELECT pg_sleep(0.3)'),
    ({ started, finished }) => finished >= 120 || started === 300,
  )
  expect(peak).toBeLessThan(128)
})

it('a backlog is also held back if it borrows its connections after other work', async () => {
  const work = async (_: unknown, pool: Pool) => {
    await sleep(1)
    const client = await pool.connect()
    await client.query('SELECT pg_sleep(0.3)').finally(() => client.release())
  }
  expect(
    await peakOf(work, ({ started, finished }) => finished >= 120 || started === 300),
  ).toBeLessThan(128)
})

describe.each([
  ['wait for an outside API', async () => undefined],
  ['run a step first', (context: JobContext) => context.step('note', () => null)],
])('jobs that %s', (_, prepare) => {
  it.each(['another queue', 'the web routes'])(
    'keep their slots when the pool is filled by %s',
    async (by) => {
      const [pool, schema] = [poolOn(await server(), { max: 4 }), `room_${++schemas}`]
      await createPostgresTables(pool, { schema })
      const mail = contract('mail', { send: job({ payload: z.number() }) })
      const provider = Promise.withResolvers<void>()
      let [sending, queries, isStopped] = [0, 0, false]
      const query = async () => {
        if (!isStopped) await pool.query('SELECT pg_sleep(0.2)')
        queries += 1
      }
      const send = async (_: number, context: JobContext) => {
        await prepare(context)
        sending += 1
        await provider.promise
      }
      const node = await startNode({
        secret: generateSecret(),
        listen: { host: '127.0.0.1', port: 0 },
        store: postgresStore(pool, { schema }),
        applications: [
          imports.implement({ row: query }, { handlerConcurrencyMax: 20 }),
          mail.implement({ send }),
        ],
      })
      const route = async () => {
        while (!isStopped) await query()
      }
      const routes = by === 'another queue' ? [] : Array.from({ length: 20 }, route)
      if (by === 'another queue') await node.enqueueMany(imports.row, [...rows, ...rows, ...rows])
      await until(() => queries >= 24)
      await node.enqueueMany(mail.send, rows)
      await until(() => sending === 256 || queries >= 400)
      const seen = { sending, isCrowded: pool.waitingCount > 8 }
      isStopped = true
      provider.resolve()
      await Promise.all([node.close(), ...routes])
      expect(seen).toEqual({ sending: 256, isCrowded: true })
    },
  )
})

it('a limit that the user has set is reached although the handlers queue for the pool', async () => {
  const limits = { handlerConcurrencyMax: 200 }
  const isFull = ({ started, finished }: { started: number; finished: number }) =>
    started - finished === 200 || started === 300
  expect(await peakOf((query) => query('SELECT pg_sleep(0.3)'), isFull, limits)).toBe(200)
})

it('jobs that query briefly and then wait reach the default limit', async () => {
  const work = (query: (text: string) => Promise<unknown>) =>
    query('SELECT 1').then(() => new Promise(() => undefined))
  expect(await peakOf(work, ({ started }) => started === 256)).toBe(256)
})

it.each(['rows', 'small jobs and then rows', 'a long array'])(
  '%s fit into a heap of 256 MB',
  async (scenario) => {
    const script = join(import.meta.dirname, 'small-heap.ts')
    const flags = ['--max-old-space-size=256', '-C', 'nodosum-source']
    const { stdout } = await promisify(execFile)(process.execPath, [
      ...flags,
      script,
      scenario,
      JSON.stringify((await server()).config),
    ])
    expect(stdout.trim()).toBe('done')
  },
  120_000,
)

it('enqueueMany stores nothing if a late payload is invalid, and calls each once for a job', async () => {
  const { web, run } = await reportCluster({ store: server, nodes: ['web'] })
  const names = Array.from({ length: 9_500 }, (_, index) => `${index}`)
  const invalid = [...names, 7 as unknown as string]
  await expect(run(web.enqueueMany(reports.mail, invalid))).rejects.toMatchObject({
    details: { index: 9_500 },
  })
  expect(await run(web.jobs.count())).toEqual([])

  let calls = 0
  const enqueued = await run(
    web.enqueueMany(reports.mail, names, { each: () => ({ group: `${calls++}` }) }),
  )
  const { jobs } = await run(web.jobs.list({ group: '9499', withPayloads: true }))
  expect([calls, enqueued.length]).toEqual([9_500, 9_500])
  expect(jobs).toMatchObject([{ messageId: enqueued[9_499]?.messageId, payload: '9499' }])
})
