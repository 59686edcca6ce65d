import type { BootId } from '@nodosum/kernel'
import {
  type Member,
  type MemberChange,
  type MembershipOptions,
  membershipOptions,
  type PortAnswer,
  type UserEvent,
} from '@nodosum/membership'
import { type SimulatedHost, type SimulatedProcess, Simulation } from '@nodosum/testkit'
import { cpuCostMs } from './event-loop.ts'
import { FaultWindows } from './fault-windows.ts'
import { Measurements } from './measurements.ts'
import { MemberChecks } from './member-checks.ts'
import { MemberNode, type MemberNodeEvents, type MemberNodeOptions } from './member-node.ts'
import { ViewTracker } from './view-tracker.ts'

/** Per-node start options, in addition to those shared by the run. */
export type StartOptions = Omit<MemberNodeOptions, 'options' | 'nodeId'>

/** Nodes on simulated hosts, with their views, metrics and invariants. */
export class MemberCluster implements MemberNodeEvents {
  readonly simulation: Simulation
  readonly beliefs: ViewTracker
  readonly measurements: Measurements = new Measurements()
  /** Whether discovery returns any addresses. */
  discoveryWorks = true
  readonly #checks: MemberChecks
  readonly #excuses = new FaultWindows()
  readonly #nodes = new Map<string, MemberNode>()
  readonly #nodeOn = new Map<string, MemberNode>()
  readonly #options = new Map<string, MemberNodeOptions>()
  readonly #boots = new Map<BootId, { id: string; boot: number }>()
  /** Nodes that have not joined a cluster yet. */
  readonly #unformed = new Set<string>()
  readonly #membership: MembershipOptions

