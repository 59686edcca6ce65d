import type { ChildrenReport, EventReport } from '@nodosum/kernel/internal'
import { z } from 'zod'
import type { JobChildren, JobEvents, KeptJob } from '../../core/job.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { payloadRefusals, redactJobs } from '../../driver/job-redaction.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { at } from '../report-schemas.ts'
import { requirePayloadsScope } from './job-filters.ts'
import { failedStores, restriction } from './job-gaps.ts'
import { requireJob, withoutQuotes } from './job-lookup.ts'
import { isRestricted, jobStates, keptJob, missing } from './job-schemas.ts'

const event: z.ZodType<EventReport<KeptJob>> = z.object({
  event: z.string(),
  emittedMs: at,
  jobs: z
    .array(
      keptJob.or(
        z.object({
          application: z.string(),
          method: z.string().nullable(),
          messageId: z.string(),
          state: z.literal('unknown').describe('It has left no outcome, as after a purge'),
        }),
      ),
    )
    .describe('One for each subscriber, with its last failure'),
  isRestricted,
})

const children: z.ZodType<ChildrenReport<KeptJob>> = z.object({
  name: z.string().optional().describe('Only with the payloads scope'),
  application: z.string(),
  method: z.string(),
  count: z.int(),
  states: z.partialRecord(z.enum([...jobStates, 'completed', 'cancelled', 'unknown']), z.int()),
  dead: z.array(keptJob).describe('The first 20'),
})

/** Routes for the jobs of an event, and the children of a job. */
export function jobFamilyRoutes(service: AdminService): readonly ApiRoute[] {
  const inspector = (): AdminService['node']['jobInspector'] => service.node.jobInspector
  return [
    apiRoute({
      method: 'get',
      // The id is in the query, because the audit log records paths.
      path: '/api/v1/job-events',
      scope: 'read',
      summary:
        'Find the events with an id, and the job of each subscriber. It also needs the payloads scope.',
      query: z.object({
        id: z
          .string()
          .min(1)
          .max(1_000)
          .describe('It is also tried without surrounding spaces and quotes'),
      }),
      answer: {
        description: 'The events that are still kept, newest first',
        schema: z.object({ events: z.array(event), missing: missing.optional(), isRestricted }),
      },
      run: async ({ deadline, query: { id }, scopes }) => {
        requirePayloadsScope("A search for an event's id", scopes)
        const ids = [...new Set([id, withoutQuotes(id)])]
        const found = (await Promise.all(ids.map((one) => inspector().events(one)))).flat()
        const known = found.flatMap(({ jobs }) => jobs.filter((job) => job.state !== 'unknown'))
        const shown = await redactJobs(service, known, scopes, deadline)
        const byId = new Map(shown.map((job) => [job.messageId, job]))
        const events = found.map((one) => ({
          ...one,
          jobs: one.jobs.map((job) => byId.get(job.messageId) ?? job),
        }))
        return Response.json({
          events,
          ...failedStores(service),
          ...restriction(service),
        } satisfies JobEvents)
      },
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/jobs/{message}/children',
      scope: 'read',
      summary: 'Count the children of a job by state, and list the dead ones.',
      answer: {
        description: 'Its last 20 calls of `context.children`, oldest first',
        schema: z.object({ calls: z.array(children), isRestricted }),
      },
      run: async ({ deadline, path: { message = '' }, scopes }) => {
        const parent = await requireJob(service, message)
        const showsNames =
          scopes.includes('payloads') &&
          (await payloadRefusals(service, [parent], deadline)).size === 0
        const calls = (await inspector().children(message)).map(
          async ({ name, dead, ...call }) => ({
            ...call,
            ...(showsNames && { name }),
            dead: await redactJobs(service, dead, scopes, deadline),
          }),
        )
        return Response.json({
          calls: await Promise.all(calls),
          ...restriction(service),
        } satisfies JobChildren)
      },
    }),
  ]
}
