import { backoffMs } from '@nodosum/kernel/internal'
import type { MembershipOptions } from '../options.ts'
import type { Entry } from './entry.ts'

/** Quarantine durations, in milliseconds. */
export type QuarantineOptions = Pick<
  MembershipOptions,
  'quarantineMs' | 'quarantineMaxMs' | 'quarantineForgetMs'
>

/** The state of this node, as input to quarantine decisions. */
export interface Observer {
  /** This node's local health score, from 0 (healthy) to 7. */
  readonly score: number
  /** The number of members in this node's view. */
  readonly members: number
}

/** Members that failed within one minute, probably with a common cause. */
interface Outage {
  readonly sinceMs: number
  readonly members: Set<Entry>
}

/** The failure and suspicion history of one member. */
interface FlapHistory {
  /** The outage that the member's last failure was part of. */
  outage: Outage | null
  /** The number of times the member has returned after a failure. */
  returns: number
  returnedMs: number
  /** Increases with each suspicion and decays exponentially. */
  penalty: number
  penaltyMs: number
}

/** Time constant of the decay: the penalty falls to about a third in this time. */
const penaltyDecayMs = 30_000
/**
 * The penalty at which a member is quarantined. Reaching it takes a suspicion every 4 s for 30 s, as when
 * most packets are lost. A link with 5 % loss causes one suspicion in hours.
 */
const suppressPenalty = 6
/** A member is released when its penalty falls below this, which takes 40 s without a suspicion. */
const reusePenalty = 1.5
/** A member that returns within this time had only a short outage and is likely to fail again. */
const quickReturnMs = 30_000
/** Failures within this window before a member's return count as part of the same outage. */
const sameEventMs = 60_000
/** Maximum number of unobserved suspicions that a single update can add to a member's penalty. */
const missedRefutationsMax = 3
/** This node does not penalize other members while its local health score is above this value. */
const observerScoreMax = 2
/** If more than this share of members failed together, their first return is not quarantined. */
const aloneShareMax = 0.02
/** If more than this share of members flap or fail at once, blame the network and quarantine none. */
const quarantinedShareMax = 0.1

/**
 * Quarantines flapping members: those that repeatedly fail and return, or repeatedly refute suspicions. This
 * is route flap damping (RFC 2439) applied to members: each event adds a penalty that decays over time.
 *
 * A first return leads to quarantine only if the member was sending but not receiving, is back within 30 s,
 * and at most 2 % of the members failed with it. After a later return, the member is released once it has
 * been back for `quarantineMs`, however often it has failed before.
 *
 * A quarantined member still takes part in the protocol and only appears as failed, so views converge even if
 * nodes disagree about the quarantine.
 */
export class Quarantine {
  readonly #options: QuarantineOptions
  readonly #histories = new WeakMap<Entry, FlapHistory>()
  readonly #quarantined = new Set<Entry>()
  /** Members that have been penalized. Their penalty may have decayed since. */
  readonly #flapping = new Set<Entry>()
  /** Recent failure times, oldest first. */
  readonly #failures = new Map<Entry, number>()
  #outage: Outage | null = null

  constructor(options: QuarantineOptions) {
    this.#options = options
  }

  failed(entry: Entry, nowMs: number): void {
    this.#failures.delete(entry)
    this.#failures.set(entry, nowMs)
    this.#forgetFailures(nowMs)
    if (this.#outage === null || nowMs - this.#outage.sinceMs > sameEventMs) {
      this.#outage = { sinceMs: nowMs, members: new Set() }
    }
    this.#outage.members.add(entry)
    this.#historyOf(entry, nowMs).outage = this.#outage
  }

  /**
   * Records that a failed member has returned as the same process.
   *
   * @param suspects the number of other suspects
   */
  returned(entry: Entry, nowMs: number, observer: Observer, suspects: number): void {
    const { quarantineMs, quarantineMaxMs, quarantineForgetMs } = this.#options
    const history = this.#historyOf(entry, nowMs)
    if (nowMs - history.returnedMs > quarantineForgetMs) history.returns = 0
    history.returns += 1
    history.returnedMs = nowMs
    const isHeldAtOnce = entry.isDeaf && this.#isAlone(entry, nowMs, observer, suspects)
    if (!isHeldAtOnce && (history.returns < 2 || isOneOfMany(history, observer))) return
    const maxMs = Math.max(quarantineMs, quarantineMaxMs)
    const heldMs = backoffMs(quarantineMs, maxMs, Math.max(0, history.returns - 2))
    const reason =
      history.returns > 1
        ? `it failed and returned ${history.returns} times`
        : 'it failed because it received nothing, and has just returned'
    if (heldMs > 0) this.#quarantineUntil(entry, nowMs + heldMs, reason)
  }

