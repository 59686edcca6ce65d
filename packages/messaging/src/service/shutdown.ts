import { NodosumError } from '@nodosum/kernel'
import { type Guest, within } from '@nodosum/kernel/internal'
import { topicHandler } from '../base/current-handler.ts'
import { nodeClosed } from '../base/failure.ts'
import { confirmationMs } from '../environment/drain-state.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { DrainStage } from '../wire/drain-frames.ts'
import type { ApplicationTable } from './application-table.ts'

/** Takes a node's calls and guests through the steps of a drain and of a close. `DrainRun` decides when. */
export class Shutdown {
  readonly #environment: Environment
  readonly #links: PeerLinks
  readonly #applications: ApplicationTable
  readonly #guests: Guest
  #drainedMs: number | null = null
  #cutOffMs = Number.NEGATIVE_INFINITY
  /** The deadline of the latest request to drain. A node may close long after its first. */
  #requestedUntilMs = 0
  #isQuiet = false
  #closing: Promise<void> | null = null
  readonly #started = Promise.withResolvers<void>()

  constructor(
    environment: Environment,
    links: PeerLinks,
    applications: ApplicationTable,
    guests: Guest,
  ) {
    this.#environment = environment
    this.#links = links
    this.#applications = applications
    this.#guests = guests
  }

  get isClosing(): boolean {
    return this.#closing !== null
  }

  /** Resolves when `close` is called. */
  get closing(): Promise<void> {
    return this.#started.promise
  }

