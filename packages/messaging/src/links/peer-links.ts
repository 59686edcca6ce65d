import { type ApplicationId, type NodeId, NodosumError } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { messageIdPrefix } from '../base/message-id.ts'
import type { Environment } from '../environment/environment.ts'
import type { AccessRules, Session, Sessions } from '../ports.ts'
import type { NodeLoad } from '../routing/node-load.ts'
import { OldestRequests, type PendingRequest } from '../stats/oldest-requests.ts'
import { type LinkEvents, PeerLink } from './peer-link.ts'

/** The part of `PeerLinks` through which a message lane reaches its peer. */
export type LaneLinks = Pick<PeerLinks, 'get' | 'open' | 'problem' | 'reportDropped'> &
  Partial<Pick<PeerLinks, 'denial' | 'isInDoubt'>>

/** How long a call waits for a session before it looks for another node. */
export const openingPatienceMs = 1_000

/** Beyond this many ended sessions with unfinished messages, those of the oldest are dropped. */
const departedMax = 1_024

/** Holds one `PeerLink` for each session of this node. */
export class PeerLinks {
  readonly #environment: Environment
  readonly #sessions: Sessions
  readonly #links = new Map<Session, PeerLink>()
  readonly #departed = new Set<PeerLink>()
  /** The number of calls that are waiting for a session, by peer. */
  readonly #opening = new Map<NodeId, number>()
  #events: LinkEvents | null = null
  #closed: NodosumError | null = null
  #ownIds = 0

  constructor(environment: Environment, sessions: Sessions) {
    this.#environment = environment
    this.#sessions = sessions
  }

