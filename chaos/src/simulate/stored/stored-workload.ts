import type { Random } from '@nodosum/kernel'
import type { MessageContext } from 'nodosum'
import type { ClusterWorkload } from '../cluster/run-cluster.ts'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'
import { SimulatedDisk } from './simulated-store.ts'
import { type Order, StoredChecker } from './stored-checker.ts'
import { faultsOf, type StoredFaults, type StoredScenario } from './stored-scenarios.ts'
import { drawOrder } from './stored-traffic.ts'

const application = 'orders'
/** How long the nodes send. */
const trafficMs = 5_000
/** Maximum pause between a node's bursts. */
const pauseMaxMs = 300
const burstMax = 3
/** Maximum fault durations. */
const downMaxMs = 2_500
const partitionMaxMs = 4_000
const fullMaxMs = 2_000
/** Range of drain timeouts; some handlers outlast the shortest. */
const drainMinMs = 20
const drainMaxMs = 5_000
/** All messages must settle within this time after the last fault. */
const settlesWithinMs = 120_000

/** Exchanges stored messages while processes and disks fail, and checks the final state. */
export class StoredWorkload implements ClusterWorkload {
  readonly #cluster: SimulatedCluster
  readonly #scenario: StoredScenario
  readonly #faults: StoredFaults
  readonly #checker: StoredChecker
  readonly #disks = new Map<string, SimulatedDisk>()
  #isOver = false
  #sent = 0

  constructor(cluster: SimulatedCluster, scenario: StoredScenario) {
    this.#cluster = cluster
    this.#scenario = scenario
    this.#faults = faultsOf(scenario, cluster.random.stream('kinds'))
    this.#checker = new StoredChecker(cluster.log, this.#faults.drainsEveryMs === null)
  }

