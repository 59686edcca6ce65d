/** `npm run bench`; see `--help`. */
import { join } from 'node:path'
import { capacityCases } from '../../apps/cli/src/capacity/constants.ts'
import { buildRelease } from '../../chaos/src/releases.ts'
import type { Case } from './case.ts'
import {
  brief,
  casesWithBaseline,
  comparedWith,
  serverOf,
  cases as workspaceCases,
} from './cases.ts'
import { type Flags, flagsOf, help } from './command-line.ts'
import { fitEveryday, measureEveryday } from './everyday/command.ts'
import { goalLines } from './goal-table.ts'
import { casesOfGoal, checkGoals, goalBaseline, goals, isFailure } from './goals.ts'
import { measureIdle } from './idle.ts'
import { measureIdleStore } from './jobs/idle-store.ts'
import { linkProblem } from './link.ts'
import { machine } from './machine.ts'
import { measure } from './measure.ts'
import { writePages } from './pages/render.ts'
import { casesOfPart, type Part, savePart } from './parts.ts'
import { buildPackages, installPeers, isInstalled } from './prepare.ts'
import { canReadUsage } from './process-usage.ts'
import { saveMeasurements, summaryOf } from './report.ts'
import { scheduleOf } from './schedule.ts'
import type { CaseResult } from './statistics.ts'
import { wholeAppFile } from './whole-app/cases.ts'
import { measureWholeApp } from './whole-app/command.ts'
import { checkWholeAppGoals } from './whole-app/goals.ts'

const root = join(import.meta.dirname, '../..')
/** These workloads run the built packages. */
const builtKinds = ['cluster', 'lanes', 'idle', 'start']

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
if (flags.everyday || flags.wholeApp || flags.render) {
  if (flags.wholeApp && !(await measureWholeApp(flags))) process.exitCode = 1
  if (flags.everyday && !(await measureEveryday(flags))) process.exitCode = 1
  if (flags.render) {
    fitEveryday()
    console.log(goalLines(checkWholeAppGoals(wholeAppFile.read())))
  }
  if (flags.render || flags.save) writePages()
  process.exit()
}
const isPaired = flags.judge || (flags.part.length > 0 && !flags.brief)
const isAllGoals = flags.judge && !flags.capacity && flags.case.length + flags.part.length === 0
const judged = [...flags.case, ...flags.part.flatMap(casesOfPart)]
const needsBaseline = isAllGoals || (flags.judge && baselinesOf(judged).length > 0)
const baseline = flags.baseline ?? (needsBaseline ? goalBaseline : undefined)
const cases = baseline === undefined ? workspaceCases : casesWithBaseline(buildRelease(baseline))
const names = cases.map(({ name }) => name)
const unknown = flags.case.find((name) => !names.includes(name))
if (unknown !== undefined) fail(`Unknown case: ${unknown}. Choose from ${names.join(', ')}`)

/** The cases of the baseline that the goals of these cases need. */
function baselinesOf(ours: readonly string[]): string[] {
  return goals.flatMap(({ of, to }) => (ours.includes(of) && to?.startsWith('baseline-') ? to : []))
}

/** The cases of a part, or else those that the other flags select. An empty selection means all. */
function selectionOf(part: Part | undefined): string[] {
  if (part !== undefined) return [...casesOfPart(part), ...baselinesOf(casesOfPart(part))]
  if (isAllGoals) return goals.flatMap(casesOfGoal)
  return [
    ...flags.case.flatMap((name) => [name, ...comparedWith(name).filter(isOther)]),
    ...goals.filter(({ of }) => flags.judge && flags.case.includes(of)).flatMap(casesOfGoal),
    ...(flags.capacity && flags.case.length === 0 ? capacityCases : []),
  ]
}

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

function isChosen(
  { name, subject, isPeer, isLong, isVariant }: Case,
  asked: ReadonlySet<string>,
): boolean {
  if (flags.case.includes(name)) return true
  if (asked.size > 0 && !asked.has(name)) return false
  if (isPeer && flags.peers === 'none') return false
  if (flags.brief && (isLong === true || (isVariant === true && flags.part.length === 0)))
    return false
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
function withoutUnavailableLinks(
  wanted: readonly Case[],
  asked: ReadonlySet<string>,
): readonly Case[] {
  const linked = wanted.filter(({ link }) => link !== undefined)
  const problem = linked.length === 0 ? null : linkProblem()
  if (problem === null) return wanted
  for (const { name } of linked) {
    if (asked.has(name)) failed(name, `not measured: ${problem}`)
    else progress(`skipped ${name}: ${problem}`)
  }
  return wanted.filter(({ link }) => link === undefined)
}

function planOf(part?: Part): { part: Part | undefined; asked: Set<string>; chosen: Case[] } {
  const asked = new Set(selectionOf(part).filter((name) => names.includes(name)))
  const wanted = cases.filter((one) => isChosen(one, asked))
  const chosen = withoutUnavailableLinks(wanted, asked).map((one) =>
    flags.brief ? { ...one, work: brief(one.work) } : one,
  )
  if (flags.save && chosen.length < asked.size)
    fail(
      `--save needs every case of the part ${part}, but only ${chosen.length} of ${asked.size} can run`,
    )
  return { part, asked, chosen }
}

async function measureAll(chosen: readonly Case[]): Promise<CaseResult[]> {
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
    const kind = group[0]?.work.kind
    const run = kind === 'idle' ? measureIdle : kind === 'idle-store' ? measureIdleStore : measure
    results.push(...(await run(group, options)))
  }
  return results
}

function judge(results: readonly CaseResult[], asked: ReadonlySet<string>): void {
  const goalResults = checkGoals(results).filter(({ goal }) =>
    casesOfGoal(goal).every((name) => asked.has(name)),
  )
  progress(`\n${goalLines(goalResults)}`)
  const isOmitted = (name: string): boolean =>
    flags.peers === 'none' && cases.some((one) => one.name === name && one.isPeer)
  const selected = new Set([...asked].filter((name) => !isOmitted(name)))
  if (goalResults.some((result) => isFailure(result, selected))) process.exitCode = 1
}

const plans = flags.part.length === 0 ? [planOf()] : [...new Set(flags.part)].map(planOf)
const planned = plans.flatMap(({ chosen }) => chosen)
if (planned.some(({ isPeer }) => isPeer)) installPeers()
// Goals and saved results are about the code that users run, which also starts faster.
const isBuilt = isPaired && !flags.profile
const needsBuild = isBuilt || planned.some(({ work }) => builtKinds.includes(work.kind))
if (needsBuild) buildPackages({ hasLibraries: flags.built })
// Read the commit now, because the work tree may change during a long run.
const measuredOn = machine()
for (const { part, asked, chosen } of plans) {
  const results = await measureAll(chosen)
  const report = { machine: measuredOn, baseline, cases: results }
  if (flags.json) process.stdout.write(`${JSON.stringify(report, null, 2)}\n`)
  else process.stdout.write(`\n${summaryOf(results)}\n`)
  if (flags.save && part !== undefined) {
    // A table without the failed case would hide its failure.
    if (results.length < chosen.length) failed(part, 'not saved, because a case has failed')
    else {
      progress(`\nwrote ${savePart(part, report)}`)
      writePages()
    }
  }
  if (flags.capacity) progress(`\nwrote ${saveMeasurements(report)}`)
  if (flags.judge) judge(results, asked)
}
if (isAllGoals && !(await measureEveryday({ ...flags, built: isBuilt }))) process.exitCode = 1
if (isAllGoals && !(await measureWholeApp({ ...flags, built: isBuilt }))) process.exitCode = 1
