// @module-tag ci
import { silentLogger } from '@nodosum/kernel'
import { message, ownerOf, RetryAfterError } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { jobCluster, numbered, work } from './job-cluster.ts'

const nodes = ['web', 'worker-1', 'worker-2']

describe.each([1, 2])('jobs in a simulated cluster, seed %i', (seed) => {
  it('reach a new worker within a second, and a fast worker does more than a slow one', async () => {
    const limits = { handlerConcurrencyMax: 2 }
    const jobs = await jobCluster({
      nodes,
      seed,
      limits,
      handle: ({ node }): unknown => jobs.sleep(node === 'worker-1' ? 5_000 : 50),
    })
    await jobs.cluster.run(jobs.cluster.node('worker-2').close())
    await jobs.send(numbered('job', 100))
    await jobs.started(2)
    await jobs.cluster.restart('worker-2')
    await jobs.cluster.until('it helps', () => jobs.runs.at(-1)?.node === 'worker-2', {
      withinMs: 1_000,
    })
    await jobs.settled()
    expect(jobs.runs.filter(({ node }) => node === 'worker-1').length).toBeLessThan(10)
  })

  it.each([2, 25])('lose only the poison job, with %i attempts each', async (deliveriesMax) => {
    const limits = { handlerConcurrencyMax: 5 }
    const jobs = await jobCluster({
      nodes: ['web', 'worker'],
      seed,
      limits,
      handle: (): unknown => jobs.sleep(300),
    })
    const { cluster, running } = jobs
    const [poison] = await jobs.send(['held poison', ...numbered('innocent', 30)], {
      deliveriesMax,
    })
    const attempts = Math.min(10, deliveriesMax)
    for (let crash = 0; crash < attempts; crash++) {
      await cluster.until(
        'the poison runs',
        () => running().some(({ name }) => name === 'held poison'),
        { withinMs: 3_600_000 },
      )
      await cluster.advance(100)
      await cluster.restart('worker')
    }
    expect(await jobs.settled()).toMatchObject([{ messageId: poison, attempts }])
    expect(
      Math.max(
        ...jobs.runs.map(({ name, context }) => (name === 'held poison' ? 0 : context.attempt)),
      ),
    ).toBe(2)
  })

  it('outlive a crash of their sender, which learns their outcomes after its restart', async () => {
    const { cluster, send, started, runs, running, settled } = await jobCluster({ nodes, seed })
    await send(numbered('held', 6))
    await started(6)
    await cluster.kill('web')
    runs[0]?.finish()
    await cluster.restart('web')
    await cluster.advance(120_000)
    expect(running()).toHaveLength(5)
    for (const run of runs) run.finish()
    expect(await settled()).toEqual([])
    expect(runs).toHaveLength(6)
  })

  it('are aborted on a worker that is cut off before they start elsewhere', async () => {
    const { cluster, send, started, runs } = await jobCluster({ nodes, seed })
    await send(['held'])
    await started(1)
    const first = runs[0]?.node ?? ''
    cluster.partition(
      [first],
      nodes.filter((id) => id !== first),
    )
    await started(2)
    expect(runs[1]?.beside.length).toBe(0)
    expect(runs[1]?.context).toMatchObject({ attempt: 2, redelivered: true })
  })

  it('are taken back from a worker whose slot a plain message has taken', async () => {
    const { cluster, send, started, runs } = await jobCluster({
      nodes,
      seed,
      limits: { handlerConcurrencyMax: 1 },
    })
    await send(['warm-up'], { to: 'worker-1' })
    await started(1)
    await cluster.run(cluster.node('worker-1').send(work.plain, 'held', { to: 'worker-1' }))
    await started(2)
    await send(numbered('job', 10))
    await started(12, 2_000)
    expect(cluster.node('web').metrics().stored?.failed).toBe(1)
    expect(runs.at(-1)).toMatchObject({
      node: 'worker-2',
      context: { attempt: 1, redelivered: false },
    })
  })

  it('follow their key to its next owner', async () => {
    const { cluster, send, started, runs, names } = await jobCluster({
      nodes,
      seed,
      limits: { handlerConcurrencyMax: 1 },
    })
    await send(['held', ...numbered('job', 5)], { to: ownerOf('cart') })
    await started(1)
    void cluster.node(runs[0]?.node ?? '').drain()
    await started(6, 5_000)
    expect(names()).toEqual(['held', ...numbered('job', 5)])
  })

  it("use a worker's share of the cluster's concurrency while the coordinator is blocked", async () => {
    const limits = { clusterConcurrencyMax: 6 }
    const jobs = await jobCluster({ nodes, seed, limits, handle: (): unknown => jobs.sleep(200) })
    const { cluster, runs } = jobs
    await jobs.send(numbered('job', 150))
    await jobs.started(40)
    cluster.pause('worker-1')
    const before = runs.length
    await cluster.advance(2_000)
    // Three slots, with time for ten jobs each.
    expect(runs.length - before).toBeGreaterThanOrEqual(27)
    cluster.resume('worker-1')
    await jobs.settled()
    expect(Math.max(...runs.map(({ beside }) => beside.length + 1))).toBe(6)
  })

  it.each([1, 2, 7])(
    'share a concurrency limit of %i exactly, through pauses and restarts',
    async (max) => {
      const workers = ['worker-1', 'worker-2', 'worker-3']
      const jobs = await jobCluster({
        nodes: ['web', ...workers],
        seed,
        limits: { clusterConcurrencyMax: max },
        handle: (): unknown => jobs.sleep(100 + ((jobs.runs.length * 137 * seed) % 700)),
      })
      const { cluster, runs } = jobs
      await jobs.send(numbered('job', 80 * max))
      for (const id of workers) {
        cluster.pause(id)
        await cluster.advance(1_500)
        cluster.resume(id)
        await cluster.run(cluster.node(id).drain())
        await cluster.run(cluster.node(id).close())
        await cluster.restart(id)
        await cluster.until(
          'it gets a turn',
          () => jobs.running().some(({ node }) => node === id),
          { withinMs: 5_000 },
        )
      }
      await jobs.started(80 * max, 120_000)
      await jobs.settled()
      // Idle workers hold no permits, so one worker can have them all.
      await jobs.send(numbered('held', max), { to: 'worker-3' })
      await cluster.until('all run', () => jobs.running().length === max, { withinMs: 1_000 })
      expect(Math.max(...runs.map(({ beside }) => beside.length + 1))).toBe(max)
    },
  )

  it('keep their cluster-wide limits through a rolling restart', async () => {
    const limits = { clusterConcurrencyMax: 3, clusterRate: { max: 10, perMs: 10_000 } }
    const jobs = await jobCluster({ nodes, seed, limits, handle: (): unknown => jobs.sleep(700) })
    const { cluster, runs } = jobs
    await jobs.send(numbered('job', 50))
    for (const [index, id] of ['worker-1', 'worker-2'].entries()) {
      await jobs.started(15 + 10 * index)
      await cluster.run(cluster.node(id).drain())
      await cluster.run(cluster.node(id).close())
      await cluster.restart(id)
    }
    await jobs.started(50, 45_000)
    expect(Math.max(...runs.map(({ beside }) => beside.length + 1))).toBe(3)
    expect(
      Math.min(...runs.slice(10).map(({ atMs }, index) => atMs - (runs[index]?.atMs ?? 0))),
    ).toBeGreaterThanOrEqual(10_000)
  })
})

