import { type ApplicationId, BoundedQueue, type TimerHandle } from '@nodosum/kernel'
import { errorFields, type TableSizes } from '@nodosum/kernel/internal'
import { type ClusterLimits, membersOf, rateMax } from '@nodosum/messaging/internal'
import type {
  PermitDependencies,
  PermitLedger,
  PermitReply,
  PermitRequest,
  Usage,
} from './permit-ledger.ts'

/** A worker that lacks permits asks again after this, in case it has missed a notification. */
const retryMs = 250
const requestTimeoutMs = 3_000
/** Requests fail for a shorter time whenever the coordinator changes. */
const failingLogMs = 15_000
/** Starts are reported in this many groups per period, which keeps a report small at any rate. */
const groupsPerPeriod = 16

/** A worker's share of an application's cluster-wide limits. It needs one permit for each slot that it grants. */
export class ClusterPermits {
  readonly #application: ApplicationId
  readonly #limits: ClusterLimits
  readonly #ledger: PermitLedger
  readonly #dependencies: PermitDependencies
  readonly #onChange: () => void
  /** The start times within the rate's period. */
  readonly #starts = new BoundedQueue<number>(rateMax)
  readonly #groups: { count: number; lastMs: number }[] = []
  #slots = { reserved: 0, running: 0, wanted: 0 }
  #spare = 0
  /** The ledger's epoch at the last grant. */
  #grantEpoch = -1
  /** The last report that a coordinator has confirmed. */
  #reported = '0 0 false'
  /** When the failing requests are next logged. Null while they succeed. */
  #logAtMs: number | null = null
  /** Whether the coordinator's last answer granted fewer permits than were wanted. */
  #isRefused = false
  #isAsking = false
  #isBackingOff = false
  #timer: TimerHandle | null = null
  #isClosed = false

  /** @param onChange must lead to a call of `update` */
  constructor(
    application: ApplicationId,
    limits: ClusterLimits,
    ledger: PermitLedger,
    dependencies: PermitDependencies,
    onChange: () => void,
  ) {
    this.#application = application
    this.#limits = limits
    this.#ledger = ledger
    this.#dependencies = dependencies
    this.#onChange = onChange
  }

