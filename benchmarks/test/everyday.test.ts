import { expect, it } from 'vitest'
import { capacityOf } from '../../apps/cli/src/capacity/capacity.ts'
import {
  calibrationSamples,
  errorOf,
  fitSparseCosts,
  samplesOf,
} from '../src/everyday/capacity-fit.ts'
import { type EverydayCase, everydayCases } from '../src/everyday/cases.ts'
import { checkEverydayGoals } from '../src/everyday/goals.ts'
import { KeyedLedger } from '../src/everyday/keyed-ledger.ts'
import { keyedPage, keyedSummary } from '../src/everyday/keyed-pages.ts'
import { everydayPage } from '../src/everyday/pages.ts'
import { everydayFile, type Run } from '../src/everyday/runs.ts'
import { goalBaseline } from '../src/goals.ts'
import { speedSection } from '../src/pages/overview.ts'

const machine = {
  date: '2027-01-01',
  commit: 'abcdef0',
  isClean: true,
  node: 'v26',
  platform: 'linux',
  cpu: 'a processor',
  cores: 2,
  memoryGiB: 24,
}

function run(subject: string, cpuUs: number, more: Partial<Run> = {}): Run {
  const name = more.case ?? 'request-10'
  const traffic = everydayCases.get(name) as EverydayCase
  return {
    case: name,
    subject,
    round: '0',
    version: 'a',
    machine,
    traffic,
    seconds: 10,
    figures: { cpuUs },
    ...more,
  }
}

const failed = run('nodosum', 0, { figures: {}, failure: 'a message was lost' })

/** The rows of the README's table. */
function speedRows(runs: readonly Run[]): string[] {
  return speedSection({ runs, shopRuns: [], part: () => undefined })
    .split('\n')
    .slice(4)
}

it('the tables show losses, failures and the real rounds, and nothing that was not measured', () => {
  const runs = [run('nodosum', 300), run('nats', 200), run('nodosum', 100, { round: '1' }), failed]
  expect(speedRows(runs).join()).toContain('NATS **0.2** | 0, and 1 of 3 runs broke off |')
  expect(everydayPage(runs)).toContain('| **Nodosum** | 3 (1 failed) |')
  expect(everydayPage(runs)).toContain('| NATS | 1 | 25 / 10 | 200 |  |  |  |  |  | 1.5 |')
  expect(everydayPage(runs)).not.toMatch(/publish|joins|NaN/)
})

it('runs of older code do not count, and runs of different rounds give no ratio', () => {
  const runs = [
    run('nodosum', 100),
    run('nats', 200),
    run('nodosum', 300, { round: '1', version: 'b' }),
  ]
  expect(speedRows(runs).join()).toContain('| 0.3 |  | 0 |')
  runs.push(run('nats', 200, { round: '2' }))
  expect(everydayPage(runs)).toMatch(/\| NATS \| 1 \| 25 \/ 10 \| 200 \|( {2}\|)+$/m)
})

it('the README counts the failed calls of every case, also of one that it otherwise omits', () => {
  const messages = { case: 'message-10' }
  const runs = [run('nodosum', 100), run('nodosum', 900, messages), run('nats', 1_100, messages)]
  expect(speedRows(runs)).toHaveLength(1)
  const failure = '363 calls failed: no session'
  runs.push(
    run('nodosum', 900, { ...messages, failure, figures: { cpuUs: 900, failedCalls: 363 } }),
    run('nodosum', 900, { ...messages, failure, figures: { failedCalls: 1_000 } }),
  )
  expect(speedRows(runs).slice(1)).toEqual([
    '| one-way messages, 10 processes, 400/s: CPU ms per call | **0.9** | NATS 1.1 | 1,363 |',
  ])
})

it('each case stands once, with every round of its latest code, under its processor', () => {
  const other = { ...machine, cpu: 'another processor' }
  const runs = [
    run('nodosum', 100, { case: 'publish-10' }),
    run('nodosum', 200),
    run('nats', 200),
    ...['1', '2'].flatMap((round) => [
      run('nodosum', 400, { round, version: 'b', machine: other }),
      run('nats', 500, { round, version: '', machine: other }),
    ]),
  ]
  const page = everydayPage(runs)
  expect(page.match(/`request-10`/g)).toHaveLength(1)
  expect(page).toMatch(/another processor.*\n\n.*\n.*\n.*`request-10`.*Nodosum\*\* \| 2 \|/)
  expect(speedRows(runs)[0]).toContain('| **0.4** | NATS 0.5 | 0 |')
  expect(speedSection({ runs, shopRuns: [], part: () => undefined })).toContain(
    '2 cores of another processor or 2 cores of a processor',
  )
})

function rounds(cpuUs: number, baseline: string = goalBaseline): Run[] {
  return ['1', '2', '3', '4', '5'].flatMap((round) => [
    run('nodosum', cpuUs, { round }),
    run('baseline', 100, { round, version: baseline }),
  ])
}

it('runs against another baseline keep its name, and decide a floor only if it was asked for', () => {
  const runs = rounds(100, '01234567')
  expect(everydayPage(runs)).toContain('| commit 01234567 | 5 |')
  expect(checkEverydayGoals(runs)[0]?.status).toBe('not measured')
  expect(checkEverydayGoals(runs, '01234567')[0]?.status).toBe('met')
})