  /**
   * Records a suspicion, including one that was refuted before this node learned of it.
   *
   * @param times the number of suspicions since the last call
   */
  suspected(entry: Entry, nowMs: number, observer: Observer, times = 1): void {
    if (times <= 0) return
    const history = this.#historyOf(entry, nowMs)
    if (observer.score > observerScoreMax) return
    const counted = Math.min(times, missedRefutationsMax)
    // Cap the penalty so that it always decays to the release threshold 40 s after the last suspicion.
    history.penalty = Math.min(suppressPenalty, penaltyAt(history, nowMs) + counted)
    history.penaltyMs = nowMs
    this.#flapping.add(entry)
    if (!this.#quarantined.has(entry) && !this.#isFlapping(history, nowMs, observer)) return
    this.#quarantineUntil(entry, releaseAtMs(history), 'it often did not answer in time')
  }

  /** Returns when the next quarantine ends, or Infinity if there is none. */
  nextEndMs(): number {
    let next = Number.POSITIVE_INFINITY
    for (const { heldBack } of this.#quarantined) next = Math.min(next, heldBack?.untilMs ?? next)
    return next
  }

  /** Ends the expired quarantines and returns their members. */
  release(nowMs: number): Entry[] {
    const free: Entry[] = []
    for (const entry of this.#quarantined) {
      if (entry.heldBack === null || nowMs >= entry.heldBack.untilMs) free.push(entry)
    }
    for (const entry of free) this.#quarantined.delete(entry)
    return free
  }

  /** Clears the history of a node that has restarted. */
  forget(entry: Entry): void {
    entry.heldBack = null
    this.#histories.delete(entry)
    this.#quarantined.delete(entry)
    this.#flapping.delete(entry)
    this.#failures.delete(entry)
  }

  /** Whether to quarantine the member: it is suspected often, and few other members are. */
  #isFlapping({ penalty }: FlapHistory, nowMs: number, observer: Observer): boolean {
    const max = quarantinedMax(observer)
    return (
      penalty >= suppressPenalty &&
      this.#countFlapping(nowMs) <= max &&
      this.#quarantined.size < max
    )
  }

  /** Whether the member returned quickly and few others failed with it. */
  #isAlone(entry: Entry, nowMs: number, observer: Observer, suspects: number): boolean {
    const failedMs = this.#failures.get(entry) ?? Number.NEGATIVE_INFINITY
    if (nowMs - failedMs > quickReturnMs || observer.score > observerScoreMax) return false
    this.#forgetFailures(nowMs)
    return this.#failures.size + suspects <= observer.members * aloneShareMax
  }

  #forgetFailures(nowMs: number): void {
    for (const [entry, failedMs] of this.#failures) {
      if (nowMs - failedMs <= sameEventMs) return
      this.#failures.delete(entry)
    }
  }

  /** Counts the members whose penalty has not yet decayed. */
  #countFlapping(nowMs: number): number {
    for (const entry of this.#flapping) {
      if (this.#isCalm(entry, nowMs)) this.#flapping.delete(entry)
    }
    return this.#flapping.size
  }

  /** Quarantines a member, unless it already has a longer quarantine. */
  #quarantineUntil(entry: Entry, untilMs: number, reason: string): void {
    this.#quarantined.add(entry)
    if (entry.heldBack !== null && entry.heldBack.untilMs >= untilMs) return
    entry.heldBack = { reason, untilMs }
    entry.changed()
  }

  #isCalm(entry: Entry, nowMs: number): boolean {
    const history = this.#histories.get(entry)
    return history === undefined || penaltyAt(history, nowMs) <= reusePenalty
  }

  #historyOf(entry: Entry, nowMs: number): FlapHistory {
    return this.#histories.getOrInsert(entry, {
      outage: null,
      returns: 0,
      returnedMs: nowMs,
      penalty: 0,
      penaltyMs: nowMs,
    })
  }
}

/** Whether the member failed with so many others that the network is at fault. */
function isOneOfMany({ outage }: FlapHistory, observer: Observer): boolean {
  return outage !== null && outage.members.size > quarantinedMax(observer)
}

/** Maximum number of flapping members before the network is blamed instead. 0 in a two-node cluster. */
function quarantinedMax({ members }: Observer): number {
  return members <= 2 ? 0 : Math.max(1, members * quarantinedShareMax)
}

/** Returns when the penalty will have decayed enough for a release. */
function releaseAtMs({ penalty, penaltyMs }: FlapHistory): number {
  return penaltyMs + Math.ceil(penaltyDecayMs * Math.log(penalty / reusePenalty))
}

function penaltyAt({ penalty, penaltyMs }: FlapHistory, nowMs: number): number {
  return penalty * Math.exp(-(nowMs - penaltyMs) / penaltyDecayMs)
}
