import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { hasTags } from '@nodosum/kernel/internal'
import type { Directory } from '@nodosum/messaging'
import {
  type Environment,
  encodeHeaders,
  groupOf,
  isRule,
  isTooLarge,
  keyOf,
  type PeerLinks,
  sizeLimitOf,
  tooLarge,
} from '@nodosum/messaging/internal'
import type { CallJob } from '../enqueue/new-job.ts'
import type { StoredCall } from '../records/stored-call.ts'

/** The lowest `messageBytesMax` that a node can have. */
const messageBytesMin = 1_024

type SizeLimit = ReturnType<typeof sizeLimitOf>

/**
 * @param peerLimits returns the limits of the job's possible workers, as far as they are known
 * @throws `MESSAGE_TOO_LARGE` if the job could not be delivered
 */
export function checkSize(
  { call, payload }: CallJob,
  bytesMax: number,
  peerLimits: () => readonly SizeLimit[] = () => [],
): void {
  const headerBytes = headerBytesOf(call)
  if (!isTooLarge(payload.length, headerBytes, messageBytesMin)) return
  let limit = { bytesMax, where: 'here' }
  for (const one of peerLimits()) if (one.bytesMax < limit.bytesMax) limit = one
  if (isTooLarge(payload.length, headerBytes, limit.bytesMax))
    throw tooLarge('the message', payload.length, headerBytes, limit.bytesMax, limit.where)
}

/** Returns the limits of those workers with which this node has a session. */
export function receiverLimits(
  { application, call }: CallJob,
  links: Pick<PeerLinks, 'get'>,
  { directory, messageBytesMax }: Pick<Environment, 'directory' | 'messageBytesMax'>,
): SizeLimit[] {
  return receiversOf(application, call, directory).flatMap((node) => {
    const session = links.get(node)?.session
    return session === undefined ? [] : sizeLimitOf(session, messageBytesMax, false)
  })
}

function headerBytesOf({ to, method, headers, correlationId, idempotencyKey }: StoredCall): number {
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
