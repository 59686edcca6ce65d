import { silentLogger } from '@nodosum/kernel'
import { contract, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const shop = contract('shop', { check: request({ input: z.null(), output: z.null() }) })

/** Both nodes answer a request when the test calls its entry in `waiting`. */
async function start() {
  const warnings: string[] = []
  const logger = {
    ...silentLogger,
    child: () => logger,
    warn: ({ event }: { event?: unknown }, message: string) =>
      void warnings.push(`${event}: ${message}`),
  }
  const waiting: (() => void)[] = []
  const check = () => new Promise<null>((resolve) => waiting.push(() => resolve(null)))
  const options = { applications: [shop.implement({ check })] }
  const cluster = await createTestCluster({ nodes: ['a', 'b'], time: 'virtual', options, logger })
  onTestFinished(() => cluster.close())
  return { cluster, a: cluster.node('a'), b: cluster.node('b'), waiting, warnings }
}

/** Drains `a` while a timer starts each request before the previous one has ended. */
async function drainBesideTimer(stopsWhenDraining: boolean) {
  const { cluster, a, waiting, warnings } = await start()
  const outcomes: Promise<unknown>[] = []
  const call = () => outcomes.push(a.request(shop.check, null, { to: 'b' }).catch((error) => error))
  call()
  const drained = a.drain({ deadlineMs: 4_000 })
  for (let tick = 0; tick < 45; tick++) {
    await cluster.advance(50)
    if (!stopsWhenDraining || a.readiness().status === 'ok') call()
    await cluster.advance(50)
    waiting.shift()?.()
  }
  waiting.shift()?.()
  expect(new Set(await cluster.run(Promise.all(outcomes)))).toEqual(new Set([null]))
  return { report: await drained, warnings }
}

it('a drain serves the requests of a timer until its deadline, and logs that cause once', async () => {
  const { report, warnings } = await drainBesideTimer(false)
  expect(report).toMatchObject({ complete: false, durationMs: 4_000 })
  expect(warnings).toEqual([expect.stringMatching(/^drain\.own_calls: .*timer or loop/)])
})

it('a timer that pauses when the node drains causes no delay and no warning', async () => {
  const { report, warnings } = await drainBesideTimer(true)
  expect([report.complete, report.durationMs < 1_000, warnings]).toEqual([true, true, []])
})

it('readiness is never ok from the start of a drain on, so such a timer stays paused', async () => {
  const { cluster, a } = await start()
  const statuses: string[] = []
  const read = () => statuses.push(a.readiness().status)
  read()
  const drained = a.drain()
  read()
  await cluster.run(drained)
  read()
  const closed = a.close()
  read()
  await cluster.run(closed)
  expect(statuses).toEqual(['ok', 'draining', 'draining', 'fail'])
})

it('a slow handler beside an outgoing call is not reported as a timer', async () => {
  const { cluster, a, b, waiting, warnings } = await start()
  const replies = [
    a.request(shop.check, null, { to: 'b' }),
    b.request(shop.check, null, { to: 'a' }),
  ]
  await cluster.advance(100)
  const drained = a.drain({ deadlineMs: 4_000 })
  await cluster.advance(2_500)
  for (const answer of waiting) answer()
  expect(await cluster.run(Promise.all(replies))).toEqual([null, null])
  expect([(await cluster.run(drained)).complete, warnings]).toEqual([true, []])
})
