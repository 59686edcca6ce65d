import { type Departure, type GoneReason, type LostProcess, mayReturn } from './departure.ts'
import type { Entry } from './entry.ts'
import type { FailureDetector } from './failure-detector.ts'
import type { NodeState } from './node-state.ts'
import type { PortChecks } from './port-checks.ts'
import type { RegistryWitness } from './registry-witness.ts'
import type { Timer } from './timers.ts'

const reviewMs = 1_000
/** A port must refuse connections for this long, which outlasts the restart of a proxy. */
const refusingMs = 5_000
/** The pause between probes of a port that does not refuse. */
const reprobeMs = 10_000
const silentMs = 180_000
/** How long after its departure a gone member stays in the member list. */
const listedMs = 270_000
/** A last packet or renewal can arrive this long after its process has ended. */
const inFlightMs = 1_000
/** A member that is cut off renews its row every second, so it has ended this long after its last sign. */
const afterSignMs = 2_000
/** A suspect that is cut off takes longer than this to give up on its peers and go on without them. */
const noticeMs = 3_000
/** Gossip has announced a new member by this time. */
const spreadMs = 10_000
/** Unlisted entries that are kept. Any one address on the other side is enough to heal a partition. */
const unlistedMax = 64

/** Decides whether a member that has left or failed is gone for good, and forgets it in time. */
export class Departures {
  readonly #state: NodeState
  readonly #ports: PortChecks
  readonly #registry: RegistryWitness
  readonly #detector: FailureDetector
  readonly #timer: Timer
  /** The latest failed processes whose nodes have restarted. */
  readonly #restarted: LostProcess[] = []

  constructor(
    state: NodeState,
    ports: PortChecks,
    registry: RegistryWitness,
    detector: FailureDetector,
  ) {
    this.#state = state
    this.#ports = ports
    this.#registry = registry
    this.#detector = detector
    this.#timer = state.timers.create((nowMs) => this.review(nowMs))
  }

