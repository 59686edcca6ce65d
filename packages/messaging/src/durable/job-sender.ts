import type { Located, Route, Slot, Workers } from '@nodosum/jobs/internal'
import {
  type Attempt,
  affordsCrash,
  afterRejection,
  attemptsLeft,
  crashLevelOf,
  delivererDeniedCode,
  isolationMax,
  type JobChannel,
  JobLocator,
  type JobMessage,
  MissingMethods,
  membersOf,
  type Pauses,
  parseRoute,
  processHash,
  QueueWorkers,
  type QueueWorkersDependencies,
  storeMembers,
  untriedNodes,
  WorkerCredits,
  type WorkerSlot,
} from '@nodosum/jobs/internal'
import {
  type ApplicationId,
  type FailedDelivery,
  isNodosumError,
  type MessageStore,
  type NodeId,
  notNeeded,
  type QueueName,
  type StoredMessage,
  type TableSizes,
} from '@nodosum/kernel'
import { isPinnedId, type StoredCall } from '../base/stored-call.ts'
import { isRule } from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import { stateChannelOf } from '../routing/state-channel.ts'
import type { JobLane } from './job-envelope.ts'
import { methodHash, orderingKeyOf, routeOf } from './job-route.ts'

/** A worker returns a job that it has not started within this time, if another worker could take it. */
const takeBackMs = 1_000
const startWithinMsMax = 86_400_000

const resultTimeoutMs = 10_000

const anonymous = { from: '', identity: null }

export interface JobSenderDependencies
  extends Pick<Environment, 'self' | 'directory' | 'scheduler' | 'random' | 'options'>,
    Pick<QueueWorkersDependencies, 'lastResort'> {
  readonly outdatedOwners?: ReadonlySet<NodeId>
  channel(): JobChannel
  isControl(application: string): boolean
  hasFreeSlot(application: string): boolean
}

/** Connects an outbox to the workers of the cluster. */
export class JobSender implements Workers<StoredCall> {
  readonly pauses: Pauses
  readonly #store: MessageStore
  readonly #dependencies: JobSenderDependencies &
    QueueWorkersDependencies & { readonly outdated: Set<NodeId> }
  readonly #locator: JobLocator
  /** By application, worker and isolation. An idle entry removes itself. */
  readonly #credits = new Map<string, WorkerCredits>()
  /** An entry ends with the worker's session, because it may come back as another release. */
  readonly #outdated = new Set<NodeId>()
  #isClosed = false

  constructor(store: MessageStore, dependencies: JobSenderDependencies, pauses: Pauses) {
    const { directory } = dependencies
    const storeId = directory.members === undefined ? null : (store.queues?.sharedId ?? null)
    this.#store = store
    this.pauses = pauses
    this.#dependencies = {
      ...dependencies,
      pauses,
      outdated: this.#outdated,
      isUpgraded: (worker) => store.records !== undefined && !this.#outdated.has(worker),
      missing: new MissingMethods(dependencies.scheduler),
      storePeers: () => storeMembers(directory, storeId),
      credits: (...target) => this.credits(...target),
    }
    this.#locator = new JobLocator(this.#dependencies)
  }

  routeOf(...[job, call, crashes]: Parameters<Workers<StoredCall>['routeOf']>): string {
    const { directory, isControl } = this.#dependencies
    const isolation = Math.min(isolationMax, crashes)
    const isShared = this.#store.leaseMs !== null
    const terms = {
      isolation,
      isShared,
      isControl: isControl(job.application),
      isSetAside: this.isSetAside(job.application, call),
    }
    const route = routeOf(job, call, terms, directory)
    // Earlier releases move a keyed job to its owner. Moving it back could go on forever.
    if (route === job.route) return route
    const freed = this.#withoutOwner(job.application, call)
    return freed === call ? route : routeOf(job, freed, terms, directory)
  }

  /** Any worker of this store may run a job with an idempotency key, because it reserves the key at its owner. */
  #withoutOwner(application: string, call: StoredCall): StoredCall {
    const { to, isOwnerImplied, idempotencyKey = '', orderingKey } = call
    if (!isOwnerImplied || !isRule(to) || orderingKey !== orderingKeyOf(idempotencyKey)) return call
    const { directory, storePeers, outdatedOwners } = this.#dependencies
    // The handler may use the state of its key.
    if (directory.candidates(stateChannelOf(application)).length > 0) return call
    const peers = storePeers()
    const workers = directory.candidates(application as ApplicationId)
    return workers.every((node) => peers.includes(node) && !outdatedOwners?.has(node))
      ? { ...call, to: { ...to, kind: 'any' } }
      : call
  }

  afterRejection(
    { id, application, attempts, failures }: StoredMessage,
    call: StoredCall,
    failure: FailedDelivery,
    worker: string,
  ): ReturnType<typeof afterRejection> {
    const { directory, isUpgraded } = this.#dependencies
    return afterRejection(failures, failure, processHash(worker as NodeId, directory), (except) => {
      const route = this.routeOf({ id, application, attempts: attempts - 1, except }, call, 0)
      return untriedNodes(parseRoute(route), application, directory, isUpgraded).length > 0
    })
  }

  isDormant(route: string): boolean {
    const { directory } = this.#dependencies
    const { node, disposable } = parseRoute(route)
    if (!disposable || node === undefined || directory.isPresent(node)) return false
    // A client marks every copy, because it does not know which members have disks.
    return directory.isDisposable?.(node) === true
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
      const result = await channel().request(
        worker,
        { kind: 'result', id },
        { timeoutMs: resultTimeoutMs },
      )
      if (typeof result !== 'string') throw notNeeded
      return result
    }
    return Promise.any(membersOf(directory, application).map(ask)).catch(() => undefined)
  }

  open(queue: QueueName, onSlots: () => void): Route {
    return new QueueWorkers(queue, onSlots, this.#dependencies)
  }

  locate(message: Attempt): Promise<Located> {
    return this.#locator.locate(message)
  }

  /** Makes one attempt. Resolves when the handler has finished. */
  deliver(lane: JobLane, message: StoredMessage, call: StoredCall, given?: Slot): Promise<unknown> {
    if (this.#store.queues === undefined || lane.policy.isControl)
      return lane.deliver(message, call)
    const { scheduler, self } = this.#dependencies
    const slot = given as WorkerSlot | undefined
    const isOwn =
      this.#store.leaseMs === null || call.sender?.from === self || isPinnedId(message.id)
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
      features: call.features && {
        isKept: call.features.keepMs > 0,
        id: call.features.schedule?.id ?? call.features.id ?? '',
        plannedMs: call.features.schedule?.plannedMs ?? 0,
      },
    }
    const delivery = lane.deliver(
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
    { application, isolation, count, isUpgraded }: JobMessage & { kind: 'grant' },
  ): void {
    this.#locator.heardFrom(node)
    if (isUpgraded) this.#outdated.delete(node)
    else this.#outdated.add(node)
    this.#credits.get(`${application} ${node} ${isolation}`)?.granted(count)
  }

  sessionLost(peer: NodeId): void {
    this.#dependencies.missing.forget(peer)
    this.#outdated.delete(peer)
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
