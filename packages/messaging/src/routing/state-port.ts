import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { shareOf } from './rendezvous.ts'

export const stateChannelPrefix = 'nodosum.state.'

/** The internal application that the nodes with an application's state per key announce. */
export function stateChannelOf(application: string): ApplicationId {
  // Hashed, because the application's own id may already have the maximum length.
  const hash = (shareOf(application) * 2 ** 32).toString(16).padStart(8, '0')
  return `${stateChannelPrefix}${hash}` as ApplicationId
}

/** What the state of an application tells the lanes that carry its calls. */
export interface KeyGate {
  /** Leaves out the new members that have yet to take their keys. Until then, the earlier owners serve those. */
  owners(candidates: readonly NodeId[]): readonly NodeId[]
  /** Whether this node cannot use a key that it owns: a peer may still hold it, or the state has closed. */
  lacks(key: string): boolean
  /** Keeps a key on this node until the returned function is called. Returns null if the key is not here. */
  reserve(key: string, context: object): (() => void) | null
}
