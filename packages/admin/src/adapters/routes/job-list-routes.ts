import type { MissingNode } from '@nodosum/kernel/internal'
import { z } from 'zod'
import type { JobGroups, JobHolds } from '../../core/job.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import type { Deadline } from '../../driver/deadline.ts'
import { payloadRefusals, redactJobs } from '../../driver/job-redaction.ts'
import { pausedQueues } from '../../driver/paused-queues.ts'
import type { Scope } from '../../options.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { groupHoldText } from './group-hold-text.ts'
import { filters, selectionOf } from './job-filters.ts'
import { failedStores, restriction } from './job-gaps.ts'
import { listJobs } from './job-lookup.ts'
import {
  counts,
  flag,
  groups,
  holds,
  isRestricted,
  keptState,
  methodName,
  missing,
  page,
  paused,
  state,
} from './job-schemas.ts'

const pageDefault = 100
const pageMax = 1_000
const holdsMax = 100

const application = z.string().min(1).optional()

/** Routes that list and count the jobs in the stores. */
export function jobListRoutes(service: AdminService): readonly ApiRoute[] {
  return [
    apiRoute({
      method: 'get',
      path: '/api/v1/job-counts',
      scope: 'read',
      summary: 'Count the jobs of all nodes by application and state.',
      query: z.object({ application, group: filters.group }),
      answer: {
        description: 'One entry per application',
        schema: z.object({
          applications: z.array(counts),
          missing: missing.optional(),
          paused,
          isRestricted,
        }),
      },
      run: async ({ deadline, query, scopes }) =>
        Response.json({
          applications: await service.node.jobs.count({
            application: query.application,
            ...selectionOf(query, scopes),
          }),
          ...(query.group !== undefined && restriction(service)),
          ...failedStores(service),
          ...(await pausedQueues(service, deadline)),
        }),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/job-groups',
      scope: 'read',
      summary: 'Count the jobs of all nodes by group.',
      query: z.object({
        application,
        method: methodName.optional(),
        state: state.optional().describe('Default: `retrying` and `dead`'),
      }),
      answer: {
        description:
          'The groups. Without the payloads scope, or if a store hides its data, there are none and `missing` says why.',
        schema: groups,
      },
      run: async ({ deadline, query, scopes }) => {
        const refusals = await groupRefusals(service, scopes, deadline)
        if (refusals.length > 0)
          return Response.json({
            groups: [],
            isPartial: true,
            missing: refusals,
          } satisfies JobGroups)
        const found = await service.node.jobs.countGroups(query)
        return Response.json({ ...found, ...failedStores(service), ...restriction(service) })
      },
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/job-holds',
      scope: 'read',
      summary: 'Tell which groups wait for their limit, what that is, and until when.',
      query: z.object({ application, group: filters.group }),
      answer: {
        description: `Up to ${holdsMax} groups, those that wait longest first`,
        schema: holds,
      },
      run: async ({ deadline, query, scopes }) => {
        const filter = { application: query.application, ...selectionOf(query, scopes) }
        const found = await service.node.jobInspector.holds({ ...filter, limit: holdsMax + 1 })
        const refusals = scopes.includes('payloads')
          ? await payloadRefusals(service, found, deadline)
          : null
        return Response.json({
          holds: found
            .toSorted((one, other) => (other.untilMs ?? 0) - (one.untilMs ?? 0))
            .slice(0, holdsMax)
            .map(({ group, ...hold }) => ({
              ...hold,
              ...(refusals?.has(hold.node) === false && { group }),
              reason: groupHoldText(hold),
            })),
          ...(found.length > holdsMax && { isPartial: true }),
          ...failedStores(service),
          ...restriction(service),
        } satisfies JobHolds)
      },
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/jobs',
      scope: 'read',
      summary: 'List the jobs of all nodes. By default, only finished ones come newest first.',
      query: z.object({
        application,
        method: methodName.optional(),
        state: state
          .or(keptState)
          .optional()
          .describe('Default: `waiting`, `delayed`, `running` and `retrying`'),
        ...filters,
        newestFirst: flag.describe(
          'Order the jobs by the time at which they finished, or else were enqueued',
        ),
        after: z.string().min(1).optional().describe('The `next` cursor of the previous page'),
        limit: z.coerce.number().int().min(1).max(pageMax).default(pageDefault),
        partial: flag.describe(
          'Skip the stores that cannot be read, and name their nodes in `missing`. A filtered page can then be short or empty although `next` is set.',
        ),
        previews: flag.describe(
          'With the payloads scope: add the start of each payload. Implies `partial`.',
        ),
      }),
      answer: { description: 'The jobs, each with its last failure', schema: page },
      run: async ({ deadline, query, scopes }) => {
        const { application, method, state, after, limit, partial, previews } = query
        const selection = selectionOf(query, scopes)
        const withPayloads = previews === 'true' && scopes.includes('payloads')
        const newestFirst = query.newestFirst === 'true'
        const found = await listJobs(
          // Only the inspector limits the size of the payloads that it reads.
          partial === 'true' || previews === 'true' ? service.node.jobInspector : service.node.jobs,
          {
            application,
            method,
            state,
            after,
            limit,
            ...selection,
            ...(withPayloads && { withPayloads }),
            ...(newestFirst && { newestFirst }),
          },
        )
        return Response.json({
          ...failedStores(service),
          ...restriction(service),
          ...found,
          jobs: await redactJobs(service, found.jobs, scopes, deadline),
        })
      },
    }),
  ]
}

/** The counts of all stores arrive merged, so one store that hides its data hides every group. */
async function groupRefusals(
  service: AdminService,
  scopes: readonly Scope[],
  deadline: Deadline,
): Promise<MissingNode[]> {
  const self = service.source.nodeId
  if (!scopes.includes('payloads'))
    return [{ node: self, reason: 'groups need the payloads scope' }]
  const stores = await service.node.jobInspector.stores()
  const holders = stores.flatMap(({ nodes }) => (nodes.includes(self) ? [] : nodes.slice(0, 1)))
  const refusals = await payloadRefusals(
    service,
    holders.map((node) => ({ node })),
    deadline,
  )
  return [...refusals].map(([node, reason]) => ({ node, reason }))
}
