/** What messaging counts for a canary analysis, and the admin API judges. */

/** One canary analysis. The canary is the members that have the tag with this value. */
export interface CanaryWatch {
  readonly id: string
  readonly tag: string
  readonly value: string
}

export interface MethodCounts {
  readonly application: string
  readonly method: string | null
  /** Calls to the canary, calls from it to other nodes, or calls between other nodes. */
  readonly side: 'to' | 'from' | 'others'
  /** Attempts that have ended. */
  calls: number
  failed: number
  running: number
  /** The error code of the last failure. */
  error: string | null
}

/** A canary node that keeps failing calls of a method, counted since the first of those failures. */
export interface Outage {
  readonly application: string
  readonly method: string | null
  /** Of calls that end together only the first counts, because one pause can fail them all. */
  calls: number
  failed: number
  error: string
  /** The calls of the method on other nodes in the meantime, and those of them that failed. */
  otherCalls: number
  otherFailed: number
}

/** The call outcomes that one node has counted for a canary analysis. */
export interface CanaryCounts {
  readonly methods: readonly Readonly<MethodCounts>[]
  /** Whether calls went uncounted, because there were too many methods. */
  readonly isTruncated: boolean
  /** Absent if there are none. */
  readonly outages?: readonly Readonly<Outage>[]
}
