/** What attempts need from the layer that receives jobs and runs handlers. */

import type { NodeId } from '@nodosum/kernel'

/** The session with the node that holds a job's claim. It may be this node. */
export interface Holder {
  readonly peer: NodeId
  readonly closed: boolean
  readonly isUnreachable?: boolean | undefined
  readonly isPeerAway?: boolean | undefined
}

/** Whether a job may use a key. Another object is the failure of the key's first call, or reports its reuse. */
export type KeyVerdict = 'granted' | 'busy' | 'done' | DoneFor | object

/** The key is used, and its caller is known. */
export interface DoneFor {
  readonly doneFor: string
  /** Set if the key's first call has failed. */
  readonly failure?: object
}
