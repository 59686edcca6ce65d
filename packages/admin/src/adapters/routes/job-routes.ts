import { z } from 'zod'
import type { KeptJob } from '../../core/job.ts'
import { mergeJobReports, takesWork } from '../../core/job-overview.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import type { Deadline } from '../../driver/deadline.ts'
import { readJobData } from '../../driver/job-data.ts'
import { redactJobErrors, redactJobs } from '../../driver/job-redaction.ts'
import { pausedQueues } from '../../driver/paused-queues.ts'
import { hasStoredSchedules } from '../../driver/schedule-report.ts'
import type { Scope } from '../../options.ts'
import type { ClusterJobs } from '../../ports.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { jsonDescription, toJson } from '../json-values.ts'
import { Problem } from '../problem.ts'
import { jobFamilyRoutes } from './job-family-routes.ts'
import { maxDateMs } from './job-filters.ts'
import { outsidersOf, restriction } from './job-gaps.ts'
import { jobListRoutes } from './job-list-routes.ts'
import { requireJob, requireJobByOwnId, requireResult } from './job-lookup.ts'
import { flag, keptJob, overview, result } from './job-schemas.ts'
import { jobSearchRoutes } from './job-search-routes.ts'

const path = '/api/v1/jobs'

const text = z.string().min(1)
const application = text.optional()

const changed = {
  description:
    'Done. The status is 404 for an unknown job, and 409 for a running, dead or finished one.',
  schema: z.object({ messageId: z.string() }),
}

