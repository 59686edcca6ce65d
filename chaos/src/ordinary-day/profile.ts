import { type CallKind, callKinds, type Policy, policies } from './records.ts'

/** What the app does in a day, and the limits that the judge applies to it. */
export interface Profile {
  /** The outside traffic makes these calls. */
  readonly kinds: readonly CallKind[]
  /** The mean time between two calls of the outside traffic to one replica. */
  readonly callEveryMs: number
  /** The outside traffic skips a call while its replica has this many of that kind in flight. Default: no limit. */
  readonly callsAtOnceMax?: number
  /** The longest work of a handler, and the longest delay of a job. */
  readonly workMsMax: number
  /** Whether handlers make calls of their own. */
  readonly hasNestedCalls: boolean
  /** The app runs a schedule with each of these policies for missed ticks. */
  readonly policies: readonly Policy[]
  readonly hasSingleton: boolean
  readonly timeoutMs: number
  /** The lease of a lock. */
  readonly leaseMs: number
  /** The longest acceptable duration of `createNode`. */
  readonly joinMsMax: number
  /** How long after a fault all work must have resumed. */
  readonly resumeMsMax: number
  /** How long the last jobs may take. */
  readonly settleMsMax: number
}

export const everyday: Profile = {
  kinds: callKinds,
  callEveryMs: 200,
  workMsMax: 5_000,
  hasNestedCalls: true,
  policies,
  hasSingleton: false,
  // It covers a backlog, a nested call and a pause, and ends before the 30 s of a drain.
  timeoutMs: 25_000,
  leaseMs: 8_000,
  joinMsMax: 60_000,
  resumeMsMax: 90_000,
  // The jobs of a killed replica may wait for their leases of 30 s.
  settleMsMax: 60_000,
}
