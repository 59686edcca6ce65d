/** `npm run bench`; see `--help`. */
import { join } from 'node:path'
import { capacityCases } from '../../apps/cli/src/capacity/constants.ts'
import { buildRelease } from '../../chaos/src/releases.ts'
import {
  brief,
  type Case,
  casesWithBaseline,
  comparedWith,
  jobCases,
  linkCases,
  redisCases,
  serverOf,
  tableCases,
  cases as workspaceCases,
} from './cases.ts'
import { type Flags, flagsOf, help } from './command-line.ts'
import { measureEveryday, renderEveryday } from './everyday/command.ts'
import { goalLines } from './goal-table.ts'
import { casesOfGoal, checkGoals, goalBaseline, goals, isFailure, isHeadlineGoal } from './goals.ts'
import { measureIdle } from './idle.ts'
import { linkProblem } from './link.ts'
import { machine } from './machine.ts'
import { measure } from './measure.ts'
import { buildPackages, installPeers, isInstalled } from './prepare.ts'
import { canReadUsage } from './process-usage.ts'
import {
  savedJobs,
  saveHeadline,
  saveJobs,
  saveMeasurements,
  saveRedis,
  saveTable,
  summaryOf,
} from './report.ts'
import { scheduleOf } from './schedule.ts'
import type { CaseResult, Report } from './statistics.ts'

const root = join(import.meta.dirname, '../..')
/** These workloads run the built packages. */
const builtKinds = ['cluster', 'idle', 'start']

