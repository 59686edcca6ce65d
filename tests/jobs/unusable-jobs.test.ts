// @module-tag ci
/** Jobs that a deploy has left without a method, or with an invalid payload. */

import { contract, message, PermanentError, type StoreSource } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { collectingLogger } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { postgresStores, type Stores, sqliteStores } from './job-cluster.ts'

const server = onePostgres()
const job = <Payload extends z.ZodType>(payload: Payload) =>
  message({ payload, guarantee: 'at-least-once' })
const full = contract('mail', { welcome: job(z.any()), digest: job(z.any()) })
const reduced = contract('mail', { welcome: job(z.object({ address: z.string() })) })
const valid = { address: 'ada@example.com' }

function withClaimCount(source: StoreSource, claims: { count: number }): StoreSource {
  return {
    open: async (scope) => {
      const store = await source.open(scope)
      const due = store.due.bind(store)
      store.due = (wanted) => {
        claims.count += 1
        return due(wanted)
      }
      return store
    },
  }
}

/** Nodes named `full-*` have both methods. Those named `reduced-*` lack `digest`, and validate `welcome`. */
async function setUp(stores: Stores | undefined, nodes: readonly string[]) {
  const storeOf = await stores?.()
  const runs: string[] = []
  const hooked: string[] = []
  const claims = { count: 0 }
  const { logger, lines } = collectingLogger()
  const cluster = await createTestCluster({
    nodes,
    time: stores === undefined ? 'virtual' : 'real',
    options: (id) => {
      const source = storeOf?.(id)
      const store = source && withClaimCount(source, claims)
      const run = (name: string) => (payload: unknown) => {
        runs.push(`${name} ${id}`)
        if (payload === 'fail') throw new PermanentError('a bug')
      }
      const applications = {
        full: [full.implement({ welcome: run('welcome'), digest: run('digest') })],
        reduced: [reduced.implement({ welcome: run('welcome') }, { handlerConcurrencyMax: 2 })],
      }[id.split('-')[0] as string]
      return {
        ...(store && { store }),
        logger,
        applications: applications ?? [],
        onError: (error, call) => hooked.push(`${call.method} ${(error as Error).message}`),
      }
    },
  })
  onTestFinished(() => cluster.close())
  const web = cluster.node('web')
  return {
    ...{ cluster, web, runs, hooked, claims },
    reports: () => lines.filter((line) => line.startsWith('job.unusable')),
    problems: (id: string) =>
      (
        cluster
          .node(id)
          .health()
          .checks.find(({ name }) => name === 'jobs')?.problems ?? []
      ).map(({ detail }) => detail),
    // With one attempt, jobs are not prefetched, which would move them in bulk too.
    sendMany: (method: typeof full.digest | typeof full.welcome, count: number) =>
      cluster.run(
        Promise.all(
          Array.from({ length: count }, () => web.send(method, valid, { deliveriesMax: 1 })),
        ),
      ),
  }
}

