import type { ClusterReport } from '@nodosum/admin'
import { SimulatedHost } from '@nodosum/testkit'
import { adminHandler, contract, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'

const work = contract('work', { run: request({ input: z.null(), output: z.null() }) })

/** Starts a cluster on virtual time. The meter of its first node shows `load`, and the others are idle. */
async function startCluster(nodes: string[], load: number, run = async () => null) {
  const { start } = Object.getOwnPropertyDescriptors(SimulatedHost.prototype)
  const spy = vi.spyOn(SimulatedHost.prototype, 'start')
  spy.mockImplementation(function (this: SimulatedHost, program) {
    const started = (start.value as SimulatedHost['start']).call(this, program)
    const idle = this === spy.mock.contexts[0] ? 1 - load : 1
    started.scheduler.idleMs = () => idle * started.scheduler.nowMs()
    return started
  })
  onTestFinished(() => spy.mockRestore())
  const cluster = await createTestCluster({
    nodes,
    time: 'virtual',
    options: () => ({ applications: [work.implement({ run })] }),
  })
  onTestFinished(() => cluster.close())
  return { cluster, host: spy.mock.contexts[0] as SimulatedHost }
}

describe.each([
  { load: 0.125, isSlow: false },
  { load: 0.875, isSlow: true },
])('a node whose meter shows a load of $load', ({ load, isSlow }) => {
  it('reports that load to the dashboard', async () => {
    const { cluster } = await startCluster(['a'], load)
    const read = 'r'.repeat(32)
    const handler = adminHandler(cluster.node('a'), { tokens: { read } })
    const headers = { authorization: `Bearer ${read}`, host: 'localhost' }
    const get = (path: string) => handler(new Request(`http://localhost${path}`, { headers }))
    // Virtual time must not advance while the admin modules load.
    await get('/livez')
    await cluster.advance(3_000)
    const report = (await (await cluster.run(get('/api/v1/cluster'))).json()) as ClusterReport
    expect(report.nodes.a?.room?.busy).toBeCloseTo(load)
  })

  it(`starts a burst of handlers ${isSlow ? 'slowly' : 'quickly'} while its timers are late`, async () => {
    const barrier = Promise.withResolvers<null>()
    const run = vi.fn(() => barrier.promise)
    const { cluster, host } = await startCluster(['a', 'b'], load, run)
    host.stall({ everyMs: 100, stalledMs: 95 })
    const calls = Array.from({ length: 64 }, () =>
      cluster.node('b').request(work.run, null, { to: 'a', timeoutMs: 60_000 }),
    )
    await cluster.advance(1_000)
    if (isSlow) expect(run.mock.calls.length).toBeLessThan(16)
    else expect(run).toHaveBeenCalledTimes(64)
    host.stall(null)
    barrier.resolve(null)
    await cluster.run(Promise.all(calls))
    expect(run).toHaveBeenCalledTimes(64)
  })
})
