// @module-tag ci
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { type JobContext, PermanentError } from 'nodosum'
import { describe, expect, it, vi } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { hourMs, inTransaction, reportCluster, reports, type Setup } from './report-cluster.ts'

const postgres = onePostgres()
const secret = randomBytes(32)
const payloadKeys = { current: () => ({ id: 'k', secret }), byId: () => secret }
const id = 'report'
const fields = { name: 'BankError', message: 'Zoë has no credit', code: 51, status: 402 }
const decline = (): Promise<never> => Promise.reject(Object.assign(new Error(), fields))
const forever = (): Promise<never> => new Promise(() => undefined)
const drained = ({ draining }: JobContext<number>) =>
  draining.aborted || once(draining, 'abort').then(() => true)

/** Starts one job, on one of three workers. */
async function start(setup: Setup, options: object = {}, name = 'held') {
  const jobs = await reportCluster({ nodes: ['web', 'worker-1', 'worker-2', 'worker-3'], ...setup })
  const { cluster, run, started, web } = jobs
  await run(web.enqueue(reports.export, name, { id, redeliveryMinMs: 1, ...options }))
  /** Drains the worker of the latest run, whose handler then reaches its next step. */
  const deploy = async () => {
    const count = jobs.runs.length
    const { node, context, end } = await started(count)
    const drain = cluster.node(node).drain()
    await run(Promise.resolve(drained(context)))
    context.step('next', () => 1).catch(end.reject)
    await run(drain)
    return await started(count + 1)
  }
  return { ...jobs, deploy, first: await started(1) }
}

describe.each<[string, Setup]>([
  ['one store in memory', {}],
  ['encrypted PostgreSQL', { store: postgres, options: { payloadKeys } }],
])('on %s', (_, setup) => {
  it('the first stored result wins over that of an attempt that has timed out', async () => {
    const slow = Promise.withResolvers<string>()
    const results: Promise<string>[] = []
    const handle: Setup['handle'] = ({ context: { step, attempt } }) =>
      void results.push(step('charge', () => (attempt === 1 ? slow.promise : `receipt ${attempt}`)))
    const { started } = await start({ ...setup, handle }, { handlerTimeoutMs: 500, attempts: 99 })
    await started(2)
    await results[1]
    slow.resolve('receipt 1')
    await started(3)
    expect(new Set(await Promise.all(results))).toEqual(new Set(['receipt 2']))
  })

  it('a retry neither repeats a step with an unstorable result nor gets a value', async () => {
    const render = vi.fn(() => 'x'.repeat(2_000_000))
    const { web, run, reaches } = await start({
      ...setup,
      handle: ({ context }) => context.step('render', render),
    })
    await reaches(id, 'dead')
    await run(web.jobs.retryAll(reports))
    await reaches(id, 'dead')
    const job = await run(web.jobs.get(reports.export, id))
    expect(job?.failures.at(-1)?.message).toMatch(/limit of 131072 bytes: store.*has already run/)
    expect(render).toHaveBeenCalledOnce()
  })

  it('a caught failure follows its attempt through deploys, but not into the retry of the dead letter', async () => {
    const { first, deploy, web, run, reaches, started } = await start(setup, { attempts: 1 })
    await first.context.step('pay', decline).catch(String)
    await expect((await deploy()).context.step('pay', () => 1)).rejects.toMatchObject(fields)
    const { context, end } = await deploy()
    await expect(context.step('pay', () => 1)).rejects.toMatchObject(fields)
    end.reject(new Error('no other way to pay'))
    await reaches(id, 'dead')
    await run(web.jobs.retryAll(reports))
    expect(await (await started(4)).context.step('pay', () => 1)).toBe(1)
  })

  it.each(['drain', 'close'])(
    'a caught failure survives a %s that cuts a step short',
    async (how) => {
      const { first, cluster, run, started } = await start(setup)
      await first.context.step('pay', decline).catch(String)
      first.context.step('render', forever).catch(String)
      const node = cluster.node(first.node)
      if (how === 'drain') await run(node.drain({ deadlineMs: 200 }))
      await run(node.close())
      const { context } = await started(2)
      expect(context.attempt).toBe(1)
      await expect(context.step('pay', () => 1)).rejects.toMatchObject(fields)
    },
  )
})

