import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { Child } from '../child.ts'
import { issueCredentials } from '../issue-credentials.ts'
import type { NodeEndpoint } from '../member-options.ts'

/** JSON settings passed to a program of `KilledProcesses`. */
export interface ProcessSettings extends NodeEndpoint {
  readonly directory: string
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
/** Saves each restart from stripping the types of every source file, which a built package does not need. */
const env = { NODE_COMPILE_CACHE: join(import.meta.dirname, '../../../.nodosum/compile-cache') }

/** Two senders and two receivers, which are killed under load and start again. */
export class KilledProcesses {
  kills = 0
  readonly #program: string
  readonly #all: readonly ProcessSettings[]
  readonly #children = new Map<string, Child<ProcessOrder>>()
  #strikes = 0

  private constructor(program: string, all: readonly ProcessSettings[]) {
    this.#program = program
    this.#all = all
  }

  /** Resolves when all have joined. */
  static async start(program: string, directory: string): Promise<KilledProcesses> {
    await issueCredentials(directory, nodeIds)
    const ports = await freePorts(nodeIds.length)
    const all = Object.entries(roles).map(([nodeId, role], index): ProcessSettings => {
      const port = ports[index] ?? 0
      return { nodeId, role, directory, host: '127.0.0.1', port, expect: nodeIds.length }
    })
    writeFileSync(join(directory, 'seeds'), all.map(({ port }) => `127.0.0.1:${port}\n`).join(''))
    const processes = new KilledProcesses(program, all)
    for (const settings of all) processes.#start(settings)
    try {
      await processes.#ready(all)
      return processes
    } catch (error) {
      await processes.kill()
      throw error
    }
  }

  /** Kills and restarts one process, or a sender and a receiver together. */
  async strike(killsMax: number, afterMs: number): Promise<void> {
    const first = this.#strikes % this.#all.length
    const count = Math.min(killsMax, this.#strikes % 3 === 0 ? 2 : 1)
    const struck = this.#all.slice(first, first + count)
    if (this.#strikes % earlyOneOf > 0) await this.#ready(struck)
    await pause(afterMs)
    await Promise.all(struck.map((settings) => this.#childOf(settings).kill()))
    for (const settings of struck) this.#start(settings)
    this.#strikes += 1
    this.kills += struck.length
  }

  /** Waits until all processes are up, and stops the senders. */
  async rest(): Promise<void> {
    await this.#ready(this.#all)
    await Promise.all(this.#all.map((settings) => this.#childOf(settings).ask({ order: 'rest' })))
  }

  async close(): Promise<void> {
    await Promise.all([...this.#children.values()].map((child) => child.stop({ order: 'close' })))
  }

  /** Kills all processes. */
  async kill(): Promise<void> {
    await Promise.all([...this.#children.values()].map((child) => child.kill()))
  }

  #start(settings: ProcessSettings): void {
    const child = new Child<ProcessOrder>(this.#program, [JSON.stringify(settings)], { env })
    // Some are killed before they are ready.
    child.ready.catch(() => undefined)
    this.#children.set(settings.nodeId, child)
  }

  #childOf({ nodeId }: ProcessSettings): Child<ProcessOrder> {
    return this.#children.get(nodeId) as Child<ProcessOrder>
  }

  async #ready(all: readonly ProcessSettings[]): Promise<void> {
    await Promise.all(all.map((settings) => this.#childOf(settings).ready))
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
