import type { ClusterMethods, MethodRow } from '@nodosum/admin/internal'
import { list, plural } from '../format/names.ts'
import { count, duration, text } from '../format/quantities.ts'
import { moment } from '../format/times.ts'
import { queueName } from './jobs.ts'

export function methodHash({
  application,
  method,
}: Pick<MethodRow, 'application' | 'method'>): string {
  return `#methods?${new URLSearchParams({ application, method: method ?? '' })}`
}

export function slownessText(
  { medianMs, peersMs, sinceMs }: MethodRow['slowOn'][number],
  nowMs: number,
): string {
  const [own, peers] = [medianMs, peersMs].map((ms) => text(duration(ms)))
  return `since ${moment(sinceMs, nowMs)}: about ${own}, against ${peers} on its peers`
}

export function failureText({ failingOn, failingSinceMs }: MethodRow, nowMs: number): string {
  const since = failingSinceMs === undefined ? '' : ` since ${moment(failingSinceMs, nowMs)}`
  return `Errors on ${list(failingOn)}${since}`
}

/** The worst finding among the listed methods. */
export function methodsTitle({ methods, missing }: ClusterMethods): string {
  const troubled = methods.filter(({ slowOn, errors }) => slowOn.length + errors > 0)
  const [first] = troubled
  if (first === undefined) {
    if (methods.length === 0) return 'No calls in the last 15 minutes'
    return `No errors, and no slow node${missing.length > 0 ? ', among those that report' : ''}`
  }
  if (troubled.length > 1) return `${plural(troubled.length, 'method')} are slow or have failed`
  return first.slowOn.length > 0
    ? `${queueName(first)} is slow on ${list(first.slowOn.map(({ node }) => node))}`
    : `${queueName(first)} failed ${count(first.errors)} of ${plural(first.calls, 'call')}`
}
