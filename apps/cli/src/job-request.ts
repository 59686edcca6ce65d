import type { JobPage } from '@nodosum/admin'
import type { CallOptions } from './admin-client.ts'
import { type AdminFlags, createClient } from './admin-command.ts'
import { Failure } from './failure.ts'
import type { Skipped } from './skipped-nodes.ts'

/** The timeout is long because a node may have to scan its whole store. */
const timeoutMs = 60_000

export type Missing = Pick<JobPage, 'missing'>

/** Calls a job route of the admin API. */
export async function request<Response>(
  flags: AdminFlags,
  method: 'get' | 'post',
  to: string,
  options: CallOptions = {},
): Promise<Response> {
  const client = await createClient(flags)
  try {
    return await client[method]<Response>(to, { timeoutMs, ...options })
  } catch (error) {
    if (!(error instanceof Failure)) throw error
    const { kind, code, message } = error
    if (code === 'ERR_NODOSUM_NO_HANDLER')
      throw new Failure(
        kind,
        `${message} If this node runs an earlier release, pass the --url of an upgraded one.`,
        { code },
      )
    // Neither is a usage error: an unknown job may have just completed, and a node may await its upgrade.
    const isResult = code === 'ERR_NODOSUM_NO_TARGET' || code === 'ERR_NODOSUM_VERSION_INCOMPATIBLE'
    throw new Failure(isResult ? 'failed' : kind, message, { code })
  }
}

export function skippedOf({ missing = [] }: Missing): Skipped {
  return Object.fromEntries(missing.map(({ node, reason }) => [node, reason]))
}
