import { expect, it } from 'vitest'
import { requirePrograms } from '../../tools/test-support/src/system-programs.ts'
import { goalBaseline } from '../src/goals.ts'
import { notMeasured } from '../src/table.ts'
import {
  briefCase,
  type Figures,
  type Run,
  type WholeAppCase,
  wholeAppCases,
} from '../src/whole-app/cases.ts'
import { checkWholeAppGoals } from '../src/whole-app/goals.ts'
import { wholeAppPage } from '../src/whole-app/page.ts'
import { failureOf, runWholeApp } from '../src/whole-app/phases.ts'
import { ShopCluster } from '../src/whole-app/shop-cluster.ts'

const machine = {
  ...{ date: '2027-01-01', commit: 'abcdef0', isClean: true, node: 'v26' },
  ...{ platform: 'linux', cpu: 'a processor', cores: 2, memoryGiB: 24 },
}

const turn = { subject: 'nodosum', traffic: briefCase, release: undefined, isBuilt: false }

/** A round of `shop-50` for each item. */
function rounds(subject: string, figures: readonly Figures[], more: Partial<Run> = {}): Run[] {
  return figures.map((own, round) => ({
    case: 'shop-50',
    subject,
    round: String(round),
    version: subject === 'baseline' ? goalBaseline : 'a',
    machine,
    traffic: wholeAppCases.get('shop-50') as WholeAppCase,
    figures: { failedOrders: 0, lostJobs: 0, doubledJobs: 0, ...own },
    ...more,
  }))
}

const cpu = (...values: number[]): Figures[] => values.map((warmCpuMs) => ({ warmCpuMs }))

function verdict(title: string, ...runs: Run[][]): string {
  const result = checkWholeAppGoals(runs.flat()).find(({ goal }) => goal.title.startsWith(title))
  return `${result?.status} ${result?.value}`
}

it('a brief run goes through every phase, and recognises the statements of an order', async () => {
  requirePrograms('pg_ctlcluster')
  const { figures, failure } = await runWholeApp(turn)
  expect(failure).toBeUndefined()
  expect(figures).toMatchObject({ failedOrders: 0, deployFailed: 0, lostJobs: 0, doubledJobs: 0 })
  expect(figures).toMatchObject({ 'warmStatements.enqueue': 1, 'warmMessages.prices': 1 })
  const positive = [
    ...(['startCpuS', 'idleCpuMs', 'warmCpuMs', 'twiceCpuMs', 'deployCpuS', 'stopS'] as const),
    ...(['warmWakeUps', 'warmConnections', 'claimsPerJob', 'warmStatements.lock'] as const),
  ]
  for (const figure of positive) expect(figures[figure], figure).toBeGreaterThan(0)
  expect(figures['warmStatements.other'] ?? 0).toBeLessThan(1)
})

it('a lost or doubled job fails the run of any subject, and a failed order only ours', async () => {
  requirePrograms('pg_ctlcluster')
  await using cleanUp = new AsyncDisposableStack()
  const { ledger } = await ShopCluster.create(turn, cleanUp)
  const order = { id: 'a', customer: 'b' }
  await ledger.save(order)
  await ledger.recordJob(order, 'billing')
  expect(failureOf('baseline', await ledger.settle(0))).toBe('lost jobs: 1')
  await ledger.recordJob(order, 'mail')
  expect(failureOf('nodosum', await ledger.settle())).toBeUndefined()
  await ledger.recordJob(order, 'mail')
  await ledger.recordJob({ ...order, id: 'never saved' }, 'mail')
  expect(failureOf('brokers', await ledger.settle())).toBe('doubled jobs: 2')
  expect(failureOf('hubs', { failedOrders: 1 })).toBe('failed orders: 1')
  expect(failureOf('baseline', { failedOrders: 1 })).toBeUndefined()
})

it('a ratio is the median of the rounds, and needs enough sound ones beside the right baseline', () => {
  const title = 'shop-50: CPU time per order'
  const [ours, theirs] = [cpu(50, 140, 30), cpu(100, 200, 300)]
  const baseline = rounds('baseline', theirs)
  expect(verdict(title, rounds('nodosum', ours), baseline)).toBe('met 0.5')
  expect(verdict(title, rounds('nodosum', cpu(70, 140, 30)), baseline)).toBe('missed 0.7')
  const traffic = { ...(wholeAppCases.get('shop-50') as WholeAppCase), warmUpS: 5 }
  for (const runs of [
    [rounds('nodosum', ours.slice(1)), baseline],
    [rounds('nodosum', ours.with(0, { warmCpuMs: 50, doubledJobs: 1 })), baseline],
    [rounds('nodosum', ours), rounds('baseline', theirs, { version: 'older' })],
    [rounds('nodosum', ours, { traffic }), rounds('baseline', theirs, { traffic })],
  ])
    expect(verdict(title, ...runs)).toBe('not measured NaN')
})

it('one failed order in any round misses the floor, whatever the baseline does', () => {
  const [title, once] = ['shop-50: failed orders', [{}, { failedOrders: 1 }, {}]]
  expect(verdict(title, rounds('nodosum', [{}, {}, {}]), rounds('baseline', once))).toBe('met 0')
  expect(verdict(title, rounds('nodosum', once), rounds('baseline', once))).toBe('missed 1')
})

it('the page sums failures, and shows nothing that was not measured', () => {
  expect(wholeAppPage([])).toBe(notMeasured)
  const rare = { warmStatements: 9, 'warmStatements.count': 2, coldFailed: 1 }
  const page = wholeAppPage(rounds('nodosum', [rare, { warmStatements: 7, coldFailed: 2 }]))
  expect(page).toContain('| SQL statements per order | 8 |\n| – `count` | 1 |')
  expect(page).toContain('warm-up | 3 |')
  expect(page).not.toMatch(/deploy|hubs|NaN/)
})
