import type {
  AbortSignal,
  ControlCaller,
  JobCounts,
  JobState,
  LogFields,
  Tracing,
} from '@nodosum/kernel'
import type {
  BulkOptions,
  CanaryCounts,
  CanaryWatch,
  JobData,
  JobLabels,
  JobMethod,
  JobStoreNodes,
  MissingNode,
  Schedules,
} from '@nodosum/kernel/internal'
import type { DeadLetter, LetterQuery } from './core/dead-letter.ts'
import type {
  Job,
  JobChildren,
  JobEvents,
  JobGroups,
  JobHolds,
  JobPage,
  JobResult,
  KeptJob,
  Queue,
} from './core/job.ts'
import type { NodeJobReport } from './core/job-overview.ts'
import type { LinkStats } from './core/link-history.ts'
import type { LockBackend, NodeLockActivity } from './core/lock-report.ts'
import type { SeenMember } from './core/merge-reports.ts'
import type { MethodHistory } from './core/method-report.ts'
import type { DrainProgress, NodeReport, ProcessStats, ResourceUsage } from './core/node-report.ts'
import type {
  StoredScheduleEditor,
  StoredSchedulePage,
  StoredScheduleQuery,
} from './core/schedule.ts'

/** The data source behind the admin API. It is available before the node has joined. */
export interface AdminSource {
  readonly nodeId: string
  readonly bootId: string
  readonly cluster: string
  /** When the node joined, if that was before its admin service was created. */
  readonly joinedAtMs?: number | undefined
  /** Null until the node has joined. */
  readonly node: AdminNode | null
  /** The reason the node has not joined yet. */
  readonly waitsFor: string
  /** Liveness probe: whether the process is working, regardless of its peers. */
  liveness(): ProbeAnswer
  /** Readiness probe: whether the process should receive traffic. */
  readiness(): ProbeAnswer
  /** The running processes that use the node's database, but that it cannot ask. @internal */
  outsiders?(): readonly string[]
  /** The node's current certificate, and the CA that client certificates must chain to. */
  credentials(): Credentials
  /**
   * Verifies a client's DER certificate chain, leaf first, and throws to reject it. Called for every request, and
   * once a second while its response is open. If absent, only expiry is checked after the TLS handshake.
   */
  readonly verifyClient?: ((chainDer: readonly Uint8Array[]) => void) | undefined
  /** Metrics in the Prometheus text format. */
  metricsText(): Promise<string>
  /** Tests connectivity to the other nodes. Returns one finding per check, then the conclusion. */
  diagnose(): Promise<readonly DiagnosisFinding[]>
  /** Subscribes to this node's future events. */
  onEvent(listener: (event: NodeEvent) => void): void
}

/** The result of one diagnostic check, or the overall conclusion. */
export interface DiagnosisFinding {
  /** The name of the check; null for the conclusion. */
  readonly check: string | null
  readonly status: 'ok' | 'warning' | 'problem'
  readonly text: string
  readonly cause: string | null
  readonly remedy: string | null
}

/** The result of a liveness or readiness probe. It passes only if `status` is `ok`. */
export interface ProbeAnswer {
  readonly status: string
  readonly checks: readonly object[]
}

/** TLS credentials in PEM format. */
export interface Credentials {
  readonly certificatePem: string
  readonly keyPem: string
  readonly caPem: string
}

/** An event on a node, for the timeline. */
export interface NodeEvent {
  readonly event: string
  readonly level: 'info' | 'warn' | 'error'
  readonly peer: string | null
  readonly text: string
  /** The fields of the log line, from which the timeline takes a failed handler's method and error. */
  readonly fields?: LogFields
  /** Unix time in milliseconds. Default: now. */
  readonly atMs?: number
}

