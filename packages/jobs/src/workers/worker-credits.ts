import { type ApplicationId, isNodosumError, type NodeId, type TimerHandle } from '@nodosum/kernel'
import { RollingCounts } from '@nodosum/kernel/internal'
import type { Slot } from '../engine/workers.ts'
import { type Host, heartbeatMs, sendSettled, type Want } from './job-channel.ts'

/** A busy sender keeps unused slots this long, which saves its next jobs a round trip and a write. */
const lingerMs = 10
const busyJobs = 32
const busyWindowMs = 100
const settledTimeoutMs = 10_000

/** The jobs in flight to a worker that grants no slots. */
const unmeteredMax = 256

/** A queue that wants slots. */
export interface CreditUser {
  /** @param count 0 if the worker is busy */
  granted(count: number): void
}

type CreditDependencies = Pick<Host, 'scheduler' | 'options' | 'channel'>

/** One reserved slot of a worker. */
export class WorkerSlot implements Slot {
  readonly credits: WorkerCredits
  /** Whether another worker could take the job if this one does not start it. */
  readonly hasAlternative: boolean
  readonly priorityMin: number | undefined
  /** The id of the job, once it has been sent. */
  jobId: string | null = null

  constructor(credits: WorkerCredits, hasAlternative: boolean, priorityMin?: number) {
    this.credits = credits
    this.priorityMin = priorityMin
    this.hasAlternative = hasAlternative
  }

  get worker(): NodeId {
    return this.credits.node
  }

  release(): void {
    this.credits.release(this.jobId !== null, this.priorityMin !== undefined)
  }

  abort(isStopped = false): void {
    if (this.jobId !== null) this.credits.abort(this.jobId, isStopped)
  }

  settled(): void {
    if (this.jobId !== null) this.credits.settled(this.jobId)
  }
}

/** The slots that one worker has reserved for this node's jobs of one application. */
export class WorkerCredits {
  readonly node: NodeId
  readonly isolation: number
  /** The worker's access rules deny this node any slots. Jobs are pushed up to a fixed number, and judged one by one. */
  isUnmetered = false
  /** Slots that are being claimed for, or whose jobs are running. */
  inUse = 0
  readonly #application: ApplicationId
  readonly #dependencies: CreditDependencies
  readonly #onIdle: () => void
  readonly #users = new Set<CreditUser>()
  readonly #sent = new RollingCounts(busyWindowMs, 4)
  #free = 0
  /** Those of the free slots that are lent, and only for jobs from this priority on. */
  #lent = 0
  #priorityMin = 0
  #unsent = 0
  #returned = 0
  #isAsking = false
  #unconfirmed = 0
  #wasUsed = false
  #linger: TimerHandle | null = null
  #heartbeat: TimerHandle | null = null
  #isClosed = false

  constructor(
    target: Pick<Want, 'application' | 'isolation'> & { readonly node: NodeId },
    dependencies: CreditDependencies,
    onIdle: () => void,
  ) {
    this.node = target.node
    this.isolation = target.isolation
    this.#application = target.application
    this.#dependencies = dependencies
    this.#onIdle = onIdle
  }

