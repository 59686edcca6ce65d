// @module-tag ci
import { once } from 'node:events'
import { createServer, get } from 'node:http'
import type { AddressInfo } from 'node:net'
import { anyNode, contract, job, type Node } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()
const run = job({ payload: z.string(), result: z.string() })
const shop = contract('shop', { run })
const newerShop = contract('shop', { run, extra: run })

/** Begins a shutdown whose server stays open for 15 s. */
function beginShutdown(node: Node): void {
  const server = { keepPortOpen: () => new Promise(() => {}), close: () => undefined }
  void node.drain({ server })
}

describe.each([true, false])(
  'while a worker closes its server (shared store: %s)',
  (sharedStore) => {
    /** `old` also has the method `extra`. A job named `held` never ends, and the others return their worker. */
    async function start(handlerConcurrencyMax = 8) {
      const started: string[] = []
      const applicationsOf = (id: string) => {
        const handle = (name: string): string | Promise<never> => {
          started.push(`${name} ${id}`)
          return name === 'held' ? new Promise<never>(() => {}) : id
        }
        if (id === 'old') return [newerShop.implement({ run: handle, extra: handle })]
        return id === 'next' ? [shop.implement({ run: handle }, { handlerConcurrencyMax })] : []
      }
      const cluster = await createTestCluster({
        nodes: ['web', 'old', 'next'],
        time: 'virtual',
        sharedStore,
        options: (id) => ({ applications: applicationsOf(id), tags: { copy: id } }),
      })
      onTestFinished(() => cluster.close())
      const [old, next] = [cluster.node('old'), cluster.node('next')]
      /** Enqueues a job, and returns its worker and the time until its result. */
      const ask = async (from: Node, method = newerShop.run, options = {}) => {
        const startMs = cluster.nowMs()
        const { id } = await cluster.run(from.enqueue(method, 'asked', options))
        const worker = await cluster.run(from.jobs.result(method, id))
        return { worker, ms: cluster.nowMs() - startMs }
      }
      const answer = (worker: string, withinMs: number) => ({
        worker,
        ms: expect.toSatisfy((ms: number) => ms < withinMs),
      })
      const fillNext = async () => {
        await cluster.run(next.enqueue(shop.run, 'held', { to: 'next' }))
        await cluster.until('next is full', () => started.includes('held next'))
      }
      return { cluster, old, next, started, ask, answer, fillNext }
    }

    it('the worker that stays gets the new jobs of every node at once', async () => {
      const { cluster, old, ask, answer } = await start()
      beginShutdown(old)
      // Wake-ups need an open link, so the first job may wait for a poll.
      expect(await ask(cluster.node('web'))).toEqual(answer('next', 700))
      for (const from of cluster.nodes)
        for (let count = 0; count < 4; count++) expect(await ask(from)).toEqual(answer('next', 200))
    })

    it('it still runs the jobs that only it can run, and no others', async () => {
      const { cluster, old, ask, answer } = await start()
      beginShutdown(old)
      for (const from of [old, cluster.node('web')]) {
        for (const to of ['old', anyNode({ tags: { copy: 'old' } })])
          expect(await ask(from, newerShop.run, { to })).toEqual(answer('old', 200))
        expect(await ask(from, newerShop.extra as never)).toEqual(answer('old', 1_500))
        expect(await ask(from)).toEqual(answer('next', 1_500))
      }
    })

    it('jobs keep running if all workers stop together', async () => {
      const { cluster, old, next, ask } = await start()
      beginShutdown(old)
      beginShutdown(next)
      for (const from of cluster.nodes) expect((await ask(from)).ms).toBeLessThan(200)
    })

    it('it takes jobs again when the other worker stops too', async () => {
      const { cluster, old, next, ask, answer } = await start()
      beginShutdown(old)
      expect((await ask(old)).worker).toBe('next')
      await cluster.run(next.drain())
      expect(await ask(old)).toEqual(answer('old', 200))
    })

    it('it takes the waiting jobs when a full worker begins to shut down', async () => {
      const { cluster, old, next, started, fillNext } = await start(1)
      await fillNext()
      beginShutdown(old)
      await cluster.run(old.enqueue(shop.run, 'later'))
      await cluster.advance(3_000)
      expect(started).toEqual(['held next'])
      beginShutdown(next)
      await cluster.advance(1_500)
      expect(started).toEqual(['held next', 'later old'])
    })

    it('a job that it awaits does not wait for a full worker', async () => {
      const { old, ask, answer, fillNext } = await start(1)
      await fillNext()
      beginShutdown(old)
      expect(await ask(old)).toEqual(answer('old', 1_000))
    })

    it('no job waits long for a worker that has frozen', async () => {
      const { cluster, old, ask, answer } = await start()
      beginShutdown(old)
      expect((await ask(old)).worker).toBe('next')
      await cluster.advance(1_000)
      cluster.pause('next')
      expect(await ask(old)).toEqual(answer('old', 2_000))
      cluster.resume('next')
    })

    it('a worker whose plain drain was undone gets its share again', async () => {
      const { cluster, old, ask, fillNext } = await start(1)
      await fillNext()
      await cluster.run(old.drain())
      await cluster.run(old.undrain())
      await cluster.advance(2_000)
      expect((await ask(cluster.node('web'))).worker).toBe('old')
    })
  },
)

it.each([
  ['SQLite', 'sqlite'],
  ['PostgreSQL', postgres],
] as const)('a closing route gets its result from the other worker on %s', async (_, store) => {
  const nodes = ['web', 'worker-1', 'worker-2']
  const { cluster } = await reportCluster({ store, nodes, handle: ({ node }) => node })
  const node = cluster.node('worker-1')
  const route = async (): Promise<string> => {
    const { id } = await node.enqueue(reports.export, 'a')
    return await node.jobs.result(reports.export, id)
  }
  const server = createServer(
    (_request, response) => void route().then((text) => response.end(text)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const { port } = server.address() as AddressInfo
  void node.drain({ server, noticeMs: 60_000, deadlineMs: 120_000 })
  for (let count = 0; count < 4; count++) {
    const [response] = await once(get({ host: '127.0.0.1', port }), 'response')
    expect((await response.toArray()).join('')).toBe('worker-2')
  }
})
