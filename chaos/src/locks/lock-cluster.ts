/** Voters in separate network namespaces that compete for one lock. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { QuorumSnapshot } from 'nodosum'
import { ProcessHarness } from '../process-harness.ts'
import { makeSwitchedNetwork, type SwitchedNetwork } from '../switched-network.ts'
import type { Timed, WorkerOrder, WorkerSettings } from './worker.ts'

const program = join(import.meta.dirname, 'worker.ts')
const port = 6_969

/** Log of the protected resource, which rejects fencing tokens lower than the last one. */
export interface Work {
  /** Lock holders in order, with their fencing tokens. */
  readonly turns: readonly { readonly node: string; readonly token: number }[]
  /** Writes rejected for a stale token, by node. */
  readonly refused: Readonly<Record<string, number>>
}

export class LockCluster {
  readonly nodes: readonly string[]
  readonly #network: SwitchedNetwork
  readonly #harness: ProcessHarness<WorkerOrder>

  private constructor(nodes: readonly string[]) {
    this.nodes = nodes
    this.#network = makeSwitchedNetwork(`nl${process.pid}`, nodes.length)
    this.#harness = new ProcessHarness(program)
    this.#harness.defer(() => this.#network.remove())
  }

  static async start(nodes: readonly string[], leaseMs: number): Promise<LockCluster> {
    const cluster = new LockCluster(nodes)
    const [harness, network] = [cluster.#harness, cluster.#network]
    const { directory } = harness
    const journal = join(directory, 'journal')
    const places = nodes.map((nodeId, at) => ({ nodeId, host: network.addressOf(at), port }))
    await harness.setUp(async () => {
      await harness.provision(places)
      for (const [at, place] of places.entries()) {
        const settings: WorkerSettings = { place, directory, voters: nodes, leaseMs, journal }
        harness.spawn(place.nodeId, [settings], { wrapper: network.enter(at) })
      }
      await harness.ready()
    })
    return cluster
  }

  /** Partitions the nodes into these groups. */
  split(...groups: readonly (readonly string[])[]): void {
    const groupOf = (node: string): number => groups.findIndex((group) => group.includes(node))
    for (const [from, one] of this.nodes.entries()) {
      for (const [to, other] of this.nodes.entries()) {
        if (groupOf(one) !== groupOf(other)) this.#network.block(from, to)
      }
    }
  }

  heal(): void {
    this.#network.heal()
  }

  async work(): Promise<void> {
    await this.#harness.askAll({ order: 'work' })
  }

  /** Updates a register; returns `done` or the error code. */
  async try(node: string): Promise<string> {
    return (await this.#harness.get(node).ask({ order: 'try' })) as string
  }

  /** Repeatedly acquires and releases an uncontended lock for this long. */
  async time(node: string, ms: number): Promise<Timed> {
    return (await this.#harness.get(node).ask({ order: 'time', ms })) as Timed
  }

  async look(node: string): Promise<QuorumSnapshot> {
    return (await this.#harness.get(node).ask({ order: 'look' })) as QuorumSnapshot
  }

  signal(node: string, name: NodeJS.Signals): void {
    this.#harness.get(node).signal(name)
  }

  /** Returns the work done so far. */
  done(): Work {
    const file = join(this.#harness.directory, 'journal')
    const turns: { node: string; token: number }[] = []
    const refused: Record<string, number> = {}
    for (const line of existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []) {
      const [node = '', text] = line.split(' ')
      if (text === undefined) continue
      const token = Number(text)
      const last = turns.at(-1)
      if (token < (last?.token ?? 0)) refused[node] = (refused[node] ?? 0) + 1
      else if (token !== last?.token || node !== last.node) turns.push({ node, token })
    }
    return { turns, refused }
  }

  end(): Promise<void> {
    return this.#harness.end()
  }
}
