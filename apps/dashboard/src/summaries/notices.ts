import type { ClusterReport } from '@nodosum/admin'
import { list } from '../format/names.ts'
import { clock, shortZone } from '../format/times.ts'

/** A warning that the displayed data is incomplete or stale. */
export interface Notice {
  readonly title: string
  readonly text: string
}

/** Lists the nodes that did not respond; null if all did. */
export function silenceNotice({
  silent,
  nodes,
}: Pick<ClusterReport, 'silent' | 'nodes'>): Notice | null {
  if (silent.length === 0) return null
  const [its, it] = silent.length === 1 ? ['Its', 'it'] : ['Their', 'them']
  const denied = silent.filter((node) => nodes[node]?.isDenied)
  const off = silent.filter((node) => nodes[node]?.isWithoutAdmin)
  const late = silent.filter((node) => !denied.includes(node) && !off.includes(node))
  const causes = [
    denied.length > 0 ? `An access rule for nodosum.admin hides ${list(denied)}.` : '',
    off.length > 0 ? `The admin option is not set on ${list(off)}.` : '',
    late.length > 0 ? `${list(late)} did not respond in time.` : '',
  ]
  return {
    title: causes.filter(Boolean).join(' '),
    text: `${its} latest stats are missing, and totals exclude ${it}.`,
  }
}

/** Adds to a summary which nodes it does not cover. */
export function withGaps(summary: string, { silent }: Pick<ClusterReport, 'silent'>): string {
  return silent.length === 0 ? summary : `${summary} There is no report from ${list(silent)}.`
}

export interface Connection {
  readonly isOpen: boolean
  readonly ageS: number
  /** Seconds until the next attempt; null while one is in flight. */
  readonly retryInS: number | null
}

/** Seconds without a report after which the data counts as stale. */
export const staleAfterS = 5

/** Describes a problem with the connection to the server; null if there is none. */
export function connectionNotice(
  { by, atMs }: Pick<ClusterReport, 'by' | 'atMs'>,
  { isOpen, ageS, retryInS }: Connection,
): Notice | null {
  const next = retryInS === null ? 'Reconnecting now.' : `Reconnecting in ${retryInS}\u00a0s.`
  if (!isOpen) {
    const title = `Lost the connection to ${by}.`
    return { title, text: `Showing data from ${clock(atMs)} ${shortZone(atMs)}. ${next}` }
  }
  if (ageS <= staleAfterS) return null
  return { title: `This data is ${ageS}\u00a0s old.`, text: `${by} or the network is slow.` }
}
