/** Renders the results of `--jobs`. What was not measured has no row. */
import { goalTable } from '../goal-table.ts'
import { checkGoals, isJobGoal } from '../goals.ts'
import type { CaseResult, Report } from '../statistics.ts'
import { markdownTable, runText } from '../table.ts'
import { jobSubjects } from './job-subjects.ts'

/** The tables of the benchmarks' README. */
export function jobsPage(report: Report): string {
  const { machine, cases } = report
  const sparse = rowsOf(report, { 'sparse-jobs': '', 'sparse-id-jobs': ', own ids' }, sparseCellsOf)
  const sparseHeads = [
    '20 single jobs/s',
    'rounds',
    'statements per job: net',
    'total',
    'CPU per job, µs: three nodes',
    'server',
    'enqueue to start, ms: p50',
    'p99',
    'added round trip, ms',
  ]
  return [
    `Medians of ${cases[0]?.rounds.length} interleaved rounds, ${runText(machine)}.`,
    markdownTable(
      ['', 'jobs/s', 'range', 'CPU per job, µs: producer', 'both workers', 'server'],
      rowsOf(report, { jobs: '', 'bulk-jobs': ', bulk enqueue' }, cellsOf),
    ),
    ...(sparse.length === 0 ? [] : [markdownTable(sparseHeads, sparse)]),
    goalTable(
      checkGoals(cases).filter(({ goal, status }) => isJobGoal(goal) && status !== 'not measured'),
    ),
  ].join('\n\n')
}

/** The table of the project's README. */
export function jobsSummary({ cases }: Report): string {
  const subjects = ['postgres', 'sqlite', 'bullmq', 'bullmq-postgres', 'graphile-worker', 'pg-boss']
  const column = (head: string, work: string, cellOf: (result: CaseResult) => string) => ({
    head,
    cells: subjects.map((subject) => {
      const result = cases.find((one) => one.case === `${subject}-${work}`)
      return result === undefined ? '' : cellOf(result)
    }),
  })
  const columns = [
    column('peak jobs/s', 'jobs', ({ median }) => format(median)),
    column('with bulk enqueue', 'bulk-jobs', ({ median }) => format(median)),
    column('at 20 jobs/s: CPU per job, µs', 'sparse-jobs', ({ meta }) =>
      format(meta.cpuUsPerMessage),
    ),
    column('enqueue to start, p50 / p99, ms', 'sparse-jobs', ({ meta }) =>
      [meta.p50Ms, meta.p99Ms].map(formatTenths).join(' / '),
    ),
  ].filter(({ cells }) => cells.some(Boolean))
  return markdownTable(
    ['', ...columns.map(({ head }) => head)],
    subjects.map((subject, at) => [
      jobSubjects[subject]?.title ?? subject,
      ...columns.map(({ cells }) => cells[at] ?? ''),
    ]),
  )
}

/** @param works what each workload adds to the title of its subject */
function rowsOf(
  { cases, baseline }: Report,
  works: Readonly<Record<string, string>>,
  cells: (result: CaseResult) => string[],
): string[][] {
  const rowOf = (name: string, title: string): string[][] =>
    cases.filter((one) => one.case === name).map((result) => [title, ...cells(result)])
  return Object.entries(jobSubjects).flatMap(([subject, { title }]) =>
    Object.entries(works).flatMap(([work, suffix]) => [
      ...rowOf(`${subject}-${work}`, title + suffix),
      ...rowOf(`baseline-${subject}-${work}`, `the same at commit ${baseline}`),
    ]),
  )
}

function cellsOf({ min, median, max, meta }: CaseResult): string[] {
  const workersUs = (meta.worker1CpuUsPerJob ?? 0) + (meta.worker2CpuUsPerJob ?? 0)
  const cpuUs = [meta.producerCpuUsPerJob, workersUs, meta.serverCpuUsPerJob]
  return [format(median), `${format(min)} to ${format(max)}`, ...cpuUs.map(format)]
}

function sparseCellsOf({ rounds, median, meta }: CaseResult): string[] {
  return [
    String(rounds.length),
    ...[median, meta.totalStatementsPerJob].map(formatTenths),
    ...[meta.nodesCpuUsPerJob, meta.serverCpuUsPerJob].map(format),
    ...[meta.p50Ms, meta.p99Ms, meta.roundTripMs].map(formatTenths),
  ]
}

function format(value: number | undefined): string {
  return value === undefined ? '' : Math.round(value).toLocaleString('en')
}

function formatTenths(value: number | undefined): string {
  return value?.toFixed(1) ?? ''
}
