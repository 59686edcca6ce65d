/** `npm run bench -- --everyday`, and the fit of `--render`. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Flags } from '../command-line.ts'
import { goalLines } from '../goal-table.ts'
import { casesOfGoal } from '../goals.ts'
import { saveSparseCosts } from '../report.ts'
import { measureRounds, type Turn } from '../rounds.ts'
import { notMeasured } from '../table.ts'
import { calibrationSamples, errorOf, fitSparseCosts } from './capacity-fit.ts'
import {
  canRun,
  type EverydayCase,
  everydayCases,
  everydayPeers,
  everydaySubjects,
} from './cases.ts'
import { checkEverydayGoals, everydayGoals } from './goals.ts'
import { keyedPage } from './keyed-pages.ts'
import { everydayPage } from './pages.ts'
import { runCluster } from './run-cluster.ts'
import { everydayFile, type Run } from './runs.ts'

/** Resolves to false if a run failed, or if `--judge` found a floor that does not hold. */
export function measureEveryday(flags: Flags): Promise<boolean> {
  const ofGoals = everydayGoals.flatMap(casesOfGoal).filter((name) => everydayCases.has(name))
  return measureRounds(
    {
      file: everydayFile,
      cases: flags.judge ? ofGoals : [...everydayCases.keys()],
      subjects: everydaySubjects,
      peers: everydayPeers,
      trafficOf: (name) => trafficOf(name, flags),
      canRun,
      measure: (turn) => measure(turn, flags.brief ? 1 : (flags.seconds ?? 10)),
      page: (runs) =>
        [everydayPage(runs), keyedPage(runs)].filter((page) => page !== notMeasured).join('\n\n') ||
        notMeasured,
      checkGoals: checkEverydayGoals,
    },
    flags,
  )
}

function trafficOf(name: string, flags: Flags): EverydayCase {
  const traffic = everydayCases.get(name) as EverydayCase
  if (flags.brief) return { ...traffic, processes: 3, perSecond: 20, warmUpS: 1 }
  return { ...traffic, warmUpS: flags.warmUpS ?? traffic.warmUpS }
}

async function measure(
  { release, ...turn }: Turn<EverydayCase>,
  seconds: number,
): Promise<Pick<Run, 'figures' | 'failure' | 'seconds'>> {
  const entry =
    release === undefined
      ? 'nodosum'
      : pathToFileURL(join(release, 'packages/nodosum/dist/index.js')).href
  const outcome = await runCluster({ ...turn, entry, seconds }).catch((error: unknown) => ({
    figures: {},
    failure: String(error),
  }))
  return { ...outcome, seconds }
}

/** Writes the calculator's coefficients from the saved runs, and prints their goals. */
export function fitEveryday(): void {
  const runs = everydayFile.read()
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