it('a rollback keeps the failure of a step, and undoes its unstorable result', async () => {
  const [{ first, deploy }, { pool }] = [await start({ store: postgres }), await postgres()]
  const step = ({ context }: typeof first, name: string, work: () => unknown) =>
    inTransaction(pool, (transaction) => context.step(name, work, { transaction }))
  await step(first, 'pay', decline).catch(String)
  await expect(step(first, 'credit', () => decline)).rejects.toThrow(PermanentError)
  const second = await deploy()
  await expect(step(second, 'pay', () => 1)).rejects.toMatchObject(fields)
  expect([await step(second, 'pay', () => 2), await step(second, 'credit', () => 3)]).toEqual([
    2, 3,
  ])
})

it('a postponed job tries its failed step again, also during a deploy', async () => {
  const { first, cluster, run, started } = await start({})
  await first.context.step('pay', decline).catch(String)
  const drain = cluster.node(first.node).drain()
  await cluster.advance(2_000)
  expect(() => first.context.postpone(10)).toThrow('postponed')
  first.end.resolve()
  await run(drain)
  expect(await (await started(2)).context.step('pay', () => 1)).toBe(1)
})

describe('a failed attempt', () => {
  it('waits for its running steps, and starts no others', async () => {
    const { first, cluster, runs, started } = await start({})
    const charge = Promise.withResolvers<string>()
    void first.context.step('charge', () => charge.promise)
    first.end.reject(new Error('no mail'))
    await cluster.advance(20_000)
    expect(runs.length).toBe(1)
    await expect(first.context.step('ship', () => 1)).rejects.toThrow('its attempt has failed')
    charge.resolve('first')
    expect(await (await started(2)).context.step('charge', () => 'second')).toBe('first')
  })

  it.each([5_000, hourMs])(
    'gives up on a step, and keeps its own error, with a timeout of %i ms',
    async (handlerTimeoutMs) => {
      const { first, cluster, web, run } = await start({}, { handlerTimeoutMs })
      void first.context.step('charge', forever)
      first.end.reject(new PermanentError('no address'))
      await cluster.advance(31_000)
      expect(await run(web.jobs.get(reports.export, id))).toMatchObject({
        state: 'dead',
        failures: [{ name: 'PermanentError' }],
      })
    },
  )
})

it.each<[string, boolean, (context: JobContext<number>) => unknown]>([
  [
    'the next step',
    false,
    async (context) => (await drained(context)) && context.step('pack', () => 1),
  ],
  [
    'throwIfAborted',
    false,
    async (context) => (await drained(context)) && context.draining.throwIfAborted(),
  ],
  ['an aborted API', false, ({ draining }) => setTimeout(hourMs, 0, { signal: draining })],
  [
    'an aborted step',
    false,
    ({ step, draining }) =>
      step('pack', () => setTimeout(hourMs, 0, { signal: AbortSignal.any([draining]) })),
  ],
  ['the deadline', false, ({ signal }) => setTimeout(hourMs, 0, { signal })],
  ['the work itself', true, async (context) => (await drained(context)) && decline()],
])('in a deploy, after an error from %s, isLastAttempt is %s', async (_, isFinal, work) => {
  const seen: boolean[] = []
  const handle: Setup['handle'] = async ({ context }) => {
    if (seen.length > 0) return await context.step('pack', () => 'packed')
    try {
      return await work(context)
    } finally {
      seen.push(context.isLastAttempt)
    }
  }
  const { first, cluster, run, reaches } = await start({ handle }, { attempts: 1 }, 'order')
  await run(cluster.node(first.node).drain())
  await run(cluster.node(first.node).close())
  await reaches(id, isFinal ? 'dead' : 'completed')
  expect(seen).toEqual([isFinal])
})

