import type { Clock } from '@nodosum/kernel'
import { cohortTag, reservedPrefix } from '@nodosum/kernel/internal'
import type { Member as KnownMember } from '@nodosum/membership'
import type { MemberChangeKind } from '@nodosum/membership/internal'
import { isInternal } from './internal-applications.ts'

/** A cluster member, as seen by this node. */
export interface Member {
  readonly nodeId: string
  /** 32 hexadecimal characters; changes at every process start. */
  readonly bootId: string
  readonly state: 'alive' | 'suspect' | 'failed' | 'left' | 'draining'
  readonly addresses: readonly { host: string; udpPort: number; tcpPort: number }[]
  readonly tags: Readonly<Record<string, string>>
  /** The member's cohort (a group of nearby nodes), if it has one. */
  readonly cohort?: string
  /** Ids of the applications that this member runs. */
  readonly applications: readonly string[]
  /**
   * Set while the member is quarantined for flapping. Until this time its state is `failed` and it receives
   * no new work.
   */
  readonly heldBackUntil?: Date
  /** Its host name and process id, which lead to its pod. The nodes of a test cluster announce none. */
  readonly process?: { readonly host: string; readonly pid: number }
  /** Set on a failed member whose process has ended for good. It is listed for less than five minutes. */
  readonly isGone?: true
  /** Set on a failed member with a `dataDirectory`. It stays listed when it is gone, because of its jobs. */
  readonly hasDataDirectory?: true
  /**
   * Set on the current hubs in `members()` of a node with the option `hubs`. The role follows from the whole
   * member list, so the record in a membership event lacks it.
   */
  readonly isHub?: true
}

/** A membership event, with the member's current record. */
export interface MemberChange {
  /** `updated`: its tags, applications or addresses changed. `restarted`: a new process has the same id. */
  readonly kind: MemberChangeKind
  readonly member: Member
}

/** Caches the public form of each member record. Records are immutable, so entries never go stale. */
const shown = new WeakMap<KnownMember, Member>()

/** Converts a member record to its public form, with dates and without internal tags or applications. */
export function shownMember(member: KnownMember, clock: Clock): Member {
  let known = shown.get(member)
  if (known === undefined) {
    const { heldBack, startedMs: _, ...rest } = member
    const given = Object.entries(member.tags).filter(([name]) => !name.startsWith(reservedPrefix))
    const cohort = member.tags[cohortTag]
    known = {
      ...rest,
      tags: Object.fromEntries(given),
      applications: member.applications.filter((id) => !isInternal(id)),
      ...(cohort !== undefined && { cohort }),
      ...(heldBack && { heldBackUntil: wallTime(heldBack.untilMs, clock) }),
    }
    shown.set(member, known)
  }
  return known
}

/** Converts a monotonic timestamp to a date. */
export function wallTime(atMs: number, clock: Clock): Date {
  return new Date(clock.wallMs() + atMs - clock.nowMs())
}
