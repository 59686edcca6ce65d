import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { quantileMs } from '../../src/core/latency.ts'
import { isPoorLink, LinkHistory } from '../../src/core/link-history.ts'
import { mergePatch } from '../../src/core/merge-patch.ts'
import { packSamples, retainedS, SampleRing, unpackSamples } from '../../src/core/sample-ring.ts'

describe('samples', () => {
  it('are retained for 15 minutes, with gaps for seconds without a sample', () => {
    const ring = new SampleRing(2)
    for (let second = 1; second <= 2_000; second += 1)
      if (second % 10 !== 0) ring.set(second, [second, 1])
    expect(ring.at(1_999)?.[0]).toBe(1_999)
    expect(ring.at(2_000)).toBeUndefined()
    expect(ring.at(2_000 - retainedS)).toBeUndefined()
  })

  it('survive packing and unpacking', async () => {
    const row = fc.array(fc.float({ noNaN: true }), { minLength: 3, maxLength: 3 })
    await fc.assert(
      fc.property(fc.array(fc.option(row), { maxLength: 50 }), fc.nat(40), (rows, after) => {
        const ring = new SampleRing(3)
        const expected: [number, number[]][] = []
        for (const [second, values] of rows.entries()) {
          if (values === null) continue
          ring.set(second, values)
          if (second > after) expected.push([second, values])
        }
        const packed = packSamples(ring, after, rows.length - 1)
        const received = [...unpackSamples(packed)].map(([second, each]) => [second, [...each]])
        expect(received).toEqual(expected)
      }),
    )
  })
})

describe('a quantile', () => {
  it('is interpolated within its bucket', () => {
    expect(quantileMs([10, 0, 0, 0], [1, 10, 100], 0.5)).toBe(0.5)
    expect(quantileMs([90, 0, 10, 0], [1, 10, 100], 0.99)).toBeCloseTo(91)
    expect(quantileMs([0, 0, 0, 5], [1, 10, 100], 0.5)).toBe(100)
    expect(quantileMs([0, 0, 0, 0], [1, 10, 100], 0.5)).toBeNull()
  })
})

describe('a merge patch', () => {
  /** RFC 7396, section 2. */
  function apply(target: unknown, patch: unknown): unknown {
    if (typeof patch !== 'object' || patch === null || Array.isArray(patch)) return patch
    const isTable = typeof target === 'object' && target !== null && !Array.isArray(target)
    const result: Record<string, unknown> = isTable ? { ...target } : {}
    for (const [key, value] of Object.entries(patch)) {
      if (value === null) delete result[key]
      else result[key] = apply(result[key], value)
    }
    return result
  }

  it('turns the earlier state into the later one', async () => {
    const value = fc.letrec((tie) => ({
      table: fc.dictionary(fc.constantFrom('a', 'b', 'c'), tie('any'), { noNullPrototype: true }),
      any: fc.oneof(
        { maxDepth: 3 },
        fc.nat(3),
        fc.array(fc.nat(3), { maxLength: 2 }),
        tie('table'),
      ),
    })).table
    await fc.assert(
      fc.property(value, value, (before, after) => {
        const patch = mergePatch(before, after)
        expect(patch === undefined ? before : apply(before, patch)).toEqual(after)
      }),
    )
  })
})

describe('a link', () => {
  const good = { rttMs: 1.2, usualRttMs: 1.1, lost: 0, problem: null }
  it.each([
    ['as usual', good, false],
    ['much slower than usual but still fast', { ...good, rttMs: 4.9 }, false],
    ['much slower than usual', { ...good, rttMs: 9.4 }, true],
    ['always slow', { ...good, rttMs: 90, usualRttMs: 88 }, false],
    ['losing packets', { ...good, lost: 0.012 }, true],
    ['broken', { ...good, problem: 'refused' }, true],
    ['not measured', { ...good, rttMs: null, usualRttMs: null, lost: null }, false],
  ])('%s: poor is %s', (_, link, expected) => {
    expect(isPoorLink(link)).toBe(expected)
  })

  it('no longer shows the loss of QUIC once it uses HTTP/2', () => {
    const history = new LinkHistory()
    const shared = { rttMs: 1, sentMessages: 0, problem: null }
    const quic = { ...shared, kind: 'quic', sentPackets: 10_000, lostPackets: 500 }
    const h2 = { ...shared, kind: 'h2', sentPackets: null, lostPackets: null }
    history.note({ peer: quic })
    expect(history.reportOf('peer', quic).lost).toBe(0.05)
    history.note({ peer: h2 })
    expect(history.reportOf('peer', h2).lost).toBeNull()
  })
})
