import type { ClusterLimits, LocateReply, LocateRequest } from '@nodosum/jobs/internal'
import {
  type AccessContext,
  authorizeChange,
  authorizeJob,
  ClusterPermits,
  type ControlRequest,
  CrashIsolation,
  delivererDeniedCode,
  denialOf,
  isolationMax,
  type JobChannel,
  type JobMessage,
  type JobQuery,
  type JobRequest,
  type PermitDependencies,
  PermitLedger,
  type PermitRequest,
  type RateLimitedRequest,
  type ResultRequest,
  sendWake,
  type Want,
  type WatchRequest,
  WorkerSlots,
} from '@nodosum/jobs/internal'
import { type ApplicationId, isNodosumError, type NodeId, type TableSizes } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { ReadyFailure, refusal } from '../base/failure.ts'
import type { MessageContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { RunningJobs } from '../environment/running-jobs.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { DurableMessages } from './durable-messages.ts'
import type { JobEvents } from './job-events.ts'
import { KeyReservations, type ReserveRequest } from './key-reservations.ts'
import type { RunningKeysRequest } from './running-keys.ts'
import type { StoreQueries } from './store-queries.ts'
import type { HandlesRequest } from './unusable-jobs.ts'

const startCheckMs = 5

type Request =
  | JobRequest
  | ControlRequest
  | ResultRequest
  | ReserveRequest
  | RunningKeysRequest
  | WatchRequest
  | LocateRequest
  | PermitRequest
  | JobQuery
  | HandlesRequest
  | RateLimitedRequest
  | { readonly kind: 'census'; readonly application: ApplicationId }

type Worker = { readonly slots: WorkerSlots; readonly ledger: PermitLedger }
type Caller = Pick<MessageContext, 'from' | 'identity'>

export interface JobControlDependencies extends Pick<PermitDependencies, 'registers'> {
  readonly environment: Environment
  readonly durable: DurableMessages
  readonly running: RunningJobs
  readonly queries: StoreQueries
  readonly events: JobEvents
  channel(): JobChannel
  handlersOf(application: string): Handlers | undefined
}

/** Handles the control messages of jobs that other nodes, and this one, send to this node. */
export class JobControl {
  readonly keys: KeyReservations
  readonly crashes: CrashIsolation
  readonly #dependencies: JobControlDependencies & PermitDependencies
  /** By application. Only those that this node runs get here. */
  readonly #workers = new Map<string, Worker>()

  constructor(dependencies: JobControlDependencies) {
    const { self, directory, scheduler, logger } = dependencies.environment
    this.#dependencies = { ...dependencies, self, directory, scheduler, logger }
    this.crashes = new CrashIsolation(scheduler, () => {
      for (const { slots } of this.#workers.values()) slots.schedule()
    })
    this.keys = new KeyReservations(
      dependencies.environment,
      dependencies.channel,
      () => dependencies.durable.sharedId !== null,
    )
  }

  limit(application: ApplicationId, limits: ClusterLimits): void {
    if (limits.clusterConcurrencyMax === undefined && limits.clusterRate === undefined) return
    const { slots, ledger } = this.#worker(application)
    slots.permits = new ClusterPermits(
      application,
      limits,
      ledger,
      this.#dependencies,
      slots.schedule,
    )
  }

  readonly onMessage = (payload: unknown, context: Caller): Promise<void> | undefined => {
    const { running, durable, handlersOf, channel } = this.#dependencies
    const message = payload as JobMessage
    const from = context.from as NodeId
    if (message.kind === 'attach') return running.attach(message.id, from)
    if (message.kind === 'abort') running.abort(message.id, from, message.isStopped === true)
    else if (message.kind === 'permits')
      this.#workers.get(message.application)?.slots.permits?.askAgain()
    else if (message.kind === 'wake') {
      const { application, route, priority } = checked({ ...message, isolation: 0 })
      const handlers = handlersOf(application)
      if (handlers?.isRunning !== true || handlers.draining || handlers.messagesAreFull)
        sendWake(channel(), message)
      if (handlers?.isRunning)
        durable.outbox?.wake({ ...message, route: String(route), priority: priority | 0 })
    } else if (message.kind === 'want') this.#want(checked(message), context)
    else if (message.kind === 'grant') durable.sender?.granted(from, checked(message))
    else if (message.kind === 'report') durable.outbox?.recorder.report(message.id, from, message)
    else if (message.kind === 'release') this.keys.release(message, from)
    else if (message.kind === 'event') this.#dependencies.events.receive(message, from)
    else throw unsupported('unknown job control message')
    return undefined
  }

  readonly onRequest = (payload: unknown, context: MessageContext): unknown => {
    const request = payload as Request
    const from = context.from as NodeId
    if (request.kind === 'locate') return this.#locate(request, from)
    if (request.kind === 'running-keys') return this.keys.running.answer(request, from)
    if (request.kind === 'reserve') return this.keys.reserve(request, from)
    const caller = { from, identity: context.identity }
    if (request.kind === 'watch') return this.#dependencies.events.watch(request, caller)
    switch (request.kind) {
      case 'pauses':
        return this.#obeyPauses(request.sharedId, context).catch(keepCode)
      case 'query':
      case 'manage':
      case 'refresh':
      case 'select':
      case 'claims':
      case 'stop':
      case 'result':
        return this.#answer(request, caller).catch(keepCode)
    }
    if (request.kind === 'handles') return this.#handles(request)
    if (request.kind === 'rate-limited') return this.#isRateLimited(request)
    // Only workers share the cluster-wide limits of an application.
    const { servers } = this.#dependencies.environment.directory
    const denial = servers?.denial(request.application, from)
    if (denial) keepCode(denial)
    const { slots, ledger } = this.#worker(request.application)
    if (request.kind === 'permits') return ledger.request(from, request).catch(keepCode)
    if (request.kind !== 'census') throw unsupported('unknown job control request')
    slots.permits?.askAgain()
    return ledger.answerCensus(from, slots.permits?.usage)
  }

  sessionLost(peer: NodeId): void {
    for (const { slots } of this.#workers.values()) slots.sessionLost(peer)
    this.#dependencies.durable.sender?.sessionLost(peer)
    this.keys.sessionLost(peer)
  }

  countTables(tables: TableSizes): void {
    for (const { slots } of this.#workers.values()) slots.permits?.countTables(tables)
    this.keys.countTables(tables)
  }

  close(): void {
    for (const { slots } of this.#workers.values()) slots.close()
  }

  #handles({ application, method, listsAll }: HandlesRequest): boolean | [string, boolean][] {
    const handlers = this.#dependencies.handlersOf(application)
    if (!listsAll) return Boolean(handlers?.messageHandler(method))
    return [...(handlers?.methods ?? [])]
      .filter(([, { kind }]) => kind === 'message')
      .map(([name, handler]) => [name, 'isJob' in handler])
  }

  /** A node without rights must not hold slots. Rejected here, it pushes its jobs, which are then denied. */
  #want(want: Want, context: Caller): void {
    const { environment, running, handlersOf, self } = this.#dependencies
    const { access } = environment
    if (running.isClosing) return
    const { application } = want
    const caller = { application, from: context.from as NodeId, identity: context.identity }
    const isAllowed = (method: string | null): boolean =>
      (['send', 'broadcast'] as const).some(
        (verb) => access?.judge({ ...caller, method, verb }).refusal === null,
      )
    const isChecked = access?.isDryRun === false && caller.from !== self
    if (isChecked && handlersOf(application)?.messageMethods.some(isAllowed) !== true) {
      throw unsupported(`${caller.from} may not send to ${application}`)
    }
    this.#worker(application).slots.want(caller.from, want)
  }

  #isRateLimited({ application }: RateLimitedRequest): boolean {
    // Without a free slot, the jobs would wait at any rate.
    if (this.#dependencies.handlersOf(application)?.messagesAreFull) return false
    return this.#workers.get(application)?.slots.permits?.isRateLimited === true
  }

  #locate({ jobs }: LocateRequest, from: NodeId): LocateReply {
    const { running, durable } = this.#dependencies
    for (const [id, attempt, hasCrashed] of jobs)
      if (hasCrashed) running.giveUpBefore(id, attempt, from)
    const held = durable.outbox?.runningIds()
    return {
      found: jobs
        .filter(([id, attempt, hasCrashed]) => running.has(id, attempt, hasCrashed))
        .map(([id]) => id),
      held: jobs.map(([id]) => id).filter((id) => held?.has(id)),
    }
  }

  /** Answers the requests whose errors keep their codes. */
  async #answer(
    request: JobQuery | JobRequest | Exclude<ControlRequest, { kind: 'pauses' }> | ResultRequest,
    caller: AccessContext['caller'],
  ): Promise<unknown> {
    const { queries, events, running } = this.#dependencies
    if (request.kind === 'claims') return await this.#settleClaims(request, caller)
    if (request.kind === 'result') return events.resultOf(request, caller)
    if (request.kind !== 'stop') return await queries.answer(request, caller)
    authorizeJob(request, queries.accessOf(caller))
    authorizeChange(`stop ${request.messageId}`, queries.accessOf(caller))
    return running.stop(request)
  }

  /** A job that has a slot may still be waiting for its turn, and must not start after the confirmation. */
  async #obeyPauses(sharedId: string | null, { signal }: MessageContext): Promise<boolean> {
    const { durable, running, scheduler } = this.#dependencies
    const isObeyed = await durable.readPauses(sharedId)
    const isWaiting = (id: string): boolean => running.holderOf(id) === undefined
    while (!signal.aborted && durable.outbox?.pausedIds().some(isWaiting))
      await sleep(scheduler, startCheckMs)
    return isObeyed
  }

  /** This is a step of cancelling jobs, and needs the same rights. The store's nodes ask for callers that they have checked. */
  async #settleClaims(
    { application, method }: ControlRequest & { kind: 'claims' },
    caller: AccessContext['caller'],
  ): Promise<void> {
    const { queries, durable, handlersOf, self } = this.#dependencies
    if (caller.from !== self && !queries.peers().includes(caller.from)) {
      const access = queries.accessOf(caller)
      // A request for a whole application names no method.
      const allowed = handlersOf(application)?.messageMethods.find(
        (one) => denialOf({ application, method: one }, access) === null,
      )
      authorizeJob({ application, method: method ?? allowed ?? null }, access)
      authorizeChange(`cancelAll ${application}`, access)
    }
    await durable.outbox?.settleClaims(application)
  }

  /** @throws `NO_HANDLER` if this node does not run the application */
  #worker(application: ApplicationId): Worker {
    let worker = this.#workers.get(application)
    if (worker === undefined) {
      const handlers = this.#dependencies.handlersOf(application)
      if (handlers?.isRunning !== true) throw unsupported('this node does not run the application')
      const { lastResort } = this.#dependencies.running
      const slots = new WorkerSlots(handlers, {
        ...this.#dependencies,
        crashes: this.crashes,
        lastResort,
        heap: this.#dependencies.running.heap,
        poolWaitMs: () => this.#dependencies.durable.store?.queues?.poolWaitMs ?? 0,
      })
      handlers.slots = slots
      worker = { slots, ledger: new PermitLedger(application, this.#dependencies) }
      this.#workers.set(application, worker)
    }
    return worker
  }
}

function checked<Message extends Pick<Want, 'isolation' | 'count'>>(message: Message): Message {
  const { isolation, count } = message
  if (
    [isolation, count].every((one) => Number.isSafeInteger(one) && one >= 0) &&
    isolation <= isolationMax
  )
    return message
  throw new ReadyFailure(refusal('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed job control message'))
}

/** The remote code tells this rejection from that of a release without control messages. */
function unsupported(reason: string): ReadyFailure {
  return new ReadyFailure({
    ...refusal('ERR_NODOSUM_NO_HANDLER', reason),
    remoteCode: delivererDeniedCode,
  })
}

/** Passes an error's code on to the caller, which would otherwise get `REMOTE_ERROR`. */
function keepCode(error: unknown): never {
  throw isNodosumError(error) ? new ReadyFailure(refusal(error.code, error.message)) : error
}
