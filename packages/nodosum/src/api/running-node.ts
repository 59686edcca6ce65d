import type { DeadLetter, DeadLetters, Jobs } from '@nodosum/jobs'
import type { ScheduleService, Schedules } from '@nodosum/jobs/schedules'
import { NodosumError, parseNodeId } from '@nodosum/kernel'
import { callListener, errorFields } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import {
  type CallOptions,
  callSignal,
  checkCallOptions,
  checkFunction,
  checkWord,
  described,
} from '@nodosum/kernel/options/internal'
import type {
  AtomicBroadcastOptions,
  DrainReport,
  Implementation,
  MessageMethod,
  Undelivered,
} from '@nodosum/messaging'
import { checkImplementations, drainDeadlineMsDefault } from '@nodosum/messaging/internal'
import type { KeyedState, LocalState } from '@nodosum/messaging/state'
import type { Health, Probe, Probes } from '@nodosum/observability/health'
import type {
  Committed,
  Lease,
  LeaseSet,
  Quorum,
  Register,
  SingletonContext,
  SingletonHandle,
} from '@nodosum/quorum'
import type { Bans, GossipKeys, IdentityOptions } from '@nodosum/security'
import { isInternal } from '../base/internal-applications.ts'
import { type Member, type MemberChange, shownMember } from '../base/member.ts'
import type { NodeConfig, NodeOptions } from '../config/node-options.ts'
import { checkRuleNames, nodeOptions } from '../config/node-schema.ts'
import { hotChanges } from '../config/reconfigure.ts'
import {
  announcedTags,
  type ConfigurationLabel,
  type ConfigurationMetrics,
  compareConfigurations,
  labelOf,
} from '../config/shared-configuration.ts'
import { type DrainOptions, drainOptions } from '../lifecycle/drain.ts'
import { DrainControl } from '../lifecycle/drain-control.ts'
import type { Layers } from '../wiring/wire-layers.ts'
import { ChangeFeeds } from './change-feed.ts'
import { healthOf } from './health.ts'
import { type Metrics, metricsOf, type Streams } from './metrics.ts'
import type { Absence, Application, CloseReason, Node } from './node.ts'

const signalOptions: CallOptions = new Map([['signal', callSignal]])

type LockOptions = Parameters<Node['lock']>[1]

/** A node that has joined its cluster. It validates arguments and delegates to the layers. */
export class RunningNode implements Node {
  readonly id: string
  readonly bootId: string
  readonly cluster: string
  readonly closed: Promise<CloseReason>
  readonly request: Node['request']
  readonly send: Node['send']
  readonly enqueue: Node['enqueue']
  readonly enqueueMany: Node['enqueueMany']
  readonly emit: Node['emit']
  readonly broadcast: Node['broadcast']
  readonly stream: Node['stream']
  readonly publish: Node['publish']
  readonly subscribe: Node['subscribe']
  readonly subscribers: Node['subscribers']
  readonly #layers: Layers
  readonly #probes: Probes
  readonly #drains: DrainControl
  readonly #adminUrl: string | null
  readonly #undelivered = new Set<(message: Undelivered) => void>()
  readonly #changes = new ChangeFeeds()
  readonly #whenClosed = Promise.withResolvers<CloseReason>()
  /** The current configuration; `layers.config` is the initial one. */
  #config: NodeConfig
  #label: ConfigurationLabel
  #revoking: Promise<unknown> = Promise.resolve()
  #closing: Promise<void> | null = null

