/** The command behind `--everyday` and `--whole-app`: rounds in which each subject gets a new cluster in turn. */
import { buildRelease } from '../../chaos/src/releases.ts'
import type { Flags } from './command-line.ts'
import { goalLines } from './goal-table.ts'
import { type GoalResult, goalBaseline, isFailure } from './goals.ts'
import { libraryCommit, machine } from './machine.ts'
import { buildPackages, installPeers } from './prepare.ts'
import { type ClusterRun, type RunFile, roundsNeeded } from './saved-runs.ts'

type Run = ClusterRun<{ readonly processes: number }>

export interface Turn<Traffic> {
  readonly subject: string
  readonly traffic: Traffic
  /** The directory of the release, if the subject is the baseline. */
  readonly release: string | undefined
  readonly isBuilt: boolean
}

export interface Suite<Own extends Run> {
  readonly file: RunFile<Own>
  /** The cases that run without `--case`. */
  readonly cases: readonly string[]
  readonly subjects: readonly string[]
  /** The subjects that are other products. */
  readonly peers: readonly string[]
  trafficOf(name: string): Own['traffic']
  canRun(traffic: Own['traffic'], subject: string): boolean
  /** Must not reject. */
  measure(turn: Turn<Own['traffic']>): Promise<Omit<Own, keyof Heading>>
  page(runs: readonly Own[]): string
  checkGoals(runs: readonly Own[], baseline?: string): GoalResult[]
}

type Heading = Omit<Run, 'figures' | 'failure'>

/** Resolves to false if a run failed, or if `--judge` found a floor that does not hold. */
export async function measureRounds<Own extends Run>(
  suite: Suite<Own>,
  flags: Flags,
): Promise<boolean> {
  const names = new Set(flags.case.length > 0 ? flags.case : suite.cases)
  const chosen = suite.subjects.filter((subject) =>
    flags.subject.length > 0
      ? flags.subject.includes(subject)
      : !suite.peers.includes(subject) || flags.peers === 'all',
  )
  const print = (text: string): void =>
    void (flags.json ? process.stderr : process.stdout).write(`${text}\n`)
  const measure = prepare(suite, flags, chosen)
  const runs = flags.save ? suite.file.read() : []
  const earlier = runs.length
  for (const name of names) {
    const traffic = suite.trafficOf(name)
    const subjects = chosen.filter((one) => suite.canRun(traffic, one))
    const rounds = flags.rounds ?? (flags.brief ? 1 : roundsNeeded(traffic.processes))
    for (let left = rounds; left > 0; left--) {
      // The rotation continues from the saved rounds, so separate commands rotate too.
      const turn =
        new Set(runs.filter((run) => run.case === name).map(({ round }) => round)).size %
        subjects.length
      const round = new Date().toISOString()
      for (const subject of [...subjects.slice(turn), ...subjects.slice(0, turn)]) {
        const run = await measure({ case: name, subject, round, traffic })
        runs.push(run)
        if (flags.save) suite.file.append(run)
        print(lineOf(run))
      }
    }
  }
  print(`\n${suite.page(runs.filter((run) => names.has(run.case)))}\n`)
  if (flags.json && (flags.everyday || flags.wholeApp))
    console.log(JSON.stringify(runs.slice(earlier), null, 2))
  const results = flags.judge
    ? suite.checkGoals(runs, flags.baseline).filter(({ goal }) => names.has(goal.of))
    : []
  print(goalLines(results))
  const selected = new Set([...names, ...chosen])
  return (
    runs.slice(earlier).every(({ failure }) => failure === undefined) &&
    !results.some((result) => isFailure(result, selected))
  )
}

/** Builds and installs what the subjects need, and returns the function that measures one run. */
function prepare<Own extends Run>(
  suite: Suite<Own>,
  flags: Flags,
  subjects: readonly string[],
): (run: Pick<Own, 'case' | 'subject' | 'round' | 'traffic'>) => Promise<Own> {
  const baseline = flags.baseline ?? goalBaseline
  const directory = subjects.includes('baseline') ? buildRelease(baseline) : undefined
  if (subjects.some((subject) => suite.peers.includes(subject))) installPeers()
  if (!flags.built && !flags.brief) buildPackages()
  const ours = libraryCommit()
  const versions: Readonly<Record<string, string>> = { nodosum: ours, hubs: ours, baseline }
  const measuredOn = machine()
  return async (run) => {
    const { subject, traffic } = run
    const release = subject === 'baseline' ? directory : undefined
    const isBuilt = subject === 'baseline' || flags.built || !flags.brief
    const outcome = await suite.measure({ subject, traffic, release, isBuilt })
    return { ...run, ...outcome, version: versions[subject] ?? '', machine: measuredOn } as Own
  }
}

function lineOf({ case: name, subject, figures, failure }: Run): string {
  const values = Object.entries(figures).map(([key, value]) => `${key} ${value?.toFixed(1)}`)
  if (failure !== undefined) values.unshift(`FAILED: ${failure}`)
  return `${name.padEnd(12)} ${subject.padEnd(9)} ${values.join(', ')}`
}
