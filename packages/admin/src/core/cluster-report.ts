import type { HealthCheck } from '@nodosum/kernel'
import type { HubRow } from './hub-report.ts'
import type {
  ApplicationReport,
  DrainProgress,
  LinkReport,
  MemberState,
  OfferedAction,
  ProcessFacts,
  ResourceUsage,
  SlowRequest,
} from './node-report.ts'
import type { StateRow } from './state-report.ts'
import type { TopicRow } from './topic-report.ts'

/** The state of the whole cluster, as collected by one node from its peers. */
export interface ClusterReport {
  readonly cluster: string
  /** The node that collected the report. */
  readonly by: string
  /** Unix time in milliseconds, like all times in a report. */
  readonly atMs: number
  /** The number of nodes queried. `silent` lists the ones that did not respond in time. */
  readonly asked: number
  readonly silent: readonly string[]
  readonly verdict: Verdict
  /** The members, except failed ones that are gone and have been replaced or need no replacement. */
  readonly nodes: Readonly<Record<string, NodeRow>>
  readonly account: Account
  readonly applications: Readonly<Record<string, ApplicationRow>>
  /** By `contract/topic`. */
  readonly topics: Readonly<Record<string, TopicRow>>
  /** State per key, by application. */
  readonly state: Readonly<Record<string, StateRow>>
  /** Indexed by sender, then by receiver. */
  readonly links: Readonly<Record<string, Readonly<Record<string, LinkRow>>>>
  readonly slowest: readonly SlowRequest[]
  readonly running: readonly RunningRow[]
  /** Nodes grouped by their view of the membership, this node's group first. Empty if all agree. */
  readonly sides: readonly (readonly string[])[]
  readonly signals: Signals
}

/** A human-readable status summary. Node names are separate fields so that a page can highlight them. */
export interface Verdict {
  /** `starting`: the queried node has not joined yet. */
  readonly level: 'well' | 'trouble' | 'alone' | 'starting'
  /** The most severe health problem, or a count such as `5 of 6 nodes are healthy`. */
  readonly title: string
  /** One sentence for each problem, with the affected node. */
  readonly happened: readonly { readonly node: string | null; readonly text: string }[]
  readonly impact: string | null
  readonly why: string | null
  readonly next: readonly Advice[]
  readonly canWait: readonly Advice[]
  /** The heading of `problems`. */
  readonly headline: string
  /** One entry for each cause, the most severe and then the oldest first. At most 100; `headline` counts all. */
  readonly problems: readonly VerdictProblem[]
  /** What is over, routine or harmless. If a note has a `node`, its text continues that name. */
  readonly notes: readonly (Advice & { readonly node: string | null })[]
}

/** One cause of trouble, however many nodes report it. */
export interface VerdictProblem {
  /** The same in every report while the problem lasts. */
  readonly id: string
  /** The name of its health check, or `members`, `methods`, `outcomes` or `stats` if only the cluster view shows it. */
  readonly check: string
  readonly severity: 'minor' | 'major' | 'critical'
  readonly title: string
  readonly detail: string
  readonly remedy: string
  /** Null if no node has recorded the start. */
  readonly sinceMs: number | null
  /** The affected nodes. Empty if all are affected, or if the problem belongs to no node. */
  readonly nodes: readonly string[]
  /** The URL fragment of the dashboard that shows it, such as `#jobs?application=mail`. */
  readonly evidence: string
  /** A URL. */
  readonly runbook: string | null
}

/** A recommended next step, with an optional link target. */
export interface Advice {
  readonly text: string
  /** A section of the page such as `#links`, a node such as `node:shop-2`, or the URL of a runbook. */
  readonly target: string | null
}