/** Routes for the jobs of the whole cluster. */
export function jobRoutes(service: AdminService): readonly ApiRoute[] {
  const shown = async (
    job: KeptJob,
    scopes: readonly Scope[],
    deadline: Deadline,
  ): Promise<Response> => Response.json((await redactJobs(service, [job], scopes, deadline))[0])
  return [
    apiRoute({
      method: 'get',
      path: '/api/v1/job-overview',
      // The overview must load within a second.
      timeoutMs: 800,
      scope: 'read',
      summary:
        'Get the latest job counts, the throughput and the most frequent errors from memory, and the paused queues.',
      query: z.object({
        recentOf: application.describe('The application whose last completed jobs to include'),
        limits: flag.describe('Ask the workers which limits keep them from taking jobs'),
      }),
      answer: { description: 'The jobs of the nodes that responded', schema: overview },
      run: async ({ deadline, query, scopes }) => {
        const [{ reports, missing }, pauses, hasStored, limitsOf] = await Promise.all([
          service.node.jobInspector.reports(query.recentOf),
          pausedQueues(service, deadline),
          hasStoredSchedules(service, deadline),
          query.limits === 'true' ? askWorkerLimits(service) : null,
        ])
        const found = mergeJobReports(reports, missing, service.node.members())
        const applications = await redactJobErrors(
          service,
          found.applications,
          reports,
          scopes,
          deadline,
        )
        return Response.json({
          ...found,
          applications: applications.map((one) => ({
            ...one,
            limits: limitsOf?.(one.application),
          })),
          ...pauses,
          ...(hasStored && { hasStoredSchedules: true }),
          ...outsidersOf(service),
          ...restriction(service),
        })
      },
    }),
    apiRoute({
      method: 'get',
      path: `${path}/{message}`,
      scope: 'read',
      summary: 'Get a job by its message id, also a finished one that is kept.',
      answer: { description: 'The job, with its failures', schema: keptJob },
      run: async ({ deadline, path: { message = '' }, scopes }) =>
        await shown(await requireJob(service, message), scopes, deadline),
    }),
    apiRoute({
      method: 'get',
      // The id is in the query, because the audit log records paths.
      path: '/api/v1/job-by-id',
      scope: 'read',
      summary: "Get the latest job with the caller's own id.",
      query: z.object({ application: text, method: text, id: text }),
      answer: { description: 'The job, with its failures', schema: keptJob },
      run: async ({ deadline, query, scopes }) =>
        await shown(await requireJobByOwnId(service, query), scopes, deadline),
    }),
    apiRoute({
      method: 'get',
      path: `${path}/{message}/result`,
      scope: 'payloads',
      summary: 'Get the own id, progress, result and steps of a job.',
      answer: {
        description: 'The data. The status is 409 if the node that stores it shows no payloads.',
        schema: result,
      },
      run: async ({ deadline, path: { message = '' } }) =>
        Response.json(toJson(await requireResult(service, message, deadline))),
    }),
    apiRoute({
      method: 'get',
      path: `${path}/{message}/payload`,
      scope: 'payloads',
      summary: 'Get the payload, headers and target of a job.',
      answer: {
        description: 'The data. The status is 409 if the node that stores it does not return it.',
        schema: z.object({
          payload: z.unknown().describe(jsonDescription),
          headers: z.record(z.string(), z.string()),
          to: z.unknown(),
        }),
      },
      run: async ({ deadline, path: { message = '' } }) => {
        const found = await requireJob(service, message)
        const data = await readJobData(service.node, service.source.nodeId, found, deadline)
        if (typeof data !== 'string') {
          return Response.json({
            payload: toJson(data.payload),
            headers: data.headers,
            to: data.to,
          })
        }
        const detail = `Cannot read job ${message} on ${found.node}: ${data}.`
        throw new Problem(409, 'Conflict', { code: 'ERR_NODOSUM_REMOTE_ERROR', detail })
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/{message}/cancel`,
      scope: 'jobs',
      summary: 'Permanently delete a waiting, delayed or retrying job.',
      answer: changed,
      run: ({ path: { message = '' } }) =>
        changeJob(service, message, (jobs) => jobs.cancel(message)),
    }),
    apiRoute({
      method: 'post',
      path: `${path}/{message}/stop`,
      scope: 'jobs',
      summary: 'Permanently delete a job, and abort its handler if it is running.',
      answer: {
        ...changed,
        description:
          'Done. The status is 404 for an unknown job, 409 for a dead or finished one, and 504 if its worker has not confirmed the abort.',
      },
      run: ({ path: { message = '' } }) =>
        changeJob(service, message, (jobs) => jobs.stop(message)),
    }),
    apiRoute({
      method: 'post',
      path: `${path}/{message}/reschedule`,
      scope: 'jobs',
      summary: 'Set when a waiting, delayed or retrying job is due.',
      body: z.strictObject({
        notBeforeMs: z.int().min(0).max(maxDateMs).describe('Unix time in milliseconds'),
      }),
      answer: changed,
      run: ({ path: { message = '' }, body }) =>
        changeJob(service, message, (jobs) => jobs.reschedule(message, new Date(body.notBeforeMs))),
    }),
    apiRoute({
      method: 'post',
      path: `${path}/{message}/run`,
      scope: 'jobs',
      summary: 'Make a delayed or retrying job due now. Pauses and limits still apply.',
      answer: changed,
      run: ({ path: { message = '' } }) =>
        changeJob(service, message, (jobs) => jobs.runNow(message)),
    }),
    ...jobFamilyRoutes(service),
    ...jobListRoutes(service),
    ...jobSearchRoutes(service),
  ]
}

/** Applies a change. If the store rejects it, looks the job up to report why. */
async function changeJob(
  service: AdminService,
  messageId: string,
  change: (jobs: ClusterJobs) => Promise<boolean>,
): Promise<Response> {
  if (await change(service.node.jobs)) return Response.json({ messageId })
  const found = await requireJob(service, messageId)
  const detail = `Job ${messageId} was not changed: ${describeConflict(found)}.`
  throw new Problem(409, 'Conflict', { code: 'ERR_NODOSUM_CONFIG_INVALID', detail })
}

function describeConflict({ state }: KeptJob): string {
  if (state === 'completed' || state === 'cancelled') return `it is already ${state}`
  if (state === 'running')
    return 'it is running. If it hangs, restart its worker to retry it, or stop it to delete it'
  if (state === 'dead') return 'it is a dead letter; replay or purge it instead'
  return `its state has just changed to ${state}; try again`
}

/** Asks each worker once, from its memory. The function that it resolves with gives the `limits` of an application. */
async function askWorkerLimits({
  node,
}: AdminService): Promise<(application: string) => (string | null)[]> {
  const workers = node.members().filter((one) => takesWork(one) && one.applications.length > 0)
  const answers = await Promise.all(
    workers.map(async ({ nodeId, applications }) => ({
      applications,
      reached: await node.jobInspector.limitsOf(nodeId),
    })),
  )
  return (application) =>
    answers.flatMap(({ applications, reached }) =>
      reached === null || !applications.includes(application)
        ? []
        : [reached.find((one) => one.application === application)?.limit ?? null],
    )
}
