import type { Scheduler } from '@nodosum/kernel'
import { type DashboardSession, EndedSessions } from '../core/ended-sessions.ts'
import { isPresent } from '../core/node-report.ts'
import type { PeerRequest } from '../core/peer-protocol.ts'
import type { AdminSource } from '../ports.ts'

/** How long a node that has missed a sign-out can rely on its own table. */
const refreshMs = 10_000
const exchangeTimeoutMs = 2_000

/** A leaving node must neither wait long nor connect to all of a large cluster. */
const handOffTimeoutMs = 250
const handOffPeersMax = 16

/**
 * Shares the dashboard's sign-outs among the members, because a load balancer may send a cookie to any of them.
 * It causes no traffic unless a user has signed in.
 */
export class SignOuts {
  readonly ended: EndedSessions = new EndedSessions()
  readonly #source: AdminSource
  readonly #scheduler: Scheduler
  #refresh: { readonly atMs: number; readonly done: Promise<void> } | null = null

  constructor(source: AdminSource, scheduler: Scheduler) {
    this.#source = source
    this.#scheduler = scheduler
  }

  /** Whether the session was signed out or has expired. */
  isEnded(session: DashboardSession): boolean {
    return session.untilMs <= this.#scheduler.wallMs() || this.ended.has(session)
  }

  /** Ends a session. Resolves once every member has confirmed it or timed out. */
  async end({ scope, untilMs }: DashboardSession): Promise<void> {
    this.merge({ [scope]: [untilMs] })
    await this.#exchange(exchangeTimeoutMs)
  }

  /** Fetches the sign-outs that this node has missed because it is new or was cut off. Never rejects. */
  async refresh(): Promise<void> {
    if (this.#source.node === null) return
    const nowMs = this.#scheduler.nowMs()
    if (this.#refresh === null || nowMs - this.#refresh.atMs >= refreshMs) {
      this.#refresh = { atMs: nowMs, done: this.#exchange(exchangeTimeoutMs) }
    }
    await this.#refresh.done
  }

  /** Passes the table on, so that it survives a rolling restart. */
  async handOff(): Promise<void> {
    this.merge(null)
    if (!this.ended.isEmpty) await this.#exchange(handOffTimeoutMs, handOffPeersMax)
  }

  /** Merges a peer's table, and returns the result. */
  merge(expiries: unknown): EndedSessions['expiries'] {
    this.ended.merge(expiries, this.#scheduler.wallMs())
    return this.ended.expiries
  }

  async #exchange(timeoutMs: number, peersMax = Infinity): Promise<void> {
    const { node, nodeId: self } = this.#source
    if (node === null || node.mayAsk?.() === false) return
    const request: PeerRequest = { get: 'sign-outs', known: this.ended.expiries }
    const peers = node.members().filter((member) => isPresent(member) && member.nodeId !== self)
    await Promise.allSettled(
      peers
        .slice(-peersMax)
        .map(async ({ nodeId }) => this.merge(await node.ask(nodeId, request, { timeoutMs }))),
    )
  }
}
