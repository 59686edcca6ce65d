import type { Random } from '@nodosum/kernel'
import type { NetworkQuality } from 'nodosum/testing'
import type { ClusterWorkload } from '../cluster/run-cluster.ts'
import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'
import { qualityOf } from '../stack/stack-limits.ts'
import type { Workload } from './workload.ts'

export type ChurnFault =
  | 'break'
  | 'join'
  | 'drain'
  | 'drain and restart'
  | 'rolling restart'
  | 'drain during a join'
  | 'kill'
  | 'kill and restart'
  | 'pause'
  | 'stall'
  | 'short pause'
  | 'partition'
  | 'one-way partition'
  | 'death behind a partition'

export interface ChurnScenario {
  readonly name: string
  readonly summary: string
  readonly nodes?: number
  readonly faults: readonly ChurnFault[]
  readonly workload: (log: RunLog, toss: () => boolean) => Workload
}

const rounds = 4
const faultsPerRoundMax = 3
/** Outages end before suspicion, around failure detection, after it, and after sessions have expired. */
const outagesMaxMs = [1_000, 8_000, 8_000, 20_000, 20_000, 100_000]
/** Often long enough for a node to be declared failed, but never for its sessions to expire. */
const shortPauseMaxMs = 25_000
/** Calls are frequent for this long after a fault begins or ends, and rare otherwise, to save CPU time. */
const busyMs = 1_500

/**
 * Runs a workload through rounds of overlapping faults. Rounds are short and audited separately, because
 * the gap notice or eviction that a later fault causes would hide an earlier one that is missing.
 */
export class ChurnRounds implements ClusterWorkload {
  readonly #cluster: SimulatedCluster
  readonly #faults: readonly ChurnFault[]
  readonly #quality: NetworkQuality
  readonly #workload: Workload
  readonly #random: Random
  readonly #log: RunLog
  #trafficUntilMs = 0
  #busyUntilMs = 0

  constructor(cluster: SimulatedCluster, scenario: ChurnScenario) {
    const settings = cluster.random.stream('settings')
    const toss = (): boolean => settings.integer(0, 1) === 0
    this.#cluster = cluster
    this.#faults = scenario.faults
    this.#quality = qualityOf(toss(), settings)
    this.#workload = scenario.workload(cluster.log, toss)
    this.#random = cluster.random.stream('faults')
    this.#log = cluster.log
  }

