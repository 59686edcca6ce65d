import type { HealthCheck, JobCounts } from '@nodosum/kernel'
import type { HistogramSnapshot, TableSize } from '@nodosum/kernel/internal'

type Counts<Name extends string> = Readonly<Record<Name, number>>

/** The stats of one application, from `messaging.snapshot()`. */
export interface ApplicationStats {
  readonly messages: Counts<'sent' | 'received' | 'refused' | 'unknown'> & {
    readonly dropped: Counts<string>
    readonly payloadBytes: HistogramSnapshot
    readonly latencyMs: HistogramSnapshot
  }
  readonly requests: Counts<'pending' | 'answered'> & {
    readonly failed: Counts<string>
    readonly durationMs: HistogramSnapshot
  }
  readonly requestBytes: HistogramSnapshot
  readonly methods: readonly MethodStats[]
  readonly retries: number
  readonly hedges: number
  readonly handlerErrors: number
  readonly messagesRunning: number
  readonly requestsRunning: number
  readonly streamsRunning: number
  readonly requestsWaiting: number
  readonly requestsShed: number
  readonly denied: { readonly refused: number; readonly dryRun: number }
  readonly errorBudget: { readonly burn: number }
  readonly peerErrorBudgets: readonly { readonly peer: string; readonly burn: number }[]
  readonly breakers: readonly { readonly peer: string; readonly state: string }[]
}

/** The calls of one method that a node has served. */
export interface MethodStats extends Counts<'calls' | 'errors'> {
  /** Null for untyped calls. */
  readonly method: string | null
  readonly kind: string
  readonly durationMs: HistogramSnapshot
}

/** Lane stats over all sessions, from a session table's `laneCounts`. */
export interface LaneStats extends Counts<'opened' | 'closed' | 'refused' | 'leaked'> {
  /** By application, then by kind of lane. */
  readonly openedBy: Readonly<Record<string, Counts<string>>>
  readonly lifetimeMs: HistogramSnapshot
}

/** Connection stats, from a connection pool's `snapshot()`. */
export interface ConnectionStats {
  readonly connections: readonly { readonly kind: string }[]
  readonly dials: readonly unknown[]
  readonly breakers: readonly { readonly peer: string; readonly state: string }[]
  readonly counters: Counts<'dialed' | 'dialFailed' | 'dialCancelled' | 'opened' | 'closed'> &
    Counts<
      'refusedConnectionLimit' | 'refusedSourceLimit' | 'refusedHalfOpenLimit' | 'refusedRate'
    > &
    Counts<'movedToH2' | 'movedToQuic' | 'movesFailed'>
  readonly errors: Readonly<Record<string, number>>
  readonly lifetimeMs: HistogramSnapshot
}

/** The stats of one application's jobs, from `JobService.stored`. */
export interface JobStats extends JobCounts, Counts<'completed' | 'retried' | 'deadLettered'> {
  readonly runMs: HistogramSnapshot
}

/** The stats of one topic. */
export interface TopicStats
  extends Counts<'published' | 'received' | 'dropped' | 'subscriptions' | 'handlerErrors'> {
  readonly gaps: Counts<string>
}

/** The stats of one application's state per key. */
export type StateStats = Counts<'entries' | 'entriesMax' | 'waiting' | 'uses' | 'rejected'> &
  Counts<'loads' | 'evicted' | 'invalidated' | 'sent' | 'received' | 'lost'> & {
    readonly expired?: number
  }

type PeerStats = Counts<
  'messagesSent' | 'messagesReceived' | 'requestsSent' | 'requestsReceived'
> & {
  readonly messagesDropped: Counts<string>
  readonly applications?:
    | Readonly<Record<string, Counts<'messagesSent' | 'messagesReceived'>>>
    | undefined
}

type Budget = Counts<'bytes' | 'bytesMax' | 'refused'>

/**
 * The data from which metrics are computed, shaped like `node.metrics()`. Each field comes from one layer. If
 * a field is omitted, that layer's metrics are omitted too.
 */
