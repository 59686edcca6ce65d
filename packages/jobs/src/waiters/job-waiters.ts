import { type AbortSignal, isNodosumError, NodosumError, type Scheduler } from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { JobEvent } from '../ports.ts'
import type { EncodedStatus, Progress } from '../records/job-status.ts'
import { HandlerWaits } from './handler-waits.ts'
import { pollIntervalMs, WaiterPoll } from './waiter-poll.ts'

const waitersMax = 65_536
/** Lookups in progress, for each node that is asked. A waiter that is queued behind them takes no further memory. */
const lookupsMax = 128
/** The oldest waiters get events for as long as they wait, and the others only at first. */
const renewedWatchesMax = 2_048
/** Each waiter decodes its own copy of a result. Beyond this, the waiters of one event read the store instead. */
const eventBytesMax = 1_048_576
/** How long a job that was seen may be missing: while it is cancelled, or while the node with its file restarts. */
const missingMaxMs = { shared: 2_000, local: 60_000 }

/** A job as one store has it. */
export interface FoundJob extends EncodedStatus {
  readonly isShared: boolean
  /** The place of an unfinished or dead job in its store. Only a lookup with `fromPosition` gets it. */
  readonly position?: number | undefined
}

/** What a waiter retains of its job. */
export type AwaitedJob = Pick<
  FoundJob,
  'messageId' | 'application' | 'node' | 'isShared' | 'state' | 'position'
>

export interface Wait {
  readonly application: string
  readonly method: string
  /** Builds an error text from the job's name and what is said of it. */
  readonly describe: (predicate: string) => string
  readonly signal: AbortSignal | undefined
  /** Whether the job may be in the store of a node that is down. */
  mayBeHidden(): boolean
  /** @param last what the previous lookup has found */
  lookUp(last: AwaitedJob | null): Promise<FoundJob | null>
  /** @param fail ends the wait with an error */
  onProgress(progress: string, fail: (error: unknown) => void): void
  readonly hasListener: boolean
}

interface Waiter {
  readonly wait: Wait
  readonly resolve: (status: EncodedStatus) => void
  readonly reject: (error: unknown) => void
  readonly handler: HandlerWaits | null
  found: AwaitedJob | null
  progressOrder: number
  missingSinceMs: number | null
  /** A lookup is `outdated` if its job has ended since it started. */
  lookup: 'none' | 'queued' | 'running' | 'outdated'
}

export interface JobWaitersDependencies {
  readonly scheduler: Scheduler
  /** The `node` of the jobs that are found in this process's own store. */
  readonly self: string
  /** See `SharedJobs.ended`. Resolves with undefined if the store lacks it. */
  ended(ids: readonly string[]): Promise<readonly string[] | undefined>
  /** Asks the nodes that may claim the job for its events. Absent without a mesh. */
  readonly watch?: ((job: AwaitedJob, isFirst: boolean) => void) | undefined
}

/** The calls on this node that await the end of a job. The store decides; events only make them faster. */
export class JobWaiters {
  readonly #dependencies: JobWaitersDependencies
  readonly #all = new Set<Waiter>()
  readonly #byMessageId = new Map<string, Set<Waiter>>()
  /** A signal gets one listener, because adding one takes longer with each that it has. */
  readonly #bySignal = new Map<AbortSignal, { waiters: Set<Waiter>; abort(): void }>()
  /** By the node that is asked, so that a frozen one delays only its own jobs. */
  readonly #lookups = new Map<string, { queue: Set<Waiter>; running: number }>()
  readonly #poll: WaiterPoll<Waiter>
  #closeError: Error | null = null

  constructor(dependencies: JobWaitersDependencies) {
    const { scheduler, self, ended, watch } = dependencies
    this.#dependencies = dependencies
    this.#poll = new WaiterPoll<Waiter>({
      scheduler,
      ended,
      hasEvents: watch !== undefined,
      idOf: ({ found }) => (found?.isShared && found.node === self ? found.messageId : null),
      isFollowing: ({ wait, handler, missingSinceMs }) =>
        wait.hasListener || handler !== null || missingSinceMs !== null,
      lookUp: (waiter) => this.#queue(waiter),
      onPoll: () => {
        for (const { found } of [...this.#all].slice(0, renewedWatchesMax))
          if (found !== null) watch?.(found, false)
      },
    })
  }

