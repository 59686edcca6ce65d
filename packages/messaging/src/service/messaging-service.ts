import {
  type HealthCheck,
  type HealthProblem,
  type NodeId,
  NodosumError,
  type Tracing,
} from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import {
  type CanaryCounts,
  type CanaryWatch,
  callListener,
  errorFields,
  type MemberSource,
  parseApplicationId,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { callDuration, checkCallOptions } from '@nodosum/kernel/options/internal'
import type { Application } from '../application/application.ts'
import { type AtomicBroadcastOptions, captureMessage } from '../application/checked-payload.ts'
import { contractCalls, type NamedCall, requestByName } from '../application/contract-calls.ts'
import { checkContractCall } from '../base/call-checks.ts'
import { waitingFor } from '../base/current-handler.ts'
import { invalid } from '../base/failure.ts'
import type { NodeContext } from '../base/node-context.ts'
import { controlLimits } from '../base/size-limit.ts'
import type { EnqueueCalls } from '../contracts/enqueue-call.ts'
import type { Implementation } from '../contracts/implement.ts'
import type { MessageMethod } from '../contracts/method.ts'
import { Subscribers } from '../contracts/subscribers.ts'
import type { TopicCalls } from '../contracts/topic-calls.ts'
import type { PublishCall, TypedCalls } from '../contracts/typed-calls.ts'
import { createEnvironment, type Environment } from '../environment/environment.ts'
import { MovingKeys } from '../idempotency/moving-keys.ts'
import { PeerLinks } from '../links/peer-links.ts'
import { HandlerMiddleware } from '../middleware/handler-middleware.ts'
import { type Metadata, OutgoingChain } from '../middleware/outgoing-middleware.ts'
import { applicationDefaults, type MessagingOptions } from '../options.ts'
import type { MemorySnapshot } from '../overload/memory-budget.ts'
import type { ApplicationSnapshot, Undelivered } from '../policy/application-snapshot.ts'
import type { AccessRules, Session, Sessions } from '../ports.ts'
import {
  type CapturedMessage,
  checkLeftMessage,
  type LeftMessage,
} from '../receive/handoff-check.ts'
import { type StateCluster, StateRegistry } from '../state/state-registry.ts'
import { joinedTracing } from '../stats/joined-tracing.ts'
import type { PendingRequest } from '../stats/oldest-requests.ts'
import { PeerTraffic, type PeerTrafficSnapshot } from '../stats/peer-traffic.ts'
import { LazyTopics, loadTopics } from '../topics/lazy-topics.ts'
import { idempotencyApplication } from '../wire/key-messages.ts'
import { topicsApplication } from '../wire/topic-frames.ts'
import { ApplicationTable } from './application-table.ts'
import type { MessagingDependencies } from './dependencies.ts'
import { type DrainReport, DrainRun, type DrainTerms, drainDeadlineMsDefault } from './drain-run.ts'
import { Guests } from './guests.ts'
import { type JobsPort, JobsSlot, jobsApplication } from './jobs-port.ts'
import { Shutdown } from './shutdown.ts'

const drainOptions = new Map([['deadlineMs', callDuration(0)]])

/** The parts of messaging that jobs use. */
export interface JobsHost {
  readonly context: NodeContext
  readonly environment: Environment
  readonly links: PeerLinks
  readonly sessions: Sessions
  readonly applications: ApplicationTable
  readonly isControl: (application: string) => boolean
  /** Announces this node's applications, if they have changed. */
  readonly announce: () => void
  /** @throws `CONFIG_INVALID` the second time */
  attach(port: JobsPort): void
}

/** The applications of one node and their in-flight calls. */
export class MessagingService {
  onUndelivered: ((message: Undelivered) => void) | null = null
  /** Typed calls to contract methods. */
  readonly calls: TypedCalls & PublishCall & EnqueueCalls
  /** @internal */
  readonly topics: LazyTopics
  /** @internal */
  readonly states: StateRegistry
  /** The parts that drain and close with messaging. @internal */
  readonly guests: Guests
  /** @internal */
  readonly shutdown: Shutdown
  /** What `@nodosum/jobs` builds on. @internal */
  readonly jobsHost: JobsHost
  /** @internal */
  readonly subscribers: Subscribers
  readonly #jobs = new JobsSlot()
  readonly #environment: Environment
  readonly #options: MessagingOptions
  readonly #links: PeerLinks
  readonly #applications: ApplicationTable
  readonly #cluster: StateCluster | undefined
  #announced: string | null = ''
  #tracer: Tracing | null = null
  #tap: Tracing | null = null

  constructor(options: MessagingDependencies) {
    const { self, directory, scheduler, random, logger, messageBytesMax } = options
    const { payloadDepthMax, payloadItemsMax } = options.options
    this.#options = { ...options.options }
    const limits = {
      depthMax: payloadDepthMax,
      itemsMax: payloadItemsMax,
      bytesMax: messageBytesMax,
    }
    const codec = new PayloadCodec(limits)
    const { sessions } = options
    const isControl = (id: string): boolean =>
      id === jobsApplication ||
      id === topicsApplication ||
      id === idempotencyApplication ||
      options.isControl?.(id) === true
    const context = {
      ...{ self: self.nodeId, bootId: self.bootId, options: this.#options },
      ...{ directory, scheduler, random, logger, messageBytesMax, codec },
    }
    const jobs = this.#jobs
    const { middleware = [], outgoingMiddleware = [], onError } = options
    const hasHooks = middleware.length > 0 || onError !== undefined
    // A client has a session, but is not a member.
    const isPresent = (peer: NodeId): boolean =>
      directory.isPresent(peer) || sessions.get(peer) !== null
    const parts = {
      jobs,
      peers: options.peerMetrics === true ? new PeerTraffic(scheduler, isPresent) : null,
      controlCodec: new PayloadCodec(controlLimits(limits)),
      middleware: hasHooks ? new HandlerMiddleware({ middleware, onError, codec, logger }) : null,
      outgoing: outgoingMiddleware.length > 0 ? new OutgoingChain(outgoingMiddleware, jobs) : null,
    }
    this.#environment = createEnvironment({ ...context, ...parts }, sessions, isControl)
    this.#links = new PeerLinks(this.#environment, sessions)
    this.subscribers = new Subscribers(options.subscribers)
    // Look up `application` on each call, because the test cluster replaces that method to record sends.
    const typed = contractCalls(this.#environment, (id) => this.application(id))
    this.calls = {
      ...(this.#environment.outgoing?.wrap(typed) ?? typed),
      enqueue: (...call) => waitingFor(jobs.calls.enqueue(...call)),
      enqueueMany: (...call) => waitingFor(jobs.calls.enqueueMany(...call)),
      emit: (...call) => waitingFor(jobs.calls.emit(...call)),
      // Handlers publish, and topics deliver to handlers, so one of the two is looked up late.
      publish: (...args) => this.topics.publish(...args),
    }
    this.#applications = new ApplicationTable({
      environment: this.#environment,
      links: this.#links,
      calls: this.calls,
      isControl,
      handlersChanged: () => this.#announce(),
    })
    this.topics = new LazyTopics({
      environment: this.#environment,
      links: this.#links,
      channel: this.#applications.topicChannel,
      isAlwaysPublisher: options.hasManualClock,
      handlersOf: (id) => this.#applications.register(id).handlers,
    })
    const { membership } = options
    this.#cluster = membership
      ? {
          membership,
          pauseMs: membership.pauseMs,
          identityOf: this.#environment.identityOf,
          announceDrain: () => membership.drain(),
        }
      : options.cluster
    this.states = new StateRegistry({
      environment: this.#environment,
      cluster: this.#cluster,
      node: this.calls,
      channel: (id) => this.application(id),
      methodsOf: (id) => this.methodsOf(id),
    })
    this.guests = new Guests(this.#environment.idleWatch)
    this.guests.add(this.states)
    this.guests.add(this.topics)
    if (this.#cluster !== undefined && directory.client === undefined) {
      const { keyed } = this.#environment
      const channel = this.#applications.keyChannel.application
      const cluster = this.#cluster
      keyed.moving = new MovingKeys({ ...this.#environment, channel, own: keyed.calls, cluster })
      this.guests.add(keyed.moving)
    }
    this.shutdown = new Shutdown(this.#environment, this.#links, this.#applications, this.guests)
    this.jobsHost = {
      ...{ context, environment: this.#environment, links: this.#links, sessions, isControl },
      applications: this.#applications,
      announce: () => this.#announce(),
      attach: (port) => {
        if (this.#jobs.isAttached) throw invalid('jobs are already open on this messaging service')
        this.#jobs.port = port
        this.guests.add(port.guest)
      },
    }
    this.#connectLinks()
  }

  #connectLinks(): void {
    const { isControl } = this.jobsHost
    const { logger, drain, view } = this.#environment
    this.#links.connect({
      handlersOf: (id) => this.#applications.handlersForPeer(id),
      bridge: this.#jobs.receiver,
      topicReceiver: (peer, lane) => this.topics.service?.receiver(peer, lane) ?? null,
      undelivered: (message, lostBy) => {
        const { application, method = null, code, to: peer } = message
        if (lostBy !== null && !isControl(lostBy))
          this.#environment.drops.report({ application: lostBy, method, code, peer })
        if (application === jobsApplication) return
        callListener(
          () => this.onUndelivered?.(message),
          (error) => {
            const fields = { event: 'task.failed', task: 'undelivered', ...errorFields(error) }
            logger.error(fields, 'a listener for undelivered messages failed')
          },
        )
      },
      peerDraining: (peer, isDraining) => {
        if (this.shutdown.isClosing) return
        if (drain.stageOf(peer) === 'finishing') view.memberDraining(peer)
        if (isDraining) this.memberDraining(peer)
        else this.memberAppeared(peer)
      },
      unreachable: ({ session }) => this.#sessionLost(session.peer),
      closed: ({ session }) => this.#sessionLost(session.peer),
    })
  }

  /** Loads the code that otherwise loads on first use, during which virtual time would advance. @internal */
  static preload(): Promise<void> {
    return loadTopics()
  }

  /**
   * Registers the handlers of a contract and advertises the application to the cluster.
   *
   * @throws `CONFIG_INVALID` if it is already implemented, needs jobs that are not open or is missing from `subscribers`; `LIMIT_PENDING` past `applicationsMax`
   */
  implement(implementation: Implementation): void {
    const id = parseApplicationId(implementation.application, 'application')
    this.#jobs.check(implementation)
    this.subscribers.checkListed(id, implementation.methods)
    const { handlers } = this.#applications.register(id)
    const { handlerConcurrencyMax, state, ...clusterLimits } = implementation.limits ?? {}
    // Before the handlers, so that no member sees an application without its state.
    if (state !== undefined) this.states.open(id, state)
    handlers.implement(implementation)
    if (handlerConcurrencyMax !== undefined) handlers.policy.configure({ handlerConcurrencyMax })
    this.#jobs.port.limit(id, clusterLimits)
    if (clusterLimits.clusterRate !== undefined)
      this.#environment.memberFeatures.note('clusterRate', id)
    this.#announce()
    // Its stored jobs need not wait for the next poll.
    this.#jobs.port.wake()
  }

  /** Returns the methods of the contract that this node implements; none for any other application. */
  methodsOf(id: string): ReadonlyMap<string, { readonly kind: string }> {
    return this.#applications.get(id)?.handlers.kinds ?? new Map()
  }

  /** Changes options at run time. Per-application overrides are kept. */
  reconfigure(changes: Partial<MessagingOptions>): void {
    Object.assign(this.#options, changes)
    this.#applications.useDefaults(applicationDefaults(this.#options))
  }

  /** Sets the access rules. Null turns access control off. */
  set access(rules: AccessRules | null) {
    this.#environment.access = rules
    if (rules !== null) this.#links.reauthorize(rules)
  }

  /** Call this when `directory.servers` may decide differently. The applications are announced again. @internal */
  serversChanged(): void {
    if (this.shutdown.isClosing) return
    this.#announced = null
    this.#announce()
  }

  /** Sets the tracer for calls and handlers that start from now on. Null turns tracing off. */
  set tracing(tracing: Tracing | null) {
    this.#tracer = tracing
    this.#environment.tracing = joinedTracing(tracing, this.#tap)
  }

  /** Sets a temporary observer that receives the same events as the tracer. */
  set tap(tap: Tracing | null) {
    this.#tap = tap
    this.#environment.tracing = joinedTracing(this.#tracer, tap)
  }

  /**
   * Calls the listener when this node has missed broadcasts, with the duration of the gap.
   *
   * @returns a function that removes the listener
   */
  onMissedBroadcasts(listener: (durationMs: number) => void): () => void {
    return this.#environment.gaps.add(listener)
  }

  /** Subscribes to the messages that any node publishes to this key of a topic. It needs membership. */
  readonly subscribe = ((...args: Parameters<TopicCalls['subscribe']>) =>
    this.topics.subscribe(...args)) as TopicCalls['subscribe']

  /** Call this once this node knows who the members are. @internal */
  joined(): void {
    const { directory, self } = this.#environment
    directory.joined?.()
    this.guests.memberChanged({ kind: 'joined' })
    this.memberAppeared(self)
  }

  /** Subscribes to membership. Call it after the layers below have subscribed. @internal */
  follow(membership: MemberSource): void {
    const { guests } = this
    membership.watch({
      changed: ({ member }) => {
        if (member.state === 'alive') this.memberAppeared(member.nodeId)
        if (member.state === 'draining') this.memberDraining(member.nodeId)
        guests.memberChanged({ kind: 'changed', member })
      },
      departed: ({ nodeId }) => this.memberGone(nodeId),
      ended: ({ nodeId, bootId }) => guests.memberChanged({ kind: 'ended', node: nodeId, bootId }),
      witnessed: () => guests.memberChanged({ kind: 'witnessed' }),
      returned: () => guests.memberChanged({ kind: 'returned' }),
    })
  }

  /**
   * Call this after the directory shows that a member has joined, restarted, returned or changed its
   * applications. The member is notified of any broadcasts that it missed.
   */
  memberAppeared(peer: NodeId): void {
    for (const { application, handlers } of this.#applications.values()) {
      for (const lane of application.lanes) lane.memberAppeared(peer)
      handlers.policy.forgetRoutes(peer)
    }
    this.#environment.missing.prune()
    this.guests.memberChanged({ kind: 'ready', node: peer })
  }

  /** Call this when a member is draining, so that it is notified of missed broadcasts if it returns. */
  memberDraining(peer: NodeId): void {
    for (const { application } of this.#applications.values())
      for (const lane of application.lanes) lane.memberDraining(peer)
    this.guests.memberChanged({ kind: 'draining', node: peer })
  }

  /** Call this when a member has ended for good, so that its circuit breakers and error budgets end too. */
  memberGone(peer: NodeId): void {
    const isListed = this.#environment.directory.bootId?.(peer) !== undefined
    if (!isListed) this.#environment.drain.forget(peer)
    for (const { application, handlers } of this.#applications.all) {
      handlers.policy.breakers.delete(peer)
      handlers.policy.forgetRoutes(peer)
      for (const lane of application.lanes) {
        // This moves the sends that still wait for its session.
        lane.memberDraining(peer)
        if (!isListed) lane.memberForgotten(peer)
      }
    }
    this.guests.memberChanged({ kind: 'gone', node: peer })
  }

  /** Adopts a new session. Call this before any frame arrives on it. */
  attach(session: Session): void {
    this.#links.attach(session)
  }

  /** @throws `CONFIG_INVALID` for an invalid id, `LIMIT_PENDING` past `applicationsMax` */
  application(id: string): Application {
    const known = this.#applications.get(id)
    return (known ?? this.#applications.register(parseApplicationId(id, 'application'))).application
  }

  /** Calls a method by name, without its contract. @throws the errors of `request`, and `ContractError` */
  async requestByName(id: string, method: string | null, call: NamedCall): Promise<unknown> {
    return await requestByName(this.application(id), method, call, this.#environment)
  }

  /**
   * Runs `node.broadcastAtomic` inside the outgoing middleware. `commit` gets the validated and encoded message.
   *
   * @throws `CONFIG_INVALID`, `PAYLOAD_INVALID`
   */
  async runAtomicBroadcast<Result>(
    method: MessageMethod,
    payload: unknown,
    options: AtomicBroadcastOptions & { readonly deadlineMs: number },
    commit: (message: CapturedMessage) => Promise<Result>,
  ): Promise<Result> {
    checkContractCall('broadcastAtomic', method, options)
    const environment = this.#environment
    const { application, name } = method
    const perform = async (metadata: Metadata): Promise<Result> => {
      const message = await captureMessage(
        environment,
        method,
        payload,
        metadata,
        options.deadlineMs,
      )
      environment.memberFeatures.note('broadcasts', application)
      return await commit(message)
    }
    const call = { kind: 'broadcast', application, method: name, payload } as const
    return await (environment.outgoing?.run(call, undefined, perform) ?? perform({}))
  }

  /** Throws unless this node may store another node's message for local delivery. */
  checkLeftMessage(id: string, message: LeftMessage): void {
    const registered = this.#applications.get(id)
    if (registered !== undefined)
      return checkLeftMessage(registered.handlers, message, this.#environment)
    throw new NodosumError('ERR_NODOSUM_NO_HANDLER', `this node does not run ${id}`)
  }

  snapshot(): Record<string, ApplicationSnapshot> {
    return this.#applications.snapshot()
  }

  /** Returns the application's outgoing requests that have waited longest for a reply. */
  oldestRequests(application: string): readonly PendingRequest[] {
    return this.#links.oldestRequests(application)
  }

  /** Returns the last 15 minutes of each method that this node serves. The error texts are application data. */
  methodHistories(): ReturnType<ApplicationTable['methodHistories']> {
    return this.#applications.methodHistories()
  }

  /** Returns the call outcomes since the first call with this watch. Counting stops when the calls do. */
  canaryCounts(watch: CanaryWatch): CanaryCounts {
    return this.#environment.canary.read(watch)
  }

  /** Reports the sizes of messaging's bounded tables. */
  countTables(tables: TableSizes): void {
    this.#applications.countTables(tables)
    const { bytes, maxBytes } = this.#environment.broadcasts
    tables.add('queued_broadcast_bytes', { size: bytes, max: maxBytes })
    this.#environment.keyed.countTables(tables)
    this.#environment.peers?.countTables(tables)
    this.#jobs.port.countTables(tables)
    this.#links.countTables(tables)
    this.topics.service?.countTables(tables)
    this.states.countTables(tables)
  }

  /** Reports the methods whose handlers throw on most calls, and the state callbacks that are stuck. */
  handlerHealth(): HealthCheck {
    return this.#applications.health(this.states.problems())
  }

  /** The methods whose messages keep being dropped, and the applications that no node runs. @internal */
  callProblems(): readonly HealthProblem[] {
    const { drops, missing } = this.#environment
    const isOverBudget = (id: string): boolean =>
      (this.#applications.get(id)?.handlers.policy.snapshot().errorBudget.burn ?? 0) >= 1
    return [...missing.problems(isOverBudget), ...drops.problems()]
  }

  /** Names the features in use that cover only the members of this node's cluster. @internal */
  memberFeatures(): string[] {
    const { memberFeatures, missing } = this.#environment
    return memberFeatures.names({
      topics: this.topics.contracts(),
      'state per key': this.states.applications,
      calls: missing.applications(),
    })
  }

  /** Resolves when a client knows the current members. @throws why it knows none @internal */
  async whenMembersKnown(): Promise<void> {
    const { view, directory } = this.#environment
    if (view.isStale) await view.whenFresh(this.#options.requestTimeoutMs, undefined)
    if (directory.client?.problem) throw directory.client.problem
  }

  /** Traffic by peer; null without `peerMetrics`. */
  get peers(): Record<string, PeerTrafficSnapshot> | null {
    return this.#environment.peers?.snapshot() ?? null
  }

  /** Memory held by in-flight messages and requests. */
  get memory(): MemorySnapshot {
    return this.#environment.memory.snapshot()
  }

  /** The number of outgoing calls in flight plus user handlers running on this node. At least 1 while messages or jobs wait. */
  get busy(): number {
    return this.shutdown.busy
  }

  /**
   * Drains this node before `close`: the peers route their calls elsewhere, running handlers finish, and jobs and
   * state per key move to other nodes. Resolves when that is done, or at the deadline (default: 30 s).
   *
   * @throws `CONFIG_INVALID` for an invalid option
   */
  async finishWork(
    options: { readonly deadlineMs?: number | undefined } = {},
  ): Promise<DrainReport> {
    checkCallOptions('messaging.finishWork(options)', options, drainOptions)
    const { deadlineMs = drainDeadlineMsDefault } = options
    this.shutdown.requested(deadlineMs)
    const run = this.beginDrain({
      deadlineMs,
      closed: this.shutdown.closing,
      isClosing: () => this.shutdown.isClosing,
      undone: new AbortController().signal,
    })
    const report = await inRootContext(() => run.finishWork(() => true))
    return report()
  }

  /** Starts the clock of a drain in which other layers take part. @internal */
  beginDrain(terms: DrainTerms): DrainRun {
    const { shutdown, guests } = this
    const announce = (): void => this.#cluster?.announceDrain()
    return new DrainRun({ environment: this.#environment, shutdown, guests, announce }, terms)
  }

  /**
   * Starts rejecting new work with `PEER_DRAINING`. Running handlers continue, and so do waiting messages and
   * internal applications.
   */
  drain(): void {
    this.shutdown.cutOff()
  }

  /** Accepts work again. Call it only after a handoff of jobs has ended. @throws `SHUT_DOWN` */
  undrain(): void {
    this.shutdown.undrain()
  }

  /** Hands over state per key and idempotency keys, and signs off from topics. Call it while this node is still a member. */
  leave(): Promise<void> {
    return this.shutdown.leave()
  }

  /**
   * Rejects new and queued sends and requests. Resolves once every accepted message has reached its handler
   * or been rejected, or after `flushTimeoutMs`. After that, calls still in flight end with their session,
   * and incoming calls are rejected with `PEER_DRAINING`.
   */
  close(): Promise<void> {
    return this.shutdown.close()
  }

  /** Call this after `close`, once the sessions have ended. It closes the jobs' store, which has recorded the last outcomes. */
  finishClose(): Promise<void> {
    this.#environment.drops.close()
    return this.guests.leave({ name: 'disconnected' })
  }

  #announce(): void {
    const running = [...this.#applications.values()]
      .filter(({ handlers }) => handlers.isRunning)
      .map(({ handlers }) => handlers.application)
      .concat(this.#jobs.port.announced())
      .sort()
    const text = running.join(' ')
    if (text === this.#announced) return
    this.#announced = text
    this.#environment.directory.announce(running)
    this.guests.memberChanged({ kind: 'applications' })
  }

  /** Makes queued sends try another session. `PeerLink` settles the calls that were already sent. */
  #sessionLost(peer: NodeId): void {
    this.#environment.scheduler.immediate(() => {
      if (this.shutdown.isClosing) return
      for (const { application } of this.#applications.all)
        for (const lane of application.lanes) lane.sessionLost(peer)
      this.guests.memberChanged({ kind: 'sessionLost', node: peer })
    })
  }
}