describe.each([
  ['memory', undefined],
  ['SQLite', sqliteStores],
  ['PostgreSQL', postgresStores(server)],
])('in %s', (_, stores) => {
  it('runs other jobs behind a backlog without a method, reports it, and runs it after a deploy', async () => {
    const { cluster, web, runs, hooked, claims, reports, problems, sendMany } = await setUp(
      stores,
      ['web', 'reduced-1', 'full-1'],
    )
    await cluster.kill('reduced-1')
    await cluster.kill('full-1')
    const ids = await sendMany(full.digest, 2_000)
    await sendMany(full.welcome, 5)
    await cluster.restart('reduced-1')
    await cluster.until('the others have run', () => runs.length === 5)
    expect(claims.count).toBeLessThan(200)
    await cluster.until('it is reported', () => problems('reduced-1').length > 0)
    expect(problems('reduced-1')).toEqual([expect.stringMatching(/mail.digest .* no worker/)])
    expect(reports()).toHaveLength(1)
    expect(hooked).toEqual([expect.stringMatching(/^digest .*mail has no method digest/)])
    // The backlog has moved in bulk, without being offered to the worker job by job.
    const last = await cluster.run(web.jobs.get(ids.at(-1) as string))
    expect(last).toMatchObject({ state: 'waiting', attempts: 0, failures: [] })
    expect(cluster.node('reduced-1').metrics().applications.mail?.messages.received).toBeLessThan(
      200,
    )
    await cluster.restart('full-1')
    await cluster.until('the backlog has run', () => runs.length === 2_005, { withinMs: 60_000 })
    await cluster.until('health is back', () => problems('reduced-1').length === 0, {
      withinMs: 60_000,
    })
  })

  it('gives a new method to the one worker that has it, and reports nothing', async () => {
    const nodes = ['web', 'full-1', 'reduced-1', 'reduced-2']
    const { cluster, runs, hooked, reports, sendMany } = await setUp(stores, nodes)
    await sendMany(full.digest, 300)
    await cluster.until('all have run', () => runs.length === 300)
    expect([...new Set(runs), ...reports(), ...hooked]).toEqual(['digest full-1'])
  })

  it('runs a replayed job at once, although it was once delayed', async () => {
    const { cluster, web, runs } = await setUp(stores, ['web', 'full-1'])
    const notBefore = new Date(Date.now() + 30 * 86_400_000)
    const messageId = (await cluster.run(web.send(full.digest, 'fail', { notBefore }))) as string
    await cluster.run(web.jobs.runNow(messageId))
    while ((await cluster.run(web.deadLetters.replay({ messageId }))) === 0)
      await cluster.advance(50)
    await cluster.until('it has run again', () => runs.length === 2)
  })
})

it('does not report a method whose only worker is slow', async () => {
  const { cluster, runs, reports, sendMany } = await setUp(undefined, [
    'web',
    'full-1',
    'reduced-1',
  ])
  cluster.pause('full-1')
  await sendMany(full.digest, 10)
  await cluster.advance(2_800)
  cluster.resume('full-1')
  await cluster.until('all have run', () => runs.length === 10)
  expect(reports()).toEqual([])
})

it('reports the first invalid job with its field, until no such job is left', async () => {
  const { cluster, web, runs, hooked, reports, problems } = await setUp(undefined, [
    'web',
    'reduced-1',
  ])
  const send = async (payload: unknown) =>
    (await cluster.run(web.send(full.welcome, payload, { redeliveryMinMs: 3_600_000 }))) as string
  const ids = [await send({ address: 4_711 }), await send({})]
  await send(valid)
  await cluster.advance(600_000)
  expect(runs).toHaveLength(1)
  const detail = 'a stored job of mail.welcome does not match its schema at payload.address'
  expect(problems('reduced-1')).toEqual([detail])
  expect(reports()).toEqual([expect.stringContaining(detail)])
  expect(hooked).toEqual([expect.stringMatching(/^welcome .*payload.address/)])
  for (const id of ids) {
    expect(problems('reduced-1')).toEqual([detail])
    await cluster.run(web.jobs.cancel(id))
    await cluster.advance(15_000)
  }
  expect(problems('reduced-1')).toEqual([])
})

it('only the jobs of its ordering key wait behind a job without a method', async () => {
  const { cluster, web, runs } = await setUp(postgresStores(server), ['web', 'reduced-1'])
  const missing = await cluster.run(web.send(full.digest, valid, { orderingKey: 'ada' }))
  await cluster.run(web.send(full.welcome, valid, { orderingKey: 'ada' }))
  await cluster.run(web.send(full.welcome, valid, { orderingKey: 'bob' }))
  await cluster.run(web.send(full.welcome, valid))
  await cluster.until('the others have run', () => runs.length === 2)
  await cluster.advance(300)
  expect(runs).toHaveLength(2)
  while (!(await cluster.run(web.jobs.cancel(String(missing))))) await cluster.advance(50)
  await cluster.until('the key continues', () => runs.length === 3)
})
