// @module-tag ci
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { jobCluster, numbered, postgresStores } from './job-cluster.ts'

const server = onePostgres()
const nodes = ['web', 'worker-1', 'worker-2']
const stores = postgresStores(server)

describe('jobs with an idempotency key', () => {
  it('are not limited by the idempotency cache', async () => {
    const options = { layers: { messaging: { idempotencyBytesMax: 65_536 } } }
    const { send, runs, started, settled } = await jobCluster({ nodes: ['web', 'worker'], options })
    for (const name of numbered('job', 200)) await send([name], { idempotencyKey: name })
    await started(200)
    await send(['job 0', 'other'], { idempotencyKey: 'job 0' })
    expect(await settled()).toMatchObject([
      { failures: [{ code: 'ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED' }] },
    ])
    expect(runs).toHaveLength(200)
  })

  it('go to any free worker of a shared store, and run once even if delayed', async () => {
    const limits = { handlerConcurrencyMax: 1 }
    const { cluster, send, runs, started, settled } = await jobCluster({ nodes, stores, limits })
    const inMs = (ms: number): Date => new Date(cluster.scheduler.wallMs() + ms)
    const [tomorrow = ''] = await send(['held'], {
      idempotencyKey: 'held',
      notBefore: inMs(86_400_000),
    })
    await send(['held', 'held'], { idempotencyKey: 'held' })
    await started(1)
    await send(['held'], { idempotencyKey: 'held', notBefore: inMs(100) })
    for (const [index, name] of numbered('short', 20).entries())
      await send([name, name], {
        idempotencyKey: name,
        notBefore: index < 10 ? undefined : inMs(200),
      })
    await started(21, 10_000)
    await cluster.node('web').jobs.cancel(tomorrow)
    runs[0]?.finish()
    expect(await settled()).toEqual([])
    expect(runs).toHaveLength(21)
  })

  it('stay with the owner of the key if the workers do not share the store', async () => {
    const { send, runs, settled } = await jobCluster({
      nodes,
      stores: postgresStores(server, /^web/),
    })
    for (const name of numbered('job', 10)) await send([name, name, name], { idempotencyKey: name })
    await settled()
    expect(runs).toHaveLength(10)
  })
})

describe('clusterRate', () => {
  it.each(['closed', 'killed'])(
    'holds on a shared store after all workers were %s',
    async (how) => {
      const limits = { clusterRate: { max: 4, perMs: 6_000 } }
      const { cluster, send, runs, started, settled } = await jobCluster({ nodes, stores, limits })
      await send(numbered('before', 4))
      await settled()
      const workers = nodes.slice(1)
      await Promise.all(
        workers.map((id) => (how === 'killed' ? cluster.kill(id) : cluster.node(id).close())),
      )
      await Promise.all(workers.map((id) => cluster.restart(id)))
      await send(['after'])
      await started(5, 15_000)
      expect(Number(runs[4]?.atMs) - Number(runs[0]?.atMs)).toBeGreaterThan(5_900)
    },
  )

  it('frees the starts of a departed worker when their own period ends', async () => {
    const limits = { clusterRate: { max: 4, perMs: 60_000 } }
    const { cluster, send, runs } = await jobCluster({ nodes, limits })
    await send(numbered('early', 3), { to: 'worker-2' })
    await cluster.advance(40_000)
    await send(['late'], { to: 'worker-2' })
    await cluster.advance(1_000)
    await cluster.run(cluster.node('worker-2').close())
    await send(numbered('after', 4))
    await cluster.advance(15_000)
    expect(runs).toHaveLength(4)
    await cluster.advance(10_000)
    expect(runs).toHaveLength(7)
  })
})