it('starts short crashed jobs one at a time, and in groups once many have finished', async () => {
  const jobs = await jobCluster({
    nodes: ['web', 'worker'],
    limits: { handlerConcurrencyMax: 200 },
    handle: ({ context }): unknown => jobs.sleep(context.attempt === 1 ? 600_000 : 20),
  })
  await jobs.send(numbered('job', 200))
  await jobs.started(200)
  await jobs.cluster.restart('worker')
  expect(await jobs.settled()).toEqual([])
  const atOnce = jobs.runs
    .slice(200)
    .map(({ beside }) => 1 + beside.filter(({ context }) => context.attempt > 1).length)
  expect([Math.max(...atOnce.slice(0, 64)), Math.max(...atOnce)]).toEqual([1, 4])
})

it('warns of the jobs that a drain leaves on its disk', async () => {
  const warnings: unknown[] = []
  const logger = {
    ...silentLogger,
    warn: (fields: unknown) => void warnings.push(fields),
    child: () => logger,
  }
  const { cluster, send } = await jobCluster({ nodes: ['web'], options: { logger } })
  await send(numbered('job', 3))
  expect(await cluster.run(cluster.node('web').drain())).toMatchObject({ stored: 3 })
  expect(warnings).toContainEqual(expect.objectContaining({ event: 'message.stranded', count: 3 }))
})

it('rejects job options that would have no effect', () => {
  const handlers = { run: () => undefined, once: () => undefined, plain: () => undefined }
  expect(() => message({ payload: z.string(), priority: 1 })).toThrow(/priority requires guarantee/)
  expect(() => message({ payload: z.string(), guarantee: 'at-least-once', priority: 0.5 })).toThrow(
    /an integer/,
  )
  expect(() => work.implement(handlers, { concurrency: 1 } as never)).toThrow(/concurrency/)
  expect(() => work.implement(handlers, { clusterRate: { max: 5 } } as never)).toThrow(/perMs/)
  expect(() => new RetryAfterError('5' as never)).toThrow(/milliseconds/)
})

