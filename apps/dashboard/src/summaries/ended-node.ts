import type { EndedNode } from '@nodosum/admin/internal'
import { plural } from '../format/names.ts'
import { moment } from '../format/times.ts'

export function endedSummary({ isFinal, startedAtMs, version }: EndedNode, nowMs: number): string {
  const end = isFinal ? 'has left the cluster' : 'ended without leaving the cluster, as in a crash'
  const ran = version === null ? 'It ran' : `It ran version ${version}`
  return `${ran} from ${moment(startedAtMs, nowMs)}, and ${end}.`
}

/** What a process has done for an application, and what ended with it. */
export function lastWork({
  received,
  running,
  inFlight,
}: EndedNode['applications'][string]): string {
  return [
    received > 0 && `received ${plural(received, 'call')}`,
    running > 0 && `${plural(running, 'handler')} still running`,
    inFlight > 0 && `${plural(inFlight, 'call')} of its own without an outcome`,
  ]
    .filter(Boolean)
    .join('; ')
}
