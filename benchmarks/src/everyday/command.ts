/** `npm run bench -- --everyday`, and the fit of `--render`. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { buildRelease } from '../../../chaos/src/releases.ts'
import type { Flags } from '../command-line.ts'
import { goalLines } from '../goal-table.ts'
import { casesOfGoal, goalBaseline, isFailure } from '../goals.ts'
import { libraryCommit, machine } from '../machine.ts'
import { buildPackages, installPeers } from '../prepare.ts'
import { saveSparseCosts } from '../report.ts'
import { notMeasured } from '../table.ts'
import { calibrationSamples, errorOf, fitSparseCosts } from './capacity-fit.ts'
import {
  canRun,
  type EverydayCase,
  everydayCases,
  everydayPeers,
  everydaySubjects,
} from './cases.ts'
import { checkEverydayGoals, everydayGoals, roundsNeeded } from './goals.ts'
import { keyedPage } from './keyed-pages.ts'
import { everydayPage } from './pages.ts'
import { runCluster } from './run-cluster.ts'
import { type Run, savedRuns, saveRun } from './runs.ts'

/** Resolves to false if a run failed, or if `--judge` found a floor that does not hold. */
export async function measureEveryday(flags: Flags): Promise<boolean> {
  const ofGoals = everydayGoals.flatMap(casesOfGoal).filter((name) => everydayCases.has(name))
  const allNames = flags.judge ? ofGoals : everydayCases.keys()
  const names = new Set(flags.case.length > 0 ? flags.case : allNames)
  const chosen = everydaySubjects.filter((subject) =>
    flags.subject.length > 0
      ? flags.subject.includes(subject)
      : !everydayPeers.includes(subject) || flags.peers === 'all',
  )
  const print = (text: string): void =>
    void (flags.json ? process.stderr : process.stdout).write(`${text}\n`)
  const measure = prepare(flags, chosen)
  const runs = flags.save ? savedRuns() : []
  const earlier = runs.length
  for (const name of names) {
    const traffic = trafficOf(name, flags)
    const subjects = chosen.filter((one) => canRun(traffic, one))
    for (
      let left = flags.rounds ?? (flags.brief ? 1 : roundsNeeded(traffic.processes));
      left > 0;
      left--
    ) {
      // The rotation continues from the saved rounds, so separate commands rotate too.
      const turn =
        new Set(runs.filter((run) => run.case === name).map(({ round }) => round)).size %
        subjects.length
      const round = new Date().toISOString()
      for (const subject of [...subjects.slice(turn), ...subjects.slice(0, turn)]) {
        const run = await measure({ case: name, subject, round, traffic })
        runs.push(run)
        if (flags.save) saveRun(run)
        print(lineOf(run))
      }
    }
  }
  const shown = runs.filter((run) => names.has(run.case))
  const pages = [everydayPage(shown), keyedPage(shown)].filter((page) => page !== notMeasured)
  print(`\n${pages.join('\n\n') || notMeasured}\n`)
  if (flags.json && flags.everyday) console.log(JSON.stringify(runs.slice(earlier), null, 2))
  const results = flags.judge
    ? checkEverydayGoals(runs, flags.baseline).filter(({ goal }) => names.has(goal.of))
    : []
  print(goalLines(results))
  const selected = new Set([...names, ...chosen])
  return (
    runs.slice(earlier).every(({ failure }) => failure === undefined) &&
    !results.some((result) => isFailure(result, selected))
  )
}

function trafficOf(name: string, flags: Flags): EverydayCase {
  const traffic = everydayCases.get(name) as EverydayCase
  if (flags.brief) return { ...traffic, processes: 3, perSecond: 20, warmUpS: 1 }
  return { ...traffic, warmUpS: flags.warmUpS ?? traffic.warmUpS }
}

/** Builds and installs what the subjects need, and returns the function that measures one run. */
function prepare(
  flags: Flags,
  subjects: readonly string[],
): (run: Pick<Run, 'case' | 'subject' | 'round' | 'traffic'>) => Promise<Run> {
  const baseline = flags.baseline ?? goalBaseline
  const release = subjects.includes('baseline') ? buildRelease(baseline) : ''
  const releaseEntry = pathToFileURL(join(release, 'packages/nodosum/dist/index.js')).href
  if (subjects.some((subject) => everydayPeers.includes(subject))) installPeers()
  if (!flags.built && !flags.brief) buildPackages()
  const versions: Readonly<Record<string, string>> = { nodosum: libraryCommit(), baseline }
  const measuredOn = machine()
  const seconds = flags.brief ? 1 : (flags.seconds ?? 10)
  return async (run) => {
    const { subject, traffic } = run
    const entry = subject === 'baseline' ? releaseEntry : 'nodosum'
    const isBuilt = subject === 'baseline' || flags.built || !flags.brief
    const outcome = await runCluster({ subject, traffic, entry, seconds, isBuilt }).catch(
      (error: unknown) => ({ figures: {}, failure: String(error) }),
    )
    return { ...run, ...outcome, seconds, version: versions[subject] ?? '', machine: measuredOn }
  }
}

function lineOf({ case: name, subject, figures, failure }: Run): string {
  const values = Object.entries(figures).map(([key, value]) => `${key} ${value.toFixed(1)}`)
  if (failure !== undefined) values.unshift(`FAILED: ${failure}`)
  return `${name.padEnd(12)} ${subject.padEnd(9)} ${values.join(', ')}`
}

/** Writes the calculator's coefficients from the saved runs, and prints their goals. */
export function fitEveryday(): void {
  const runs = savedRuns()
  const samples = calibrationSamples(runs)
  const costs = fitSparseCosts(samples)
  saveSparseCosts(costs)
  console.log(goalLines(checkEverydayGoals(runs)))
  for (const sample of samples) {
    const verdict = Number.isNaN(sample.busy)
      ? 'every run broke off, so nodosum capacity is unchecked; measure it again'
      : `nodosum capacity is off by ${Math.round(100 * errorOf(sample, costs))} %`
    console.log(`${sample.name}: ${verdict}`)
  }
}
