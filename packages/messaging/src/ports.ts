import type { ApplicationId, BootId, LaneClass, NodeId, NodosumError } from '@nodosum/kernel'
import type {
  AuditTally,
  LaneKind,
  LaneRefusal,
  MemberRecord,
  MemberSource,
  ServerRules,
  UnknownOutcome,
} from '@nodosum/kernel/internal'

export type { LaneClass } from '@nodosum/kernel'
export type { LaneRefusal } from '@nodosum/kernel/internal'

/** The sending end of a lane. `frame` returns the offset in `buffer` at which to write the body. */
export interface OutgoingLane {
  /** The lane's number. Never reused within a session. */
  readonly stream: number
  /** Unique among all lanes that this process has opened. */
  readonly serial: number
  /** The lane's sender. While the sender is idle, the session may close the lane and later open a new one. */
  owner: {
    readonly isIdle: boolean
    /**
     * @param refusal null if the lane was closed for being idle
     * @param isUntouched true if none of its frames were delivered
     */
    closed(refusal: LaneRefusal | null, isUntouched: boolean): void
  } | null
  readonly closed: boolean
  readonly buffer: Uint8Array
  readonly sequence: number
  /** The number of frames written, and how many of them the peer has acknowledged. */
  readonly frames?: number
  readonly acknowledgedFrames?: number
  /** Bytes that the peer has not acknowledged. */
  readonly bufferedBytes?: number
  /** Total bytes that were ever written to the lane. */
  readonly sentBytes?: number
  /** Frames with a higher sequence have not left this process. If undefined, assume all frames were sent. */
  readonly lastSent?: number
  /** Tells the peer to skip these messages, which must not have been sent yet (see `lastSent`). */
  withdraw?(sequences: ReadonlySet<number>): void
  /** Stops new frames from scheduling a flush until `uncork`. Returns false if the lane is already corked. */
  cork?(): boolean
  uncork?(): void
  /** Whether the peer responds to the next frames, so that their acknowledgement can travel with the response. */
  expectsResponse?: boolean
  onRoom: (() => void) | null
  hasRoom(bodyLength: number): boolean
  frame(type: number, flags: number, bodyLength: number): number
}

/** The receiving end of a lane. */
export interface IncomingLane {
  readonly stream: number
  /** Unique among all lanes that the sending process has opened. */
  readonly serial: number
  readonly kind: LaneKind
  readonly application: string
  readonly name: string
  /** The number of the last delivered frame. */
  readonly sequence?: number
  /** Bytes that have arrived but are not delivered yet. */
  readonly heldBytes?: number
  /** How many bytes the sender may send beyond the delivered ones. */
  readonly creditBytes?: number
  receiver: {
    /** If true, a paused lane delivers its frames even after the session has ended, and calls `closed` afterwards. */
    readonly keepsBacklog?: boolean | undefined
    frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void
    /** The sender closed the lane, and all its frames have been delivered. */
    ended?(): void
    /** The session has ended. */
    closed(): void
  } | null
  /** The reason for rejecting the lane. Used only if no `receiver` is set. */
  refusal: LaneRefusal | null
  /** The bytes of the frames delivered so far. */
  readonly handedOnBytes?: number
  /** False if the sender is in no hurry for the acknowledgement of the delivered frames. */
  readonly isAwaited?: boolean
  pause(): void
  resume(): void
}

/**
 * A session with one process of a peer. It outlives individual connections. A custom stack may implement it, and
 * leave out the optional members, here and in the lanes, for which it has no equivalent.
 */
