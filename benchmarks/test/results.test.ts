import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { casesWithBaseline, comparedWith } from '../src/cases.ts'
import { goalLines } from '../src/goal-table.ts'
import { casesOfGoal, checkGoals, type GoalResult, goals, isFailure } from '../src/goals.ts'
import { JobLedger } from '../src/jobs/job-ledger.ts'
import { partSection } from '../src/pages/part-tables.ts'
import { renderedPages } from '../src/pages/render.ts'
import { casesOfPart, parts } from '../src/parts.ts'
import { runWork } from '../src/run-work.ts'
import { scheduleOf } from '../src/schedule.ts'
import { type CaseResult, median } from '../src/statistics.ts'

const machine = {
  date: '2026-12-18T10:00:00Z',
  commit: 'abcdef012345',
  isClean: true,
  node: 'v24.21.0',
  platform: 'linux-x64',
  cpu: 'a processor',
  cores: 2,
  memoryGiB: 24,
}

/** A single value stands for five equal rounds. */
function result(name: string, values: number | readonly number[]): CaseResult {
  const rounds = typeof values === 'number' ? Array.from({ length: 5 }, () => values) : values
  const [min, max] = [Math.min(...rounds), Math.max(...rounds)]
  return { case: name, unit: '', rounds, min, median: median(rounds), max, meta: {} }
}

describe('goals', () => {
  const checked = (title: string, ...results: readonly CaseResult[]): GoalResult =>
    checkGoals(results).find(({ goal }) => goal.title.startsWith(title)) as GoalResult
  const againstNats = (ours: number | number[], theirs: number | number[] = 100): GoalResult =>
    checked(
      'requests on loopback, HTTP/2 ÷ NATS',
      result('h2-request-64', ours),
      result('nats-tls-request-64', theirs),
    )

  it('fail below their floor, and only report the distance to their aim', () => {
    expect(isFailure(againstNats(449), new Set())).toBe(true)
    expect(isFailure(againstNats(450), new Set())).toBe(false)
    expect(goalLines([againstNats(449)])).toMatch(/^MISSED .* = 4\.49 /)
    expect(goalLines([againstNats(1_200)])).toMatch(/^met .*aim 15: needs 25 % more$/)
    expect(goalLines([againstNats(1_500)])).toMatch(/aim 15: reached$/)
  })

  it('compare CPU time, not throughput, where the goal is a cost', () => {
    const withCpu = (name: string, us: number): CaseResult => ({
      ...result(name, 1_000),
      series: { cpuUsPerMessage: result(name, us).rounds },
    })
    const autoAt = (us: number): GoalResult =>
      checked(
        'CPU time per request of 128 B',
        withCpu('auto-mtu1500-request-64', us),
        withCpu('h2-mtu1500-request-64', 100),
      )
    expect(autoAt(116).status).toBe('missed')
    expect(goalLines([autoAt(110)])).toMatch(/^met .*floor at most 1\.15$/)
  })

  it('pair the rounds, so that a slowdown in the middle of a round does not decide', () => {
    // The ratio of the medians is 3.
    const { value } = againstNats([600, 600, 300, 300, 300], [100, 100, 100, 50, 50])
    expect(value).toBe(6)
  })

  it('are not measured without both cases, or with fewer than five rounds', () => {
    expect(new Set(checkGoals([]).map(({ status }) => status))).toEqual(new Set(['not measured']))
    expect(againstNats(1_000, []).status).toBe('not measured')
    expect(againstNats([1_000, 1_000, 1_000, 1_000]).status).toBe('not measured')
  })

  it('fail without a measurement only if their cases were selected', () => {
    const unmeasured = againstNats(1_000, [])
    expect(isFailure(unmeasured, new Set(casesOfGoal(unmeasured.goal)))).toBe(true)
    expect(isFailure(unmeasured, new Set(['h2-request-64']))).toBe(false)
  })

  it('can each be measured by one part', () => {
    for (const goal of goals) {
      const needed = casesOfGoal(goal).filter((name) => !name.startsWith('baseline-'))
      const isCovered = parts.some((part) => needed.every((one) => casesOfPart(part).includes(one)))
      expect(isCovered, goal.title).toBe(true)
    }
  })

  it('name cases that exist, and whose rounds are interleaved at least five times', () => {
    const cases = casesWithBaseline('/release')
    const names = new Set(cases.map(({ name }) => name))
    const named = [...goals.flatMap(casesOfGoal), ...parts.flatMap(casesOfPart)]
    expect(named.filter((name) => !names.has(name))).toEqual([])
    for (const goal of goals) {
      const compared = cases.filter(({ name }) => casesOfGoal(goal).includes(name))
      expect(new Set(compared.map(({ group }) => group)).size, goal.title).toBe(1)
      const { starts, rounds } = scheduleOf(compared, { isBrief: false, isPaired: true })
      expect(starts * rounds, goal.title).toBeGreaterThanOrEqual(5)
    }
  })
})

