import type { NodeId, TimerHandle } from '@nodosum/kernel'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import type { Host } from './job-channel.ts'
import { methodHash } from './worker-route.ts'

/** While a queue has jobs for a leaving worker, its other workers are asked this often. */
const refreshMs = 250
/** A worker that does not answer within this time cannot stand in. */
const timeoutMs = 1_000
/** An older answer is not used while the next one is awaited. */
const answerKeptMs = 5_000
/** The workers of one queue that are asked at a time. */
const askedMax = 8
const answersMax = 1_024

/** The answer to a `handles` request with `withState`. */
export interface WorkerReport {
  /** `absent`: it takes no jobs at present. `leaving`: it takes only those that no other worker can run. */
  readonly state: 'free' | 'full' | 'absent' | 'leaving'
  readonly methods: readonly (string | null)[]
}

interface Answer {
  /** Null until the worker has answered or timed out. */
  report: WorkerReport | null
  atMs: number
  isAsking: boolean
}

interface LeavingWorkersDependencies
  extends Pick<Host, 'self' | 'directory' | 'scheduler' | 'channel'> {
  /** Whether this node is shutting down. */
  isLeaving(): boolean
  /** Whether code on this node awaits a job of the application. */
  isAwaited(application: string): boolean
  /** Makes the queues choose their workers again. */
  reconsider(hasChanged: boolean): void
}

const absent: WorkerReport = { state: 'absent', methods: [] }

/**
 * Keeps new jobs from the workers that are shutting down, because their deadline could cut the jobs off. Such a worker
 * is a ready member until its server has closed, so membership does not show it.
 */
export class LeavingWorkers {
  readonly #dependencies: LeavingWorkersDependencies
  /** An entry ends with the worker's session. */
  readonly #leaving = new Set<NodeId>()
  /** By application and process. An evicted entry is asked for again. */
  readonly #answers = new BoundedMap<string, Answer>(answersMax)
  #firstAsks = 0
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(dependencies: LeavingWorkersDependencies) {
    this.#dependencies = dependencies
  }

  /** Whether jobs are held back until a worker has answered. */
  get isDeciding(): boolean {
    return this.#firstAsks > 0
  }

  add(node: NodeId): void {
    this.#leaving.add(node)
  }

  forget(node: NodeId): void {
    this.#leaving.delete(node)
  }

  /**
   * Returns a queue's workers without the leaving ones, or all of them if no other can run its jobs.
   *
   * @param method the hash of the jobs' method. A queue without one needs no check, because a worker sets aside the
   * jobs whose method it lacks.
   */
  without(application: string, method: number | undefined, all: readonly NodeId[]): typeof all {
    const { self, isLeaving, isAwaited } = this.#dependencies
    if (isLeaving()) this.#leaving.add(self)
    if (this.#leaving.size === 0) return all
    const staying = all.filter((node) => !this.#leaving.has(node))
    if (staying.length === all.length) return all
    const reports = staying.slice(0, askedMax).map((node) => this.#reportOf(application, node))
    const canStandIn = ({ state, methods }: WorkerReport): boolean =>
      // A request that awaits its job could be cut off before a full worker has a slot.
      (state === 'free' || (state === 'full' && !isAwaited(application))) &&
      (method === undefined || methods.some((name) => methodHash(name) === method))
    return reports.some((report) => report === null || canStandIn(report)) ? staying : all
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#answers)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #reportOf(application: string, node: NodeId): WorkerReport | null {
    const { directory, scheduler } = this.#dependencies
    const key = `${application} ${node} ${directory.bootId?.(node)}`
    const answer = this.#answers.get(key) ?? { report: null, atMs: -Infinity, isAsking: false }
    const ageMs = scheduler.nowMs() - answer.atMs
    if (ageMs >= refreshMs && !answer.isAsking && !this.#isClosed) {
      if (ageMs > answerKeptMs) answer.report = null
      this.#answers.setNewest(key, answer)
      void this.#ask(application, node, answer)
    }
    return answer.report
  }

  async #ask(application: string, node: NodeId, answer: Answer): Promise<void> {
    const { scheduler, reconsider } = this.#dependencies
    const before = answer.report
    answer.isAsking = true
    if (before === null) this.#firstAsks += 1
    const report = await this.#request(application, node).catch(() => absent)
    if (before === null) this.#firstAsks -= 1
    answer.isAsking = false
    answer.report = report
    answer.atMs = scheduler.nowMs()
    if (this.#isClosed) return
    if (report.state === 'leaving') this.add(node)
    if (report.state !== before?.state) reconsider(true)
    this.#timer?.cancel()
    this.#timer = scheduler.after(refreshMs, () => reconsider(false))
  }

  async #request(application: string, node: NodeId): Promise<WorkerReport> {
    const request = { kind: 'handles', application, method: null, withState: true }
    const reply = await this.#dependencies.channel.request(node, request, { timeoutMs })
    const { state, methods } = reply as Partial<WorkerReport>
    if (state === undefined || !Array.isArray(methods)) return absent
    return { state, methods: methods.map((name) => (typeof name === 'string' ? name : null)) }
  }
}