it('runs the jobs that a lone node has sent just before its drain', async () => {
  const { cluster, names } = await jobCluster({ nodes: ['worker'] })
  const node = cluster.node('worker')
  const report = await cluster.run(node.send(work.run, 'last').then(() => node.drain()))
  expect([names(), report.stored]).toEqual([['last'], 0])
})

it('rejects a first backoff above the longest', async () => {
  const web = (await jobCluster({ nodes: ['web'] })).cluster.node('web')
  const options = { guarantee: 'at-least-once', redeliveryMinMs: 9, redeliveryMaxMs: 8 } as const
  const error = 'redeliveryMinMs (9) must not exceed redeliveryMaxMs (8)'
  await expect(web.send(work.run, 'job', options)).rejects.toThrow(error)
  await expect(web.broadcast(work.run, 'job', options)).rejects.toThrow(error)
  expect(() => message({ payload: z.string(), ...options })).toThrow(error)
  expect(() => message({ payload: z.string(), ...options, redeliveryMaxMs: 9 })).not.toThrow()
})

it('keeps the order of a backlog that is handed off to one node', async () => {
  const limits = { handlerConcurrencyMax: 1 }
  const { cluster, send, started, runs, names } = await jobCluster({
    nodes: ['web', 'worker'],
    limits,
  })
  const sent = ['held', ...numbered('job', 20)]
  await send(sent)
  await started(1)
  expect(await cluster.run(cluster.node('web').drain())).toMatchObject({ stored: 0 })
  runs[0]?.finish()
  await started(sent.length)
  expect(names()).toEqual(sent)
})

describe('a backlog that is handed off while a receiver is frozen', () => {
  async function drainBesideFrozenNode() {
    const { cluster, send } = await jobCluster({ nodes })
    const ids = await send(numbered('job', 300), { notBefore: new Date('2100-01-01') })
    const stored = async (id: string) =>
      (await cluster.run(cluster.node(id).jobs.count()))[0]?.delayed
    // This also connects the sender to both receivers.
    expect(await stored('web')).toBe(300)
    cluster.pause('worker-1')
    return { cluster, ids, stored, drained: cluster.node('web').drain() }
  }

  it.each([2_000, 4_000, 8_000])(
    'is stored once if the receiver resumes after %i ms',
    async (ms) => {
      const { cluster, stored, drained } = await drainBesideFrozenNode()
      await cluster.advance(ms)
      cluster.resume('worker-1')
      expect(await cluster.run(drained)).toMatchObject({ stored: 0 })
      await cluster.advance(10_000)
      expect(await stored('worker-2')).toBe(300)
    },
  )

  it('can be cancelled on its way', async () => {
    const { cluster, ids, stored, drained } = await drainBesideFrozenNode()
    await cluster.advance(100)
    const cancelled = Promise.all(ids.map((id) => cluster.node('worker-2').jobs.cancel(id)))
    await cluster.advance(100)
    cluster.resume('worker-1')
    expect(await cluster.run(cancelled)).toEqual(ids.map(() => true))
    await cluster.run(drained)
    expect(await stored('worker-2')).toBeUndefined()
  })

  it('reaches the other node before the deadline if the receiver stays frozen', async () => {
    const { cluster, stored, drained } = await drainBesideFrozenNode()
    const report = await cluster.run(drained)
    expect(report.stored).toBe(0)
    expect(report.durationMs).toBeLessThan(20_000)
    await cluster.advance(30_000)
    expect(await stored('worker-2')).toBe(300)
  })
})

it('finds and cancels each job of a backlog at any moment of its handoff', async () => {
  const { cluster, send } = await jobCluster({ nodes })
  const ids = await send(numbered('job', 60), { notBefore: new Date('2100-01-01') })
  const { jobs } = cluster.node('worker-2')
  await cluster.run(cluster.node('web').jobs.count())
  cluster.setNetwork({ delayMs: 10 })
  const results = []
  for (const [index, id] of ids.entries()) {
    if (index === 40) void cluster.node('web').drain()
    results.push(index % 2 === 0 ? jobs.cancel(id) : jobs.get(id).then((job) => job !== null))
    await cluster.advance(1)
  }
  expect(await cluster.run(Promise.all(results))).toEqual(ids.map(() => true))
})

it('rejects cancelling a handed-off job while a worker that may be running it is frozen', async () => {
  const { cluster, send } = await jobCluster({ nodes })
  const ids = await send(numbered('job', 20), { notBefore: new Date('2100-01-01') })
  await cluster.run(cluster.node('web').drain())
  cluster.pause('worker-1')
  const results = ids.map((id) =>
    cluster
      .node('worker-2')
      .jobs.cancel(id)
      .catch(() => 'rejected'),
  )
  expect(await cluster.run(Promise.all(results))).toEqual(ids.map(() => 'rejected'))
})
