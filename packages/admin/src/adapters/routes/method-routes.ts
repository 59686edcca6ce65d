import { z } from 'zod'
import type { ClusterMethods } from '../../core/cluster-methods.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { type HandlerErrors, readHandlerErrors } from '../../driver/handler-errors.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { at } from '../report-schemas.ts'

const node = z.string()
const name = {
  application: z.string(),
  method: z.string().nullable().describe('Null for untyped calls'),
}
const estimate = z.number().describe('Estimated from a histogram')
const figures = {
  calls: z.int(),
  callsPerS: z.number(),
  errors: z.int().describe('Without the errors that the contract declares'),
  meanMs: z.number(),
  p50Ms: estimate,
  p99Ms: estimate,
  maxMs: z.number(),
  failingSinceMs: at.optional(),
}

const clusterMethods: z.ZodType<ClusterMethods> = z.object({
  atMs: at,
  methods: z.array(
    z.object({
      ...name,
      kind: z.enum(['request', 'stream', 'message', 'job']),
      ...figures,
      nodeCount: z.int(),
      failingOn: z.array(node),
      slowOn: z
        .array(z.object({ node, sinceMs: at, medianMs: estimate, peersMs: estimate }))
        .describe('The nodes that are far slower than their peers'),
      nodes: z
        .array(z.object({ node, ...figures }))
        .optional()
        .describe('Only with `method`'),
    }),
  ),
  missing: z.array(node).describe('The nodes whose calls are not included'),
})

const handlerErrors: z.ZodType<HandlerErrors> = z.object({
  errors: z.array(
    z.object({
      ...name,
      text: z.string().describe('With … for numbers and ids that differ'),
      count: z.int().describe('Since `firstMs`'),
      firstMs: at,
      lastMs: at,
      nodes: z.array(node),
    }),
  ),
  missing: z.array(z.object({ node, reason: z.string() })),
})

const query = z.object({
  application: z.string().min(1).optional(),
  method: z.string().optional().describe('Empty for untyped calls'),
})

/** Routes for the methods that the nodes serve. */
export function methodRoutes(service: AdminService): readonly ApiRoute[] {
  return [
    apiRoute({
      method: 'get',
      path: '/api/v1/methods',
      scope: 'read',
      summary: 'Get the calls, errors and durations of each method in the last 15 minutes.',
      query,
      answer: { description: 'As the running nodes have measured them', schema: clusterMethods },
      run: async ({ query: filter }) => Response.json(await service.watch.methods(filter)),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/handler-errors',
      scope: 'payloads',
      summary: 'List the errors that handlers have thrown in the last 15 minutes.',
      query,
      answer: { description: 'Up to five for each method and node', schema: handlerErrors },
      run: async ({ deadline, query: filter }) => {
        const { methods } = await service.watch.methods(filter)
        const nodes = [...new Set(methods.flatMap(({ failingOn }) => failingOn))]
        const found = await readHandlerErrors(service.node, service.scheduler, nodes, deadline)
        const errors = found.errors.filter(({ application, method }) =>
          methods.some((one) => one.application === application && one.method === method),
        )
        return Response.json({ ...found, errors })
      },
    }),
  ]
}
