import {
  type ApplicationId,
  type FailedDelivery,
  isNodosumError,
  type MessageStore,
  type NodeId,
  type QueueName,
  type StoredMessage,
} from '@nodosum/kernel'
import { notNeeded, type TableSizes } from '@nodosum/kernel/internal'
import { delivererDeniedCode, isPinnedId, membersOf } from '@nodosum/messaging/internal'
import type { Pauses } from '../engine/pauses.ts'
import { affordsCrash, afterRejection, attemptsLeft, crashLevelOf } from '../engine/retry-policy.ts'
import type { Located, Route, Slot, Workers } from '../engine/workers.ts'
import { eventOf } from '../records/families.ts'
import { orderingKeyOf } from '../records/job-ids.ts'
import { lostResult, sizeProblemOf } from '../records/job-results.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { isolationMax, type JobMessage, storeMembers } from '../workers/job-channel.ts'
import { JobLocator, type SoughtJob } from '../workers/job-locator.ts'
import type { LeavingWorkers } from '../workers/leaving-workers.ts'
import { MissingMethods } from '../workers/missing-methods.ts'
import { QueueWorkers, type QueueWorkersDependencies } from '../workers/queue-workers.ts'
import { WorkerCredits, type WorkerSlot } from '../workers/worker-credits.ts'
import { methodHash, parseRoute, processHash, untriedNodes } from '../workers/worker-route.ts'
import { routeOf, withoutOwner } from './job-route.ts'
import type { JobHost } from './ports.ts'
import { deliverJob } from './send-job.ts'

/** A worker returns a job that it has not started within this time, if another worker could take it. */
const takeBackMs = 1_000
const startWithinMsMax = 86_400_000

const resultTimeoutMs = 10_000

const anonymous = { from: '', identity: null }

export interface JobSenderDependencies extends JobHost {
  readonly lastResort: (application?: string) => boolean
  readonly leaving: LeavingWorkers
  hasFreeSlot(application: string): boolean
}

/** Connects an outbox to the workers of the cluster. */
export class JobSender implements Workers<StoredCall> {
  readonly pauses: Pauses
  readonly #store: MessageStore
  readonly #dependencies: JobSenderDependencies & QueueWorkersDependencies
  readonly #locator: JobLocator
  /** By application, worker and isolation. An idle entry removes itself. */
  readonly #credits = new Map<string, WorkerCredits>()
  #isClosed = false

