import { debuglog } from 'node:util'
import { TraceHash } from '@nodosum/testkit'
import { ViolationLog } from '../stack/violation-log.ts'

const debug = debuglog('simulate')

/** The events and violations of one run. `NODE_DEBUG=simulate` prints the events. */
export class RunLog extends ViolationLog {
  readonly trace = new TraceHash()
  readonly counts: Record<string, number> = {}
  readonly nowMs: () => number
  /** The position at which a partition began; null once membership has converged again. */
  partitionedAt: number | null = null
  /** Whether a node has been declared failed after a pause. */
  hasPausedNodeFailed = false
  #events = 0

  constructor(nowMs: () => number) {
    super(nowMs)
    this.nowMs = nowMs
  }

  get hasFailed(): boolean {
    return this.violations.length > 0
  }

  /** Returns the event's position in the run, which also orders the events of one millisecond. */
  record(kind: string, detail: string): number {
    this.counts[kind] = (this.counts[kind] ?? 0) + 1
    const line = `${Math.round(this.nowMs())} ${kind}: ${detail}`
    this.trace.text(line)
    debug(line)
    return ++this.#events
  }
}
