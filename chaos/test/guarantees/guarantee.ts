import type { ErrorCode } from 'nodosum'
import type { Scene } from './scene.ts'
import type { Setup } from './setups.ts'

export interface Guarantee {
  readonly name: string
  /** The error with which a set-up rejects the calls up front; null where the guarantee holds. */
  readonly rejection?: (setup: Setup) => Rejection | null
  /** Default: every set-up. */
  readonly appliesTo?: (setup: Setup) => boolean
  /** It injects a fault of its own, so it runs alone, after the others. */
  readonly isDisruptive?: true
  /** It follows a job through several calls, so it runs after a rolling restart instead of during it. */
  readonly needsSameNodes?: true
  check(scene: Scene): Promise<void>
}

export interface Rejection {
  readonly code: ErrorCode
  readonly details?: object
}

export const needsStore = ({ store }: Setup): Rejection | null =>
  store === 'no store' ? { code: 'ERR_NODOSUM_CONFIG_INVALID' } : null
