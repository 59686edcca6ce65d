import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import type { Peer } from './peer.ts'
import type { TopicSubscriptions } from './topic-subscriptions.ts'

/** How long a gap waits for its member to return and confirm that it has published nothing. */
const holdMs = 15_000

type Reason = 'failed' | 'back'
type Audience = readonly Pick<TopicSubscriptions, 'report'>[]

interface Hold {
  /** The topics that this node subscribed to at the latest gap of each reason, oldest gap first. */
  readonly gaps: Map<Reason, Audience>
  readonly timer: TimerHandle
}

/**
 * Reports the gaps that a member's failure and return cause. Unless the member is known to publish, they are held
 * back, and omitted if it returns and confirms that it has never published.
 */
export class HeldGaps {
  /** At most one entry per peer, for at most `holdMs`. */
  readonly #holds = new Map<Peer, Hold>()
  /** The absent peers whose failure has been reported, so that their return is reported too. */
  readonly #reported = new WeakSet<Peer>()
  readonly #scheduler: Scheduler

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  add(reason: Reason, peer: Peer, audience: Audience): void {
    if (!this.#mayHold(peer)) {
      this.#release(peer)
      this.#report(reason, peer, audience)
    } else if (audience.length > 0) {
      const hold = this.#holds.getOrInsertComputed(peer, () => ({
        gaps: new Map<Reason, Audience>(),
        timer: this.#scheduler.after(holdMs, () => this.#release(peer)),
      }))
      hold.gaps.delete(reason)
      hold.gaps.set(reason, audience)
    }
  }

  /** Call this after membership or a status has changed what is known of the peers. */
  review(): void {
    for (const peer of this.#holds.keys()) {
      if (hasPublishedNothing(peer)) this.#end(peer)
      else if (!mayConfirm(peer)) this.#release(peer)
    }
  }

  /** Reports all held gaps. Call it before this node closes its subscriptions. */
  flush(): void {
    for (const peer of this.#holds.keys()) this.#release(peer)
  }

  #mayHold(peer: Peer): boolean {
    // A repeated gap has waited already.
    const isFirst = peer.reportedMs === null && !this.#reported.has(peer)
    return isFirst && peer.wasListed && mayConfirm(peer)
  }

  #release(peer: Peer): void {
    for (const [reason, audience] of this.#end(peer)?.gaps ?? [])
      this.#report(reason, peer, audience)
  }

  #end(peer: Peer): Hold | undefined {
    const hold = this.#holds.get(peer)
    this.#holds.delete(peer)
    hold?.timer.cancel()
    return hold
  }

  #report(reason: Reason, peer: Peer, audience: Audience): void {
    if (peer.state === 'present') this.#reported.delete(peer)
    else this.#reported.add(peer)
    for (const subscriptions of audience) subscriptions.report(reason, peer.nodeId)
  }
}

function mayConfirm(peer: Peer): boolean {
  return !peer.isKnownPublisher && peer.state !== 'gone' && !peer.isRefusing
}

/** A return resets `confirmedVersion`, so only a later reply counts. A sign-off is final, whenever it was sent. */
function hasPublishedNothing(peer: Peer): boolean {
  if (peer.isKnownPublisher) return false
  return !peer.mayPublish || (peer.state === 'present' && peer.confirmedVersion >= 0)
}
