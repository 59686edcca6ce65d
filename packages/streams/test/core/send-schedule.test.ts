import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ByteBudget } from '../../src/core/byte-budget.ts'
import { interactiveWeight, SendSchedule } from '../../src/core/send-schedule.ts'
import { SendStream } from '../../src/core/send-stream.ts'
import { SlabPool } from '../../src/core/slab-pool.ts'
import type { LaneClass } from '../../src/wire/open.ts'

const spareBytes = 131_072
const waitMaxMs = 500
const bodyBytes = 50_000

/** A schedule, its streams, and a path whose deliveries the test controls. */
class Path {
  readonly schedule = new SendSchedule({
    pathSpareBytes: spareBytes,
    scheduledWaitMaxMs: waitMaxMs,
  })
  readonly left: { readonly name: string; readonly bytes: number }[] = []
  nowMs = 0
  #handed = 0
  #arrived = 0
  readonly #labels: string[] = []

  stream(laneClass: LaneClass | null): SendStream {
    const label = laneClass ?? 'control'
    const stream = this.#labels.push(label) - 1
    return new SendStream({
      stream,
      serial: stream,
      label,
      laneClass,
      bufferBytesMax: 1_000_000_000,
      budget: new ByteBudget(1_000_000_000),
      creditLimit: 1_000_000_000,
      pool: new SlabPool((bytes) => new Uint8Array(bytes), 4),
      wake: (each) => this.schedule.add(each),
    })
  }

  /** Sends everything allowed. Returns the stream label of each segment. */
  flush(): string[] {
    const names: string[] = []
    this.schedule.turn(this.nowMs)
    for (let next = this.schedule.next(); next !== null; next = this.schedule.next()) {
      const label = this.#labels[next.stream] ?? ''
      const bytes = next.bytes.length + (next.tail?.length ?? 0)
      names.push(label)
      this.left.push({ name: label, bytes })
      if (label !== 'control') this.#handed += bytes
    }
    return names
  }

  get flightBytes(): number {
    return this.#handed - this.#arrived
  }

  arrive(bytes: number): void {
    this.#arrived = Math.min(this.#handed, this.#arrived + bytes)
    this.schedule.path.arrived(this.#arrived)
  }

  bytesOf(name: string): number {
    return this.left.reduce((sum, each) => sum + (each.name === name ? each.bytes : 0), 0)
  }
}

function write(stream: SendStream, messages: number): void {
  for (let count = 0; count < messages; count++) stream.frame(0x90, 0, bodyBytes)
}

describe('the send schedule', () => {
  it('sends control, then interactive, bulk and scheduled, regardless of write order', () => {
    const path = new Path()
    const classes = ['scheduled', 'bulk', 'interactive', null] as const
    for (const laneClass of classes) write(path.stream(laneClass), 1)
    expect(path.flush()).toEqual(['control', 'interactive', 'bulk', 'scheduled'])
  })

  it('sends bulk only while the path has capacity, and continues as data arrives', () => {
    const path = new Path()
    write(path.stream('bulk'), 100)
    path.flush()
    const first = path.flightBytes
    expect(first).toBeGreaterThanOrEqual(spareBytes)
    expect(first).toBeLessThan(spareBytes + 2 * bodyBytes)
    expect(path.flush()).toEqual([])
    path.arrive(first)
    expect(path.flush().length).toBeGreaterThan(1)
  })

  it('sends interactive data even when the path is full', () => {
    const path = new Path()
    write(path.stream('bulk'), 100)
    path.flush()
    write(path.stream('interactive'), 1)
    expect(path.flush()).toEqual(['interactive'])
  })

  it('sends scheduled data after its maximum wait, even when the path is full', () => {
    const path = new Path()
    const bulk = path.stream('bulk')
    write(path.stream('scheduled'), 3)
    write(bulk, 100)
    // Bulk data saturates the path.
    for (; path.nowMs < waitMaxMs; path.nowMs += 50) {
      expect(path.flush()).not.toContain('scheduled')
      path.arrive(bodyBytes)
      expect(path.schedule.overdueAtMs).toBeLessThanOrEqual(waitMaxMs)
    }
    expect(path.flush().filter((name) => name === 'scheduled')).toHaveLength(1)
    expect(path.schedule.overdueAtMs).toBe(path.nowMs + waitMaxMs)
  })

  it('serves the lanes of a class round-robin', () => {
    const path = new Path()
    const [one, other] = [path.stream('interactive'), path.stream('interactive')]
    write(one, 4)
    write(other, 4)
    path.schedule.turn(0)
    const streams = [1, 2, 3, 4].map(() => path.schedule.next()?.stream)
    expect(streams).toEqual([one.stream, other.stream, one.stream, other.stream])
  })

  it('starves no class, for any writes and path behaviour', async () => {
    const step = fc.record({
      interactive: fc.nat(12),
      bulk: fc.nat(12),
      scheduled: fc.nat(3),
      arrives: fc.integer({ min: bodyBytes, max: 20 * bodyBytes }),
      ms: fc.integer({ min: 1, max: 100 }),
    })
    await fc.assert(
      fc.property(fc.array(step, { minLength: 15, maxLength: 30 }), (steps) => {
        const path = new Path()
        const lanes = {
          interactive: path.stream('interactive'),
          bulk: path.stream('bulk'),
          scheduled: path.stream('scheduled'),
        }
        let owed = 0
        let scheduledSinceMs: number | null = null
        for (const each of steps) {
          for (const name of ['interactive', 'bulk', 'scheduled'] as const) {
            write(lanes[name], each[name])
          }
          const before = { bulk: path.bytesOf('bulk'), interactive: path.bytesOf('interactive') }
          const names = path.flush()
          // Interactive lanes are never throttled.
          expect(lanes.interactive.waitingBytes).toBe(0)
          const sent = path.bytesOf('interactive') - before.interactive
          const bulk = path.bytesOf('bulk') - before.bulk
          const isBulkLeft = lanes.bulk.waitingBytes > 0
          owed = isBulkLeft ? Math.max(0, owed + sent / interactiveWeight - bulk) : 0
          // The unused credit of bulk lanes stays below one payout.
          expect(owed).toBeLessThan(65_536 + (12 * bodyBytes) / interactiveWeight)
          if (names.includes('scheduled') || lanes.scheduled.waitingBytes === 0) {
            scheduledSinceMs = lanes.scheduled.waitingBytes === 0 ? null : path.nowMs
          } else {
            scheduledSinceMs ??= path.nowMs
            expect(path.nowMs - scheduledSinceMs).toBeLessThan(waitMaxMs)
          }
          path.arrive(each.arrives)
          path.nowMs += each.ms
        }
      }),
      { numRuns: 40 },
    )
  })
})
