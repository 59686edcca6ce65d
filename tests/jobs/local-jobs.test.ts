// @module-tag ci
import { AsyncLocalStorage } from 'node:async_hooks'
import { ownerOf, PermanentError } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { LocalWorker } from '../../packages/jobs/src/node/local-worker.ts'
import { jobCluster, numbered, work } from './job-cluster.ts'

const nodes = ['web', 'worker']
const request = new AsyncLocalStorage<string>()
const errors: Record<string, Error> = {
  throws: Object.assign(new RangeError(`\ud800${'long '.repeat(400)}`), { code: 'E_RANGE' }),
  permanent: new PermanentError('no such user'),
}

/** Runs jobs of every outcome, and returns what handlers and operators see, without the sender's name. */
async function observe(from: string) {
  const seen: unknown[] = []
  const { cluster, send, settled } = await jobCluster({
    nodes,
    options: { peerMetrics: true },
    handle: ({ name, context }) => {
      const { key, lane, attempt, redelivered, headers, idempotencyKey, correlationId } = context
      seen.push({
        ...{ name, key, lane, attempt, redelivered, headers, idempotencyKey, correlationId },
        isFrozen: Object.isFrozen(headers),
        isFromSender: context.from === from,
        inherited: request.getStore(),
      })
      if (name in errors) throw errors[name]
    },
  })
  const jobs = [
    ['plain', { headers: { tenant: 'a' } }],
    ['keyed', { to: ownerOf('cart') }],
    ['named', { to: 'worker' }],
    ['duplicate', { idempotencyKey: 'order' }],
    ['duplicate', { idempotencyKey: 'order' }],
    ['throws', { deliveriesMax: 2 }],
    ['permanent', {}],
    ['held', { deliveriesMax: 1, handlerTimeoutMs: 100 }],
  ] as const
  for (const [name, options] of jobs) {
    await request.run('enqueuer', () => send([name], { correlationId: name, ...options }, from))
    await settled(from)
  }
  const [sender, worker] = [cluster.node(from).metrics(), cluster.node('worker').metrics()]
  const { accepted, delivered, rejected, unknown } = sender.applications.work ?? {}
  const { received, handlerErrors } = worker.applications.work ?? {}
  return {
    seen,
    dead: (await settled(from)).map(({ failures }) =>
      failures.map((one) => ({ ...one, atMs: 0, at: 0, stack: one.stack?.split('\n')[0] })),
    ),
    counters: { accepted, delivered, rejected, unknown, received, handlerErrors },
    byPeer: [sender.peers?.worker?.messagesSent, worker.peers?.[from]?.messagesReceived],
  }
}

it('a job looks the same whether its own node or another runs it', async () => {
  const direct = vi.spyOn(LocalWorker.prototype, 'run')
  onTestFinished(() => direct.mockRestore())
  const remote = await observe('web')
  expect([remote.seen.length, remote.dead.length, remote.byPeer]).toEqual([8, 3, [9, 9]])
  expect(direct.mock.calls.length).toBe(0)
  expect(await observe('worker')).toEqual(remote)
  expect(direct.mock.calls.length).toBe(9)
})

it.each(nodes)('a retry of a job from %s gets the bytes that were enqueued', async (from) => {
  const { cluster, settled } = await jobCluster({ nodes })
  const seen: unknown[] = []
  cluster
    .node('worker')
    .application('raw')
    .onMessage((payload, { attempt }) => {
      const bytes = payload as Buffer
      seen.push(bytes.toString('hex'))
      bytes.fill(0)
      if (attempt === 1) throw new Error('again')
    })
  const raw = cluster.node(from).application('raw')
  await cluster.run(raw.send('worker', Uint8Array.of(1, 2), { guarantee: 'at-least-once' }))
  await settled(from)
  expect(seen).toEqual(['0102', '0102'])
})

it.each(nodes)('jobs from %s share the handler slots with messages', async (from) => {
  const { cluster, runs, send, started, sleep } = await jobCluster({
    nodes,
    limits: { handlerConcurrencyMax: 2 },
    handle: ({ name }): Promise<void> => {
      // The message takes a slot that may be reserved for the next job.
      if (name.startsWith('job')) void cluster.node('worker').send(work.plain, 'message')
      return sleep(10)
    },
  })
  await send(numbered('job', 20), {}, from)
  await started(40)
  expect(Math.max(...runs.map(({ beside }) => beside.length))).toBe(1)
  expect(runs.some(({ context }) => context.redelivered)).toBe(false)
})
