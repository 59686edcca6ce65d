import type { ClusterEvent } from './cluster-report.ts'
import { recoveryEvents } from './delivery-incidents.ts'
import type { DepartedProcess } from './known-node.ts'
import { addressOf, type SeenMember } from './merge-reports.ts'
import { isDisposed, isPresent, type NodeReport } from './node-report.ts'

/** A process may have ended this long before its peers noticed. */
const detectionMs = 30_000

/** As long as the member list keeps other failed members. */
const unlistedShownMs = 270_000

/** The failure of a member that is gone for good, and whose loss does not reduce capacity. */
export interface PastFailure {
  readonly member: Pick<SeenMember, 'nodeId' | 'process'>
  readonly failedAtMs: number
  /** The member that replaced it. Null if it needs no replacement, because it took no work. */
  readonly successor: string | null
}

interface Observations {
  readonly members: readonly SeenMember[]
  /** The latest report of each member. Members without an admin service have none. */
  readonly last: ReadonlyMap<string, NodeReport>
  readonly departed: readonly DepartedProcess[]
  /** The events of all nodes, newest first. */
  readonly events: readonly ClusterEvent[]
  readonly atMs: number
}

interface Lifetime {
  readonly member: SeenMember
  readonly startedAtMs: number
  /** The last time at which it is known to have run. */
  readonly seenAtMs: number
  readonly failedAtMs: number
}

/**
 * Pairs each gone member with a process that started later and runs its applications. One process replaces one
 * member. A successor that has failed too still counts, because its own failure is reported.
 */
export function findPastFailures(observed: Observations): readonly PastFailure[] {
  const { members, last } = observed
  const unlisted = findUnlisted(observed)
  if (!members.some(isDisposed)) return unlisted
  const events = Map.groupBy(observed.events, ({ node }) => node)
  const lifetimes = members
    .filter(({ state }) => state !== 'left')
    .map((member) => lifetimeOf(member, events.get(member.nodeId) ?? [], observed))
  const unpaired = new Set(
    lifetimes
      .filter(({ member }) => !unlisted.some(({ successor }) => successor === member.nodeId))
      .toSorted((a, b) => a.startedAtMs - b.startedAtMs),
  )
  const hasApplications = members.some((one) => isPresent(one) && one.applications.length > 0)
  return lifetimes
    .filter(({ member }) => isDisposed(member))
    .sort((a, b) => a.seenAtMs - b.seenAtMs)
    .flatMap(({ member, seenAtMs, failedAtMs }): readonly PastFailure[] => {
      const wasDraining = last.get(member.nodeId)?.drain != null
      if (wasDraining || (hasApplications && member.applications.length === 0))
        return [{ member, failedAtMs, successor: null }]
      const next = [...unpaired].find(
        (one) =>
          one.startedAtMs > seenAtMs &&
          member.applications.every((name) => one.member.applications.includes(name)),
      )
      if (next === undefined) return []
      unpaired.delete(next)
      return [{ member, failedAtMs, successor: next.member.nodeId }]
    })
    .concat(unlisted)
    .sort((a, b) => a.failedAtMs - b.failedAtMs)
}

/** Finds the failed processes that the member list has dropped because another member took their address. */
function findUnlisted({ members, departed, events, atMs }: Observations): readonly PastFailure[] {
  const listed = new Set(members.map(({ nodeId }) => nodeId))
  const byAddress = new Map(members.map((member) => [addressOf(member), member.nodeId]))
  return departed.flatMap(({ isFinal, report: { nodeId, address, startedAtMs } }) => {
    const successor = address ? byAddress.get(address) : undefined
    if (isFinal || listed.has(nodeId) || successor === undefined) return []
    const failure = events.findLast(
      (one) => one.event === 'member.failed' && one.node === nodeId && one.atMs >= startedAtMs,
    )
    if (failure === undefined || atMs - failure.atMs >= unlistedShownMs) return []
    return [{ member: { nodeId }, failedAtMs: failure.atMs, successor }]
  })
}

/** @param events the events about this member, newest first */
function lifetimeOf(
  member: SeenMember,
  events: readonly ClusterEvent[],
  { last, atMs }: Observations,
): Lifetime {
  const report = last.get(member.nodeId)
  const firstMs = (name: string, fromMs: number): number | undefined =>
    events.findLast((one) => one.event === name && one.atMs >= fromMs)?.atMs
  const aliveAtMs = events.find(({ event }) => recoveryEvents.has(event))?.atMs ?? 0
  const startedAtMs = report?.startedAtMs ?? firstMs('member.joined', 0) ?? 0
  const failedAtMs = firstMs('member.failed', aliveAtMs) ?? atMs
  // A node reports after each membership change, so its last report is later than the joins that it saw.
  const signMs = report?.atMs ?? firstMs('member.suspect', aliveAtMs) ?? failedAtMs
  const seenAtMs = Math.max(startedAtMs, signMs, failedAtMs - detectionMs)
  return { member, startedAtMs, seenAtMs, failedAtMs }
}
