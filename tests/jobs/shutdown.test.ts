// @module-tag ci
import { createServer } from 'node:http2'
import { silentLogger } from '@nodosum/kernel'
import type { Node } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { jobCluster, work } from './job-cluster.ts'
import { coded, reportCluster, reports, type Setup } from './report-cluster.ts'

const nodes = ['web', 'worker-1', 'worker-2']
const never = (): Promise<never> => new Promise(() => {})
const aborted = (signal: AbortSignal): Promise<unknown> =>
  new Promise((resolve) => signal.addEventListener('abort', resolve))

async function start(setup: Setup = {}) {
  const errors: unknown[] = []
  const logger = {
    ...silentLogger,
    error: (_: unknown, text?: string) => void errors.push(text),
    child: () => logger,
  }
  const jobs = await reportCluster({ nodes, options: { logger }, ...setup })
  const sleep = (ms: number) =>
    new Promise<void>((resolve) => void jobs.cluster.scheduler.after(ms, resolve))
  const stop = async (node: Node, close?: () => unknown) => {
    const report = await node.drain({ server: close && { close } })
    await node.close()
    return report
  }
  return { ...jobs, errors, sleep, stop }
}

describe.each(['shared', 'separate'] as const)('a drain with %s stores', (store) => {
  it.each(
    Object.entries({
      throws: (signal: AbortSignal) => aborted(signal).then(() => signal.throwIfAborted()),
      returns: (signal: AbortSignal) => aborted(signal).then(() => 'half done'),
      hangs: never,
    }),
  )(
    'returns a job that %s on its abort before the hooks, without using an attempt',
    async (_, react) => {
      let calls = 0
      const { cluster, web, run, runs, started, stop, errors } = await start({
        store,
        handle: ({ context }) => (calls++ === 0 ? react(context.signal) : 'done'),
      })
      const { id } = await run(web.enqueue(reports.export, 'a', { attempts: 1 }))
      const first = await started(1)
      const seen: unknown[] = []
      const hook = async () =>
        seen.push(first.context.signal.aborted, await web.jobs.result(reports.export, id))
      expect(await run(stop(cluster.node(first.node), hook))).toMatchObject({ complete: false })
      expect(seen).toEqual([true, 'done'])
      expect(runs.map(({ context }) => [context.attempt, context.redelivered])).toEqual([
        [1, false],
        [1, true],
      ])
      expect(errors).toEqual([])
    },
  )

  it('leaves no job behind that a hook has enqueued', async () => {
    const { cluster, run, names, stop, started } = await start({ store })
    const node = cluster.node('worker-1')
    await run(
      stop(node, async () => {
        await node.enqueue(reports.mail, 'now')
        await node.enqueue(reports.mail, 'later', { delayMs: 5_000 })
      }),
    )
    await started(2)
    await cluster.restart('worker-1')
    await cluster.advance(10_000)
    expect(names()).toEqual(['now', 'later'])
  })

  it.each([1, 3])(
    'of %i of 3 nodes lets a handler lock, enqueue and await the result',
    async (count) => {
      const results: string[] = []
      const jobs = await start({
        store,
        handle: async ({ name, node: id, context }): Promise<unknown> => {
          if (name === 'child') {
            context.draining.throwIfAborted()
            return store === 'shared' ? await context.step('only', () => 'CHILD') : 'CHILD'
          }
          const node = jobs.cluster.node(id)
          await jobs.sleep(3_000)
          await using _ = await node.lock('books')
          const child = await node.enqueue(reports.export, 'child')
          return void results.push(await node.jobs.result(reports.export, child.id))
        },
      })
      await jobs.run(jobs.web.enqueue(reports.mail, 'parent'))
      const busy = jobs.cluster.node((await jobs.started(1)).node)
      const leaving = [...new Set([busy, ...jobs.cluster.nodes])].slice(0, count)
      const [report] = await jobs.run(Promise.all(leaving.map((node) => jobs.stop(node))))
      expect(results).toEqual(['CHILD'])
      expect(jobs.names()).toEqual(['parent', 'child'])
      expect(report?.complete).toBe(true)
      expect(report?.durationMs).toBeLessThan(4_000)
    },
  )

  it('repeats no job, step or tick in a rolling deploy', async () => {
    const effects: string[] = []
    const ticks: number[] = []
    const jobs = await start({
      store,
      handle: async ({ name, context }): Promise<void> => {
        for (const step of ['a', 'b']) {
          const act = () => jobs.sleep(1_500).then(() => void effects.push(name + step))
          await (store === 'shared' ? context.step(step, act) : act())
        }
      },
    })
    const { cluster, run } = jobs
    const declare = (node: Node) =>
      node.schedule('sweep', { everyMs: 1_000 }, async ({ plannedAt }) => {
        ticks.push(plannedAt.getTime())
        await jobs.sleep(800)
      })
    cluster.nodes.forEach(declare)
    for (const id of nodes) {
      for (let index = 0; index < 10; index++) {
        await run(cluster.node(id).enqueue(reports.mail, `${id} ${index}`, { attempts: 1 }))
        await cluster.advance(200)
      }
      await run(jobs.stop(cluster.node(id), () => jobs.sleep(300)))
      declare(await cluster.restart(id))
    }
    await cluster.advance(40_000)
    expect([effects.length, new Set(effects).size]).toEqual([60, 60])
    expect(new Set(ticks.slice(1).map((ms, index) => ms - (ticks[index] as number)))).toEqual(
      new Set([1_000]),
    )
    expect(jobs.errors).toEqual([])
  })
})

