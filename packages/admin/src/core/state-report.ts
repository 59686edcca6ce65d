/** One application's state per key: `entries`, `entriesMax` and `waiting` now, the rest since process start. */
export interface StateReport {
  readonly entries: number
  readonly entriesMax: number
  readonly waiting: number
  readonly uses: number
  readonly loads: number
  /** Entries removed at `entriesMax`. */
  readonly evicted: number
  /** Entries removed because they might have been stale. */
  readonly invalidated: number
  /** Entries received in a handover. */
  readonly received: number
  /** Entries whose handover failed. */
  readonly lost: number
}

/** One application's state per key, summed over the nodes that responded. */
export interface StateRow extends Omit<StateReport, 'entriesMax'> {
  /** The fraction of `entriesMax` in use on the fullest node. */
  readonly fullest: number
  readonly usesPerS: number
}