/** A node that has joined the cluster. */
export interface AdminNode {
  /** Refreshes old round-trip times. Called only while someone reads the links. */
  measureLinks?(): void
  /** All known members, this node first. */
  members(): readonly AdminMember[]
  figures(): NodeStats
  /** Returns `figures().applications` at a lower cost. Called once a second. */
  applicationStats(): NodeStats['applications']
  /** The last 15 minutes of the methods that this node serves. */
  methodHistories?(): readonly MethodHistory[]
  /** Counts the pending jobs in a store that only this node can read. Called once a second. */
  localJobs(): number
  /** Returns the detailed state of one part of the node, as JSON-serializable data. */
  details(part: DetailPart): unknown
  /** Drains the node. Resolves when in-flight work has finished. */
  drain(): Promise<unknown>
  /** Undoes a drain. @throws `SHUT_DOWN` if the node is shutting down */
  readonly undrain?: (() => Promise<void>) | undefined
  /** Marks a member as having left, on all nodes. @throws `ACL_DENIED` */
  readonly removeMember?: ((nodeId: string) => void) | undefined
  /** Returns this node's call counts for a canary analysis. The first call with an id starts counting. */
  canaryCounts(watch: CanaryWatch): CanaryCounts
  /**
   * Sends a request to a peer's admin service and resolves with the response.
   *
   * @throws `NO_HANDLER` if admin is not enabled on that peer
   */
  ask(peer: string, request: unknown, options: { readonly timeoutMs: number }): Promise<unknown>
  /** Whether this node's access rules allow it to `ask`. If not, it sends no background requests. */
  mayAsk(): boolean
  /**
   * Calls an application from this node, as application code would.
   *
   * @throws any error of a request or message
   */
  call(call: ApplicationCall): Promise<CallAnswer>
  readonly gossipKeys: GossipKeys
  /** Replaces the voter set. @throws `CONFIG_INVALID` if the nodes are not a valid voter set */
  changeVoters(nodeIds: readonly string[]): Promise<void>
  /** Replaces voters that have lost their majority. Resolves with the voters whose data survived. */
  readonly recoverVoters?: ((nodeIds: readonly string[]) => Promise<readonly string[]>) | undefined
  readonly jobs: ClusterJobs
  readonly jobInspector: JobInspector
  /** Throws `ACL_DENIED` unless this node may replay and purge dead letters. */
  authorizeJobs(what: string): void
  /** If absent, no schedules are listed. */
  readonly schedules?: Schedules | undefined
  /** Absent if this node has neither voters nor a database for locks. */
  readonly quorum?:
    | {
        activity(): NodeLockActivity
        probe(): Promise<LockBackend>
        revoke(name: string, holder?: string): Promise<string | null>
      }
    | undefined
  /**
   * Resolves with null if this node has no job store.
   *
   * @param peer limits the result to what that node may read. Default: this node.
   * @param matches limits it to these dead letters
   * @throws if the store cannot be opened
   */
  openDeadLetters(
    peer?: ControlCaller,
    matches?: (letter: DeadLetter) => boolean,
  ): Promise<DeadLetterBox | null>
  /**
   * Copies this node's jobs to a new file and returns its path, or null if there is nothing to
   * copy. The caller deletes the file.
   */
  backUpMessages(): Promise<string | null>
  /** Sets the observer of all application calls. Null removes it. */
  follow(tap: Tracing | null): void
  /** Whether the access rules let a peer see the payloads of a method's calls. */
  showsPayloads(application: string, method: string | null, peer: ControlCaller): boolean
  /** Registers the handler for admin requests from peers. */
  answer(handler: (request: unknown, peer: ControlCaller) => unknown): void
}

/** Selects the jobs that match all of its fields; see `node.jobs.list`. */
export interface JobSelection extends JobLabels {
  readonly id?: string
  readonly since?: Date
  readonly until?: Date
}

