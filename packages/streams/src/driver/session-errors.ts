import { type NodeId, NodosumError } from '@nodosum/kernel'
import type { SessionEnding } from '../core/session-types.ts'

/** @param isOrderly the peer has announced the end of the session or of its process */
export function connectionLost(why: string, isOrderly: boolean): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', why, { details: { isOrderly } })
}

/** Returns the error with which pending operations fail when the core ends a session. */
export function endingError(
  peer: NodeId,
  ending: SessionEnding,
  hasPeerLeft: boolean,
): NodosumError {
  switch (ending.kind) {
    case 'broken':
      return new NodosumError('ERR_NODOSUM_DECODE_FAILED', `session to ${peer}: ${ending.what}`)
    case 'expired':
      return connectionLost(`no connection to ${peer} in time`, hasPeerLeft)
    case 'peerEnded':
      return connectionLost(`the process of ${peer} has ended`, hasPeerLeft)
    case 'goodbye': {
      const { code, message } = ending.goodbye
      const why = code === '' ? '' : `: ${code}: ${message}`
      return connectionLost(`${peer} closed the session${why}`, code === '')
    }
  }
}
