import { type ControlCaller, isNodosumError } from '@nodosum/kernel'
import type { JobData } from '@nodosum/kernel/internal'
import type { KeptJob } from '../core/job.ts'
import { payloadsRemedy } from '../core/redaction.ts'
import type { AdminNode } from '../ports.ts'
import type { Deadline } from './deadline.ts'
import { responseOrReason } from './response-or-reason.ts'

/** Reads a job's data from this node's store. @param showsPayloads whether this node's options allow it */
export async function readLocalJobData(
  node: AdminNode,
  messageId: string,
  showsPayloads: boolean,
  peer?: ControlCaller,
): Promise<{ readonly data: JobData | null } | { readonly problem: string }> {
  if (!showsPayloads) return { problem: `payload access is disabled; ${payloadsRemedy}` }
  try {
    return { data: await node.jobInspector.read(messageId, peer) }
  } catch (error) {
    if (isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED'))
      return { problem: `${error.code}: ${error.message}` }
    return { problem: `store error: ${(error as Error).message}` }
  }
}

/** Reads a job's data from the node that stores it. Resolves with the reason if that fails. */
export async function readJobData(
  node: AdminNode,
  self: string,
  { messageId, node: holder }: KeptJob,
  deadline: Deadline,
): Promise<JobData | string> {
  const response = await responseOrReason(() =>
    holder === self
      ? readLocalJobData(node, messageId, true)
      : node.ask(holder, { get: 'job-data', messageId }, { timeoutMs: deadline() }),
  )
  if (typeof response === 'string') return response
  return (response.data as JobData | null) ?? 'it has left the store'
}