  /** Resolves when the job is completed, cancelled or dead. */
  wait(wait: Wait): Promise<EncodedStatus> {
    return new Promise((resolve, reject) => {
      if (this.#closeError !== null) throw this.#closeError
      if (this.#all.size === waitersMax) {
        const message = `${waitersMax} calls are awaiting jobs, which is the limit`
        throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
      }
      if (wait.signal?.aborted) throw abortError(wait)
      const handler = HandlerWaits.ofCaller()
      const waiter: Waiter = {
        wait,
        resolve,
        reject,
        handler,
        found: null,
        progressOrder: 0,
        missingSinceMs: null,
        lookup: 'none',
      }
      if (wait.signal) this.#waitersOf(wait.signal).add(waiter)
      this.#all.add(waiter)
      handler?.add(waiter)
      this.#poll.add(waiter)
      this.#queue(waiter)
    })
  }

  /** An event with neither progress nor outcome causes a lookup. */
  receive({ id, progress, outcome }: Omit<JobEvent, 'application' | 'method'>): void {
    let bytes = 0
    for (const waiter of this.#byMessageId.get(id) ?? []) {
      this.#progressed(waiter, progress ?? outcome ?? {})
      bytes += outcome?.result?.length ?? 0
      if (outcome !== undefined && bytes <= eventBytesMax) this.#finish(waiter, outcome)
      else if (progress !== undefined) continue
      else if (waiter.lookup === 'running') waiter.lookup = 'outdated'
      else this.#queue(waiter)
    }
  }

  /** Returns the awaited job with this message id, as it was last found. */
  awaited(id: string): AwaitedJob | null {
    const [waiter] = this.#byMessageId.get(id) ?? []
    return waiter?.found ?? null
  }

  /** Whether the application of some awaited job passes the test. */
  awaitsAny(test: (application: string) => boolean): boolean {
    for (const { found } of this.#all) if (found !== null && test(found.application)) return true
    return false
  }

  close(error: Error): void {
    this.#closeError = error
    for (const waiter of this.#all) this.#fail(waiter, error)
  }

  #queue(waiter: Waiter): void {
    if (waiter.lookup !== 'none' || !this.#all.has(waiter)) return
    const node = waiter.found?.node ?? ''
    const lookups = this.#lookups.getOrInsertComputed(node, () => ({
      queue: new Set(),
      running: 0,
    }))
    lookups.queue.add(waiter)
    waiter.lookup = 'queued'
    if (lookups.running === lookupsMax) return
    lookups.running += 1
    // The loop serves other waiters too, so it must not run in this caller's async context.
    void inRootContext(async () => {
      for (const next of lookups.queue) {
        lookups.queue.delete(next)
        await this.#lookUp(next).catch((error: unknown) => this.#fail(next, error))
      }
      if (--lookups.running === 0) this.#lookups.delete(node)
    })
  }

