import { join } from 'node:path'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import type { Child } from '../child.ts'
import type { NodeEndpoint } from '../member-options.ts'
import type { Network } from '../network-namespaces.ts'
import { ProcessHarness } from '../process-harness.ts'
import type { MemberOrder, MemberSettings, Usage } from './member-settings.ts'
import { plainProgram } from './plain-program.ts'
import { type Action, writeAction } from './view-journal.ts'

export interface ClusterSettings {
  readonly nodes: number
  /** Nodes per process. The last process has only one, so that its resources can be measured. */
  readonly perProcess: number
  readonly directory: string
  /** Null for loopback. */
  readonly network: Network | null
  /** `dist` runs the built packages. */
  readonly from: 'source' | 'dist'
}

/** A cluster of processes with fault injection. */
export class ProcessCluster {
  readonly directory: string
  readonly #settings: ClusterSettings
  readonly #groups: readonly { readonly side: number; readonly nodes: readonly NodeEndpoint[] }[]
  readonly #harness: ProcessHarness<MemberOrder>

  private constructor(settings: ClusterSettings, places: readonly NodeEndpoint[]) {
    this.directory = settings.directory
    this.#settings = settings
    this.#groups = groupsOf(settings, places)
    const program =
      settings.from === 'dist' ? plainProgram() : join(import.meta.dirname, 'member-process.ts')
    this.#harness = new ProcessHarness(program, settings.directory)
  }

  /** Assigns ports and credentials; starts no process yet. */
  static async make(settings: ClusterSettings): Promise<ProcessCluster> {
    const { nodes, network } = settings
    const half = Math.ceil(nodes / 2)
    const ports = network === null ? await freePorts(nodes) : []
    const places = Array.from({ length: nodes }, (_, at): NodeEndpoint => {
      const side = at < half ? 0 : 1
      const host = network?.hostOf(side, at - side * half) ?? '127.0.0.1'
      return { nodeId: `n${at}`, host, port: ports[at] ?? 6_969 }
    })
    const cluster = new ProcessCluster(settings, places)
    await cluster.#harness.provision(places)
    return cluster
  }

  get processes(): number {
    return this.#groups.length
  }

  /** Ids of the nodes of a process. */
  nodesOf(process: number): string[] {
    return (this.#groups[process]?.nodes ?? []).map(({ nodeId }) => nodeId)
  }

  start(processes: readonly number[]): number {
    const atMs = this.#did({ kind: 'start', nodes: this.#nodesOf(processes) })
    for (const process of processes) this.#spawn(process)
    return atMs
  }

  async kill(processes: readonly number[]): Promise<number> {
    const atMs = this.#did({ kind: 'kill', nodes: this.#nodesOf(processes) })
    await Promise.all(processes.map((process) => this.#child(process).kill()))
    return atMs
  }

  pause(process: number): number {
    const atMs = this.#did({ kind: 'stop', nodes: this.nodesOf(process) })
    this.#child(process).signal('SIGSTOP')
    return atMs
  }

  resume(process: number): number {
    this.#child(process).signal('SIGCONT')
    return this.#did({ kind: 'continue', nodes: this.nodesOf(process) })
  }

  split(): number {
    this.#settings.network?.split()
    const sides = [0, 1].map((side) =>
      this.#groups.filter((group) => group.side === side).flatMap(({ nodes }) => idsOf(nodes)),
    )
    return this.#did({ kind: 'split', sides })
  }

  lose(share: number): number {
    this.#settings.network?.lose(share)
    return this.#did({ kind: 'lose', share })
  }

  heal(): number {
    const dropped = this.#settings.network?.heal() ?? 0
    return this.#did({ kind: 'heal', dropped })
  }

  async usage(process: number): Promise<Usage> {
    return (await this.#child(process).ask({ order: 'usage' })) as Usage
  }

  /** Kills all remaining processes. */
  async end(): Promise<void> {
    this.#did({ kind: 'end' })
    await this.#harness.end()
  }

  #spawn(index: number): void {
    const { network, from, directory, nodes } = this.#settings
    const group = this.#groups[index]
    if (group === undefined) throw new Error(`unknown process ${index}`)
    const settings: MemberSettings = {
      nodes: group.nodes,
      directory,
      // Require a majority, so that two clusters cannot form.
      expect: Math.floor(nodes / 2) + 1,
      joinTimeoutMs: 120_000,
    }
    this.#harness.spawn(String(index), [settings], {
      flags: from === 'source' ? packageFlags : [],
      wrapper: network?.enter(group.side) ?? [],
    })
  }

  #child(process: number): Child<MemberOrder> {
    return this.#harness.get(String(process))
  }

  #nodesOf(processes: readonly number[]): string[] {
    return processes.flatMap((process) => this.nodesOf(process))
  }

  #did(action: Action): number {
    return writeAction(this.directory, action)
  }
}

/** Groups nodes into processes, each on one network side. The last node always gets its own process. */
function groupsOf(
  { nodes, perProcess }: ClusterSettings,
  places: readonly NodeEndpoint[],
): { side: number; nodes: NodeEndpoint[] }[] {
  const half = Math.ceil(nodes / 2)
  const groups: { side: number; nodes: NodeEndpoint[] }[] = []
  for (const [at, place] of places.entries()) {
    const side = at < half ? 0 : 1
    const last = groups.at(-1)
    const isFull = last === undefined || last.nodes.length === perProcess || last.side !== side
    if (isFull || at === places.length - 1) groups.push({ side, nodes: [place] })
    else last.nodes.push(place)
  }
  return groups
}

function idsOf(nodes: readonly NodeEndpoint[]): string[] {
  return nodes.map(({ nodeId }) => nodeId)
}
