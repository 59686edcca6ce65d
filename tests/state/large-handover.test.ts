import { expect, test } from 'vitest'
import { z } from 'zod'
import { add, attach, sleep, virtualCluster } from './counters.ts'

test('a call waits for its own key, and not for the whole handover', async () => {
  const cluster = await virtualCluster({ seed: 1, network: { delayMs: 5, jitterMs: 0 } })
  // Long keys make many pages out of few entries.
  const all = Array.from({ length: 9_000 }, (_, n) => `${n}`.padEnd(1_000))
  const open = (id: string) => attach(cluster, id, { load: () => 0, handover: z.number() })
  const [a, b, c] = [open('a'), open('b'), open('c')]
  await cluster.advance(2_000)
  const moving = all.filter((key) => c.owner(key) === 'c')
  await cluster.run(Promise.all(moving.map((key) => add(c, key))))
  const drained = cluster.node('c').drain()
  const last = moving.slice(-20)
  const useLast = async (): Promise<number[]> => {
    while (last.some((key) => a.owner(key) === 'c' || b.owner(key) === 'c')) await sleep(cluster, 1)
    const startMs = cluster.nowMs()
    const counts = await Promise.all(last.map((key) => add(a.owner(key) === 'a' ? a : b, key)))
    expect(cluster.nowMs() - startMs).toBeLessThan(100)
    expect(c.stats().entries).toBeGreaterThan(moving.length / 2)
    return counts
  }
  expect(new Set(await cluster.run(useLast()))).toEqual(new Set([2]))
  // The second drain interrupts the claims of the first.
  const reports = await cluster.run(Promise.all([drained, cluster.node('b').drain()]))
  expect(reports).toMatchObject([{ stateLost: 0 }, { stateLost: 0 }])
  expect(a.stats()).toMatchObject({ entries: moving.length, loads: 0 })
})
