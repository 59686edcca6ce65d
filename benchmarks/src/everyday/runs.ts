/** The saved runs of everyday traffic, and the figures derived from them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Machine } from '../machine.ts'
import { type EverydayCase, everydaySubjects, type KeyedPhase } from './cases.ts'

/** CPU time, packets and bytes are per call. */
export type Figure =
  | 'cpuUs'
  | 'packets'
  | 'p99Ms'
  | 'coldCpuUs'
  | 'coldPackets'
  | 'coldP99Ms'
  | 'startS'
  | 'failedCalls'
  | 'killFailedCalls'
  | 'deployFailedCalls'
  | 'connections'
  | 'suspicions'
  | 'joinMs'
  | 'joinerP99Ms'
  | 'othersP99Ms'
  | `${KeyedPhase}${'CpuUs' | 'Packets' | 'Bytes' | 'P50Ms' | 'P99Ms'}`
export type Figures = Readonly<Partial<Record<Figure, number>>>

/** One cluster, from its start to its end. */
export interface Run {
  readonly case: string
  readonly subject: string
  /** The start of the round. Only runs of the same round are divided by each other. */
  readonly round: string
  /** The Git object that identifies the code of Nodosum or of the baseline, and otherwise empty. */
  readonly version: string
  readonly machine: Machine
  readonly traffic: EverydayCase
  readonly seconds: number
  /** Empty if the run could not be completed. */
  readonly figures: Figures
  readonly failure?: string
}

const file = join(import.meta.dirname, '../../results/everyday.json')

export function savedRuns(): Run[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Run[]) : []
}

export function saveRun(run: Run): void {
  const lines = [...savedRuns(), run].map((one) => JSON.stringify(one))
  writeFileSync(file, `[\n${lines.join(',\n')}\n]\n`)
}

/** The runs of a subject's latest version, under the conditions in which the case was last measured. */
export function runsOf(runs: readonly Run[], name: string, subject: string): Run[] {
  const conditionsOf = (run?: Run): string =>
    JSON.stringify([run?.traffic, run?.machine.cpu, run?.machine.cores])
  const ofCase = runs.filter((run) => run.case === name)
  const own = ofCase.filter(
    (run) => run.subject === subject && conditionsOf(run) === conditionsOf(ofCase.at(-1)),
  )
  return own.filter(({ version }) => version === own.at(-1)?.version)
}

/** The latest measurement of each case: all rounds of its latest code, on the processor that it last ran on. */
export function latestRuns(runs: readonly Run[]): Run[] {
  return [...Map.groupBy(runs, (run) => run.case)].flatMap(([name, own]) => {
    const ours = runsOf(own, name, 'nodosum')
    const older = own.filter((run) => run.subject === 'nodosum' && !ours.includes(run))
    const olderRounds = new Set(older.map(({ round }) => round))
    const current = own.filter(({ round }) => !olderRounds.has(round))
    return everydaySubjects.flatMap((subject) => runsOf(current, name, subject))
  })
}

export function figuresOf(runs: readonly Run[], figure: Figure): number[] {
  return runs.flatMap(({ figures }) => figures[figure] ?? [])
}

/** Nodosum's figure divided by another subject's, for each round that has both. */
export function ratiosOf(runs: readonly Run[], name: string, figure: Figure, to: string): number[] {
  const others = runsOf(runs, name, to)
  return runsOf(runs, name, 'nodosum').flatMap(({ round, figures }) => {
    const ours = figures[figure]
    const theirs = others.find((other) => other.round === round)?.figures[figure]
    return ours === undefined || theirs === undefined ? [] : [ours / theirs]
  })
}
