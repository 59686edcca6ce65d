import { type ApplicationId, isNodosumError, type NodeId } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { refusalError, unservedError } from '../attempts/job-frames.ts'
import type {
  KeyReservations,
  ReserveRequest,
  RunningKeysRequest,
} from '../attempts/key-reservations.ts'
import type { RunningJobs } from '../attempts/running-jobs.ts'
import type { HandlesRequest } from '../attempts/unusable-jobs.ts'
import type { WorkerDrain } from '../attempts/worker-drain.ts'
import { authorizeChange, authorizeJob, type Caller, denialOf } from '../queries/job-access.ts'
import { isVerb, type QueryFrame } from '../queries/query-table.ts'
import type { ControlRequest } from '../queries/queue-control.ts'
import type { ResultRequest } from '../waiters/job-reporter.ts'
import type { WatchRequest } from '../waiters/job-watchers.ts'
import { isolationMax, type JobMessage, sendWake, type Want } from '../workers/job-channel.ts'
import type { LocateReply, LocateRequest } from '../workers/job-locator.ts'
import type { WorkerReport } from '../workers/leaving-workers.ts'
import type { PermitRequest } from '../workers/permit-ledger.ts'
import type { BorrowRequest } from '../workers/slot-loans.ts'
import type { RateLimitedReply, RateLimitedRequest } from '../workers/worker-status.ts'
import type { JobEvents } from './job-events.ts'
import type { NodeStore } from './node-store.ts'
import type { NodeWorkers } from './node-workers.ts'
import type { JobHost } from './ports.ts'
import type { StoreQueries } from './store-queries.ts'

const startCheckMs = 5

/** From the coordinator: asks for a worker's use, voids its grants in flight, and deposes it as a coordinator. */
type CensusRequest = { readonly kind: 'census'; readonly application: ApplicationId }

type Request =
  | QueryFrame
  | ControlRequest
  | ResultRequest
  | ReserveRequest
  | RunningKeysRequest
  | WatchRequest
  | LocateRequest
  | PermitRequest
  | HandlesRequest
  | RateLimitedRequest
  | CensusRequest
  | BorrowRequest
  /** For a dashboard. Like the counts of jobs, the answer is open to all nodes. */
  | { readonly kind: 'limits' }
  /**
   * The job's postponement is stored, so the worker forgets that ending. The next run has the same attempt number,
   * and `locate` would otherwise find the old one.
   */
  | { readonly kind: 'settled'; readonly id: string }

type Sender = { readonly from: string; readonly identity: string | null }

interface JobControlDependencies extends JobHost {
  readonly stored: NodeStore
  readonly workers: NodeWorkers
  readonly running: RunningJobs
  readonly drain: WorkerDrain
  readonly reservations: KeyReservations
  readonly queries: StoreQueries
  readonly events: JobEvents
}

/** Handles the control messages of jobs that other nodes, and this one, send to this node. */
export class JobControl {
  readonly #dependencies: JobControlDependencies

  constructor(dependencies: JobControlDependencies) {
    this.#dependencies = dependencies
  }

