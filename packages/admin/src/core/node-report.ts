import type { HealthCheck } from '@nodosum/kernel'
import type { HubReport } from './hub-report.ts'
import type { StateReport } from './state-report.ts'
import type { TopicReport } from './topic-report.ts'

/** The status that a node reports to its peers. Receivers ignore unknown fields. */
export interface NodeReport {
  readonly nodeId: string
  readonly bootId: string
  /** The node's wall clock in Unix milliseconds, like all times in a report. */
  readonly atMs: number
  readonly startedAtMs: number
  /** Its first address, as `host:port`. It identifies the successor once the member list has dropped the node. */
  readonly address?: string | undefined
  readonly version: string | null
  readonly configurationHash: string
  readonly certificateEndsAtMs: number
  /** URL of the node's admin port, if it has one. */
  readonly page: string | null
  /** Custom actions that the node offers, in addition to drain. */
  readonly actions: readonly OfferedAction[]
  readonly status: 'ok' | 'degraded' | 'draining' | 'fail'
  readonly checks: readonly HealthCheck[]
  /** Null unless the node is draining. */
  readonly drain: DrainProgress | null
  /** Pending jobs in a store that only this node can read. */
  readonly localJobs: number
  /** The locks and singletons that it holds. The copies that peers keep omit both counts. */
  readonly locksHeld?: number
  /** The part of `locksHeld` that plans and runs schedules. */
  readonly scheduleLocksHeld?: number
  /** The state of each member as this node sees it. */
  readonly sees: Readonly<Record<string, MemberState>>
  readonly room: ResourceUsage
  /** Upper bounds of each application's `latency` buckets. */
  readonly latencyBoundsMs: readonly number[]
  readonly applications: Readonly<Record<string, ApplicationReport>>
  /** By `contract/topic`. */
  readonly topics: Readonly<Record<string, TopicReport>>
  /** State per key, by application. Absent on a node that was not made by `createNode`. */
  readonly state?: Readonly<Record<string, StateReport>> | undefined
  /** Absent without the option `hubs`. */
  readonly hubs?: HubReport | undefined
  /** The slowest requests that this node sent in the last 15 minutes, slowest first. */
  readonly slowest: readonly SlowRequest[]
}

/** Progress of a node's drain. */
export interface DrainProgress {
  /** Requests, messages and streams still in flight on this node. */
  readonly left: number
  /** The drain has finished or timed out. */
  readonly isOver: boolean
  /** Jobs that the drain left in the node's data directory. Absent if there are none. */
  readonly stranded?: number
  /** Entries of state per key that no other node took over. Absent if there are none. */
  readonly stateLost?: number
}

/** The membership state of a node, as its peers see it. */
export type MemberState = 'alive' | 'suspect' | 'failed' | 'left' | 'draining'

/** Whether a member has neither failed nor left. */
export function isPresent({ state }: { readonly state: MemberState }): boolean {
  return state !== 'failed' && state !== 'left'
}

/** What a member's record says about its process. */
export interface ProcessFacts {
  /** The host name and process id, which lead to its pod or machine. */
  readonly process?: { readonly host: string; readonly pid: number } | undefined
  /** Set on a failed member whose process has ended for good. */
  readonly isGone?: boolean | undefined
  /** Set on a failed member with a data directory, which may hold jobs. */
  readonly hasDataDirectory?: boolean | undefined
}

/** Whether nothing is left of a failed member: neither a process nor a disk. */
export function isDisposed({ isGone, hasDataDirectory }: ProcessFacts): boolean {
  return isGone === true && hasDataDirectory !== true
}

/** A custom action that operators can run on a node; see the `actions` option. */
export interface OfferedAction {
  readonly name: string
  readonly title: string
  readonly text: string
}

/** Process measurements since the previous reading. Reports take one reading per second. */
export interface ProcessStats {
  /** Event loop utilization, from 0 to 1. */
  readonly busy: number
  /** The longest time the event loop was blocked. */
  readonly blockedMs: number
  readonly heapBytes: number
  readonly heapBytesMax: number
  readonly rssBytes: number
}

/** Resource usage of a process, with the limits. */
export interface ResourceUsage extends ProcessStats {
  /** Since when the event loop has been over 80 % busy, if it is. */
  readonly busySinceMs?: number | undefined
  /** Bytes held by in-flight messages and requests. */
  readonly heldBytes: number
  readonly heldBytesMax: number
  /** Bytes sent but not yet acknowledged. */
  readonly bufferedBytes: number
  readonly bufferedBytesMax: number
}

/**
 * Counters since process start, plus current gauges. `accepted` and its outcomes count calls, not attempts: a
 * request that succeeds after a retry counts as delivered once.
 */
export interface ApplicationReport {
  readonly accepted: number
  readonly delivered: number
  readonly rejected: number
  readonly expired: number
  readonly unknown: number
  readonly inFlight: number
  readonly received: number
  readonly handlerErrors: number
  readonly running: number
  readonly waiting: number
  /** Fraction of the error budget used; 1 means exhausted. */
  readonly budgetUsed: number
  /** Set if requests have failed in the budget's window, but `budgetUsed` is 0 because there were too few. */
  readonly unbudgeted?: { readonly requests: number; readonly failures: number } | undefined
  /** The number of one-way messages included in `accepted`. */
  readonly messages: number
  /** Requests sent by this node that got a reply. Those that ended without one count as `failed`. */
  readonly answered: number
  readonly failed: number
  /** Requests resent because the node handling them was lost. */
  readonly resent: number
  /** Completed requests per bucket of `latencyBoundsMs`. The last bucket has no upper bound. */
  readonly latency: readonly number[]
}

/** A node's measurements of its connection to one peer. */
export interface LinkReport {
  readonly kind: string
  /** The hub through which the session runs. Such a link has no measurements of its own. */
  readonly hub?: string | undefined
  readonly rttMs: number | null
  /** The median round-trip time over the last hour. */
  readonly usualRttMs: number | null
  /** Fraction of packets lost and retransmitted in the last minute, from 0 to 1. */
  readonly lost: number | null
  readonly sentMessages: number
  /** The last dial error, while the circuit breaker is open. */
  readonly problem: string | null
}

/** The number of slow requests in a report. */
export const slowestMax = 20
const slowestPerMethodMax = 3

/** Keeps the slowest few of each method, so that one which is always slow hides no other. */
export function slowestAmong(requests: readonly SlowRequest[]): readonly SlowRequest[] {
  const slowestFirst = (a: SlowRequest, b: SlowRequest): number => b.tookMs - a.tookMs
  return [...Map.groupBy(requests, ({ what }) => what).values()]
    .flatMap((own) => own.sort(slowestFirst).slice(0, slowestPerMethodMax))
    .sort(slowestFirst)
    .slice(0, slowestMax)
}

/** One of the slowest recent requests. */
export interface SlowRequest {
  /** The application and method, such as `payments/charge`. */
  readonly what: string
  readonly from: string
  readonly to: string | null
  readonly tookMs: number
  readonly attempts: number
  readonly endedAtMs: number
  /** The error code; null if the request succeeded. */
  readonly error: string | null
}
