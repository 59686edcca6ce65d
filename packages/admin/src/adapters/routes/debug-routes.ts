import { z } from 'zod'
import type { AdminService } from '../../driver/admin-service.ts'
import type { DetailPart } from '../../ports.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { nodeLocks, pendingRequests } from '../report-schemas.ts'

const query = z.object({
  node: z
    .string()
    .optional()
    .describe('The node to query. Default: the node that serves the request.'),
})

const summaries: Readonly<Record<DetailPart, string>> = {
  connections: 'Connections, dials, circuit breakers and routes through hubs of one node.',
  streams: 'Sessions of one node, with their lanes and backlogs.',
  applications: 'Counters, error budgets and circuit breakers of each application on one node.',
  'pending-requests': 'Running and queued requests of one node, by application.',
  locks:
    'Locks and singletons that one node holds. For the whole cluster, see /api/v1/cluster/locks.',
  configuration: 'The options of one node, without secrets.',
}

const schemas: Partial<Readonly<Record<DetailPart, z.ZodType>>> = {
  'pending-requests': pendingRequests,
  locks: nodeLocks,
}

/** Routes for the detailed state of one node, served under both `/debug` and `/api/v1`. */
export function debugRoutes(service: AdminService): readonly ApiRoute[] {
  return Object.entries(summaries).flatMap(([name, summary]) => {
    const part = name as DetailPart
    return [`/debug/${part}`, `/api/v1/${part}`].map((path) =>
      apiRoute({
        method: 'get',
        path,
        scope: 'read',
        summary,
        query,
        answer: { description: "The node's current state", schema: schemas[part] ?? z.unknown() },
        run: async ({ deadline, query: { node } }) =>
          Response.json(await service.details(part, node ?? service.source.nodeId, deadline)),
      }),
    )
  })
}
