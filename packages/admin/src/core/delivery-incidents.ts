import type { ClusterEvent } from './cluster-report.ts'
import { pluralize } from './format.ts'
import { sumOf } from './samples.ts'

/** The number of resent requests, failed calls and unknown outcomes in a one-second interval. */
export interface DeliveryIncident {
  readonly atMs: number
  /** Requests that were resent. */
  readonly resent: number
  /** Calls that timed out, were rejected, lost their outcome, or whose handler threw. */
  readonly failed: number
  /** Messages and requests whose outcome became unknown. */
  readonly unknown: number
}

/**
 * Incidents this close to a node's failure are attributed to it, because requests are resent between the loss
 * of its connections and shortly after it is declared failed.
 */
const beforeMs = 10_000
const afterMs = 10_000

/** Sums the incidents around the time a node was declared failed. */
export function sumIncidentsAround(
  incidents: readonly DeliveryIncident[],
  failedAtMs: number,
): DeliveryIncident {
  const inWindow = incidents.filter(
    ({ atMs }) => atMs > failedAtMs - beforeMs && atMs < failedAtMs + afterMs,
  )
  const resentAtMs = inWindow.filter(({ resent }) => resent > 0).map(({ atMs }) => atMs)
  const atMs = Math.max(failedAtMs, ...resentAtMs)
  const sum = (key: keyof DeliveryIncident): number => sumOf(inWindow, key)
  return { atMs, resent: sum('resent'), failed: sum('failed'), unknown: sum('unknown') }
}

/** Creates a synthetic `requests.moved` event for each failed node whose requests were rerouted. */
export function createMovedEvents(
  events: readonly ClusterEvent[],
  incidents: readonly DeliveryIncident[],
  nowMs: number,
): readonly ClusterEvent[] {
  return events
    .filter(({ event, atMs }) => event === 'member.failed' && nowMs - atMs > afterMs)
    .flatMap(({ id, by, node, atMs: failedAtMs }): readonly ClusterEvent[] => {
      const { resent, atMs } = sumIncidentsAround(incidents, failedAtMs)
      if (resent === 0 || node === null) return []
      const event = 'requests.moved'
      const text = `${pluralize(resent, 'request')} to ${node} rerouted to other nodes`
      return [{ id: `${id}.moved`, atMs, event, level: 'info', by, node, text }]
    })
}

/** A node failure. `backAtMs` is null while the node is still down. */
export interface Failure {
  readonly node: string
  readonly failedAtMs: number
  readonly backAtMs: number | null
}

export const recoveryEvents: ReadonlySet<string> = new Set([
  'member.joined',
  'member.alive',
  'member.restarted',
])

/**
 * Returns the latest failure of each node.
 *
 * @param events the events of one node, newest first
 */
export function findFailures(events: readonly ClusterEvent[]): readonly Failure[] {
  const failures = new Map<string, Failure>()
  const back = new Map<string, number>()
  for (const { event, node, atMs } of events) {
    if (node === null || failures.has(node)) continue
    if (recoveryEvents.has(event)) back.set(node, atMs)
    if (event !== 'member.failed') continue
    failures.set(node, { node, failedAtMs: atMs, backAtMs: back.get(node) ?? null })
  }
  return [...failures.values()]
}
