import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { DrainStage } from '../wire/drain-frames.ts'
import type { ApplicationTable } from './application-table.ts'

/** Takes a node's calls through a drain: `announce`, `cutOff` after the notice, and `finish` when none is left. */
export class WorkDrain {
  readonly #environment: Environment
  readonly #links: PeerLinks
  readonly #applications: ApplicationTable

  constructor(environment: Environment, links: PeerLinks, applications: ApplicationTable) {
    this.#environment = environment
    this.#links = links
    this.#applications = applications
  }

  /** The number of messages that this node has dropped, or has made their senders drop by draining. */
  get dropped(): number {
    return this.#environment.drops.total + this.#environment.drain.refused
  }

  /** Asks the peers to route their calls elsewhere. Call it when membership announces the drain. */
  announce(deadlineMs: number): void {
    const { drain, scheduler } = this.#environment
    drain.untilMs = scheduler.nowMs() + deadlineMs
    drain.isAnnounced = true
    drain.isNestedOnly = false
    this.#enter('finishing')
  }

  /** Rejects new work, and stops the streams that may outlast the deadline. */
  cutOff(): void {
    if (this.#environment.drain.stage === 'serving') this.#enter('finishing')
    this.#applications.setDraining(true)
    for (const link of this.#links.all) {
      link.agreement.cutOff()
      link.stopStreams(link.agreement.isPeerDraining && this.#environment.drain.isAnnounced)
    }
  }

  /**
   * Call this often after `cutOff`. Returns whether a peer has yet to confirm, or to deliver what it has sent.
   *
   * @param hasOtherWork whether code other than handlers is finishing, such as the holder of a lock
   */
  review(hasOtherWork: boolean): boolean {
    const links = this.#links.all
    const awaitsPeers = links.filter((link) => link.agreement.review()).length > 0
    const isTracked = !hasOtherWork && this.#applications.untracked === 0
    this.#environment.drain.isNestedOnly = isTracked
    // Streams without a fitting timeout were spared for the handlers that might be reading them.
    const overlong = links.reduce((sum, link) => sum + link.overlongStreams, 0)
    if (overlong > 0 && !hasOtherWork && this.#applications.busy === overlong)
      for (const link of links) link.stopStreams(false)
    return awaitsPeers
  }

  /** Rejects every call from now on. `review` then waits until the peers have the last replies. */
  finish(): void {
    if (this.#environment.drain.stage === 'finishing') this.#enter('done')
  }

  undo(): void {
    const { drain } = this.#environment
    drain.isAnnounced = false
    drain.untilMs = Number.NEGATIVE_INFINITY
    this.#enter('serving')
    this.#applications.setDraining(false)
  }

  #enter(stage: DrainStage): void {
    this.#environment.drain.enter(stage)
    for (const link of this.#links.all) link.agreement.tell()
  }
}
