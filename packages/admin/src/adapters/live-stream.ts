import type { ClusterEvent, ClusterReport } from '../core/cluster-report.ts'
import type { DashboardSession } from '../core/ended-sessions.ts'
import { mergePatch } from '../core/merge-patch.ts'
import type { ClusterWatch } from '../driver/cluster-watch.ts'
import type { SignOuts } from '../driver/sign-outs.ts'
import type { ApiResponse } from './api-route.ts'

export const eventStreamAnswer: ApiResponse = {
  description: 'Streams until the client disconnects',
  type: 'text/event-stream',
}

export function eventStreamResponse(body: ReadableStream<Uint8Array>): Response {
  const headers = { 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no' }
  return new Response(body, { headers })
}

/** Ends an event stream at its first event after the session has ended. Other responses are returned unchanged. */
export function endWithSession(
  response: Response,
  session: DashboardSession,
  signOuts: SignOuts,
): Response {
  if (response.headers.get('content-type') !== eventStreamAnswer.type) return response
  const guard = new TransformStream<Uint8Array, Uint8Array>({
    transform: (chunk, controller) => {
      void signOuts.refresh()
      if (signOuts.isEnded(session)) controller.terminate()
      else controller.enqueue(chunk)
    },
  })
  return new Response(response.body?.pipeThrough(guard), response)
}

/** The maximum number of events buffered for a slow client. */
const waitingMax = 1_000

/**
 * Streams the cluster state as server-sent events: a full report, then patches. A slow client gets fewer,
 * larger patches.
 *
 * @param missed the events since the client's previous connection
 */
export function liveStream(
  watch: ClusterWatch,
  first: ClusterReport,
  missed: readonly ClusterEvent[],
): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder()
  let sent: ClusterReport | null = null
  let latest = first
  let events = [...missed]
  let stop = (): void => undefined

  const flush = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
    if ((controller.desiredSize ?? 0) <= 0) return
    const changes = sent === null ? latest : mergePatch(sent, latest)
    if (changes !== undefined) {
      controller.enqueue(encoder.encode(formatEvent(sent === null ? 'report' : 'changes', changes)))
      sent = latest
    }
    const last = events.at(-1)
    if (last === undefined) return
    controller.enqueue(encoder.encode(formatEvent('events', events, last.id)))
    events = []
  }

  return new ReadableStream<Uint8Array>({
    start: (controller) => {
      stop = watch.watch((report, added) => {
        latest = report
        events = [...events, ...added].slice(-waitingMax)
        flush(controller)
      })
    },
    pull: flush,
    cancel: () => stop(),
  })
}

export function formatEvent(event: string, data: unknown, id?: string): string {
  const line = id === undefined ? '' : `id: ${id}\n`
  return `event: ${event}\n${line}data: ${JSON.stringify(data)}\n\n`
}
