/** Whole nodes on virtual time, which are killed and deployed while workloads use their jobs. */
import { type Random, seededRandom } from '@nodosum/kernel'
import { type Implementation, isNodosumError, type Node } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'

/** One start of a node. */
export interface Process {
  isDead: boolean
  /** Takes time. It throws if the process has died meanwhile, because a test cluster cannot stop a handler. */
  work(ms: number): Promise<void>
}

export type Workload = (simulation: Simulation) => {
  implement(process: Process): Implementation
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
  readonly #seed: number
  readonly #processes = new Map<string, Process & { working: number }>()
  /** Without a shared store, lookups do not find the jobs of a node that is down or has only just rejoined. */
  #hidesJobsUntilMs = 0
  #cluster!: TestCluster

  constructor(seed: number) {
    this.#seed = seed
    this.random = seededRandom(seed)
  }

  get nowMs(): number {
    return this.#cluster.scheduler.wallMs()
  }

  sleep(minMs: number, maxMs: number = minMs): Promise<void> {
    const ms = this.random.integer(minMs, maxMs)
    return new Promise((resolve) => this.#cluster.scheduler.after(ms, resolve))
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    for (const startMs = this.nowMs; !condition(); await this.sleep(100))
      if (this.nowMs - startMs > 300_000) throw new Error(`timed out waiting until ${what}`)
  }

  /** Makes a call on a random node, and again on another if an outage fails it. */
  async call<Value>(call: (node: Node) => Promise<Value>): Promise<Value> {
    for (; ; await this.sleep(200)) {
      const node = this.random.pick(this.#cluster.nodes) as Node
      const process = this.#processes.get(node.id) as Process
      if (process.isDead) continue
      try {
        return await call(node)
      } catch (error) {
        const isUnknown = isNodosumError(error, 'ERR_NODOSUM_JOB_NOT_FOUND')
        if (isUnknown && this.nowMs < this.#hidesJobsUntilMs) continue
        if (!process.isDead && !(isNodosumError(error) && outageCodes.test(error.code))) throw error
      }
    }
  }

  /** False while a process is starting, or has joined without this node knowing of it yet. */
  knowsAll(node: Node): boolean {
    const known = new Set(node.members().map(({ bootId }) => bootId))
    return [...this.#processes].every(
      ([id, { isDead }]) =>
        isDead || this.#cluster.nodes.some((one) => one.id === id && known.has(one.bootId)),
    )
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
    await using cluster = await createTestCluster({
      time: 'virtual',
      seed: this.#seed,
      sharedStore,
      network: { delayMs: 5, jitterMs: 10 },
      options: (id) => {
        const process = this.#newProcess(id)
        return { applications: all.map((one) => one.implement(process)) }
      },
    })
    this.#cluster = cluster
    const driving = Promise.allSettled(all.map((one) => one.drive()))
    for (const fault of this.random.shuffle([...faults])) {
      await cluster.advance(this.random.integer(2_000, 10_000))
      if (!sharedStore) this.#hidesJobsUntilMs = Number.POSITIVE_INFINITY
      if (fault === 'deploy') for (const id of cluster.ids) await this.#deploy(id)
      else await this.#kill(fault === 'kill' ? this.random.integer(0, 3_000) : 40_000)
      if (!sharedStore) this.#hidesJobsUntilMs = this.nowMs + 2_000
    }
    this.hasFaults = false
    const outcomes = await cluster.run(driving)
    return outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
  }

  async #kill(downMs: number): Promise<void> {
    const id = this.random.pick(this.#cluster.ids) as string
    this.#hit(id, 'kill').isDead = true
    await this.#cluster.kill(id)
    await this.#cluster.advance(downMs)
    await this.#cluster.restart(id)
  }

  async #deploy(id: string): Promise<void> {
    const [process, node] = [this.#hit(id, 'drain'), this.#cluster.node(id)]
    await this.#cluster.run(node.drain())
    await this.#cluster.run(node.close())
    process.isDead = true
    await this.#cluster.restart(id)
  }

  #hit(id: string, fault: 'kill' | 'drain'): Process {
    const process = this.#processes.get(id)
    if (process?.working) this.hits.add(fault)
    return process as Process
  }

  #newProcess(id: string): Process {
    const process = {
      isDead: false,
      working: 0,
      work: async (ms: number) => {
        process.working++
        await this.sleep(ms / 2, ms)
        process.working--
        if (process.isDead) throw new Error('the process is dead')
      },
    }
    this.#processes.set(id, process)
    return process
  }
}