export interface JobListQuery extends JobSelection {
  readonly application?: string | undefined
  readonly method?: string | undefined
  readonly state?: KeptJob['state'] | undefined
  readonly after?: string | undefined
  readonly limit: number
  readonly newestFirst?: boolean | undefined
  readonly withPayloads?: boolean | undefined
}

/** `id` is the caller's own id, or else the message id. */
type ListedJob = KeptJob & { readonly id?: string; readonly payload?: unknown }

/** The jobs of the whole cluster; see `node.jobs`. A change resolves with false if the job is running, dead or unknown. */
export interface ClusterJobs {
  get(messageId: string): Promise<Job | null>
  list(query: JobListQuery): Promise<JobPage<ListedJob>>
  count(query: {
    readonly application?: string | undefined
    readonly group?: string | undefined
  }): Promise<readonly JobCounts[]>
  countGroups(query: {
    readonly application?: string | undefined
    readonly method?: string | undefined
    readonly state?: JobState | undefined
  }): Promise<JobGroups>
  /** Deletes kept jobs, or dead letters. */
  purge(
    queue: Queue,
    options: BulkOptions<'completed' | 'cancelled' | 'dead'> & JobSelection,
  ): Promise<number>
  cancel(messageId: string): Promise<boolean>
  reschedule(messageId: string, notBefore: Date): Promise<boolean>
  runNow(messageId: string): Promise<boolean>
  /** Like `cancel`, but also for a running job. */
  stop(messageId: string): Promise<boolean>
  retryAll(queue: Queue, options: BulkOptions<'retrying' | 'dead' | 'delayed'>): Promise<number>
  cancelAll(queue: Queue, options: BulkOptions<'waiting' | 'retrying' | 'delayed'>): Promise<number>
  pause(queue: Queue): Promise<Readonly<Record<'ignoredBy' | 'unconfirmed', readonly string[]>>>
  resume(queue: Queue): Promise<boolean>
  paused(): Promise<readonly Queue[]>
  listSchedules(page: StoredScheduleQuery): Promise<StoredSchedulePage>
}

/** Job queries that skip the nodes that do not respond. */
export interface JobInspector {
  /** @param payloadBytesMax with `withPayloads`: larger payloads are left out */
  list(query: JobListQuery, payloadBytesMax?: number): Promise<JobPage<ListedJob>>
  reports(recentOf: string | undefined): Promise<{
    readonly reports: readonly NodeJobReport[]
    readonly missing: readonly MissingNode[]
  }>
  /** Asks a node which limits keep it from taking jobs. Resolves with null if it does not say. */
  limitsOf(
    node: string,
  ): Promise<readonly { readonly application: string; readonly limit: string }[] | null>
  /** Finds the open stores of the live nodes. */
  stores(): Promise<readonly JobStoreNodes[]>
  /** Names the members whose store no live node can read. */
  unreachable(): readonly MissingNode[]
  /** Resolves with null unless this node's store has the job. @throws `ACL_DENIED` if `peer` may not read it */
  read(messageId: string, peer?: ControlCaller): Promise<JobData | null>
  /** Finds a job in any store, also a finished one. With `of`, `id` may be the caller's own id. */
  status(address: {
    readonly id: string
    readonly of?: { readonly application: string; readonly method: string }
    readonly withoutResult?: boolean
  }): Promise<(KeptJob & Omit<JobResult, 'steps'>) | null>
  /** Reads the finished steps of a job in this node's store. */
  steps(messageId: string): Promise<JobResult['steps']>
  events(id: string): Promise<JobEvents['events']>
  children(messageId: string): Promise<JobChildren['calls']>
  holds(query: {
    readonly application?: string | undefined
    readonly group?: string | undefined
    readonly limit: number
  }): Promise<readonly Omit<JobHolds['holds'][number], 'reason'>[]>
  /** Resolves with null if no worker of the application names its methods. */
  methods(application: string): Promise<readonly JobMethod[] | null>
  /** Whether the access rules may hide jobs from this node. */
  isRestricted(): boolean
  readonly schedules: StoredScheduleEditor
}

