import type { JobOverview, JobPage } from '@nodosum/admin'
import type { JobCounts } from '@nodosum/kernel'
import type { CallOptions } from './admin-client.ts'
import { type AdminFlags, createClient } from './admin-command.ts'
import { Failure } from './failure.ts'
import { requireFiltered } from './job-filters.ts'
import type { Skipped } from './skipped-nodes.ts'

/** The timeout is long because a node may have to scan its whole store. */
const timeoutMs = 60_000

export type Missing = Pick<JobPage, 'missing'>

export interface CountFlags extends AdminFlags {
  readonly application?: string
  readonly group?: string
}

interface Counts extends Omit<JobPage, 'jobs' | 'next'>, Pick<JobOverview, 'paused'> {
  readonly applications: readonly JobCounts[]
}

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
    // The CLI has checked its flags, so a node that does not know a field or a state is older.
    const isUnknownFilter =
      code === 'ERR_NODOSUM_PAYLOAD_INVALID' && /Unrecognized key|at state/.test(message)
    if (code === 'ERR_NODOSUM_NO_HANDLER' || isUnknownFilter)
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

export async function fetchCounts(flags: CountFlags): Promise<Counts> {
  const query = { application: flags.application, group: flags.group }
  const counts = await request<Counts>(flags, 'get', '/api/v1/job-counts', { query })
  requireFiltered(flags, counts)
  return counts
}

export function skippedOf({ missing = [] }: Missing): Skipped {
  return Object.fromEntries(missing.map(({ node, reason }) => [node, reason]))
}
