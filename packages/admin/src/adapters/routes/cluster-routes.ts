import { z } from 'zod'
import type { AdminService } from '../../driver/admin-service.ts'
import { type ApiCall, type ApiRoute, apiRoute } from '../api-route.ts'
import { eventStreamAnswer, eventStreamResponse, liveStream } from '../live-stream.ts'
import { notFound } from '../problem.ts'
import {
  clusterEvent,
  clusterReport,
  endedNode,
  history,
  nodeRow,
  nodeRows,
} from '../report-schemas.ts'

const eventsMax = 200

/** Cluster-wide routes, which any node can serve. */
export function clusterRoutes(service: AdminService): readonly ApiRoute[] {
  return [...queryRoutes(service), ...actionRoutes(service)]
}

function queryRoutes({ watch }: AdminService): readonly ApiRoute[] {
  return [
    apiRoute({
      method: 'get',
      path: '/api/v1/cluster',
      scope: 'read',
      summary: "Get the cluster's status summary and stats.",
      answer: { description: 'Aggregated from all nodes that respond', schema: clusterReport },
      run: async () => Response.json(await watch.report()),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/members',
      scope: 'read',
      summary: 'List all members with their state and stats.',
      answer: { description: 'Members by node id', schema: nodeRows },
      run: async () => Response.json((await watch.report()).nodes),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/members/{node}',
      scope: 'read',
      summary: 'Get one member.',
      answer: { description: "The member's state and stats", schema: nodeRow },
      run: async ({ path: { node = '' } }) => {
        const { nodes } = await watch.report()
        const row = Object.hasOwn(nodes, node) ? nodes[node] : undefined
        if (row !== undefined) return Response.json(row)
        throw notFound('ERR_NODOSUM_PEER_UNKNOWN', `Unknown member "${node}".`)
      },
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/ended-nodes/{node}',
      scope: 'read',
      summary: 'Get the last report of a process that has ended in the last 15 minutes.',
      answer: {
        description: 'Null if no running node has kept it',
        schema: z.object({ ended: endedNode.nullable() }),
      },
      run: async ({ path: { node = '' } }) => Response.json({ ended: await watch.ended(node) }),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/history',
      scope: 'read',
      summary: 'Get cluster-wide rates and latencies for each second of the last 15 minutes.',
      answer: { description: 'One column per metric', schema: history },
      run: async () => Response.json(await watch.history()),
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/events',
      scope: 'read',
      summary: 'List events, newest first.',
      query: z.object({
        before: z.string().optional().describe('An event id. Only older events are returned.'),
        limit: z.coerce.number().int().min(1).max(eventsMax).default(50),
      }),
      answer: {
        description: 'Pass `next` as `before` to get the next page; it is null on the last page',
        schema: z.object({
          events: z.array(clusterEvent),
          next: z.string().nullable(),
          silent: z.array(z.string()).describe('The nodes whose latest events may be missing'),
        }),
      },
      run: async ({ query: { before, limit } }) => {
        const { silent } = await watch.report()
        const all = await watch.events()
        const first = before === undefined ? 0 : all.findIndex(({ id }) => id === before) + 1
        const events = all.slice(first, first + limit)
        const next = first + limit < all.length ? (events.at(-1)?.id ?? null) : null
        return Response.json({ events, next, silent })
      },
    }),
    apiRoute({
      method: 'get',
      path: '/api/v1/live',
      scope: 'read',
      summary:
        'Server-sent events: `report` once, then `changes` as JSON merge patches (RFC 7396), and `events`.',
      answer: eventStreamAnswer,
      run: async ({ request }) => {
        const first = await watch.report()
        const seen = request.headers.get('last-event-id')
        const all = (await watch.events()).toReversed()
        const missed = seen === null ? [] : all.slice(all.findIndex(({ id }) => id === seen) + 1)
        return eventStreamResponse(liveStream(watch, first, missed))
      },
    }),
  ]
}

function actionRoutes(service: AdminService): readonly ApiRoute[] {
  type Start = (call: ApiCall<undefined, undefined>) => Promise<void>
  const action = (path: string, summary: string, start: Start): ApiRoute =>
    apiRoute({
      method: 'post',
      path,
      scope: 'operate',
      summary,
      answer: {
        status: 202,
        description: 'The operation has started.',
        schema: z.object({ started: z.literal(true) }),
      },
      run: async (call) => {
        await start(call)
        return Response.json({ started: true }, { status: 202 })
      },
    })
  return [
    action(
      '/debug/drain',
      'Drain this node: finish in-flight work and reject new work.',
      ({ deadline }) => service.drain(service.source.nodeId, deadline),
    ),
    action(
      '/api/v1/members/{node}/drain',
      'Drain a node.',
      ({ path: { node = '' }, deadline, user }) => service.drain(node, deadline, user),
    ),
    apiRoute({
      method: 'post',
      path: '/api/v1/members/{node}/undrain',
      scope: 'operate',
      summary: 'Undo a drain. A node that is shutting down refuses.',
      answer: {
        description: 'The node accepts work',
        schema: z.object({ undrained: z.literal(true) }),
      },
      // An undrain waits for the job handoffs that are in flight.
      timeoutMs: 12_000,
      run: async ({ path: { node = '' }, deadline, user }) => {
        await service.undrain(node, deadline, user)
        return Response.json({ undrained: true })
      },
    }),
    apiRoute({
      method: 'post',
      path: '/api/v1/members/{node}/remove',
      scope: 'operate',
      summary: 'Remove a failed member that will not return. Jobs on its disk are not recovered.',
      answer: {
        description: 'The member counts as having left',
        schema: z.object({ removed: z.literal(true) }),
      },
      run: ({ path: { node = '' } }) => {
        service.removeMember(node)
        return Response.json({ removed: true })
      },
    }),
    action(
      '/api/v1/members/{node}/actions/{name}',
      'Run a custom action from the admin.actions option on a node.',
      ({ path: { node = '', name = '' }, deadline, user }) =>
        service.act(node, name, deadline, user),
    ),
  ]
}