function readFlags(): Flags {
  try {
    return flagsOf(process.argv.slice(2))
  } catch (error) {
    return fail(error instanceof Error ? error.message : String(error))
  }
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`)
  process.exit(2)
}

const flags = readFlags()
if (flags.help) {
  process.stdout.write(help)
  process.exit()
}
// Exit handlers remove the network namespaces, and do not run when a signal ends the process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
if (flags.everyday || flags.render) {
  if (flags.everyday && !(await measureEveryday(flags))) process.exitCode = 1
  if (flags.render) {
    saveJobs(savedJobs())
    renderEveryday()
  }
  process.exit()
}
const isPaired = flags.judge || flags.headline || ((flags.jobs || flags.redis) && !flags.brief)
const jobNames = jobCases.flatMap(({ name }) => [name, `baseline-${name}`])
const redisNames = redisCases.map(({ name }) => name)
/** Such a run prints only the goals of its own cases. */
const isJobsOrRedis =
  (flags.jobs || flags.redis || flags.case.length > 0) &&
  !(flags.headline || flags.table || flags.capacity) &&
  flags.case.every((name) => jobNames.includes(name) || redisNames.includes(name))
const needsBaseline =
  !isJobsOrRedis || flags.jobs || flags.case.some((name) => name.endsWith('-jobs'))
const baseline = flags.baseline ?? (isPaired && needsBaseline ? goalBaseline : undefined)
const cases = baseline === undefined ? workspaceCases : casesWithBaseline(buildRelease(baseline))
const names = cases.map(({ name }) => name)
const unknown = flags.case.find((name) => !names.includes(name))
if (unknown !== undefined) fail(`Unknown case: ${unknown}. Choose from ${names.join(', ')}`)

const headlineCases = [
  ...linkCases.map(({ name }) => name),
  ...goals.filter(isHeadlineGoal).flatMap(casesOfGoal),
]
const selected = [
  ...flags.case.flatMap((name) => [name, ...comparedWith(name).filter(isOther)]),
  ...goals.filter(({ of }) => flags.judge && flags.case.includes(of)).flatMap(casesOfGoal),
  ...(flags.headline ? headlineCases : []),
  ...(flags.jobs ? jobNames : []),
  ...(flags.redis && flags.case.length === 0 ? redisNames : []),
  ...(flags.table ? tableCases : []),
  ...(flags.capacity && flags.case.length === 0 ? capacityCases : []),
]
const isAllGoals = flags.judge && selected.length === 0
const asked = new Set(
  isAllGoals ? goals.flatMap(casesOfGoal) : selected.filter((name) => names.includes(name)),
)

/** Selecting a case also runs its comparisons with other products and versions, but not with other layers. */
function isOther(name: string): boolean {
  return cases.some((one) => one.name === name && (one.isPeer || name.startsWith('baseline-')))
}

function progress(text: string): void {
  if (!flags.json) process.stdout.write(`${text}\n`)
}

function failed(name: string, error: unknown): void {
  process.stderr.write(`FAILED ${name}: ${error instanceof Error ? error.message : error}\n`)
  process.exitCode = 1
}

function isChosen({ name, subject, isPeer, isLong, isVariant }: Case): boolean {
  if (flags.case.includes(name)) return true
  if (asked.size > 0 && !asked.has(name)) return false
  if (isPeer && flags.peers === 'none') return false
  if (flags.brief && (isLong === true || isVariant === true)) return false
  const server = serverOf(subject)
  if (server !== null && !isInstalled(server.command)) {
    const { command, debian } = server
    progress(`skipped ${name}: ${command} is not installed; on Debian: apt-get install ${debian}`)
    return false
  }
  if (/^(idle|stored-schedules-idle|postgres-page-.*)$/.test(subject) && !canReadUsage) {
    progress(`skipped ${name}: it reads /proc, which only Linux has`)
    return false
  }
  return true
}

/** Drops the cases that need a link if this process cannot create one. They never fall back to loopback. */
function withoutUnavailableLinks(wanted: readonly Case[]): readonly Case[] {
  const linked = wanted.filter(({ link }) => link !== undefined)
  const problem = linked.length === 0 ? null : linkProblem()
  if (problem === null) return wanted
  for (const { name } of linked) {
    if (asked.has(name)) failed(name, `not measured: ${problem}`)
    else progress(`skipped ${name}: ${problem}`)
  }
  return wanted.filter(({ link }) => link === undefined)
}

function save(report: Report): string {
  if (flags.headline) return saveHeadline(report)
  if (flags.redis) return saveRedis(report)
  return flags.jobs ? saveJobs(report) : saveTable(report)
}

const chosen = withoutUnavailableLinks(cases.filter(isChosen)).map((one) =>
  flags.brief ? { ...one, work: brief(one.work) } : one,
)
if (chosen.some(({ isPeer }) => isPeer)) installPeers()
// Goals and the headline are about the code that users run, which also starts faster.
const isBuilt = isPaired && !flags.profile
const needsBuild = isBuilt || chosen.some(({ work }) => builtKinds.includes(work.kind))
if (needsBuild) buildPackages({ hasLibraries: flags.built })
const results: CaseResult[] = []
const groups = Map.groupBy(chosen, ({ group, subject }) => (flags.brief ? subject : group))
for (const group of groups.values()) {
  const options = {
    schedule: scheduleOf(group, { isBrief: flags.brief, isPaired, rounds: flags.rounds }),
    isBrief: flags.brief,
    isBuilt,
    profiles: flags.profile ? join(root, '.nodosum/profiles') : null,
    progress,
    failed,
  }
  const isIdle = group.some(({ work }) => work.kind === 'idle')
  results.push(...(await (isIdle ? measureIdle : measure)(group, options)))
}

const report = { machine: machine(), baseline, cases: results }
if (flags.json) process.stdout.write(`${JSON.stringify(report, null, 2)}\n`)
else process.stdout.write(`\n${summaryOf(results)}\n`)
if (flags.save) progress(`\nwrote ${save(report)}`)
if (flags.capacity) progress(`\nwrote ${saveMeasurements(report)}`)
if (flags.judge || (flags.redis && !flags.brief)) {
  const goalResults = checkGoals(results).filter(({ goal }) => !isJobsOrRedis || asked.has(goal.of))
  progress(`\n${goalLines(goalResults)}`)
  if (flags.peers === 'none') for (const { name, isPeer } of cases) if (isPeer) asked.delete(name)
  if (flags.judge && goalResults.some((result) => isFailure(result, asked))) process.exitCode = 1
}
if (isAllGoals && !(await measureEveryday({ ...flags, built: isBuilt }))) process.exitCode = 1
