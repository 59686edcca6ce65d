import type { KeptJob } from '../core/job.ts'
import type { ApplicationJobs } from '../core/job-overview.ts'
import { redactFailure, redactFailures } from '../core/redaction.ts'
import type { Scope } from '../options.ts'
import type { AdminService } from './admin-service.ts'
import { responseOrReason } from './response-or-reason.ts'

const timeoutMs = 5_000

/** Hides a job's own id, error texts and stacks, unless both the caller's scopes and the node that stores it allow payloads. */
export async function redactJobs<Job extends KeptJob>(
  service: AdminService,
  jobs: readonly Job[],
  scopes: readonly Scope[],
): Promise<readonly Job[]> {
  const withData = jobs.filter(({ failures, ownId }) => failures.length > 0 || ownId !== undefined)
  const allowed = await nodesAllowingPayloads(service, withData, scopes)
  return jobs.map((job) =>
    allowed.has(job.node) ? job : { ...redactFailures(job), ownId: undefined },
  )
}

/** Like `redactJobs`, for the most frequent errors. */
export async function redactJobErrors(
  service: AdminService,
  applications: readonly ApplicationJobs[],
  scopes: readonly Scope[],
): Promise<readonly ApplicationJobs[]> {
  const all = applications.flatMap(({ errors }) => errors)
  const allowed = await nodesAllowingPayloads(service, all, scopes)
  return applications.map((one) => ({
    ...one,
    errors: one.errors.map((error) => (allowed.has(error.node) ? error : redactFailure(error))),
  }))
}

export async function nodesAllowingPayloads(
  { node, source }: AdminService,
  rows: readonly { readonly node: string }[],
  scopes: readonly Scope[],
): Promise<ReadonlySet<string>> {
  if (!scopes.includes('payloads')) return new Set()
  const allowed = new Set([source.nodeId])
  const peers = new Set(rows.map((row) => row.node).filter((name) => !allowed.has(name)))
  await Promise.all(
    [...peers].map(async (peer) => {
      const response = await responseOrReason(() =>
        node.ask(peer, { get: 'payload-access' }, { timeoutMs }),
      )
      if (typeof response !== 'string' && response.isEnabled === true) allowed.add(peer)
    }),
  )
  return allowed
}
