import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { contract, type MessagingOptions, request, streaming } from '../../src/index.ts'
import { TestCluster } from '../cluster.ts'
import { VirtualEventLoop } from '../overload/virtual-event-loop.ts'

const reports = contract('reports', { rows: streaming({ input: z.number(), item: z.string() }) })

type Step = (loop: VirtualEventLoop, index: number) => Promise<void> | void

interface Scenario {
  readonly rows: number
  readonly rowLength?: number
  readonly options?: Partial<MessagingOptions>
  /** The time that other work takes in each turn of the event loop. */
  readonly busyMs?: number
  readonly produce?: Step
  readonly read?: Step
}

interface Counts {
  /** Turns of the event loop until the stream ended. A frame takes one turn to reach the other node. */
  turns: number
  /** The most rows that had been produced and not yet read. */
  aheadMax: number
  producedInTurnMax: number
  readInTurnMax: number
}

/** Reads one stream to its end on a virtual event loop. */
async function stream(scenario: Scenario): Promise<Counts> {
  const { rows, rowLength = 10, options = {}, busyMs = 0, produce, read } = scenario
  const loop = new VirtualEventLoop()
  const cluster = new TestCluster()
  cluster.nodeScheduler = loop
  const [a, b] = [cluster.node('a', options), cluster.node('b')]
  const counts: Counts = { turns: 0, aheadMax: 0, producedInTurnMax: 0, readInTurnMax: 0 }
  const total = { produced: 0, read: 0 }
  let beforeTurn = { ...total }
  const rowAt = (index: number): string => String(index).padEnd(rowLength, '.')
  b.service.implement(
    reports.implement({
      async *rows(count) {
        while (total.produced < count) {
          await produce?.(loop, total.produced)
          const row = rowAt(total.produced++)
          counts.aheadMax = Math.max(counts.aheadMax, total.produced - total.read)
          const inTurn = total.produced - beforeTurn.produced
          counts.producedInTurnMax = Math.max(counts.producedInTurnMax, inTurn)
          yield row
        }
      },
    }),
  )
  await cluster.ensure(a, 'b')
  let isOver = false
  const reading = (async () => {
    for await (const row of a.service.calls.stream(reports.rows, rows, { to: 'b' })) {
      if (row !== rowAt(total.read++)) throw new Error(`${row} is out of order`)
      counts.readInTurnMax = Math.max(counts.readInTurnMax, total.read - beforeTurn.read)
      await read?.(loop, total.read)
    }
  })()
  const end = (): boolean => (isOver = true)
  void reading.then(end, end)
  await loop.runUntil(
    () => isOver,
    () => {
      counts.turns += 1
      beforeTurn = { ...total }
      loop.compute(busyMs)
      return new Promise((resolve) => setImmediate(resolve))
    },
  )
  await reading
  expect(total.read).toBe(rows)
  return counts
}

const quickly: Step = (loop) => loop.compute(0.01)

