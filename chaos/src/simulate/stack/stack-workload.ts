import type { DrainReport } from 'nodosum'
import type { ClusterWorkload } from '../cluster/run-cluster.ts'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import { StackChecker } from './stack-checker.ts'
import {
  checkAnswered,
  checkBans,
  checkConservation,
  checkCounters,
  checkIdle,
  checkOwners,
} from './stack-checks.ts'
import { drawFaults, faultsOf, isCalm, type StackFault } from './stack-faults.ts'
import { registerHandlers, requestApplication, typedApplications } from './stack-handlers.ts'
import { breakerPauseMs, drawLimits, qualityOf, type StackLimits } from './stack-limits.ts'
import { askAll, askOwners } from './stack-probes.ts'
import { type StackProcess, wasRefusedBy } from './stack-records.ts'
import type { StackFaults, StackScenario } from './stack-scenarios.ts'
import { Traffic } from './stack-traffic.ts'

/** How often the counters are compared with the checker. */
const checkpointMs = 500
/** Every call must have its outcome within this time after the last fault and the last call. */
const answersWithinMs = 60_000
const convergesWithinMs = 120_000
/** Messages still in flight by then belong to sessions with dead processes. */
const settlesWithinMs = 120_000
const drainWithinMs = 20_000

/** Makes every kind of call during a planned series of faults, and checks the final state. */
export class StackWorkload implements ClusterWorkload {
  readonly #cluster: SimulatedCluster
  readonly #scenario: StackScenario
  readonly #faults: StackFaults
  readonly #limits: StackLimits
  readonly #checker: StackChecker
  readonly #traffic = new AbortController()

