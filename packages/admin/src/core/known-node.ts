import { ownValue } from '@nodosum/kernel/internal'
import type { LinkRow } from './cluster-report.ts'
import type { HubRow } from './hub-report.ts'
import { quantileMs, slowestMsOf, sumBuckets } from './latency.ts'
import { isPoorLink } from './link-history.ts'
import type { LinkReport, NodeReport } from './node-report.ts'
import { isProcessOf, isRecent } from './process-history.ts'
import { columnOf, latencyOf } from './samples.ts'

/** Rates are averaged over this many seconds, so that they fluctuate less. */
const rateS = 5
const rowsMax = 10
const reportsMax = rateS + 1

/** Rates of one application on one node. */
export interface ApplicationRates {
  readonly requestsPerS: number
  readonly messagesPerS: number
  /** Recently completed requests per latency bucket. */
  readonly latency: readonly number[]
}

/** The reports received from one node in the last few seconds. */
export class KnownNode {
  readonly bootId: string
  samplesAfter = 0
  eventsAfter = 0
  /** The revision of the last copy of its history that was read from another node. */
  revision = 0
  isFinal = false
  /** The most recently fetched links, by peer. */
  links: Readonly<Record<string, LinkRow>> = {}
  #linksAtMs = 0
  #sentMessages: Map<string, number> = new Map()
  readonly #reports: NodeReport[] = []
  readonly #rows: (readonly [second: number, row: Float32Array])[] = []

  constructor(bootId: string) {
    this.bootId = bootId
  }

  get report(): NodeReport | undefined {
    return this.#reports.at(-1)
  }

  addReport(report: NodeReport): void {
    this.#reports.push(report)
    if (this.#reports.length > reportsMax) this.#reports.shift()
  }

  addRow(second: number, row: Float32Array): void {
    this.samplesAfter = Math.max(this.samplesAfter, second)
    this.#rows.push([second, row])
    if (this.#rows.length > rowsMax) this.#rows.shift()
  }

  /** Requests per second that this node sent and got replies to. Null until there are samples. */
  get requestsPerS(): number | null {
    const rows = this.#rows.slice(-rateS)
    if (rows.length === 0) return null
    return rows.reduce((sum, [, row]) => sum + columnOf(row, 'answered'), 0) / rows.length
  }

  get p99Ms(): number | null {
    const counts = sumBuckets(this.#rows.map(([, row]) => latencyOf(row)))
    return quantileMs(counts, this.report?.latencyBoundsMs ?? [], 0.99, slowestMsOf(this.report))
  }

  /** Undefined for a node without the option `hubs`. */
  get hubs(): HubRow | undefined {
    if (this.report?.hubs === undefined) return undefined
    const { isHub: _isHub, ...counts } = this.report.hubs
    return {
      ...counts,
      forwardedRecordsPerS: this.rateOf(({ hubs }) => hubs?.forwardedRecords),
      forwardedBytesPerS: this.rateOf(({ hubs }) => hubs?.forwardedBytes),
    }
  }

  ratesOf(application: string): ApplicationRates | null {
    const first = this.#reports[0]
    const last = this.report
    const before = ownValue(first?.applications, application)
    const after = ownValue(last?.applications, application)
    if (first === undefined || last === undefined || after === undefined) return null
    const seconds = (last.atMs - first.atMs) / 1_000
    if (before === undefined || seconds <= 0) return null
    const requests = after.answered + after.failed - before.answered - before.failed
    return {
      requestsPerS: requests / seconds,
      messagesPerS: (after.messages - before.messages) / seconds,
      latency: after.latency.map((count, bucket) => count - (before.latency[bucket] ?? 0)),
    }
  }

  /** The recent increase per second of a counter, which reports omit until its first use. */
  rateOf(read: (report: NodeReport) => number | undefined): number {
    const first = this.#reports[0]
    const last = this.report
    if (first === undefined || last === undefined || last.atMs <= first.atMs) return 0
    return (Math.max(0, (read(last) ?? 0) - (read(first) ?? 0)) * 1_000) / (last.atMs - first.atMs)
  }

  /** Replaces the node's links and computes their message rates. */
  addLinks(links: Readonly<Record<string, LinkReport>>, atMs: number): void {
    const seconds = (atMs - this.#linksAtMs) / 1_000
    const before = this.#sentMessages
    this.#sentMessages = new Map()
    const rows = Object.entries(links).map(([peer, link]) => {
      const { kind, hub, rttMs, usualRttMs, lost, problem, sentMessages } = link
      const sent = sentMessages - (before.get(peer) ?? sentMessages)
      this.#sentMessages.set(peer, sentMessages)
      // Counters restart at 0 on a new connection.
      const messagesPerS = seconds > 0 && sent > 0 ? sent / seconds : 0
      const isPoor = isPoorLink(link)
      const row = { kind, rttMs, usualRttMs, lost, problem, messagesPerS, isPoor }
      return [peer, hub === undefined ? row : { ...row, hub }] as const
    })
    this.links = Object.fromEntries(rows)
    this.#linksAtMs = atMs
  }
}

/** The processes that a cluster report covers. They are keyed by boot id, so each is counted exactly once. */
export class KnownProcesses {
  readonly #byBootId = new Map<string, KnownNode>()

  get(bootId: string): KnownNode | undefined {
    return this.#byBootId.get(bootId)
  }

  open(bootId: string): KnownNode {
    return this.#byBootId.getOrInsertComputed(bootId, () => new KnownNode(bootId))
  }

  /** Adds a report that another node has held, unless a later one is known. */
  addCopy(report: NodeReport): KnownNode {
    const known = this.open(report.bootId)
    if (known.report === undefined || known.report.atMs < report.atMs) known.addReport(report)
    return known
  }

  /** Returns the latest report of each member's current process, by node id. */
  reportsOf(
    members: readonly Pick<NodeReport, 'nodeId' | 'bootId'>[],
  ): ReadonlyMap<string, NodeReport> {
    const byId = new Map(members.map((member) => [member.nodeId, member]))
    const reports = [...this.#byBootId.values()]
      .flatMap(({ report }) => report ?? [])
      .filter((report) => {
        const member = byId.get(report.nodeId)
        return member !== undefined && isProcessOf(member, report)
      })
      .sort((a, b) => a.atMs - b.atMs)
    return new Map(reports.map((report) => [report.nodeId, report]))
  }

  /**
   * Returns the processes that ended in the last 15 minutes, and drops older ones.
   *
   * @param current the boot ids of the processes that count as running
   */
  departed(current: ReadonlySet<string>, nowMs: number): readonly DepartedProcess[] {
    const departed: DepartedProcess[] = []
    for (const { bootId, report, isFinal } of this.#byBootId.values()) {
      if (report === undefined || current.has(bootId)) continue
      if (isRecent(report.atMs, nowMs)) departed.push({ report, isFinal })
      else this.#byBootId.delete(bootId)
    }
    return departed
  }
}

export interface DepartedProcess {
  readonly report: NodeReport
  /** The process made this report while closing. */
  readonly isFinal: boolean
}