describe('the window of a stream', () => {
  it('carries thousands of small items in each round trip of a busy node', async () => {
    const { turns, aheadMax } = await stream({ rows: 10_000, busyMs: 20, read: quickly })
    // A window of 64 items would need 157 round trips.
    expect(turns).toBeLessThanOrEqual(2 * 5)
    expect(aheadMax).toBe(4_096)
  })

  it('reaches a configured limit after one round trip, and never exceeds it', async () => {
    const options = { streamWindowItems: 1_000 }
    const one = await stream({ rows: 63, busyMs: 20, options, read: quickly })
    const two = await stream({ rows: 1_063, busyMs: 20, options, read: quickly })
    expect(two.turns).toBe(one.turns + 2)
    const long = await stream({ rows: 3_000, busyMs: 20, options, read: quickly })
    expect(long.aheadMax).toBe(1_000)
  })

  it('stays within the byte limit as it grows', async () => {
    const { aheadMax } = await stream({ rows: 1_000, rowLength: 1_024, busyMs: 20 })
    expect(aheadMax).toBeGreaterThan(64)
    expect(aheadMax).toBeLessThanOrEqual(Math.ceil(262_144 / 1_024))
  })

  it.each<[string, number, Step]>([
    ['waits', 0, (loop) => loop.sleep(2)],
    ['waits on a busy node', 20, (loop) => loop.sleep(2)],
    ['computes', 0, (loop) => loop.compute(2)],
  ])('stays at 64 items for a slow reader that %s', async (_title, busyMs, read) => {
    const { aheadMax } = await stream({ rows: 300, busyMs, read })
    expect(aheadMax).toBe(64)
  })

  it('stays at 64 items while a slow producer keeps the buffer empty', async () => {
    const { aheadMax } = await stream({
      rows: 400,
      busyMs: 20,
      produce: (loop, index) => (index < 200 ? loop.sleep(50) : undefined),
      read: (loop, index) => (index < 190 ? undefined : loop.sleep(50)),
    })
    expect(aheadMax).toBe(64)
  })

  it('lets a steady producer go on while its reader stores a batch', async () => {
    const { aheadMax } = await stream({
      rows: 1_000,
      produce: (loop) => loop.sleep(1),
      read: (loop, index) => (index === 500 ? loop.sleep(1_000) : undefined),
    })
    expect(aheadMax).toBeGreaterThan(400)
  })

  it('does not let a producer fill it in one turn of the event loop', async () => {
    const { producedInTurnMax, aheadMax } = await stream({
      rows: 2_000,
      produce: (loop) => loop.compute(0.25),
    })
    // The time slice of 20 ms fits 80 rows, and the clock is read after every eighth.
    expect(aheadMax).toBeGreaterThan(64)
    expect(producedInTurnMax).toBeLessThanOrEqual(88)
  })

  it('does not let a reader that turns slow empty it in one turn of the event loop', async () => {
    const { readInTurnMax, aheadMax } = await stream({
      rows: 1_000,
      busyMs: 20,
      read: (loop, index) => loop.compute(index > 64 ? 2 : 0),
    })
    expect(aheadMax).toBeGreaterThan(900)
    expect(readInTurnMax).toBeLessThanOrEqual(2 * 64)
  })
})

describe('beside streams whose producers never wait', () => {
  const exporter = contract('exporter', {
    rows: streaming({ input: z.number(), item: z.null() }),
    ping: request({ input: z.null(), output: z.null() }),
  })

  /** Starts endless streams on a busy node, and lets their windows grow. A time slice fits 400 rows. */
  async function exporting(streams: number) {
    const loop = new VirtualEventLoop()
    const cluster = new TestCluster()
    cluster.nodeScheduler = loop
    const [a, b] = [cluster.node('a'), cluster.node('b')]
    const seen = { rows: 0 }
    b.service.implement(
      exporter.implement({
        ping: () => null,
        async *rows(count) {
          for (let each = 0; each < count; each++) {
            loop.compute(0.05)
            seen.rows += 1
            yield null
          }
        },
      }),
    )
    await cluster.ensure(a, 'b')
    const { calls } = a.service
    const stopping = new AbortController()
    const read = async (count: number, timeoutMs?: number): Promise<number> => {
      const signal = AbortSignal.any([stopping.signal])
      let rows = 0
      const options = { to: 'b', signal, ...(timeoutMs !== undefined && { timeoutMs }) }
      for await (const _row of calls.stream(exporter.rows, count, options)) rows += 1
      return rows
    }
    const runUntil = (isDone: () => boolean): Promise<void> =>
      loop.runUntil(isDone, () => {
        loop.compute(10)
        return new Promise((resolve) => setImmediate(resolve))
      })
    const run = async <Result>(work: Promise<Result>): Promise<Result> => {
      let isOver = false
      void Promise.allSettled([work]).then(() => (isOver = true))
      await runUntil(() => isOver)
      return work
    }
    void Promise.allSettled(Array.from({ length: streams }, () => read(1e9)))
    await runUntil(() => seen.rows > 4_000)
    return { calls, seen, read, run, [Symbol.dispose]: () => stopping.abort() }
  }

  it('a request waits for a few time slices, and not for one per stream', async () => {
    using node = await exporting(10)
    const before = node.seen.rows
    await node.run(node.calls.request(exporter.ping, null, { to: 'b' }))
    expect(node.seen.rows - before).toBeLessThan(4 * 400)
  })

  it('a short stream is admitted', async () => {
    using node = await exporting(3)
    // The first one tells the node how long such streams are.
    expect(await node.run(node.read(60))).toBe(60)
    expect(await node.run(node.read(60, 3_000))).toBe(60)
  })
})
