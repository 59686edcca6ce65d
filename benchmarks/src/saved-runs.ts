/** Runs of whole clusters, which take so long that they are saved one by one, and the figures derived from them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Machine } from './machine.ts'
import { median } from './statistics.ts'

/** One cluster, from its start to its end. */
export interface ClusterRun<Traffic = unknown, Figure extends string = string> {
  readonly case: string
  readonly subject: string
  /** The start of the round. Only runs of the same round are divided by each other. */
  readonly round: string
  /** The Git object that identifies the code of Nodosum or of the baseline, and otherwise empty. */
  readonly version: string
  readonly machine: Machine
  readonly traffic: Traffic
  /** Lacks what the run did not reach. */
  readonly figures: Readonly<Partial<Record<Figure, number>>>
  readonly failure?: string
}

type FigureOf<Run extends ClusterRun> = keyof Run['figures'] & string

/** A file in benchmarks/results. */
export class RunFile<Run extends ClusterRun> {
  readonly #path: string

  constructor(name: string) {
    this.#path = join(import.meta.dirname, `../results/${name}.json`)
  }

  read(): Run[] {
    return existsSync(this.#path) ? (JSON.parse(readFileSync(this.#path, 'utf8')) as Run[]) : []
  }

  append(run: Run): void {
    const lines = [...this.read(), run].map((one) => JSON.stringify(one))
    writeFileSync(this.#path, `[\n${lines.join(',\n')}\n]\n`)
  }
}

export function roundsNeeded(processes: number): number {
  return processes < 50 ? 5 : 3
}

/** The runs of a subject's latest version, under the conditions in which the case was last measured. */
export function runsOf<Run extends ClusterRun>(
  runs: readonly Run[],
  name: string,
  subject: string,
): Run[] {
  const conditionsOf = (run?: Run): string =>
    JSON.stringify([run?.traffic, run?.machine.cpu, run?.machine.cores])
  const ofCase = runs.filter((run) => run.case === name)
  const own = ofCase.filter(
    (run) => run.subject === subject && conditionsOf(run) === conditionsOf(ofCase.at(-1)),
  )
  return own.filter(({ version }) => version === own.at(-1)?.version)
}

/** The latest measurement of each case: all rounds of its latest code, on the processor that it last ran on. */
export function latestRunsOf<Run extends ClusterRun>(
  runs: readonly Run[],
  subjects: readonly string[],
): Run[] {
  return [...Map.groupBy(runs, (run) => run.case)].flatMap(([name, own]) => {
    const ours = runsOf(own, name, 'nodosum')
    const older = own.filter((run) => run.subject === 'nodosum' && !ours.includes(run))
    const olderRounds = new Set(older.map(({ round }) => round))
    const current = own.filter(({ round }) => !olderRounds.has(round))
    return subjects.flatMap((subject) => runsOf(current, name, subject))
  })
}

export function figuresOf<Run extends ClusterRun>(
  runs: readonly Run[],
  figure: FigureOf<Run>,
): number[] {
  return runs.flatMap(({ figures }) => figures[figure] ?? [])
}

/** Nodosum's figure divided by another subject's, for each round that has both. */
export function ratiosOf<Run extends ClusterRun>(
  runs: readonly Run[],
  name: string,
  figure: FigureOf<Run>,
  to: string,
): number[] {
  const others = runsOf(runs, name, to)
  return runsOf(runs, name, 'nodosum').flatMap(({ round, figures }) => {
    const ours = figures[figure]
    const theirs = others.find((other) => other.round === round)?.figures[figure]
    return ours === undefined || theirs === undefined ? [] : [ours / theirs]
  })
}

/** NaN if no run has the figure. */
export function medianOf<Run extends ClusterRun>(
  runs: readonly Run[],
  figure: FigureOf<Run>,
): number {
  return middleOf(figuresOf(runs, figure))
}

/** With few rounds, the lower median would be the best run, so this averages the two middle values. */
export function middleOf(values: readonly number[]): number {
  return (median(values) - median(values.map((value) => -value))) / 2
}

export function roundsText(runs: readonly ClusterRun[]): string {
  const failed = runs.filter(({ failure }) => failure !== undefined).length
  return failed === 0 ? String(runs.length) : `${runs.length} (${failed} failed)`
}
