/**
 * Span and attribute names from the OpenTelemetry semantic conventions 1.45. The RPC names are stable. The
 * messaging names may still change; Nodosum will adopt and announce such changes.
 */
export const attributes = {
  rpcSystem: 'rpc.system.name',
  rpcMethod: 'rpc.method',
  rpcStatus: 'rpc.status_code',
  serverAddress: 'server.address',
  serverPort: 'server.port',
  errorType: 'error.type',
  messagingSystem: 'messaging.system.name',
  operationName: 'messaging.operation.name',
  operationType: 'messaging.operation.type',
  destination: 'messaging.destination.name',
  messageId: 'messaging.message.id',
  conversationId: 'messaging.message.conversation_id',
  bodyBytes: 'messaging.message.body.size',
  messageCount: 'messaging.batch.message_count',
  clientId: 'messaging.client.id',
  /** The node that created the span. */
  nodeId: 'nodosum.node.id',
  /** The remote node. */
  peerId: 'nodosum.peer.id',
  applicationId: 'nodosum.app.id',
  /** The lane on which the call arrived. */
  streamKey: 'nodosum.stream.key',
  /** The attempt number, starting at 1. On the caller's span, the total number of attempts. */
  attempt: 'nodosum.delivery.attempt',
  /** The payload size of a request, in bytes. */
  payloadBytes: 'nodosum.payload.size',
  /** The delay after which a postponed job runs again, in milliseconds. */
  postponedMs: 'nodosum.job.postponed_ms',
  /** The name of the event that has caused a job. */
  eventName: 'nodosum.event.name',
} as const

/** A span event on a request: an attempt failed and will be retried. */
export const attemptFailed = 'nodosum.attempt.failed'

/** The value of `rpc.system.name` and `messaging.system.name`. */
export const system = 'nodosum'

/** `shop/reserve`, or `shop` for a call without a contract. */
export function methodName(application: string, method: string | null): string {
  return method === null ? application : `${application}/${method}`
}
