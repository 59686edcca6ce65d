/**
 * Whether a failed attempt may be retried:
 * - `retry`: the handler did not run. Choose a node again and retry.
 * - `other-node`: the node is overloaded. Retry only on a different node.
 * - `if-idempotent`: the handler may have run. Retry only an idempotent request.
 * - `never`: a retry would fail too.
 */
export type RetryPolicy = 'retry' | 'other-node' | 'if-idempotent' | 'never'

/** How many nodes are offered an input that they refuse. All would refuse it if its caller was deployed first. */
export const refusalsMax = 3

const policies: ReadonlyMap<string, RetryPolicy> = new Map([
  ['ERR_NODOSUM_NOT_CONNECTED', 'retry'],
  ['ERR_NODOSUM_CONNECT_TIMEOUT', 'retry'],
  ['ERR_NODOSUM_CONNECTION_LOST', 'retry'],
  ['ERR_NODOSUM_LIMIT_CONNECTIONS', 'retry'],
  ['ERR_NODOSUM_LIMIT_FILES', 'retry'],
  ['ERR_NODOSUM_PEER_DRAINING', 'retry'],
  ['ERR_NODOSUM_NO_TARGET', 'retry'],
  ['ERR_NODOSUM_NOT_OWNER', 'retry'],
  ['ERR_NODOSUM_BACKPRESSURE', 'retry'],
  ['ERR_NODOSUM_OVERLOAD', 'other-node'],
  ['ERR_NODOSUM_RATE_LIMITED', 'other-node'],
  ['ERR_NODOSUM_MEMORY_PRESSURE', 'other-node'],
  ['ERR_NODOSUM_REQUEST_TIMEOUT', 'if-idempotent'],
  ['ERR_NODOSUM_DELIVERY_UNKNOWN', 'if-idempotent'],
])

/**
 * @param code the error code, or empty if it is not a Nodosum error
 * @param declaredRetryable whether the handler's error had `retryable: true`
 */
export function classifyFailure(code: string, declaredRetryable: boolean): RetryPolicy {
  if (code === 'ERR_NODOSUM_REMOTE_ERROR') return declaredRetryable ? 'if-idempotent' : 'never'
  return policies.get(code) ?? 'never'
}
