/** Tests the checks of the goodput matrix against results with a single defect. */
import { describe, expect, it } from 'vitest'
import type { StepResult } from '../../src/load/goodput/caller.ts'
import { type Cell, selectCells } from '../../src/load/goodput/cells.ts'
import { checkCell } from '../../src/load/goodput/check-cell.ts'
import { summaryTables } from '../../src/load/goodput/goodput-tables.ts'
import type { CellResult } from '../../src/load/goodput/run-cell.ts'

function stepOf(load: number, change: Partial<StepResult> = {}): StepResult {
  return {
    load,
    forMs: 8_000,
    intended: 100,
    offered: 100,
    goodput: Math.min(load, 0.8),
    outcomes: { answered: 100 },
    secondOutcomes: { answered: 10 },
    answerP50Ms: 1,
    answerP99Ms: 2,
    failureP99Ms: 0,
    lastFailedMs: null,
    ...change,
  }
}

function resultOf(name: string, steps: StepResult[], change: Partial<CellResult> = {}): CellResult {
  return {
    cell: selectCells([name])[0] as Cell,
    throttle: null,
    capacityPerSecond: 75,
    steps,
    falseDeaths: 0,
    finishedInTime: 100,
    startedLate: 0,
    finishedLate: 0,
    stalledConnections: 0,
    ...change,
  }
}

const rejecting = { outcomes: { answered: 40, OVERLOAD: 60 } }

function curveOf(peak: Partial<StepResult>, after: Partial<StepResult> = {}): StepResult[] {
  return [stepOf(0.5), stepOf(2, { ...rejecting, ...peak }), stepOf(5), stepOf(0.5, after)]
}

function failedChecks(result: CellResult): string[] {
  return checkCell(result, false).flatMap(({ what, isKept }) => (isKept ? [] : what))
}

describe('the goodput checks', () => {
  it('pass a run at the limits', () => {
    const steps = curveOf({ goodput: 0.7, offered: 95 }, { lastFailedMs: 5_000 })
    expect(failedChecks(resultOf('mixed-pool', steps))).toEqual([])
    const slow = stepOf(0.6, { outcomes: { answered: 99, OVERLOAD: 1 } })
    expect(failedChecks(resultOf('slow-node-stream', [slow]))).toEqual([])
  })

  it.each([
    ['lowest goodput', resultOf('sync-5ms', curveOf({ goodput: 0.69 }))],
    ['highest goodput', resultOf('sync-5ms', curveOf({ goodput: 1.26 }))],
    ['with OVERLOAD', resultOf('sync-5ms', curveOf({ outcomes: { REQUEST_TIMEOUT: 9 } }))],
    ['offered ÷ intended', resultOf('sync-5ms', curveOf({ offered: 94 }))],
    ['last failure', resultOf('sync-5ms', curveOf({}, { lastFailedMs: 5_001 }))],
    ['declared failed', resultOf('sync-5ms', curveOf({}), { falseDeaths: 1 })],
    ['without overload', resultOf('mixed-pool', curveOf({ secondOutcomes: { OVERLOAD: 1 } }))],
    [
      'beside a slow node',
      resultOf('slow-node-request', [stepOf(0.6, { outcomes: { answered: 98, OVERLOAD: 2 } })]),
    ],
    ['beside a slow node', resultOf('slow-node-message', [stepOf(0.6)], { finishedInTime: 98 })],
  ])('detect a single defect: %s', (words, result) => {
    expect(failedChecks(result)).toEqual([expect.stringContaining(words)])
  })

  it('state the distance to the aim', () => {
    const limits = checkCell(resultOf('sync-5ms', curveOf({})), false).map(({ limit }) => limit)
    expect(limits).toContain('at least 70 %; aim 95 %: 15 points short')
  })
})

describe('the goodput matrix', () => {
  it('selects cells by pattern, and rejects a pattern that matches none', () => {
    expect(selectCells(['*-quota'])).toHaveLength(9)
    expect(selectCells(['sync-0.5ms', 'sync-0.5*']).map(({ name }) => name)).toEqual([
      'sync-0.5ms',
      'sync-0.5ms-quota',
    ])
    expect(() => selectCells(['sync-0x5ms'])).toThrow('no cell matches "sync-0x5ms"')
  })

  it('prints one row for a cell', () => {
    const steps = curveOf({}, { lastFailedMs: 300 })
    expect(summaryTables([resultOf('sync-5ms', steps)])).toContain(
      '| `sync-5ms` | 75 | 50 % | 80 % | 80 % | 0.3 s | 0 | 0 | 60 OVERLOAD |',
    )
  })
})
