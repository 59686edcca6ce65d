import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { BoundedMap, loopMeterOf, type TableSizes } from '@nodosum/kernel/internal'
import { EventRing } from '../core/event-ring.ts'
import { eventText, handlerFailureText } from '../core/event-text.ts'
import { LinkHistory } from '../core/link-history.ts'
import { countHeldLocks } from '../core/lock-report.ts'
import { addressOf } from '../core/merge-reports.ts'
import { type MethodReport, methodReports } from '../core/method-report.ts'
import type { LinkReport, NodeReport, OfferedAction } from '../core/node-report.ts'
import {
  type HistoryPush,
  type HistoryRequest,
  isReport,
  type ReportRequest,
  type ReportResponse,
} from '../core/peer-protocol.ts'
import { copiedEventsMax, type ProcessHistory } from '../core/process-history.ts'
import { withProcesses } from '../core/process-names.ts'
import { type NodeActivity, PushSchedule } from '../core/push-schedule.ts'
import { packSamples, SampleRing } from '../core/sample-ring.ts'
import { sampleColumns, sampleOf, type Totals, totalsOf } from '../core/samples.ts'
import { busyRatio } from '../core/verdict-rule.ts'
import type { AdminNode, AdminSource, NodeStats, ProcessStats } from '../ports.ts'
import { HistoryReplicator } from './history-replicator.ts'

const linksEveryS = 60
const pruneEveryS = 15
const statsCacheMs = 100

/** The time between measurements grows by this for each connection, so a node's pings do not grow with the cluster. */
const measureMsPerConnection = 500

/** A node that has joined learns of the remaining members within this time. */
const startingMs = 10_000

/** Maximum age of a failed node's last report for it to count as the node's last response. */
const detectionMs = 10_000

const lateStartMs = 5_000

/** An earlier reading covers little but the recorder's own start, and would show an idle process as fully busy. */
const firstBusyReadingMs = 500

export interface NodeRecorderDependencies {
  readonly source: AdminSource
  readonly scheduler: Scheduler
  readonly readProcess: () => ProcessStats
}

const reportsMax = 128

/** Records this node's last 15 minutes and builds its current report. */
export class NodeRecorder {
  readonly events: EventRing
  readonly lastReports: LastReports = new LastReports()
  readonly replicator: HistoryReplicator
  /** URL of this node's admin port, once it is listening. */
  page: string | null = null
  /** The custom actions that this node offers. */
  actions: readonly OfferedAction[] = []
  readonly #deps: NodeRecorderDependencies
  readonly #links = new LinkHistory()
  readonly #pushes = new PushSchedule()
  readonly #startedAtMs: number
  readonly #busyFromMs: number
  #samples: SampleRing | null = null
  #sampledSecond = 0
  #revision = 0
  #totals: Totals = { answered: 0, failed: 0, resent: 0, unknown: 0, latency: [] }
  #processStats: ProcessStats
  /** Lateness of the last sample. It includes a suspension of the idle process, which is no long turn. */
  #pausedMs = 0
  #busySinceMs: number | null = null
  #measureFromMs = Number.NEGATIVE_INFINITY
  #cachedStats: { readonly stats: NodeStats; readonly takenMs: number } | null = null
  #timer: TimerHandle | null = null

  constructor(dependencies: NodeRecorderDependencies) {
    const { source, scheduler } = dependencies
    this.#deps = dependencies
    this.#busyFromMs = scheduler.nowMs() + firstBusyReadingMs
    this.#processStats = this.#readProcess()
    this.#startedAtMs = source.joinedAtMs ?? scheduler.wallMs()
    this.events = new EventRing(source.bootId)
    this.replicator = new HistoryReplicator(source, scheduler)
    source.onEvent(({ event, level, peer, text: message, fields, atMs: earlierMs }) => {
      const by = source.nodeId
      // The peer of a handler failure is the caller, but the event is about this node.
      const isHandler = event === 'handler.failed' && fields?.application !== undefined
      const eventMs = earlierMs ?? scheduler.wallMs()
      const isStarting = source.node === null || eventMs - this.#startedAtMs < startingMs
      const plain = isHandler
        ? handlerFailureText(by, fields)
        : eventText({ event, level, peer, message, isStarting })
      if (plain === null) return
      // The event outlives the member's record.
      const text = withProcesses(plain, (name) =>
        source.node?.members().find(({ nodeId }) => nodeId === name),
      )
      const node = isHandler ? by : (peer ?? by)
      const atMs = event === 'member.failed' ? this.lastReports.of(node)?.atMs : undefined
      if (atMs !== undefined && scheduler.wallMs() - atMs < detectionMs) {
        const last = `last response from ${node}`
        this.events.add({ atMs, event: 'connection.lost', level, by, node, text: last })
      }
      this.events.add({ atMs: eventMs, event, level, by, node, text })
    })
    this.#sampleNext()
  }

