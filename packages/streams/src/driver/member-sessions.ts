import type { BootId, NodeId } from '@nodosum/kernel'
import type { Connection, PortAnswer, SessionMembership } from '../ports.ts'
import type { Session } from './session.ts'

/** The parts of `SessionTable` that concern membership. */
interface SessionTable {
  onHeard: ((peer: NodeId) => void) | null
  probePort: ((peer: NodeId) => Promise<PortAnswer>) | null
  get(peer: NodeId): Session | null
  peerRestarted(peer: NodeId, bootId: BootId): void
  peerFailed(peer: NodeId, hasFailed: boolean): void
  peerLeft(peer: NodeId, bootId: BootId): void
  peerRefused(peer: NodeId, bootId: BootId): void
}

/** Passes on what sessions and membership each learn about a peer. */
export class MemberSessions {
  readonly #sessions: SessionTable
  readonly #membership: SessionMembership

  constructor(sessions: SessionTable, membership: SessionMembership) {
    this.#sessions = sessions
    this.#membership = membership
    sessions.onHeard = (peer) => membership.linkActivity(peer)
    sessions.probePort = (peer) => membership.probePort(peer)
    membership.watch({
      changed: ({ kind, member: { nodeId, bootId, state } }) => {
        if (kind === 'joined' || kind === 'restarted') sessions.peerRestarted(nodeId, bootId)
        // Must follow `peerRestarted`, or the new process would count as evidence that the old one is alive.
        sessions.peerFailed(nodeId, state === 'failed' || state === 'left')
        if (kind === 'left') sessions.peerLeft(nodeId, bootId)
      },
      ended: ({ nodeId, bootId }) => sessions.peerRefused(nodeId, bootId),
    })
  }

  /** Call this when a session gets a connection, which is the only sign of life of a peer that is not a member. */
  attached(peer: NodeId): void {
    if (this.#membership.get(peer) === undefined) this.#sessions.peerFailed(peer, false)
  }

  /** Has membership probe the peer at once if the connection breaks, because its process may have exited. */
  watch(connection: Connection, peer: NodeId | null): void {
    if (peer === null) return
    void connection.closed?.then(({ error }) => {
      if (error !== null) this.#membership.linkLost(peer)
      if (this.#membership.get(peer) !== undefined) return
      // Membership never reports on a client, so it counts as failed until it reconnects.
      const session = this.#sessions.get(peer)
      if (session === null || (session.attached?.connection ?? connection) !== connection) return
      this.#sessions.peerFailed(peer, true)
    })
  }
}