export interface MetricsSnapshot {
  readonly applications?: Readonly<Record<string, ApplicationStats>> | undefined
  /** Traffic by peer, from `messaging.peers`, which limits their number. Null unless it is counted. */
  readonly peers?: Readonly<Record<string, PeerStats>> | null | undefined
  /** By contract, then by topic. */
  readonly topics?: Readonly<Record<string, Readonly<Record<string, TopicStats>>>> | undefined
  /** State per key, by application. */
  readonly state?: Readonly<Record<string, StateStats>> | undefined
  /** Memory held by in-flight calls, from `messaging.memory`. */
  readonly memory?: Counts<'heldBytes' | 'maxBytes' | 'refused'> | undefined
  /** Send and receive buffer usage, from a session table's `budgets`. */
  readonly bytes?: { readonly buffered: Budget; readonly granted: Budget } | undefined
  readonly sessions?: number | undefined
  readonly lanes?: LaneStats | undefined
  readonly connections?: ConnectionStats | undefined
  /** Relayed connections, from a topology's `snapshot()`. */
  readonly relays?:
    | {
        readonly relayed: readonly unknown[]
        readonly forwarding: number
        readonly forwarded: number
        readonly bytes: number
        readonly refused: Readonly<Record<string, number>>
      }
    | undefined
  /** The hubs and what this node has forwarded as one, from the `snapshot()` of `Hubs`. */
  readonly hubs?:
    | (Counts<'forwardedRecords' | 'forwardedBytes' | 'droppedRecords' | 'sentDirect'> & {
        readonly hubs: readonly unknown[]
        readonly isHub: boolean
        readonly routes: readonly unknown[]
        readonly rerouted: number
        readonly droppedByReason: Readonly<Record<string, number>>
        readonly waitingBytes: number
      })
    | undefined
  /** Lock stats, as in `node.metrics()`. Null without voters, until the node first uses a lock or register. */
  readonly quorum?:
    | {
        readonly held: readonly unknown[]
        readonly vote: { readonly isReady: boolean } | null
      }
    | null
    | undefined
  /** Members by state, this node included. */
  readonly members?: Readonly<Record<string, number>> | undefined
  readonly membership?:
    | Counts<'probes' | 'probesFailed' | 'suspicions' | 'refutations' | 'failures'>
    | undefined
  readonly gossip?:
    | { readonly sealed: number; readonly opened: number; readonly refused: Counts<string> }
    | undefined
  readonly configuration?:
    | {
        readonly hash: string
        readonly version: string | null
        readonly differing: readonly unknown[]
      }
    | undefined
  /** Audit log stats. Null if the audit log is disabled. */
  readonly audit?:
    | { readonly written: number; readonly missed: number; readonly problem: string | null }
    | null
    | undefined
  readonly certificate?: { readonly notBeforeMs: number; readonly notAfterMs: number } | undefined
  /** The table sizes that the layers' `countTables` methods have collected. */
  readonly tables?: Readonly<Record<string, TableSize>> | undefined
  /** Default: the result of the source's `health()`. */
  readonly health?: { readonly checks: readonly HealthCheck[] } | undefined
  readonly eventLoop?: { readonly lagMs: HistogramSnapshot } | undefined
  /** Outbox stats, from `JobService.stored`. Null before the first at-least-once message. */
  readonly stored?:
    | {
        readonly pending: number
        readonly dead: number
        readonly bytes: number
        readonly bytesMax: number
        readonly accepted: number
        readonly delivered: number
        readonly deadLettered: number
        readonly failed: number
        readonly jobs?: readonly JobStats[] | undefined
        readonly isShared?: boolean | undefined
        readonly restarts?: number | undefined
      }
    | null
    | undefined
}

/** A node, or any object that provides the snapshots of some layers. */
export interface MetricsSource {
  /** The node id. */
  readonly id?: string | undefined
  /** The cluster name. If set, every series gets a `cluster` label. */
  readonly cluster?: string | undefined
  metrics(): MetricsSnapshot
  health?(): MetricsSnapshot['health']
}

/** The node details that tracing needs. */
export interface TracingDependencies {
  readonly nodeId: string
  /** Returns a member's address, if known. */
  addressOf(nodeId: string): { readonly host: string; readonly port: number } | undefined
}
