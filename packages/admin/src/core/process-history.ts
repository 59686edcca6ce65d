import type { ClusterEvent } from './cluster-report.ts'
import { isPresent, type MemberState, type NodeReport } from './node-report.ts'
import { type PackedSamples, retainedS } from './sample-ring.ts'

/** Maximum number of events in a copy of a process's history. */
export const copiedEventsMax = 250

/** The second of the last sample and the sequence number of the last event that a reader has. */
export interface HistoryCursor {
  readonly samplesAfter: number
  readonly eventsAfter: number
}

/** The part of one process's history that follows a cursor. */
export interface HistoryDelta extends HistoryCursor {
  /** Increases with each push by the process itself, so it orders the copies. */
  readonly revision: number
  /** The process created this revision while closing, so no counts are missing. */
  readonly isFinal: boolean
  readonly samples: PackedSamples | null
  readonly events: readonly ClusterEvent[]
  readonly lastEvent: number
}

/** The history of one process, read from the process itself or from a copy. */
export interface ProcessHistory {
  readonly report: NodeReport
  after(cursor: HistoryCursor): HistoryDelta
}

/** An entry in a node's list of the departed processes whose history it holds. */
export interface HeldHistory extends Pick<NodeReport, 'nodeId' | 'bootId'> {
  readonly revision: number
}

type Process = Pick<NodeReport, 'nodeId' | 'bootId'>

/** Without a membership layer, a member's boot id is its node id, and it matches any process of that node. */
export function isProcessOf(member: Process, { nodeId, bootId }: Process): boolean {
  return member.nodeId === nodeId && (member.bootId === bootId || member.bootId === nodeId)
}

export function isRunning(
  report: Process,
  members: readonly (Process & { readonly state: MemberState })[],
): boolean {
  return members.some((member) => isPresent(member) && isProcessOf(member, report))
}

/** Whether a time is within the last 15 minutes. */
export function isRecent(atMs: number, nowMs: number): boolean {
  return nowMs - atMs < retainedS * 1_000
}