describe('a handler that has a copy of isLastAttempt', () => {
  /** Drains the worker of a job whose first step lasts until `packed` resolves. */
  async function fulfil() {
    const [done, packed] = [[] as string[], Promise.withResolvers<void>()]
    const handle: Setup['handle'] = async ({ context, node }) => {
      const { step, isLastAttempt } = context
      try {
        await step('pack', () => packed.promise)
        await step('ship', () => done.push(`shipped on ${node}`))
      } catch (error) {
        if (isLastAttempt) done.push('caught')
        throw error
      } finally {
        done.push('released')
      }
    }
    const jobs = await start({ handle }, { attempts: 1 }, 'order')
    const node = jobs.cluster.node(jobs.first.node)
    const drain = node.drain()
    await jobs.cluster.advance(10_000)
    return { ...jobs, done, node, drain, pack: packed.resolve }
  }

  it('runs on during a deploy', async () => {
    const { run, reaches, done, first, drain, pack } = await fulfil()
    pack()
    expect(await run(drain)).toMatchObject({ complete: true })
    await reaches(id, 'completed')
    expect(done).toEqual([`shipped on ${first.node}`, 'released'])
  })

  it('becomes a dead letter if it outlasts the drain', async () => {
    const { run, reaches, runs, done, node, drain, pack } = await fulfil()
    expect(await run(drain)).toMatchObject({ complete: false })
    await run(node.close())
    await reaches(id, 'dead')
    // The running step may yet succeed.
    expect(done).toEqual([])
    pack()
    await expect.poll(() => done).toEqual(['caught', 'released'])
    expect(runs.length).toBe(1)
  })
})

describe.each<[string, Setup]>([
  ['one store in memory', {}],
  ['encrypted PostgreSQL', { store: postgres, options: { payloadKeys } }],
])('on %s, after a deploy', (_, setup) => {
  class Declined extends Error {}

  /** Runs a job with one attempt, which a deploy moves after `pay`. */
  async function moveAfter(pay: (context: JobContext<number>) => Promise<unknown>, state: string) {
    let isPacking = false
    const handle: Setup['handle'] = async ({ context }) => {
      await pay(context)
      await context.step('pack', () => {
        isPacking = true
        return drained(context)
      })
      await context.step('ship', () => 1)
    }
    const jobs = await start({ ...setup, handle }, { attempts: 1 }, 'order')
    await jobs.cluster.until('the order is being packed', () => isPacking)
    await jobs.run(jobs.cluster.node(jobs.first.node).drain())
    await jobs.reaches(id, state)
    return jobs.runs.map(({ context }) => context.attempt)
  }

  it.each([
    ['rethrows', (error: unknown) => error],
    ['wraps', (cause: unknown) => new PermanentError('unexpected', { cause })],
  ])('a handler that %s what fails its instanceof test is dead-lettered', async (_, wrap) => {
    const done: string[] = []
    const attempts = await moveAfter(async ({ step }) => {
      await step('bank', () => done.push('bank') && decline()).catch(String)
      for (const card of ['a', 'b', 'ç d']) {
        try {
          await step(card, () => done.push(card) && Promise.reject(new Declined()))
        } catch (error) {
          if (!(error instanceof Declined)) throw wrap(error)
          await step(`invoice ${card}`, () => done.push('invoice'))
        }
      }
    }, 'dead')
    expect(done.join()).toBe('bank,a,invoice,b,invoice,ç d,invoice')
    expect(attempts).toEqual([1, 1])
  })

  it('a failure that is final during the deploy is handled on the same worker', async () => {
    const { first, cluster, run, reaches, runs } = await start(setup, { attempts: 1 })
    const ship = vi.fn(async () => (await drained(first.context)) && decline())
    const wasFinal = first.context.step('ship', ship).catch(() => first.context.isLastAttempt)
    await cluster.until('the step runs', () => ship.mock.calls.length > 0)
    const drain = cluster.node(first.node).drain()
    expect(await run(wasFinal)).toBe(true)
    expect(await run(first.context.step('refund', () => 1))).toBe(1)
    first.end.reject(first.context.draining.reason)
    await run(drain)
    await reaches(id, 'dead')
    expect(runs.length).toBe(1)
  })

  it('a copy that is rethrown after another step fails the job', async () => {
    const charge = vi.fn(() => Promise.reject(new Declined()))
    const attempts = await moveAfter(async ({ step }) => {
      await step('charge', charge).catch(async (error) => {
        await step('refund', () => 1)
        if (!(error instanceof Declined)) throw error
      })
    }, 'dead')
    expect([attempts, charge.mock.calls.length]).toEqual([[1, 1], 1])
  })
})