  /** Responds to a report request; null until the node has joined. */
  answer(request: ReportRequest): ReportResponse | null {
    const { node, bootId } = this.#deps.source
    if (node === null) return null
    // Cursors from an earlier process do not apply to this one.
    const isSameBoot = request.bootId === bootId
    const samplesAfter = isSameBoot ? Number(request.samplesAfter) || 0 : 0
    const eventsAfter = isSameBoot ? Number(request.eventsAfter) || 0 : 0
    const lastOf = Array.isArray(request.lastOf) ? (request.lastOf as readonly string[]) : []
    return {
      report: { ...this.#report(node), ...countHeldLocks(node.quorum?.activity().locks ?? []) },
      links: request.links ? this.#linkReports(node) : null,
      ...(request.methods && { methods: this.#methodReports(node) }),
      samples: this.#samples && packSamples(this.#samples, samplesAfter, this.#lastSecond),
      events: this.events.after(eventsAfter),
      lastEvent: this.events.last,
      last: lastOf.flatMap((nodeId) => this.lastReports.of(nodeId) ?? []),
      held: this.replicator.departed(node).map(({ report, revision }) => ({
        nodeId: report.nodeId,
        bootId: report.bootId,
        revision,
      })),
    }
  }

  /** Returns this node's copy of another process's history; null if it has none. */
  readCopy({ bootId, samplesAfter, eventsAfter }: HistoryRequest): HistoryPush | null {
    const copy = this.replicator.archive.get(bootId)
    const cursor = {
      samplesAfter: Number(samplesAfter) || 0,
      eventsAfter: Number(eventsAfter) || 0,
    }
    return copy === undefined ? null : { departed: copy.report, delta: copy.after(cursor) }
  }

  /** Records the current, partial second as the last one, and passes all histories on to peers. */
  async handOff(): Promise<void> {
    const { node } = this.#deps.source
    if (node === null || this.#timer === null) return
    this.#timer.cancel()
    this.#timer = null
    this.#record(node, this.#lastSecond + 1)
    await this.replicator.handOff(node, this.#history(this.#report(node), true))
  }

  close(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.replicator.close()
  }

  #history(report: NodeReport, isFinal: boolean): ProcessHistory {
    this.#revision += 1
    const revision = this.#revision
    const beforeStart = Math.floor(this.#startedAtMs / 1_000) - 1
    return {
      report,
      after: ({ samplesAfter, eventsAfter }) => ({
        samplesAfter,
        eventsAfter,
        revision,
        isFinal,
        samples:
          this.#samples &&
          packSamples(this.#samples, Math.max(samplesAfter, beforeStart), this.#sampledSecond),
        events: this.events.after(eventsAfter).slice(-copiedEventsMax),
        lastEvent: this.events.last,
      }),
    }
  }

  /** The most recent complete second. */
  get #lastSecond(): number {
    return Math.floor(this.#deps.scheduler.wallMs() / 1_000) - 1
  }

  get #blockedMs(): number {
    return Math.max(this.#processStats.blockedMs, this.#pausedMs)
  }

  #report(node: AdminNode): NodeReport {
    const { nodeId, bootId } = this.#deps.source
    const stats = this.#readStats(node)
    const { heldBytes, heldBytesMax, bufferedBytes, bufferedBytesMax } = stats
    const members = node.members()
    const self = members.find((member) => member.nodeId === nodeId)
    return {
      nodeId,
      bootId,
      atMs: this.#deps.scheduler.wallMs(),
      startedAtMs: this.#startedAtMs,
      ...(self && { address: addressOf(self) }),
      version: stats.version,
      configurationHash: stats.configurationHash,
      certificateEndsAtMs: stats.certificateEndsAtMs,
      page: this.page,
      actions: this.actions,
      status: stats.status,
      checks: stats.checks,
      drain: stats.drain,
      localJobs: node.localJobs(),
      sees: Object.fromEntries(members.map((member) => [member.nodeId, member.state])),
      room: {
        ...this.#processStats,
        blockedMs: this.#blockedMs,
        ...(this.#busySinceMs !== null && { busySinceMs: this.#busySinceMs }),
        heldBytes,
        heldBytesMax,
        bufferedBytes,
        bufferedBytesMax,
      },
      latencyBoundsMs: stats.latencyBoundsMs,
      applications: stats.applications,
      slowest: stats.slowest,
      topics: stats.topics,
      ...(stats.state && { state: stats.state }),
      ...(stats.hubs && { hubs: stats.hubs }),
    }
  }

  #methodReports(node: AdminNode): readonly MethodReport[] {
    const { scheduler } = this.#deps
    return methodReports(node.methodHistories?.() ?? [], scheduler.wallMs() - scheduler.nowMs())
  }

  /** This node's links, by peer. */
  #linkReports(node: AdminNode): Readonly<Record<string, LinkReport>> {
    const links = Object.entries(this.#readStats(node).links)
    const nowMs = this.#deps.scheduler.nowMs()
    if (nowMs >= this.#measureFromMs) {
      const connections = links.filter(([, { hub }]) => hub === undefined).length
      this.#measureFromMs = nowMs + connections * measureMsPerConnection
      node.measureLinks?.()
    }
    return Object.fromEntries(links.map(([peer, link]) => [peer, this.#links.reportOf(peer, link)]))
  }

  #readProcess(): ProcessStats {
    const stats = this.#deps.readProcess()
    return this.#deps.scheduler.nowMs() < this.#busyFromMs ? { ...stats, busy: 0 } : stats
  }

  /** Caches the stats briefly, so that samples, reports and responses share one snapshot. */
  #readStats(node: AdminNode): NodeStats {
    const nowMs = this.#deps.scheduler.nowMs()
    if (this.#cachedStats === null || nowMs - this.#cachedStats.takenMs > statsCacheMs) {
      this.#cachedStats = { stats: node.figures(), takenMs: nowMs }
    }
    return this.#cachedStats.stats
  }

  /** Aligns samples with wall-clock seconds, so that samples from different nodes can be combined. */
  #sampleNext(): void {
    // Add 5 ms, because timers may fire early relative to the wall clock.
    const waitMs = 1_005 - (this.#deps.scheduler.wallMs() % 1_000)
    this.#timer = loopMeterOf(this.#deps.scheduler).after(waitMs, (lateMs) => {
      this.#pausedMs = lateMs
      this.#sample()
      this.#sampleNext()
    })
  }

  /** Records one second of history. Builds a full report only if the peers' copy needs an update. */
  #sample(): void {
    this.#processStats = this.#readProcess()
    if (this.#processStats.busy > busyRatio) this.#busySinceMs ??= this.#lastSecond * 1_000
    else this.#busySinceMs = null
    const { node } = this.#deps.source
    // A timer that fires early must not overwrite the previous second's counts.
    if (node === null || this.#lastSecond === this.#sampledSecond) return
    const activity = this.#record(node, this.#lastSecond)
    if (this.#lastSecond % linksEveryS === 0) this.#links.note(this.#readStats(node).links)
    if (this.#lastSecond % pruneEveryS === 0) {
      const members = node.members()
      this.lastReports.keepOnly(new Set(members.map(({ nodeId }) => nodeId)))
      this.replicator.keepOnly(new Set(members.map(({ bootId }) => bootId)))
    }
    if (this.#pushes.isDue(activity)) {
      const report = { ...this.#report(node), slowest: [], topics: {}, state: {} }
      this.replicator.push(node, this.#history(report, false))
    }
    void this.replicator.repair(node)
  }

  #record(node: AdminNode, second: number): NodeActivity {
    this.#cachedStats = null
    const applications = node.applicationStats()
    const totals = totalsOf(applications)
    // A service that starts late cannot tell its first second from the node's past, and records no sample for it.
    const isLate =
      this.#deps.scheduler.wallMs() - (this.#deps.source.joinedAtMs ?? Infinity) > lateStartMs
    const isMeasured = this.#samples !== null || !isLate
    this.#samples ??= new SampleRing(
      sampleColumns.length + this.#readStats(node).latencyBoundsMs.length + 1,
    )
    const { busy, heapBytes, heapBytesMax } = this.#processStats
    const gauges = { busy, blockedMs: this.#blockedMs, heapBytes, heapBytesMax }
    const row = sampleOf(this.#totals, totals, gauges)
    if (isMeasured) this.#samples.set(second, row.slice(0, this.#samples.columns))
    this.#sampledSecond = second
    this.#totals = totals
    return { ...gauges, applications, lastEvent: this.events.last, localJobs: node.localJobs() }
  }
}

/** The last report that each peer pushed. It is kept even if this node has declined the peer's history. */
class LastReports {
  readonly #reports = new BoundedMap<string, NodeReport>(reportsMax)

  countTables(tables: TableSizes): void {
    tables.add('last_figures', this.#reports)
  }

  of(nodeId: string): NodeReport | undefined {
    return this.#reports.get(nodeId)
  }

  keepOnly(nodeIds: ReadonlySet<string>): void {
    for (const [nodeId] of this.#reports) if (!nodeIds.has(nodeId)) this.#reports.delete(nodeId)
  }

  store(report: unknown, from: string): void {
    if (isReport(report) && report.nodeId === from) this.#reports.setNewest(from, report)
  }
}
