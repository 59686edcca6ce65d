/** Renders the results of the job queues. What was not measured has no row. */
import type { CaseResult } from '../statistics.ts'
import { type Column, caseTable, figureText } from '../table.ts'
import { jobSubjects } from './job-subjects.ts'

const meta = (head: string, ...keys: readonly string[]): Column => ({
  head,
  cell: (result) => figureText(keys.reduce((sum, key) => sum + Number(result.meta[key]), 0)),
})
const median = (head: string): Column => ({ head, cell: (result) => figureText(result.median) })

export function jobsTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, titlesOf({ jobs: '', 'bulk-jobs': ', bulk enqueue' }), [
    median('jobs/s'),
    { head: 'range', cell: ({ min, max }) => `${figureText(min)} to ${figureText(max)}` },
    meta('CPU per job, µs: producer', 'producerCpuUsPerJob'),
    meta('both workers', 'worker1CpuUsPerJob', 'worker2CpuUsPerJob'),
    meta('server', 'serverCpuUsPerJob'),
  ])
}

export function singleJobsTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, titlesOf({ 'sparse-jobs': '', 'sparse-id-jobs': ', own ids' }), [
    median('statements per job: net'),
    meta('total', 'totalStatementsPerJob'),
    meta('CPU per job, µs: in all', 'cpuUsPerMessage'),
    meta("the server's part", 'serverCpuUsPerJob'),
    meta('enqueue to start, ms: p50', 'p50Ms'),
    meta('p99', 'p99Ms'),
    meta('added round trip, ms', 'roundTripMs'),
  ])
}

/** The table of the manual's comparison. */
export function jobsSummary(cases: readonly CaseResult[]): string {
  const subjects = ['postgres', 'sqlite', 'bullmq', 'bullmq-postgres', 'graphile-worker', 'pg-boss']
  const titles = Object.fromEntries(
    subjects.map((name) => [name, jobSubjects[name]?.title ?? name]),
  )
  return caseTable(cases, titles, [
    { ...median('peak jobs/s'), work: 'jobs' },
    { ...median('with bulk enqueue'), work: 'bulk-jobs' },
    { ...meta('at 20 jobs/s: CPU per job, µs', 'cpuUsPerMessage'), work: 'sparse-jobs' },
    { ...meta('enqueue to start, ms: p50', 'p50Ms'), work: 'sparse-jobs' },
    { ...meta('p99', 'p99Ms'), work: 'sparse-jobs' },
  ])
}

/** @param works what each workload adds to the title of its subject */
function titlesOf(works: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(jobSubjects).flatMap(([subject, { title }]) =>
      Object.entries(works).map(([work, suffix]) => [`${subject}-${work}`, title + suffix]),
    ),
  )
}
