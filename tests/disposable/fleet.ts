import { parseNodeId, type Random, seededRandom, silentLogger } from '@nodosum/kernel'
import type { NodeRegistration, NodeRegistry } from '@nodosum/kernel/internal'
import { MessagingService } from '@nodosum/messaging'
import { memoryStore } from '@nodosum/store/memory'
import { onTestFinished } from 'vitest'
import type { Node, NodeOptions } from '../../packages/nodosum/src/index.ts'
import { type ClusterTime, virtualTime } from '../../packages/nodosum/src/testing/cluster-time.ts'
import { DeliveryBook } from '../../packages/nodosum/src/testing/delivery-book.ts'
import { MemoryNetwork } from '../../packages/nodosum/src/testing/memory-network.ts'
import { TestMember, testPort } from '../../packages/nodosum/src/testing/test-member.ts'
import { MemoryLocks } from '../../packages/nodosum/src/testing/test-stores.ts'

type Table = Map<string, NodeRegistration & { renewedMs: number }>

/** Whole nodes on virtual time, as a platform runs them: each has a new name and address, and no disk. */
export class Fleet {
  readonly time: ClusterTime = virtualTime()
  readonly random: Random
  readonly network: MemoryNetwork
  readonly table: Table = new Map()
  /** The ids of the nodes that cannot reach the database. */
  readonly offline: Set<string> = new Set()
  /** Every line above the level debug. */
  readonly log: string[] = []
  readonly #members = new Map<string, TestMember>()
  readonly #hasTable: boolean
  readonly #lostHosts: string[] = []
  #started = 0

  constructor({ hasTable = true, seed = 1 }: { hasTable?: boolean; seed?: number } = {}) {
    this.#hasTable = hasTable
    this.random = seededRandom(seed)
    this.network = new MemoryNetwork(this.time.scheduler, this.random, {})
    onTestFinished(async () => {
      for (const node of this.nodes) await this.kill(node)
    })
  }

  get nodes(): Node[] {
    return [...this.#members.values()].flatMap(({ node }) => node ?? [])
  }

  /** The address of the node that starts next. */
  get nextHost(): string {
    return `10.0.${this.#started >> 7}.${1 + (this.#started & 127)}`
  }

  async start(options: Partial<NodeOptions> = {}, table: Table = this.table): Promise<Node> {
    await Promise.all([import('@nodosum/quorum'), MessagingService.preload()])
    const { scheduler } = this.time
    const address = options.listen?.host ?? this.nextHost
    const id = parseNodeId(`node-${String(++this.#started).padStart(12, '0')}`)
    const member = new TestMember({
      ...{ id, address, scheduler, network: this.network, voterEpoch: {} },
      random: this.random.stream(id),
      book: new DeliveryBook(1_000),
      locks: new MemoryLocks(scheduler),
    })
    for (const host of this.#lostHosts) this.network.cut(address, host)
    const seeds = () => this.nodes.map((node) => `${node.address.host}:${testPort}`)
    const peers = this.#hasTable
      ? { store: { open: memoryStore().open, openRegistry: () => this.#registry(id, table) } }
      : { discovery: seeds, join: { alone: this.nodes.length === 0 } }
    const write = (_: unknown, line?: string) => void this.log.push(`${id}: ${line}`)
    const logger = { ...silentLogger, info: write, warn: write, error: write, child: () => logger }
    const listen = { host: address, port: testPort }
    this.#members.set(id, member)
    return await this.run(
      member.start({ cluster: 'test', nodeId: id, ...peers, ...options, listen, logger }),
    )
  }

  /** Starts nodes, and gives them the time to meet. */
  async startAll(
    count: number,
    options: () => Partial<NodeOptions> = () => ({}),
  ): Promise<[Node, Node, Node, Node]> {
    for (let index = 0; index < count; index++) await this.start(options())
    await this.time.advance(10_000)
    return this.nodes as [Node, Node, Node, Node]
  }

  /** Ends a process. Its port then refuses connections. */
  async kill({ id }: Node): Promise<void> {
    this.offline.add(id)
    await this.run((this.#members.get(id) as TestMember).kill())
    this.#members.delete(id)
  }

  /** Ends a process with its machine, so that nothing answers at its address. */
  async vanish(node: Node): Promise<void> {
    const { host } = node.address
    this.#lostHosts.push(host)
    for (const { address } of this.nodes) {
      this.network.cut(address.host, host)
      this.network.cut(host, address.host)
    }
    await this.kill(node)
  }

  /** Freezes a process, and returns the function that resumes it. */
  pause({ id }: Node): () => void {
    const member = this.#members.get(id) as TestMember
    member.pause()
    return () => member.resume()
  }

  partition(...sides: readonly (readonly (Node | string)[])[]): void {
    this.network.partition(
      sides.map((side) => side.map((one) => (typeof one === 'string' ? one : one.address.host))),
    )
  }

  async run<Value>(work: Promise<Value>): Promise<Value> {
    let isSettled = false
    void Promise.allSettled([work]).then(() => {
      isSettled = true
    })
    if (!(await this.time.until(() => isSettled, 300_000))) throw new Error('the call hangs')
    return await work
  }

  #registry(id: string, table: Table): NodeRegistry {
    const nowMs = () => this.time.scheduler.nowMs()
    const query = async <Result>(run: () => Result) => {
      if (this.offline.has(id)) throw new Error('connection refused')
      return run()
    }
    const rows = () =>
      [...table.values()].map(({ renewedMs, ...row }) => ({
        ...row,
        ageMs: nowMs() - renewedMs,
        renewal: `${renewedMs}`,
        clockMs: nowMs(),
      }))
    const renew = (self: NodeRegistration) =>
      query(() => void table.set(id, { ...self, renewedMs: nowMs() }))
    return {
      description: 'the table',
      prepare: async () => {},
      renew,
      renewAndList: (self) => renew(self).then(rows),
      renewAlone: async () => {},
      closeAlone: async () => {},
      checkCluster: async () => {},
      list: () => query(rows),
      prune: (ageMs) =>
        query(() => {
          for (const row of rows()) if (row.ageMs > ageMs) table.delete(row.nodeId)
        }),
      close: async () => void (this.offline.has(id) || table.delete(id)),
    }
  }
}

export function problemsOf(node: Node): string[] {
  return node.health().checks.flatMap(({ problems = [] }) => problems.map(({ title }) => title))
}
