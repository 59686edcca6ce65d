import { isNodosumError, type Logger, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import { errorFields, within } from '@nodosum/kernel/internal'
import type { ClusterMethods } from '../core/cluster-methods.ts'
import type { ClusterEvent, ClusterReport, History } from '../core/cluster-report.ts'
import { createMovedEvents, findFailures } from '../core/delivery-incidents.ts'
import { type EndedNode, endedNode } from '../core/ended-node.ts'
import { type DepartedProcess, type KnownNode, KnownProcesses } from '../core/known-node.ts'
import { type MergeInput, mergeReports } from '../core/merge-reports.ts'
import { isPresent, type NodeReport } from '../core/node-report.ts'
import { findPastFailures } from '../core/past-failures.ts'
import {
  type HistoryRequest,
  isHistoryDelta,
  isObject,
  isReport,
  parseReportResponse,
  type ReportRequest,
  type ReportResponse,
} from '../core/peer-protocol.ts'
import { type HeldHistory, isRecent } from '../core/process-history.ts'
import { unpackSamples } from '../core/sample-ring.ts'
import { SignalHistory } from '../core/signal-history.ts'
import { startingVerdict, verdictOf } from '../core/verdict.ts'
import type { AdminMember, AdminNode, AdminSource } from '../ports.ts'
import { MethodWatch } from './method-watch.ts'
import type { NodeRecorder } from './node-recorder.ts'
import { Timeline } from './timeline.ts'

const pollIntervalMs = 1_000

/** A node that responds later than this is omitted from the current poll. */
const responseTimeoutMs = 900

/** How long a poll waits for a node whose last request timed out, so that a frozen member delays only one poll. */
const overdueWaitMs = 100

/** Polling continues this long after the last client leaves, so that a page reload keeps its data. */
const lingerMs = 10_000

/** The display lags by this many seconds, because the newest samples are still in transit. */
const displayLagS = 2

/** Above this cluster size, links are fetched less often, because there may be thousands. */
const linksEveryPollNodesMax = 20
const linksEveryMs = 10_000

export type WatchListener = (report: ClusterReport, events: readonly ClusterEvent[]) => void

interface ClusterWatchDependencies {
  readonly source: AdminSource
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly recorder: NodeRecorder
}

/** Polls all nodes for their reports once a second, while a client is watching. */
export class ClusterWatch {
  readonly #deps: ClusterWatchDependencies
  readonly #listeners = new Set<WatchListener>()
  #known = new Map<string, KnownNode>()
  #processes = new KnownProcesses()
  /** The newest copy of each departed process's history, as listed in the current poll. */
  readonly #held = new Map<string, HeldHistory & { readonly holder: string }>()
  /** The members whose access rules denied the current poll. */
  readonly #denied = new Set<string>()
  /** The members that had no admin service in the current poll. */
  readonly #withoutAdmin = new Set<string>()
  /** The members that have not responded since a request timed out. */
  readonly #overdue = new Set<string>()
  #sinceMs = new Map<string, { readonly state: string; readonly sinceMs: number }>()
  #signals = new SignalHistory()
  #departed: readonly DepartedProcess[] = []
  #methods = new MethodWatch()
  #timeline = new Timeline()
  #timer: TimerHandle | null = null
  #idleSinceMs = 0
  #linksAtMs = Number.NEGATIVE_INFINITY
  #latest: { readonly report: ClusterReport; readonly polledMs: number } | null = null
  #pendingPoll: Promise<ClusterReport> | null = null

  constructor(dependencies: ClusterWatchDependencies) {
    this.#deps = dependencies
  }

  /** Calls the listener once a second. @returns a function that unsubscribes it */
  watch(listener: WatchListener): () => void {
    this.#listeners.add(listener)
    this.#schedulePoll()
    return () => {
      this.#listeners.delete(listener)
      this.#idleSinceMs = this.#deps.scheduler.nowMs()
    }
  }

  /** Polls all nodes, or returns the cached report if it is less than a second old. */
  async report(): Promise<ClusterReport> {
    const nowMs = this.#deps.scheduler.nowMs()
    this.#idleSinceMs = nowMs
    this.#schedulePoll()
    const latest = this.#latest
    return latest !== null && nowMs - latest.polledMs < pollIntervalMs
      ? latest.report
      : this.#pollOnce()
  }

  async history(): Promise<History> {
    if (this.#known.size === 0) await this.report()
    return this.#signals.history(this.#shownSecond)
  }

  /** Null unless that node has ended in the last 15 minutes, and a peer has kept its report. */
  async ended(nodeId: string): Promise<EndedNode | null> {
    await this.report()
    return endedNode(this.#departed, nodeId)
  }

  async methods(filter: Parameters<MethodWatch['read']>[0]): Promise<ClusterMethods> {
    await this.report()
    return this.#methods.read(filter)
  }

  /** All known events, newest first. */
  async events(): Promise<readonly ClusterEvent[]> {
    if (this.#known.size === 0) await this.report()
    return this.#timeline.newestFirst
  }

  close(): void {
    this.#listeners.clear()
    this.#timer?.cancel()
    this.#timer = null
  }

  get #shownSecond(): number {
    return Math.floor(this.#deps.scheduler.wallMs() / 1_000) - displayLagS
  }

  #schedulePoll(): void {
    if (this.#timer !== null) return
    this.#timer = this.#deps.scheduler.after(pollIntervalMs, () => {
      this.#timer = null
      const idleMs = this.#deps.scheduler.nowMs() - this.#idleSinceMs
      if (this.#listeners.size === 0 && idleMs > lingerMs) return this.#reset()
      this.#schedulePoll()
      // Keep polling after an error, such as one that a malformed response causes.
      this.#pollOnce().catch((error: unknown) => {
        const fields = { event: 'task.failed', task: 'cluster report', ...errorFields(error) }
        this.#deps.logger.error(fields, 'cannot build the cluster report')
      })
    })
  }

  /** Frees all collected data once no client is watching. */
  #reset(): void {
    this.#known = new Map()
    this.#processes = new KnownProcesses()
    this.#held.clear()
    this.#sinceMs = new Map()
    this.#signals = new SignalHistory()
    this.#departed = []
    this.#methods = new MethodWatch()
    this.#timeline = new Timeline()
    this.#overdue.clear()
    this.#latest = null
    this.#linksAtMs = Number.NEGATIVE_INFINITY
  }

  #pollOnce(): Promise<ClusterReport> {
    this.#pendingPoll ??= this.#poll().finally(() => {
      this.#pendingPoll = null
    })
    return this.#pendingPoll
  }

  async #poll(): Promise<ClusterReport> {
    const polledMs = this.#deps.scheduler.nowMs()
    const { node } = this.#deps.source
    const members = node?.members() ?? []
    const silent = node === null ? new Set<string>() : await this.#pollNodes(node, members)
    const report = this.#merge(members, silent)
    this.#latest = { report, polledMs }
    const events = this.#timeline.takeNew()
    for (const listener of [...this.#listeners]) listener(report, events)
    return report
  }

  /** @returns the nodes that did not respond */
  async #pollNodes(node: AdminNode, members: readonly AdminMember[]): Promise<ReadonlySet<string>> {
    const silent = new Set<string>()
    const present = members.filter(isPresent)
    const gone = members.filter(({ state }) => state === 'failed')
    const reported = this.#processes.reportsOf(gone)
    const unknown = gone.filter(({ nodeId }) => !reported.has(nodeId))
    const lastOf = unknown.map(({ nodeId }) => nodeId)
    const nowMs = this.#deps.scheduler.nowMs()
    const links =
      present.length <= linksEveryPollNodesMax || nowMs - this.#linksAtMs >= linksEveryMs
    if (links) this.#linksAtMs = nowMs
    const methods = this.#methods.takeTurn(present.length, nowMs)
    this.#held.clear()
    this.#denied.clear()
    this.#withoutAdmin.clear()
    const answers = present.map(async ({ nodeId }) => {
      const response = this.#fetchReport(node, nodeId, { links, lastOf, methods })
      const answer = await (this.#overdue.has(nodeId)
        ? within(this.#deps.scheduler, overdueWaitMs, response)
        : response)
      if (answer === null) silent.add(nodeId)
      else this.#storeResponse(nodeId, answer)
    })
    await Promise.all(answers)
    const nodeIds = present.map(({ nodeId }) => nodeId)
    this.#methods.update(nodeIds, this.#deps.scheduler.wallMs())
    await this.#fetchHistories(node)
    return silent
  }

  get #unreadHistories(): readonly (HeldHistory & { readonly holder: string })[] {
    return [...this.#held.values()].filter(
      ({ bootId, revision }) => revision > (this.#processes.get(bootId)?.revision ?? 0),
    )
  }

  /** Reads one history at a time from each holder. The next poll continues with those that took too long. */
  async #fetchHistories(node: AdminNode): Promise<void> {
    const { scheduler } = this.#deps
    const deadlineMs = scheduler.nowMs() + responseTimeoutMs
    const byHolder = Map.groupBy(this.#unreadHistories, ({ holder }) => holder)
    const reads = [...byHolder].map(async ([holder, histories]) => {
      for (const { bootId } of histories) {
        if (scheduler.nowMs() < deadlineMs) await this.#fetchHistory(node, holder, bootId)
      }
    })
    await Promise.all(reads)
  }

  async #fetchHistory(node: AdminNode, holder: string, bootId: string): Promise<void> {
    const { samplesAfter = 0, eventsAfter = 0 } = this.#processes.get(bootId) ?? {}
    const request: HistoryRequest = { get: 'history', bootId, samplesAfter, eventsAfter }
    // After a failure, the report lists the node as missing.
    const answer: unknown =
      holder === this.#deps.source.nodeId
        ? this.#deps.recorder.readCopy(request)
        : await node.ask(holder, request, { timeoutMs: responseTimeoutMs }).catch(() => null)
    if (!isObject(answer) || !isReport(answer.departed) || !isHistoryDelta(answer.delta)) return
    const known = this.#processes.addCopy(answer.departed)
    known.revision = answer.delta.revision
    known.isFinal = answer.delta.isFinal
    this.#addHistory(known, answer.departed, answer.delta)
  }

  async #fetchReport(
    node: AdminNode,
    nodeId: string,
    wanted: Pick<ReportRequest, 'links' | 'lastOf' | 'methods'>,
  ): Promise<ReportResponse | null> {
    const { bootId = null, samplesAfter = 0, eventsAfter = 0 } = this.#known.get(nodeId) ?? {}
    const request: ReportRequest = { get: 'report', bootId, samplesAfter, eventsAfter, ...wanted }
    if (nodeId === this.#deps.source.nodeId) return this.#deps.recorder.answer(request)
    try {
      const answer = await node.ask(nodeId, request, { timeoutMs: responseTimeoutMs })
      this.#overdue.delete(nodeId)
      return parseReportResponse(answer, nodeId)
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED')) this.#denied.add(nodeId)
      if (isNodosumError(error, 'ERR_NODOSUM_NO_HANDLER')) this.#withoutAdmin.add(nodeId)
      if (isNodosumError(error, 'ERR_NODOSUM_REQUEST_TIMEOUT')) this.#overdue.add(nodeId)
      // No need to log: the dashboard lists unresponsive nodes, and its links show the cause.
      return null
    }
  }

  #storeResponse(nodeId: string, answer: ReportResponse): void {
    const { report, links, last, held } = answer
    const known = this.#processes.open(report.bootId)
    this.#known.set(nodeId, known)
    known.addReport(report)
    this.#methods.add(answer)
    if (links !== null) known.addLinks(links, report.atMs)
    this.#addHistory(known, report, answer)
    for (const each of last) this.#processes.addCopy(each)
    for (const each of held) {
      if (each.revision > (this.#held.get(each.bootId)?.revision ?? 0))
        this.#held.set(each.bootId, { ...each, holder: nodeId })
    }
  }

  #addHistory(
    known: KnownNode,
    report: NodeReport,
    { samples, events, lastEvent }: Pick<ReportResponse, 'samples' | 'events' | 'lastEvent'>,
  ): void {
    const nowMs = this.#deps.scheduler.wallMs()
    known.eventsAfter = Math.max(known.eventsAfter, lastEvent)
    for (const [second, row] of samples === null ? [] : unpackSamples(samples)) {
      if (second <= known.samplesAfter) continue
      known.addRow(second, row)
      if (isRecent((second + 1) * 1_000, nowMs)) this.#signals.add(report, second, row)
    }
    this.#timeline.add(events)
  }

  /** Sorts the known processes into members and departed ones. */
  #collectReports(
    members: readonly AdminMember[],
    silent: ReadonlySet<string>,
    atMs: number,
  ): Pick<MergeInput, 'last' | 'departed' | 'unrecorded' | 'forgotten'> {
    for (const { nodeId } of members) {
      const pushed = this.#deps.recorder.lastReports.of(nodeId)
      if (pushed !== undefined && this.#processes.get(pushed.bootId) === undefined)
        this.#processes.addCopy(pushed)
    }
    const last = new Map(this.#processes.reportsOf(members))
    const current = new Set<string>()
    for (const { nodeId } of members.filter(isPresent)) {
      // A restarted node can respond before gossip has announced its new boot id.
      const report = silent.has(nodeId) ? last.get(nodeId) : this.#known.get(nodeId)?.report
      if (report === undefined) continue
      last.set(nodeId, report)
      current.add(report.bootId)
    }
    const departed = this.#processes.departed(current, atMs)
    const recorded = new Set([...last.keys(), ...departed.map(({ report }) => report.nodeId)])
    const left = this.#timeline.departures('left', atMs)
    const failed = this.#timeline.departures('failed', atMs)
    const unrecorded = [
      ...[...left, ...failed].filter((nodeId) => !recorded.has(nodeId)),
      ...this.#unreadHistories.map(({ nodeId }) => nodeId),
    ]
    const unfinished = departed.flatMap(({ isFinal, report }) => (isFinal ? [] : report.nodeId))
    const named = new Set([...members.map(({ nodeId }) => nodeId), ...left])
    const forgotten = new Set([...failed, ...unfinished].filter((nodeId) => !named.has(nodeId)))
    return { last, departed, unrecorded, forgotten }
  }

  #merge(members: readonly AdminMember[], silent: ReadonlySet<string>): ClusterReport {
    const { nodeId: by, cluster, node, waitsFor } = this.#deps.source
    const atMs = this.#deps.scheduler.wallMs()
    this.#dropFormerMembers(members)
    const sinceMs = this.#trackStates(members, atMs)
    const { incidents } = this.#signals
    const events = this.#timeline.newestFirst.filter((event) => event.by === by)
    this.#timeline.add(createMovedEvents(events, incidents, atMs))
    const unknownNew = incidents.reduce((sum, { unknown }) => sum + unknown, 0)
    const reports = { known: this.#known, silent, ...this.#collectReports(members, silent, atMs) }
    this.#departed = reports.departed
    const pastFailures = findPastFailures({
      members,
      last: reports.last,
      departed: reports.departed,
      events: this.#timeline.newestFirst,
      atMs,
    })
    const shown = members.filter((one) => !pastFailures.some(({ member }) => member === one))
    const report = {
      cluster,
      by,
      atMs,
      asked: members.filter(isPresent).length,
      silent: [...silent],
      ...mergeReports({
        by,
        members: shown,
        sinceMs,
        unknownNew,
        atMs,
        denied: this.#denied,
        withoutAdmin: this.#withoutAdmin,
        ...reports,
      }),
      signals: this.#signals.latest(this.#shownSecond),
    }
    const leaves = events.filter(({ event }) => event === 'member.left')
    const leftAtMs = new Map(leaves.map((one) => [one.node, one.atMs]))
    const evidence = {
      ...report,
      incidents,
      pastFailures,
      leftAtMs,
      slowMethods: this.#methods.slow,
      failures: findFailures(events),
    }
    const verdict = node === null ? startingVerdict(by, waitsFor) : verdictOf(evidence)
    return { ...report, verdict }
  }

  /** Drops former members to bound memory: node ids may change while a dashboard is open for weeks. */
  #dropFormerMembers(members: readonly AdminMember[]): void {
    const names = new Set(members.map(({ nodeId }) => nodeId))
    for (const map of [this.#known, this.#sinceMs, this.#overdue]) {
      for (const name of map.keys()) if (!names.has(name)) map.delete(name)
    }
  }

  /** Determines when each member entered its state, or started if it is alive. Uses the current time if no event recorded it. */
  #trackStates(members: readonly AdminMember[], atMs: number): ReadonlyMap<string, number> {
    const since = new Map<string, number>()
    for (const { nodeId, state } of members) {
      const before = this.#sinceMs.get(nodeId)
      const known = before?.state === state ? before.sinceMs : this.#timeline.sinceOf(nodeId, state)
      // A process that has refuted a suspicion has been alive all along.
      const startedAtMs =
        state === 'alive' ? this.#known.get(nodeId)?.report?.startedAtMs : undefined
      const sinceMs = startedAtMs ?? known ?? atMs
      this.#sinceMs.set(nodeId, { state, sinceMs })
      since.set(nodeId, sinceMs)
    }
    return since
  }
}
