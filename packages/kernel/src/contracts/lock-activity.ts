/** One node's part in a lock, which the quorum layer reports and the admin API merges. Times are Unix milliseconds. */
export interface LockActivity {
  readonly name: string
  readonly lease: { readonly token: number; readonly sinceMs: number } | null
  readonly waiters: number
  readonly waitingSinceMs: number | null
  /** The holder that the waiters' last poll found. */
  readonly blockedBy: string | null
  /** Set for a singleton that keeps crashing or cannot take part in its election. */
  readonly problem: string | null
}