  get usage(): Usage {
    const nowMs = this.#dependencies.scheduler.nowMs()
    const sinceMs = nowMs - (this.#limits.clusterRate?.perMs ?? 0)
    while ((this.#starts.peek() ?? Number.POSITIVE_INFINITY) < sinceMs) {
      this.#starts.poll()
      const [oldest] = this.#groups
      if (oldest !== undefined && --oldest.count === 0) this.#groups.shift()
    }
    const unstarted = this.#spare + this.#slots.reserved
    const starts = this.#groups.map(
      ({ count, lastMs }) => [count, Math.floor(nowMs - lastMs)] as const,
    )
    return { held: unstarted + this.#slots.running, spent: unstarted + this.#starts.size, starts }
  }

  /** Whether this worker is waiting for, or has lately used, the permits of a rate limit that works. */
  get isRateLimited(): boolean {
    if (this.#limits.clusterRate === undefined || this.#logAtMs !== null) return false
    return this.#slots.wanted > 0 || this.usage.spent > 0
  }

  get limitsConcurrency(): boolean {
    return this.#limits.clusterConcurrencyMax !== undefined
  }

  /** Whether `clusterConcurrencyMax` may be holding jobs back. */
  get isAtConcurrencyLimit(): boolean {
    return this.limitsConcurrency && this.#slots.wanted > 0
  }

  /** The limit for which permits are being refused. The coordinator does not say which of two it is. */
  get limitReached(): 'cluster-concurrency' | 'cluster-rate' | 'cluster-limits' | null {
    if (!this.#isRefused || this.#slots.wanted === 0) return null
    if (!this.limitsConcurrency) return 'cluster-rate'
    return this.#limits.clusterRate === undefined ? 'cluster-concurrency' : 'cluster-limits'
  }

  take(wanted: number): number {
    const count = Math.min(wanted, this.#spare)
    this.#spare -= count
    return count
  }

  started(): void {
    const { clusterRate } = this.#limits
    if (clusterRate === undefined) return
    const nowMs = this.#dependencies.scheduler.nowMs()
    if (!this.#starts.offer(nowMs)) return
    const groupOf = (ms: number): number => Math.floor((ms * groupsPerPeriod) / clusterRate.perMs)
    const newest = this.#groups.at(-1)
    if (newest !== undefined && groupOf(newest.lastMs) === groupOf(nowMs)) {
      newest.count += 1
      newest.lastMs = nowMs
    } else this.#groups.push({ count: 1, lastMs: nowMs })
  }

  /** Call when a job that had a permit has finished. */
  finished(): void {
    const isKept = this.usage.held <= this.#share
    this.#slots = { ...this.#slots, running: this.#slots.running - 1 }
    if (isKept) this.#spare += 1
  }

  /**
   * The permits that this worker may reuse without asking, so that a slow coordinator does not stop it. A census
   * may find too many permits in use, so the share then has to be confirmed by a grant.
   */
  get #share(): number {
    const { clusterConcurrencyMax = 0, clusterRate } = this.#limits
    if (clusterRate !== undefined || this.#grantEpoch !== this.#ledger.epoch) return 0
    const { length } = membersOf(this.#dependencies.directory, this.#application)
    return Math.floor(clusterConcurrencyMax / Math.max(1, length))
  }

  /** Returns the permits that are not needed, and asks for those that are wanted. */
  update(
    slots: {
      readonly reserved: number
      readonly running: number
      readonly wanted: number
    },
    hasBacklog: boolean,
  ): void {
    this.#slots = slots
    const keptMax = hasBacklog ? this.#share - slots.reserved - slots.running : 0
    this.#spare = Math.max(0, Math.min(this.#spare, keptMax))
    if (this.#isAsking || this.#isBackingOff || this.#isClosed) return
    const { usage } = this
    const report = `${usage.held} ${usage.spent} ${slots.wanted > 0}`
    if (report !== this.#reported) return void this.#ask(usage, report)
    const { scheduler } = this.#dependencies
    const expiresMs =
      (this.#starts.peek() ?? Number.POSITIVE_INFINITY) + (this.#limits.clusterRate?.perMs ?? 0)
    const delayMs = Math.min(
      expiresMs - scheduler.nowMs() + 1,
      slots.wanted > 0 ? retryMs : Number.POSITIVE_INFINITY,
    )
    if (Number.isFinite(delayMs)) this.#timer ??= scheduler.after(delayMs, this.askAgain)
  }

  readonly askAgain = (): void => {
    this.#stopTimer()
    this.#reported = ''
    this.#isBackingOff = false
    this.#onChange()
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#starts)
  }

  close(): void {
    this.#isClosed = true
    this.#stopTimer()
  }

  #stopTimer(): void {
    this.#timer?.cancel()
    this.#timer = null
  }

  async #ask(usage: Usage, report: string): Promise<void> {
    const { epoch } = this.#ledger
    const { wanted } = this.#slots
    this.#isAsking = true
    this.#reported = report
    this.#stopTimer()
    try {
      const { granted, spent } = await this.#request(usage)
      this.#ledger.learn(spent)
      this.#isRefused = granted < wanted
      this.#logAtMs = null
      // After a census, which has not counted these permits, they are void.
      if (epoch === this.#ledger.epoch) this.#spare += granted
      if (granted > 0) {
        this.#reported = ''
        this.#grantEpoch = epoch
      }
    } catch (error) {
      this.#failed(error)
      this.#isRefused = false
      this.#isBackingOff = true
      if (!this.#isClosed) this.#timer = this.#dependencies.scheduler.after(retryMs, this.askAgain)
    }
    this.#isAsking = false
    this.#onChange()
  }

  #failed(error: unknown): void {
    const { scheduler, logger } = this.#dependencies
    this.#logAtMs ??= scheduler.nowMs() + failingLogMs
    if (scheduler.nowMs() < this.#logAtMs) return
    this.#logAtMs = null
    const application = this.#application
    logger.error(
      { event: 'task.failed', task: 'permits', application, ...errorFields(error) },
      `jobs of ${application} are waiting, because this worker cannot get permits for their cluster-wide limits`,
    )
  }

  /** The coordinator is the first worker. */
  async #request(usage: Usage): Promise<PermitReply> {
    const { directory, channel, self } = this.#dependencies
    const application = this.#application
    const { wanted } = this.#slots
    const request: PermitRequest = {
      kind: 'permits',
      application,
      limits: this.#limits,
      usage,
      wanted,
    }
    const [coordinator = self] = membersOf(directory, application)
    return (await channel.request(coordinator, request, {
      timeoutMs: requestTimeoutMs,
    })) as PermitReply
  }
}