export interface Session {
  readonly peer: NodeId
  readonly peerBootId: BootId
  /**
   * The peer's `messageBytesMax`, and the extra bytes it allows for a message that wraps another message. If
   * undefined, the peer is assumed to have the same limit as this node and no reserve.
   */
  readonly peerMessageLimit?:
    | { readonly bytesMax: number; readonly reserveBytes: number }
    | undefined
  /** The URI in the peer's certificate. Null or empty for a node's session with itself. */
  readonly uri: string | null
  readonly closed: boolean
  /** Whether the peer process has exited or is disconnected. */
  readonly isPeerAway?: boolean
  /** Whether it is disconnected, and not just because it was idle. */
  readonly needsConnection?: boolean
  /** Whether the peer is disconnected and its port refuses connections. The session may still resume. */
  readonly isUnreachable?: boolean
  /** Whether a new process has taken the peer's id, so that new work needs another session. */
  readonly isSuperseded?: boolean
  /** Calls `write` once, when the session next sends anything. */
  withNextFlush?(write: () => void): void
  /** Pings the peer process. Resolves to false if the connection closes before the response. */
  isPeerAlive?(): Promise<boolean>
  readonly control: OutgoingLane
  /** True when the peer is reading replies too slowly. */
  readonly controlIsLate: boolean
  /** The control lane's `bufferedBytes` above which it is late. */
  readonly controlLateBytes?: number
  handler: {
    control(type: number, bytes: Uint8Array, start: number, end: number): void
    lane(lane: IncomingLane): void
    idle(): boolean
    /** The session has become unreachable. */
    unreachable?(reason: NodosumError): void
    /** The session has been unreachable for so long that callers should stop waiting. It may still resume. */
    graceExpired?(reason: NodosumError): void
    /** @param unknown frames that may or may not have arrived, by lane and sequence */
    closed(reason: NodosumError, unknown: readonly UnknownOutcome[]): void
  } | null
  openLane(
    kind: LaneKind,
    application: string,
    name: string,
    laneClass: LaneClass,
    expectsResponse?: boolean,
  ): OutgoingLane
  controlFrame(type: number, bodyLength: number): number
  end(error: NodosumError): void
}

/** Finds the session with a peer. `ensure` opens one if there is none. */
export interface Sessions {
  get(peer: NodeId): Session | null
  ensure(peer: NodeId): Promise<Session>
}

/** The kind of call made to an application. */
export type CallVerb = 'send' | 'request' | 'stream' | 'broadcast'

/** An incoming call, as passed to the access rules. */
export interface ArrivedCall {
  readonly application: string
  /** The contract method, or null for an untyped call. */
  readonly method: string | null
  readonly verb: CallVerb | 'publish' | 'subscribe'
  readonly from: NodeId
  /** The URI in the sender's certificate. Null if this node called itself. */
  readonly identity: string | null
}

/** The access decision for all calls with the same application, method, verb and sender. */
export interface AccessDecision {
  /** The reason for denying the calls, or null if they are allowed. */
  readonly refusal: string | null
  /** Counts the calls for the audit log. Null if no rule applies. */
  readonly tally: AuditTally | null
}

/** Access control for applications. Decisions are cached, so pass a new object when the rules change. */
export interface AccessRules {
  /** If true, calls that violate the rules are counted and logged but still handled. */
  readonly isDryRun: boolean
  judge(call: ArrivedCall): AccessDecision
  /** Whether the caller may not send some job, and no rule for `nodosum.admin` names it. */
  hidesJobsFrom(caller: Pick<ArrivedCall, 'from' | 'identity'>): boolean
  /** Called for each denied call. */
  refused(from: NodeId): void
}

