import type { MemberRecord } from '../contracts/cluster-members.ts'

/** Up to this many members, a new one can answer all others at once. */
const smallClusterMax = 8
/** The time that a new member gets to reach each of the others, and all of them. */
const patience = { perMemberMs: 300, maxMs: 30_000 }

type Started = Pick<MemberRecord, 'bootId' | 'startedMs'> | undefined

/**
 * Of two members, the one that started later makes the first contact, at its own pace. If all others turned to it at once,
 * each pair would do everything twice, and the calls of the new member would time out behind that work.
 *
 * @returns how long this node leaves the first contact to the peer; 0 if it goes first; null if neither does
 */
export function firstContactDelayMs(self: Started, peer: Started, members: number): number | null {
  if (members <= smallClusterMax) return null
  if (self?.startedMs === undefined || peer?.startedMs === undefined) return null
  const isFirst =
    self.startedMs === peer.startedMs ? self.bootId < peer.bootId : self.startedMs > peer.startedMs
  return isFirst ? 0 : Math.min(members * patience.perMemberMs, patience.maxMs)
}
