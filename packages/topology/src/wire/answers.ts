/** What it means when a relay, or the target, resets a relayed connection before it is up. */
import { type ErrorCode, NodosumError } from '@nodosum/kernel'

/** Why a node does not take or forward a relayed connection. */
export type Refusal = 'noRoute' | 'off' | 'draining' | 'connections' | 'bytes' | 'load'

interface Answer {
  /** Four letters, as the code of the reset. */
  readonly code: number
  readonly error: ErrorCode
  readonly words: string
}

export const answers: Readonly<Record<Refusal, Answer>> = {
  noRoute: {
    code: 0x5f57_4159,
    error: 'ERR_NODOSUM_NO_ROUTE',
    words: 'it does not reach the next member either',
  },
  off: {
    code: 0x5f4f_4646,
    error: 'ERR_NODOSUM_NO_ROUTE',
    words: 'it does not relay (relay: false)',
  },
  draining: {
    code: 0x5f44_524e,
    error: 'ERR_NODOSUM_PEER_DRAINING',
    words: 'it is draining',
  },
  connections: {
    code: 0x5f4d_4158,
    error: 'ERR_NODOSUM_LIMIT_CONNECTIONS',
    words: 'it has as many relayed connections as it takes (layers.topology.relayedMax)',
  },
  bytes: {
    code: 0x5f42_5053,
    error: 'ERR_NODOSUM_RATE_LIMITED',
    words: 'it forwards as many bytes a second as it may (layers.topology.relayedBytesPerSecond)',
  },
  load: {
    code: 0x5f43_5055,
    error: 'ERR_NODOSUM_OVERLOAD',
    words: 'it is too busy to relay (layers.topology.relayLoadMax)',
  },
}

const byCode = new Map(Object.values(answers).map((answer) => [answer.code, answer]))

/** Whether a reset says that a way leads nowhere, and not that somebody on it is at a limit. */
export function isDeadEnd(code: number): boolean {
  return (byCode.get(code)?.error ?? 'ERR_NODOSUM_NO_ROUTE') === 'ERR_NODOSUM_NO_ROUTE'
}

/** The coded error of a reset; other codes mean that the connection broke on its way. */
export function errorOfReset(code: number): NodosumError {
  const answer = byCode.get(code)
  if (answer !== undefined) {
    return new NodosumError(answer.error, answer.words, { details: { remote: true } })
  }
  const message = `the relayed connection broke on its way (code ${code})`
  return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message)
}