  constructor(store: MessageStore, dependencies: JobSenderDependencies, pauses: Pauses) {
    const { directory } = dependencies
    const storeId = directory.members === undefined ? null : (store.shared?.id ?? null)
    this.#store = store
    this.pauses = pauses
    this.#dependencies = {
      ...dependencies,
      pauses,
      missing: new MissingMethods(dependencies.scheduler),
      storePeers: () => storeMembers(directory, storeId),
      credits: (...target) => this.credits(...target),
    }
    this.#locator = new JobLocator(this.#dependencies)
  }

  routeOf(...[job, call, crashes]: Parameters<Workers<StoredCall>['routeOf']>): string {
    const { directory, isControl } = this.#dependencies
    const isolation = Math.min(isolationMax, crashes)
    const isShared = this.#store.shared !== null
    const terms = {
      isolation,
      isShared,
      isControl: isControl(job.application),
      isSetAside: this.isSetAside(job.application, call),
    }
    const route = routeOf(job, call, terms, directory)
    // A node that sees other workers moves a keyed job to its owner. Moving it back could go on forever.
    if (route === job.route) return route
    const freed = this.#withoutOwner(job.application, call)
    return freed === call ? route : routeOf(job, freed, terms, directory)
  }

  /** Any worker of this store may run a job with an idempotency key, because it reserves the key at its owner. */
  #withoutOwner(application: string, call: StoredCall): StoredCall {
    const { isOwnerImplied, idempotencyKey = '', orderingKey } = call
    if (!isOwnerImplied || orderingKey !== orderingKeyOf(idempotencyKey)) return call
    const { directory, storePeers } = this.#dependencies
    const peers = storePeers()
    const workers = directory.candidates(application as ApplicationId)
    return workers.every((node) => peers.includes(node))
      ? withoutOwner(application, call, directory)
      : call
  }

  afterRejection(
    { id, application, attempts, failures }: StoredMessage,
    call: StoredCall,
    failure: FailedDelivery,
    worker: string,
  ): ReturnType<typeof afterRejection> {
    const { directory } = this.#dependencies
    return afterRejection(failures, failure, processHash(worker as NodeId, directory), (except) => {
      const route = this.routeOf({ id, application, attempts: attempts - 1, except }, call, 0)
      return untriedNodes(parseRoute(route), application, directory).length > 0
    })
  }

  isDormant(route: string): boolean {
    const { directory } = this.#dependencies
    const { node, disposable } = parseRoute(route)
    if (!disposable || node === undefined || directory.isPresent(node)) return false
    // A client marks every copy, because it does not know which members have disks.
    return directory.isDisposable?.(node) === true
  }

  goneNodeOf(route: string): string | undefined {
    const { node, chosen } = parseRoute(route)
    const isGone = node !== undefined && !chosen && !this.#dependencies.directory.isPresent(node)
    return isGone ? node : undefined
  }

  isSetAside(application: string, { method }: StoredCall): boolean {
    const { missing } = this.#dependencies
    if (missing.isEmpty && this.pauses.isEmpty) return false
    const hash = methodHash(method)
    return missing.has(application, hash) || this.pauses.hasMethod(application, hash)
  }

  isPaused(application: string, { method }: StoredCall): boolean {
    return !this.pauses.isEmpty && this.pauses.stops(application, methodHash(method))
  }

  fetchResult({ id, application }: StoredMessage): Promise<string | undefined> {
    const { channel, directory } = this.#dependencies
    const ask = async (worker: NodeId): Promise<string> => {
      const result = await channel.request(
        worker,
        { kind: 'result', id },
        { timeoutMs: resultTimeoutMs },
      )
      if (typeof result !== 'string') throw notNeeded
      return result
    }
    return Promise.any(membersOf(directory, application).map(ask)).catch(
      ({ errors }: AggregateError) => {
        const problem = errors.map(sizeProblemOf).find((one) => one !== null)
        return problem && lostResult(problem)
      },
    )
  }

  open(queue: QueueName, onSlots: () => void): Route {
    return new QueueWorkers(queue, onSlots, this.#dependencies)
  }

  locate(message: SoughtJob): Promise<Located> {
    return this.#locator.locate(message)
  }

  /** Makes one attempt. Resolves when the handler has finished. */
  deliver(message: StoredMessage, call: StoredCall, given?: Slot): Promise<unknown> {
    const { scheduler, self, isControl, subscriberLists } = this.#dependencies
    if (call.subscribers && call.sender)
      subscriberLists?.sawJob(call.subscribers, call.sender.from, message.acceptedMs)
    const application = this.#dependencies.application(message.application)
    const lane =
      call.lane === application.name
        ? application
        : application.lane(call.lane, { class: call.class })
    if (isControl(message.application)) return deliverJob(lane, message, call)
    const slot = given as WorkerSlot | undefined
    const isOwn =
      this.#store.shared === null || call.sender?.from === self || isPinnedId(message.id)
    const leftMs = Math.max(0, Math.ceil(message.expiresMs - scheduler.wallMs()))
    const nowMs = scheduler.nowMs()
    const terms = {
      hasSlot: slot?.credits.isUnmetered === false,
      isolation: slot?.credits.isolation ?? 0,
      sentMs: Math.floor(nowMs),
      startWithinMs: Math.min(leftMs, slot?.hasAlternative ? takeBackMs : startWithinMsMax),
      timeoutMs: Math.ceil(call.handlerTimeoutMs ?? 0),
      sender: isOwn ? null : (call.sender ?? anonymous),
      isKeyImplied: call.isOwnerImplied,
      isLast: attemptsLeft(message.failures, message.attempts - 1, call) <= 1,
      isFragile:
        call.crashesMax === undefined
          ? undefined
          : !affordsCrash(message.failures, message.attempts - 1, call),
      crashes: crashLevelOf(message.failures, message.attempts - 1) || undefined,
      event: eventOf(call),
      features: call.features && {
        isKept: call.features.keepMs > 0,
        id: call.features.schedule?.id ?? call.features.id ?? '',
        plannedMs: call.features.schedule?.plannedMs ?? 0,
      },
    }
    const delivery = deliverJob(
      lane,
      message,
      this.#withoutOwner(message.application, call),
      terms,
      slot?.credits.node,
    )
    if (slot === undefined) return delivery
    slot.jobId = message.id
    slot.credits.sent(nowMs)
    delivery.catch((error: unknown) => {
      if (!isNodosumError(error) || error.details.node === undefined) slot.credits.undelivered()
      else if (
        error.code === 'ERR_NODOSUM_NO_HANDLER' &&
        error.details.remoteCode !== delivererDeniedCode
      )
        this.#dependencies.missing.add(
          message.application,
          methodHash(call.method),
          slot.credits.node,
        )
    })
    return delivery
  }

  credits(application: ApplicationId, node: NodeId, isolation: number): WorkerCredits {
    const key = `${application} ${node} ${isolation}`
    let credits = this.#credits.get(key)
    if (credits === undefined) {
      credits = new WorkerCredits({ application, node, isolation }, this.#dependencies, () => {
        this.#credits.get(key)?.close()
        this.#credits.delete(key)
      })
      if (this.#isClosed) credits.close()
      else this.#credits.set(key, credits)
    }
    return credits
  }

  granted(
    node: NodeId,
    { application, isolation, count, isLeaving, priorityMin }: JobMessage & { kind: 'grant' },
  ): void {
    this.#locator.heardFrom(node)
    if (isLeaving) this.#dependencies.leaving.add(node)
    this.#credits
      .get(`${application} ${node} ${isolation}`)
      ?.granted(count, Number.isInteger(priorityMin) ? priorityMin : undefined)
  }

  sessionLost(peer: NodeId): void {
    this.#dependencies.missing.forget(peer)
    for (const credits of this.#credits.values()) if (credits.node === peer) credits.sessionLost()
  }

  countTables(tables: TableSizes): void {
    this.#locator.countTables(tables)
    this.#dependencies.missing.countTables(tables)
  }

  close(): void {
    this.#isClosed = true
    for (const credits of this.#credits.values()) credits.close()
  }
}
