/** The saved runs of everyday traffic. */
import { type ClusterRun, latestRunsOf, RunFile } from '../saved-runs.ts'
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

export interface Run extends ClusterRun<EverydayCase, Figure> {
  readonly seconds: number
}

export const everydayFile: RunFile<Run> = new RunFile('everyday')

export function latestRuns(runs: readonly Run[]): Run[] {
  return latestRunsOf(runs, everydaySubjects)
}
