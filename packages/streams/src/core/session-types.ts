/** Types that several parts of a session need. */
import type { NodosumError } from '@nodosum/kernel'
import type { Goodbye } from '../wire/hello.ts'
import type { SessionBudgets } from './byte-budget.ts'
import type { LaneCounts } from './lane-counts.ts'
import type { ReceiveStream } from './receive-stream.ts'
import type { SlabPool } from './slab-pool.ts'

/** Receives what arrives on a session. Its methods are called synchronously and must not throw. */
export interface SessionHandler {
  /** A message on the control stream. Its type is 0x10 or above. */
  control(type: number, bytes: Uint8Array, start: number, end: number): void
  /** The peer opened a lane. Set its `receiver` before returning, or `refusal` to say why not. */
  lane(lane: ReceiveStream): void
  /** True when nothing is pending: no unconfirmed message, no running handler. */
  idle(): boolean
  /**
   * The session has no connection and the port of the peer refuses new ones. Work that another node can
   * do should move there. The session stays, and delivers what it holds if the same process returns.
   */
  unreachable?(reason: NodosumError): void
  /** The peer has been unreachable for `refusalGraceMs`: callers should stop waiting. The session stays. */
  graceExpired?(reason: NodosumError): void
  /** @param unknown frames that may or may not have arrived */
  closed(reason: NodosumError, unknown: readonly UnknownOutcome[]): void
}

/** How long a session is kept without a connection, in milliseconds. */
export interface RetentionTimes {
  readonly afterFailureMs: number
  readonly mostMs: number
}

/** Limits and times of one session. */
export interface SessionLimits {
  readonly messageBytesMax: number
  readonly laneBufferBytesMax: number
  /** The receive window that a lane starts with. */
  readonly laneWindowBytesMin: number
  /** The largest receive window of a lane. */
  readonly laneWindowBytes: number
  readonly scheduledWaitMaxMs: number
  readonly pathSpareBytes: number
  readonly controlBufferBytesMax: number
  readonly lanesPerSessionMax: number
  readonly lanesPerApplicationMax: number
  readonly laneIdleMs: number
  readonly leakAfterMs: number
  readonly acknowledgeBytes: number
  readonly acknowledgeWithinMs: number
  readonly retention: RetentionTimes
}

export interface SessionCoreOptions {
  readonly nowMs: number
  readonly limits: SessionLimits
  readonly pool: SlabPool
  readonly budgets: SessionBudgets
  /** The receive window that the peer gives each new lane. */
  readonly peerWindowBytes: number
  readonly laneCounts: LaneCounts
  /** Returns the next lane serial number, which all sessions of a process share. */
  readonly nextSerial: () => number
  /** Called when the session has something to send, once until the next `turn`. */
  readonly onDirty: () => void
}

/** Bytes to write to one stream of the connection. */
export interface Write {
  /** @deprecated Omit it: it has no effect. */
  readonly kind?: 'write'
  readonly stream: number
  readonly bytes: Uint8Array
  /** Follows `bytes` directly, so that the body of a large frame is not copied. */
  readonly tail: Uint8Array | null
}

/** State of one connection of a session. */
export interface ConnectionState {
  /** A later connection carries the session, so what arrives on this one is ignored. */
  isFenced: boolean
  /** The peer has sent RESUME, so this end knows what has arrived and may send. */
  peerHasResumed: boolean
  /** Bytes received on its lanes. */
  arrivedBytes: number
}

/** Why a session ends. */
export type SessionEnding =
  | { readonly kind: 'broken'; readonly what: string }
  | { readonly kind: 'goodbye'; readonly goodbye: Goodbye }
  | { readonly kind: 'expired' }
  | { readonly kind: 'peerEnded' }

/** Frames of one stream that may or may not have arrived. */
export interface UnknownOutcome {
  readonly stream: number
  /** Sequences of the first and last frame. */
  readonly from: number
  readonly to: number
}

/** Something without an owner that was found and closed. */
export interface Reaped {
  readonly kind: 'lane' | 'byte stream' | 'session'
  readonly name: string
  readonly why: string
}
