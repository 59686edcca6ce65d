/** Whole nodes on virtual time, which are killed and deployed while workloads use their jobs. */
import type { Random } from '@nodosum/kernel'
import { type Implementation, isNodosumError, type Node } from 'nodosum'
import { SimulatedCluster } from '../../../src/simulate/cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../../../src/simulate/cluster/simulated-process.ts'

export type Workload = (simulation: Simulation) => {
  implement(process: SimulatedProcess): Implementation
  /** Makes calls until the faults end, and asserts the workload's invariants. */
  drive(): Promise<void>
}

const faults = ['kill', 'kill', 'long outage', 'deploy', 'deploy'] as const
/** The errors that a call may end with while a node is away. */
const outageCodes = /_(DELIVERY_UNKNOWN|NOT_CONNECTED|PEER_\w+|SHUT_DOWN|TIMEOUT)$/

export class Simulation {
  readonly random: Random
  hasFaults = true
  /** The faults that have hit a process while one of its handlers was working. */
  readonly hits = new Set<'kill' | 'drain'>()
  readonly #cluster: SimulatedCluster
  /** The handlers that are working. */
  readonly #working = new Set<{ readonly process: SimulatedProcess }>()
  /** Without a shared store, lookups do not find the jobs of a node that is down or has only just rejoined. */
  #hidesJobsUntilMs = 0

  constructor(seed: number) {
    this.#cluster = new SimulatedCluster(seed, ['node-1', 'node-2', 'node-3'])
    this.random = this.#cluster.random
  }

  get nowMs(): number {
    return this.#cluster.wallMs()
  }

  sleep(minMs: number, maxMs: number = minMs): Promise<void> {
    return this.#cluster.wait(this.random.integer(minMs, maxMs))
  }

  /** Takes time. It throws if the process has died meanwhile, because a test cluster cannot stop a handler. */
  async work(process: SimulatedProcess, ms: number): Promise<void> {
    const handler = { process }
    this.#working.add(handler)
    await this.sleep(ms / 2, ms)
    this.#working.delete(handler)
    if (process.hasExited) throw new Error('the process is dead')
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    for (const startMs = this.nowMs; !condition(); await this.sleep(100))
      if (this.nowMs - startMs > 300_000) throw new Error(`timed out waiting until ${what}`)
  }

  /** Makes a call on a random node, and again on another if an outage fails it. */
  async call<Value>(call: (node: Node) => Promise<Value>): Promise<Value> {
    for (; ; await this.sleep(200)) {
      const node = this.random.pick(this.#cluster.testCluster.nodes) as Node
      const process = this.#cluster.latest(node.id)
      if (process.hasExited) continue
      try {
        return await call(node)
      } catch (error) {
        const isUnknown = isNodosumError(error, 'ERR_NODOSUM_JOB_NOT_FOUND')
        if (isUnknown && this.nowMs < this.#hidesJobsUntilMs) continue
        if (!process.hasExited && !(isNodosumError(error) && outageCodes.test(error.code)))
          throw error
      }
    }
  }

  /** False while a process is starting, or has joined without this node knowing of it yet. */
  knowsAll(node: Node): boolean {
    const known = new Set(node.members().map(({ bootId }) => bootId))
    return this.#cluster.ids
      .map((id) => this.#cluster.latest(id))
      .every((one) => one.hasExited || (one.phase !== 'starting' && known.has(one.node.bootId)))
  }

  /** Runs this many loops side by side, until the faults end. Each round gets a unique name. */
  async repeat(loops: number, round: (name: string) => Promise<void>): Promise<void> {
    let count = 0
    const loop = async (): Promise<void> => {
      while (this.hasFaults) await round(`round ${++count}`)
    }
    await Promise.all(Array.from({ length: loops }, loop))
  }

  /** Resolves with the errors of the workloads that have failed. */
  async run(workloads: readonly Workload[], sharedStore: boolean): Promise<unknown[]> {
    const all = workloads.map((workload) => workload(this))
    await using cluster = this.#cluster
    await cluster.start({
      sharedStore,
      network: { delayMs: 5, jitterMs: 10 },
      options: (process) => ({ applications: all.map((one) => one.implement(process)) }),
    })
    const driving = Promise.allSettled(all.map((one) => one.drive()))
    for (const fault of this.random.shuffle([...faults])) {
      await cluster.testCluster.advance(this.random.integer(2_000, 10_000))
      if (!sharedStore) this.#hidesJobsUntilMs = Number.POSITIVE_INFINITY
      if (fault === 'deploy') for (const id of cluster.ids) await this.#deploy(id)
      else await this.#kill(fault === 'kill' ? this.random.integer(0, 3_000) : 40_000)
      if (!sharedStore) this.#hidesJobsUntilMs = this.nowMs + 2_000
    }
    this.hasFaults = false
    const outcomes = await cluster.testCluster.run(driving)
    return outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
  }

  async #kill(downMs: number): Promise<void> {
    const process = this.#hit(this.random.pick(this.#cluster.ids) as string, 'kill')
    await this.#cluster.kill(process)
    await this.#cluster.testCluster.advance(downMs)
    await this.#cluster.restart(process)
  }

  async #deploy(id: string): Promise<void> {
    const process = this.#hit(id, 'drain')
    await this.#cluster.testCluster.run(this.#cluster.drain(process))
    await this.#cluster.restart(process)
  }

  #hit(id: string, fault: 'kill' | 'drain'): SimulatedProcess {
    const process = this.#cluster.latest(id)
    if ([...this.#working].some((handler) => handler.process === process)) this.hits.add(fault)
    return process
  }
}
