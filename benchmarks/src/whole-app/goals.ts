/** The goals for the whole app. `of` is a case, and `to` the subject to divide by. */
import { isDeepStrictEqual } from 'node:util'
import type { Goal } from '../goal.ts'
import { type GoalResult, goalBaseline, judge } from '../goals.ts'
import { figuresOf, ratiosOf, roundsNeeded, runsOf } from '../saved-runs.ts'
import { type Figure, type Run, wholeAppCases } from './cases.ts'

const titles = {
  failedOrders: 'failed orders in all rounds',
  warmStatements: 'SQL statements per order',
  claimsPerJob: 'claims per job',
  warmCpuMs: 'CPU time per order',
  idleCpuMs: 'idle CPU time',
  deployCpuS: 'CPU time of the deploy',
  startCpuS: 'CPU time of the start',
}

function goalFor(
  of: string,
  figure: keyof typeof titles,
  limits: { to?: string; atMost?: number; aim?: number },
): Goal & { readonly figure: Figure } {
  const title = `${of}: ${titles[figure]}${limits.to === undefined ? '' : ` ÷ ${limits.to}`}`
  return { title, of, figure, atMost: Number.POSITIVE_INFINITY, ...limits }
}

const wholeAppGoals = [
  goalFor('shop-50', 'failedOrders', { atMost: 0 }),
  goalFor('shop-100', 'failedOrders', { aim: 0 }),
  goalFor('busy-50', 'failedOrders', { aim: 0 }),
  goalFor('shop-50', 'warmStatements', { atMost: 18, aim: 10 }),
  goalFor('shop-50', 'claimsPerJob', { atMost: 1.5, aim: 1 }),
  goalFor('shop-50', 'warmCpuMs', { to: 'baseline', atMost: 0.6, aim: 0.15 }),
  goalFor('shop-50', 'idleCpuMs', { to: 'baseline', atMost: 0.6, aim: 0.2 }),
  goalFor('shop-30', 'deployCpuS', { to: 'baseline', atMost: 0.5, aim: 0.1 }),
  goalFor('shop-50', 'startCpuS', { to: 'baseline', atMost: 0.9, aim: 0.3 }),
  goalFor('shop-5', 'warmCpuMs', { to: 'baseline', atMost: 1, aim: 0.5 }),
]

/**
 * Too few rounds, other phases than the case's, or a run of Nodosum that broke off or lost or doubled a job leave a
 * goal undecided. Saved runs of another commit than `baseline` do not count.
 */
export function checkWholeAppGoals(
  all: readonly Run[],
  baseline: string = goalBaseline,
): GoalResult[] {
  const runs = all.filter(({ subject, version }) => subject !== 'baseline' || version === baseline)
  return wholeAppGoals.map((goal) => {
    const { of, to, figure } = goal
    const wanted = wholeAppCases.get(of)
    const ours = runsOf(runs, of, 'nodosum')
    const isValid = ours.every(
      ({ traffic, figures }) =>
        isDeepStrictEqual(traffic, wanted) && figures.lostJobs === 0 && figures.doubledJobs === 0,
    )
    const values = to === undefined ? figuresOf(ours, figure) : ratiosOf(runs, of, figure, to)
    // A median would hide the failures of one round.
    if (figure === 'failedOrders') values.fill(values.reduce((sum, count) => sum + count, 0))
    return judge(goal, isValid ? values : [], roundsNeeded(wanted?.processes ?? 0))
  })
}