/** A node's dead-letter queue; see `node.deadLetters`. */
export interface DeadLetterBox {
  /** Whether other nodes use the same store. */
  readonly isShared: boolean
  list(
    page: LetterQuery & { readonly after: number; readonly limit: number },
  ): Promise<readonly DeadLetter[]>
  read(messageId: string): Promise<{ readonly payload: unknown } | null>
  replay(
    options: LetterQuery & {
      readonly perSecond?: number
      readonly dryRun?: boolean
      readonly force?: boolean
    },
  ): Promise<number>
  purge(query: LetterQuery): Promise<number>
}

/** The cluster's gossip keys; see `node.gossipKeys`. */
export interface GossipKeys {
  list(): readonly KnownKey[]
  install(key: string): Promise<KeyStep>
  use(keyId: string, options?: { readonly force: boolean }): Promise<KeyStep>
  remove(keyId: string, options?: { readonly force: boolean }): Promise<KeyStep>
}

/** A gossip key without its secret. */
export interface KnownKey {
  readonly id: string
  readonly inUse: boolean
}

/** The result of one step of a gossip key rotation. */
export interface KeyStep {
  readonly keyId: string
  /** Members that acknowledged the step. */
  readonly acknowledged: readonly string[]
  readonly missing: readonly { readonly nodeId: string; readonly code: string }[]
}

/** A request or message that an operator sends manually. */
export interface ApplicationCall {
  readonly kind: 'request' | 'message'
  readonly application: string
  /** Null for an application without a contract. */
  readonly method: string | null
  /** The target node; null for any node that runs the application. */
  readonly to: string | null
  readonly payload: unknown
  readonly timeoutMs: number
  readonly signal: AbortSignal
}

/** The result of a manual call. */
export type CallAnswer =
  | { readonly reply: unknown }
  /** An error declared in the contract. */
  | { readonly error: { readonly code: string; readonly message: string; readonly data: unknown } }
  /** The message handler finished. */
  | { readonly messageId: string }

/** A section of a node's detailed state, fetched on demand. */
export type DetailPart =
  'connections' | 'streams' | 'applications' | 'pending-requests' | 'locks' | 'configuration'

/** The locks and singletons that one node holds, and its voter status. */
export interface NodeLocks {
  readonly voters: readonly string[]
  readonly held: readonly {
    readonly name: string
    readonly token: number
    readonly sinceMs: number
  }[]
  /** Null if the node is not a voter. */
  readonly isVoteReady: boolean | null
}

/** A node's running and queued requests, by application. */
export type PendingRequests = Readonly<
  Record<
    string,
    {
      /** Requests and messages sent by this node that have no outcome yet. */
      readonly inFlight: number
      /** Handlers running on this node. */
      readonly running: number
      /** Requests queued for a handler on this node. */
      readonly waiting: number
      /** Streaming replies that this node is producing. */
      readonly streams: number
      /** This node's oldest requests still awaiting a reply, at most 20. */
      readonly oldest: readonly {
        readonly method: string | null
        readonly to: string
        readonly waitsMs: number
        readonly leftMs: number
      }[]
    }
  >
>

/** A cluster member, with the boot id of its process. */
export interface AdminMember extends SeenMember {
  readonly bootId: string
}

/** A node's counters and gauges. The admin service adds its own process measurements. */
export interface NodeStats
  extends Pick<
      NodeReport,
      'status' | 'checks' | 'version' | 'configurationHash' | 'certificateEndsAtMs'
    >,
    Pick<NodeReport, 'latencyBoundsMs' | 'applications' | 'slowest' | 'topics' | 'state' | 'hubs'>,
    Omit<ResourceUsage, keyof ProcessStats> {
  readonly drain: DrainProgress | null
  readonly links: Readonly<Record<string, LinkStats>>
}

export type { ProcessStats }
