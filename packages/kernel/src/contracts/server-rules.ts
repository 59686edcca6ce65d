import type { NodeId } from '../core/names.ts'
import type { NodosumError } from '../core/nodosum-error.ts'

/**
 * Applies a node's current access rules to the members that run an application. A member that is not identified
 * yet is allowed, so ask again once its session is open, before anything is written.
 */
export interface ServerRules {
  /** Whether an enforced rule names the servers of the application. */
  restricts(application: string): boolean
  /** False for a member with a shared certificate, until it has connected. */
  isIdentified(node: NodeId): boolean
  allows(application: string, node: NodeId): boolean
  /** Returns null if `allows` is true; otherwise `ACL_DENIED` with `details.deniedServer`. */
  denial(application: string, node: NodeId): NodosumError | null
  /** From now on, only the members that may send requests to the application may run it. */
  limitToCallers(application: string): void
}