  async run(): Promise<void> {
    const cluster = this.#cluster
    await cluster.start({
      options: ({ id }) => ({
        store: this.#diskOf(id),
        layers: { messaging: { redeliveryMaxMs: 1_000 }, streams: { redialMaxMs: 500 } },
      }),
      joined: (process, node) =>
        node
          .application(application)
          .onMessage((order, context) => this.#handle(process, order as Order, context)),
    })
    const { ids, testCluster } = cluster
    for (const process of cluster.serving) this.#send(process)
    this.#every('kills', this.#faults.killsEveryMs, (random) => {
      const victims = random.shuffle([...ids]).slice(0, random.integer(1, 2))
      for (const id of victims) this.#kill(cluster.latest(id))
    })
    this.#every('partitions', this.#faults.partitionsEveryMs, (random) => {
      const mixed = random.shuffle([...ids])
      const size = random.integer(1, mixed.length - 1)
      testCluster.partition(mixed.slice(0, size), mixed.slice(size))
      cluster.after(random.integer(100, partitionMaxMs), () => testCluster.heal())
    })
    this.#every('full disks', this.#faults.fullDisksEveryMs, (random) => {
      const disk = this.#diskOf(random.pick(ids) as string)
      disk.refuses = random.integer(0, 1) === 0 ? 'everything' : 'new messages'
      cluster.after(random.integer(50, fullMaxMs), () => {
        disk.refuses = 'nothing'
      })
    })
    this.#every('drains', this.#faults.drainsEveryMs, (random) => {
      const process = cluster.latest(random.pick(ids) as string)
      if (this.#mayLeave(process)) void cluster.inBackground(this.#drain(process, random))
    })
    await testCluster.advance(trafficMs)
    await this.#rest()
    await this.#evaluate()
  }

  metrics(): Record<string, number> {
    return { processes: this.#cluster.processes.length, ...this.#checker.metrics() }
  }

  /** All processes of a node share one disk. */
  #diskOf(id: string): SimulatedDisk {
    const known = this.#disks.get(id)
    if (known !== undefined) return known
    const cluster = this.#cluster
    // The clock is not available until all nodes have joined.
    const after = (delayMs: number, run: () => void): void =>
      cluster.hasStarted ? cluster.after(delayMs, run) : queueMicrotask(run)
    const disk = new SimulatedDisk(after, cluster.random.stream(`disk of ${id}`))
    disk.onSync = () => this.#crashPoint(cluster.latest(id))
    this.#disks.set(id, disk)
    return disk
  }

  #handle(process: SimulatedProcess, order: Order, context: MessageContext): void | Promise<void> {
    const failures = this.#checker.failuresOf(order)
    const run = this.#checker.started(process, order, context)
    const end = (): void => {
      const isBad = order.kind === 'poison' || order.kind === 'deadly'
      const throws = isBad || failures < order.failures
      this.#checker.ended(run, throws ? 'threw' : 'done')
      this.#crashPoint(process)
      if (throws) throw new Error(`${order.id} failed on purpose`)
    }
    if (order.kind === 'deadly') this.#kill(process)
    else this.#crashPoint(process)
    return order.workMs === 0 ? end() : process.wait(order.workMs).then(end)
  }

  #send(process: SimulatedProcess): void {
    const random = this.#cluster.random.stream(`traffic of ${process.name}`)
    const again = (): void => {
      if (this.#isOver || !process.isServing) return
      for (let left = random.integer(1, burstMax); left > 0; left -= 1) {
        this.#sent += 1
        const { order, terms, to, options } = drawOrder(random, `${process.name}.${this.#sent}`, {
          ids: this.#cluster.ids,
          deliveriesMax: this.#scenario.deliveriesMax,
          mayKill: this.#faults.killsEveryMs !== null,
          wallMs: process.wallMs(),
        })
        this.#checker.asked(order, terms)
        process.node
          .application(application)
          .send(to, order, options)
          .then(
            () => this.#checker.told(process, order, 'accepted'),
            () => this.#checker.told(process, order, 'refused'),
          )
      }
      process.after(random.integer(0, pauseMaxMs), again)
    }
    again()
  }

  #crashPoint(process: SimulatedProcess): void {
    const { diesOneOf } = this.#faults
    if (diesOneOf === null || this.#isOver || this.#cluster.latest(process.id) !== process) return
    if (this.#cluster.random.integer(1, diesOneOf) === 1) this.#kill(process)
  }

  /** Keeps at least one node running, so that the others can rejoin. */
  #mayLeave(process: SimulatedProcess): boolean {
    return process.isServing && this.#cluster.serving.length > 1
  }

  #kill(process: SimulatedProcess): void {
    const cluster = this.#cluster
    const isLeaving = process.phase === 'draining' || process.phase === 'closing'
    if (!isLeaving && !this.#mayLeave(process)) return
    this.#diskOf(process.id).losePower()
    cluster.log.count('killed processes')
    void cluster.inBackground(cluster.kill(process).then(() => this.#restart(process)))
  }

  /** Drains a node, which hands off its messages, and restarts it. */
  async #drain(process: SimulatedProcess, random: Random): Promise<void> {
    const deadlineMs = random.integer(drainMinMs, drainMaxMs)
    if (!(await this.#cluster.drain(process, { deadlineMs }))) return
    this.#cluster.log.count('drained nodes')
    await this.#restart(process)
  }

  async #restart(process: SimulatedProcess): Promise<void> {
    await this.#cluster.wait(this.#cluster.random.integer(1, downMaxMs))
    this.#send(await this.#cluster.restart(process))
  }

  /** Ends all faults and traffic, and waits until every node is running. */
  async #rest(): Promise<void> {
    const [cluster, disks] = [this.#cluster, [...this.#disks]]
    const expect = (what: string, holds: () => boolean): Promise<void> => {
      const pending = (): string => disks.map(([id, disk]) => `${id}: ${disk.pending}`).join(', ')
      const problem = () =>
        holds() ? null : `not after ${settlesWithinMs} ms; pending ${pending()}`
      return cluster.eventually(what, problem, { withinMs: settlesWithinMs, stepMs: 100 })
    }
    this.#isOver = true
    cluster.testCluster.heal()
    for (const [, disk] of disks) disk.refuses = 'nothing'
    await expect('every node runs again', () => !cluster.hasBackgroundTasks)
    await cluster.testCluster.converge()
    // The last messages may also crash a process.
    const isAtRest = (): boolean =>
      !cluster.hasBackgroundTasks && disks.every(([, disk]) => disk.pending === 0)
    await expect('nothing is held forever', isAtRest)
  }

  async #evaluate(): Promise<void> {
    const { serving, testCluster } = this.#cluster
    for (const { node } of serving) {
      for (const letter of await testCluster.run(node.deadLetters.list({ limit: 1_000 }))) {
        const read = await testCluster.run(node.deadLetters.read(letter.messageId))
        this.#checker.found(letter, read?.payload as Order)
      }
    }
    this.#checker.evaluate()
  }

  /** Repeats an action during the traffic phase. */
  #every(name: string, everyMs: number | null, happen: (random: Random) => void): void {
    if (everyMs === null) return
    const random = this.#cluster.random.stream(name)
    const next = (): void => {
      this.#cluster.after(random.integer(1, 2 * everyMs), () => {
        if (this.#isOver) return
        this.#cluster.log.count(name)
        happen(random)
        next()
      })
    }
    next()
  }
}
