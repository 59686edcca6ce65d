import { type Random, seededRandom } from '@nodosum/kernel'
import type { DrainReport, Node } from 'nodosum'
import {
  createTestCluster,
  type TestCluster,
  type TestClusterOptions,
  type TestNodeOptions,
} from 'nodosum/testing'
import { type AddNode, addNodeKey } from '../../../../packages/nodosum/src/testing/add-node.ts'
import { RunLog } from './run-log.ts'
import { type Phase, SimulatedProcess } from './simulated-process.ts'

interface StartOptions extends Pick<TestClusterOptions, 'nodes' | 'network' | 'sharedStore'> {
  /** Called for each new process, before its node exists. */
  options(process: SimulatedProcess): TestNodeOptions
  joined?(process: SimulatedProcess, node: Node): void
  /** Names a process, and thereby seeds its random numbers. Default: `n2#3` for the third start of n2. */
  nameOf?(id: string): string
}

interface DrainOptions {
  readonly deadlineMs?: number
  beforeClose?(report: DrainReport): Promise<void>
}

/** The processes of a test cluster on virtual time, and the log of their run. */
export class SimulatedCluster {
  readonly ids: readonly string[]
  readonly random: Random
  readonly log: RunLog = new RunLog(() => this.nowMs())
  /** Every process of the run, in the order of their starts. */
  readonly processes: SimulatedProcess[] = []
  readonly #seed: string | number
  readonly #latest = new Map<string, SimulatedProcess>()
  readonly #replaced = new Set<SimulatedProcess>()
  #testCluster: TestCluster | null = null
  #backgroundTasks = 0

  constructor(seed: string | number, ids: readonly string[]) {
    this.#seed = seed
    this.ids = ids
    this.random = seededRandom(seed)
  }

  /** Resolves when all nodes have joined and see each other. */
  async start({ options, joined, nameOf, ...rest }: StartOptions): Promise<void> {
    this.#testCluster = await createTestCluster({
      nodes: this.ids,
      ...rest,
      time: 'virtual',
      seed: this.#seed,
      // Workloads keep their own records instead of the ledger.
      ledgerMax: 1,
      options: (id) => {
        const starts = this.processes.filter((one) => one.id === id).length
        const name = nameOf?.(id) ?? `${id}#${starts + 1}`
        const process = new SimulatedProcess(id, name, this.random.stream(name), this)
        this.processes.push(process)
        this.#latest.set(id, process)
        return options(process)
      },
      applications: (node) => {
        const process = this.latest(node.id)
        process.joined(node)
        joined?.(process, node)
      },
    })
  }

  get hasStarted(): boolean {
    return this.#testCluster !== null
  }

  /** Advances time and injects network faults. Stop and start processes only through this class. */
  get testCluster(): TestCluster {
    if (this.#testCluster === null) throw new Error('the cluster has not started')
    return this.#testCluster
  }

  /** Returns the current or most recent process of a node. */
  latest(id: string): SimulatedProcess {
    const process = this.#latest.get(id)
    if (process === undefined) throw new Error(`unknown node ${id}`)
    return process
  }

  inPhase(...phases: readonly Phase[]): SimulatedProcess[] {
    return [...this.#latest.values()].filter(({ phase }) => phases.includes(phase))
  }

  get serving(): SimulatedProcess[] {
    return [...this.#latest.values()].filter(({ isServing }) => isServing)
  }

  async kill(process: SimulatedProcess): Promise<void> {
    process.ended('killed')
    await this.testCluster.kill(process.id)
    if (process.isPaused) process.resumed()
  }

  /** Drains and closes a node, as on SIGTERM. Returns false if the process was killed meanwhile. */
  async drain(process: SimulatedProcess, options: DrainOptions = {}): Promise<boolean> {
    process.phase = 'draining'
    process.drainReport = await process.node.drain({ deadlineMs: options.deadlineMs })
    if (!process.isKilled) await options.beforeClose?.(process.drainReport)
    if (process.isKilled) return false
    process.ended('closing')
    await process.node.close()
    if (process.isKilled) return false
    process.phase = 'closed'
    return true
  }

  /** Faults overlap, so another one may already have restarted the node. */
  canRestart(process: SimulatedProcess): boolean {
    return process.hasExited && !this.#replaced.has(process)
  }

  /** Resolves with the node's next process once it has joined. */
  async restart(process: SimulatedProcess): Promise<SimulatedProcess> {
    this.#replaced.add(process)
    await this.testCluster.restart(process.id)
    return this.latest(process.id)
  }

  /** Starts a member or a client with a new id, while other code advances time. */
  async add(id: string, options: Parameters<AddNode>[1]): Promise<SimulatedProcess> {
    await (Reflect.get(this.testCluster, addNodeKey) as AddNode)(id, options)
    return this.latest(id)
  }

  pause(process: SimulatedProcess): void {
    this.testCluster.pause(process.id)
    process.paused()
  }

  resume(process: SimulatedProcess): void {
    if (!process.isPaused) return
    this.testCluster.resume(process.id)
    process.resumed()
  }

  nowMs(): number {
    return this.#testCluster?.nowMs() ?? 0
  }

  wallMs(): number {
    return this.testCluster.scheduler.wallMs()
  }

  after(delayMs: number, run: () => void): void {
    this.testCluster.scheduler.after(delayMs, run)
  }

  /** Waits while other code advances time. */
  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve))
  }

  /** Tracks a task, such as a restart, and records its failure as a violation. */
  async inBackground(task: Promise<void>): Promise<void> {
    this.#backgroundTasks += 1
    await task.catch((error: unknown) => this.log.threw(error))
    this.#backgroundTasks -= 1
  }

  get hasBackgroundTasks(): boolean {
    return this.#backgroundTasks > 0
  }

  /** Advances time until `problem` returns null. A problem that remains violates the invariant. */
  async eventually(
    invariant: string,
    problem: () => string | null,
    { withinMs = 120_000, stepMs = 250 }: { withinMs?: number; stepMs?: number } = {},
  ): Promise<void> {
    const deadlineMs = this.nowMs() + withinMs
    while (problem() !== null && this.nowMs() < deadlineMs) await this.testCluster.advance(stepMs)
    const remaining = problem()
    if (remaining !== null) this.log.violated(invariant, remaining)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.log.close()
    // This ends the workloads' loops, and checkers ignore what the shutdown causes.
    for (const process of this.#latest.values()) process.ended('killed')
    await this.#testCluster?.close()
    this.log.trace.text(this.#testCluster?.traceHash ?? '')
  }
}