/** One node, as the dashboard shows it. */
export interface NodeRow extends ProcessFacts {
  readonly state: MemberState
  /** When the node entered this state, as far as the queried node knows. For an `alive` one, when it started. */
  readonly sinceMs: number
  readonly address: string
  readonly tags: Readonly<Record<string, string>>
  readonly version: string | null
  /** False if the node has no stats, or if its stats date from before it went down. */
  readonly isAnswering: boolean
  /** True if an access rule does not let the reporting node read this one. */
  readonly isDenied?: boolean | undefined
  /** True if the node has no stats because admin is not enabled on it. */
  readonly isWithoutAdmin?: boolean | undefined
  /** When the stats were collected; null if there are none. */
  readonly figuresAtMs: number | null
  readonly room: ResourceUsage | null
  readonly checks: readonly HealthCheck[]
  /** Null unless the node is draining. */
  readonly drain: DrainProgress | null
  /** Its applications for which no other node accepts work. Absent if there are none. */
  readonly lastFor?: readonly string[] | undefined
  /** Requests per second that this node sent and got replies to. */
  readonly requestsPerS: number | null
  readonly p99Ms: number | null
  readonly running: number | null
  /** The locks and singletons that it holds. Absent unless it responds. */
  readonly locksHeld?: number | undefined
  /** The part of `locksHeld` that plans and runs schedules. Absent if it is 0. */
  readonly scheduleLocksHeld?: number | undefined
  /** Set on a current hub. */
  readonly isHub?: boolean | undefined
  /** Its sessions through hubs, and what it forwards. Absent unless it responds and has the option `hubs`. */
  readonly hubs?: HubRow | undefined
  readonly startedAtMs: number | null
  readonly certificateEndsAtMs: number | null
  /** URL of the node's admin port, if it has one. */
  readonly page: string | null
  /** Custom actions that the node offers, in addition to drain. */
  readonly actions: readonly OfferedAction[]
}

/** Cluster totals: `accepted = delivered + rejected + expired + unknown + inFlight`. */
export interface Account {
  readonly accepted: number
  readonly delivered: number
  readonly rejected: number
  readonly expired: number
  readonly unknown: number
  /** Unknown outcomes in the last 15 minutes. */
  readonly unknownNew: number
  /** The part of `unknown` that was in flight at the last report of a process that has ended. Not in `unknownNew`. */
  readonly abandoned?: number | undefined
  readonly inFlight: number
  /** Nodes that are unresponsive, or ended in the last 15 minutes. The totals include their last reported stats. */
  readonly ended: readonly string[]
  /** The `ended` nodes whose last calls have no reported outcome, as after a crash. */
  readonly incomplete: readonly string[]
  /** Nodes without stats. */
  readonly missing: readonly string[]
  /** Processes that crashed in the last 15 minutes and are no longer members. The lists above omit them. */
  readonly forgotten?: number | undefined
}

/** Stats of one application, summed over all nodes that run it. */
export interface ApplicationRow {
  readonly nodes: readonly string[]
  readonly requestsPerS: number
  readonly messagesPerS: number
  readonly p99Ms: number | null
  readonly waiting: number
  readonly failed: number
  readonly budgetUsed: number
  /** The requests of the nodes that have failures, but too few requests for a budget. */
  readonly unbudgeted?: ApplicationReport['unbudgeted']
}

/** The connection from one node to another, as the dashboard shows it. */
export interface LinkRow extends Omit<LinkReport, 'sentMessages'> {
  readonly messagesPerS: number
  /** The link is slower than usual, lossy or broken. The status summary mentions it. */
  readonly isPoor: boolean
}

/** In-flight requests and messages of one application. */
export interface RunningRow {
  /** The application name, such as `payments`. */
  readonly what: string
  readonly count: number
  readonly oldestMs: number | null
}

/** Cluster-wide stats for one second. `/api/v1/history` returns up to 900 of them, as columns. */
export interface Signals {
  readonly atMs: number
  readonly answeredPerS: number
  readonly failedPerS: number
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  /** Event loop utilization of the busiest node, from 0 to 1. */
  readonly busiest: number
  readonly busiestNode: string | null
  /** Changes when samples for earlier seconds have arrived late. Read the history again then. */
  readonly revision?: number | undefined
}

/** Recent `Signals`, as columns. */
export interface History {
  readonly atMs: readonly number[]
  readonly answeredPerS: readonly number[]
  readonly failedPerS: readonly number[]
  readonly p50Ms: readonly (number | null)[]
  readonly p99Ms: readonly (number | null)[]
  readonly busiest: readonly number[]
}

/** One entry in the event timeline. */
export interface ClusterEvent {
  /** Unique in the cluster. A repeated failure keeps its id and `atMs`, and is sent again with a higher `count`. */
  readonly id: string
  readonly atMs: number
  /** An event name from docs/logs.md, such as `member.failed`. `requests.moved` appears only here. */
  readonly event: string
  readonly level: 'debug' | 'info' | 'warn' | 'error'
  /** The node that reported the event. */
  readonly by: string
  /** The node that the event is about. */
  readonly node: string | null
  readonly text: string
  /** The number of occurrences, if there was more than one. */
  readonly count?: number | undefined
  /** The time of the latest occurrence, if there was more than one. */
  readonly lastAtMs?: number | undefined
}