  constructor(cluster: SimulatedCluster, scenario: StackScenario) {
    const faults = faultsOf(scenario, cluster.random.stream('kinds'))
    const limits = drawLimits(scenario, cluster.random.stream('limits'))
    const isStill = faults.pausesEveryMs === null && faults.partitionsEveryMs === null
    this.#cluster = cluster
    this.#scenario = scenario
    this.#faults = faults
    this.#limits = limits
    this.#checker = new StackChecker(cluster.log, {
      isCalm: isCalm(faults),
      isAmple: limits.isAmple,
      sessionsMayEnd: !isStill && limits.retentionMs < 60_000,
      handlersMax: limits.handlersMax,
      lanesMax: 3 * cluster.ids.length * 2,
      waitingSendsMax: limits.waitingSendsMax,
    })
  }

  async run(): Promise<void> {
    const [cluster, checker, faults] = [this.#cluster, this.#checker, this.#faults]
    await cluster.start({
      options: (process) => ({
        ...this.#limits.options,
        applications: typedApplications(checker, checker.begin(process)),
      }),
      joined: ({ id }) => registerHandlers(checker, checker.latest(id)),
    })
    const { ids, log, random, testCluster } = cluster
    const { trafficMs } = this.#scenario
    testCluster.setNetwork(qualityOf(faults.unreliableNetwork, random.stream('network')))
    for (const id of ids) this.#startTraffic(id)
    const startedMs = cluster.nowMs()
    const rolling = faults.drainsInTurn ? cluster.inBackground(this.#drainInTurn()) : null
    for (const fault of drawFaults(faults, trafficMs, ids, random.stream('faults'))) {
      await this.#passUntil(startedMs + fault.atMs)
      if (!log.hasFailed) await this.#inflict(fault)
    }
    await this.#passUntil(startedMs + trafficMs)
    if (rolling !== null) await testCluster.run(rolling)
    if (!log.hasFailed) await this.#rest()
    if (!log.hasFailed) await this.#evaluate()
    if (!log.hasFailed && this.#scenario.faults.killsEveryMs !== null) await this.#lastDeath()
  }

  metrics(): Record<string, number> {
    const { processes } = this.#checker
    const calls = processes.flatMap((process) => process.calls)
    const counts: Record<string, number> = { processes: processes.length, calls: calls.length }
    const add = (name: string, count = 1): void => {
      counts[name] = (counts[name] ?? 0) + count
    }
    for (const { answer, copies } of calls) {
      add(`told ${answer?.replace('ERR_NODOSUM_', '') ?? 'nothing'}`)
      for (const { starts } of copies.values()) add('handlers', starts.length)
    }
    for (const { undelivered } of processes) add('undelivered', undelivered.size)
    return counts
  }

  get #serving(): StackProcess[] {
    return this.#cluster.serving.map(({ id }) => this.#checker.latest(id))
  }

  #startTraffic(id: string): void {
    const from = this.#checker.latest(id)
    new Traffic({
      from,
      checker: this.#checker,
      random: this.#cluster.random.stream(`traffic ${from.name}`),
      ids: this.#cluster.ids,
      traffic: this.#scenario.traffic,
      retries: this.#faults.drainsInTurn,
    }).begin(this.#traffic.signal)
  }

  /** Advances time, comparing the counters with the checker at intervals. */
  async #passUntil(untilMs: number): Promise<void> {
    const { log, testCluster } = this.#cluster
    while (testCluster.nowMs() < untilMs && !log.hasFailed) {
      await testCluster.advance(Math.min(untilMs - testCluster.nowMs(), checkpointMs))
      for (const process of this.#serving) {
        checkCounters(this.#checker, process)
        checkBans(this.#checker, process)
      }
    }
  }

  async #inflict(fault: StackFault): Promise<void> {
    const cluster = this.#cluster
    if (fault.kind === 'break') cluster.testCluster.breakConnections(...fault.nodes)
    else if (fault.kind === 'partition') cluster.testCluster.partition(...fault.groups)
    else if (fault.kind === 'heal') cluster.testCluster.heal()
    else {
      const process = this.#checker.latest(fault.node)
      if (fault.kind === 'restart') return void cluster.inBackground(this.#restart(process))
      if (fault.kind === 'resume') return cluster.resume(process)
      // A kill may also hit a process that is paused or still draining.
      const isTarget =
        fault.kind === 'kill' ? process.isUp && process.drainReport === null : process.isServing
      if (!isTarget || cluster.serving.length <= 2) return
      if (fault.kind === 'kill') await this.#kill(process)
      else if (fault.kind === 'pause') cluster.pause(process)
      else void cluster.inBackground(this.#drainAndRestart(process))
    }
    cluster.log.count(`fault ${fault.kind}`)
  }

  #kill(process: StackProcess): Promise<void> {
    this.#checker.touched.add(process.id)
    return this.#cluster.kill(process)
  }

  async #restart(process: StackProcess): Promise<void> {
    if (!this.#cluster.canRestart(process)) return
    await this.#cluster.restart(process)
    if (!this.#traffic.signal.aborted) this.#startTraffic(process.id)
  }

  async #drainAndRestart(process: StackProcess): Promise<void> {
    let checkCause = (): void => undefined
    const hasClosed = await this.#cluster.drain(process, {
      deadlineMs: drainWithinMs,
      beforeClose: async (report) => {
        this.#checkDrain(process, report)
        if (!report.complete && this.#faults.drainsInTurn)
          checkCause = this.#expectCause(process, report)
        // A supervisor takes time to stop a process; calls that arrive meanwhile are rejected.
        await process.wait(this.#cluster.random.integer(0, 300))
        this.#checker.touched.add(process.id)
      },
    })
    checkCause()
    if (!hasClosed) return
    checkCounters(this.#checker, process)
    checkIdle(this.#checker, process)
    await this.#restart(process)
  }

  #checkDrain(process: StackProcess, report: DrainReport): void {
    const handlers = [...process.running.values()].reduce((sum, count) => sum + count, 0)
    if (report.complete && handlers > 0) {
      const calls = [...process.pending].map(([name, count]) => `${count} of ${name}`)
      const words = `${process.name} reports a complete drain, but ${handlers} handlers are running; ${calls.join(', ')}`
      this.#checker.violated('a drained node has finished', words)
    }
  }

  /**
   * A late message that names a draining node has nowhere else to go, and the report must admit its loss. Nothing else
   * excuses an incomplete drain. Returns the check, to be run once the refusal has reached the sender.
   */
  #expectCause(process: StackProcess, report: DrainReport): () => void {
    const hasFinished = report.inFlightAtEnd === 0 && report.durationMs < drainWithinMs
    const late = hasFinished ? this.#checker.unstartedFor(process.id, report.durationMs) : []
    return () => {
      if (late.some((call) => wasRefusedBy(process.id, call))) return
      this.#checker.violated('a drain ends', `${process.name}: ${JSON.stringify(report)}`)
    }
  }

  async #drainInTurn(): Promise<void> {
    for (const process of this.#serving) {
      await this.#drainAndRestart(process)
      this.#cluster.log.count('fault drain')
      await this.#cluster.testCluster.converge()
    }
  }

  /** Ends all faults and traffic, and waits until every node is running. */
  async #rest(): Promise<void> {
    const cluster = this.#cluster
    const { log, testCluster } = cluster
    const expect = (what: string, withinMs: number, holds: () => boolean): Promise<void> => {
      const problem = () => (holds() || log.hasFailed ? null : `not after ${withinMs} ms`)
      return cluster.eventually(what, problem, { withinMs, stepMs: 50 })
    }
    this.#traffic.abort()
    testCluster.heal()
    testCluster.setNetwork({ delayMs: 1, jitterMs: 0, loss: 0, duplication: 0, reordering: 0 })
    for (const id of cluster.ids) {
      const process = this.#checker.latest(id)
      cluster.resume(process)
      if (process.hasExited) void cluster.inBackground(this.#restart(process))
    }
    const hasRestarted = (): boolean => !cluster.hasBackgroundTasks
    await expect('all restarts and drains finish', convergesWithinMs, hasRestarted)
    await expect('every call has one outcome', answersWithinMs, () => this.#checker.pending === 0)
    await testCluster.converge({ withinMs: convergesWithinMs })
    await expect('nothing is in flight at rest', settlesWithinMs, () =>
      cluster.serving.every(({ node }) =>
        Object.values(node.metrics().applications).every(({ inFlight }) => inFlight === 0),
      ),
    )
    await testCluster.advance(breakerPauseMs)
  }

  async #evaluate(): Promise<void> {
    const [checker, serving] = [this.#checker, this.#serving]
    const { ids, testCluster } = this.#cluster
    if (serving.length !== ids.length) {
      checker.violated('every node runs again', `${serving.length} of ${ids.length} are running`)
    }
    await testCluster.run(askAll(checker, serving, requestApplication))
    await this.#checkOwners()
    for (const process of serving) {
      checkCounters(checker, process)
      checkIdle(checker, process)
    }
    checkAnswered(checker)
    for (const process of checker.processes) {
      if (!process.isKilled) checkConservation(checker, process)
    }
  }

  /** Kills a process permanently; once that is detected, the other nodes must own its keys. */
  async #lastDeath(): Promise<void> {
    await this.#kill(this.#serving[0] as StackProcess)
    await this.#cluster.testCluster.converge({ withinMs: convergesWithinMs })
    await this.#checkOwners()
  }

  async #checkOwners(): Promise<void> {
    const { calls, done } = askOwners(this.#checker, this.#serving, requestApplication)
    await this.#cluster.testCluster.run(done)
    checkOwners(this.#checker, calls)
  }
}
