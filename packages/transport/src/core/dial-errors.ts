import { type ErrorCode, isNodosumError, NodosumError } from '@nodosum/kernel'

const localFailureCodes: readonly ErrorCode[] = [
  'ERR_NODOSUM_CANCELLED',
  'ERR_NODOSUM_SHUT_DOWN',
  'ERR_NODOSUM_LIMIT_CONNECTIONS',
  'ERR_NODOSUM_LIMIT_FILES',
]

/** True when a dial failed for a local reason, such as a cancellation or a limit of this node. */
export function isLocalFailure(error: unknown): boolean {
  return (
    isNodosumError(error) && localFailureCodes.includes(error.code) && error.details.remote !== true
  )
}

/** Returns why a peer that had responded ended the handshake; undefined for a timeout or a local reason. */
export function handshakeFailureOf(error: unknown): string | undefined {
  if (!isNodosumError(error) || isLocalFailure(error)) return undefined
  return error.code === 'ERR_NODOSUM_CONNECT_TIMEOUT' ? undefined : error.message
}

/** Marks the timeout of a dial to which the peer had responded. Other errors are returned unchanged. */
export function markPeerSlow(error: unknown): unknown {
  if (!isNodosumError(error, 'ERR_NODOSUM_CONNECT_TIMEOUT')) return error
  const details = { ...error.details, isPeerSlow: true }
  return new NodosumError(error.code, error.message, { cause: error.cause, details })
}

/**
 * Picks the most informative of several dial errors. A rejection ranks above a timeout, and a rejected
 * certificate ranks highest because that failure is permanent. The first error wins a tie.
 */
export function pickMostSpecific(errors: readonly Error[]): Error | undefined {
  let best: Error | undefined
  for (const error of errors) {
    if (best === undefined || rankOf(error) > rankOf(best)) best = error
  }
  return best
}

function rankOf(error: Error): number {
  if (isLocalFailure(error)) return 0
  if (!isNodosumError(error) || error.code === 'ERR_NODOSUM_CONNECT_TIMEOUT') return 1
  if (error.class === 'security') return 4
  return error.class === 'permanent' ? 3 : 2
}
