import type { LaneSnapshot, TrafficTotals } from '../core/lane-record.ts'
import type { SessionCore } from '../core/session-core.ts'

/** The state of one session. */
export interface SessionSnapshot {
  readonly peer: string
  readonly peerBootId: string
  readonly id: string
  readonly isConnected: boolean
  /** Cumulative traffic of all streams, including the control stream. */
  readonly traffic: TrafficTotals
  /** Bytes that the peer has not acknowledged. */
  readonly bufferedBytes: number
  /** Bytes received but not yet delivered. */
  readonly heldBytes: number
  /** Open lanes of both directions. */
  readonly lanesOpen: number
  /** Idle lanes that this end has closed. */
  readonly lanesClosedIdle: number
  /** Incoming lanes that this end refused. */
  readonly lanesRefused: number
  /** Outgoing lanes that the peer refused. */
  readonly lanesRefusedByPeer: number
  /** Lanes without an owner that this end has closed. */
  readonly lanesReaped: number
  /** The open lanes and the last closed ones, up to the requested number. */
  readonly lanes: readonly LaneSnapshot[]
}

/** Returns the part of a snapshot that describes the lanes and their traffic. */
export function snapshotLanes(
  core: SessionCore,
  nowMs: number,
  lanesMax: number,
): Omit<SessionSnapshot, 'peer' | 'peerBootId' | 'id' | 'isConnected'> {
  const { totals } = core.lifecycle
  return {
    traffic: totals.traffic(core.streams()),
    bufferedBytes: core.bufferedBytes,
    heldBytes: core.heldBytes,
    lanesOpen: core.lanes,
    lanesClosedIdle: totals.closedIdle,
    lanesRefused: totals.refusedLanes,
    lanesRefusedByPeer: totals.refusedByPeer,
    lanesReaped: totals.reaped,
    lanes: core.lifecycle.snapshots(nowMs, lanesMax),
  }
}
