/** A cluster with a process for each node. */
import { mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateGossipKey } from 'nodosum'
import { freePort } from '../../tools/check/src/free-ports.ts'
import { Child } from './child.ts'
import type { Answer, Order, Start } from './cluster-process.ts'
import { credentialsOf } from './credentials.ts'

export type Member = Child<Order, Answer>
export type ForAll = <Result>(
  ask: (member: Member, id: string) => Promise<Result>,
) => Promise<Result[]>

interface Wanted {
  readonly nodes: number
  readonly transport: Start['transport']
  /** As JavaScript, as users get it. Needs `buildPackages()` before. */
  readonly isBuilt: boolean
  /** Average time before a node contacts the next one. Without it, they connect as fast as the cores allow. */
  readonly greetingPauseMs?: number
}

/** From when all started at once, in seconds. */
interface StartTimes {
  readonly viewsCompleteS: number
  readonly allConnectedS: number
}

/**
 * So many nodes connect to the others at the same time, which keeps all cores busy. If 100 do on two cores, each
 * gets 2 % of one, and some answer so late that they are declared failed.
 */
const greetersMax = 2 * availableParallelism()

export class RunningCluster {
  /** By node id: `node-1`, `node-2`, … */
  readonly members: ReadonlyMap<string, Member>
  startTimes: StartTimes = { viewsCompleteS: Number.NaN, allConnectedS: Number.NaN }
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))

  private constructor({ nodes, isBuilt }: Wanted) {
    const script = isBuilt ? '../dist/cluster-process.js' : 'cluster-process.ts'
    const ids = Array.from({ length: nodes }, (_, at) => `node-${at + 1}`)
    this.members = new Map(ids.map((id) => [id, new Child(id, script, [id])]))
  }

  /** Resolves when all nodes are connected to all others. */
  static async start(wanted: Wanted): Promise<RunningCluster> {
    const cluster = new RunningCluster(wanted)
    try {
      await cluster.all((member) => member.answer('ready'))
      cluster.startTimes = await cluster.#connect(wanted)
      return cluster
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
  }

  readonly all: ForAll = (ask) =>
    Promise.all([...this.members].map(([id, member]) => ask(member, id)))

  async [Symbol.asyncDispose](): Promise<void> {
    await this.all((member) => member.close({ order: 'close' }))
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #connect({ transport, greetingPauseMs = 0 }: Wanted): Promise<StartTimes> {
    const gossipKey = generateGossipKey()
    const firstPort = await freePort()
    const starts = new Map<string, Order>()
    for (const id of this.members.keys()) {
      const { certificatePem, keyPem, caPem } = await credentialsOf(this.#directory, id)
      const identity = { certificate: certificatePem, key: keyPem, ca: caPem }
      const port = starts.size === 0 ? firstPort : 0
      starts.set(id, { order: 'start', identity, gossipKey, transport, port, firstPort })
    }
    const startedMs = performance.now()
    await this.all(async (member, id) => {
      await member.ask(starts.get(id) as Order, 'done')
      await member.ask({ order: 'see', members: this.members.size }, 'done')
    })
    const viewsCompleteS = (performance.now() - startedMs) / 1_000
    await this.#greet(greetingPauseMs)
    return { viewsCompleteS, allConnectedS: (performance.now() - startedMs) / 1_000 }
  }

  async #greet(pauseMs: number): Promise<void> {
    const waiting = [...this.members.values()]
    const { length } = waiting
    const greeter = async (): Promise<void> => {
      for (let member = waiting.pop(); member !== undefined; member = waiting.pop()) {
        await member.ask({ order: 'greet', pauseMs }, 'done', pauseMs * length)
      }
    }
    await Promise.all(Array.from({ length: pauseMs > 0 ? length : greetersMax }, greeter))
  }
}
