import type { Round } from './pair.ts'
import { type Member, RunningCluster } from './running-cluster.ts'
import type { LanesWork, Work } from './subject.ts'

/** A full mesh, in which every node opens new lanes to every other. */
export class LaneCluster {
  readonly #cluster: RunningCluster
  #rounds = 0
  /** The messages that have been sent to each node. */
  #sent = 0

  private constructor(cluster: RunningCluster) {
    this.#cluster = cluster
  }

  /** Call `buildPackages()` first. */
  static async start({ nodes }: LanesWork): Promise<LaneCluster> {
    return new LaneCluster(await RunningCluster.start({ nodes, transport: 'auto', isBuilt: true }))
  }

  /** @throws if a message is lost, or if the nodes have not opened exactly the expected lanes */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'lanes') throw new Error(`"${work.kind}" opens no lanes`)
    const { nodes, lanesPerPeer } = work
    const round = this.#rounds++
    const lanes = Array.from({ length: lanesPerPeer }, (_, at) => `lane-${round}-${at}`)
    const count = nodes * (nodes - 1) * lanesPerPeer
    const fresh = await this.#sendOn(lanes)
    const open = await this.#sendOn(lanes)
    // Both ends count a lane.
    const opened = await this.#sum(async (member) => {
      const { lanesOpened } = await member.request({ command: 'account' }, 'account')
      return lanesOpened / 2
    })
    if (opened !== count * this.#rounds)
      throw new Error(`${opened} lanes were opened instead of ${count * this.#rounds}`)
    const more = { openS: open.seconds, openCpuUs: open.cpuUs / count }
    return { ...fresh, value: fresh.seconds, count, more }
  }

  close(): Promise<void> {
    return this.#cluster[Symbol.asyncDispose]()
  }

  /** Every node sends one message on each lane to each peer. It lasts until the last has arrived. */
  async #sendOn(lanes: readonly string[]): Promise<{ seconds: number; cpuUs: number }> {
    const { all, members } = this.#cluster
    const usedUs = (): Promise<number> =>
      this.#sum(async (one) => (await one.request({ command: 'resources' }, 'resources')).cpuUs)
    this.#sent += (members.size - 1) * lanes.length
    const beforeUs = await usedUs()
    const startedNs = process.hrtime.bigint()
    const arrivals = await all(async (member) => {
      await member.request({ command: 'send-on', lanes }, 'done')
      return member.request({ command: 'expect', total: this.#sent }, 'received')
    })
    const seconds = Math.max(...arrivals.map(({ atNs }) => Number(atNs - startedNs))) / 1e9
    return { seconds, cpuUs: (await usedUs()) - beforeUs }
  }

  async #sum(read: (member: Member) => Promise<number>): Promise<number> {
    return (await this.#cluster.all(read)).reduce((sum, one) => sum + one, 0)
  }
}
