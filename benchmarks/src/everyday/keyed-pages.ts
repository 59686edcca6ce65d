/** Renders the runs of keyed traffic. What was not measured has no row. */
import { goalTable } from '../goal-table.ts'
import { medianOf, middleOf, ratiosOf, roundsText, runsOf } from '../saved-runs.ts'
import { figureText, markdownTable, notMeasured, runText } from '../table.ts'
import { everydayCases, everydaySubjects, type KeyedPhase, keyedPhasesOf } from './cases.ts'
import { checkEverydayGoals } from './goals.ts'
import { nameOf } from './pages.ts'
import { latestRuns, type Run } from './runs.ts'

const titles = {
  topic: 'topics',
  room: 'Socket.IO rooms',
  churn: 'topics with a new key for each publish',
}

/** One subject's runs of one phase. */
interface Row {
  readonly title: string
  readonly phase: KeyedPhase
  readonly own: readonly [Run, ...Run[]]
}

function keyedRuns(all: readonly Run[]): Run[] {
  return latestRuns(all.filter(({ traffic }) => traffic.phases !== undefined))
}

/** Only the first row of a phase has a title. A subject whose runs all broke off keeps its row. */
function rowsOf(runs: readonly Run[], name: string, subjects: readonly string[]): Row[] {
  const traffic = runs.find((run) => run.case === name)?.traffic
  return (traffic?.phases ?? []).flatMap((phase) =>
    subjects
      .map((subject) => runsOf(runs, name, subject))
      .filter(
        (own): own is [Run, ...Run[]] =>
          own[0] !== undefined && keyedPhasesOf(own[0].traffic, own[0].subject).includes(phase),
      )
      .map((own, at) => {
        const title = `${titles[phase]}, ${traffic?.processes} processes, ${traffic?.perSecond}/s`
        return { title: at === 0 ? title : '', phase, own }
      }),
  )
}

/** The section of RESULTS.md: a table for each case, and the floors that its rounds decide. */
export function keyedPage(all: readonly Run[]): string {
  const runs = keyedRuns(all)
  const heads = ['', 'subject', 'rounds', 'CPU per publish, µs', 'KB', 'packets']
  const tables = [...everydayCases.keys()].flatMap((name) => {
    const last = runs.findLast((run) => run.case === name)
    if (last === undefined) return []
    const rows = rowsOf(runs, name, everydaySubjects).map(({ title, phase, own }) => [
      title,
      nameOf(own[0]),
      roundsText(own),
      figureText(medianOf(own, `${phase}CpuUs`)),
      figureText(medianOf(own, `${phase}Bytes`) / 1_000),
      ...(['Packets', 'P50Ms', 'P99Ms'] as const).map((measure) =>
        figureText(medianOf(own, `${phase}${measure}`)),
      ),
      own[0].subject === 'nodosum'
        ? ''
        : figureText(middleOf(ratiosOf(runs, name, `${phase}CpuUs`, own[0].subject))),
    ])
    const { machine, traffic } =
      runs.findLast((run) => run.case === name && !run.machine.isClean) ?? last
    return [
      `\`${name}\`: medians after ${traffic.warmUpS} s of warm-up, ${runText(machine)}.`,
      markdownTable([...heads, 'delay, ms: p50', 'p99', "Nodosum's CPU ÷ this"], rows),
    ]
  })
  const floors = checkEverydayGoals(runs).filter(
    ({ goal, status }) =>
      status !== 'not measured' && 'atMost' in goal && Number.isFinite(goal.atMost),
  )
  return [...tables, ...(floors.length > 0 ? [goalTable(floors)] : [])].join('\n\n') || notMeasured
}

/** The table of the comparison with other products. */
export function keyedSummary(all: readonly Run[]): string {
  const runs = keyedRuns(all)
  const rows = rowsOf(runs, 'keyed-30', ['nodosum', 'nats', 'sharded'])
    .filter(({ phase }) => phase !== 'churn')
    .map(({ title, phase, own }) => [
      title,
      nameOf(own[0]) +
        (own.some(({ failure }) => failure !== undefined) ? ', with failed runs' : ''),
      figureText(medianOf(own, `${phase}CpuUs`) / 1_000, 2),
      figureText(medianOf(own, `${phase}P50Ms`), 2),
    ])
  if (rows.length === 0) return notMeasured
  return markdownTable(['', '', 'CPU per publish, ms', 'median delay, ms'], rows)
}