/** Messaging's view of cluster membership. */
export interface Directory {
  readonly self: NodeId
  /** Sorted ids of the alive or suspect, non-draining members that run the application, including this node. */
  candidates(application: ApplicationId): readonly NodeId[]
  /** Makes `candidates` omit these members too. They have announced a drain that gossip may not show. */
  excludeDraining?(isDraining: (node: NodeId) => boolean): void
  /** Whether a member has failed, and its process has ended for good. */
  isGone?(node: NodeId): boolean
  /** Who may run an application. The lists of members already omit the others. Default: every member. */
  readonly servers?: ServerRules | undefined
  /** Like `candidates`, but including draining members. */
  members?(application: ApplicationId): readonly NodeId[]
  /** All known members, including those that have failed or left. Topics require it. */
  processes?(): readonly {
    readonly nodeId: string
    readonly bootId: string
    readonly state: string
    readonly applications?: readonly string[]
  }[]
  /** The processes with which this node has lost contact. Without it, each failed one may still be running. */
  lost?(): readonly {
    readonly nodeId: string
    readonly bootId: string
    /** Whether it may have kept working without contact, rather than having ended when contact did. */
    readonly mayHaveRunApart: boolean
    /** The latest time at which it may have been running. */
    readonly mayRunUntilMs: number
    readonly isGone: boolean
  }[]
  /** Whether `lost` also reports running processes that this node has never met. */
  readonly seesStrangers?: boolean
  /** Whether processes that are not members use the same store. Their applications are unknown. @internal */
  hasOutsiders?(): boolean
  /** Set if this process is a client. */
  readonly client?:
    | {
        /** Why it knows no member. */
        readonly problem: NodosumError | null
        /** Whether it has not read the list of members since it started, or since its event loop was blocked. */
        readonly isStale?: boolean
        /** Whether its event loop was blocked a moment ago. */
        readonly hasJustResumed?: boolean
        /** Resolves when the list has been read again, or `problem` is set. */
        refresh?(): Promise<void>
        /** Whether it has a `problem` because no member runs. If one may have started, the list becomes stale. */
        isClusterDown(): Promise<boolean>
      }
    | undefined
  /** Whether this node has yet to learn who the members are. */
  readonly isJoining?: boolean
  /** Ends `isJoining`. */
  joined?(): void
  /** Whether at least half of the members are unresponsive, as they are for a node behind a partition. */
  isCutOff?(): boolean
  /** Whether the node is a known member that has neither failed nor left. */
  isPresent(node: NodeId): boolean
  /** Returns the specific reason why `isPresent` is false for a node, if one is known. */
  absence?(node: NodeId): NodosumError | null
  /** Returns the `absence` error of each absent member that runs the application. */
  absences?(application: ApplicationId): readonly NodosumError[]
  /** Members that run the application and count as failed, but whose processes may return. */
  unreachable?(application: ApplicationId): readonly NodeId[]
  /** The failed members that run the application and may return. Durable broadcasts include them. */
  recentlyFailed?(application: ApplicationId): readonly NodeId[]
  /** Whether the member keeps nothing on a disk, so that another process can replace it. */
  isDisposable?(node: NodeId): boolean
  /** The boot id of a member's process, or undefined if unknown. */
  bootId?(node: NodeId): string | undefined
  /** How long this node leaves its first contact with a member to that member. Default: 0. */
  firstContactDelayMs?(node: NodeId): number
  /** The tags of a member, or undefined if unknown. */
  tags(node: NodeId): Readonly<Record<string, string>> | undefined
  /** The estimated round-trip time in milliseconds. 0 for this node, undefined until measured. */
  rttMs(node: NodeId): number | undefined
  /** Whether this node has a cohort, and the member is in it. */
  sharesCohort?(node: NodeId): boolean
  /** Advertises the applications that this node runs, replacing the previous list. */
  announce(applications: readonly ApplicationId[]): void
}

/** The member list and failure detector that messaging follows. A `MembershipService` satisfies it. */
export interface Membership extends MemberSource {
  readonly size: number
  /** All known members, with this node first. */
  members(): readonly MemberRecord[]
  /** Unresponsive members that are still expected to return. */
  missing(): readonly MemberRecord[]
  /** Gone members that may still return, also those that are no longer listed. */
  silent(): readonly MemberRecord[]
  lost: NonNullable<Directory['lost']>
  hasDisk(node: NodeId): boolean
  rttMs(node: NodeId): number | undefined
  /** Explains why a member is quarantined, or returns null. */
  heldBackError(node: NodeId): NodosumError | null
  setApplications(applications: readonly string[]): void
  drain(): void
  onAway(listener: (durationMs: number) => void): unknown
  readonly counters: { readonly refutations: number }
  /** The shortest pause after which other members may have declared this node failed. */
  readonly pauseMs: number
}
