import {
  type BootId,
  type ControlChannel,
  type HealthCheck,
  isNodosumError,
  type NodeId,
  NodosumError,
  type TimerHandle,
} from '@nodosum/kernel'
import { formatHostPort, healthCheck, UnblockedClock, within } from '@nodosum/kernel/internal'
import type { PacketAddress } from '../core/effects.ts'
import { changeKind, isDown, isWildcardAddress, type Member } from '../core/member.ts'
import { type MemberList, readMemberList } from './member-list.ts'
import { MembershipService } from './membership-service.ts'
import type { MembershipServiceOptions } from './service-options.ts'

const refreshMs = 500
/** The pause between lookups while the table has a fresh row whose renewal this client has yet to see. */
const confirmMs = 50
/** The start goes on without a member after this long, because jobs and locks need none. */
const startMsMax = 4_000
/** The list is stale after the event loop was blocked for this long. A timer shows that it is running. */
const blockedMs = 750
const heartbeatMs = 250
const greetedMax = 4
/** Discovery starts after this long, because the hosts of the known members may have vanished in a deploy. */
const headStartMs = 250

const noMembers: MemberList = { hash: 0, members: [] }

/** How a client reaches members. */
export interface ClientRoutes {
  readonly channel: Pick<ControlChannel, 'request'>
  /** Asks the member at an address to accept this client, without opening a session. @throws its refusal */
  greet(
    address: PacketAddress,
    signal: AbortSignal,
  ): Promise<{ readonly nodeId: NodeId; readonly bootId: BootId }>
  /** Whether a table of nodes proves that no member runs. Null without such a table. */
  readonly isVacant: ((signal: AbortSignal) => Promise<boolean>) | null
}

/** The membership of a client. It never gossips, so no member lists it; it copies the list of one member. */
export class ClientMembership extends MembershipService {
  /** Why this client knows no member, or null if it knows one. */
  problem: NodosumError | null = unreachable('no member has responded in time')
  readonly #settings: MembershipServiceOptions
  readonly #closing = new AbortController()
  readonly #started = Promise.withResolvers<void>()
  #routes: ClientRoutes | null = null
  #list = noMembers
  #members = new Map<string, Member>()
  /** The member that is asked, at the address at which this client has reached it. */
  #source: Member | null = null
  /** Starts the next round. Null during a round. */
  #timer: TimerHandle | null = null
  #heartbeat: TimerHandle | null = null
  #activeMs: number
  #resumedMs = Number.NEGATIVE_INFINITY
  /** Not empty while the list is stale. A round settles only the entries that are older than itself. */
  readonly #refreshes: PromiseWithResolvers<void>[] = [Promise.withResolvers()]
  /** Whether the list has become stale since the latest round began. */
  #isRoundStale = false
  #hasStopped = false
  /** The number of members in a row that have accepted this client, but not sent their list. */
  #failedSources = 0

  constructor(settings: MembershipServiceOptions) {
    super(settings)
    this.#settings = settings
    this.#activeMs = settings.scheduler.nowMs()
  }

  /** Whether the list has not been read since the start, or since the event loop was blocked. */
  get isStale(): boolean {
    this.#checkBlocked()
    return this.#refreshes.length > 0
  }

  /** Whether the event loop was blocked a moment ago. The members may have given up their sessions meanwhile. */
  get hasJustResumed(): boolean {
    return this.#activeMs - this.#resumedMs < startMsMax
  }

  /** Resolves once the list has been read again, or `problem` says why it cannot be. */
  refresh(): Promise<void> {
    if (!this.isStale) this.#invalidate()
    return this.#refreshes.at(-1)?.promise ?? Promise.resolve()
  }