  constructor(layers: Layers, probes: Probes, adminUrl: string | null) {
    this.#adminUrl = adminUrl
    this.#layers = layers
    this.#probes = probes
    this.#drains = new DrainControl(layers, probes, this)
    this.#config = layers.config
    this.#label = labelOf(layers.config)
    this.id = layers.nodeId
    this.bootId = layers.bootId
    this.cluster = layers.config.cluster
    const { calls, topics } = layers.messaging
    this.request = calls.request
    this.send = calls.send
    this.enqueue = calls.enqueue
    this.enqueueMany = calls.enqueueMany
    this.emit = calls.emit
    this.broadcast = calls.broadcast
    this.stream = calls.stream
    this.publish = topics.publish
    this.subscribe = topics.subscribe
    this.subscribers = topics.subscribers
    this.closed = this.#whenClosed.promise
    layers.membership.onConflict = (error) => this.fail(error)
    layers.tableOwners.add(this.#changes)
  }

  get address(): { readonly host: string; readonly port: number } {
    const { membership, network } = this.#layers
    const [announced] = membership.members()[0]?.addresses ?? []
    if (announced === undefined) return network.udp.address
    return { host: announced.host, port: announced.udpPort }
  }

  get adminUrl(): string | null {
    return this.#adminUrl
  }

  members(): readonly Member[] {
    const { membership, hubs, scheduler } = this.#layers
    const members = membership
      .members()
      .slice(this.#config.client ? 1 : 0)
      .map((member) => shownMember(member, scheduler))
    if (hubs === null) return members
    const current: readonly string[] = hubs.current
    return members.map((one) => (current.includes(one.nodeId) ? { ...one, isHub: true } : one))
  }

  removeMember(id: string): void {
    const nodeId = parseNodeId(id, 'id')
    if (this.#closing !== null) throw closed()
    this.#layers.peerSecurity.removeMember(nodeId)
  }

  /** Only for the admin API. */
  get drains(): DrainControl {
    return this.#drains
  }

  health(): Health {
    return healthOf(this.#layers, this.#probes, this.configuration)
  }

  liveness(): Probe {
    return this.#probes.liveness()
  }

  readiness(): Probe {
    return this.#probes.readiness()
  }

  get config(): NodeConfig {
    return this.#config
  }

  get configuration(): ConfigurationMetrics {
    return compareConfigurations(this.#label, this.#layers.membership.members())
  }

  metrics(): Metrics {
    return metricsOf(this.#layers, this.configuration, this.#probes.loop)
  }

  streams(): Streams {
    const { sessions } = this.#layers
    return { sessions: sessions.snapshots(), reaped: sessions.reaped }
  }

  on(event: 'member', listener: (change: MemberChange) => void): () => void
  on(event: 'undelivered', listener: (message: Undelivered) => void): () => void
  on(event: 'dead-letter', listener: (letter: DeadLetter) => void): () => void
  on(event: 'away', listener: (absence: Absence) => void): () => void
  on(
    event: 'member' | 'undelivered' | 'away' | 'dead-letter',
    listener:
      | ((letter: DeadLetter) => void)
      | ((change: MemberChange) => void)
      | ((message: Undelivered) => void)
      | ((absence: Absence) => void),
  ): () => void {
    checkWord('node.on(event, listener)', event, ['member', 'undelivered', 'away', 'dead-letter'])
    checkFunction('node.on(event, listener)', listener, 'which is called for each event')
    if (event === 'dead-letter')
      return this.#layers.jobs.onDeadLetter(listener as (letter: DeadLetter) => void)
    if (event === 'member') {
      const changed = listener as (change: MemberChange) => void
      return this.#layers.membership.onChange(({ kind, member }) =>
        inRootContext(changed, { kind, member: shownMember(member, this.#layers.scheduler) }),
      )
    }
    if (event === 'away') {
      const onAway = listener as (absence: Absence) => void
      const report = (durationMs: number): void => inRootContext(onAway, { durationMs })
      const { membership, messaging } = this.#layers
      const removers = [membership.onAway(report), messaging.onMissedBroadcasts(report)]
      return () => {
        for (const remove of removers) remove()
      }
    }
    const onUndelivered = listener as (message: Undelivered) => void
    this.#undelivered.add(onUndelivered)
    this.#layers.messaging.onUndelivered = (message) => {
      if (isInternal(message.application)) return
      for (const each of [...this.#undelivered]) this.#notify(each, message)
    }
    return () => {
      this.#undelivered.delete(onUndelivered)
      if (this.#undelivered.size === 0) this.#layers.messaging.onUndelivered = null
    }
  }

  changes(options?: { readonly signal?: AbortSignal | undefined }): AsyncIterable<MemberChange> {
    checkCallOptions('node.changes(options)', options, signalOptions)
    return this.#changes.read({
      subscribe: (listener) => this.on('member', listener),
      closed: this.closed,
      signal: options?.signal,
    })
  }

  implement(...implementations: readonly Implementation[]): void {
    if (this.#closing !== null) throw closed()
    const { messaging } = this.#layers
    checkImplementations(
      implementations,
      (id) => messaging.methodsOf(id).size > 0,
      messaging.subscribers,
    )
    const added = implementations.map(({ application }) => application)
    checkRuleNames(this.#config, [...this.#implemented(), ...added])
    // As with the option `applications`, a client can share the start-up code of the servers.
    if (this.#config.client !== true) for (const one of implementations) messaging.implement(one)
  }

  #implemented(): string[] {
    const { messaging } = this.#layers
    return Object.keys(messaging.snapshot()).filter((id) => messaging.methodsOf(id).size > 0)
  }

  application(id: string): Application {
    if (isInternal(String(id))) {
      const message = `application(id): the prefix "nodosum." is reserved, got ${id}`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    return this.#layers.messaging.application(id)
  }

  state<T>(application: string, state: KeyedState<T>): LocalState<T> {
    if (this.#closing !== null) throw closed()
    return this.#layers.messaging.states.open(this.application(application).id, state)
  }

  get bans(): Bans {
    return this.#layers.security.bans
  }

  get jobs(): Jobs {
    return this.#layers.jobs.jobs
  }

  schedule(...[name, options, handler]: Parameters<Node['schedule']>): void {
    // A script shares the start-up code of the servers, which run the ticks.
    if (this.#config.client) return
    this.#schedules('node.schedule(name, options, handler)').add(name, options, handler)
  }

  get schedules(): Schedules {
    const known = async (call: string): Promise<ScheduleService> => {
      const schedules = this.#schedules(call)
      // Only the members know which schedules exist.
      await this.#layers.messaging.whenMembersKnown()
      return schedules
    }
    return {
      list: async () => await (await known('schedules.list()')).list(),
      trigger: async (name) => await (await known('schedules.trigger(name)')).trigger(name),
      pause: async (name) => await (await known('schedules.pause(name)')).pause(name),
      resume: async (name) => await (await known('schedules.resume(name)')).resume(name),
    }
  }

  #schedules(call: string): ScheduleService {
    // Schedules exist wherever locks do, and are rejected for the same reasons.
    this.#quorum(call)
    return this.#layers.schedules as ScheduleService
  }

  get deadLetters(): DeadLetters {
    return this.#layers.jobs.guardedDeadLetters
  }

  lock<Name extends string>(names: readonly Name[], options?: LockOptions): Promise<LeaseSet<Name>>
  lock(name: string, options?: LockOptions): Promise<Lease>
  async lock(name: string | readonly string[], options?: LockOptions): Promise<Lease | LeaseSet> {
    checkCallOptions('node.lock(name, options)', options, signalOptions)
    return await this.#quorum('node.lock(name)').lock(name as string, options)
  }

  tryLock<Name extends string>(
    names: readonly Name[],
    options?: LockOptions,
  ): Promise<LeaseSet<Name> | null>
  tryLock(name: string, options?: LockOptions): Promise<Lease | null>
  async tryLock(
    name: string | readonly string[],
    options?: LockOptions,
  ): Promise<Lease | LeaseSet | null> {
    checkCallOptions('node.tryLock(name, options)', options, signalOptions)
    return await this.#quorum('node.tryLock(name)').tryLock(name as string, options)
  }

  singleton(name: string, run: (context: SingletonContext) => unknown): SingletonHandle {
    checkFunction('node.singleton(name, run)', run, 'which runs on one node at a time')
    if (this.#config.client) return { stop: async () => {}, [Symbol.asyncDispose]: async () => {} }
    return this.#quorum('node.singleton(name, run)').singleton(name, run)
  }

  register<T>(name: string): Register<T> {
    return this.#quorum('node.register(name)').register(name)
  }

  async changeVoters(nodeIds: readonly string[]): Promise<void> {
    await this.#quorum('node.changeVoters(nodeIds)').changeVoters(this.#parseVoters(nodeIds))
  }

  /** Only for the admin API, which audits the call. */
  async recoverVoters(nodeIds: readonly string[]): Promise<readonly string[]> {
    return await this.#quorum('voters recover').recoverVoters(this.#parseVoters(nodeIds))
  }

  #parseVoters(nodeIds: readonly string[]): readonly string[] {
    const { signal: _signal, ...config } = this.#config
    // Validate with the schema of the `voters` option. `null` makes a missing argument an error.
    const { voters = [] } = nodeOptions.parse({ ...config, voters: nodeIds ?? null })
    return voters
  }

  async broadcastAtomic(
    method: MessageMethod,
    payload: unknown,
    options?: AtomicBroadcastOptions,
  ): Promise<Committed> {
    const quorum = this.#quorum('node.broadcastAtomic(method, payload, options)')
    return await quorum.broadcastAtomic(method, payload, options)
  }

  async outcomeOf(id: string): Promise<'committed' | 'aborted'> {
    return await this.#quorum('node.outcomeOf(id)').outcomeOf(id)
  }

  #quorum(call: string): Quorum {
    const { quorum } = this.#layers
    if (quorum === null) {
      const message = this.#config.client
        ? `${call} on a client needs PostgreSQL: set store to postgresStore(pool), in a cluster without voters`
        : `${call} needs voters or PostgreSQL: set store to postgresStore(pool), or voters to the same 1, 3, 5 or 7 node ids on all nodes`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    if (this.#closing !== null) throw closed()
    return quorum
  }

  get gossipKeys(): GossipKeys {
    return this.#layers.peerSecurity.gossipKeys
  }

  async reconfigure(changes: Partial<NodeOptions>): Promise<readonly string[]> {
    if (typeof changes !== 'object' || changes === null) {
      const message = `node.reconfigure(changes) takes options as an object, not ${described(changes)}`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    if (changes.revoked === undefined) return await this.#reconfigure(changes)
    // Run in sequence: loaded from the same base, the later change would undo the earlier one.
    const result = this.#revoking.then(() => this.#reconfigure(changes))
    this.#revoking = result.catch(() => undefined)
    return await result
  }

  async #reconfigure(given: Partial<NodeOptions>): Promise<readonly string[]> {
    const changes = this.#layers.ports.worker?.derive(given) ?? given
    const { next, paths } = hotChanges(this.#config, changes, this.#layers.ports.environment)
    if (this.#closing !== null) throw closed()
    if (changes.access !== undefined) checkRuleNames(next, this.#implemented())
    return await this.#layers.peerSecurity.reconfigure(next, paths, () => this.#apply(changes))
  }

  async #apply(changes: Partial<NodeOptions>): Promise<readonly string[]> {
    const { membership, ports, security, peerSecurity, logger } = this.#layers
    // Recompute, because a concurrent call may have changed the configuration.
    let changed = hotChanges(this.#config, changes, ports.environment)
    if (this.#closing !== null) throw closed()
    if (changed.identity !== null) {
      // This step can fail, so it runs before anything changes.
      await peerSecurity.configureIdentity(changed.next)
      // Otherwise this call would bring back the rules, or the dry run, that another one has replaced meanwhile.
      changed = hotChanges(this.#config, changes, ports.environment)
    }
    const { next, logLevel, access, messaging, paths } = changed
    this.#config = next
    this.#label = labelOf(next)
    membership.setTags(announcedTags(next))
    if (logLevel !== null) ports.setLogLevel?.(logLevel ?? 'warn')
    this.#layers.logLimits.samplesDebug = next.debugLogSampling === true
    this.#layers.messaging.reconfigure(messaging)
    if (access) {
      peerSecurity.configureAccess(next)
      this.#layers.messaging.access = security.accessRules
      this.#layers.quorum?.rulesChanged()
    }
    if (paths.length > 0) {
      logger.info({ event: 'config.changed', options: paths }, `changed: ${paths.join(', ')}`)
    }
    return paths
  }

  async reloadCertificates(identity?: IdentityOptions): Promise<void> {
    if (this.#closing !== null) throw closed()
    await this.#layers.peerSecurity.reloadCertificates(identity)
  }

  async drain(options: DrainOptions = {}): Promise<DrainReport> {
    checkCallOptions('node.drain(options)', options, drainOptions)
    this.#layers.messaging.shutdown.requested(options.deadlineMs ?? drainDeadlineMsDefault)
    return await this.#drains.drain(options, 'program')
  }

  undrain(): Promise<void> {
    return this.#drains.undrain('program')
  }

  close(): Promise<void> {
    this.#layers.messaging.shutdown.requested()
    return this.#close({ kind: 'closed', error: null })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #close(reason: CloseReason): Promise<void> {
    this.#probes.ended(reason.error)
    this.#closing ??= inRootContext(() => this.#shutDown(reason))
    return this.#closing
  }

  async #shutDown(reason: CloseReason): Promise<void> {
    const { membership, messaging, discovery, beforeLeave, cleanup, logger } = this.#layers
    // Before leaving, because voters only respond to members.
    await messaging.shutdown.release(reason.kind !== 'closed')
    const failures = reason.kind === 'closed' ? await beforeLeave.run() : []
    // Do not announce a leave after a fatal error: in an id conflict, it would evict the other process.
    if (reason.kind === 'closed') membership.leave()
    await discovery.withdraw?.().catch((error: unknown) => {
      logger.warn(
        { event: 'discovery.failed', ...errorFields(error) },
        'could not deregister this node from discovery',
      )
    })
    failures.push(...(await cleanup.run()))
    for (const error of failures) {
      logger.error({ event: 'close.failed', ...errorFields(error) }, 'a component failed to close')
    }
    logger.info({ event: 'node.closed' }, 'the node is closed')
    this.#whenClosed.resolve(reason)
  }

  isClosing(): boolean {
    return this.#closing !== null
  }

  /** Closes the node after a fatal error, without announcing a leave. */
  fail(error: NodosumError): void {
    const { logger } = this.#layers
    logger.error({ event: 'node.failed', ...errorFields(error) }, error.message)
    void this.#close({ kind: 'failed', error })
  }

  #notify(listener: (message: Undelivered) => void, message: Undelivered): void {
    callListener(
      () => inRootContext(listener, message),
      (error) => {
        const fields = { event: 'task.failed', task: 'undelivered', ...errorFields(error) }
        this.#layers.logger.error(fields, 'a listener for undelivered messages failed')
      },
    )
  }
}

function closed(): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
}
