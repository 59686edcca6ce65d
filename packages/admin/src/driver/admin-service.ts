import {
  type Audit,
  type ControlCaller,
  type HealthCheck,
  isNodosumError,
  type Logger,
  NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import { isPresent } from '../core/node-report.ts'
import {
  type CallsRequest,
  detailParts,
  isObject,
  type PeerRequest,
} from '../core/peer-protocol.ts'
import { StrandedJobs } from '../core/stranded-jobs.ts'
import { topicContracts } from '../core/topic-report.ts'
import type { AdminAction } from '../options.ts'
import type {
  AdminNode,
  AdminSource,
  ApplicationCall,
  CallAnswer,
  DetailPart,
  DiagnosisFinding,
} from '../ports.ts'
import { CallTap } from './call-tap.ts'
import { localCanaryCounts } from './cluster-canary.ts'
import { ClusterDeadLetters } from './cluster-dead-letters.ts'
import { answerLocks } from './cluster-locks.ts'
import { ClusterTap } from './cluster-tap.ts'
import { ClusterWatch } from './cluster-watch.ts'
import { DeadLetterService } from './dead-letter-service.ts'
import type { Deadline } from './deadline.ts'
import { forwardedRecord, onBehalfOf } from './forwarded-actions.ts'
import { localHandlerErrors } from './handler-errors.ts'
import { readLocalJobData } from './job-data.ts'
import { NodeRecorder, type NodeRecorderDependencies } from './node-recorder.ts'
import { SignOuts } from './sign-outs.ts'

/** The queries and operations of the admin API, independent of HTTP. */
export class AdminService {
  readonly source: AdminSource
  readonly scheduler: Scheduler
  readonly watch: ClusterWatch
  /** Records this node's application calls. */
  readonly calls: CallTap
  readonly localDeadLetters: DeadLetterService
  readonly signOuts: SignOuts
  readonly #actions = new Map<string, AdminAction>()
  readonly #stranded = new StrandedJobs()
  readonly #recorder: NodeRecorder
  readonly #audit: Audit | undefined
  readonly #logger: Logger
  #diagnosis: Promise<readonly DiagnosisFinding[]> | null = null

  constructor(
    dependencies: NodeRecorderDependencies & { readonly logger: Logger; readonly audit?: Audit },
  ) {
    const { source, scheduler, logger } = dependencies
    this.source = source
    this.#audit = dependencies.audit
    this.#logger = logger
    this.scheduler = scheduler
    this.#recorder = new NodeRecorder(dependencies)
    this.calls = new CallTap(source, scheduler)
    this.localDeadLetters = new DeadLetterService(logger)
    this.signOuts = new SignOuts(source, scheduler)
    this.watch = new ClusterWatch({ source, scheduler, logger, recorder: this.#recorder })
  }

  /** Registers custom actions. They can be triggered through any node's admin port. */
  offer(actions: Readonly<Record<string, AdminAction>>): void {
    for (const [name, action] of Object.entries(actions)) this.#actions.set(name, action)
    const all = [...this.#actions]
    this.#recorder.actions = all.map(([name, { title, text }]) => ({ name, title, text }))
  }

  /** Advertises the URL of this node's admin port to its peers. */
  advertise(url: string): void {
    this.#recorder.page = url
  }

  /** Starts serving peer requests. Call it once the node has joined. */
  joined(node: AdminNode): void {
    node.answer((request, peer) => {
      if (!isObject(request)) return null
      if ('last' in request || 'departed' in request) {
        this.#recorder.lastReports.store(request.last, peer.from)
        return this.#recorder.replicator.receive(
          node,
          request.last ?? request.departed,
          request.delta,
        )
      }
      const answer = (): unknown => this.#answer(node, request as unknown as PeerRequest, peer)
      const record = forwardedRecord(request, peer.from)
      return record && this.#audit ? this.#audit.written(record).then(answer) : answer()
    })
    this.signOuts.inherit()
  }

  /** @throws `PEER_UNKNOWN`, `NOT_CONNECTED` before the node has joined, or any request error */
  async details(part: DetailPart, nodeId: string, deadline: Deadline): Promise<unknown> {
    const node = this.#requireMember(nodeId)
    if (nodeId === this.source.nodeId) return node.details(part)
    return node.ask(nodeId, { get: 'details', part }, { timeoutMs: deadline() })
  }

  /** Asks a node to drain. Resolves when the drain has started. */
  async drain(nodeId: string, deadline: Deadline, user?: string): Promise<void> {
    const node = this.#requireMember(nodeId)
    this.#logger.info({ event: 'admin.drain', peer_id: nodeId }, `drain of ${nodeId} requested`)
    if (nodeId === this.source.nodeId) this.#drain()
    else await node.ask(nodeId, onBehalfOf(user, { do: 'drain' }), { timeoutMs: deadline() })
  }

  /** Undoes a drain. Resolves when the node accepts work. @throws `SHUT_DOWN`, `CONFIG_INVALID` */
  async undrain(nodeId: string, deadline: Deadline, user?: string): Promise<void> {
    const node = this.#requireMember(nodeId)
    const response =
      nodeId === this.source.nodeId
        ? undrainResponse(node.undrain)
        : node.ask(nodeId, onBehalfOf(user, { do: 'undrain' }), { timeoutMs: deadline() })
    assertUndrained(nodeId, await response)
    this.#logger.info({ event: 'admin.undrain', peer_id: nodeId }, `${nodeId} undrained`)
  }

  /** Removes a failed member. @throws `PEER_UNKNOWN`, `ACL_DENIED`, or `CONFIG_INVALID` if it has not failed */
  removeMember(nodeId: string): void {
    const node = this.#requireMember(nodeId)
    const present = node.members().find((one) => one.nodeId === nodeId && isPresent(one))
    if (present !== undefined) {
      const message = `${nodeId} is ${present.state}, and only a failed member can be removed; drain it and stop its process instead`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    if (node.removeMember === undefined) {
      const message = `${this.source.nodeId} has a fixed list of peers; remove ${nodeId} from that list instead`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    node.removeMember(nodeId)
    const fields = { event: 'admin.action', peer_id: nodeId, action: 'remove' }
    this.#logger.info(fields, `${nodeId} removed through the admin API`)
  }

  /** Runs a custom action on a node. Resolves when the action has started. */
  async act(nodeId: string, name: string, deadline: Deadline, user?: string): Promise<void> {
    const node = this.#requireMember(nodeId)
    const fields = { event: 'admin.action', peer_id: nodeId, action: name }
    this.#logger.info(fields, `action ${name} requested on ${nodeId}`)
    if (nodeId === this.source.nodeId) {
      if (!this.#act(name)) throw unknownAction(name)
      return
    }
    const answer = await node.ask(nodeId, onBehalfOf(user, { do: 'action', name }), {
      timeoutMs: deadline(),
    })
    if ((answer as { started?: unknown } | null)?.started !== true) throw unknownAction(name)
  }

  /** Sends a request or message from this node and waits until it is handled. @throws `NO_TARGET`, `PEER_UNKNOWN` */
  async call(call: ApplicationCall): Promise<CallAnswer> {
    const { application, method, to } = call
    const node = to === null ? this.node : this.#requireMember(to)
    const running = runningApplications(node)
    if (!running.includes(application)) throw noTarget(application, running)
    const what = method === null ? application : `${application}/${method}`
    const fields = { event: 'admin.call', application, method, peer_id: call.to }
    this.#logger.info(fields, `${what} called through the admin API`)
    return await node.call(call)
  }

  /** Runs the connectivity checks. Concurrent callers share one run. */
  diagnose(): Promise<readonly DiagnosisFinding[]> {
    this.#diagnosis ??= this.source.diagnose().finally(() => {
      this.#diagnosis = null
    })
    return this.#diagnosis
  }

  /** Taps the calls and topic messages of a contract, on all nodes or on one. */
  async follow(
    application: string,
    { only, payloads }: { readonly only: string | null; readonly payloads: boolean },
  ): Promise<ClusterTap> {
    const node = only === null ? this.node : this.#requireMember(only)
    const running = runningApplications(node)
    if (!running.includes(application)) {
      // Gossip does not list the contracts that are used only for topics.
      const withTopics = topicContracts((await this.watch.report()).topics)
      if (!withTopics.includes(application))
        throw noTarget(`${application} or reports its topics`, [...running, ...withTopics])
    }
    const handleLocally = (request: CallsRequest): unknown => this.calls.answer(request)
    const scheduler = this.scheduler
    return new ClusterTap({ node, only, application, payloads, handleLocally, scheduler })
  }

  /**
   * The dead letters of the whole cluster. The nodes that are asked record `user` in their audit logs.
   *
   * @throws `NOT_CONNECTED` before the node has joined
   */
  deadLetters(user?: string): ClusterDeadLetters {
    const { node } = this
    return new ClusterDeadLetters(
      node,
      (request) => this.localDeadLetters.answer(node, request),
      user,
    )
  }

  health(nowMs: number): HealthCheck[] {
    const { node } = this.source
    if (node === null) return []
    return [this.#stranded.health(node.members(), this.#recorder.replicator.departed(node), nowMs)]
  }

  countTables(tables: TableSizes): void {
    this.signOuts.ended.countTables(tables)
    this.#stranded.countTables(tables)
    this.#recorder.events.countTables(tables)
    this.#recorder.lastReports.countTables(tables)
    this.#recorder.replicator.countTables(tables)
  }

  async handOff(): Promise<void> {
    await Promise.all([this.#recorder.handOff(), this.signOuts.handOff()])
  }

  close(): void {
    this.calls.close()
    this.watch.close()
    this.#recorder.close()
  }

  #answer(node: AdminNode, request: PeerRequest, peer: ControlCaller): unknown {
    if ('letters' in request) return this.localDeadLetters.answer(node, request, peer)
    if ('locks' in request) return answerLocks(node, request)
    if ('get' in request) {
      if (request.get === 'report') return this.#recorder.answer(request)
      if (request.get === 'history') return this.#recorder.readCopy(request)
      if (request.get === 'canary') return localCanaryCounts(node, request.watch)
      if (request.get === 'sign-outs') return this.signOuts.merge(request.known)
      if (request.get === 'gossip-keys') return node.gossipKeys.list()
      if (request.get === 'handler-errors') {
        const { showsPayloads } = this.calls
        return localHandlerErrors(node, this.scheduler, { caller: peer, showsPayloads })
      }
      if (request.get === 'payload-access') return { isEnabled: this.calls.showsPayloads }
      if (request.get === 'job-data')
        return readLocalJobData(node, String(request.messageId), this.calls.showsPayloads, peer)
      if (request.get === 'calls') return this.calls.answerPeer(node, request, peer)
      const part = detailParts.find((known) => known === request.part)
      return part === undefined ? null : node.details(part)
    }
    if (request.do === 'action') return { started: this.#act(request.name) }
    if (request.do === 'undrain') return undrainResponse(node.undrain)
    if (request.do !== 'drain') return null
    this.#drain()
    return { started: true }
  }

  #drain(): void {
    this.source.node?.drain().catch((error: unknown) => {
      this.#logger.error({ event: 'task.failed', task: 'drain', err: error }, 'drain failed')
    })
  }

  /** Runs the action after the response is sent, because the action may stop the process. */
  #act(name: string): boolean {
    const action = this.#actions.get(name)
    if (action === undefined) return false
    this.scheduler.immediate(() => void this.#run(name, action))
    return true
  }

  async #run(name: string, { run }: AdminAction): Promise<void> {
    try {
      await run()
    } catch (error) {
      const fields = { event: 'task.failed', task: name, err: error }
      this.#logger.error(fields, `action ${name} failed`)
    }
  }

  /** @throws `NOT_CONNECTED` before the node has joined */
  get node(): AdminNode {
    const { node, nodeId, waitsFor } = this.source
    if (node !== null) return node
    const message = `${nodeId} has not joined yet: ${waitsFor}`
    throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', message)
  }

  #requireMember(nodeId: string): AdminNode {
    const node = this.node
    if (node.members().some((member) => member.nodeId === nodeId)) return node
    throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', `unknown member "${nodeId}"`)
  }
}

export function runningApplications(node: AdminNode): readonly string[] {
  return node
    .members()
    .filter(isPresent)
    .flatMap(({ applications }) => applications)
}

function noTarget(what: string, available: readonly string[]): NodosumError {
  const names =
    available.length === 0
      ? 'no applications are running'
      : `available: ${[...new Set(available)].join(', ')}`
  return new NodosumError('ERR_NODOSUM_NO_TARGET', `no member runs ${what}; ${names}`)
}

function unknownAction(name: string): NodosumError {
  const message = `unknown action "${name}"; see the node's admin.actions option`
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

/** Converts the outcome of an undrain to a response, because a thrown error would lose its code on the way. */
async function undrainResponse(undrain: (() => Promise<void>) | undefined): Promise<unknown> {
  if (undrain === undefined) return null
  try {
    await undrain()
    return { undrained: true }
  } catch (error) {
    if (!isNodosumError(error)) throw error
    return { code: error.code, problem: error.message }
  }
}

const refusals = ['ERR_NODOSUM_SHUT_DOWN', 'ERR_NODOSUM_CANCELLED'] as const

/** @throws the node's refusal, or `CONFIG_INVALID` if it has no `undrain` */
function assertUndrained(nodeId: string, response: unknown): void {
  if (!isObject(response)) {
    const message = `cannot undrain ${nodeId}: its createAdminNode was given no undrain; restart the process`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  if (response.undrained === true) return
  const code = refusals.find((known) => known === response.code) ?? 'ERR_NODOSUM_REMOTE_ERROR'
  throw new NodosumError(code, String(response.problem))
}