  /** Whether this client knows no member because none runs. If one may have started, the list becomes stale. */
  async isClusterDown(): Promise<boolean> {
    const isVacant = this.#routes?.isVacant
    if (!isVacant || this.problem?.code !== 'ERR_NODOSUM_NOT_CONNECTED') return false
    if (await isVacant(this.#closing.signal)) return true
    this.#invalidate()
    return false
  }

  /** Call it before `start`. */
  useClientRoutes(routes: ClientRoutes): void {
    this.#routes = routes
  }

  /** Resolves once the members are known, or none can be reached. @throws `CANCELLED` */
  override async start(
    options: { timeoutMs?: number; signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    const { timeoutMs = startMsMax, signal } = options
    const stop = (): void => this.#started.resolve()
    const clock = new UnblockedClock(this.#settings.scheduler)
    const timer = clock.after(Math.min(timeoutMs, startMsMax), stop)
    signal?.addEventListener('abort', stop, { once: true })
    this.#beat()
    if (signal?.aborted) stop()
    else void this.#round()
    await this.#started.promise
    timer.cancel()
    clock.stop()
    signal?.removeEventListener('abort', stop)
    if (signal?.aborted) throw new NodosumError('ERR_NODOSUM_CANCELLED', 'the start was aborted')
  }

  override get waitsFor(): null {
    return null
  }

  /** Returns this client, which the other layers expect in first place, and then the members. */
  override members(): readonly Member[] {
    return [...super.members(), ...this.#members.values()]
  }

  override get(nodeId: string): Member | undefined {
    return this.#members.get(nodeId) ?? super.get(nodeId)
  }

  override missing(): readonly Member[] {
    return [...this.#members.values()].filter(
      ({ state, isGone, hasDataDirectory }) =>
        state === 'suspect' || (state === 'failed' && (!isGone || hasDataDirectory)),
    )
  }

  /** A client is not told why a member is gone. */
  override silent(): readonly Member[] {
    return [...this.#members.values()].filter(({ isGone }) => isGone)
  }

  override remove(): never {
    const message = 'a client cannot remove a member; do it on a member, or with the CLI'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }

  override health(): HealthCheck {
    const detail = this.problem?.message
    const title = 'A client reaches no member'
    const remedy = 'Start a server, and allow TCP from the client to it. Jobs and locks need none.'
    const present = [...this.#members.values()].filter(({ state }) => !isDown(state)).length
    const problems = detail === undefined ? [] : [{ title, detail, remedy }]
    return healthCheck('membership', `client of ${present} members`, problems)
  }

  override close(): Promise<void> {
    this.#closing.abort()
    this.#stop()
    return super.close()
  }

  #stop(): void {
    this.#hasStopped = true
    this.#timer?.cancel()
    this.#heartbeat?.cancel()
    this.#settle()
  }

  #beat(): void {
    this.#checkBlocked()
    this.#heartbeat = this.#settings.scheduler.after(heartbeatMs, () => this.#beat())
  }

  #checkBlocked(): void {
    const nowMs = this.#settings.scheduler.nowMs()
    if (nowMs - this.#activeMs > blockedMs) {
      this.#resumedMs = nowMs
      this.#invalidate()
    }
    this.#activeMs = nowMs
  }

  #invalidate(): void {
    if (this.#hasStopped) return
    if (!this.#isRoundStale) this.#refreshes.push(Promise.withResolvers())
    this.#isRoundStale = true
    if (this.#timer !== null) this.#schedule(0)
  }

  #settle(count: number = this.#refreshes.length): void {
    this.#started.resolve()
    for (const { resolve } of this.#refreshes.splice(0, count)) resolve()
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel()
    this.#timer = this.#settings.scheduler.after(delayMs, () => void this.#round())
  }

  async #round(): Promise<void> {
    this.#timer = null
    this.#checkBlocked()
    this.#isRoundStale = false
    const due = this.#refreshes.length
    let isRead = false
    let problem: NodosumError | null = null
    try {
      // The source may have ended, and then another member takes its place.
      isRead = (await this.#read().catch(() => false)) || (await this.#findSource())
    } catch (error) {
      problem = isNodosumError(error) ? error : unreachable(String(error))
    }
    if (this.#hasStopped) return
    this.#checkBlocked()
    if (isRead) this.#settle(due)
    // A failure proves nothing if this process was blocked meanwhile.
    if (this.#isRoundStale && !isConflict(problem)) return this.#schedule(0)
    if (problem === null) return this.#schedule(isRead ? refreshMs : confirmMs)
    this.problem = problem
    this.#source = null
    this.#show([])
    this.#settle()
    // It would otherwise take the id while its owner restarts.
    if (isConflict(problem)) this.#stop()
    else this.#schedule(this.#settings.options.joinRetryMs)
  }

  /** Resolves with false if there is no source. */
  async #read(): Promise<boolean> {
    const source = this.#source
    if (source === null || this.#routes === null) return false
    const { signal } = this.#closing
    const list = await readMemberList(this.#routes.channel, source.nodeId, this.#list, signal)
    this.problem = null
    this.#failedSources = 0
    if (list === this.#list) return true
    this.#list = list
    const { nodeId } = this.#settings
    if (list.members.some((member) => member.nodeId === nodeId && !isDown(member.state))) {
      const message = `a member has joined as ${nodeId}: give the client a certificate of its own`
      this.onConflict?.(new NodosumError('ERR_NODOSUM_NODE_ID_CONFLICT', message))
    }
    // A member that has never had a peer does not know its own address.
    const located = (member: Member): Member =>
      member.bootId === source.bootId && member.addresses.some(isWildcardAddress)
        ? { ...member, addresses: source.addresses }
        : member
    this.#show(list.members.map(located))
    return true
  }

  /** Resolves with false if the next round may find a member. @throws why no member can be used */
  async #findSource(): Promise<boolean> {
    const { random, scheduler } = this.#settings
    const lost = this.#source
    this.#source = null
    this.#list = noMembers
    // Known members come first, so that a client outlasts an outage of discovery.
    const known = [...this.#members.values()]
      .filter(({ state }) => state === 'alive')
      .flatMap(({ addresses }) => addresses.map(({ host, tcpPort: port }) => ({ host, port })))
    const greeted = this.#greetAny(lost === null ? [] : random.shuffle(known)).catch(() => null)
    let source = lost && (await within(scheduler, headStartMs, greeted))
    if (source === null) {
      const discovered = this.#discover()
      const knownFirst = greeted.then((member) => member ?? discovered)
      source = await Promise.race([knownFirst, discovered.catch(() => knownFirst)])
    }
    if (source === null) return false
    this.#source = source
    const listed = this.#members.get(source.nodeId)
    if (listed?.bootId !== source.bootId || isDown(listed.state))
      this.#show([...this.#members.values(), source])
    return await this.#read().catch((error: unknown) => {
      // A member that pauses or leaves right now says nothing about the others.
      const isFinal = isNodosumError(error) && ['permanent', 'security'].includes(error.class)
      if (isFinal || ++this.#failedSources >= greetedMax) throw error
      return false
    })
  }

  /** Resolves with null if the next round may find a member. */
  async #discover(): Promise<Member | null> {
    const { discovery, expectsPeers, random } = this.#settings
    const { addresses, detail } = await discovery.find(this.#closing.signal)
    try {
      if (addresses.length === 0) throw unreachable(detail)
      return await this.#greetAny(random.shuffle([...addresses]))
    } catch (error) {
      // The next member that discovery confirms may respond, and accept this client.
      if (expectsPeers?.() === true && !isConflict(error)) return null
      throw error
    }
  }

  async #greetAny(addresses: readonly PacketAddress[]): Promise<Member> {
    const errors: NodosumError[] = []
    for (let at = 0; at < addresses.length; at += greetedMax) {
      try {
        return await Promise.any(
          addresses.slice(at, at + greetedMax).map((one) => this.#greet(one)),
        )
      } catch (error) {
        errors.push(...(error as AggregateError).errors)
      }
    }
    const refusal = errors.find(({ code }) => code !== 'ERR_NODOSUM_NOT_CONNECTED')
    const slow = errors.find(({ details }) => details.isPeerSlow === true)
    throw refusal ?? slow ?? errors[0] ?? unreachable('no address is known')
  }

  async #greet(address: PacketAddress): Promise<Member> {
    const { host, port } = address
    try {
      // A signal per call, because many listeners on one cause a warning.
      const signal = AbortSignal.any([this.#closing.signal])
      const { nodeId, bootId } = await (this.#routes as ClientRoutes).greet(address, signal)
      const addresses = [{ host, udpPort: port, tcpPort: port }]
      const incarnation = { epoch: 0, counter: 0 }
      return { nodeId, bootId, incarnation, addresses, state: 'alive', tags: {}, applications: [] }
    } catch (error) {
      if (isNodosumError(error) && ['permanent', 'security'].includes(error.class)) throw error
      const isSlow = isNodosumError(error, 'ERR_NODOSUM_CONNECT_TIMEOUT')
      throw unreachable(`${formatHostPort(address)}: ${(error as Error).message}`, isSlow)
    }
  }

  #show(members: readonly Member[]): void {
    const before = this.#members
    const others = members.filter(({ nodeId }) => nodeId !== this.#settings.nodeId)
    this.#members = new Map(others.map((member) => [member.nodeId, member]))
    for (const member of before.values()) {
      if (this.#members.has(member.nodeId)) continue
      if (!isDown(member.state))
        this.notify({ kind: 'failed', member: { ...member, state: 'failed' } })
      this.notifyDeparture(member)
    }
    for (const member of this.#members.values()) {
      const known = before.get(member.nodeId)
      const kind = changeKind(known, member, JSON.stringify(known) !== JSON.stringify(member))
      if (kind !== null) this.notify({ kind, member })
      if (kind === 'failed' || kind === 'left') void this.#confirmEnd(member)
    }
  }

  /** Lets the calls to a killed member be rerouted at once. */
  async #confirmEnd({ nodeId, bootId }: Member): Promise<void> {
    if ((await this.probePort(nodeId)) === 'refused') this.notifyEnded({ nodeId, bootId })
  }
}

function isConflict(error: unknown): boolean {
  return isNodosumError(error, 'ERR_NODOSUM_NODE_ID_CONFLICT')
}

/** @param isPeerSlow whether a member has neither answered nor refused, so that calls should wait for it */
function unreachable(cause: string, isPeerSlow = false): NodosumError {
  const message = `this client reaches no member: ${cause}`
  return new NodosumError(
    'ERR_NODOSUM_NOT_CONNECTED',
    message,
    isPeerSlow ? { details: { isPeerSlow } } : {},
  )
}
