import type { Random } from '@nodosum/kernel'
import type { Node } from 'nodosum'
import { createTestCluster, type NetworkQuality, type TestCluster } from 'nodosum/testing'
import { ChurnProcess } from './churn-process.ts'
import type { RunLog } from './run-log.ts'
import type { Workload } from './workload.ts'

export type ChurnFault =
  | 'break'
  | 'join'
  | 'drain'
  | 'drain and restart'
  | 'rolling restart'
  | 'kill'
  | 'kill and restart'
  | 'pause'
  | 'stall'
  | 'short pause'
  | 'partition'
  | 'one-way partition'
  | 'death behind a partition'

interface ChurnDependencies {
  readonly seed: string
  readonly nodes: number
  readonly faults: readonly ChurnFault[]
  readonly quality: NetworkQuality
  readonly random: Random
  readonly log: RunLog
  readonly workload: Workload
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
export class ChurnCluster {
  readonly #dependencies: ChurnDependencies
  readonly #random: Random
  readonly #log: RunLog
  /** The latest process of each node. */
  readonly #processes = new Map<string, ChurnProcess>()
  #started: TestCluster | null = null
  #starts = 0
  #trafficUntilMs = 0
  #busyUntilMs = 0

  constructor(dependencies: ChurnDependencies) {
    this.#dependencies = dependencies
    this.#random = dependencies.random.stream('faults')
    this.#log = dependencies.log
  }

  nowMs(): number {
    return this.#started?.nowMs() ?? 0
  }

  get packets(): string {
    return this.#started?.traceHash ?? ''
  }