  /** Call this once the parts that receive from the links exist, and before the first session. */
  connect(events: LinkEvents): void {
    this.#events = {
      ...events,
      closed: (link) => {
        this.#links.delete(link.session)
        this.#keep(link)
        events.closed(link)
      },
    }
  }

  /** Adopts a new session. Call this before any frame arrives on it. */
  attach(session: Session): void {
    const link = new PeerLink(session, this.#environment, this.#events as LinkEvents)
    this.#links.set(session, link)
    link.agreement.tell()
  }

  /** Returns the link to a peer, or null if there is no session or the peer is unreachable. */
  get(peer: NodeId): PeerLink | null {
    if (this.#closed !== null) return null
    const session = this.#sessions.get(peer)
    if (session === null || session.closed || session.isUnreachable === true) return null
    return this.isInDoubt(peer) ? null : (this.#links.get(session) ?? null)
  }

  /** Returns the link to a peer, opening a session if needed. */
  async open(peer: NodeId): Promise<PeerLink> {
    let link: PeerLink | undefined
    this.#countOpening(peer, 1)
    try {
      // The session outlives this call, so it must not retain the caller's async context.
      link = this.#links.get(await inRootContext(() => this.#sessions.ensure(peer)))
    } finally {
      this.#countOpening(peer, -1)
    }
    if (this.#closed !== null) throw this.#closed
    if (link !== undefined) return link
    const message = `the session to ${peer} closed right after opening`
    throw new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message)
  }

  #countOpening(peer: NodeId, change: number): void {
    const count = (this.#opening.get(peer) ?? 0) + change
    if (count === 0) this.#opening.delete(peer)
    else this.#opening.set(peer, count)
  }

  readonly requestLoad = (peer: NodeId, application: ApplicationId): NodeLoad =>
    this.get(peer)?.requestLoad(application, this.#environment.scheduler.nowMs()) ??
    this.#openingLoad(peer)

  readonly streamLoad = (peer: NodeId, application: ApplicationId): NodeLoad =>
    this.get(peer)?.streamLoad(application, this.#environment.scheduler.nowMs()) ??
    this.#openingLoad(peer)

  #openingLoad(peer: NodeId): NodeLoad {
    return { pending: this.#opening.get(peer) ?? 0, costMs: 0 }
  }

  /** Returns an error if nothing can be sent to the node; otherwise null. */
  problem(peer: NodeId): NodosumError | null {
    if (this.#closed !== null) return this.#closed
    const { directory } = this.#environment
    if (directory.isPresent(peer)) return null
    const absence = directory.client?.problem ?? directory.absence?.(peer) ?? null
    if (absence !== null) return absence
    const message = `unknown or dead member "${peer}"; see node.members()`
    return new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', message)
  }

  /** Returns an error if the node may not run the application. Ask after its session has opened, and before writing. */
  denial(peer: NodeId, application: ApplicationId): NodosumError | null {
    return this.#environment.directory.servers?.denial(application, peer) ?? null
  }

  /** Whether a client's session is disconnected, and may have expired while the client was blocked. */
  isInDoubt(peer: NodeId): boolean {
    const hasResumed = this.#environment.directory.client?.hasJustResumed === true
    return hasResumed && this.#sessions.get(peer)?.isPeerAway === true
  }

  /** Whether a member has left, but is still connected and will say which messages it has not started. */
  isLeaving(peer: NodeId): boolean {
    const session = this.#sessions.get(peer)
    if (session === null || session.isPeerAway === true) return false
    const members = this.#environment.directory.processes?.() ?? []
    return members.some(({ nodeId, state }) => nodeId === peer && state === 'left')
  }

  /** Returns an id for a message that no session has accepted. No lane has the serial number 0. */
  newMessageId(): string {
    return messageIdPrefix(this.#environment.bootId, { serial: 0 }) + ++this.#ownIds
  }

  /** Reports a message as undelivered. @param id null for a broadcast copy that never reached a session */
  reportDropped(
    application: string,
    to: NodeId,
    code: string,
    method: string | null = null,
    id: string | null = null,
  ): void {
    const messageId = id ?? this.newMessageId()
    this.#events?.undelivered(
      { application, ...(method !== null && { method }), messageId, to, code },
      application,
    )
  }

  get all(): readonly PeerLink[] {
    return [...this.#links.values()]
  }

  /** Tells the peers which of their calls have not started, and aborts the work of senders that have exited. */
  refuseAll(): void {
    for (const link of this.#links.values()) link.refuseAll()
    for (const link of this.#departed) link.abortReceived('ERR_NODOSUM_SHUT_DOWN')
    this.#departed.clear()
  }

  /** Keeps the link of an ended session until its received messages have been handled. */
  #keep(ended: PeerLink): void {
    for (const link of this.#departed.add(ended)) {
      const isIdle = !link.hasReceivedWork
      if (!isIdle && this.#departed.size <= departedMax) continue
      if (!isIdle) link.abortReceived('ERR_NODOSUM_LIMIT_PENDING')
      this.#departed.delete(link)
    }
  }

  /** The number of sessions, open or ended, with messages that wait for a handler. */
  get backlogs(): number {
    return [...this.#links.values(), ...this.#departed].filter((link) => link.hasBacklog).length
  }

  /** Blocks new outgoing calls. Replies and confirmations are still sent. */
  close(error: NodosumError): void {
    this.#closed = error
  }

  /** Returns the application's requests that have waited longest for a reply. */
  oldestRequests(application: string): readonly PendingRequest[] {
    const oldest = new OldestRequests()
    for (const link of this.#links.values()) link.addRequestsTo(oldest, application)
    return oldest.all
  }

  reauthorize(rules: AccessRules): void {
    for (const link of this.#links.values()) link.reauthorize(rules)
  }

  countTables(tables: TableSizes): void {
    for (const link of this.#links.values()) link.countTables(tables)
  }

  /** The number of outgoing messages and requests in flight. */
  get inFlight(): number {
    let sum = this.#environment.broadcasts.copies + this.#environment.rerouting.messages
    for (const link of this.#links.values()) sum += link.inFlight
    return sum
  }

  /** The number of outgoing messages whose handlers are not known to have started. */
  get notStarted(): number {
    let sum = this.#environment.broadcasts.copies
    for (const link of this.#links.values()) sum += link.notStarted
    return sum
  }
}