  /** Call when a member has departed, or may have taken the address of one that has. */
  reviewSoon(nowMs: number): void {
    if (this.#state.table.down.size > 0) this.#timer.set(nowMs)
  }

  review(nowMs: number): void {
    let nextMs = Number.POSITIVE_INFINITY
    for (const [entry, departure] of this.#departed()) {
      this.#judge(nowMs, entry, departure)
      const unlistMs = departure.sinceMs + listedMs
      if (departure.gone === null) {
        this.#probe(nowMs, entry, departure)
        const dueMs = nowMs < unlistMs ? this.#nextReviewMs(nowMs, departure) : nowMs + reprobeMs
        nextMs = Math.min(nextMs, dueMs)
      } else if (nowMs < unlistMs) nextMs = Math.min(nextMs, unlistMs)
    }
    this.#evict()
    if (Number.isFinite(nextMs)) this.#timer.set(nextMs)
  }

  /** Moves a review forward to the next probe of a member, so that both share a wake-up from then on. */
  #nextReviewMs(nowMs: number, { probedMs, sinceMs }: Departure): number {
    const silentAtMs = sinceMs + silentMs
    const dueMs = Math.min(
      nowMs + reviewMs,
      silentAtMs > nowMs ? silentAtMs : Number.POSITIVE_INFINITY,
    )
    // A port that may have begun to refuse keeps its rhythm, or the verdict would come later.
    if (nowMs - probedMs < reviewMs || this.#state.options.probePeriodMs < reviewMs) return dueMs
    const { nextProbeMs } = this.#detector
    return nextProbeMs > nowMs ? Math.min(dueMs, nextProbeMs) : dueMs
  }

  /** Returns the failed processes, and those that only the table of nodes shows. */
  lost(nowMs: number): LostProcess[] {
    const failed = this.#departed()
      .filter(([, { isFailure }]) => isFailure)
      .map(([entry, departure]) => this.#describe(nowMs, entry, departure))
    const strangers = this.#registry
      .unreached()
      .filter((one) => this.#state.table.process(one) === undefined)
      .map(({ nodeId, bootId, sinceMs, renewedMs }) => {
        const mayRunUntilMs = Math.min(nowMs, renewedMs + afterSignMs)
        return {
          nodeId,
          bootId,
          mayHaveRunApart: renewedMs - sinceMs >= spreadMs,
          mayRunUntilMs,
          isGone: false,
        }
      })
    return [...this.#restarted, ...failed, ...strangers]
  }

  /** Call before an entry passes to the next process of its node. */
  restarting(nowMs: number, entry: Entry): void {
    if (entry.departure?.isFailure !== true) return
    this.#restarted.push({ ...this.#describe(nowMs, entry, entry.departure), isGone: true })
    if (this.#restarted.length > unlistedMax) this.#restarted.shift()
  }

  #describe(nowMs: number, entry: Entry, departure: Departure): LostProcess {
    const { nodeId, bootId, suspectedForMs } = entry
    const drainEndMs = unseenDrainEndMs(entry, departure)
    const mayRunUntilMs = Math.min(
      nowMs,
      drainEndMs ?? this.#mayRunUntilMs(nowMs, entry, departure),
    )
    const apartMs = departure.sinceMs + Math.min(inFlightMs, noticeMs - suspectedForMs)
    const isGone = departure.gone !== null && nowMs >= (drainEndMs ?? nowMs)
    return { nodeId, bootId, mayRunUntilMs, mayHaveRunApart: mayRunUntilMs > apartMs, isGone }
  }

  #departed(): (readonly [Entry, Departure])[] {
    return [...this.#state.table.down].flatMap((entry) =>
      entry.departure === null ? [] : [[entry, entry.departure] as const],
    )
  }

  #judge(nowMs: number, entry: Entry, departure: Departure): void {
    const { gone: before, isListed: wasListed } = departure
    departure.unobservedUntilMs = this.#unobservedUntilMs(nowMs, entry, departure)
    // The verdict stands until there is a new sign of life, also when the table becomes unavailable.
    const isSettled = nowMs - signOfLifeMs(entry) > reprobeMs
    departure.gone = this.#reason(nowMs, entry, departure) ?? (isSettled ? before : null)
    departure.isListed = isListed(nowMs, entry, departure)
    if ((before === null) === (departure.gone === null) && wasListed === departure.isListed) return
    entry.changed()
    const reason = before === null ? departure.gone : null
    this.#state.push({ kind: 'departure', member: entry.member, reason })
  }

  #reason(nowMs: number, entry: Entry, departure: Departure): GoneReason | null {
    if (entry.state === 'left') return 'left'
    const { sinceMs, refused, replacedMs } = departure
    if (entry.wasDraining && !hasOutlived(entry, sinceMs)) return 'drained'
    if (replacedMs !== null && !hasOutlived(entry, replacedMs)) return 'replaced'
    // A firewall refuses connections too, but then the row is still renewed.
    const keepsRefusing = refused !== null && refused.lastMs - refused.firstMs >= refusingMs
    if (keepsRefusing && !hasOutlived(entry, refused.firstMs)) return 'refused'
    const quietMs = nowMs - signOfLifeMs(entry)
    if (this.#registry.isUnrenewed(entry) && quietMs > reprobeMs) return 'unrenewed'
    // This node does not listen to an excluded member, so its silence means nothing.
    if (entry.hasDisk || entry.excludedAs !== null) return null
    return Math.min(quietMs, nowMs - sinceMs) >= silentMs ? 'silent' : null
  }

  #unobservedUntilMs(nowMs: number, entry: Entry, departure: Departure): number {
    if (departure.gone !== null) return departure.unobservedUntilMs
    return entry.renewedMs === null ? nowMs : this.#registry.blindUntilMs(nowMs)
  }

  #mayRunUntilMs(nowMs: number, entry: Entry, departure: Departure): number {
    const { sinceMs, refused, replacedMs } = departure
    const ends = [refused?.firstMs ?? null, replacedMs, entry.wasDraining ? sinceMs : null]
    const unobservedMs = this.#unobservedUntilMs(nowMs, entry, departure)
    return Math.min(
      nowMs,
      Math.max(unobservedMs, signOfLifeMs(entry) + afterSignMs),
      ...ends.flatMap((endMs) => (endMs === null || hasOutlived(entry, endMs) ? [] : [endMs])),
    )
  }

  #probe(nowMs: number, entry: Entry, { refused, probedMs }: Departure): void {
    const isDeciding = refused !== null && refused.lastMs - refused.firstMs < refusingMs
    if (nowMs - probedMs >= (isDeciding ? reviewMs : reprobeMs))
      this.#ports.confirmEnd(nowMs, entry)
  }

  /** Keeps removed members, which must not rejoin, and prefers those that may be behind a partition. */
  #evict(): void {
    const unlisted = this.#departed().filter(
      ([entry, { isListed }]) => !isListed && !entry.wasRemoved,
    )
    unlisted.sort(
      ([, a], [, b]) => Number(mayReturn(b)) - Number(mayReturn(a)) || b.sinceMs - a.sinceMs,
    )
    for (const [entry] of unlisted.slice(unlistedMax)) this.#state.table.drop(entry)
  }
}

function signOfLifeMs({ renewedMs, packetMs, linkActiveMs }: Entry): number {
  return Math.max(renewedMs ?? Number.NEGATIVE_INFINITY, packetMs, linkActiveMs)
}

function hasOutlived(entry: Entry, endMs: number): boolean {
  return signOfLifeMs(entry) > endMs + inFlightMs
}

/** Without a table of nodes, nothing shows whether a draining member goes on behind a partition. */
function unseenDrainEndMs(entry: Entry, departure: Departure): number | null {
  const { gone, refused, replacedMs, sinceMs } = departure
  const isUnseen = entry.renewedMs === null && refused === null && replacedMs === null
  return gone === 'drained' && isUnseen ? sinceMs + silentMs : null
}

function isListed(nowMs: number, entry: Entry, { gone, sinceMs }: Departure): boolean {
  // Jobs may be on the disk of a failed member.
  if (gone === null || (entry.state === 'failed' && entry.hasDisk)) return true
  return gone !== 'replaced' && nowMs - sinceMs < listedMs
}