  constructor(options: {
    seed: number
    hostsMax: number
    delayMs: number
    jitterMs: number
    socketBytesMax: number | undefined
    options: Partial<MembershipOptions>
  }) {
    const { seed, hostsMax, delayMs, jitterMs, socketBytesMax } = options
    this.beliefs = new ViewTracker(hostsMax)
    this.#membership = membershipOptions.parse(options.options)
    this.simulation = new Simulation({
      seed,
      hostsMax,
      program: (process) => this.#run(process),
      quality: { delayMs, jitterMs },
      timerLatenessMs: 1,
      ...(socketBytesMax !== undefined && { socketBytesMax }),
      onEnd: (host) => this.#ended(host),
    })
    this.#checks = new MemberChecks({
      nodes: this.#nodes,
      nodeOn: this.#nodeOn,
      boots: this.#boots,
      beliefs: this.beliefs,
      measurements: this.measurements,
      excuses: this.#excuses,
      membership: this.#membership,
      checks: this.simulation.checks,
      nowMs: () => this.nowMs,
    })
  }

  get nowMs(): number {
    return this.simulation.scheduler.nowMs()
  }

  /** Nodes whose process is running. */
  get running(): MemberNode[] {
    return [...this.#nodes.values()].filter(({ process }) => process.isRunning)
  }

  /** Whether every running node has joined a cluster and has a correct view. */
  get isConverged(): boolean {
    return this.beliefs.wrong === 0 && this.#unformed.size === 0
  }

  /** Whether all running nodes have equal digests and each other's current metadata. */
  get agrees(): boolean {
    const { running } = this
    if (running.some(({ core }) => core.digest !== running[0]?.core.digest)) return false
    const own = new Map(running.map(({ id, core }) => [id, serializeMetadata(core.self)]))
    const isRight = (member: Member): boolean => {
      const said = own.get(member.nodeId)
      return said === undefined || said === serializeMetadata(member)
    }
    return running.every(({ core }) => core.members().every(isRight))
  }

  /** Whether every other running node has received `count` events from the sender. */
  isReceivedByAll(sender: string, count: number): boolean {
    return this.running.every(
      (node) => node.id === sender || this.#checks.hasReceived(node, sender, count),
    )
  }

  /** Returns the node with this id, if it is running. */
  node(id: string): MemberNode | undefined {
    const node = this.#nodes.get(id)
    return node?.process.isRunning === true ? node : undefined
  }

  start(host: string, options: StartOptions): void {
    this.#options.set(host, { ...options, nodeId: host, options: this.#membership })
    this.simulation.start(host)
  }

  /** Kills the process on a host and immediately starts a different node there. */
  replace(name: string, nodeId: string): void {
    const options = this.#options.get(name)
    if (options === undefined) throw new Error(`${name} was never started`)
    const host = this.simulation.host(name)
    host.crash()
    host.disk.wipe()
    this.#options.set(name, { ...options, nodeId })
    this.simulation.restart(host)
  }

  /** Records the hosts that a fault affects and those whose deaths it explains; null lasts until healed. */
  hurt(touched: readonly string[], excused: readonly string[], forMs: number | null): void {
    this.#excuses.touch(touched, this.nowMs, forMs)
    this.#excuses.grant(excused, this.nowMs, forMs)
    this.measurements.hurts(this.nowMs, excused)
  }

  /** Makes these hosts share `cores`, until the next call for them or until all faults end. */
  limitCpu(hosts: readonly string[], cores: number): void {
    const cpu = { cores, busy: 0 }
    this.#excuses.touch(hosts, this.nowMs, null)
    for (const host of hosts) {
      const node = this.#nodeOn.get(host)
      if (node !== undefined) node.loop.cpu = cpu
    }
  }

  /** Gives the process on a host `count` packets that each take `costMs` of CPU time. */
  burst(host: string, count: number, costMs: number): void {
    const loop = this.#nodeOn.get(host)?.loop
    for (let index = 0; index < count; index += 1) loop?.input(costMs, () => undefined)
  }

  /** Ends all faults. */
  heal(): void {
    const isRemovedAt = (subject: string, observer: string): boolean =>
      this.beliefs.of(observer, subject).state === 'failed'
    const ids = this.running.map(({ id }) => id)
    this.measurements.heals(ids, isRemovedAt)
    this.simulation.heal()
    for (const { loop } of this.running) loop.cpu = null
    this.discoveryWorks = true
    this.#excuses.expire(this.nowMs)
  }

  /** Describes why the cluster has not converged. */
  differences(): string[] {
    const waiting = [...this.#unformed].slice(0, 3).map((id) => `${id} is in no cluster yet`)
    return [...waiting, ...this.beliefs.differences(5)]
  }

  discover(seeds: readonly string[]): readonly string[] {
    return this.discoveryWorks ? seeds : []
  }

  portOf({ process }: MemberNode, host: string): PortAnswer {
    const { network } = this.simulation
    const isReached = network.reaches(process.host, host) && network.reaches(host, process.host)
    if (!isReached) return 'silent'
    this.#nodeOn.get(host)?.loop.timer(() => undefined, cpuCostMs.portCheck)
    return this.simulation.host(host).isRunning ? 'open' : 'refused'
  }

  sent(node: MemberNode, bytes: number): void {
    this.measurements.sent(this.nowMs, node.id, bytes)
    this.#checks.sent(node, bytes)
  }

  received({ id }: MemberNode, bytes: number): void {
    this.measurements.received(this.nowMs, id, bytes)
  }

  published(_: MemberNode, size: number): void {
    this.measurements.published(size)
  }

  heard(node: MemberNode, event: UserEvent): void {
    this.#checks.heard(node, event)
  }

  formed({ id }: MemberNode): void {
    this.#unformed.delete(id)
  }

  conflicted(node: MemberNode): void {
    this.#checks.conflicted(node)
  }

  changed(node: MemberNode, change: MemberChange): void {
    const { trace } = this.simulation
    trace.text(change.kind)
    trace.text(node.id)
    trace.text(change.member.nodeId)
    this.#checks.changed(node, change)
  }

  #run(process: SimulatedProcess): void {
    const { host, boot } = process
    const options = this.#options.get(host)
    if (options === undefined) throw new Error(`${host} was never started`)
    const node = new MemberNode(process, options, this)
    const { id } = node
    this.#nodes.set(id, node)
    this.#nodeOn.set(host, node)
    this.#boots.set(node.core.self.bootId, { id, boot })
    this.#unformed.add(id)
    this.#checks.started(host)
    // Treat a rejected node as a member of another cluster.
    const isRefused = [...this.#options.values()].some(({ refuses }) => refuses.includes(id))
    this.beliefs.started(id, boot, isRefused ? `${id}, alone` : options.cluster)
    if (isRefused) this.#unformed.delete(id)
    node.start()
  }

  #ended(host: SimulatedHost): void {
    const node = this.#nodeOn.get(host.name)
    if (node === undefined) return
    this.#nodeOn.delete(host.name)
    node.loop.release()
    this.#unformed.delete(node.id)
    this.beliefs.ended(node.id)
    this.measurements.ended(node.id)
    if (node.core.self.state === 'left') return
    const observers = this.#observersOf(node)
    this.measurements.crashed(this.nowMs, node.id, node.process.boot, observers)
  }

  /** Returns the nodes that listed this node when its process exited. */
  #observersOf({ id, process }: MemberNode): string[] {
    const isPresent = (observer: string): boolean => {
      const { state, boot } = this.beliefs.of(observer, id)
      return boot === process.boot && ['alive', 'suspect', 'draining'].includes(state)
    }
    return this.running.flatMap((node) => (node.id !== id && isPresent(node.id) ? [node.id] : []))
  }
}

/** Serializes a node's metadata for comparison. */
function serializeMetadata({ tags, applications, incarnation }: Member): string {
  return JSON.stringify([Object.entries(tags).sort(), applications, incarnation])
}
