import type pg from 'pg'
import type { NodeEndpoint } from '../member-options.ts'
import { compileCache, loopbackEndpoints, ProcessHarness } from '../process-harness.ts'

/** JSON settings passed to a program of `KilledProcesses`. */
export interface ProcessSettings extends NodeEndpoint {
  readonly directory: string
  readonly database?: pg.PoolConfig | undefined
  readonly role: 'sender' | 'receiver'
  /** Nodes that form the cluster. */
  readonly expect: number
}

/** `rest` stops sending. */
export interface ProcessOrder {
  readonly order: 'rest' | 'close'
}

const roles = { s0: 'sender', r0: 'receiver', s1: 'sender', r1: 'receiver' } as const
/** The nodes. Each keeps a journal, `<id>.journal`, in the directory of the run. */
export const nodeIds: readonly string[] = Object.keys(roles)
/** One in this many kills does not wait for the restarted processes to be ready. */
const earlyOneOf = 5

/** Two senders and two receivers, which are killed under load and start again. */
export class KilledProcesses {
  kills = 0
  readonly #harness: ProcessHarness<ProcessOrder>
  readonly #all: readonly ProcessSettings[]
  #strikes = 0

  private constructor(harness: ProcessHarness<ProcessOrder>, all: readonly ProcessSettings[]) {
    this.#harness = harness
    this.#all = all
  }

  /** Resolves when all have joined. */
  static async start(
    program: string,
    directory: string,
    database?: pg.PoolConfig,
  ): Promise<KilledProcesses> {
    const harness = new ProcessHarness<ProcessOrder>(program, directory)
    const all = (await loopbackEndpoints(nodeIds)).map((place): ProcessSettings => {
      const role = roles[place.nodeId as keyof typeof roles]
      return { ...place, role, directory, database, expect: nodeIds.length }
    })
    await harness.provision(all)
    const processes = new KilledProcesses(harness, all)
    for (const settings of all) processes.#start(settings)
    await harness.setUp(() => harness.ready())
    return processes
  }

  /** Kills and restarts one process, or a sender and a receiver together. */
  async strike(killsMax: number, afterMs: number): Promise<void> {
    const first = this.#strikes % this.#all.length
    const count = Math.min(killsMax, this.#strikes % 3 === 0 ? 2 : 1)
    const struck = this.#all.slice(first, first + count)
    const children = struck.map(({ nodeId }) => this.#harness.get(nodeId))
    if (this.#strikes % earlyOneOf > 0) await Promise.all(children.map(({ ready }) => ready))
    await pause(afterMs)
    await Promise.all(children.map((child) => child.kill()))
    for (const settings of struck) this.#start(settings)
    this.#strikes += 1
    this.kills += struck.length
  }

  /** Waits until all processes are up, and stops the senders. */
  async rest(): Promise<void> {
    await this.#harness.ready()
    await this.#harness.askAll({ order: 'rest' })
  }

  async close(): Promise<void> {
    await this.#harness.stopAll({ order: 'close' })
  }

  /** Kills all processes. */
  async kill(): Promise<void> {
    await this.#harness.end()
  }

  #start(settings: ProcessSettings): void {
    this.#harness.spawn(settings.nodeId, [settings], { env: compileCache })
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
