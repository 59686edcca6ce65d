import { z } from 'zod'
import type { Queue } from '../../core/job.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { pausedQueues } from '../../driver/paused-queues.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { filters, selectionOf } from './job-filters.ts'
import { failedStores } from './job-gaps.ts'
import { missing, paused } from './job-schemas.ts'

const path = '/api/v1/queues/{application}'

const queue = z.strictObject({
  method: z.string().min(1).optional().describe('Default: the whole application'),
})
const filter = queue.extend({
  group: filters.group,
  dryRun: z.boolean().default(false).describe('Count the matching jobs without changing them'),
})
const nodes = z.array(z.string())

const counted = {
  description: 'The number of jobs. After an error, some may have been changed.',
  schema: z.object({ count: z.int(), missing: missing.optional() }),
}

/** A change rejects a `method` that is undefined. */
function queueOf(application: string, method: string | undefined): Queue {
  return method === undefined ? { application } : { application, method }
}

/** Routes for all jobs of an application, or of one of its methods. */
export function queueRoutes(service: AdminService): readonly ApiRoute[] {
  const countOf = async (change: Promise<number>): Promise<Response> =>
    Response.json({ count: await change, ...failedStores(service) })
  return [
    apiRoute({
      method: 'post',
      path: `${path}/pause`,
      scope: 'jobs',
      summary: 'Start no further jobs on any node. Running jobs continue. Requires a shared store.',
      body: queue,
      audited: ['method'],
      answer: {
        description: 'The pause is stored.',
        schema: z.object({
          ignoredBy: nodes.describe('The nodes with another store, which keep starting jobs'),
          unconfirmed: nodes.describe('The nodes that did not respond'),
        }),
      },
      run: async ({ path: { application = '' }, body }) =>
        Response.json(await service.node.jobs.pause({ application, ...body })),
    }),
    apiRoute({
      method: 'post',
      path: `${path}/resume`,
      scope: 'jobs',
      summary: 'End a pause. The pauses of an application and of its methods are separate.',
      body: queue,
      audited: ['method'],
      answer: {
        description: 'Whether this very queue was paused, and the pauses that remain',
        schema: z.object({ wasPaused: z.boolean(), paused }),
      },
      run: async ({ deadline, path: { application = '' }, body }) =>
        Response.json({
          wasPaused: await service.node.jobs.resume({ application, ...body }),
          ...(await pausedQueues(service, deadline)),
        }),
    }),
    apiRoute({
      method: 'post',
      path: `${path}/retry-all`,
      scope: 'jobs',
      summary: 'Make all matching jobs due now.',
      body: filter.extend({
        state: z
          .enum(['retrying', 'dead', 'delayed'])
          .optional()
          .describe('Default: `retrying` and `dead`'),
      }),
      audited: ['dryRun', 'state', 'method'],
      concealed: ['group'],
      answer: counted,
      run: ({ path: { application = '' }, body: { method, state, dryRun, ...rest }, scopes }) => {
        const options = { ...(state && { state }), dryRun, ...selectionOf(rest, scopes) }
        return countOf(service.node.jobs.retryAll(queueOf(application, method), options))
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/cancel-all`,
      scope: 'jobs',
      summary: 'Cancel all matching jobs. Those that their method keeps stay listed until purged.',
      body: filter.extend({
        state: z.enum(['waiting', 'retrying', 'delayed']).optional().describe('Default: all three'),
      }),
      audited: ['dryRun', 'state', 'method'],
      concealed: ['group'],
      answer: counted,
      run: ({ path: { application = '' }, body: { method, state, dryRun, ...rest }, scopes }) => {
        const options = { ...(state && { state }), dryRun, ...selectionOf(rest, scopes) }
        return countOf(service.node.jobs.cancelAll(queueOf(application, method), options))
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/purge`,
      scope: 'jobs',
      summary:
        'Permanently delete the matching finished jobs, with their results and kept payloads.',
      body: filter.extend({
        ...filters,
        state: z
          .enum(['completed', 'cancelled', 'dead'])
          .optional()
          .describe('Default: `completed` and `cancelled`'),
      }),
      audited: ['dryRun', 'state', 'method', 'sinceMs', 'untilMs'],
      concealed: ['id', 'group', 'scheduleId'],
      answer: counted,
      run: ({ path: { application = '' }, body: { method, state, dryRun, ...rest }, scopes }) => {
        const options = { ...(state && { state }), dryRun, ...selectionOf(rest, scopes) }
        return countOf(service.node.jobs.purge(queueOf(application, method), options))
      },
    }),
  ]
}
