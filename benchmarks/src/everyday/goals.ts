/** The goals for everyday traffic. `of` is a case, and `to` the subject or the other case to divide by. */
import type { Goal } from '../goal.ts'
import { type GoalResult, goalBaseline, judge } from '../goals.ts'
import { figuresOf, ratiosOf, roundsNeeded, runsOf } from '../saved-runs.ts'
import { median } from '../statistics.ts'
import { everydayCases } from './cases.ts'
import type { Figure, Run } from './runs.ts'

const titles = {
  cpuUs: 'CPU time per call',
  packets: 'packets per call',
  p99Ms: 'p99',
  coldP99Ms: 'p99 during the warm-up',
  startS: 'time until all have started',
  failedCalls: 'failed calls',
  connections: 'connections',
  topicBytes: 'bytes per publish',
  roomBytes: 'bytes per emit',
  topicCpuUs: 'CPU time per publish',
  roomCpuUs: 'CPU time per emit',
  churnCpuUs: 'CPU time per publish with as many new keys',
  topicP50Ms: 'median delay of a publish',
  roomP50Ms: 'median delay of an emit',
}

function goalFor(
  of: string,
  figure: keyof typeof titles,
  limits: { to?: string; atMost?: number; aim?: number },
): Goal & { readonly figure: Figure } {
  const title = `${of}: ${titles[figure]}${limits.to === undefined ? '' : ` ÷ ${limits.to}`}`
  return { title, of, figure, atMost: Number.POSITIVE_INFINITY, ...limits }
}

export const everydayGoals: readonly ReturnType<typeof goalFor>[] = [
  goalFor('request-10', 'cpuUs', { to: 'baseline', atMost: 1.15 }),
  goalFor('request-50', 'cpuUs', { to: 'baseline', atMost: 1.15 }),
  goalFor('request-10', 'cpuUs', { to: 'nats', aim: 0.8 }),
  goalFor('request-50', 'cpuUs', { to: 'nats', aim: 0.8 }),
  goalFor('cold-100', 'cpuUs', { to: 'nats', aim: 0.8 }),
  goalFor('publish-10', 'cpuUs', { to: 'baseline', atMost: 1.15 }),
  goalFor('publish-10', 'cpuUs', { to: 'nats', aim: 1 }),
  goalFor('request-10', 'packets', { atMost: 4, aim: 3 }),
  goalFor('request-50', 'coldP99Ms', { to: 'nats', aim: 1 }),
  goalFor('request-50', 'startS', { to: 'baseline', atMost: 1.4 }),
  goalFor('request-50', 'p99Ms', { to: 'nats', aim: 0.8 }),
  ...['cold-50', 'cold-50-quic', 'cold-100', 'hubs-100'].map((name) => ({
    ...goalFor(name, 'failedCalls', { atMost: 0 }),
    title: `${name}: failed calls beyond the baseline's`,
  })),
  goalFor('hubs-100', 'startS', { to: 'baseline', atMost: 1.1, aim: 0.6 }),
  goalFor('hubs-100', 'connections', { atMost: 700 }),
  goalFor('hubs-100', 'p99Ms', { to: 'cold-100', atMost: 1.5, aim: 1 }),
  goalFor('keyed-30', 'topicBytes', { to: 'baseline', atMost: 1.15, aim: 0.5 }),
  goalFor('keyed-30', 'roomBytes', { to: 'baseline', atMost: 1.15, aim: 0.5 }),
  goalFor('keyed-30', 'topicCpuUs', { to: 'baseline', atMost: 1.15, aim: 0.5 }),
  goalFor('keyed-30', 'roomCpuUs', { to: 'baseline', atMost: 1.15, aim: 0.5 }),
  goalFor('keyed-30', 'topicCpuUs', { to: 'nats', aim: 1 }),
  goalFor('keyed-30', 'roomCpuUs', { to: 'sharded', aim: 1 }),
  goalFor('keyed-30', 'topicP50Ms', { to: 'baseline', atMost: 1.15, aim: 0.5 }),
  goalFor('keyed-30', 'roomP50Ms', { to: 'baseline', atMost: 1.15, aim: 0.5 }),
  goalFor('keyed-30', 'churnCpuUs', { to: 'baseline', atMost: 1.15, aim: 1 }),
]

/**
 * Too few rounds, another warm-up than the case's, or a failed run of Nodosum leave a goal undecided.
 * Saved runs of another commit than `baseline` do not count.
 */
export function checkEverydayGoals(
  all: readonly Run[],
  baseline: string = goalBaseline,
): GoalResult[] {
  const runs = all.filter(({ subject, version }) => subject !== 'baseline' || version === baseline)
  return everydayGoals.map((goal) => {
    const { of, to, figure } = goal
    const { processes = 0, warmUpS } = everydayCases.get(of) ?? {}
    const ours = runsOf(runs, of, 'nodosum')
    const countsFailures = figure === 'failedCalls'
    const isValid = ours.every(
      ({ failure, traffic }) =>
        (countsFailures || failure === undefined) && traffic.warmUpS === warmUpS,
    )
    const values = countsFailures ? excessFailures(runs, of) : valuesOf(runs, of, figure, to)
    return judge(goal, isValid ? values : [], roundsNeeded(processes))
  })
}

/**
 * The failed calls of all rounds, less the baseline's in the same rounds; NaN if a run of Nodosum broke off.
 * Each round gets this total, because a median would hide the failures of one round.
 */
function excessFailures(runs: readonly Run[], of: string): number[] {
  const [ours, theirs] = [runsOf(runs, of, 'nodosum'), runsOf(runs, of, 'baseline')]
  const excess = ours.reduce((sum, { round, figures }) => {
    const allowed = theirs.find((run) => run.round === round)?.figures.failedCalls ?? 0
    return sum + (figures.failedCalls ?? Number.NaN) - allowed
  }, 0)
  return ours.map(() => Math.max(0, excess))
}

function valuesOf(runs: readonly Run[], of: string, figure: Figure, to?: string): number[] {
  const ours = runsOf(runs, of, 'nodosum')
  if (to === undefined) return figuresOf(ours, figure)
  if (!everydayCases.has(to)) return ratiosOf(runs, of, figure, to)
  // Two cases share no round, so each run is divided by the other case's median on the same code and processor.
  const others = runsOf(runs, to, 'nodosum').filter(
    ({ version, machine }) => version === ours[0]?.version && machine.cpu === ours[0].machine.cpu,
  )
  const theirs = figuresOf(others, figure)
  return theirs.length === 0 ? [] : figuresOf(ours, figure).map((one) => one / median(theirs))
}