  metrics(): Record<string, number> {
    return { ...this.#log.counts }
  }

  async close(): Promise<void> {
    for (const process of this.#processes.values()) process.end('killed')
    await this.#started?.close().finally(() => this.#dependencies.workload.close?.())
  }

  async go(): Promise<void> {
    const { seed, nodes, random, workload, quality } = this.#dependencies
    const cluster = await createTestCluster({
      nodes: Array.from({ length: nodes }, (_, index) => `n${index + 1}`),
      time: 'virtual',
      seed,
      ledgerMax: 1,
      options: (id) => {
        const process = new ChurnProcess(id, ++this.#starts, random, () => this.#cluster.scheduler)
        this.#processes.set(id, process)
        return workload.options(process)
      },
    })
    this.#started = cluster
    cluster.setNetwork(quality)
    for (const node of cluster.nodes) void this.#work(node)
    for (let round = 1; round <= rounds && !this.#log.hasFailed; round += 1) {
      this.#note('rounds', `${round}`)
      await cluster.run(this.#round(), { withinMs: 1_800_000 })
      await cluster.converge()
      this.#log.partitionedAt = null
      this.#log.record('audits', `${round}`)
      await workload.audit(cluster, this.#inPhase('running'))
    }
  }

  get #cluster(): TestCluster {
    if (this.#started === null) throw new Error('the cluster has not started')
    return this.#started
  }

  async #work(node: Node): Promise<void> {
    const process = this.#processes.get(node.id) as ChurnProcess
    process.phase = 'running'
    this.#dependencies.workload.started?.(process, node, this.#cluster)
    node.on('member', ({ kind, member }) => {
      if (kind === 'failed' && this.#processes.get(member.nodeId)?.pauses)
        this.#log.hasPausedNodeFailed = true
      this.#log.record('member events', `${process.name} sees ${member.nodeId} ${kind}`)
    })
    while (process.isUp) {
      if (this.nowMs() < this.#trafficUntilMs) this.#dependencies.workload.step(process, node)
      await process.wait(process.random.integer(1, this.nowMs() < this.#busyUntilMs ? 200 : 1_500))
    }
  }

  async #round(): Promise<void> {
    const random = this.#random
    // Traffic sometimes ends during a fault: a loss must be reported even if no message follows it.
    const trafficMs = random.integer(0, 2) === 0 ? random.integer(1_000, 12_000) : 200_000
    this.#trafficUntilMs = this.nowMs() + trafficMs
    const faults = Array.from({ length: random.integer(1, faultsPerRoundMax) }, async () => {
      await this.#wait(500 + this.#drawMs([20, 1_000, 8_000]))
      await this.#inflict(random.pick(this.#dependencies.faults) as ChurnFault)
    })
    await Promise.all(faults)
    await this.#wait(this.#drawMs([10, 3_000]))
    this.#trafficUntilMs = 0
  }

  async #inflict(fault: ChurnFault): Promise<void> {
    switch (fault) {
      case 'break':
        return await this.#breakConnections()
      case 'join':
        return await this.#restart(this.#random.pick(this.#inPhase('closed', 'killed')))
      case 'drain':
      case 'kill':
        return void (await this.#stop(fault))
      case 'drain and restart':
      case 'kill and restart': {
        const stopped = await this.#stop(fault === 'kill and restart' ? 'kill' : 'drain')
        await this.#wait(this.#drawMs([10, 1_000, 10_000]))
        return await this.#restart(stopped)
      }
      case 'rolling restart':
        for (const process of this.#inPhase('running')) {
          await this.#restart(await this.#stop('drain', process))
          await this.#wait(this.#drawMs([10, 1_500]))
        }
        return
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

  async #breakConnections(): Promise<void> {
    for (let left = this.#random.integer(1, 4); left > 0; left -= 1) {
      const ids = this.#random.shuffle([...this.#cluster.ids]).slice(0, this.#random.integer(0, 2))
      this.#note('fault break', ids.join(' '))
      this.#cluster.breakConnections(...ids)
      await this.#wait(this.#drawMs([20, 500]))
    }
  }

  /** Returns the stopped process, if any. One node always keeps running. */
  async #stop(how: 'drain' | 'kill', chosen?: ChurnProcess): Promise<ChurnProcess | undefined> {
    const awake = this.#inPhase('running').filter(({ isPaused }) => !isPaused)
    const process = chosen ?? (this.#random.pick(awake) as ChurnProcess)
    if (awake.length < 2 || !awake.includes(process)) return undefined
    const node = this.#cluster.node(process.id)
    this.#note(`fault ${how}`, process.name)
    if (how === 'kill') {
      process.end('killed')
      await this.#cluster.kill(process.id)
      return process
    }
    process.phase = 'draining'
    await node.drain()
    await this.#wait(this.#drawMs([1, 300]))
    // The last calls are still queued when the node closes.
    this.#dependencies.workload.step(process, node)
    this.#note('closes', process.name)
    process.end('closing')
    await node.close()
    await this.#wait(1)
    process.phase = 'closed'
    return process
  }

  async #restart(stopped: ChurnProcess | undefined): Promise<void> {
    if (stopped === undefined || this.#processes.get(stopped.id) !== stopped) return
    if (this.#cluster.nodes.some(({ id }) => id === stopped.id)) return
    this.#note('starts', stopped.id)
    const node = await this.#cluster.restart(stopped.id)
    this.#note('fault join', stopped.id)
    void this.#work(node)
  }

  async #pause(maxima: readonly number[], minMs = 0): Promise<void> {
    const process = this.#random.pick(this.#inPhase('running').filter((one) => !one.isPaused))
    if (process === undefined) return
    this.#note('fault pause', process.name)
    this.#cluster.pause(process.id)
    process.pause()
    await this.#wait(minMs + this.#drawMs(maxima))
    this.#note('resumes', process.name)
    this.#cluster.resume(process.id)
    process.resume()
  }

  async #partition(fault: 'partition' | 'one-way partition'): Promise<void> {
    const ids = this.#random.shuffle([...this.#cluster.ids])
    // Sometimes one node is on neither side, and reaches both.
    if (ids.length > 2 && this.#random.integer(0, 3) === 0) ids.pop()
    const side = ids.splice(0, this.#random.integer(1, ids.length - 1))
    const position = this.#note(`fault ${fault}`, `${side.join(' ')} > ${ids.join(' ')}`)
    this.#log.partitionedAt ??= position
    if (fault === 'partition') this.#cluster.partition(side, ids)
    else for (const from of side) for (const to of ids) this.#cluster.cut(from, to)
    await this.#wait(this.#drawMs(outagesMaxMs))
    this.#note('heals', '')
    this.#cluster.heal()
  }

  /** Restarts other nodes meanwhile, so that their new processes never see the victim alive. */
  async #killBehindPartition(): Promise<void> {
    const [victim, ...others] = this.#random.shuffle(this.#inPhase('running'))
    if (victim === undefined || others.length < 2 || this.#log.partitionedAt !== null) return
    this.#log.partitionedAt = this.#note('fault isolation', victim.name)
    this.#cluster.partition(
      [victim.id],
      this.#cluster.ids.filter((id) => id !== victim.id),
    )
    await this.#wait(this.#drawMs([8_000, 20_000]))
    const restarts: Promise<void>[] = []
    for (const process of others.slice(0, this.#random.integer(1, others.length))) {
      // A restart may be unable to join until the partition heals.
      const restarted = this.#restart(await this.#stop('drain', process))
      restarts.push(restarted)
      await Promise.race([restarted, this.#wait(5_000)])
      await this.#wait(this.#drawMs([3_000]))
    }
    await this.#stop('kill', victim)
    this.#note('heals', '')
    this.#cluster.heal()
    await Promise.all(restarts)
  }

  #inPhase(...phases: readonly ChurnProcess['phase'][]): ChurnProcess[] {
    return [...this.#processes.values()].filter(({ phase }) => phases.includes(phase))
  }

  #note(kind: string, detail: string): number {
    this.#busyUntilMs = this.nowMs() + busyMs
    return this.#log.record(kind, detail)
  }

  /** Draws a scale first, so that short durations are as likely as long ones. */
  #drawMs(maxima: readonly number[]): number {
    return this.#random.integer(1, this.#random.pick(maxima) as number)
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#cluster.scheduler.after(delayMs, resolve))
  }
}
