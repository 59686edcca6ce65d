import { describe, expect, it } from 'vitest'
import { handledMin, SucceededJobs } from '../../src/attempts/succeeded-jobs.ts'

describe('SucceededJobs', () => {
  it('distinguishes similar ids', () => {
    const succeeded = new SucceededJobs()
    for (const id of ['', ...'1 11 111 a a1 a11 a12 a21 a: a/ a0 aP ap b1'.split(' ')]) {
      expect(succeeded.has(id)).toBe(false)
      succeeded.add(id)
      expect(succeeded.has(id)).toBe(true)
    }
  })

  it('remembers at least handledMin jobs, and eventually evicts older ones', () => {
    const succeeded = new SucceededJobs()
    // Each id falls in a separate group, as if the sender sent most jobs to other nodes.
    const idOf = (count: number) => `boot.${10 * count}`
    for (let count = 1; count <= 3 * handledMin; count++) {
      succeeded.add(idOf(count))
      if (count > handledMin && count % 1_000 === 0)
        expect(succeeded.has(idOf(count - handledMin + 1))).toBe(true)
    }
    expect(succeeded.has(idOf(1))).toBe(false)
    expect(succeeded.size).toBeLessThanOrEqual(2 * handledMin)
  })
})
