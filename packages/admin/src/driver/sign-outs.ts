import type { Scheduler } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { type DashboardSession, EndedSessions } from '../core/ended-sessions.ts'
import { isPresent } from '../core/node-report.ts'
import type { PeerRequest } from '../core/peer-protocol.ts'
import type { AdminMember, AdminSource } from '../ports.ts'

/** How long a node that has missed a sign-out can rely on its own table. */
const refreshMs = 10_000
const exchangeTimeoutMs = 2_000

/** How long a request waits for a refresh. Later responses still count, so a frozen member stalls nobody. */
const patienceMs = 100

/** A leaving node must not wait long. */
const handOffTimeoutMs = 250

/** A node that joins or leaves must not connect to all of a large cluster. */
const fewPeers = 16

/**
 * Shares the dashboard's sign-outs among the members, because a load balancer may send a cookie to any of them.
 * Until a user signs in, its only traffic is one exchange when a node joins and one when it leaves.
 */
export class SignOuts {
  readonly ended: EndedSessions
  readonly #source: AdminSource
  readonly #scheduler: Scheduler
  /** Whether this node or a peer signs users in. */
  #isEnabled = false
  #refresh: {
    readonly atMs: number
    readonly responses: readonly Promise<unknown>[]
    readonly done: Promise<unknown>
  } | null = null

  constructor(source: AdminSource, scheduler: Scheduler) {
    this.#source = source
    this.#scheduler = scheduler
    this.ended = new EndedSessions(scheduler.wallMs())
  }

  /** Call it if this node signs users in. */
  enable(): void {
    this.#isEnabled = true
    this.inherit()
  }

  /** Fetches the table of the nodes that this one may replace, which can be killed before any browser asks. */
  inherit(): void {
    if (this.#isEnabled) void Promise.allSettled(this.#exchange(exchangeTimeoutMs, fewPeers))
  }

  /** Whether the session was signed out, has expired, or is older than what the members remember. */
  isEnded(session: DashboardSession): boolean {
    return session.untilMs <= this.#scheduler.wallMs() || this.ended.has(session)
  }

  /** Ends sessions. Resolves once every member has confirmed it or timed out. */
  async end(sessions: readonly DashboardSession[]): Promise<void> {
    for (const { scope, untilMs } of sessions)
      this.ended.add({ [scope]: [untilMs] }, this.#scheduler.wallMs())
    await Promise.allSettled(this.#exchange(exchangeTimeoutMs))
  }

  /** Starts fetching the sign-outs that this node has missed because it is new or was cut off. */
  prefetch(): void {
    void this.#fetch(false)
  }

  /** Like `prefetch`, but waits briefly for the result. Never rejects. */
  async refresh(sessions: readonly DashboardSession[]): Promise<void> {
    await this.#fetch(this.#refresh === null)
    const isKnown = (): boolean => !sessions.some((one) => this.ended.isUnknown(one))
    if (isKnown()) return
    // The only member that is older than the session may be the slowest.
    const { promise, resolve } = Promise.withResolvers<unknown>()
    const responses = this.#refresh?.responses ?? []
    void Promise.allSettled(
      responses.map((one) => one.then(() => isKnown() && resolve(null))),
    ).then(resolve)
    await promise
  }

  /** @param needsOne whether to wait for one response even if it is slow, because the table was never filled */
  async #fetch(needsOne: boolean): Promise<void> {
    if (this.#source.node === null) return
    const nowMs = this.#scheduler.nowMs()
    if (this.#refresh === null || nowMs - this.#refresh.atMs >= refreshMs) {
      const responses = this.#exchange(exchangeTimeoutMs)
      const done = Promise.allSettled([
        within(this.#scheduler, patienceMs, Promise.allSettled(responses)),
        needsOne ? Promise.any(responses) : null,
      ])
      this.#refresh = { atMs: nowMs, responses, done }
    }
    await this.#refresh.done
  }

  /** Passes the table on, so that it survives a rolling restart. */
  async handOff(): Promise<void> {
    if (this.#isEnabled) await Promise.allSettled(this.#exchange(handOffTimeoutMs, fewPeers))
  }

  /** Merges a peer's table, and returns the result. */
  merge(table: unknown): object {
    this.#isEnabled = true
    this.ended.merge(table, this.#scheduler.wallMs())
    return this.ended.table
  }

  #exchange(timeoutMs: number, peersMax = Infinity): readonly Promise<unknown>[] {
    const { node, nodeId: self } = this.#source
    if (node === null || !node.mayAsk()) return []
    const request: PeerRequest = { get: 'sign-outs', known: this.ended.table }
    const members = node.members()
    const own = String(members.find(({ nodeId }) => nodeId === self)?.applications)
    // Copies of this program are preferred, because other members may run no admin service.
    const rank = ({ applications }: AdminMember): number => Number(String(applications) === own)
    return members
      .filter((member) => isPresent(member) && member.nodeId !== self)
      .sort((one, other) => rank(one) - rank(other))
      .slice(-peersMax)
      .map(async ({ nodeId }) => this.merge(await node.ask(nodeId, request, { timeoutMs })))
  }
}
