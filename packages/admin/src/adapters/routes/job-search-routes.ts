import { z } from 'zod'
import type { JobMatches, JobMethods, JobPage, KeptJob } from '../../core/job.ts'
import { type AdminService, runningApplications } from '../../driver/admin-service.ts'
import { redactJobs } from '../../driver/job-redaction.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { labelBytesMax } from './job-filters.ts'
import { failedStores, restriction } from './job-gaps.ts'
import { findJob, listJobs, withoutQuotes } from './job-lookup.ts'
import { flag, isRestricted, keptJob, methodName, missing } from './job-schemas.ts'

/** An own id is stored as a hash with its method, so each method costs a lookup. */
const lookupsMax = 500
const jobsSampled = 100
const relatedPerState = 10

const incomplete = z
  .array(z.string())
  .describe('The applications of which some methods may be left out')
const searchQuery = z.object({
  id: z
    .string()
    .max(1_000)
    .default('')
    .describe('It is also tried without surrounding spaces and quotes'),
  application: z.string().min(1).optional(),
  method: methodName
    .optional()
    .describe('With `application`: a method to search even if no worker has it'),
  related: flag.describe(
    'With the payloads scope: add jobs of the stored schedule or the group of that name. Default: only if no job has the id',
  ),
  previews: flag.describe('Add the start of the payloads of those jobs'),
})

type SearchQuery = z.output<typeof searchQuery>

/** Routes that find a job without knowing its method. */
export function jobSearchRoutes(service: AdminService): readonly ApiRoute[] {
  return [
    apiRoute({
      method: 'get',
      path: '/api/v1/job-methods',
      scope: 'read',
      summary: 'List the methods that can have jobs.',
      answer: {
        description: 'The methods, by application',
        schema: z.object({
          methods: z.array(
            z.object({ application: z.string(), method: z.string(), isJob: z.boolean() }),
          ),
          incomplete,
          isRestricted,
        }),
      },
      run: async () => Response.json({ ...(await findMethods(service)), ...restriction(service) }),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/job-search',
      scope: 'read',
      summary:
        "Find a job by its message id, or each method's latest job with the caller's own id.",
      query: searchQuery,
      answer: {
        description: 'The jobs, including finished ones that are kept',
        schema: z.object({
          jobs: z.array(keptJob),
          incomplete,
          hasMore: z
            .literal(true)
            .optional()
            .describe('The schedule or group may have further jobs'),
          missingScope: z
            .literal('payloads')
            .optional()
            .describe(
              'Groups and schedules were not searched, because the caller lacks this scope',
            ),
          missing: missing.optional(),
          isRestricted,
        }),
      },
      run: async ({ deadline, query, scopes }) => {
        const found = await search(service, query, scopes.includes('payloads'))
        const jobs = await redactJobs(service, found.jobs, scopes, deadline)
        return Response.json({ ...failedStores(service), ...found, jobs, ...restriction(service) })
      },
    }),
  ]
}

async function findMethods(service: AdminService): Promise<JobMethods> {
  const inspector = service.node.jobInspector
  const { reports } = await inspector.reports(undefined)
  // A process that has only the database has not counted its jobs yet.
  const counts = reports.some(
    ({ countedAgoMs, problem }) => countedAgoMs !== null || problem !== null,
  )
    ? reports.flatMap((report) => report.counts)
    : await service.node.jobs.count({}).catch(() => [])
  const stored = counts.map(({ application }) => application)
  const applications = [...new Set([...stored, ...runningApplications(service.node)])]
    .filter((name) => !/^(nodosum|schedule)\./.test(name))
    .sort()
  const named = await Promise.all(applications.map((name) => inspector.methods(name)))
  const methods = named.flatMap((all) => all ?? [])
  const incomplete = applications.filter((_, index) => !named[index])
  // Without a worker, only the jobs themselves name their methods.
  for (const application of incomplete.filter((name) => stored.includes(name))) {
    const pending = await inspector.list({ application, limit: jobsSampled })
    const dead = await inspector.list({ application, state: 'dead', limit: jobsSampled })
    const jobs = [...pending.jobs, ...dead.jobs]
    for (const method of new Set(jobs.flatMap((job) => job.method ?? [])))
      methods.push({ application, method, isJob: true })
  }
  return { methods, incomplete }
}

async function search(
  service: AdminService,
  query: SearchQuery,
  mayReadLabels: boolean,
): Promise<JobMatches> {
  const bare = withoutQuotes(query.id)
  if (bare === '') return { jobs: [], incomplete: [] }
  const byMessageId = await findJob(service, bare)
  if (byMessageId !== null) return { jobs: [byMessageId], incomplete: [] }
  const exact = await findByOwnId(service, query, bare)
  const withRelated =
    query.related === undefined ? exact.jobs.length === 0 : query.related === 'true'
  if (!withRelated || Buffer.byteLength(bare) > labelBytesMax) return exact
  if (!mayReadLabels) return { ...exact, missingScope: 'payloads' }
  const related = await findRelated(service, bare, query.previews === 'true')
  const jobs = new Map(exact.jobs.map((job) => [job.messageId, job]))
  for (const job of related.jobs) if (!jobs.has(job.messageId)) jobs.set(job.messageId, job)
  return { ...exact, ...related, jobs: [...jobs.values()] }
}

/** Reads one short page of each state for the schedule and the group of this name, and sorts them newest first. */
async function findRelated(
  service: AdminService,
  name: string,
  withPayloads: boolean,
): Promise<Omit<JobMatches, 'incomplete'>> {
  const pages: JobPage<KeptJob>[] = []
  for (const label of [{ scheduleId: name }, { group: name }])
    for (const state of [undefined, 'dead', 'completed', 'cancelled'] as const)
      pages.push(
        await listJobs(service.node.jobInspector, {
          ...label,
          state,
          limit: relatedPerState,
          withPayloads,
        }),
      )
  const timeOf = (job: KeptJob): number => job.finishedMs ?? job.acceptedMs
  const skipped = new Map(pages.flatMap((page) => page.missing ?? []).map((one) => [one.node, one]))
  return {
    jobs: pages.flatMap(({ jobs }) => jobs).sort((one, other) => timeOf(other) - timeOf(one)),
    ...(skipped.size > 0 && { missing: [...skipped.values()] }),
    ...(pages.some(({ next }) => next !== null) && { hasMore: true }),
  }
}

async function findByOwnId(
  service: AdminService,
  { id: pasted, application, method }: SearchQuery,
  bare: string,
): Promise<JobMatches> {
  const inspector = service.node.jobInspector
  // Only a shared store has own ids.
  if (!(await inspector.stores()).some(({ sharedId }) => sharedId !== null))
    return { jobs: [], incomplete: [] }
  const known = await findMethods(service)
  const methods = [...(application && method ? [{ application, method }] : []), ...known.methods]
  const jobs = new Map<string, KeptJob>()
  // One at a time, so that the statements do not take all connections of the user's pool.
  for (const one of methods.slice(0, lookupsMax)) {
    for (const id of new Set([pasted, bare])) {
      const found = await inspector.status({ id, of: one, withoutResult: true })
      if (found) jobs.set(found.messageId, found)
    }
  }
  const skipped = methods.slice(lookupsMax).map((one) => one.application)
  return { jobs: [...jobs.values()], incomplete: [...new Set([...known.incomplete, ...skipped])] }
}
