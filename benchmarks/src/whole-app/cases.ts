/** The cases of the whole app, and its figures. Each case has only the phases that its goals need. */
import { type ClusterRun, RunFile } from '../saved-runs.ts'

export const wholeAppSubjects: readonly string[] = ['nodosum', 'hubs', 'baseline', 'brokers']

/** The subjects that run this workspace's code. The others are only compared with them. */
export const ownSubjects: readonly string[] = ['nodosum', 'hubs']

/** A phase without a length is left out. */
export interface WholeAppCase {
  readonly processes: number
  /** Orders of the whole cluster. */
  readonly perSecond: number
  readonly warmUpS: number
  readonly idleS?: number
  readonly warmS?: number
  /** Only for the own subjects: twice the load would saturate the release. */
  readonly twiceS?: number
  /** Which subjects replace a tenth of their processes. */
  readonly deploy?: 'own' | 'all'
  /** It serves only an aim, so it runs only if it is named, and only for the own subjects. */
  readonly isExtra?: boolean
}

const usual = { perSecond: 10, warmUpS: 60 }
const large = { ...usual, idleS: 10, warmS: 15, twiceS: 10, deploy: 'own' } as const

export const wholeAppCases: ReadonlyMap<string, WholeAppCase> = new Map<string, WholeAppCase>([
  ['shop-5', { ...usual, processes: 5, warmS: 15 }],
  ['shop-30', { ...usual, processes: 30, warmUpS: 20, deploy: 'all' }],
  ['shop-50', { ...large, processes: 50 }],
  ['shop-100', { ...large, processes: 100, isExtra: true }],
  ['busy-50', { ...usual, processes: 50, perSecond: 50, warmS: 15, deploy: 'own', isExtra: true }],
])

/** Has every phase, whichever case it stands for. */
export const briefCase: WholeAppCase = {
  ...{ processes: 3, perSecond: 10, deploy: 'all' },
  ...{ warmUpS: 1, idleS: 1, warmS: 2, twiceS: 1 },
}

export type LoadedPhase = 'cold' | 'warm' | 'twice' | 'deploy'

/** The figures of `cold`, `warm` and `twice` are per order, and those of `idle` per process and second. */
export type Figure =
  | `${'start' | 'deploy'}${'S' | 'CpuS'}`
  | `${'cold' | 'idle' | 'warm' | 'twice'}CpuMs`
  | `${LoadedPhase}${'Failed' | 'P99Ms'}`
  | `${'idle' | 'warm'}${'ServerCpuMs' | 'WakeUps' | 'Connections'}`
  | `${'idle' | 'warm'}${'Statements' | 'Messages'}${'' | `.${string}`}`
  | 'startSuspicions'
  | 'claimsPerJob'
  | 'stopS'
  | 'failedOrders'
  | 'lostJobs'
  | 'doubledJobs'

export type Figures = Partial<Record<Figure, number>>

export type Run = ClusterRun<WholeAppCase, Figure>

export const wholeAppFile: RunFile<Run> = new RunFile('whole-app')
