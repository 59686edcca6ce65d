import type { LaneClass } from '@nodosum/kernel'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ByteBudget } from '../../src/core/byte-budget.ts'
import { ReceiveWindow } from '../../src/core/receive-window.ts'
import { SendStream, streamBytesMin } from '../../src/core/send-stream.ts'
import { SlabPool } from '../../src/core/slab-pool.ts'

const limits = { laneWindowBytesMin: 131_072, laneWindowBytes: 2_097_152 }

function streamOf(budget: ByteBudget, laneClass: LaneClass = 'interactive'): SendStream {
  return new SendStream({
    stream: 1,
    serial: 1,
    label: 'x/y',
    laneClass,
    bufferBytesMax: 4_194_304,
    budget,
    creditLimit: 1_000_000_000,
    pool: new SlabPool((bytes) => new Uint8Array(bytes), 8),
    wake: (stream) => {
      stream.isListed = true
    },
  })
}

function fill(stream: SendStream, bytes: number): void {
  while (stream.hasRoom(bytes)) stream.frame(0x90, 0, bytes)
}

describe('the send buffer budget', () => {
  it('is bounded per node, but grants every stream its minimum', () => {
    const node = new ByteBudget(1_000_000)
    const streams = [1, 2, 3].map(() => streamOf(new ByteBudget(50_000_000, node)))
    for (const stream of streams) fill(stream, 10_000)
    expect(node.bytes).toBeLessThanOrEqual(1_000_000 + 3 * streamBytesMin)
    expect(node.snapshot().refused).toBeGreaterThan(0)
    const [first, second, third] = streams.map(({ bufferedBytes }) => bufferedBytes)
    expect(first).toBeGreaterThan(900_000)
    for (const kept of [second, third]) {
      expect(kept).toBeGreaterThan(streamBytesMin - 20_000)
      expect(kept).toBeLessThanOrEqual(streamBytesMin)
    }
  })

  it.each(['bulk', 'scheduled'] as const)(
    'reserves a quarter that %s lanes cannot use',
    (laneClass) => {
      const node = new ByteBudget(1_000_000)
      const sessions = [1, 2].map(() => new ByteBudget(50_000_000, node))
      for (const session of sessions) fill(streamOf(session, laneClass), 10_000)
      expect(node.bytes).toBeGreaterThan(730_000)
      expect(node.bytes).toBeLessThanOrEqual(750_000 + streamBytesMin)
      fill(streamOf(sessions[0] as ByteBudget), 10_000)
      expect(node.bytes).toBeGreaterThan(980_000)
    },
  )

  it('applies the session limit before the node limit', () => {
    const node = new ByteBudget(50_000_000)
    const session = new ByteBudget(500_000, node)
    fill(streamOf(session), 10_000)
    expect(session.bytes).toBeGreaterThan(480_000)
    expect(session.bytes).toBeLessThanOrEqual(500_000)
  })

  it('balances to the byte after any sequence of writes, ACKs, resumes and closes', async () => {
    const act = fc.oneof(
      fc.record({
        what: fc.constant('write' as const),
        bytes: fc.integer({ min: 1, max: 300_000 }),
      }),
      fc.record({ what: fc.constantFrom('send', 'resume', 'acknowledge'), bytes: fc.nat(10) }),
    )
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 60 }), (acts) => {
        const node = new ByteBudget(20_000_000)
        const stream = streamOf(new ByteBudget(20_000_000, node))
        let sent = 0
        for (const { what, bytes } of acts) {
          if (what === 'write' && stream.hasRoom(bytes)) stream.frame(0x90, 0, bytes)
          if (what === 'send')
            for (let next = stream.next(); next; next = stream.next()) sent = next.last
          const sequence = Math.max(0, sent - bytes)
          if (what === 'acknowledge') stream.acknowledged(sequence, 1_000_000_000)
          if (what === 'resume') stream.resumed(sequence + 1, 1_000_000_000)
          expect(node.bytes).toBeGreaterThanOrEqual(stream.bufferedBytes)
          expect(node.bytes).toBeLessThan(stream.bufferedBytes + 40_000)
        }
        for (let next = stream.next(); next; next = stream.next()) sent = next.last
        stream.acknowledged(sent, 1_000_000_000)
        expect(node.bytes).toBe(0)
        stream.close()
        expect(node.bytes).toBe(0)
      }),
      {
        examples: [
          // The next message triggers the fragmentation, after it has reserved its own bytes.
          [[131_073, 32_764].map((bytes) => ({ what: 'write' as const, bytes }))],
        ],
      },
    )
  })
})

describe('the receive window', () => {
  it('starts small and doubles while it is used up quickly', () => {
    const node = new ByteBudget(100_000_000)
    const window = new ReceiveWindow(limits, node)
    expect(window.bytes).toBe(131_072)
    for (let nowMs = 0; nowMs < 400; nowMs += 10) window.used(131_072, nowMs)
    expect(window.bytes).toBe(2_097_152)
    expect(node.bytes).toBe(window.bytes)
    window.close()
    window.close()
    expect(node.bytes).toBe(0)
  })

  it('stays small on a slow lane', () => {
    const window = new ReceiveWindow(limits, new ByteBudget(9e9))
    for (let nowMs = 0; nowMs < 60_000; nowMs += 200) window.used(65_536, nowMs)
    expect(window.bytes).toBe(131_072)
  })

  it('is bounded across lanes, but never below the initial size', () => {
    const node = new ByteBudget(3_000_000)
    const windows = Array.from({ length: 40 }, () => new ReceiveWindow(limits, node))
    // The initial windows of 40 lanes exceed the budget, so no lane can keep a larger one.
    for (let nowMs = 0; nowMs < 1_000; nowMs += 10) {
      for (const window of windows) window.used(131_072, nowMs)
    }
    expect(windows.map(({ bytes }) => bytes)).toEqual(windows.map(() => 131_072))
    for (const window of windows.slice(1)) window.close()
    for (let nowMs = 1_000; nowMs < 2_000; nowMs += 10) windows[0]?.used(131_072, nowMs)
    expect(windows[0]?.bytes).toBe(2_097_152)
  })

  it('shrinks while the minimums of other lanes exceed the budget', () => {
    const node = new ByteBudget(2_200_000)
    const first = new ReceiveWindow(limits, node)
    for (let nowMs = 0; nowMs < 400; nowMs += 10) first.used(131_072, nowMs)
    expect(first.bytes).toBe(2_097_152)
    const others = [1, 2, 3].map(() => new ReceiveWindow(limits, node))
    expect(node.isExceeded).toBe(true)
    for (let nowMs = 400; nowMs < 800; nowMs += 10) first.used(131_072, nowMs)
    expect(node.isExceeded).toBe(false)
    expect(others.every(({ bytes }) => bytes === 131_072)).toBe(true)
  })
})