describe.each<[string, Setup]>([
  ['one store in memory', {}],
  ['encrypted PostgreSQL', { store: postgres, options: { payloadKeys } }],
])('on %s, an effect happens on one branch:', (_, setup) => {
  const nodes = ['web', 'worker-1']

  it('a failure stands after its fallback, and runs again if it is thrown', async () => {
    const done: string[] = []
    const handle: Setup['handle'] = async ({ context: { step, attempt } }) => {
      const once = (name: string) => step(name, () => (attempt === 1 ? decline() : done.push(name)))
      await once('card').catch(() => step('invoice', () => done.push('invoice')))
      await once('ship').catch(async (cause) => {
        await step('note', () => 1)
        throw new AggregateError([new Error('not shipped', { cause })])
      })
    }
    const { reaches } = await start({ ...setup, nodes, handle }, {}, 'order')
    await reaches(id, 'completed')
    expect(done).toEqual(['invoice', 'ship'])
  })

  it.each([true, false])('a replay needs force if the job has refunded: %s', async (refunds) => {
    const ship = vi.fn<() => unknown>().mockImplementationOnce(decline)
    const handle: Setup['handle'] = async ({ context: { step, isLastAttempt } }) => {
      await step('charge', () => 1)
      await step('ship', ship).catch(async (error) => {
        if (isLastAttempt && refunds) await step('refund', () => 1)
        throw error
      })
    }
    const { web, run, reaches } = await start({ ...setup, nodes, handle }, { attempts: 1 }, 'order')
    await reaches(id, 'dead')
    const messageId = (await run(web.jobs.get(reports.export, id)))?.messageId
    expect(await run(web.jobs.retryAll(reports))).toBe(refunds ? 0 : 1)
    if (refunds) {
      expect(await run(web.deadLetters.replay({}))).toBe(0)
      await expect(run(web.deadLetters.replay({ messageId }))).rejects.toThrow('isLastAttempt')
      await expect(web.deadLetters.replay({ force: true })).rejects.toThrow('pass its messageId')
      expect(await run(web.deadLetters.replay({ messageId, force: true }))).toBe(1)
    }
    await reaches(id, 'completed')
    expect(ship).toHaveBeenCalledTimes(2)
  })

  it('a last attempt that its own node holds is dead-lettered by a close', async () => {
    const jobs = await reportCluster({ ...setup, nodes })
    const worker = jobs.cluster.node('worker-1')
    await jobs.run(worker.enqueue(reports.export, 'held', { id, attempts: 1 }))
    expect((await jobs.started(1)).context.isLastAttempt).toBe(true)
    await jobs.run(worker.close())
    await jobs.reaches(id, 'dead')
  })
})

it('a left-out fallback is found behind more than 1,000 steps', async () => {
  class Declined extends Error {}
  const card = vi.fn(() => Promise.reject(new Declined()))
  const handle: Setup['handle'] = async ({ context: { step } }) => {
    for (let row = 0; row < 1_010; row++) await step(`row ${row}`, () => 1)
    await step('card', card).catch((error) => {
      if (!(error instanceof Declined)) throw error
      return step('invoice', () => 1)
    })
    throw new Error('the cache is down')
  }
  const { web, run, reaches } = await start({ handle }, {}, 'order')
  await reaches(id, 'dead')
  const job = await run(web.jobs.get(reports.export, id))
  expect(job?.failures.at(-1)?.message).toMatch(/invoice.*name or code/)
  expect(card).toHaveBeenCalledOnce()
})
