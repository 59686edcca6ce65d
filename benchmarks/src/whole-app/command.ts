/** `npm run bench -- --whole-app` */
import type { Flags } from '../command-line.ts'
import { measureRounds } from '../rounds.ts'
import {
  briefCase,
  ownSubjects,
  type WholeAppCase,
  wholeAppCases,
  wholeAppFile,
  wholeAppSubjects,
} from './cases.ts'
import { checkWholeAppGoals } from './goals.ts'
import { wholeAppPage } from './page.ts'
import { runWholeApp } from './phases.ts'

/** Resolves to false if a run failed, or if `--judge` found a floor that does not hold. */
export function measureWholeApp(flags: Flags): Promise<boolean> {
  const usual = [...wholeAppCases].flatMap(([name, { isExtra }]) => (isExtra ? [] : name))
  return measureRounds(
    {
      file: wholeAppFile,
      cases: flags.brief ? usual.slice(0, 1) : usual,
      subjects: wholeAppSubjects,
      peers: ['brokers'],
      trafficOf: (name) => trafficOf(name, flags),
      canRun: ({ isExtra }, subject) => !isExtra || ownSubjects.includes(subject),
      measure: runWholeApp,
      page: wholeAppPage,
      checkGoals: checkWholeAppGoals,
    },
    flags,
  )
}

function trafficOf(name: string, { brief, warmUpS, seconds }: Flags): WholeAppCase {
  return {
    ...(brief ? briefCase : (wholeAppCases.get(name) as WholeAppCase)),
    ...(warmUpS !== undefined && { warmUpS }),
    ...(seconds !== undefined && { warmS: seconds }),
  }
}
