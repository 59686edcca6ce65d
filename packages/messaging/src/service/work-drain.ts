import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { TopicDrain } from '../topics/topic-drain.ts'
import type { DrainStage } from '../wire/drain-frames.ts'
import type { ApplicationTable } from './application-table.ts'

/** Takes a node's calls through a drain: `announce`, `cutOff` after the notice, and `finish` when none is left. */
export class WorkDrain {
  readonly #environment: Environment
  readonly #topics: TopicDrain
  readonly #links: PeerLinks
  readonly #applications: ApplicationTable
  #cutOffMs = Number.NEGATIVE_INFINITY

  constructor(
    environment: Environment,
    links: PeerLinks,
    applications: ApplicationTable,
    topics: TopicDrain,
  ) {
    this.#topics = topics
    this.#environment = environment
    this.#links = links
    this.#applications = applications
  }

  /** The number of messages that this node has dropped, or has made their senders drop by draining. */
  get dropped(): number {
    return this.#environment.drops.total + this.#environment.drain.refused
  }

  /** The number of outgoing calls in flight, or 0 while a handler runs that may have made them. */
  get ownCalls(): number {
    return this.#applications.busy + this.#topics.unfinished > 0 ? 0 : this.#links.inFlight
  }

  /** Asks the peers to route their calls elsewhere. Call it when membership announces the drain. */
  announce(deadlineMs: number): void {
    const { drain, scheduler } = this.#environment
    drain.untilMs = scheduler.nowMs() + deadlineMs
    drain.halfwayMs = drain.untilMs - deadlineMs / 2
    drain.isAnnounced = true
    drain.isNestedOnly = false
    this.#enter('finishing')
  }

  /** Rejects new work, and stops the streams that may outlast the deadline. */
  cutOff(): void {
    if (this.#environment.drain.stage === 'serving') this.#enter('finishing')
    this.#applications.setDraining(true)
    this.#topics.cutOff()
    this.#cutOffMs = this.#environment.scheduler.nowMs()
    for (const link of this.#links.all) link.agreement.cutOff()
    this.#stopEarlierStreams()
  }

  /** Repeated during the drain, because a young stream first gets time to end. */
  #stopEarlierStreams(): void {
    const { isAnnounced } = this.#environment.drain
    for (const link of this.#links.all)
      link.stopStreams(link.agreement.isPeerDraining && isAnnounced, this.#cutOffMs)
  }

  /**
   * Call this often after `cutOff`. Returns whether a peer has yet to confirm, or to deliver what it has sent.
   *
   * @param holdsLocks whether the holder of a lock is finishing, and may make calls
   * @param isShutdown whether the node will close, so that subscriptions must come to an end too
   */
  review(holdsLocks: boolean, isShutdown: boolean): boolean {
    const hasOtherWork = holdsLocks || this.#topics.unfinished > 0
    const links = this.#links.all
    const awaitsPeers = links.filter((link) => link.agreement.review()).length > 0
    const isTracked = !hasOtherWork && this.#applications.untracked === 0
    this.#environment.drain.isNestedOnly = isTracked
    if (isShutdown && isTracked && this.#links.backlogs === 0) void this.#topics.finish()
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

  /** Call this first when the node closes. A drained node keeps its subscriptions, whose handlers may be running. */
  finishTopics(): Promise<void> | null {
    const handlers = this.#topics.finish(() => this.#applications.busy + this.#links.notStarted > 0)
    // They may call this node.
    if (handlers !== null) this.#enter('finishing')
    return handlers
  }

  undo(): void {
    const { drain } = this.#environment
    drain.isAnnounced = false
    drain.untilMs = Number.NEGATIVE_INFINITY
    drain.halfwayMs = Number.NEGATIVE_INFINITY
    this.#cutOffMs = Number.NEGATIVE_INFINITY
    this.#enter('serving')
    this.#applications.setDraining(false)
    this.#topics.undo()
  }

  #enter(stage: DrainStage): void {
    this.#environment.drain.enter(stage)
    for (const link of this.#links.all) link.agreement.tell()
  }
}
