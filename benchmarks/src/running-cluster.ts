/** A cluster with a process for each node. */
import { mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateGossipKey } from 'nodosum'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import { Child } from './child.ts'
import type { Command, Reply, Start, Variant } from './cluster-process.ts'
import { identityOf } from './credentials.ts'

export type Member = Child<Command, Reply>
export type ForAll = <Result>(
  request: (member: Member, id: string) => Promise<Result>,
) => Promise<Result[]>

interface ClusterOptions {
  readonly nodes: number
  readonly transport: Start['transport']
  /** Runs the built JavaScript, as users do. Call `buildPackages()` first. */
  readonly isBuilt: boolean
  /** Average time before a node contacts the next one. Without it, they connect as fast as the cores allow. */
  readonly connectPauseMs?: number
  readonly variant?: Variant
  /** Called for each node that declares another one failed, until the cluster stops. */
  readonly onFalseDeath?: (nodeId: string) => void
}

/** Seconds since all processes started. */
interface StartTimes {
  readonly viewsCompleteS: number
  readonly allConnectedS: number
}

/**
 * The number of nodes that connect at the same time, enough to keep all cores busy. With 100 on two cores,
 * each gets 2 % of a core, and some respond so late that they are declared failed.
 */
const connectingNodesMax = 2 * availableParallelism()

export async function connectInTurns<Process>(
  processes: readonly Process[],
  connect: (process: Process) => Promise<unknown>,
): Promise<void> {
  const waiting = [...processes]
  const worker = async (): Promise<void> => {
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) await connect(next)
  }
  await Promise.all(Array.from({ length: connectingNodesMax }, worker))
}

export class RunningCluster {
  /** By node id: `node-1`, `node-2`, … */
  readonly members: ReadonlyMap<string, Member>
  startTimes: StartTimes = { viewsCompleteS: Number.NaN, allConnectedS: Number.NaN }
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  #isStopping = false

  private constructor({ nodes, isBuilt, variant, onFalseDeath }: ClusterOptions) {
    const script = isBuilt ? '../dist/cluster-process.js' : 'cluster-process.ts'
    const ids = Array.from({ length: nodes }, (_, at) => `node-${at + 1}`)
    const entry = variant?.entry ?? 'nodosum'
    this.members = new Map(ids.map((id) => [id, new Child(id, script, [id, entry], { isBuilt })]))
    for (const member of this.members.values()) {
      member.on('declared-failed', ({ nodeId }) => {
        if (!this.#isStopping) onFalseDeath?.(nodeId)
      })
    }
  }

  /** Resolves when all nodes are connected to all others. */
  static async start(options: ClusterOptions): Promise<RunningCluster> {
    const cluster = new RunningCluster(options)
    try {
      await cluster.all((member) => member.reply('ready'))
      cluster.startTimes = await cluster.#connect(options)
      return cluster
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
  }

  readonly all: ForAll = (request) =>
    Promise.all([...this.members].map(([id, member]) => request(member, id)))

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true
    await this.all((member) => member.close({ command: 'close' }))
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #connect({ transport, connectPauseMs = 0, variant }: ClusterOptions): Promise<StartTimes> {
    const gossipKey = generateGossipKey()
    const firstPort = await freePort()
    const starts = new Map<string, Command>()
    for (const id of this.members.keys()) {
      const identity = await identityOf(this.#directory, id)
      const port = starts.size === 0 ? firstPort : 0
      starts.set(id, { command: 'start', identity, gossipKey, transport, port, firstPort, variant })
    }
    const startedMs = performance.now()
    await this.all(async (member, id) => {
      await member.request(starts.get(id) as Command, 'done')
      await member.request({ command: 'see', members: this.members.size }, 'done')
    })
    const viewsCompleteS = (performance.now() - startedMs) / 1_000
    await this.#connectAll(connectPauseMs)
    return { viewsCompleteS, allConnectedS: (performance.now() - startedMs) / 1_000 }
  }

  async #connectAll(pauseMs: number): Promise<void> {
    const connect = (member: Member): Promise<unknown> =>
      member.request({ command: 'connect', pauseMs }, 'done', pauseMs * this.members.size)
    await (pauseMs > 0 ? this.all(connect) : connectInTurns([...this.members.values()], connect))
  }
}
