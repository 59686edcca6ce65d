import { expect, it } from 'vitest'
import { ServedMethod } from '../../src/stats/served-method.ts'

function start() {
  const nowMs = (): number => {
    clock.reads += 1
    return clock.ms
  }
  const clock = { ms: 0, reads: 0, wallMs: () => 0, nowMs }
  return { clock, served: new ServedMethod('ask', 'request', clock) }
}

it('counts every call of a busy method, but times few', () => {
  const { clock, served } = start()
  for (let call = 0; call < 100_003; call++) {
    const startedMs = served.started()
    clock.ms += 0.1
    served.ended(startedMs)
  }
  const { calls, durationMs } = served.snapshot()
  expect([calls, durationMs.counts[0]]).toEqual([100_003, 100_003])
  expect(durationMs.sum).toBeCloseTo(10_000.3)
  expect(clock.reads).toBeLessThan(25_000)
})

it('keeps the first time of a frequent error among many others', () => {
  const { clock, served } = start()
  for (const word of 'abcdefghijklmnop') {
    served.failed(new Error('frequent'))
    served.failed(new Error(word))
    clock.ms += 1_000
  }
  const { errorTexts } = served.history()
  expect(errorTexts).toHaveLength(5)
  expect(errorTexts).toContainEqual(
    expect.objectContaining({ text: 'Error: frequent', count: 16, firstMs: 0 }),
  )
})
