import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import type { Child } from '../child.ts'
import { loopbackEndpoints, ProcessHarness } from '../process-harness.ts'
import type { Sample, SoakOrder, SoakSettings } from './soak-process.ts'

const program = join(import.meta.dirname, 'soak-process.ts')
const options = { flags: [...packageFlags, '--expose-gc'] }
const answerMs = 60_000

/** The processes of a soak test, by node id. */
export class SoakCluster {
  readonly #harness = new ProcessHarness<SoakOrder>(program)
  readonly #settings = new Map<string, SoakSettings>()
  readonly #running = new Map<string, Child<SoakOrder>>()

  private constructor() {}

  /** @param leakMib leak to plant in the first process */
  static async start(
    nodes: number,
    transport: SoakSettings['transport'],
    leakMib: number,
  ): Promise<SoakCluster> {
    const cluster = new SoakCluster()
    const harness = cluster.#harness
    await harness.setUp(async () => {
      const places = await loopbackEndpoints(nodes)
      await harness.provision(places)
      const shared = { directory: harness.directory, nodes, transport }
      for (const [at, place] of places.entries()) {
        cluster.#settings.set(place.nodeId, {
          ...place,
          ...shared,
          leakMib: at === 0 ? leakMib : 0,
        })
      }
      await Promise.all(cluster.ids.map((id) => cluster.start(id)))
    })
    return cluster
  }

  get ids(): readonly string[] {
    return [...this.#settings.keys()]
  }

  /** Ids of the nodes that have joined. */
  get running(): readonly string[] {
    return [...this.#running.keys()]
  }

  async start(id: string): Promise<void> {
    const settings = this.#settings.get(id) as SoakSettings
    this.#running.set(id, await this.#harness.start(id, [settings], options))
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
  end(): Promise<void> {
    return this.#harness.end()
  }
}
