import type { DepartedProcess } from './known-node.ts'
import type { ApplicationReport, ResourceUsage } from './node-report.ts'

/** What a process that has ended last reported. */
export interface EndedNode {
  /** It made that report while closing. */
  readonly isFinal: boolean
  readonly startedAtMs: number
  readonly figuresAtMs: number
  readonly version: string | null
  readonly room: ResourceUsage
  /** The applications that it has served or was calling, with its running handlers and its own unfinished calls. */
  readonly applications: Readonly<
    Record<string, Pick<ApplicationReport, 'received' | 'running' | 'inFlight'>>
  >
}

/** The newest process of a name stands for it. */
export function endedNode(departed: readonly DepartedProcess[], nodeId: string): EndedNode | null {
  const [newest] = departed
    .filter(({ report }) => report.nodeId === nodeId)
    .sort((one, other) => other.report.atMs - one.report.atMs)
  if (newest === undefined) return null
  const { startedAtMs, atMs: figuresAtMs, version, room, applications } = newest.report
  const used = Object.entries(applications)
    .filter(([, { received, running, inFlight }]) => received + running + inFlight > 0)
    .map(([name, { received, running, inFlight }]) => [name, { received, running, inFlight }])
  const facts = { startedAtMs, figuresAtMs, version, room }
  return { isFinal: newest.isFinal, ...facts, applications: Object.fromEntries(used) }
}
