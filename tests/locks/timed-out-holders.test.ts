/** Health names a lock that a job's attempt still holds after its timeout, and no other lock whose signal has aborted. */
import { once } from 'node:events'
import { contract, job, type Lease, type LeaseSet, type Node, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const crm = contract('crm', {
  sync: job({ payload: z.string(), attempts: 1, handlerTimeoutMs: 4_000 }),
  read: request({ input: z.string(), output: z.void() }),
})
const never = () => new Promise<never>(() => {})
type Take = (node: Node, name: string, signal: AbortSignal) => Promise<Lease | LeaseSet | null>
const lock: Take = (node, name, signal) => node.lock(name, { signal })

describe.each([
  ['a store', {}],
  ['voters', { voters: ['a', 'b', 'c'] }],
])('with locks in %s', (_name, options) => {
  /** Node `a` runs handlers that take the lock which their payload names, and then hang. */
  async function start(take: Take = lock) {
    const cluster = await createTestCluster({
      nodes: ['a', 'b', 'c'],
      time: 'virtual',
      seed: 1,
      sharedStore: true,
      options,
    })
    onTestFinished(() => cluster.close())
    const [node, leases] = [cluster.node('a'), [] as (Lease | LeaseSet | null)[]]
    const hang = async (name: string, { signal }: { signal: AbortSignal }) => {
      leases.push(await take(node, name, signal))
      await never()
    }
    node.implement(crm.implement({ sync: hang, read: hang }))
    const run = async (name = 'customer-7') => {
      const count = leases.length
      const { id } = await cluster.run(node.enqueue(crm.sync, name))
      await cluster.until('the lock is held', () => leases.length > count)
      return id
    }
    const problems = () =>
      cluster.nodes
        .flatMap(
          (each) => each.health().checks.find(({ name }) => name === 'quorum')?.problems ?? [],
        )
        .filter(({ title }) => title !== 'Votes do not survive a restart')
    return { cluster, node, leases, run, problems }
  }

  it.each<[string, Take]>([
    ['lock', lock],
    ['lock with a list', (node, name, signal) => node.lock([name], { signal })],
    ['tryLock', (node, name, signal) => node.tryLock(name, { signal })],
    [
      'a combined signal',
      (node, name, signal) =>
        lock(node, name, AbortSignal.any([signal, new AbortController().signal])),
    ],
  ])('names a lock taken with %s, and keeps it until its release', async (_way, take) => {
    const { cluster, leases, run, problems } = await start(take)
    await run()
    await cluster.advance(4_000)
    expect(problems()).toEqual([])
    await cluster.advance(6_000)
    expect(problems()).toMatchObject([
      {
        title: 'Lock customer-7 is held by a job that has timed out',
        detail: expect.stringContaining('crm.sync'),
        remedy: expect.stringContaining('nodosum locks revoke customer-7 --yes'),
        subject: { kind: 'lock', name: 'customer-7' },
      },
    ])
    await cluster.advance(20_000)
    expect(await cluster.run(cluster.node('b').tryLock('customer-7'))).toBeNull()
    await cluster.run(Promise.resolve(leases[0]?.release()))
    expect(problems()).toEqual([])
    await cluster.run(cluster.node('a').lock('customer-7'))
    expect(problems()).toEqual([])
  })

  it('reports many such locks as one problem', async () => {
    const { cluster, run, problems } = await start()
    for (const name of ['w', 'x', 'y', 'z']) await run(name)
    await cluster.advance(10_000)
    expect(problems()).toMatchObject([{ detail: expect.stringContaining('4 locks') }])
  })

  it('does not report a handler that releases soon after its abort', async () => {
    const { cluster, run, problems } = await start(async (node, name, signal) => {
      const lease = await node.lock(name, { signal })
      void once(signal, 'abort').then(() =>
        cluster.scheduler.after(2_000, () => void lease.release()),
      )
      return lease
    })
    await run()
    for (let second = 0; second < 15; second++) {
      await cluster.advance(1_000)
      expect(problems()).toEqual([])
    }
  })

  it("does not report a stop, a request's deadline, a timeout of the wait, or a standby", async () => {
    const { cluster, node, leases, run, problems } = await start()
    await cluster.run(node.jobs.stop(crm.sync, await run('stopped')))
    await expect(
      cluster.run(node.request(crm.read, 'late', { timeoutMs: 2_000 })),
    ).rejects.toThrow()
    expect(leases).toHaveLength(2)
    const wait = new AbortController()
    await cluster.run(node.lock('leader', { signal: wait.signal }))
    const timeout = AbortSignal.timeout(1)
    await once(timeout, 'abort')
    wait.abort(timeout.reason)
    for (let poll = 0; poll < 10; poll++) {
      expect(await cluster.run(cluster.node('b').tryLock('leader'))).toBeNull()
      await cluster.advance(2_000)
      expect(problems()).toEqual([])
    }
  })
})