  async #lookUp(waiter: Waiter): Promise<void> {
    const last = waiter.found
    waiter.lookup = 'running'
    const found = await waiter.wait
      .lookUp(last)
      .catch((error: unknown) => ignoreOutage(error, last !== null))
    if (!this.#all.has(waiter)) return
    if (found === null) this.#missed(waiter)
    else waiter.missingSinceMs = null
    if (found) {
      const { messageId, application, node, isShared, state, position } = found
      this.#bind(waiter, { messageId, application, node, isShared, state, position })
      this.#progressed(waiter, found)
      if (found.finishedMs !== null) return this.#finish(waiter, found)
      if (this.#all.has(waiter)) waiter.handler?.found(waiter)
      if (messageId !== last?.messageId || node !== last.node)
        this.#dependencies.watch?.(found, messageId !== last?.messageId)
    }
    const isOutdated = waiter.lookup !== 'running'
    waiter.lookup = 'none'
    if (isOutdated) this.#queue(waiter)
  }

  /** @throws `JOB_NOT_FOUND` if the job has been missing for too long */
  #missed(waiter: Waiter): void {
    const nowMs = this.#dependencies.scheduler.nowMs()
    // The previous poll has still seen a job that was found.
    waiter.missingSinceMs ??= nowMs - (waiter.found === null ? 0 : pollIntervalMs)
    if (nowMs - waiter.missingSinceMs < patienceMs(waiter)) return
    const message = `${waiter.wait.describe('is unknown')}: its transaction has not committed, it is no longer kept, or no live node has its store`
    throw new NodosumError('ERR_NODOSUM_JOB_NOT_FOUND', message)
  }

  #progressed(waiter: Waiter, { progress, progressOrder = 0 }: Progress): void {
    if (progress === undefined || progressOrder <= waiter.progressOrder) return
    waiter.progressOrder = progressOrder
    waiter.wait.onProgress(progress, (error) => this.#fail(waiter, error))
  }

  #waitersOf(signal: AbortSignal): Set<Waiter> {
    const known = this.#bySignal.get(signal)
    if (known !== undefined) return known.waiters
    const waiters = new Set<Waiter>()
    const abort = (): void => {
      for (const waiter of waiters) this.#fail(waiter, abortError(waiter.wait))
    }
    signal.addEventListener('abort', abort)
    this.#bySignal.set(signal, { waiters, abort })
    return waiters
  }

  #finish(waiter: Waiter, status: EncodedStatus): void {
    this.#remove(waiter, true)
    waiter.resolve(status)
  }

  #fail(waiter: Waiter, error: unknown): void {
    this.#remove(waiter, false)
    waiter.reject(error)
  }

  #remove(waiter: Waiter, hasFinished: boolean): void {
    if (!this.#all.delete(waiter)) return
    this.#lookups.get(waiter.found?.node ?? '')?.queue.delete(waiter)
    this.#bind(waiter, null)
    this.#poll.delete(waiter)
    waiter.handler?.delete(waiter, hasFinished)
    const { signal } = waiter.wait
    const group = signal && this.#bySignal.get(signal)
    if (!signal || !group?.waiters.delete(waiter) || group.waiters.size > 0) return
    signal.removeEventListener('abort', group.abort)
    this.#bySignal.delete(signal)
  }

  #bind(waiter: Waiter, found: AwaitedJob | null): void {
    const before = waiter.found?.messageId ?? ''
    waiter.found = found
    if (found?.messageId === before) return
    const others = this.#byMessageId.get(before)
    if (others?.delete(waiter) && others.size === 0) this.#byMessageId.delete(before)
    if (found !== null)
      this.#byMessageId.getOrInsertComputed(found.messageId, () => new Set()).add(waiter)
  }
}

function abortError(wait: Wait): NodosumError {
  const message = `the wait for ${wait.describe('was aborted')}; the job itself continues`
  return new NodosumError('ERR_NODOSUM_CANCELLED', message, { cause: wait.signal?.reason })
}

function patienceMs({ found, wait }: Waiter): number {
  if (found !== null) return found.isShared ? missingMaxMs.shared : missingMaxMs.local
  return wait.mayBeHidden() ? missingMaxMs.local : 0
}

/** Once a job has been found, its store can be away for a while. */
const outageCodes = /_(STORE_FAILED|PEER_UNKNOWN|SHUT_DOWN)$/

function ignoreOutage(error: unknown, wasFound: boolean): undefined {
  if (!isNodosumError(error) || error.code === 'ERR_NODOSUM_PAYLOAD_KEY_MISSING') throw error
  const isLasting = error.class === 'permanent' || error.class === 'security'
  if (isLasting && !(wasFound && outageCodes.test(error.code))) throw error
}