it('a floor needs five complete rounds with the full warm-up', () => {
  const statusOf = (runs: readonly Run[]) => checkEverydayGoals(runs)[0]?.status
  expect(statusOf(rounds(115))).toBe('met')
  expect(statusOf(rounds(116))).toBe('missed')
  const hurried = rounds(115).map((one) => ({ ...one, traffic: { ...one.traffic, warmUpS: 5 } }))
  for (const runs of [rounds(115).slice(1), [...rounds(115), failed], hurried])
    expect(statusOf(runs)).toBe('not measured')
})

it('a cold start may fail as many calls as the baseline does in the same rounds', () => {
  const statusOf = (ours: number | undefined, theirs?: number) => {
    const cold = (subject: string, round: string, failedCalls?: number) =>
      run(subject, 0, {
        case: 'cold-100',
        round,
        version: goalBaseline,
        figures: failedCalls === undefined ? {} : { failedCalls },
        ...(failedCalls !== 0 && { failure: 'calls failed' }),
      })
    const runs = ['1', '2', '3'].flatMap((round) => [
      cold('nodosum', round, round === '2' ? ours : 0),
      ...(theirs === undefined ? [] : [cold('baseline', round, round === '3' ? theirs : 0)]),
    ])
    return checkEverydayGoals(runs).find(({ goal }) => goal.title.startsWith('cold-100: failed'))
      ?.status
  }
  expect([statusOf(0), statusOf(19, 19)]).toEqual(['met', 'met'])
  expect([statusOf(1), statusOf(20, 19)]).toEqual(['missed', 'missed'])
  expect(statusOf(undefined, 19)).toBe('not measured')
})

it('keyed traffic has its own tables and floors, and a rival needs only one of the rounds', () => {
  const keyed = (subject: string, round: string, figures: Run['figures']) =>
    run(subject, 0, { case: 'keyed-30', round, version: goalBaseline, figures })
  const runs = ['1', '2', '3', '4', '5'].flatMap((round) => [
    keyed('nodosum', round, { topicCpuUs: round === '1' ? 4_000 : 6_000, roomCpuUs: 6_000 }),
    keyed('baseline', round, { topicCpuUs: 5_000, roomCpuUs: 6_000 }),
  ])
  runs.push(keyed('nats', '1', { topicCpuUs: 2_000 }), keyed('sharded', '1', { roomCpuUs: 1_500 }))
  const page = keyedPage(runs)
  expect(page.match(/\| (NATS|sharded).*/g)).toEqual([
    '| NATS | 1 | 2,000 |  |  |  |  | 2 |',
    '| sharded Redis adapter | 1 | 1,500 |  |  |  |  | 4 |',
  ])
  expect(page).toMatch(/per publish ÷ baseline \| 1\.200 .*at most 1\.15: \*\*missed/)
  expect(page).toMatch(/per emit ÷ baseline \| 1\.000 .*at most 1\.15 \|/)
  expect(keyedSummary(runs)).toContain('| Socket.IO rooms, 30 processes, 50/s | **Nodosum** | 6 |')
  expect(speedRows(runs)).toEqual([
    '| publishes by key, 30 processes, 50/s: CPU ms per call | 6 | NATS **2** | 0 |',
  ])
  expect([everydayPage(runs), keyedPage(rounds(100))]).toEqual([
    'Not measured yet.',
    'Not measured yet.',
  ])
})

it('a doubled event does not hide a missing one, and the others keep their delays', () => {
  const ledger = new KeyedLedger()
  ledger.expect(['a at 1', 'a at 2'])
  ledger.record({
    arrivals: [
      ['a at 1', 5],
      ['a at 1', 6],
    ],
    problems: ['a gap'],
  })
  expect(ledger.endPhase()).toEqual([5])
  expect(ledger.problems).toEqual([
    'a gap',
    expect.stringContaining('a at 1 is doubled'),
    'a at 2 is missing',
  ])
})

it('the fit follows a cost per call that rises as traffic gets sparser', () => {
  const cpuUs = {
    'cold-100': 20_000,
    'request-10': 3_000,
    'request-50': 7_000,
    'publish-10': 20_000,
  }
  const samples = samplesOf(
    Object.entries(cpuUs).map(([name, us]) => run('nodosum', us, { case: name })),
  )
  const costs = fitSparseCosts(samples)
  expect(samples.filter((sample) => errorOf(sample, costs) < 0.3)).toHaveLength(4)
})

it('the fit counts a run with failed calls, and keeps a case that broke off as unchecked', () => {
  const slow = run('nodosum', 15_000, { case: 'cold-100', failure: '855 calls failed' })
  const samples = samplesOf([failed, slow])
  expect(samples).toMatchObject([
    { name: 'request-10', busy: Number.NaN },
    { name: 'cold-100', busy: 0.01125 },
  ])
  const costs = fitSparseCosts(samples)
  expect(samples.map((sample) => errorOf(sample, costs) < 0.3)).toEqual([false, true])
})

it.each(calibrationSamples(everydayFile.read()))(
  'nodosum capacity is within 30 percent of the saved $name',
  ({ load, nodes, busy }) => {
    expect(Math.abs(capacityOf(load, nodes).eachNode.busy / busy - 1)).toBeLessThanOrEqual(0.3)
  },
)
