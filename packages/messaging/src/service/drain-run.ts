import { errorFields, idleTickMs, within } from '@nodosum/kernel/internal'
import type { Environment } from '../environment/environment.ts'
import type { Guests } from './guests.ts'
import type { Shutdown } from './shutdown.ts'

/** The result of a drain. */
export interface DrainReport {
  /** True if all work in flight ended and all locks were released before the deadline, no message was dropped, and no handover of state or idempotency keys failed. */
  readonly complete: boolean
  readonly durationMs: number
  readonly inFlightAtStart: number
  readonly inFlightAtEnd: number
  /** Jobs that are left in the store. Other nodes run those in PostgreSQL, and those on disk wait for the next start. */
  readonly stored: number
  /**
   * Entries of a `keyedState` with `handover` or `unload` that were neither confirmed by another node nor saved.
   * This includes those still on this node, which are lost when it closes. Without `unload`, the last node has
   * nothing to fail at, so its drain can still be complete.
   */
  readonly stateLost: number
}

/** What ends a drain early. */
export interface DrainTerms {
  readonly deadlineMs: number
  readonly closed: Promise<unknown>
  isClosing(): boolean
  /** Aborts when the drain is called off. */
  readonly undone: AbortSignal
}

interface DrainParts {
  readonly environment: Environment
  readonly shutdown: Shutdown
  readonly guests: Guests
  /** Marks this node as draining in membership. */
  announce(): void
}

export const drainDeadlineMsDefault = 30_000

/** How long the program gets to react to a drain, before the guests log what delays it. */
const slowMs = 1_000

/** How long jobs that were sent just before the drain may still start on this node. */
const lastStartsMs = 500

/** The time before the deadline that is kept for handing off the remaining jobs. */
const lastHandoffMs = 2_000

/** One drain, from its start to its report. */
export class DrainRun {
  /** Resolves when the node has closed or the drain is called off. */
  readonly ended: Promise<unknown>
  readonly #parts: DrainParts
  readonly #terms: DrainTerms
  readonly #startedMs: number
  readonly #inFlightAtStart: number
  readonly #droppedAtStart: number
  #ownCallsSinceMs = Infinity
  #hasWarned = false

  constructor(parts: DrainParts, terms: DrainTerms) {
    this.#parts = parts
    this.#terms = terms
    this.#startedMs = parts.environment.scheduler.nowMs()
    this.#inFlightAtStart = parts.shutdown.busy
    this.#droppedAtStart = this.#dropped
    const undone = new Promise((resolve) => terms.undone.addEventListener('abort', resolve))
    this.ended = Promise.race([terms.closed, undone])
    void this.ended.then(() => parts.environment.idleWatch.notify())
  }

