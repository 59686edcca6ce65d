/** What the app and its operator write down. The judge reads nothing else. */
import type { Seen } from '../../../packages/quorum/test/history.ts'

/** The calls of a day without a preset. */
export const callKinds = [
  'request',
  'idempotent request',
  'message',
  'confirmed message',
  'broadcast',
  'stream',
  'publish',
  'keyed request',
  'keyed message',
  'job',
  'job with steps',
  'job with a replacement',
  'lock',
] as const

/** The further ones need a certain site, or would wait through a full stop, so only presets make them. */
export type CallKind =
  | (typeof callKinds)[number]
  | 'job with a result'
  | 'order'
  | 'fenced write'
  | 'register update'
  | 'atomic broadcast'

/** An order is a job that is enqueued in a transaction. */
export function isJob(kind: CallKind): boolean {
  return kind.startsWith('job') || kind === 'order'
}

/**
 * Who made a call: an HTTP route, a handler, a script, or a loop that builds a backlog.
 * `new method` is an HTTP route that calls what its version has added.
 */
export type Origin = 'outside' | 'nested' | 'script' | 'backlog' | 'script backlog' | 'new method'

export const steps = ['reserve', 'charge', 'ship'] as const
/** The steps of a job that gets a replacement. */
export const draftSteps: readonly string[] = steps.map((name) => `draft ${name}`)
export const streamItems = 4
export const singletonName = 'leader'
/** The nodes of the site with disks, which are also the members of each atomic broadcast. */
export const diskNodeIds: readonly string[] = ['n0', 'n1', 'n2', 'n3']

/** The interval of the schedule that writes to the ledger. */
export const ledgerTickMs = 1_000
/** The value is the id of an order, a fencing token or the planned time of a tick. */
export interface LedgerRow {
  readonly what: 'order' | 'payment' | 'token' | 'tick'
  readonly value: string
}

/** The interval of each schedule, which is named after its policy for missed ticks. */
export const tickIntervalsMs = { all: 3_000, skip: 3_000, latest: 12_000 } as const
export const missedAfterMs = 8_000
export type Policy = keyof typeof tickIntervalsMs
export const policies = Object.keys(tickIntervalsMs) as Policy[]

export type Fact =
  | { type: 'call'; id: string; kind: CallKind; origin: Origin; to: string }
  | { type: 'resolved'; id: string; reply?: unknown }
  /** Only the errors of Nodosum have `isPermanent`. */
  | { type: 'rejected'; id: string; code: string; text: string; isPermanent?: boolean | undefined }
  /** The call has enqueued its job, and goes on to commit or to await the result. */
  | { type: 'enqueued'; id: string }
  | { type: 'started'; id: string; step?: string | undefined; redelivered?: boolean | undefined }
  /** For an atomic broadcast, `step` is the id of the node. */
  | { type: 'effect'; id: string; step?: string | undefined }
  /** `context.step` has resolved. */
  | { type: 'stored'; id: string; step: string }
  /** These two only explain a fault. */
  | { type: 'aborted' | 'undelivered'; id: string; code: string }
  | { type: 'counted'; key: string; count: number }
  | { type: 'locked' | 'unlocked'; name: string; token: number }
  /** The lease's signal had not aborted between these two times of the machine's monotonic clock. */
  | { type: 'holding'; name: string; token: number; sinceMs: number; seenMs: number }
  | { type: 'register'; seen: Seen }
  | ({ type: 'row' } & LedgerRow)
  /** The jobs and atomic broadcasts that are still stored when the day ends. */
  | { type: 'left'; count: number }
  /** A tick of the ledger's schedule has ended. */
  | { type: 'booked'; plannedMs: number }
  | { type: 'tick'; policy: Policy; plannedMs: number }
  /** When its outside traffic ended, a process had a session that ran through a hub. */
  | { type: 'behind a hub' }
  | { type: 'gap'; text: string }
  | { type: 'drained'; complete: boolean; text: string }
  /** The life of a replica. */
  | { type: 'serving' | 'terminating' | 'exited' | 'killed' | 'frozen' }
  | { type: 'joined'; tookMs: number }
  | { type: 'view'; nodeId: string; alive: readonly string[] }
  /** The phases of an outage. */
  | { type: 'database failing' | 'database down' | 'database back' }
  /** The named fault is over, so all work must resume. */
  | { type: 'repaired'; text: string }
  /** The phases of a full stop. */
  | { type: 'stopping' | 'stopped' | 'restarting' | 'restarted' }
  | { type: 'event' | 'crashed'; text: string }

/** A fact, with its process and its wall-clock time. The order of records respects causality. */
export type DayRecord = Readonly<Fact & { by: string; atMs: number }>

/** Reports a fault. Faults with the same `kind` are counted together. */
export type Report = (kind: string, evidence: readonly DayRecord[], remark?: string) => void