  readonly onMessage = (payload: unknown, sender: Sender): Promise<void> | undefined => {
    const { running, stored, workers, reservations, events } = this.#dependencies
    const message = payload as JobMessage
    const from = sender.from as NodeId
    switch (message.kind) {
      case 'attach':
        return running.attach(message.id, from)
      case 'abort':
        return void running.abort(message.id, from, message.isStopped === true)
      case 'permits':
        return void workers.slotsOf(message.application)?.permits?.askAgain()
      case 'wake':
        return void this.#wake(message)
      case 'want':
        return void this.#want(this.#checked(message), { from, identity: sender.identity })
      case 'grant':
        return void stored.sender?.granted(from, this.#checked(message))
      case 'report':
        return void stored.outbox?.recorder.report(message.id, from, message)
      case 'release':
        return void reservations.release(message, from)
      case 'event':
        return void events.receive(message, from)
      default:
        throw unservedError('unknown job control message')
    }
  }

  readonly onRequest = (
    payload: unknown,
    context: Sender & { readonly signal: AbortSignal },
  ): unknown => {
    const { reservations, events, running, workers } = this.#dependencies
    const request = payload as Request
    const from = context.from as NodeId
    const caller = { from, identity: context.identity }
    switch (request.kind) {
      case 'locate':
        return this.#locate(request, from)
      case 'settled':
        return void running.forgetEnding(request.id)
      case 'running-keys':
        return reservations.running.answer(request, from)
      case 'reserve':
        return reservations.reserve(request, from)
      case 'watch':
        return events.watch(request, caller)
      case 'handles':
        return request.withState ? this.#report(request) : this.#handles(request)
      case 'borrow':
        return this.#borrow(request, caller).catch(this.#keepCode)
      case 'limits':
        return workers.limitsReached()
      case 'rate-limited':
        return this.#limitReached(request)
      case 'permits':
      case 'census':
        return this.#shareLimits(request, from)
      case 'pauses':
        return this.#obeyPauses(request.sharedId, context.signal).catch(this.#keepCode)
      case 'claims':
        return this.#settleClaims(request, caller).catch(this.#keepCode)
      case 'stop':
        return this.#stop(request, caller).catch(this.#keepCode)
      case 'result':
        return Promise.try(() => events.resultOf(request, caller)).catch(this.#keepCode)
      case 'manage':
        return this.#answer(request, caller).catch(this.#keepCode)
      default:
        throw unservedError('unknown job control request')
    }
  }

  #wake(message: JobMessage & { readonly kind: 'wake' }): void {
    const { stored, drain, workers, handlersOf, channel } = this.#dependencies
    const { application, route, priority } = this.#checked({ ...message, isolation: 0 })
    const handlers = handlersOf(application)
    const takesJobs = handlers?.isRunning === true && !handlers.draining && !drain.isLeaving
    if (!takesJobs || !workers.hasFreeSlot(application)) sendWake(channel, message)
    if (handlers?.isRunning)
      stored.outbox?.wake({ ...message, route: String(route), priority: priority | 0 })
  }

  async #borrow(request: BorrowRequest, caller: Caller): Promise<void> {
    const { queries, workers, stored, self } = this.#dependencies
    if (!Number.isSafeInteger(request.priority) || !Array.isArray(request.ids))
      throw refusalError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed job control request')
    authorizeJob(request, queries.accessOf(caller))
    // A worker claims from a shared store by itself. If it has none, any node of that store may do so.
    const sender = request.holder ?? (stored.store?.shared ? self : null)
    workers.slotsOf(request.application)?.borrow(sender, request)
  }

  /** Only workers share the cluster-wide limits of an application. */
  #shareLimits(request: PermitRequest | CensusRequest, from: NodeId): unknown {
    const { directory, workers } = this.#dependencies
    const denial = directory.servers?.denial(request.application, from)
    if (denial) this.#keepCode(denial)
    const { slots, ledger } = workers.open(request.application)
    if (request.kind === 'permits') return ledger.request(from, request).catch(this.#keepCode)
    slots.permits?.askAgain()
    return ledger.answerCensus(from, slots.permits?.usage)
  }

