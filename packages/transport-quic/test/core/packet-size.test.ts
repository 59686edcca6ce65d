import { describe, expect, it } from 'vitest'
import { PacketSize } from '../../src/core/packet-size.ts'

/** A simulated path with an MTU and its own clock. */
class Path {
  carriesBytes: number
  /** When true, the path drops everything. */
  isDown = false
  nowMs = 0
  received = 0
  readonly probed: number[] = []
  readonly size: PacketSize

  constructor(carriesBytes: number, candidates: number[], startBytes: number) {
    this.carriesBytes = carriesBytes
    this.size = new PacketSize(candidates, startBytes, 0)
  }

  run(ms: number): void {
    const end = this.nowMs + ms
    for (; this.nowMs <= end; this.nowMs += 10) {
      // Small packets arrive continuously.
      if (!this.isDown) {
        this.received += 1
        this.size.heard()
      }
      const probe = this.size.next(this.nowMs, this.received)
      if (probe === null) continue
      this.probed.push(probe.bytes)
      this.size.sent(probe, probe.bytes, this.nowMs, 300, this.received)
      if (probe.bytes > this.carriesBytes || this.isDown) continue
      this.received += 1
      this.size.answered(probe.number, this.nowMs)
    }
  }
}

const candidates = [1_350, 1_452]

describe('the packet size', () => {
  it('rises step by step to the largest that the path carries', () => {
    const wide = new Path(9_000, candidates, 1_200)
    wide.run(100)
    expect(wide.size.bytes).toBe(1_452)
    expect(wide.probed).toEqual([1_350, 1_452])
    expect(wide.size.deadlineMs).toBe(Number.POSITIVE_INFINITY)

    const narrow = new Path(1_400, candidates, 1_200)
    narrow.run(2_000)
    expect(narrow.size.bytes).toBe(1_350)
    expect(narrow.probed).toEqual([1_350, 1_452, 1_452, 1_452, 1_452])
  })

  it('is probed again with growing delays after the path dropped it', () => {
    const path = new Path(1_200, candidates, 1_200)
    path.run(4_000)
    expect(path.probed).toHaveLength(4)
    path.run(15_000)
    expect(path.probed).toHaveLength(12)
    path.carriesBytes = 1_452
    path.run(60_000)
    expect(path.size.bytes).toBe(1_452)
  })

  it('drops at once when nothing gets through, and recovers when a probe succeeds', () => {
    const path = new Path(1_452, candidates, 1_452)
    expect(path.size.revalidate(path.nowMs, true)).toBe(true)
    expect(path.size.bytes).toBe(1_200)
    path.run(10)
    expect(path.size.bytes).toBe(1_452)
    expect(path.probed).toEqual([1_452])
  })

  it('is kept while revalidating after isolated losses, and drops if the probe is lost', () => {
    const path = new Path(1_300, candidates, 1_452)
    expect(path.size.revalidate(path.nowMs, false)).toBe(false)
    expect(path.size.bytes).toBe(1_452)
    path.run(400)
    expect(path.size.bytes).toBe(1_200)
    path.run(1_500)
    expect(path.probed).toEqual([1_452, 1_452, 1_452, 1_452])
    // The search restarts from below, since the path may carry a size in between.
    path.carriesBytes = 1_400
    path.run(6_000)
    expect(path.size.bytes).toBe(1_350)
  })

  it('is not abandoned when the peer is completely unresponsive', () => {
    const path = new Path(1_452, candidates, 1_452)
    path.isDown = true
    path.size.revalidate(path.nowMs, true)
    path.run(5_000)
    path.isDown = false
    path.run(400)
    expect(path.size.bytes).toBe(1_452)
  })

  it.each(['unanswered', 'blocked', 'timed out'])(
    'is not probed again, and sets no timer, until a silent peer responds: %s',
    (cause) => {
      const path = new Path(1_452, candidates, 1_452)
      path.isDown = true
      path.size.revalidate(0, cause === 'timed out')
      if (cause === 'blocked') path.size.markBlocked(0)
      path.run(20_000)
      expect(path.probed).toHaveLength(cause === 'unanswered' ? 1 : 0)
      expect(path.size.deadlineMs).toBe(Number.POSITIVE_INFINITY)
      path.isDown = false
      path.run(20)
      expect([path.probed.at(-1), path.size.bytes]).toEqual([1_452, 1_452])
    },
  )

  it('is revalidated at most twice a second, so that a lossy path stays usable', () => {
    const path = new Path(1_452, candidates, 1_452)
    path.size.revalidate(0, true)
    path.run(20)
    const probed = path.probed.length
    for (; path.nowMs < 3_000; path.run(10)) path.size.revalidate(path.nowMs, true)
    expect(path.size.bytes).toBe(1_452)
    expect(path.probed.length - probed).toBeGreaterThanOrEqual(4)
    expect(path.probed.length - probed).toBeLessThanOrEqual(6)
  })

  it('drops within a second when the path stops carrying it, from any prior state', () => {
    const befores: Record<string, (path: Path) => void> = {
      nothing: () => undefined,
      'a single loss': (path) => void path.size.revalidate(path.nowMs, false),
      'a doubt that was answered': (path) => {
        path.size.revalidate(path.nowMs, true)
        path.run(10)
      },
      'a probe of a larger size': (path) => path.run(10),
    }
    for (const [name, before] of Object.entries(befores)) {
      const path = new Path(1_400, candidates, 1_350)
      before(path)
      expect(path.size.bytes, name).toBe(1_350)
      path.carriesBytes = 1_200
      const sinceMs = path.nowMs
      // The engine's timer fires once; its next timeout would be too late.
      path.size.revalidate(path.nowMs, true)
      while (path.size.bytes > 1_200) path.run(10)
      expect(path.nowMs - sinceMs, name).toBeLessThan(600)
    }
  })

  it('ignores replies other than those to the current probes', () => {
    const path = new Path(9_000, candidates, 1_200)
    const probe = path.size.next(0, 1)
    if (probe === null) throw new Error('no probe')
    expect(path.size.answered(probe.number, 0)).toBe(false)
    path.size.sent(probe, 1_347, 0, 300, 1)
    expect(path.size.answered(probe.number + 1, 1)).toBe(false)
    expect(path.size.answered(probe.number, 1)).toBe(true)
    // The size that was actually sent, not the target.
    expect(path.size.bytes).toBe(1_347)
    expect(path.size.answered(probe.number, 2)).toBe(false)
  })

  it('waits when the congestion window blocks a probe', () => {
    const path = new Path(9_000, candidates, 1_200)
    path.size.next(0, 1)
    path.size.markBlocked(0)
    expect(path.size.deadlineMs).toBeGreaterThan(0)
    path.run(100)
    expect(path.size.bytes).toBe(1_452)
  })
})
