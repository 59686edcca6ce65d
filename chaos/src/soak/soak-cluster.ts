import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { Child } from '../child.ts'
import { issueCredentials } from '../issue-credentials.ts'
import type { Sample, SoakOrder, SoakSettings } from './soak-orders.ts'

const program = join(import.meta.dirname, 'soak-process.ts')
const options = { flags: [...packageFlags, '--expose-gc'] }
const host = '127.0.0.1'
const answerMs = 60_000

/** The processes of a soak test, by node id. */
export class SoakCluster {
  readonly #directory: string
  readonly #settings: ReadonlyMap<string, SoakSettings>
  readonly #running = new Map<string, Child<SoakOrder>>()

  private constructor(directory: string, settings: ReadonlyMap<string, SoakSettings>) {
    this.#directory = directory
    this.#settings = settings
  }

  /** @param leakMib leak to plant in the first process */
  static async start(
    nodes: number,
    transport: SoakSettings['transport'],
    leakMib: number,
  ): Promise<SoakCluster> {
    const directory = mkdtempSync(join(tmpdir(), 'nodosum-soak-'))
    const ports = await freePorts(nodes)
    const settings = ports.map((port, at): [string, SoakSettings] => {
      const nodeId = `n${at}`
      const own = { nodeId, host, port, leakMib: at === 0 ? leakMib : 0 }
      return [nodeId, { ...own, directory, nodes, transport }]
    })
    writeFileSync(join(directory, 'seeds'), ports.map((port) => `${host}:${port}\n`).join(''))
    const cluster = new SoakCluster(directory, new Map(settings))
    try {
      await issueCredentials(directory, cluster.ids)
      const started = cluster.ids.map((id) => cluster.start(id))
      // If one fails, the others still have to be stopped.
      await Promise.allSettled(started)
      await Promise.all(started)
      return cluster
    } catch (error) {
      await cluster.end()
      throw error
    }
  }

  get ids(): readonly string[] {
    return [...this.#settings.keys()]
  }

  /** Ids of the nodes that have joined. */
  get running(): readonly string[] {
    return [...this.#running.keys()]
  }

  async start(id: string): Promise<void> {
    const settings = JSON.stringify(this.#settings.get(id))
    this.#running.set(id, await Child.start<SoakOrder>(program, [settings], options))
  }

  async kill(id: string): Promise<void> {
    const child = this.#running.get(id)
    this.#running.delete(id)
    await child?.kill()
  }

  async ask(id: string, order: SoakOrder): Promise<unknown> {
    const silence = pause(answerMs, null, { ref: false }).then(() => {
      throw new Error(`no answer within ${answerMs / 1_000} s`)
    })
    try {
      return await Promise.race([this.#running.get(id)?.ask(order), silence])
    } catch (error) {
      throw new Error(`${id}: ${(error as Error).message}`, { cause: error })
    }
  }

  async sample(id: string): Promise<Sample> {
    return (await this.ask(id, { order: 'sample' })) as Sample
  }

  /** Closes the nodes. Rejects if one does not exit. */
  async close(): Promise<void> {
    const children = [...this.#running.values()]
    await Promise.all(children.map((child) => child.stop({ order: 'close' }, 60_000)))
  }

  /** Kills all remaining processes. */
  async end(): Promise<void> {
    await Promise.all([...this.#running.values()].map((child) => child.kill()))
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
