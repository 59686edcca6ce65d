// @module-tag ci

import { anyNode, RetryAfterError } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered } from './job-cluster.ts'
import { hourMs, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()
const options = { layers: { messaging: { handlerConcurrencyMax: 1 } } }

describe.each([
  ['one store in memory', 'shared'],
  ['SQLite', 'sqlite'],
  ['PostgreSQL', postgres],
] as const)('on %s', (kind, store) => {
  /** Starts `held 1`, with `held 2` and `third` behind it. */
  async function queueOfThree(id?: string) {
    const parts = await reportCluster({ store, options })
    const { web, run, started } = parts
    const first = await run(web.enqueue(reports.export, 'held 1', { id }))
    await run(web.enqueueMany(reports.export, ['held 2', 'third']))
    return { ...parts, first: { ...first, ...(await started(1)) } }
  }

  it.each([
    { how: 'fails', id: undefined },
    { how: 'postpones itself', id: undefined },
    ...(kind === 'SQLite' ? [] : [{ how: 'postpones itself', id: 'own' }]),
  ])(
    'a job with the id $id that $how goes behind the jobs that are ready when it is due',
    async ({ how, id }) => {
      const { cluster, web, run, started, names, first, reaches } = await queueOfThree(id)
      if (how === 'fails') first.end.reject(new RetryAfterError(1))
      else {
        expect(() => first.context.postpone(1)).toThrow()
        first.end.resolve()
      }
      const second = await started(2)
      await reaches(first.messageId, 'waiting')
      // Only a poll shows that the store has made the job ready.
      await run(web.enqueue(reports.mail, 'urgent', { priority: 1, delayMs: 20 }))
      await cluster.advance(600)
      await run(web.enqueue(reports.export, 'later'))
      second.end.resolve()
      ;(await started(5)).end.resolve()
      await started(6)
      expect(names()).toEqual(['held 1', 'held 2', 'urgent', 'third', 'held 1', 'later'])
    },
  )

  it('a delayed job first runs in the place of its enqueue', async () => {
    const { cluster, web, run, started, names } = await reportCluster({ store, options })
    const { id } = await run(web.enqueue(reports.export, 'delayed', { delayMs: hourMs }))
    await run(web.enqueueMany(reports.export, ['held', 'last']))
    const held = await started(1)
    await run(web.jobs.runNow(reports.export, id))
    await cluster.advance(600)
    held.end.resolve()
    await started(3)
    expect(names()).toEqual(['held', 'delayed', 'last'])
  })

  it('jobs that postpone themselves leave turns to each other, and to the queues of other targets', async () => {
    const { cluster, web, run, names } = await reportCluster({
      store,
      options: { ...options, tags: { zone: 'a' } },
      handle: async ({ name, context }) => {
        await new Promise<void>((resolve) => void cluster.scheduler.after(30, resolve))
        if (name !== 'last') context.postpone(1)
      },
    })
    await run(web.enqueueMany(reports.export, numbered('poller', 6)))
    await run(web.enqueue(reports.export, 'last', { to: anyNode({ tags: { zone: 'a' } }) }))
    await cluster.until('all have run', () => new Set(names()).size === 7)
    expect(names().indexOf('last')).toBeLessThan(12)
    await run(web.jobs.cancelAll(reports))
  })
})

describe.each([
  ['one store in memory', 'shared'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it('a job that a deploy moves keeps its place', async () => {
    const { cluster, web, run, started, names } = await reportCluster({ store, options })
    await run(web.enqueueMany(reports.export, ['held', 'second']))
    const { context, end } = await started(1)
    await run(web.jobs.pause(reports))
    context.draining.addEventListener('abort', () => end.reject(context.draining.reason))
    await run(cluster.node('worker-1').drain())
    await cluster.restart('worker-1')
    await cluster.advance(700)
    await run(web.jobs.resume(reports))
    ;(await started(2)).end.resolve()
    await started(3)
    expect(names()).toEqual(['held', 'held', 'second'])
  })

  it('a retry stays ahead of the later jobs of its ordering key', async () => {
    const { web, run, started, names } = await reportCluster({ store, options })
    await run(web.enqueueMany(reports.export, ['held', 'same key'], { orderingKey: 'key' }))
    await run(web.enqueue(reports.export, 'other'))
    ;(await started(1)).end.reject(new RetryAfterError(1))
    ;(await started(3)).end.resolve()
    await started(4)
    expect(names()).toEqual(['held', 'other', 'held', 'same key'])
  })
})
