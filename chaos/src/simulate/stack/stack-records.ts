import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'

/** Kind of call. */
export type CallKind = 'fire' | 'try' | 'received' | 'handled' | 'broadcast' | 'request' | 'stream'

/** Payload that instructs a handler. */
export interface Job {
  readonly id: string
  /** Handler duration in milliseconds; 0 returns immediately. */
  readonly work: number
  /** If 1, the handler throws when it finishes. */
  readonly fails: number
  readonly pad: string
}

/** Reply of a request handler. */
export interface Answer {
  readonly id: string
  readonly messageId: string
}

/** Parameters of a call. */
export interface Asked {
  readonly way: CallKind
  readonly application: string
  readonly lane: string
  /** Explicit targets; null if a routing rule selects them. */
  readonly to: readonly string[] | null
  /** Key passed to `ownerOf`. */
  readonly key: string | null
  readonly job: Job
  readonly timeoutMs: number
  readonly isIdempotent: boolean
  /** Whether the timeout exceeds any queueing delay, so that the call succeeds without faults. */
  readonly isPatient: boolean
}

/** A handler that was started. */
export interface Start {
  readonly messageId: string
  readonly at: StackProcess
  readonly startedMs: number
  ended: 'done' | 'threw' | null
  /** Whether the handler's signal was aborted. */
  isAborted: boolean
}

/** One copy of a message to one node. */
export interface Copy {
  /** Whether the copy was accepted, according to the reported outcome. */
  taken: 'yes' | 'no' | 'maybe'
  readonly starts: Start[]
}

/** A call and its recorded results. */
export interface Call extends Asked {
  readonly process: StackProcess
  /** Sequence number within the process. */
  readonly number: number
  readonly askedMs: number
  /** Null while pending; then a status or an error code. */
  answer: string | null
  /** When the caller cancelled it. */
  cancelledMs: number | null
  /** Whether the receiver predicted a late reply. It may learn that while the request is queued. */
  isShed?: boolean
  readonly copies: Map<string, Copy>
}

/** A message reported as undelivered. */
export interface UndeliveredReport {
  readonly application: string
  readonly to: string
  readonly code: string
  readonly atMs: number
}

/** A process with the records that the checker keeps of it. */
export interface StackProcess extends SimulatedProcess {
  readonly calls: Call[]
  /** Pending calls, by application. */
  readonly pending: Map<string, number>
  readonly undelivered: Map<string, UndeliveredReport>
  /** Running handlers, by application and kind. */
  readonly running: Map<string, number>
}

/** Returns the copy for one node, creating it when it is first accepted or started. */
export function copyOf(call: Call, node: string): Copy {
  let copy = call.copies.get(node)
  if (copy === undefined) {
    copy = { taken: 'maybe', starts: [] }
    call.copies.set(node, copy)
  }
  return copy
}

/** A message copy, as the counters should count it. */
export interface Counted {
  /** Null if a rule selected the target and no handler has started. */
  readonly node: string | null
  readonly taken: 'yes' | 'no' | 'maybe'
  readonly hasStarted: boolean
}

/** Returns all known copies of a message. */
export function countedOf(call: Call): Counted[] {
  const counted = [...call.copies].flatMap(([node, { taken, starts }]): Counted[] =>
    node === byRule ? [] : [{ node, taken, hasStarted: starts.length > 0 }],
  )
  const found = call.copies.get(byRule)
  if (found === undefined || counted.length > 0) return counted
  return [{ node: null, taken: found.taken, hasStarted: false }]
}

/** Placeholder for a target selected by a routing rule. */
export const byRule = ''

export function startsOf(call: Call): Start[] {
  return [...call.copies.values()].flatMap(({ starts }) => starts)
}

/** Whether the sender of a message has since been told that this node refused one like it, because it was draining. */
export function wasRefusedBy(node: string, { process, application, askedMs }: Call): boolean {
  return [...process.undelivered.values()].some(
    (told) =>
      told.code === 'ERR_NODOSUM_PEER_DRAINING' &&
      told.to === node &&
      told.application === application &&
      told.atMs >= askedMs,
  )
}

/** Formats a call for a violation message. */
export function describe(call: Call, what: string): string {
  const to = call.to === null ? (call.key ?? 'any') : call.to.join('+')
  return `${call.job.id} (${call.way} ${call.application}/${call.lane} to ${to}): ${what}`
}

/** Conditions of a run that the checks depend on. */
export interface StackTerms {
  /** Whether the run has no faults. */
  readonly isCalm: boolean
  /** Whether the queues never fill up. */
  readonly isAmple: boolean
  /** Retention is so short that a partition or a pause can end a session. */
  readonly sessionsMayEnd: boolean
  readonly handlersMax: number
  /** Message lanes of one application that can reach a node at once. */
  readonly lanesMax: number
  readonly waitingSendsMax: number
}

/** The subset of `StackChecker` needed to check an outcome. */
export interface OutcomeChecker {
  readonly log: RunLog
  readonly terms: StackTerms
  violated(invariant: string, detail: string): void
  /** Whether a session with these nodes may have ended. */
  mayBeUnknown(process: StackProcess, nodes: readonly string[] | null): boolean
}