  get free(): number {
    if (this.#isClosed) return 0
    if (!this.isUnmetered) return this.#free
    const { handlerConcurrencyMax = unmeteredMax } = this.#dependencies.options
    return (this.isolation > 0 ? 1 : handlerConcurrencyMax) - this.inUse
  }

  join(user: CreditUser): void {
    this.#users.add(user)
    if (this.free > 0) user.granted(this.free)
    if (!this.#isAsking) this.#ask(true)
  }

  leave(user: CreditUser): void {
    this.#users.delete(user)
    this.#stopIfUnused()
  }

  granted(count: number, priorityMin?: number): void {
    if (priorityMin !== undefined) {
      this.#lent += count
      this.#priorityMin = priorityMin
    }
    this.isUnmetered = false
    this.#free += count
    this.#offer(count)
  }

  take(hasAlternative: boolean): WorkerSlot {
    const isLent = this.#lent > 0 && this.#lent === this.#free
    if (isLent) this.#lent -= 1
    if (!this.isUnmetered) this.#free -= 1
    this.inUse += 1
    this.#unsent += 1
    this.#wasUsed = true
    return new WorkerSlot(this, hasAlternative, isLent ? this.#priorityMin : undefined)
  }

  sent(nowMs: number): void {
    this.#unsent -= 1
    this.#sent.addFirst(nowMs)
  }

  /** Call when a job has not reached the worker, which therefore still reserves its slot. */
  undelivered(): void {
    this.#returned += 1
  }

  release(wasSent: boolean, isLent = false): void {
    this.inUse -= 1
    if (!wasSent) this.#unsent -= 1
    if (this.isUnmetered) this.#offer(1)
    else if (!wasSent && isLent) this.#giveBack()
    else if (!wasSent) this.granted(1)
  }

  /** A lent slot that found no awaited job is of no use to the others, and its reservation would keep them out. */
  #giveBack(): void {
    this.#returned += 1
    this.#ask(this.#isAsking, false)
  }

  abort(id: string, isStopped: boolean): void {
    const message = { kind: 'abort', application: this.#application, id, isStopped } as const
    this.#dependencies.channel.send(this.node, message).catch(() => undefined)
  }

  settled(id: string): void {
    sendSettled(this.#dependencies.channel, this.node, id, settledTimeoutMs)
  }

  /** The worker forgets its reservations with the session, and may come back with other access rules. */
  sessionLost(): void {
    this.#free = 0
    this.#lent = 0
    this.isUnmetered = false
    if (this.#isAsking) this.#ask(true)
  }

  close(): void {
    this.#isClosed = true
    this.#linger?.cancel()
    this.#heartbeat?.cancel()
  }

  #offer(count: number): void {
    for (const user of this.#users) user.granted(count)
    this.#stopIfUnused()
  }

  #stopIfUnused(): void {
    if (this.#users.size > 0 || this.#linger !== null || this.#isClosed) return
    const { scheduler } = this.#dependencies
    const stop = (): void => {
      this.#linger = null
      if (this.#users.size > 0) return
      if (this.#wasUsed) this.#stopIfUnused()
      else if (this.#isAsking || this.#free > 0) this.#ask(false)
    }
    this.#wasUsed = false
    const isBusy = this.#isAsking && this.#sent.first(scheduler.nowMs()) >= busyJobs
    this.#linger = isBusy ? scheduler.after(lingerMs, stop) : scheduler.immediate(stop)
  }

  #ask(isWanted: boolean, returnsFree = !isWanted): void {
    if (this.#isClosed) return
    const { scheduler, channel } = this.#dependencies
    const count = this.#returned + (returnsFree ? this.#free : 0)
    if (returnsFree) {
      this.#free = 0
      this.#lent = 0
    }
    this.#returned = 0
    this.#isAsking = isWanted
    this.#heartbeat ??= scheduler.after(heartbeatMs, this.#beat)
    if (this.isUnmetered && !isWanted) return
    this.#unconfirmed += 1
    const want = {
      kind: 'want',
      application: this.#application,
      isolation: this.isolation,
      isWanted,
      count,
    } as const
    void channel
      .send(this.node, want, { confirm: 'received' })
      .catch((error: unknown) => {
        if (!isNodosumError(error, 'ERR_NODOSUM_NO_HANDLER')) return
        this.isUnmetered = true
        this.#offer(this.free)
      })
      .then(() => {
        this.#unconfirmed -= 1
      })
  }

  readonly #beat = (): void => {
    this.#heartbeat = null
    const isNeeded = this.#isAsking || this.#unsent + this.#returned + this.#free > 0
    if (!isNeeded && this.inUse === 0) return this.#onIdle()
    // Slots that are still free may be waiting for a slow store, while other senders could use them.
    if (isNeeded && this.#unconfirmed === 0) this.#ask(this.#isAsking, true)
    this.#heartbeat ??= this.#dependencies.scheduler.after(heartbeatMs, this.#beat)
  }
}
