// @module-tag ci
/** Crosses each kind of stored work with each way in which a run ends, so that no path can miss a rule. */
import { once } from 'node:events'
import {
  contract,
  event,
  type JobContext,
  job,
  message,
  type Node,
  PermanentError,
  RetryAfterError,
} from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { hourMs, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()
const payload = z.string()
const limits = { handlerTimeoutMs: 30_000 }
const placed = event('orders.placed', { payload })
const work = contract('work', {
  job: job({ payload, attempts: 2, ...limits }),
  subscriber: job({ on: placed, attempts: 2, ...limits }),
  tick: job({ payload, attempts: 2, ...limits }),
  message: message({ payload, guarantee: 'at-least-once', deliveriesMax: 2, ...limits }),
})
const rarely = { cron: '0 9 29 2 *' }

interface Kind {
  start(web: Node): Promise<unknown>
  /** Enqueues more work for the same handler. Only these kinds have `draining` and `postpone`. */
  more?(node: Pick<Node, 'enqueue' | 'emit'>, options?: { delayMs: number }): Promise<unknown>
}

const kinds: Record<string, Kind> = {
  'a job': {
    start: (web) => web.enqueue(work.job, 'all'),
    more: (node, options) => node.enqueue(work.job, 'more', options),
  },
  'a subscriber': {
    start: (web) => web.emit(placed, 'all'),
    more: (node, options) =>
      options ? node.enqueue(work.subscriber, 'more', options) : node.emit(placed, 'more'),
  },
  'a stored tick': {
    async start({ jobs }) {
      await jobs.setSchedule(work.tick, 'all', { id: 'nightly', ...rarely })
      await jobs.runSchedule(work.tick, 'nightly')
    },
    more: (node, options) => node.enqueue(work.tick, 'more', options),
  },
  'a declared tick': { start: (web) => web.schedules.trigger('nightly') },
  'a message with a guarantee': { start: (web) => web.send(work.message, 'all') },
}

interface Scene {
  /** The worker of the first run. */
  readonly worker: Node
  readonly web: Node
  readonly kill: () => Promise<void>
  readonly sleep: (ms: number) => Promise<void>
  readonly more: () => Promise<unknown>
  readonly moreLater: () => Promise<unknown>
}

interface Ending {
  /** The first run. Later ones return at once, unless `isRepeated`. */
  run(context: JobContext, scene: Scene): unknown
  readonly isRepeated?: true
  /** What happens to the first run. */
  event?(scene: Scene, messageId: string): Promise<unknown>
  /** The attempt number of each run. */
  readonly attempts: readonly number[]
  readonly isDead?: true
  readonly needsJobContext?: true
}

const fail = (): never => {
  throw new Error('the warehouse is down')
}
const returnOnAbort: Ending['run'] = ({ signal }) => once(signal, 'abort')
const throwOnAbort: Ending['run'] = ({ signal }) =>
  once(signal, 'abort').then(() => signal.throwIfAborted())
const deploy = ({ worker }: Scene): Promise<void> =>
  worker.drain({ deadlineMs: 10_000 }).then(() => worker.close())
async function pollDraining({ draining }: JobContext, { sleep }: Scene): Promise<void> {
  while (!draining.aborted) await sleep(100)
}

const aborts: Record<string, Pick<Ending, 'event' | 'attempts'>> = {
  'its timeout': { attempts: [1, 2] },
  'jobs.stop': { event: ({ web }, id) => web.jobs.stop(id), attempts: [1] },
  "a drain's deadline": { event: deploy, attempts: [1, 1] },
  "a drain's deadline with close hooks": {
    event: ({ worker }) =>
      worker
        .drain({ deadlineMs: 1_000, server: { close: async () => undefined } })
        .then(() => worker.close()),
    attempts: [1, 1],
  },
  'a close': { event: ({ worker }) => worker.close(), attempts: [1, 1] },
}

const inDrain = (run: Ending['run'], attempts: readonly number[]): Ending => ({
  ...{ run, attempts, event: deploy },
  needsJobContext: true,
})

const endings: Record<string, Ending> = {
  returns: { run: () => undefined, attempts: [1] },
  'throws once': { run: fail, attempts: [1, 2] },
  'always throws': { run: fail, isRepeated: true, attempts: [1, 2], isDead: true },
  'throws a PermanentError': {
    run: () => Promise.reject(new PermanentError('a bug')),
    attempts: [1],
    isDead: true,
  },
  'hangs beyond its timeout': { run: () => new Promise(() => undefined), attempts: [1, 2] },
  'is killed': {
    run: () => new Promise(() => undefined),
    event: ({ kill }) => kill(),
    attempts: [1, 2],
  },
  'has taken its signal, and finishes during a drain': {
    run: ({ signal }, { sleep }) => sleep(3_000).then(() => signal.throwIfAborted()),
    event: deploy,
    attempts: [1],
  },
  ...Object.fromEntries(
    Object.entries(aborts).flatMap(([name, abort]) => [
      [`returns after ${name}`, { ...abort, run: returnOnAbort }],
      [`throws after ${name}`, { ...abort, run: throwOnAbort }],
    ]),
  ),
  postpones: { run: ({ postpone }) => postpone(1_000), attempts: [1, 1], needsJobContext: true },
  'returns after it has read that draining has aborted': inDrain(pollDraining, [1, 1]),
  'returns after its listener has heard draining abort': inDrain(
    ({ draining }) => once(draining, 'abort'),
    [1, 1],
  ),
  'swallows the error of draining': inDrain(
    ({ draining }, { sleep }) =>
      sleep(3_000)
        .then(() => draining.throwIfAborted())
        .catch(() => undefined),
    [1, 1],
  ),
  'wraps the error of an API that draining has aborted': inDrain(
    ({ draining }) =>
      once(new EventTarget(), 'never', { signal: draining }).catch((cause: unknown) => {
        throw new Error('the export has failed', { cause })
      }),
    [1, 1],
  ),
  'has looked at draining only before the drain': inDrain(
    ({ draining }, { sleep }) => draining.aborted || sleep(3_000),
    [1],
  ),
  'enqueues its rest in a drain': inDrain(
    (context, scene) => pollDraining(context, scene).then(scene.more),
    [1],
  ),
  'stops for a drain, and only plans its next run': inDrain(
    (context, scene) => pollDraining(context, scene).then(scene.moreLater),
    [1, 1],
  ),
  'has enqueued its method only before the drain': inDrain(
    (context, scene) => scene.more().then(() => pollDraining(context, scene)),
    [1, 1],
  ),
  'stops for a drain while other code of its node enqueues its method': {
    ...inDrain(
      (context, scene) => pollDraining(context, scene).then(() => scene.sleep(3_000)),
      [1, 1],
    ),
    event: (scene) => Promise.all([deploy(scene), scene.sleep(2_000).then(scene.more)]),
  },
}

describe.each(Object.entries(kinds))('%s', (_, kind) => {
  const applicable = Object.entries(endings).filter(([, one]) => kind.more || !one.needsJobContext)
  it.each(applicable)('that %s', async (_, ending) => {
    const attempts: number[] = []
    const first = Promise.withResolvers<{ scene: Scene; messageId: string }>()
    const handlerOf = (id: string) => async (name: string, given: unknown) => {
      const context = given as JobContext
      if (name === 'more' || (attempts.push(context.attempt) > 1 && !ending.isRepeated)) return
      const worker = cluster.node(id)
      const scene: Scene = {
        ...{ worker, web },
        kill: () => cluster.kill(id),
        sleep: (ms) => new Promise((resolve) => void cluster.scheduler.after(ms, resolve)),
        more: async () => await kind.more?.(worker),
        moreLater: async () => await kind.more?.(worker, { delayMs: 120_000 }),
      }
      first.resolve({ scene, messageId: context.messageId })
      await ending.run(context, scene)
    }
    const cluster = await createTestCluster({
      nodes: ['web', 'a', 'b'],
      time: 'virtual',
      options: (id) => {
        const run = handlerOf(id)
        const handlers = { job: run, subscriber: run, tick: run, message: run }
        const applications = id === 'web' ? [] : [work.implement(handlers)]
        return { voters: ['web'], subscribers: [work], applications }
      },
    })
    onTestFinished(() => cluster.close())
    const web: Node = cluster.node('web')
    for (const id of ['a', 'b'])
      cluster
        .node(id)
        .schedule('nightly', { ...rarely, attempts: 2, ...limits }, (context) =>
          handlerOf(id)('all', context),
        )
    await cluster.advance(1_500)

    await cluster.run(kind.start(web))
    const { scene, messageId } = await cluster.run(first.promise)
    await cluster.advance(200)
    if (ending.event) await cluster.run(ending.event(scene, messageId))
    const isPending = async (): Promise<boolean> =>
      (await cluster.run(web.jobs.list())).jobs.length > 0
    for (let polls = 0; polls < 100 && (await isPending()); polls++) await cluster.advance(2_000)

    const dead = (await cluster.run(web.deadLetters.list())).length
    expect({ attempts, dead, isPending: await isPending() }).toEqual({
      attempts: ending.attempts,
      dead: ending.isDead ? 1 : 0,
      isPending: false,
    })
  })
})

describe.each([
  ['one store in memory', 'shared'],
  ['PostgreSQL', postgres],
] as const)('on %s, a failed job', (_, store) => {
  const id = 'sales'
  it.each([
    { by: 'itself', delayMs: 0, retryMs: 1, names: ['held', 'next'], dead: 1 },
    { by: 'itself', delayMs: 300, retryMs: hourMs, names: ['held', 'next'], dead: 1 },
    { by: 'itself', delayMs: hourMs, retryMs: 1, names: ['held', 'held'], dead: 0 },
    { by: 'its node', delayMs: 0, retryMs: 1, names: ['held', 'next'], dead: 0 },
    { by: 'its node', delayMs: 300, retryMs: hourMs, names: ['held', 'next'], dead: 0 },
  ])(
    'replaced by $by in $delayMs ms, with a retry in $retryMs ms, leaves $dead dead letters',
    async ({ by, delayMs, retryMs, ...expected }) => {
      const plan = (node: Pick<Node, 'enqueue'>): Promise<unknown> =>
        node.enqueue(reports.export, 'next', { id, replace: true, delayMs })
      const { cluster, web, run, runs, names, started } = await reportCluster({
        store,
        handle: async ({ context }) => {
          if (by === 'itself' && runs.length === 1) await plan(context.node)
        },
      })
      await run(web.enqueue(reports.export, 'held', { id }))
      const { end } = await started(1)
      if (by !== 'itself') await run(plan(cluster.node('worker-1')))
      end.promise.catch(() => undefined)
      end.reject(new RetryAfterError(retryMs))
      ;(await started(2)).end.resolve()
      const dead = (await run(web.deadLetters.list())).length
      expect({ names: names(), dead }).toEqual(expected)
    },
  )
})