  #handles({ application, method, listsAll }: HandlesRequest): boolean | [string, boolean][] {
    const handlers = this.#dependencies.handlersOf(application)
    if (!listsAll) return handlers?.messageMethods.includes(method) === true
    return [...(handlers?.methods ?? [])]
      .filter(([, { kind }]) => kind === 'message')
      .map(([name, handler]) => [name, 'isJob' in handler])
  }

  #report({ application }: HandlesRequest): WorkerReport {
    const { drain, workers, handlersOf, onlyEnqueues } = this.#dependencies
    const handlers = handlersOf(application)
    if (drain.isLeaving) return { state: 'leaving', methods: [] }
    if (handlers?.isRunning !== true || drain.isDraining || drain.isOver || onlyEnqueues?.())
      return { state: 'absent', methods: [] }
    const isFull = !workers.hasFreeSlot(application) || workers.slotsOf(application)?.isHoldingBack
    return { state: isFull ? 'full' : 'free', methods: handlers.messageMethods }
  }

  /** A node without rights must not hold slots. Rejected here, it pushes its jobs, which are then denied. */
  #want(want: Want, caller: Caller): void {
    const { workers, drain, handlersOf, self } = this.#dependencies
    if (drain.isClosing) return
    const [{ application }, access] = [want, this.#dependencies.access()]
    const isAllowed = (method: string | null): boolean =>
      (['send', 'broadcast'] as const).some(
        (verb) => access?.judge({ ...caller, application, method, verb }).refusal === null,
      )
    const isChecked = access?.isDryRun === false && caller.from !== self
    if (isChecked && handlersOf(application)?.messageMethods.some(isAllowed) !== true) {
      throw unservedError(`${caller.from} may not send to ${application}`)
    }
    workers.open(application).slots.want(caller.from, want)
  }

  #limitReached({ application }: RateLimitedRequest): RateLimitedReply {
    const slots = this.#dependencies.workers.slotsOf(application)
    // Without a free slot, the jobs would wait at any rate.
    if (slots?.permits?.isRateLimited && !slots.isFull) return true
    return slots?.isAtDefaultLimit ? 'default-slots' : false
  }

  #locate({ jobs }: LocateRequest, from: NodeId): LocateReply {
    const { running, stored } = this.#dependencies
    for (const [id, attempt, hasCrashed] of jobs)
      if (hasCrashed) running.giveUpBefore(id, attempt, from)
    const held = stored.outbox?.runningIds()
    return {
      found: jobs
        .filter(([id, attempt, hasCrashed]) => running.has(id, attempt, hasCrashed))
        .map(([id]) => id),
      held: jobs.map(([id]) => id).filter((id) => held?.has(id)),
    }
  }

  async #answer(query: QueryFrame, caller: Caller): Promise<unknown> {
    const { queries } = this.#dependencies
    if (!isVerb(query.verb)) throw unservedError('unknown job query')
    return await queries.answer(query, caller)
  }

  async #stop(job: ControlRequest & { kind: 'stop' }, caller: Caller): Promise<boolean> {
    const { queries, running } = this.#dependencies
    authorizeJob(job, queries.accessOf(caller))
    authorizeChange(`stop ${job.messageId}`, queries.accessOf(caller))
    return running.stop({ ...job, id: job.messageId })
  }

  /** A job that has a slot may still be waiting for its turn, and must not start after the confirmation. */
  async #obeyPauses(sharedId: string | null, signal: AbortSignal): Promise<boolean> {
    const { stored, running, scheduler } = this.#dependencies
    const isObeyed = await stored.readPauses(sharedId)
    const isWaiting = (id: string): boolean => !running.isRunning(id)
    while (!signal.aborted && stored.outbox?.pausedIds().some(isWaiting))
      await sleep(scheduler, startCheckMs)
    return isObeyed
  }

  /** This is a step of cancelling jobs, and needs the same rights. The store's nodes ask for callers that they have checked. */
  async #settleClaims(
    { application, method }: ControlRequest & { kind: 'claims' },
    caller: Caller,
  ): Promise<void> {
    const { queries, stored, handlersOf, self } = this.#dependencies
    if (caller.from !== self && !queries.peers().includes(caller.from)) {
      const access = queries.accessOf(caller)
      // A request for a whole application names no method.
      const allowed = handlersOf(application)?.messageMethods.find(
        (one) => denialOf({ application, method: one }, access) === null,
      )
      authorizeJob({ application, method: method ?? allowed ?? null }, access)
      authorizeChange(`cancelAll ${application}`, access)
    }
    await stored.outbox?.settleClaims(application)
  }

  #checked<Message extends Pick<Want, 'isolation' | 'count'>>(message: Message): Message {
    const { isolation, count } = message
    const areCounts = [isolation, count].every((one) => Number.isSafeInteger(one) && one >= 0)
    if (areCounts && isolation <= isolationMax) return message
    throw refusalError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed job control message')
  }

  /** Passes an error's code on to the caller, which would otherwise get `REMOTE_ERROR`. */
  readonly #keepCode = (error: unknown): never => {
    throw isNodosumError(error) ? refusalError(error.code, error.message) : error
  }
}