  async run(): Promise<void> {
    const cluster = this.#cluster
    await cluster.start({
      options: (process) => this.#workload.options(process),
      // The seeds of the regression tests depend on these names.
      nameOf: (id) => `${id}.${cluster.processes.length + 1}`,
    })
    cluster.testCluster.setNetwork(this.#quality)
    for (const process of cluster.serving) void this.#work(process)
    for (let round = 1; round <= rounds && !this.#log.hasFailed; round += 1) {
      this.#note('rounds', `${round}`)
      await cluster.testCluster.run(this.#round(), { withinMs: 1_800_000 })
      await cluster.testCluster.converge()
      this.#log.partitionedAt = null
      this.#log.record('audits', `${round}`)
      await this.#workload.audit(cluster, cluster.inPhase('running'))
    }
  }

  close(): void {
    this.#workload.close?.()
  }

  async #work(process: SimulatedProcess): Promise<void> {
    const { node } = process
    this.#workload.started?.(process, node, this.#cluster.testCluster)
    node.on('member', ({ kind, member }) => {
      if (kind === 'failed' && this.#cluster.latest(member.nodeId).pauses > 0)
        this.#log.hasPausedNodeFailed = true
      this.#log.record('member events', `${process.name} sees ${member.nodeId} ${kind}`)
    })
    while (process.isUp) {
      const nowMs = this.#cluster.nowMs()
      if (nowMs < this.#trafficUntilMs) this.#workload.step(process, node)
      await process.wait(process.random.integer(1, nowMs < this.#busyUntilMs ? 200 : 1_500))
    }
  }

  async #round(): Promise<void> {
    const random = this.#random
    // Traffic sometimes ends during a fault: a loss must be reported even if no message follows it.
    const trafficMs = random.integer(0, 2) === 0 ? random.integer(1_000, 12_000) : 200_000
    this.#trafficUntilMs = this.#cluster.nowMs() + trafficMs
    const faults = Array.from({ length: random.integer(1, faultsPerRoundMax) }, async () => {
      await this.#cluster.wait(500 + this.#drawMs([20, 1_000, 8_000]))
      await this.#inflict(random.pick(this.#faults) as ChurnFault)
    })
    await Promise.all(faults)
    await this.#cluster.wait(this.#drawMs([10, 3_000]))
    this.#trafficUntilMs = 0
  }

  async #inflict(fault: ChurnFault): Promise<void> {
    switch (fault) {
      case 'break':
        return await this.#breakConnections()
      case 'join':
        return await this.#restart(this.#random.pick(this.#cluster.inPhase('closed', 'killed')))
      case 'drain':
      case 'kill':
        return void (await this.#stop(fault))
      case 'drain and restart':
      case 'kill and restart': {
        const stopped = await this.#stop(fault === 'kill and restart' ? 'kill' : 'drain')
        await this.#cluster.wait(this.#drawMs([10, 1_000, 10_000]))
        return await this.#restart(stopped)
      }
      case 'rolling restart':
        for (const process of this.#cluster.inPhase('running')) {
          await this.#restart(await this.#stop('drain', process))
          await this.#cluster.wait(this.#drawMs([10, 1_500]))
        }
        return
      case 'drain during a join':
        return await this.#drainDuringJoin()
      case 'pause':
        return await this.#pause(outagesMaxMs)
      case 'stall':
        // Long enough for the node to notice, and seldom for its peers to declare it failed.
        return await this.#pause([500], 3_500)
      case 'short pause':
        return await this.#pause([shortPauseMaxMs])
      case 'partition':
      case 'one-way partition':
        return await this.#partition(fault)
      case 'death behind a partition':
        return await this.#killBehindPartition()
    }
  }

  /** A third node pauses, so that the new one cannot take its keys yet. */
  async #drainDuringJoin(): Promise<void> {
    const stopped = await this.#stop('drain')
    await this.#cluster.wait(this.#drawMs([1_500]))
    const drainLater = async (): Promise<void> => {
      await this.#cluster.wait(this.#drawMs([300, 2_000]))
      await this.#restart(await this.#stop('drain'))
    }
    await Promise.all([this.#pause([2_500]), this.#restart(stopped), drainLater()])
  }

  async #breakConnections(): Promise<void> {
    for (let left = this.#random.integer(1, 4); left > 0; left -= 1) {
      const ids = this.#random.shuffle([...this.#cluster.ids]).slice(0, this.#random.integer(0, 2))
      this.#note('fault break', ids.join(' '))
      this.#cluster.testCluster.breakConnections(...ids)
      await this.#cluster.wait(this.#drawMs([20, 500]))
    }
  }

  /** Returns the stopped process, if any. One node always keeps running. */
  async #stop(
    how: 'drain' | 'kill',
    chosen?: SimulatedProcess,
  ): Promise<SimulatedProcess | undefined> {
    const awake = this.#cluster.serving
    const process = chosen ?? (this.#random.pick(awake) as SimulatedProcess)
    if (awake.length < 2 || !awake.includes(process)) return undefined
    this.#note(`fault ${how}`, process.name)
    if (how === 'kill') {
      await this.#cluster.kill(process)
      return process
    }
    await this.#cluster.drain(process, {
      beforeClose: async () => {
        await this.#cluster.wait(this.#drawMs([1, 300]))
        // The last calls are still queued when the node closes.
        this.#workload.step(process, process.node)
        this.#note('closes', process.name)
      },
    })
    await this.#cluster.wait(1)
    return process
  }

  async #restart(stopped: SimulatedProcess | undefined): Promise<void> {
    if (stopped === undefined || !this.#cluster.canRestart(stopped)) return
    if (this.#cluster.testCluster.nodes.some(({ id }) => id === stopped.id)) return
    this.#note('starts', stopped.id)
    const process = await this.#cluster.restart(stopped)
    this.#note('fault join', stopped.id)
    void this.#work(process)
  }

  async #pause(maxima: readonly number[], minMs = 0): Promise<void> {
    const process = this.#random.pick(this.#cluster.serving)
    if (process === undefined) return
    this.#note('fault pause', process.name)
    this.#cluster.pause(process)
    await this.#cluster.wait(minMs + this.#drawMs(maxima))
    this.#note('resumes', process.name)
    this.#cluster.resume(process)
  }

  async #partition(fault: 'partition' | 'one-way partition'): Promise<void> {
    const ids = this.#random.shuffle([...this.#cluster.ids])
    // Sometimes one node is on neither side, and reaches both.
    if (ids.length > 2 && this.#random.integer(0, 3) === 0) ids.pop()
    const side = ids.splice(0, this.#random.integer(1, ids.length - 1))
    const position = this.#note(`fault ${fault}`, `${side.join(' ')} > ${ids.join(' ')}`)
    this.#log.partitionedAt ??= position
    if (fault === 'partition') this.#cluster.testCluster.partition(side, ids)
    else for (const from of side) for (const to of ids) this.#cluster.testCluster.cut(from, to)
    await this.#cluster.wait(this.#drawMs(outagesMaxMs))
    this.#note('heals', '')
    this.#cluster.testCluster.heal()
  }

  /** Restarts other nodes meanwhile, so that their new processes never see the victim alive. */
  async #killBehindPartition(): Promise<void> {
    const [victim, ...others] = this.#random.shuffle(this.#cluster.inPhase('running'))
    if (victim === undefined || others.length < 2 || this.#log.partitionedAt !== null) return
    this.#log.partitionedAt = this.#note('fault isolation', victim.name)
    this.#cluster.testCluster.partition(
      [victim.id],
      this.#cluster.ids.filter((id) => id !== victim.id),
    )
    await this.#cluster.wait(this.#drawMs([8_000, 20_000]))
    const restarts: Promise<void>[] = []
    for (const process of others.slice(0, this.#random.integer(1, others.length))) {
      // A restart may be unable to join until the partition heals.
      const restarted = this.#restart(await this.#stop('drain', process))
      restarts.push(restarted)
      await Promise.race([restarted, this.#cluster.wait(5_000)])
      await this.#cluster.wait(this.#drawMs([3_000]))
    }
    await this.#stop('kill', victim)
    this.#note('heals', '')
    this.#cluster.testCluster.heal()
    await Promise.all(restarts)
  }

  #note(kind: string, detail: string): number {
    this.#busyUntilMs = this.#cluster.nowMs() + busyMs
    return this.#log.record(kind, detail)
  }

  /** Draws a scale first, so that short durations are as likely as long ones. */
  #drawMs(maxima: readonly number[]): number {
    return this.#random.integer(1, this.#random.pick(maxima) as number)
  }
}
