import type { NodeOptions } from 'nodosum'
import type { MemberSettings } from '../../cluster/member-settings.ts'
import type { Cell } from './cells.ts'

/** The default timeout of a request. Messages and streams get the same. */
export const timeoutMs = 5_000

export interface GoodputSettings extends MemberSettings {
  readonly cell: Cell
  readonly role: 'caller' | 'server'
  readonly servers: readonly string[]
  readonly transport: NodeOptions['transport']
}

/** A period of constant load. */
export interface Step {
  /** Offered load ÷ capacity. */
  readonly load: number
  readonly forMs: number
}

export type GoodputOrder =
  /** Caller: connects to all servers and warms up the request path. */
  | { readonly order: 'warm-up'; readonly requests: number }
  /** Caller: saturates each server in a closed loop. Returns each server's calls of the main method per second. */
  | { readonly order: 'measure-capacity'; readonly forMs: number }
  /** Caller: runs the steps in an open loop, without a pause between them. Returns a `StepResult` for each. */
  | { readonly order: 'offer'; readonly capacityPerSecond: number; readonly steps: readonly Step[] }
  /** Server: multiplies the duration of its handlers. */
  | { readonly order: 'slow-down'; readonly factor: number }
  /** Returns the `NodeStats`. */
  | { readonly order: 'stats' }

export interface StepResult extends Step {
  /** Calls that the schedule contained. */
  readonly intended: number
  /** Calls that the caller made on time. */
  readonly offered: number
  /** Handler time of the answers that arrived in the last three quarters of the step ÷ capacity. */
  readonly goodput: number
  /** Outcomes of the step's calls: `answered` or an error code. */
  readonly outcomes: Readonly<Record<string, number>>
  /** The part of `outcomes` that belongs to the second method. */
  readonly secondOutcomes: Readonly<Record<string, number>>
  readonly answerP50Ms: number
  readonly answerP99Ms: number
  readonly failureP99Ms: number
  /** Start of the last failed call, relative to the step; null if none failed. */
  readonly lastFailedMs: number | null
}

export interface NodeStats {
  /** Handlers that finished before their caller's deadline. */
  readonly finishedInTime: number
  /** Handlers that started after it. */
  readonly startedLate: number
  /** Handlers that started before it and finished after it. */
  readonly finishedLate: number
  readonly stalledConnections: number
}
