import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { PooledCopy } from '../../src/base/pooled-copy.ts'

it('keeps copying after the first copy of the process was empty', async () => {
  vi.resetModules()
  const fresh = await import('../../src/base/pooled-copy.ts')
  const empty = new fresh.PooledCopy(new Uint8Array(0))
  const bytes = new Uint8Array(1_000).fill(7)
  const copies = [new fresh.PooledCopy(bytes)]
  empty.release()
  while (copies.length < 40) copies.push(new fresh.PooledCopy(bytes))
  expect(copies.map((copy) => copy.bytes)).toEqual(Array(40).fill(bytes))
})

it('keeps the bytes of every copy until its release, in whatever order others are released', async () => {
  const step = fc.record({ length: fc.nat(2_000), release: fc.array(fc.nat(), { maxLength: 2 }) })
  await fc.assert(
    fc.property(fc.array(step, { minLength: 200, maxLength: 250 }), (steps) => {
      const held: [PooledCopy, Buffer][] = []
      const release = (index: number): void => {
        for (const [copy, bytes] of held.splice(index, 1)) {
          expect(bytes.equals(copy.bytes)).toBe(true)
          copy.release()
        }
      }
      for (const [index, { length, release: indexes }] of steps.entries()) {
        const bytes = Buffer.alloc(length, index)
        held.push([new PooledCopy(bytes), bytes])
        for (const each of indexes) release(each % Math.max(1, held.length))
      }
      while (held.length > 0) release(0)
    }),
    { numRuns: 20 },
  )
})
