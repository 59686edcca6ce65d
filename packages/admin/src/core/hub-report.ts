/** A node's use of hubs. The counters are totals since its start, so a former hub keeps them. */
export interface HubReport {
  readonly isHub: boolean
  /** The node's own sessions that run through a hub. */
  readonly sessions: number
  /** How often one of those sessions has left a stalled route for another hub. */
  readonly rerouted: number
  readonly forwardedRecords: number
  readonly forwardedBytes: number
  /** Records that the node could not forward. Their sessions send the data again. */
  readonly droppedRecords: number
  /** How often the node has asked a pair to connect directly, because it was busy or its buffers were full. */
  readonly sentDirect: number
  /** The bytes that wait for slow receivers. */
  readonly waitingBytes: number
}

/** A node's use of hubs, with the recent rates of what it forwards. */
export interface HubRow extends Omit<HubReport, 'isHub'> {
  readonly forwardedRecordsPerS: number
  readonly forwardedBytesPerS: number
}

/** The part of a `HubsSnapshot` of `@nodosum/topology` that the admin API uses. */
export interface HubStats extends Omit<HubReport, 'sessions'> {
  readonly routes: readonly { readonly peer: string; readonly via: string }[]
}

/** Leaves out the routes, which travel with the links and are fetched less often. */
export function hubReport(stats: HubStats): HubReport {
  return {
    isHub: stats.isHub,
    sessions: stats.routes.length,
    rerouted: stats.rerouted,
    forwardedRecords: stats.forwardedRecords,
    forwardedBytes: stats.forwardedBytes,
    droppedRecords: stats.droppedRecords,
    sentDirect: stats.sentDirect,
    waitingBytes: stats.waitingBytes,
  }
}
