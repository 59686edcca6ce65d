import type { NodosumError } from '@nodosum/kernel'
import type { UnknownOutcome } from '@nodosum/kernel/internal'
import type { SessionLimits } from '../options.ts'
import type { Goodbye } from '../wire/hello.ts'
import type { SessionBudgets } from './byte-budget.ts'
import type { LaneCounts } from './lane-counts.ts'
import type { ReceiveStream } from './receive-stream.ts'
import type { SlabPool } from './slab-pool.ts'

/** Receives the events of a session. Its methods are called synchronously and must not throw. */
export interface SessionHandler {
  /** A message on the control stream. Its type is 0x10 or above. */
  control(type: number, bytes: Uint8Array, start: number, end: number): void
  /** Called when the peer opens a lane. Before returning, set `receiver` to accept or `refusal` to refuse. */
  lane(lane: ReceiveStream): void
  /** True when nothing is pending: no unconfirmed message, no running handler. */
  idle(): boolean
  /**
   * Called when the session is disconnected and the peer's port refuses connections. Work that another node
   * can do should move there. The session stays open, and delivers its buffered messages if the same process
   * returns.
   */
  unreachable?(reason: NodosumError): void
  /** Called once the peer has been unreachable for `refusalGraceMs`. Stop waiting; the session stays open. */
  graceExpired?(reason: NodosumError): void
  /** @param unknown frames that may or may not have arrived */
  closed(reason: NodosumError, unknown: readonly UnknownOutcome[]): void
}

export interface SessionCoreOptions {
  readonly nowMs: number
  readonly limits: SessionLimits
  readonly pool: SlabPool
  readonly budgets: SessionBudgets
  /** The receive window that the peer gives each new lane. */
  readonly peerWindowBytes: number
  readonly laneCounts: LaneCounts
  /** Returns the next lane serial number. All sessions of a process share one counter. */
  readonly nextSerial: () => number
  /** Called when the session has data to send, at most once per `turn`. */
  readonly onDirty: () => void
}

/** Bytes to write to one stream of the connection. */
export interface Write {
  readonly stream: number
  readonly bytes: Uint8Array
  /** More bytes to write right after `bytes`. Kept separate to avoid copying a large frame's body. */
  readonly tail: Uint8Array | null
}

/** State of one connection of a session. */
export interface ConnectionState {
  /** A newer connection has taken over, so data on this one is ignored. */
  isFenced: boolean
  /** The peer has sent RESUME, so this end knows where to continue sending. */
  peerHasResumed: boolean
  /** Bytes received on the lanes of this connection. */
  arrivedBytes: number
}

/** Why a session ends. */
export type SessionEnding =
  | { readonly kind: 'broken'; readonly what: string }
  | { readonly kind: 'goodbye'; readonly goodbye: Goodbye }
  | { readonly kind: 'expired' }
  | { readonly kind: 'peerEnded' }

/** A leaked resource that the reaper closed. */
export interface Reaped {
  readonly kind: 'lane' | 'byte stream' | 'session'
  readonly name: string
  readonly why: string
}
