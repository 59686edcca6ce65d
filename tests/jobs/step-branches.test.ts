// @module-tag ci
import { once } from 'node:events'
import type { JobContext } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { inTransaction, reportCluster, reports, type Setup } from './report-cluster.ts'

const postgres = onePostgres()
const id = 'order'
type Context = JobContext<number>

class Declined extends Error {
  code = 'declined'
  config = { headers: { authorization: 'sesame' } }
  response = { status: 402, url: 'https://bank.test/?key=sesame', headers: { cookie: 'sesame' } }
}
const decline = (): Promise<never> => Promise.reject(new Declined('no credit'))
const busy = (): Promise<never> => Promise.reject(new Error('busy'))
const nothing = (): void => undefined

/** Starts one job. Its handler is told whether this is the first run. */
async function start(handle: (context: Context, isFirst: boolean) => unknown, setup: Setup = {}) {
  let count = 0
  const jobs = await reportCluster({
    nodes: ['web', 'worker-1', 'worker-2'],
    ...setup,
    handle: async ({ context }) => void (await handle(context, ++count === 1)),
  })
  await jobs.run(jobs.web.enqueue(reports.export, 'order', { id, redeliveryMinMs: 1 }))
  const lastError = async () =>
    (await jobs.run(jobs.web.jobs.get(reports.export, id)))?.failures.at(-1)?.message
  return { ...jobs, lastError }
}

const interruptions: Record<string, (context: Context) => unknown> = {
  'a failed step': ({ step }) => step('ship', busy),
  'an error outside the steps': busy,
  postpone: ({ postpone }) => postpone(1),
  'a drain': async ({ draining, step }) => {
    if (!draining.aborted) await once(draining, 'abort')
    await step('ship', nothing)
  },
}
const otherBranches: Record<string, (context: Context, cancel: () => void) => unknown> = {
  'begins a step': ({ step }, cancel) => step('cancel', cancel),
  returns: nothing,
  'hides the refusal': ({ step, postpone }, cancel) =>
    step('cancel', cancel).catch(() => postpone(1)),
}

describe.each<[string, Setup]>([
  ['one store in memory', {}],
  ['PostgreSQL', { store: postgres }],
])('on %s', (_, setup) => {
  const cases = Object.keys(interruptions)
    .flatMap((how) => Object.keys(otherBranches).map((branch) => [how, branch] as const))
    // A refused step takes seconds of real time.
    .filter(([, branch]) => !setup.store || branch === 'returns')

  it.each(cases)('after %s, a branch that %s is dead until it is fixed', async (how, branch) => {
    const done: string[] = []
    let isDeclined = (error: Declined): boolean => error instanceof Declined
    const { cluster, web, run, runs, reaches, started, lastError } = await start(
      async (context, isFirst) => {
        const { step } = context
        if (!isFirst) await step('added by a release', nothing)
        const error = await step('charge', decline).catch((error: Declined) => error)
        if (!isDeclined(error)) return otherBranches[branch]?.(context, () => done.push('cancel'))
        await step('invoice', () => done.push('invoice'))
        if (isFirst) await interruptions[how]?.(context)
        return await step('ship', () => done.push('ship'))
      },
      setup,
    )
    await cluster.until('the invoice is out', () => done.length > 0)
    if (how === 'a drain') await run(cluster.node((await started(1)).node).drain())
    await reaches(id, 'dead')
    expect(await lastError()).toMatch(/charge.*(invoice|ship).*another branch.*name or code/)
    await run(web.deadLetters.replay({}))
    await reaches(id, 'dead')
    expect([done, runs.length]).toEqual([['invoice'], 3])
    isDeclined = (error) => error.response.status === 402
    await run(web.deadLetters.replay({}))
    await reaches(id, 'completed')
    expect(done).toEqual(['invoice', 'ship'])
  })

  it('the reaction to a failure that is over need not recur', async () => {
    let runs = 0
    const { reaches } = await start(async ({ step, postpone }, isFirst) => {
      await step('optional', decline).catch(nothing)
      await step('ship', isFirst ? busy : nothing).catch(async (error) => {
        await step('note', nothing)
        throw error
      })
      if (++runs === 1) postpone(1)
      await step('mail', nothing)
    }, setup)
    await reaches(id, 'completed')
  })
})

it('a rollback does not hide the earlier branch, and no secret is stored', async () => {
  const { pool } = await postgres()
  const { reaches, lastError, schema } = await start(
    async (context) => {
      const step = (name: string, work: () => unknown) =>
        inTransaction(pool, (transaction) => context.step(name, work, { transaction }))
      await step('charge', decline).catch(async (error) => {
        if (!(error instanceof Declined)) return
        await step('invoice', busy).finally(() =>
          expect.poll(async () => (await records()).join()).toContain('step invoice'),
        )
      })
    },
    { store: postgres },
  )
  async function records(): Promise<string[]> {
    const { rows } = await pool.query(`SELECT name, value FROM ${schema}.job_records`)
    return rows.map(({ name, value }) => name + Buffer.from(value.split(' ')[1] ?? '', 'base64'))
  }
  await reaches(id, 'dead')
  expect(await lastError()).toMatch(/charge.*invoice.*another branch/)
  expect((await records()).join()).toContain('"status":402')
  expect((await records()).join()).not.toContain('sesame')
})

it('a step that is retried beside the other branch does not excuse it', async () => {
  const { reaches, lastError } = await start(({ step }, isFirst) => {
    const charged = step('charge', decline)
    const paid = charged.catch((error) =>
      step(error instanceof Declined ? 'invoice' : 'cancel', nothing),
    )
    if (isFirst) return step('pack', () => paid.then(busy))
    return Promise.all([paid, charged.catch(nothing).then(() => step('pack', nothing))])
  })
  await reaches(id, 'dead')
  expect(await lastError()).toMatch(/charge.*invoice.*another branch/)
})

it('a new step waits for a slow branch that is still on the earlier path', async () => {
  const [done, packed] = [[] as string[], Promise.withResolvers<void>()]
  const { cluster, reaches, started } = await start(async ({ step }, isFirst) => {
    const paid = step('charge', decline).catch(() => step('invoice', nothing))
    if (isFirst) return await paid.then(() => step('label', busy))
    await Promise.all([
      paid.then(() => step('receipt', () => done.push('receipt'))),
      step('pack', () => packed.promise).then(() => step('label', nothing)),
    ])
  })
  await started(2)
  await cluster.advance(20_000)
  packed.resolve()
  await reaches(id, 'completed')
  expect(done).toEqual(['receipt'])
})

it('a loop over the rows that are left may omit steps', async () => {
  const { reaches } = await start(async ({ step }, isFirst) => {
    for (const row of isFirst ? [1, 2, 3] : [2])
      await step(`row ${row}`, row === 2 ? decline : nothing).catch(nothing)
    await step('report', isFirst ? busy : nothing)
    await step('archive', nothing)
  })
  await reaches(id, 'completed')
})

it('a run may go its own way after an exact copy', async () => {
  const cause = new AggregateError([Object.assign(new Error('refused'), { code: 'ECONNREFUSED' })])
  const error = new TypeError('fetch failed', { cause })
  const seen: unknown[] = []
  const { reaches } = await start(async ({ step, postpone }, isFirst) => {
    await step('optional', () => Promise.reject(error)).catch((one) => seen.push(one))
    if (isFirst) await step('remind', nothing).then(() => postpone(1))
    await step('ship', nothing)
  })
  await reaches(id, 'completed')
  expect(seen[0]).toBe(error)
  expect(seen[1]).toMatchObject({ cause: { errors: [{ code: 'ECONNREFUSED' }] } })
})