  /** See `MessagingService.busy`. */
  get busy(): number {
    return (
      this.#links.inFlight + this.#applications.busy + this.#guests.inFlight ||
      this.#links.backlogs ||
      Number(this.#guests.has('queue'))
    )
  }

  /** The number of outgoing calls in flight, or 0 while code runs that may have made them. */
  get ownCalls(): number {
    return this.#applications.busy > 0 || this.#guests.has('program') ? 0 : this.#links.inFlight
  }

  /** Call this in the async context of each caller of `drain()` or `close()`, who would otherwise wait for itself. */
  requested(drainDeadlineMs?: number): void {
    const { drain, scheduler, idleWatch } = this.#environment
    const context = topicHandler.getStore()
    if (context !== undefined) drain.callers.add(context)
    if (drainDeadlineMs !== undefined) this.#requestedUntilMs = scheduler.nowMs() + drainDeadlineMs
    idleWatch.notify()
  }

  /** Call it before the node announces that it leaves, if its guests have a `confirmation` to wait for. */
  confirmed(withinMs: number = confirmationMs): Promise<void> {
    const isWaiting = (): boolean => this.#guests.has('confirmation')
    return this.#environment.idleWatch.waitAtMost(Math.min(withinMs, confirmationMs), isWaiting)
  }

  /** Asks the peers to route their calls elsewhere. Call it when membership announces the drain. */
  announce(deadlineMs: number): void {
    const { drain, scheduler } = this.#environment
    this.#drainedMs ??= scheduler.nowMs()
    drain.untilMs = scheduler.nowMs() + deadlineMs
    drain.halfwayMs = drain.untilMs - deadlineMs / 2
    drain.isAnnounced = true
    drain.isNestedOnly = false
    this.#enter('finishing')
  }

  /** Rejects new work, and stops the streams that may outlast the deadline. */
  cutOff(): void {
    const { drain, scheduler } = this.#environment
    this.#cutOffMs = scheduler.nowMs()
    this.#drainedMs ??= this.#cutOffMs
    if (drain.stage === 'serving') this.#enter('finishing')
    this.#applications.setDraining(true)
    this.#guests.drain('cutOff')
    for (const link of this.#links.all) link.agreement.cutOff()
    this.#stopEarlierStreams()
  }

  /**
   * Call this after each notification since `cutOff`. Returns whether a peer has yet to confirm, or to deliver what it has sent.
   *
   * @param willClose whether the node closes after this drain, so that subscriptions must come to an end too
   */
  review(willClose: boolean): boolean {
    const hasOtherWork = this.#guests.has('program')
    const links = this.#links.all
    const awaitsPeers = links.filter((link) => link.agreement.review()).length > 0
    const isTracked = !hasOtherWork && this.#applications.untracked === 0
    this.#environment.drain.isNestedOnly = isTracked
    if (willClose && isTracked && this.#links.backlogs === 0) this.#becomeQuiet()
    this.#stopEarlierStreams()
    // Streams without a fitting timeout were spared for the handlers that might be reading them.
    const overlong = links.reduce((sum, link) => sum + link.overlongStreams, 0)
    if (overlong > 0 && !hasOtherWork && this.#applications.busy === overlong)
      for (const link of links) link.stopStreams(false, Infinity)
    return awaitsPeers
  }

  /** Rejects every call from now on. `review` then waits until the peers have the last replies. */
  finish(): void {
    if (this.#environment.drain.stage !== 'finishing') return
    for (const link of this.#links.all) link.agreement.giveUp()
    this.#enter('done')
  }

  undrain(): void {
    if (this.#closing !== null) throw nodeClosed()
    const { drain, gaps, scheduler } = this.#environment
    const sinceMs = this.#drainedMs
    drain.isAnnounced = false
    drain.untilMs = Number.NEGATIVE_INFINITY
    drain.halfwayMs = Number.NEGATIVE_INFINITY
    this.#cutOffMs = Number.NEGATIVE_INFINITY
    this.#drainedMs = null
    this.#enter('serving')
    this.#applications.setDraining(false)
    this.#guests.drain('undone')
    // Broadcasts skip a draining node, so its caches may be stale.
    if (sinceMs !== null) gaps.notify(scheduler.nowMs() - sinceMs)
  }

  /** The first step of a close, while this node is still a member. */
  async release(hasFailed: boolean): Promise<void> {
    const { idleWatch, scheduler } = this.#environment
    if (!hasFailed) this.#becomeQuiet()
    // A drained node keeps its subscriptions. Their handlers may be running, use the other guests, and call this node.
    if (!hasFailed && this.#isQuiet && this.#guests.inFlight > 0) {
      this.#enter('finishing')
      await idleWatch.waitWhile(
        () => this.#guests.inFlight + this.#applications.busy + this.#links.notStarted > 0,
        () => this.#requestedUntilMs - scheduler.nowMs(),
      )
    }
    await this.#guests.leave({ name: 'release', hasFailed })
  }

  async leave(): Promise<void> {
    const { rerouting, directory } = this.#environment
    try {
      if (this.#guests.has('confirmation')) await this.confirmed()
      this.finish()
      if (directory.client !== undefined) await this.#flushClient()
      if (rerouting.messages > 0) await this.#flushed(() => rerouting.messages)
      await this.#guests.leave({ name: 'handOver' })
      // The handover has returned the messages that this node had sent to itself.
      if (rerouting.messages > 0) await this.#flushed(() => rerouting.messages)
    } finally {
      await this.#guests.leave({ name: 'signOff' })
    }
  }

  close(): Promise<void> {
    if (this.#closing !== null) return this.#closing
    const { view, waits, peers } = this.#environment
    const error = closedError()
    const hasFlushed = view.closing !== null
    this.#started.resolve()
    // Reject incoming calls after the flush, so that senders get a definite outcome, not an unknown one.
    this.#closing = this.#flushed(() => (hasFlushed ? 0 : this.#links.notStarted)).then(() =>
      this.#refuseAll(error),
    )
    this.#guests.close(error)
    this.#links.close(error)
    waits.close(error)
    peers?.close()
    for (const { application, handlers } of this.#applications.all) {
      for (const lane of application.lanes) lane.flushAll(error)
      handlers.policy.breakers.close()
    }
    return this.#closing
  }

  #enter(stage: DrainStage): void {
    this.#environment.drain.enter(stage)
    for (const link of this.#links.all) link.agreement.tell()
  }

  /** Repeated during the drain, because a young stream first gets time to end. */
  #stopEarlierStreams(): void {
    const { isAnnounced } = this.#environment.drain
    for (const link of this.#links.all)
      link.stopStreams(link.agreement.isPeerDraining && isAnnounced, this.#cutOffMs)
  }

  #becomeQuiet(): void {
    if (this.#isQuiet || !Number.isFinite(this.#cutOffMs) || this.#guests.inFlight > 0) return
    this.#isQuiet = true
    this.#guests.drain('quiet')
  }

  /** A script has no drain, so its `close` waits for its messages while they can still be rerouted. */
  async #flushClient(): Promise<void> {
    const { view, directory, rerouting, broadcasts, scheduler, options } = this.#environment
    view.closing = closedError()
    // A member that this reveals gets a gap notice for the broadcasts that it has missed.
    const refreshed = view.hasBroadcast ? directory.client?.refresh?.() : undefined
    if (refreshed !== undefined) await within(scheduler, options.flushTimeoutMs, refreshed)
    const pending = (): number => this.#links.notStarted + rerouting.messages + broadcasts.notices
    await this.#environment.idleWatch.waitWhileFalling(pending, options.flushTimeoutMs)
  }

  #flushed(pending: () => number): Promise<void> {
    const { options, idleWatch } = this.#environment
    return idleWatch.waitAtMost(options.flushTimeoutMs, () => pending() > 0)
  }

  #refuseAll(error: NodosumError): void {
    const { drain } = this.#environment
    drain.untilMs = Number.NEGATIVE_INFINITY
    drain.enter('done')
    this.#guests.drain('cutOff')
    this.#applications.setDraining(true)
    this.#applications.logUnfinished()
    this.#links.refuseAll()
    for (const { application, handlers } of this.#applications.all) {
      handlers.draining = true
      for (const lane of application.lanes) lane.closeAll(error)
    }
  }
}

function closedError(): NodosumError {
  return new NodosumError(
    'ERR_NODOSUM_SHUT_DOWN',
    'this node is closed; call createNode() to start a new one',
  )
}
