/** The result of `nodosum load-test --postgres`. */
import { duration, milliseconds } from '../../format.ts'
import { joinLines, paint, table } from '../../output.ts'
import { verdictOf } from '../result.ts'
import { type Balance, jobProblems } from './ledger.ts'
import { steps } from './order.ts'
import type { OrderTally } from './orders.ts'

interface Course extends Balance {
  readonly processes: number
  readonly durationMs: number
}

export interface ShopResult extends Course {
  readonly passed: boolean
  readonly problems: readonly string[]
  readonly orders: number
  readonly failedOrders: number
  readonly failedByStep: OrderTally['failures']
  /** By step, and `order` for all steps together; null if none succeeded. */
  readonly latencyMs: Readonly<Record<string, Readonly<Record<'p50' | 'p99', number | null>>>>
}

/** @param others problems that neither the orders nor the jobs show */
export function resultOf(tally: OrderTally, course: Course, others: readonly string[]): ShopResult {
  const problems = [
    ...others,
    ...(tally.failed > 0 ? [`failed orders: ${tally.failed}`] : []),
    ...jobProblems(course),
  ]
  const latencies = [...steps, 'order' as const].map((of) => [
    of,
    { p50: tally.quantileMs(of, 0.5), p99: tally.quantileMs(of, 0.99) },
  ])
  return {
    passed: problems.length === 0,
    problems,
    ...course,
    orders: tally.orders,
    failedOrders: tally.failed,
    failedByStep: tally.failures,
    latencyMs: Object.fromEntries(latencies),
  }
}

export function renderResult(result: ShopResult): string {
  const failures = Object.entries(result.failedByStep).flatMap(([step, reasons = {}]) =>
    Object.entries(reasons).map(([reason, count]) => [`  ${step}: ${reason}`, String(count)]),
  )
  const totals = [
    ['processes', String(result.processes)],
    ['duration', duration(result.durationMs)],
    ['orders', String(result.orders)],
    ['failed orders', String(result.failedOrders)],
    ...failures,
    ['lost jobs', String(result.lostJobs)],
    ['doubled jobs', String(result.doubledJobs)],
  ]
  const latencies = Object.entries(result.latencyMs).map(([step, { p50, p99 }]) => [
    step === 'order' ? 'whole order' : step,
    milliseconds(p50),
    milliseconds(p99),
  ])
  return joinLines([
    table(['WHOLE CLUSTER', 'RESULT'], totals),
    '',
    table(['STEP', 'P50', 'P99'], latencies),
    '',
    paint(result.passed ? 'green' : 'red', verdictOf(result.problems)),
  ])
}
