import type { ApplicationId, NodeId, NodosumError } from '@nodosum/kernel'
import { hasTags } from '@nodosum/kernel/internal'
import {
  type Directory,
  type Environment,
  encodeHeaders,
  groupOf,
  isRule,
  isTooLarge,
  keyOf,
  type PeerLinks,
  type StoredCall,
  sizeLimitOf,
  tooLarge,
} from '@nodosum/messaging/internal'
import type { DurableMessage } from './job-envelope.ts'

/** The lowest `messageBytesMax` that a node can have. */
const messageBytesMin = 1_024

/**
 * Returns an error if the message is too large to deliver; otherwise null. A receiver's limit is checked only
 * if this node has a session with that receiver.
 */
export function storedSizeError(
  { application, call, payload }: DurableMessage,
  links: Pick<PeerLinks, 'get'>,
  { directory, messageBytesMax }: Pick<Environment, 'directory' | 'messageBytesMax'>,
): NodosumError | null {
  const headerBytes = headerBytesOf(call)
  if (!isTooLarge(payload.length, headerBytes, messageBytesMin)) return null
  let limit = { bytesMax: messageBytesMax, where: 'here' }
  for (const node of receiversOf(application, call, directory)) {
    const session = links.get(node)?.session
    const peerLimit = session === undefined ? limit : sizeLimitOf(session, messageBytesMax, false)
    if (peerLimit.bytesMax < limit.bytesMax) limit = peerLimit
  }
  if (!isTooLarge(payload.length, headerBytes, limit.bytesMax)) return null
  return tooLarge('the message', payload.length, headerBytes, limit.bytesMax, limit.where)
}

export function headerBytesOf({
  to,
  method,
  headers,
  correlationId,
  idempotencyKey,
}: StoredCall): number {
  // For a canary rule, assume the non-canary group, because its header is the longer one.
  const group = isRule(to) ? groupOf(to, () => 1) : null
  const envelope = { key: keyOf(to), group, method, headers, correlationId, idempotencyKey }
  return encodeHeaders(envelope)?.length ?? 0
}

function receiversOf(
  application: string,
  { to }: StoredCall,
  directory: Directory,
): readonly NodeId[] {
  if (!isRule(to)) return [to].flat() as NodeId[]
  const all = directory.candidates(application as ApplicationId)
  const { tags } = to
  return tags === undefined ? all : all.filter((node) => hasTags(directory.tags(node), tags))
}
