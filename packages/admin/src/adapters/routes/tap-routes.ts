import { z } from 'zod'
import type { AdminService } from '../../driver/admin-service.ts'
import type { ClusterTap } from '../../driver/cluster-tap.ts'
import type { Scope } from '../../options.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { eventStreamAnswer, eventStreamResponse, formatEvent } from '../live-stream.ts'

const query = z.object({
  node: z.string().optional().describe('Only calls observed on this node. Default: all nodes.'),
})

/** Routes that stream an application's calls live. */
export function tapRoutes(service: AdminService): readonly ApiRoute[] {
  const route = (name: string, scope: Scope, summary: string): ApiRoute =>
    apiRoute({
      method: 'get',
      path: `/api/v1/applications/{application}/${name}`,
      scope,
      summary: `${summary} Server-sent events: \`nodes\` lists the tapped nodes, and \`calls\` has the calls and the number dropped.`,
      query,
      answer: eventStreamAnswer,
      run: async ({ query: { node = null }, path: { application = '' } }) => {
        const payloads = scope === 'payloads'
        const tap = await service.follow(application, { only: node, payloads })
        return eventStreamResponse(tapStream(tap))
      },
    })
  return [
    route(
      'calls',
      'read',
      'Stream the calls and topic messages that an application sends and handles, without payloads.',
    ),
    route('payloads', 'payloads', "Stream an application's calls with a preview of each payload."),
  ]
}

/** Polls the nodes only as fast as the client reads. */
function tapStream(tap: ClusterTap): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder()
  return new ReadableStream<Uint8Array>({
    pull: async (controller) => {
      const update = await tap.next()
      if (update === null) return
      const { nodes, calls, dropped } = update
      const changed = nodes === null ? '' : formatEvent('nodes', nodes)
      controller.enqueue(encoder.encode(changed + formatEvent('calls', { calls, dropped })))
    },
    cancel: () => tap.close(),
  })
}