it('a job whose lock ends with its drained node uses no attempt', async () => {
  const jobs = await start({
    handle: async ({ node }): Promise<void> => {
      await using lease = await jobs.cluster.node(node).lock('books')
      if (jobs.runs.length === 1) await aborted(lease.signal)
      lease.signal.throwIfAborted()
    },
  })
  const { id } = await jobs.run(jobs.web.enqueue(reports.export, 'a', { attempts: 1 }))
  await jobs.run(jobs.stop(jobs.cluster.node((await jobs.started(1)).node)))
  expect(await jobs.run(jobs.web.jobs.result(reports.export, id))).toBe('A')
})

it('a tick that returns early on its abort runs again', async () => {
  const { cluster, web, run, stop, sleep } = await start()
  const runners: Node[] = []
  for (const node of cluster.nodes)
    node.schedule(
      'sweep',
      { cron: '0 0 29 2 *' },
      ({ signal }) => runners.push(node) > 1 || aborted(signal),
    )
  await run(web.schedules.trigger('sweep'))
  await cluster.until('it runs', () => runners.length === 1)
  await run(stop(runners[0] as Node, () => sleep(1_000)))
  await cluster.until('it runs again', () => runners.length === 2, { withinMs: 2_000 })
})

it('a plain drain leaves a job running past its deadline, and can be undone', async () => {
  const { cluster, send, started, runs } = await jobCluster({ nodes: ['web', 'worker'] })
  await send(['held'])
  await started(1)
  await cluster.run(cluster.node('worker').drain({ deadlineMs: 1_000 }))
  await cluster.run(cluster.node('worker').undrain())
  await cluster.run(cluster.node('web').send(work.run, 'next'))
  await started(2)
  expect(runs[0]?.isRunning).toBe(true)
})

it('a shutdown fits the grace period although a job, a lock holder and a hook hang', async () => {
  const { cluster, web, run, started, stop, errors } = await start()
  await run(web.enqueue(reports.mail, 'held'))
  const node = cluster.node((await started(1)).node)
  await run(node.lock('books'))
  const startedMs = cluster.nowMs()
  // The deadlines of two drains must not add up.
  void node.drain({ deadlineMs: 10_000 })
  await run(stop(node, never))
  expect(cluster.nowMs() - startedMs).toBeGreaterThanOrEqual(37_000)
  expect(cluster.nowMs() - startedMs).toBeLessThan(39_000)
  expect(errors).toEqual([expect.stringContaining('close hooks did not finish')])
})

it('a hook that throws is logged, and the drain still ends', async () => {
  const { web, run, stop, errors } = await start()
  await run(stop(web, () => JSON.parse('')))
  expect(errors).toEqual([expect.stringContaining('close hooks failed')])
})

it('a drain from outside the hooks waits for them', async () => {
  const { cluster, web, run, sleep } = await start()
  const events: string[] = []
  const close = async () => {
    events.push('started')
    await sleep(1_000)
    events.push('finished')
  }
  void web.drain({ server: { close } })
  await cluster.until('the hook runs', () => events.length > 0, { withinMs: 2_000 })
  await run(web.drain())
  expect(events).toEqual(['started', 'finished'])
})

it('an HTTP/2 server does not pass for an application without a server', async () => {
  const { web } = await start({ nodes: ['web'] })
  await expect(web.drain({ server: createServer() })).rejects.toMatchObject(coded('CONFIG_INVALID'))
})

it('a SQLite file keeps neither an aborted job nor the job of a hook', async () => {
  const { cluster, run, started, names, errors } = await start({ store: 'sqlite' })
  const node = cluster.node('worker-1')
  await cluster.node('worker-2').drain()
  await node.enqueue(reports.mail, 'held', { attempts: 1 })
  await started(1)
  await cluster.node('worker-2').undrain()
  const close = () => node.enqueue(reports.mail, 'later', { delayMs: 1_000 })
  expect(await run(node.drain({ server: { close }, deadlineMs: 1_000 }))).toMatchObject({
    stored: 0,
  })
  await node.close()
  await started(3)
  expect(names().sort()).toEqual(['held', 'held', 'later'])
  expect(errors).toEqual([])
})
