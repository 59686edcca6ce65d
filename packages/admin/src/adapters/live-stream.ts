import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import type { ClusterEvent, ClusterReport } from '../core/cluster-report.ts'
import { mergePatch } from '../core/merge-patch.ts'
import type { ClusterWatch } from '../driver/cluster-watch.ts'
import type { ApiResponse } from './api-route.ts'

export const eventStreamAnswer: ApiResponse = {
  description: 'Streams until the client disconnects',
  type: 'text/event-stream',
}

export function eventStreamResponse(body: ReadableStream<Uint8Array>): Response {
  const headers = { 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no' }
  return new Response(body, { headers })
}

const checkIntervalMs = 500

/**
 * Ends an event stream once `isOver` returns true, even while it has no events. After `lifetimeMs` it ends with
 * a `renew` event, which asks the client to reconnect.
 */
export function limitStream(
  response: Response,
  scheduler: Scheduler,
  { isOver, lifetimeMs }: { readonly isOver: () => boolean; readonly lifetimeMs: number },
): Response {
  const reader = (response.body as ReadableStream<Uint8Array>).getReader()
  const renewAtMs = scheduler.nowMs() + lifetimeMs
  let timer: TimerHandle | undefined
  let isOpen = true
  const stop = (): void => {
    isOpen = false
    timer?.cancel()
    reader.cancel().catch(() => undefined)
  }
  const check = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
    if (scheduler.nowMs() >= renewAtMs) {
      controller.enqueue(new TextEncoder().encode(formatEvent('renew', {})))
    } else if (!isOver()) {
      timer = scheduler.after(checkIntervalMs, () => check(controller))
      return
    }
    stop()
    controller.close()
  }
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const { done, value } = await reader.read().catch((error: unknown) => {
      stop()
      throw error
    })
    if (!isOpen) return
    if (!done && !isOver()) return controller.enqueue(value)
    stop()
    controller.close()
  }
  const body = new ReadableStream({ start: check, pull, cancel: stop }, { highWaterMark: 0 })
  return new Response(body, response)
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
