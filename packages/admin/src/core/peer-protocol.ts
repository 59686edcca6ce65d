import type { ClusterEvent } from './cluster-report.ts'
import type { DeadLetterOperation } from './dead-letter.ts'
import type { MethodReport } from './method-report.ts'
import type { LinkReport, NodeReport } from './node-report.ts'
import type { HeldHistory, HistoryCursor, HistoryDelta } from './process-history.ts'
import type { PackedSamples } from './sample-ring.ts'

export const detailParts = [
  'configuration',
  'connections',
  'streams',
  'applications',
  'pending-requests',
  'locks',
] as const

/** A request between the admin services of two nodes. The reply to an unknown request is null. */
export type PeerRequest =
  | ReportRequest
  | HistoryRequest
  | { readonly get: 'details'; readonly part: string }
  | { readonly get: 'gossip-keys' }
  | { readonly get: 'handler-errors' }
  | { readonly get: 'payload-access' }
  | { readonly get: 'sign-outs'; readonly known: unknown }
  | { readonly get: 'job-data'; readonly messageId: string }
  | CallsRequest
  | DeadLettersRequest
  | LocksRequest
  | { readonly get: 'canary'; readonly watch: unknown }
  | { readonly do: 'drain' }
  | { readonly do: 'undrain' }
  | { readonly do: 'action'; readonly name: string }

/** Runs an operation on a node's dead letters. */
export interface DeadLettersRequest {
  readonly letters: DeadLetterOperation
  /** If true, a node with a shared store skips it, because another node has already queried it. */
  readonly skipsShared: boolean
}

/** Lists a node's locks, or makes it check the voters or the database. */
export type LocksRequest =
  { readonly locks: 'list'; readonly search: string } | { readonly locks: 'probe' }

/** Fetches the calls of an application that a node has recorded since an earlier response. */
export interface CallsRequest {
  readonly get: 'calls'
  readonly application: string
  /** The `sinceMs` of the previous response; null on the first request. */
  readonly sinceMs: number | null
  readonly after: number
  readonly payloads: boolean
}

export interface ReportRequest {
  readonly get: 'report'
  /** The boot id that the cursors below belong to. If the node has restarted, it ignores them. */
  readonly bootId: string | null
  readonly samplesAfter: number
  readonly eventsAfter: number
  /** Whether to include links, which make up most of the response in a large cluster. */
  readonly links: boolean
  readonly methods?: boolean
  /** Ids of failed nodes for which the requester still needs the last report. */
  readonly lastOf: readonly string[]
}

export interface ReportResponse {
  readonly report: NodeReport
  /** By peer; null if not requested. */
  readonly links: Readonly<Record<string, LinkReport>> | null
  /** Absent if not requested, and from a node that does not measure them. */
  readonly methods?: readonly MethodReport[] | undefined
  readonly samples: PackedSamples | null
  readonly events: readonly ClusterEvent[]
  readonly lastEvent: number
  readonly last: readonly NodeReport[]
  readonly held: readonly HeldHistory[]
}

/** Fetches a departed process's history from a node that holds it. */
export interface HistoryRequest extends HistoryCursor {
  readonly get: 'history'
  readonly bootId: string
}

/**
 * The sender's own report or that of a departed process, with its history. Without a delta, it asks for the
 * receiver's cursor.
 */
export type HistoryPush = ({ readonly last: NodeReport } | { readonly departed: NodeReport }) & {
  readonly delta: HistoryDelta | null
}

export interface HistoryAck extends HistoryCursor {
  readonly isStored: boolean
}

/** Bounds the memory that a peer's samples can take. */
const columnsMax = 64

export function isHistoryAck(value: unknown): value is HistoryAck {
  return has(value, 'number', 'samplesAfter', 'eventsAfter') && has(value, 'boolean', 'isStored')
}

export function isHistoryDelta(value: unknown): value is HistoryDelta {
  if (!has(value, 'number', 'samplesAfter', 'eventsAfter', 'revision', 'lastEvent')) return false
  const { samples, events } = value
  const isEvent = (one: unknown): boolean =>
    has(one, 'string', 'id', 'event', 'text') && has(one, 'number', 'atMs')
  return (
    (samples === null || isPackedSamples(samples)) && Array.isArray(events) && events.every(isEvent)
  )
}

function isPackedSamples(value: unknown): boolean {
  if (!isObject(value) || !(value.rows instanceof Uint8Array)) return false
  const isUpTo = (one: unknown, max: number): boolean =>
    Number.isInteger(one) && Number(one) > 0 && Number(one) <= max
  return isUpTo(value.first, 2 ** 40) && isUpTo(value.columns, columnsMax)
}

/** Validates a report before it is stored: a malformed one would break cluster reports until it expires. */
export function isReport(value: unknown): value is NodeReport {
  if (!has(value, 'string', 'nodeId', 'bootId') || !Number.isFinite(value.atMs)) return false
  const { room, applications, checks, slowest, latencyBoundsMs } = value
  if (!isObject(room) || !isObject(applications) || !Array.isArray(latencyBoundsMs)) return false
  return [Object.values(applications), checks, slowest].every(
    (list) => Array.isArray(list) && list.every(isObject),
  )
}

function isMethodReport(value: unknown): value is MethodReport {
  return (
    has(value, 'string', 'application') && isObject(value.latest) && Array.isArray(value.counts)
  )
}

function isHeldHistory(value: unknown): value is HeldHistory {
  return has(value, 'string', 'nodeId', 'bootId') && has(value, 'number', 'revision')
}

function has(
  value: unknown,
  type: 'string' | 'number' | 'boolean',
  ...fields: readonly string[]
): value is Readonly<Record<string, unknown>> {
  return isObject(value) && fields.every((field) => typeof value[field] === type)
}

/** Validates a peer's response. Returns null if it is malformed. */
export function parseReportResponse(answer: unknown, nodeId: string): ReportResponse | null {
  if (!isObject(answer) || !isObject(answer.report)) return null
  const { report, links, samples, events, lastEvent, last, held, methods } = answer
  if (report.nodeId !== nodeId || typeof report.bootId !== 'string') return null
  if (!isObject(report.room) || !isObject(report.applications)) return null
  return {
    report: report as unknown as NodeReport,
    links: isObject(links) ? (links as ReportResponse['links']) : null,
    samples:
      isObject(samples) && samples.rows instanceof Uint8Array
        ? (samples as unknown as PackedSamples)
        : null,
    ...(Array.isArray(methods) && { methods: methods.filter(isMethodReport) }),
    events: Array.isArray(events) ? (events as readonly ClusterEvent[]) : [],
    lastEvent: typeof lastEvent === 'number' ? lastEvent : 0,
    last: Array.isArray(last) ? last.filter(isReport) : [],
    held: Array.isArray(held) ? held.filter(isHeldHistory) : [],
  }
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null
}
