/** The output of a run: the terminal summary, the results file, the chart and the table. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SparseCosts } from '../../apps/cli/src/capacity/constants.ts'
import { comparedWith } from './cases.ts'
import { chartOf } from './chart.ts'
import { clusterPage } from './cluster-page.ts'
import { everydayPage, everydaySummary } from './everyday/pages.ts'
import { latestByProcessor, type Run, savedRuns } from './everyday/runs.ts'
import { headlinePage, headlineSummary } from './headline.ts'
import { jobsPage, jobsSummary } from './jobs/jobs-page.ts'
import { redisPage } from './redis/redis-page.ts'
import type { CaseResult, Report } from './statistics.ts'
import { markdownTable, resultsPage } from './table.ts'

const folder = join(import.meta.dirname, '..')
const results = join(folder, 'results')
const measurements = join(folder, '../apps/cli/src/capacity/measurements.json')
const comparison = '../docs/start/comparison.md'

/** One line per case, then the ratios between compared cases. */
export function summaryOf(cases: readonly CaseResult[]): string {
  const lines = cases.map(({ case: name, unit, min, median, max, meta }) => {
    const [low, middle, high] = [min, median, max].map((value) => value.toLocaleString('en'))
    const more = Object.entries(meta).map(([key, value]) => `${key} ${value.toLocaleString('en')}`)
    return `${name.padEnd(34)} ${middle} ${unit} (${low} to ${high})\n    ${more.join(', ')}`
  })
  for (const ours of cases) {
    for (const theirs of cases.filter((other) => comparedWith(ours.case).includes(other.case))) {
      const ratio = (ours.median / theirs.median).toFixed(2)
      lines.push(`${ours.case} / ${theirs.case} = ${ratio}`)
    }
  }
  return lines.join('\n')
}

/**
 * Replaces the saved loopback results, their chart and their table.
 *
 * @returns the path of the results file
 */
export function saveTable(report: Report): string {
  const file = saveResults('loopback', report)
  writeFileSync(join(results, 'chart.svg'), chartOf(report.cases))
  replaceSection('README.md', '--table', resultsPage(report))
  return file
}

/**
 * Replaces the saved results of `--headline`, and the tables that show them.
 *
 * @returns the path of the results file
 */
export function saveHeadline(report: Report): string {
  const file = saveResults('headline', report)
  replaceSection('README.md', '--headline', headlinePage(report))
  // The summary's links are relative to the root of the repository.
  replaceSection(comparison, '--headline', headlineSummary(report).replaceAll('](', '](../../'))
  saveSpeedTable(savedRuns())
  return file
}

/**
 * Replaces the saved results of `--jobs`, and the tables that show them.
 *
 * @returns the path of the results file
 */
export function saveJobs(report: Report): string {
  const file = saveResults('jobs', report)
  replaceSection('README.md', '--jobs', jobsPage(report))
  replaceSection(comparison, '--jobs', jobsSummary(report))
  saveSpeedTable(savedRuns())
  return file
}

export function savedJobs(): Report {
  return savedResults('jobs')
}

/**
 * Replaces the saved results of `--redis` and their table.
 *
 * @returns the path of the results file
 */
export function saveRedis(report: Report): string {
  const file = saveResults('redis', report)
  replaceSection('README.md', '--redis', redisPage(report))
  return file
}

/**
 * Replaces the saved results of `cluster-rounds.ts` and their table.
 *
 * @returns the path of the results file
 */
export function saveCluster(report: Report): string {
  const file = saveResults('cluster', report)
  replaceSection('README.md', '100 5', clusterPage(report), 'benchmarks/src/cluster-rounds.ts')
  return file
}

/**
 * Updates the constants of `nodosum capacity` that this run measured.
 *
 * @returns the path of the file
 */
export function saveMeasurements({ machine, cases }: Report): string {
  const { cases: before } = JSON.parse(readFileSync(measurements, 'utf8')) as Report
  const measured = cases.map(({ case: name, unit, median, meta }) => ({
    case: name,
    unit,
    median,
    meta,
  }))
  const names = new Set(measured.map((one) => one.case))
  const all = [...before.filter((one) => !names.has(one.case)), ...measured]
  all.sort((a, b) => (a.case < b.case ? -1 : 1))
  writeFileSync(measurements, `${JSON.stringify({ machine, cases: all }, null, 2)}\n`)
  return measurements
}

