import type { Clock, Logger } from '@nodosum/kernel'
import { type LogEvent, LogThrottle, logEvents } from '@nodosum/kernel/internal'
import { CrashLoops } from '../core/crash-loops.ts'
import { describeMember, type Member, type MemberChange } from '../core/member.ts'
import type { MembershipCore } from '../core/membership-core.ts'

const changeEvents = {
  joined: 'member.joined',
  suspect: 'member.suspect',
  alive: 'member.alive',
  failed: 'member.failed',
  left: 'member.left',
  draining: 'member.draining',
  updated: 'member.updated',
  restarted: 'member.restarted',
} as const satisfies Readonly<Record<MemberChange['kind'], LogEvent>>

/** Logs what happens to members, and keeps the history that reveals crash loops and frequent suspicions. */
export class MembershipDiagnostics {
  readonly #refutations = new FrequentRefutations()
  readonly #crashes = new CrashLoops()
  readonly #core: MembershipCore
  readonly #clock: Clock
  readonly #logger: Logger

  constructor(core: MembershipCore, clock: Clock, logger: Logger) {
    this.#core = core
    this.#clock = clock
    this.#logger = logger
  }

  get crashLoop(): ReturnType<CrashLoops['find']> {
    return this.#crashes.find(this.#clock.nowMs())
  }

  /** If peers frequently suspect this node, the likely cause; otherwise null. */
  get suspicionCause(): string | null {
    return this.#refutations.isOngoing(this.#clock.nowMs())
      ? unreachableAddress(this.#core.self)
      : null
  }

  memberChanged(change: MemberChange): void {
    const { kind, member } = change
    const event = changeEvents[kind]
    const fields = { event, peer_id: member.nodeId }
    // A member's details change with each schedule and application that it starts.
    const level = logEvents[event].levels[0]
    this.#logger[level](fields, `member ${describeMember(member)}: ${kind}`)
    this.#crashes.memberChanged(this.#clock.nowMs(), change)
  }

  memberGone(member: Member, reason: string): void {
    this.#crashes.memberGone(member)
    const fields = { event: 'member.gone', peer_id: member.nodeId, reason }
    this.#logger.info(fields, `member ${describeMember(member)}: gone (${reason})`)
  }

  wasAway(durationMs: number): void {
    const message = `this node was absent for ${Math.round(durationMs / 1_000)} s: it was paused or partitioned`
    this.#logger.warn({ event: 'self.away', duration_ms: durationMs }, message)
  }

  warnIfSuspected(): void {
    const { refutations } = this.#core.counters
    if (!this.#refutations.shouldWarn(this.#clock.nowMs(), refutations)) return
    const message = `this node is frequently suspected although it is running: ${unreachableAddress(this.#core.self)}`
    this.#logger.warn({ event: 'self.suspected', refutations }, message)
  }
}

/** This many refutations within `windowMs` indicate a persistent problem. */
const refutationsNeeded = 5
const windowMs = 60_000

/** The warning is repeated at this interval while the problem lasts. */
const warnAgainMs = 600_000

/**
 * Detects that peers keep suspecting this node although it is running. An occasional suspicion comes from a
 * lost packet or a pause. Frequent ones mean that peers cannot reach its advertised address.
 */
export class FrequentRefutations {
  /** The times of the latest refutations, oldest first. */
  #refutedMs: number[] = []
  #refutations = 0
  readonly #warnings = new LogThrottle(warnAgainMs)

  /** @param refutations the total number of refutations since startup */
  shouldWarn(nowMs: number, refutations: number): boolean {
    for (; this.#refutations < refutations; this.#refutations += 1) {
      this.#refutedMs = [...this.#refutedMs, nowMs].slice(-refutationsNeeded)
    }
    return this.isOngoing(nowMs) && this.#warnings.allows(nowMs)
  }

  /** Whether this node is currently being suspected frequently. */
  isOngoing(nowMs: number): boolean {
    const [first = Number.NEGATIVE_INFINITY] = this.#refutedMs
    return this.#refutedMs.length === refutationsNeeded && nowMs - first < windowMs
  }
}

/** Describes the likely cause of frequent suspicions. */
function unreachableAddress({ addresses: [address] }: Member): string {
  const where = address === undefined ? '' : ` ${address.host}:${address.udpPort}`
  return `peers cannot reach its advertised address${where}; check advertise.host, advertise.port and firewalls`
}
