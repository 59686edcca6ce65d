import { spawn } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Node } from 'nodosum'
import { createDemoNode } from './create-demo-node.ts'
import { Customers } from './customers.ts'
import { FileLogger } from './file-logger.ts'
import { Journal } from './journal.ts'
import { programArgs } from './paths.ts'
import { demoEnvironment, ShopProcesses } from './shop-processes.ts'
import type { ViewState } from './terminal-view.ts'

export interface StoryOptions {
  readonly directory: string
  readonly processes: number
  readonly ordersPerSecond: number
  readonly onEvent: (atMs: number, text: string) => void
}

/** Timeout for detecting that a member failed or rejoined. Deliberately generous. */
const detectionTimeoutMs = 30_000

/** Runs the demo scenario: starts the shop, kills and restarts a process, and reconciles the orders. */
export class Story {
  readonly #options: StoryOptions
  readonly #processes: ShopProcesses
  readonly #events: { atMs: number; text: string }[] = []
  readonly #problems: string[] = []
  readonly #startedMs = performance.now()
  #node: Node | null = null
  #customers: Customers | null = null
  #journal: Journal | null = null
  readonly #killed = new Set<string>()

  constructor(options: StoryOptions) {
    this.#options = options
    this.#processes = new ShopProcesses(options.directory, options.processes)
    this.#processes.onUnexpectedExit = (name, how) => this.#problem(`${name} ${how}`)
    this.#processes.onKillRequested = (name) => this.kill(name)
  }

  async open(): Promise<void> {
    const { directory, ordersPerSecond } = this.#options
    const { names } = this.#processes
    mkdirSync(join(directory, 'logs'), { recursive: true })
    this.#report(`starting ${names.length} processes`)
    await Promise.all(names.map((name) => this.#processes.start(name)))
    const node = await createDemoNode(
      {
        cluster: 'bazaar',
        nodeId: 'customers',
        developmentDirectory: join(directory, 'development'),
        logger: new FileLogger(join(directory, 'logs', 'customers.log')),
        admin: { port: 0 },
      },
      demoEnvironment,
    )
    this.#node = node
    this.#report(`dashboard: ${node.adminUrl}`)
    await this.#until('all members to join', () => this.#present() === names.length)
    const { transports } = node.metrics().connections
    const protocol = transports.some(({ kind }) => kind === 'quic') ? 'QUIC' : 'HTTP/2'
    this.#report(`${names.length} processes formed a cluster over ${protocol} with mutual TLS`)
    this.#journal = new Journal(join(directory, 'customers.jsonl'))
    this.#customers = new Customers({ node, journal: this.#journal, ordersPerSecond })
    this.#report('customers are placing orders')
  }

  /** Fire-and-forget version of `killOne`. Does nothing if the process is already down. */
  kill(victim: string): void {
    this.killOne(victim).catch((error: unknown) => this.#problem(String(error)))
  }

  /** Kills a process with SIGKILL, waits until it is declared dead, and restarts it. */
  async killOne(victim: string): Promise<void> {
    if (this.#killed.has(victim) || this.#customers === null) return
    this.#killed.add(victim)
    try {
      await this.#killAndRestart(victim)
    } finally {
      this.#killed.delete(victim)
    }
  }

  async #killAndRestart(victim: string): Promise<void> {
    this.#customers?.noteKill(victim)
    this.#processes.kill(victim)
    const killedMs = performance.now()
    this.#report(`killed ${victim} with SIGKILL, ${this.#customers?.inFlight} orders in flight`)
    await this.#until('the failure to be detected', () => this.#stateOf(victim) === 'failed')
    this.#report(`${victim} declared dead after ${since(killedMs)}; orders continue without it`)
    await this.#processes.start(victim)
    await this.#until('the process to rejoin', () => this.#stateOf(victim) === 'alive')
    this.#report(`${victim} rejoined ${since(killedMs)} after it was killed`)
  }

  /** Stops the customers and processes, then runs reconciliation as a separate program. */
  async account(): Promise<{ balanced: boolean; text: string }> {
    await this.#until('killed processes to rejoin', () => this.#killed.size === 0)
    await this.#customers?.finish()
    this.#report('customers stopped; draining the processes')
    for (const name of await this.#processes.stop()) {
      this.#problem(`${name} did not exit after SIGTERM and was killed`)
    }
    await this.#node?.close()
    this.#journal?.close()
    const { code, text } = await run([...programArgs('account'), this.#options.directory])
    const problems = this.#problems.map((problem) => `problem: ${problem}`)
    return { balanced: code === 0 && problems.length === 0, text: [text, ...problems].join('\n') }
  }

  /** Kills all remaining processes. Safe to call in any state. */
  abandon(): void {
    this.#processes.killAll()
  }

  get names(): readonly string[] {
    return this.#processes.names
  }

  view(): ViewState {
    const customers = this.#customers
    return {
      elapsedMs: performance.now() - this.#startedMs,
      members: this.names.map((name) => ({ name, state: this.#stateOf(name) })),
      placed: customers?.placed ?? 0,
      confirmed: customers?.confirmed ?? 0,
      failed: customers?.failed ?? 0,
      inFlight: customers?.inFlight ?? 0,
      ...(customers?.recent() ?? { ordersPerSecond: 0, p50Ms: 0, p99Ms: 0 }),
      reasons: customers?.reasons ?? new Map(),
      dashboard: this.#node?.adminUrl ?? null,
      events: this.#events,
    }
  }

  #present(): number {
    return this.names.filter((name) => this.#stateOf(name) === 'alive').length
  }

  #stateOf(name: string): string {
    const member = this.#node?.members().find(({ nodeId }) => nodeId === name)
    return member?.state ?? 'unknown'
  }

  #problem(text: string): void {
    this.#problems.push(text)
    this.#report(text)
  }

  #report(text: string): void {
    const atMs = performance.now() - this.#startedMs
    this.#events.push({ atMs, text })
    if (this.#events.length > 1_000) this.#events.shift()
    this.#options.onEvent(atMs, text)
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    const deadlineMs = performance.now() + detectionTimeoutMs
    while (!condition()) {
      if (performance.now() > deadlineMs)
        throw new Error(`timed out after ${detectionTimeoutMs} ms waiting for ${what}`)
      await sleep(10)
    }
  }
}

/** Runs a program, and returns its output. */
function run(programArguments: readonly string[]): Promise<{ code: number | null; text: string }> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, programArguments, { stdio: ['ignore', 'pipe', 'pipe'] })
    let text = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        text += chunk.toString()
      })
    }
    child.once('error', reject)
    child.once('close', (code) => resolve({ code, text: text.trimEnd() }))
  })
}

function since(startMs: number): string {
  return `${((performance.now() - startMs) / 1_000).toFixed(1)} s`
}