/** Replaces the tables of everyday traffic, and the coefficients of `nodosum capacity` that were fitted to it. */
export function saveEveryday(runs: readonly Run[], costs: SparseCosts): void {
  replaceSection('README.md', '--render', latestByProcessor(runs).map(everydayPage).join('\n\n'))
  saveSpeedTable(runs)
  writeFileSync(join(measurements, '../sparse-costs.json'), `${JSON.stringify(costs, null, 2)}\n`)
}

/** The table of the project's README, with the better figure of each row in bold. */
export function speedTable(runs: readonly Run[], cases: readonly CaseResult[]): string {
  const pair = (ours: string, theirs: string, figure: (of: CaseResult) => number | undefined) =>
    [ours, theirs].map((name) => {
      const result = cases.find((one) => one.case === name)
      return (result && figure(result))?.toLocaleString('en', { maximumSignificantDigits: 2 }) ?? ''
    })
  const rate = ({ median }: CaseResult) => median
  const cpuMs = ({ meta }: CaseResult) => meta.cpuUsPerMessage && meta.cpuUsPerMessage / 1_000
  const requests = pair('auto-mtu1500-contract-64', 'nats-tls-mtu1500-request-64', rate)
  const jobs = pair('postgres-jobs', 'bullmq-jobs', rate)
  const singleJobs = pair('postgres-sparse-jobs', 'bullmq-sparse-jobs', cpuMs)
  const rows = [
    comparedRow('peak typed requests/s, 2 processes', requests, 'NATS, untyped:', Math.max),
    comparedRow('peak jobs/s, on PostgreSQL', jobs, 'BullMQ/Redis', Math.max),
    comparedRow('jobs, 20/s: CPU ms per job', singleJobs, 'BullMQ/Redis', Math.min),
    ...everydaySummary(latestByProcessor(runs)[0] ?? []).map(
      ({ title, ours, theirs, failedCalls }) =>
        comparedRow(title, [ours, theirs], 'NATS', Math.min, failedCalls),
    ),
  ]
  return markdownTable(
    ['workload', 'Nodosum', 'alternative', "Nodosum's failed calls"],
    rows.filter(([, ours, , failedCalls]) => ours !== '' || failedCalls !== ''),
  )
}

function comparedRow(
  title: string,
  figures: readonly string[],
  alternative: string,
  best: (...values: number[]) => number,
  failedCalls = '',
): string[] {
  // A missing figure is NaN, so that neither side wins.
  const values = figures.map((text) => Number.parseFloat(text.replaceAll(',', '')))
  const [ours = '', theirs = ''] = figures.map((text, at) =>
    values[at] === best(...values) ? `**${text}**` : text,
  )
  return [title, ours, theirs === '' ? '' : `${alternative} ${theirs}`, failedCalls]
}

/** The saved results that the README's table shows beside everyday traffic. */
export function savedSpeedCases(): CaseResult[] {
  return ['headline', 'jobs'].flatMap((name) => savedResults(name).cases)
}

function saveSpeedTable(runs: readonly Run[]): void {
  replaceSection('../README.md', '--render', speedTable(runs, savedSpeedCases()))
}

function savedResults(name: string): Report {
  return JSON.parse(readFileSync(join(results, `${name}.json`), 'utf8')) as Report
}

function saveResults(name: string, report: Report): string {
  const file = join(results, `${name}.json`)
  writeFileSync(file, `${JSON.stringify(report, null, 2)}\n`)
  return file
}

/** Replaces the text between the two comments that mark the results of a flag. */
function replaceSection(
  page: string,
  flag: string,
  section: string,
  command = 'npm run bench --',
): void {
  const file = join(folder, page)
  const text = readFileSync(file, 'utf8')
  const mark = `<!-- results: ${command} ${flag}${flag === '--render' ? '' : ' --save'} -->`
  const start = text.indexOf(mark)
  const end = text.indexOf('<!-- end of results -->', start)
  if (start === -1 || end === -1) throw new Error(`${file} has no section marked ${mark}`)
  writeFileSync(file, `${text.slice(0, start)}${mark}\n\n${section}\n\n${text.slice(end)}`)
}