it('the pages show the saved results, as `npm run bench -- --render` writes them', () => {
  for (const [file, text] of renderedPages()) expect(readFileSync(file, 'utf8'), file).toBe(text)
})

it('the table of the link never substitutes results from loopback, and names its run', () => {
  const cases = [result('h2-request-64', 400_000), result('auto-mtu1500-request-64', 123_000)]
  const page = partSection('link', { machine, cases })
  expect(page).toContain('123,000')
  expect(page).not.toContain('400,000')
  expect(page).toContain('at commit abcdef01, on 2 cores of a processor')
  expect(partSection('link', undefined)).toContain('Not measured')
})

it('a typed request is compared with an untyped one of the same object and with an earlier version', () => {
  expect(comparedWith('h2-contract-64')).toEqual(
    expect.arrayContaining(['h2-object-64', 'baseline-h2-contract-64']),
  )
})

it('the jobs table shows the measured queues, only their ratios, and a missed floor', () => {
  const cases = [result('postgres-jobs', 9_000), result('bullmq-jobs', 10_000)]
  const page = partSection('jobs', { machine, cases })
  expect(page).toContain('| BullMQ on Redis | 10,000 |')
  expect(page).toMatch(/PostgreSQL ÷ BullMQ on Redis \| 0\.900 \(.*at least 1\.2: \*\*missed/)
  expect(page).not.toMatch(/pg-boss|NATS/)
})

it('schedules are judged too, and a cost that has only an aim is never missed', () => {
  const cases = [result('stored-schedules-due', 16), result('declared-schedules-idle', 20)]
  expect(partSection('schedules', { machine, cases })).toMatch(/have started \| 16\.00 /)
  const lines = goalLines(checkGoals(cases))
  expect(lines).toMatch(/^MISSED .*have started = 16\.00 .*at most 15/m)
  expect(lines).toMatch(/^met .*declared schedules = 20\.00 .*floor none; aim 1: needs 95 % less/m)
})

it('events are judged by CPU time and by statements, and without the baseline', () => {
  const withCpu = (name: string, us: number): CaseResult => ({
    ...result(name, 1_000),
    meta: { cpuUsPerMessage: us },
    series: { cpuUsPerMessage: result(name, us).rounds },
  })
  const cases = [
    withCpu('postgres-events', 400),
    withCpu('pg-boss-events', 1_000),
    result('postgres-emit-10', 2),
  ]
  const page = partSection('events', { machine, cases })
  expect(page).toContain('| **Nodosum, PostgreSQL** | 1,000 | 400 |')
  expect(page).toMatch(/`publish` \| 0\.400 .*at most 0\.35: \*\*missed/)
  expect(page).toMatch(/10 subscribers \| 2\.00 .*at most 1: \*\*missed/)
  const needed = goals.filter(({ of }) => casesOfPart('events').includes(of)).flatMap(casesOfGoal)
  expect(new Set(needed)).toEqual(new Set(casesOfPart('events')))
})

it('a doubled job fails, also in a later round, and does not hide a lost one', () => {
  const ledger = new JobLedger()
  const first = ledger.reserve(1)
  ledger.settle([first])
  const second = ledger.reserve(2)
  expect(() => ledger.settle([second, first])).toThrow('handled twice')
  expect(ledger.pending).toBe(1)
})

it('latency counts from the scheduled send time, so a pause affects every request scheduled during it', async () => {
  // Pause in the middle of the measured second, which follows 100 ms of rate calibration.
  let pauseAtMs = performance.now() + 400
  const request = async () => {
    if (performance.now() > pauseAtMs) {
      pauseAtMs = Number.POSITIVE_INFINITY
      const endMs = performance.now() + 300
      while (performance.now() < endMs);
    }
    // A rate low enough that the backlog of the pause is sent at once.
    await new Promise((resolve) => setTimeout(resolve, 4))
  }
  const work = { kind: 'latency', ms: 1_000, bytes: 1 } as const
  const { more } = await runWork({ request, close: async () => undefined }, work)
  // The pause takes 300 ms of one second, so it delays nearly a third of the requests.
  expect(more.p90Ms).toBeGreaterThan(150)
})
