import type {
  ApplicationId,
  AuditTally,
  BootId,
  LaneClass,
  LaneKind,
  LaneRefusal,
  NodeId,
  NodosumError,
  UnknownOutcome,
} from '@nodosum/kernel'

export type { LaneClass, LaneRefusal, MessageStore } from '@nodosum/kernel'

/** The sending end of a lane; `frame` returns where in `buffer` the body goes. */
export interface OutgoingLane {
  /** Its number; never used again in its session. */
  readonly stream: number
  /** Tells it from all other lanes that this process has opened. */
  readonly serial: number
  /** Who sends on it; a lane whose owner is idle may be closed, and another one opened. */
  owner: {
    readonly isIdle: boolean
    /** @param refusal null: it was idle @param isUntouched nothing of it was handed on */
    closed(refusal: LaneRefusal | null, isUntouched: boolean): void
  } | null
  readonly closed: boolean
  readonly buffer: Uint8Array
  readonly sequence: number
  /** Frames with a higher sequence have never left this process. Without it, any frame may have. */
  readonly lastSent?: number
  /** Makes the peer skip these messages, whose sequences are above `lastSent`. */
  withdraw?(sequences: ReadonlySet<number>): void
  onRoom: (() => void) | null
  hasRoom(bodyLength: number): boolean
  frame(type: number, flags: number, bodyLength: number): number
}

/** The receiving end of a lane. */
export interface IncomingLane {
  readonly stream: number
  /** Tells it from all other lanes that its sender has opened. */
  readonly serial: number
  readonly kind: LaneKind
  readonly application: string
  readonly name: string
  receiver: {
    frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void
    /** Its sender has closed it, after all that it sent. */
    ended?(): void
    /** The session is over. */
    closed(): void
  } | null
  /** Why it is refused, when its receiver stays null. */
  refusal: LaneRefusal | null
  pause(): void
  resume(): void
}

/** The conversation with one process of a peer; it outlives connections. */
export interface Session {
  readonly peer: NodeId
  readonly peerBootId: BootId
  /**
   * The peer's `messageBytesMax`, and the bytes that it accepts beyond that for messages that wrap
   * another message. Without it, the peer is assumed to have the limit of this node and no reserve.
   */
  readonly peerMessageLimit?:
    | { readonly bytesMax: number; readonly reserveBytes: number }
    | undefined
  /** Whom the certificate of the peer names; null or empty for a session of a node with itself. */
  readonly uri: string | null
  readonly closed: boolean
  /** Whether that process has ended, or there is no connection with it. */
  readonly isPeerAway?: boolean
  /** Whether there is no connection and the port of the peer refuses new ones. The session may resume. */
  readonly isUnreachable?: boolean
  /** Asks that process for a sign of life. False if its connection ends before the answer. */
  isPeerAlive?(): Promise<boolean>
  readonly control: OutgoingLane
  /** True when the peer is slow to take replies. */
  readonly controlIsLate: boolean
  handler: {
    control(type: number, bytes: Uint8Array, start: number, end: number): void
    lane(lane: IncomingLane): void
    idle(): boolean
    /** The session has become unreachable. */
    unreachable?(reason: NodosumError): void
    /** It has been unreachable for so long that callers should stop waiting. It may still resume. */
    graceExpired?(reason: NodosumError): void
    /** @param unknown frames of which nobody knows whether they arrived, by stream and sequences */
    closed(reason: NodosumError, unknown: readonly UnknownOutcome[]): void
  } | null
  openLane(kind: LaneKind, application: string, name: string, laneClass: LaneClass): OutgoingLane
  controlFrame(type: number, bodyLength: number): number
  end(error: NodosumError): void
}

/** Finds the session with a peer. `ensure` opens one if there is none. */
export interface Sessions {
  get(peer: NodeId): Session | null
  ensure(peer: NodeId): Promise<Session>
}

/** How somebody uses an application. */
export type CallVerb = 'send' | 'request' | 'stream' | 'broadcast'

/** A call that has arrived. */
export interface ArrivedCall {
  readonly application: string
  /** Of a contract; null for the untyped form. */
  readonly method: string | null
  readonly verb: CallVerb
  readonly from: NodeId
  /** Whom the certificate of the sender names; null if this node calls itself. */
  readonly identity: string | null
}

/** What the rules say of all calls that are alike. */
export interface AccessDecision {
  /** Why they must not be handled, or null. */
  readonly refusal: string | null
  /** Counts them for the audit log; null for what no rule is about. */
  readonly tally: AuditTally | null
}

/** Who may use which application. Other rules are another object, so that decisions can be kept. */
export interface AccessRules {
  /** Calls against the rules are handled, and only counted and logged. */
  readonly isDryRun: boolean
  judge(call: ArrivedCall): AccessDecision
  /** Called for each call that was refused. */
  refused(from: NodeId): void
}

/** What messaging needs to know of the cluster. */
export interface Directory {
  readonly self: NodeId
  /** Alive or suspect, not draining, running the application; sorted; self included. */
  candidates(application: ApplicationId): readonly NodeId[]
  /** Whether the node is known and not failed or left. */
  isPresent(node: NodeId): boolean
  /** Why a node that is not present gets nothing, if more is known than that. */
  absence?(node: NodeId): NodosumError | null
  /** The same for all members that run the application but get nothing. */
  absences?(application: ApplicationId): readonly NodosumError[]
  /** Members that run the application and count as failed, but whose processes may return. */
  unreachable?(application: ApplicationId): readonly NodeId[]
  /** Those of `unreachable` that are still expected back. A durable broadcast stores copies for them. */
  recentlyFailed?(application: ApplicationId): readonly NodeId[]
  /** The process of a member; undefined when it is not known. */
  bootId?(node: NodeId): string | undefined
  /** The tags of a member; undefined when it is not known. */
  tags(node: NodeId): Readonly<Record<string, string>> | undefined
  /** The estimated round trip in milliseconds, 0 to itself; undefined before one was measured. */
  rttMs(node: NodeId): number | undefined
  /** Says that this node runs these applications from now on. */
  announce(applications: readonly ApplicationId[]): void
}