  readonly leftMs = (): number =>
    Math.ceil(this.#startedMs + this.#terms.deadlineMs - this.#parts.environment.scheduler.nowMs())

  /** Resolves when the condition is false, the drain is over, or only `spareMs` of it are left. */
  waitWhile(isWaiting: () => boolean, spareMs = 0): Promise<void> {
    const leftMs = (): number => (this.#isOver() ? 0 : this.leftMs() - spareMs)
    return this.#parts.environment.idleWatch.waitWhile(isWaiting, leftMs)
  }

  /**
   * Tells the peers, and finishes or hands off all work. Returns a function that reports on the drain so far.
   *
   * @param willClose whether the node closes after this drain
   * @param announced called once the peers have been told
   */
  async finishWork(willClose: () => boolean, announced?: () => void): Promise<() => DrainReport> {
    const { environment, shutdown, guests, announce } = this.#parts
    const { scheduler, options } = environment
    const { deadlineMs, undone } = this.#terms
    const startsMs = Math.min(lastStartsMs, deadlineMs / 4)
    if (guests.has('queue'))
      await this.waitWhile(() => guests.has('queue'), this.leftMs() - startsMs)
    const reportOfGuests = guests.watchDrain()
    // The report counts the data that the peers do not confirm.
    if (guests.has('confirmation')) await shutdown.confirmed(deadlineMs / 4)
    announce()
    if (!this.#terms.isClosing()) shutdown.announce(this.leftMs())
    announced?.()
    guests.drain('announced')

    const slowAtMs = scheduler.nowMs() + Math.min(slowMs, this.leftMs() / 2)
    const isBusy = (): boolean =>
      shutdown.busy > 0 || guests.has('program') || guests.has('handover')
    const awaitsPeers = (): boolean => !undone.aborted && shutdown.review(willClose())
    // All parts are read at one moment, because one may start work in another as it ends.
    const hasCalls = (): boolean => {
      const isWaiting = awaitsPeers() || isBusy()
      if (!isWaiting || this.#isOver()) return isWaiting
      if (scheduler.nowMs() >= slowAtMs) guests.drain('slow')
      this.#warnOfOwnCalls()
      return true
    }
    const backlogMoved = this.#handOff('backlog')
    await within(scheduler, Math.max(0, Math.min(options.drainNoticeMs, this.leftMs())), this.ended)
    if (!undone.aborted && !this.#terms.isClosing()) shutdown.cutOff()
    await backlogMoved
    await this.waitWhile(hasCalls, Math.min(lastHandoffMs, deadlineMs / 4))
    // This moves the jobs that handlers have sent meanwhile, and those that will outlast the deadline.
    if (!undone.aborted) await this.#handOff('running')
    await this.waitWhile(hasCalls)
    const inFlightAtEnd = shutdown.busy
    const hasFinished = !isBusy()
    if (!undone.aborted) shutdown.finish()
    // Peers get their last replies, and those that are still finishing take over this node's keys.
    await this.waitWhile(() => awaitsPeers() || guests.has('handover'))

    const { isComplete, stateLost, stored } = reportOfGuests()
    const hasDropped = this.#dropped > this.#droppedAtStart
    const complete = hasFinished && isComplete && !hasDropped && !undone.aborted
    return () => ({
      complete,
      durationMs: scheduler.nowMs() - this.#startedMs,
      inFlightAtStart: this.#inFlightAtStart,
      inFlightAtEnd,
      stored: stored(),
      stateLost,
    })
  }

  /** The number of messages that this node has dropped, or has made their senders drop by draining. */
  get #dropped(): number {
    const { drops, drain } = this.#parts.environment
    return drops.total + drain.refused
  }

  readonly #isOver = (): boolean =>
    this.leftMs() <= 0 || this.#terms.isClosing() || this.#terms.undone.aborted

  /** A draining node still serves its program, so a timer whose calls overlap keeps it busy until the deadline. */
  #warnOfOwnCalls(): void {
    const { environment, shutdown, guests } = this.#parts
    const { scheduler, drain, logger } = environment
    const nowMs = scheduler.nowMs()
    if (this.#hasWarned || nowMs < drain.halfwayMs) return
    const count = guests.has('handover') ? 0 : shutdown.ownCalls
    // The last calls of a handler outlast it by a moment.
    this.#ownCallsSinceMs = count === 0 ? Infinity : Math.min(this.#ownCallsSinceMs, nowMs)
    if (nowMs - this.#ownCallsSinceMs < idleTickMs) return
    this.#hasWarned = true
    const calls = count === 1 ? '1 call' : `${count} calls`
    const message = `the drain is still waiting for ${calls} that this node has made; if a timer or loop keeps making calls, pause it unless node.readiness().status is "ok"`
    logger.warn({ event: 'drain.own_calls', count }, message)
  }

  async #handOff(name: 'backlog' | 'running'): Promise<void> {
    const { guests, environment } = this.#parts
    const handoff = guests
      .leave({ name, isOver: this.#isOver, leftMs: this.leftMs })
      .catch((error: unknown) => {
        const fields = { event: 'store.failed', ...errorFields(error) }
        environment.logger.error(fields, 'could not hand off jobs to another node')
      })
    await Promise.race([handoff, this.#terms.closed])
  }
}
