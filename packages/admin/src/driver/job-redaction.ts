import { within } from '@nodosum/kernel/internal'
import type { KeptJob } from '../core/job.ts'
import type { ApplicationJobs, NodeJobReport } from '../core/job-overview.ts'
import {
  hasApplicationData,
  payloadsRemedy,
  redactFailure,
  redactFailures,
  visibleFields,
} from '../core/redaction.ts'
import type { Scope } from '../options.ts'
import type { AdminService } from './admin-service.ts'
import type { Deadline } from './deadline.ts'
import { noAdminReason, responseOrReason } from './response-or-reason.ts'

/** The overview is polled, and must also load while the database hangs. */
const lookupsMax = 25

type JobError = ApplicationJobs['errors'][number]

/** Hides a job's application data, unless both the caller's scopes and the node that stores it allow payloads. */
export async function redactJobs<Job extends KeptJob>(
  service: AdminService,
  jobs: readonly Job[],
  scopes: readonly Scope[],
  deadline: Deadline,
): Promise<readonly Job[]> {
  const hide = (job: Job, placeholder?: string): Job =>
    redactFailures(visibleFields(job, 'read'), placeholder)
  if (!scopes.includes('payloads')) return jobs.map((job) => hide(job))
  const refusals = await payloadRefusals(service, jobs.filter(hasApplicationData), deadline)
  return jobs.map((job) =>
    refusals.has(job.node)
      ? hide(job, `[${refusals.get(job.node)}]`)
      : visibleFields(job, 'payloads'),
  )
}

/** Like `redactJobs`, for the most frequent errors. A text that this node can read in its own store is shown too. */
export async function redactJobErrors(
  service: AdminService,
  applications: readonly ApplicationJobs[],
  reports: readonly NodeJobReport[],
  scopes: readonly Scope[],
  deadline: Deadline,
): Promise<readonly ApplicationJobs[]> {
  const mapErrors = (change: (error: JobError) => JobError) =>
    applications.map((one) => ({ ...one, errors: one.errors.map(change) }))
  if (!scopes.includes('payloads')) return mapErrors((error) => redactFailure(error))
  const all = applications.flatMap(({ errors }) => errors)
  const refusals = await payloadRefusals(service, all, deadline)
  const storeOf = (name: string) =>
    reports.find(({ node }) => node === name)?.sharedId ?? `@${name}`
  const ownStore = storeOf(service.source.nodeId)
  const stored = await findStored(
    service,
    all.filter(({ node }) => refusals.has(node) && storeOf(node) === ownStore),
    deadline,
  )
  return mapErrors((error) =>
    refusals.has(error.node) && !stored.has(error)
      ? redactFailure(error, `[${refusals.get(error.node)}]`)
      : error,
  )
}

/** Returns the errors whose text is in this node's store. It uses one connection of the user's pool at a time. */
async function findStored(
  { node, source, scheduler }: AdminService,
  errors: readonly JobError[],
  deadline: Deadline,
): Promise<ReadonlySet<JobError>> {
  const stored = new Set<JobError>()
  const endMs = scheduler.nowMs() + deadline()
  for (const error of errors
    .toSorted((one, other) => other.count - one.count)
    .slice(0, lookupsMax)) {
    const leftMs = endMs - scheduler.nowMs()
    if (leftMs <= 0) break
    const job = await within(scheduler, leftMs, node.jobs.get(error.messageId)).catch(() => null)
    if (job?.node !== source.nodeId) continue
    // A report has only the start of a long text.
    if (job.failures.some(({ message }) => message.startsWith(error.message))) stored.add(error)
  }
  return stored
}

/** Returns the nodes of these rows whose application data must not be shown, each with the cause. */
export async function payloadRefusals(
  { node, source }: AdminService,
  rows: readonly { readonly node: string }[],
  deadline: Deadline,
): Promise<ReadonlyMap<string, string>> {
  const refusals = new Map<string, string>()
  const peers = new Set(rows.map((row) => row.node).filter((name) => name !== source.nodeId))
  await Promise.all(
    [...peers].map(async (peer) => {
      const response = await responseOrReason(() =>
        node.ask(peer, { get: 'payload-access' }, { timeoutMs: deadline() }),
      )
      if (typeof response === 'string' && response !== noAdminReason)
        refusals.set(peer, `${peer} has not confirmed payload access: ${response}`)
      else if (typeof response === 'string' || response.isEnabled !== true)
        refusals.set(peer, `${peer} hides its data: ${payloadsRemedy}`)
    }),
  )
  return refusals
}
