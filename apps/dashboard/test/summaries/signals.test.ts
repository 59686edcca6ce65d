import { describe, expect, it } from 'vitest'
import { noHistory } from '../../src/live/signal-history.ts'
import { peakOf, signalRows } from '../../src/summaries/signals.ts'
import { atMs, recordCluster } from '../recorded-cluster.ts'

const { history, report } = recordCluster('failed', 6)
const now = { history, index: undefined, rangeS: 180, busiestNode: 'shop-5' }

describe('the signals', () => {
  it('show the latest second of the report', () => {
    const { answered, failed, busiest } = signalRows(now)
    expect(answered.value).toEqual([String(report.signals.answeredPerS), '/s'])
    expect(failed.value).toEqual(['2', 'in 3\u00a0min'])
    expect(busiest.note).toMatch(/^shop-5; above 80/)
    expect(signalRows({ ...now, rangeS: 900 }).failed.value?.[0]).toBe('6')
  })

  it('show the second under the cursor', () => {
    const index = history.atMs.indexOf(atMs - 7_000)
    expect(signalRows({ ...now, index }).time.value).toEqual(['5.0', 's'])
    expect(signalRows({ ...now, index }).failed.value).toEqual(['0', 'in this second'])
  })

  it('say what the failed calls omit, even if there are none', () => {
    const quiet = { ...history, failedPerS: history.failedPerS.map(() => 0) }
    expect(signalRows({ ...now, history: quiet }).failed.note).toContain('omits interrupted jobs')
  })

  it('show no data rather than zeros for an empty history', () => {
    const values = Object.values(signalRows({ ...now, history: noHistory })).map((row) => row.value)
    expect(values).toEqual([null, null, null, null])
  })

  it('flag a latency peak only if it is an outlier', () => {
    expect(peakOf(history, atMs - 180_000)).toMatchObject({ value: 5_004, text: '5.0\u00a0s' })
    expect(peakOf(history, atMs - 3_000)).toBeNull()
    expect(peakOf(recordCluster('well', 6).history, 0)).toBeNull()
  })
})
