/**
 * A test cluster consists of real nodes, because a fake would agree with its tests and not with production. Only
 * their `NodePorts` are replaced: clock, random numbers, credentials, network and the load of the process.
 *
 * - Real time is the default, because in virtual time every wait must go through the cluster, and handlers cannot
 *   wait for anything real. Membership is faster than in production, where one kill would take a test ten seconds.
 * - Calls are recorded where modules call Nodosum and where Nodosum calls them. Nodosum's own counters would be
 *   wrong together with what they count.
 * - A killed node loses its network without notice, but its own callers are told that it is gone. They share the
 *   test's process, and a promise that never settles would hang the test and explain nothing.
 */
import { AssertionError } from 'node:assert'
import { inspect, isDeepStrictEqual } from 'node:util'
import { NodosumError, parseNodeId, type Scheduler, seededRandom } from '@nodosum/kernel'
import {
  type EventDefinition,
  type InputOf,
  MessagingService,
  type Schema,
} from '@nodosum/messaging'
import { hasTracer } from '@nodosum/observability/internal'
import { TraceHash } from '@nodosum/testkit/internal'
import type { Node } from '../api/node.ts'
import type { NodeOptions } from '../config/node-options.ts'
import { requireNodeVersion } from '../config/node-version.ts'
import { type AddNode, addNodeKey } from './add-node.ts'
import { type ClusterTime, realTime, virtualTime } from './cluster-time.ts'
import {
  asDelivered,
  brief,
  type DeliveryAccount,
  DeliveryBook,
  type RecordedDelivery,
  type RecordedEvent,
} from './delivery-book.ts'
import { MemoryNetwork, type NetworkQuality } from './memory-network.ts'
import {
  quickMembership,
  type TestClusterConfig,
  type TestClusterOptions,
  testClusterOptions,
} from './test-cluster-options.ts'
import { TestMember, testPort } from './test-member.ts'
import { MemoryLocks, TestStores } from './test-stores.ts'
import { disagreements } from './views-agree.ts'

/** Options of the methods that wait. */
export interface WaitOptions {
  /** Timeout in milliseconds of cluster time. Default: the cluster's `timeoutMs`. */
  readonly withinMs?: number | undefined
}

/** Selects deliveries. Omitted fields match anything. */
export interface DeliveryMatch extends WaitOptions {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly lane?: string | undefined
  /** Matches if the handler received a deeply equal payload. */
  readonly payload?: unknown
  readonly where?: ((delivery: RecordedDelivery) => boolean) | undefined
  /** The exact number of deliveries. Default: 1. */
  readonly times?: number | undefined
}

/** Selects events. Omitted fields match anything. */
export interface EventMatch<Payload = unknown> extends Pick<DeliveryMatch, 'from' | 'withinMs'> {
  /** Matches if `emit` was given a deeply equal payload. */
  readonly payload?: Payload
  /** The exact number of events. Default: 1. */
  readonly times?: number | undefined
}

const clusterName = 'test'

/**
 * Starts an in-memory cluster for testing your own code, without ports, certificates or files. It runs the
 * production code; only the network, the certificates and, with `time: 'virtual'`, the clock are simulated.
 *
 * @throws `CONFIG_INVALID` and the errors of `createNode`, after closing any nodes that have started
 */
export async function createTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  requireNodeVersion(process.versions.node)
  const cluster = new TestCluster(testClusterOptions.parse(options))
  try {
    await cluster.begin()
  } catch (error) {
    await cluster.close()
    throw error
  }
  return cluster
}

/** An in-memory cluster, created by `createTestCluster`. */
export class TestCluster implements AsyncDisposable {
  readonly #config: TestClusterConfig
  readonly #time: ClusterTime
  readonly #network: MemoryNetwork
  readonly #book: DeliveryBook
  readonly #members = new Map<string, TestMember>()
  /** The members that discovery lists. */
  readonly #seeds = new Set<TestMember>()
  readonly #trace = new TraceHash()
  readonly #timeoutMs: number
  #groups: readonly (readonly string[])[] = []
  #closing: Promise<void> | null = null

  constructor(config: TestClusterConfig) {
    this.#config = config
    this.#time = config.time === 'virtual' ? virtualTime() : realTime()
    this.#timeoutMs = config.timeoutMs ?? (config.time === 'virtual' ? 300_000 : 30_000)
    this.#book = new DeliveryBook(config.ledgerMax)
    const { scheduler } = this.#time
    const random = seededRandom(config.seed)
    this.#network = new MemoryNetwork(scheduler, random, config.network)
    if (config.time === 'virtual') this.#traceNetwork()
    const { nodes } = config
    const ids =
      typeof nodes === 'number'
        ? Array.from({ length: nodes }, (_, index) => `node-${index + 1}`)
        : nodes
    const voterEpoch = {}
    const stores = new TestStores(config)
    const locks = new MemoryLocks(scheduler)
    const createMember = (id: string): TestMember => {
      const host = this.#members.size + 1
      const member = new TestMember({
        id: parseNodeId(id),
        address: `10.0.${Math.floor(host / 256)}.${host % 256}`,
        scheduler,
        random: random.stream(`node ${id}`),
        network: this.#network,
        book: this.#book,
        hasManualClock: config.time === 'virtual',
        voterEpoch,
        locks,
        stores,
      })
      this.#members.set(id, member)
      return member
    }
    for (const id of ids) this.#seeds.add(createMember(id))
    const addNode: AddNode = (id, { client }) => this.#add(createMember(id), client)
    Object.defineProperty(this, addNodeKey, { value: addNode })
  }

  /** Starts all nodes. `createTestCluster` calls it. */
  async begin(): Promise<void> {
    // Preload lazy modules, because virtual time would advance while they load.
    await Promise.all([
      hasTracer() && import('@nodosum/observability/tracing'),
      import('@nodosum/quorum'),
      MessagingService.preload(),
    ])
    const { size } = this.#members
    const join = size === 1 ? { alone: true } : { expect: size }
    await this.run(Promise.all([...this.#members.values()].map((one) => this.#start(one, join))))
    await this.converge()
  }

  /** The running nodes, in the order of the `nodes` option. */
  get nodes(): readonly Node[] {
    return [...this.#members.values()].flatMap(({ node }) => (node === null ? [] : [node]))
  }

  /** The ids of all nodes, including stopped ones. */
  get ids(): readonly string[] {
    return [...this.#members.keys()]
  }

  /**
   * Returns a running node.
   *
   * @throws `PEER_UNKNOWN` if the id is unknown or the node is not running
   */
  node(id: string): Node {
    const { node } = this.#member(id)
    if (node !== null) return node
    const message = `${id} is not running; call restart('${id}') first`
    throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', message)
  }

  /** Like `kill -9`. The node's pending calls reject with `SHUT_DOWN` or `DELIVERY_UNKNOWN`. */
  async kill(id: string): Promise<void> {
    await this.run(this.#member(id).kill())
  }

  /** Restarts a node as a new process with the same id. Kills it first if it is running. */
  async restart(id: string): Promise<Node> {
    const member = this.#member(id)
    if (member.node !== null) await this.kill(id)
    const isAlone = this.nodes.length === 0
    return await this.run(this.#start(member, isAlone ? { alone: true } : {}))
  }

  /** Like `kill -STOP`: the node is frozen, and incoming data is buffered. */
  pause(id: string): void {
    this.#member(id).pause()
  }

  /** Like `kill -CONT`. */
  resume(id: string): void {
    this.#member(id).resume()
  }

  /** Isolates groups of nodes from each other. A node in no group reaches all nodes. */
  partition(...groups: readonly (readonly string[])[]): void {
    const hosts = groups.map((group) => group.map((id) => this.#member(id).address))
    this.#network.partition(hosts)
    this.#groups = groups
  }

  /** Blocks traffic in one direction, until `heal` or `partition`. `converge` does not allow for it. */
  cut(from: string, to: string): void {
    this.#network.cut(this.#member(from).address, this.#member(to).address)
  }

  /** Ends the partition and all cuts. */
  heal(): void {
    this.#network.heal()
    this.#groups = []
  }

  /**
   * Breaks connections: those of one node (one id), those between two nodes (two ids), or all (no id).
   * Sessions resume over new connections.
   */
  breakConnections(...ids: readonly string[]): void {
    this.#network.mesh.breakConnections(...ids.map((id) => this.#member(id).address))
  }

  /** Changes the network conditions. */
  setNetwork(quality: NetworkQuality): void {
    this.#network.setQuality(quality)
  }

  /** The cluster's clock and timers. With virtual time, your code must use these instead of real timers. */
  get scheduler(): Scheduler {
    return this.#time.scheduler
  }

  /** The current cluster time, in milliseconds. */
  nowMs(): number {
    return this.#time.scheduler.nowMs()
  }

  /** Advances time by `ms`: instantly in virtual time, otherwise by sleeping. */
  async advance(ms: number): Promise<void> {
    await this.#time.advance(ms)
  }

  /**
   * Passes hours or days of virtual time at once, as if all machines were suspended until the last minute.
   *
   * @throws `CONFIG_INVALID` on real time
   */
  async skip(ms: number): Promise<void> {
    await this.#time.skip(ms)
  }

  /**
   * Advances time until the promise settles. In virtual time, wrap everything that takes time in this call,
   * because the clock does not advance otherwise.
   *
   * @returns the promise's value
   * @throws the promise's rejection; AssertionError if it takes longer than `withinMs`
   */
  async run<Value>(work: Promise<Value>, options: WaitOptions = {}): Promise<Value> {
    let isDone = false
    const done = (): void => {
      isDone = true
    }
    work.then(done, done)
    const limitMs = options.withinMs ?? 2 * this.#timeoutMs
    if (await this.#time.until(() => isDone, limitMs)) return await work
    throw this.#failure(`the promise is still pending after ${limitMs} ms`)
  }

  /**
   * Advances time until the condition holds.
   *
   * @throws AssertionError on timeout, with `what` in its message
   */
  async until(what: string, condition: () => boolean, options: WaitOptions = {}): Promise<void> {
    const limitMs = options.withinMs ?? this.#timeoutMs
    if (await this.#time.until(condition, limitMs)) return
    throw this.#failure(`timed out after ${limitMs} ms waiting for: ${what}`)
  }

  /**
   * Advances time until every running node sees exactly the running nodes that it can reach, with their
   * applications. Paused nodes are skipped.
   *
   * @throws AssertionError that lists the differences on timeout
   */
  async converge(options: WaitOptions = {}): Promise<void> {
    const limitMs = options.withinMs ?? this.#timeoutMs
    const awake = (): Node[] => this.nodes.filter(({ id }) => !this.#member(id).isPaused)
    const differ = (): Generator<string, void> =>
      disagreements(awake(), (a, b) => this.#canReach(a, b))
    if (await this.#time.until(() => differ().next().done === true, limitMs)) return
    throw this.#failure(
      `membership did not converge within ${limitMs} ms:\n  ${[...differ()].join('\n  ')}`,
    )
  }

  /** All invocations of message and request handlers on all nodes, in order. */
  get deliveries(): readonly RecordedDelivery[] {
    return this.#book.deliveries
  }

  /**
   * Advances time until the application has received `times` matching deliveries.
   *
   * @returns the matching deliveries
   * @throws AssertionError if there are too many deliveries, or still too few after `withinMs`
   */
  async expectDelivered(
    application: string,
    match: DeliveryMatch = {},
  ): Promise<readonly RecordedDelivery[]> {
    return await this.#expect(`deliveries for ${application}`, match, {
      all: () => this.#book.deliveries.filter((one) => one.application === application),
      isWanted: (one) => matches(one, match),
      describe: ({ from, to, lane, payload }) => `${from} > ${to} (${lane}): ${brief(payload)}`,
    })
  }

  /** All events that nodes have emitted, in order, also those without a subscriber. */
  get events(): readonly RecordedEvent[] {
    return this.#book.events
  }

  /**
   * Advances time until the event has been emitted `times` times as the match says.
   *
   * @returns the matching events
   * @throws AssertionError if there are too many events, or still too few after `withinMs`
   */
  async expectEmitted<Payload extends Schema>(
    { name }: EventDefinition<Payload>,
    match: EventMatch<InputOf<Payload>> = {},
  ): Promise<readonly RecordedEvent[]> {
    return await this.#expect(`events ${name}`, match, {
      all: () => this.#book.events.filter((one) => one.name === name),
      isWanted: (one) => isFromWith(one, match),
      describe: ({ from, payload }) => `${from}: ${brief(payload)}`,
    })
  }

  async #expect<Entry>(
    what: string,
    match: DeliveryMatch,
    {
      all,
      isWanted,
      describe,
    }: {
      readonly all: () => readonly Entry[]
      readonly isWanted: (entry: Entry) => boolean
      readonly describe: (entry: Entry) => string
    },
  ): Promise<readonly Entry[]> {
    const { times = 1, withinMs = this.#timeoutMs } = match
    await this.#time.until(() => all().filter(isWanted).length >= times, withinMs)
    const found = all().filter(isWanted)
    if (found.length === times) return found
    const summary = `expected ${times} ${what}${describeMatch(match)}, got ${found.length}; all of them (${all().length}):`
    throw this.#failure([summary, ...all().slice(0, 20).map(describe)].join('\n  '))
  }

  /** Compares sent messages with handler invocations, independently of the nodes' own counters. */
  account(): DeliveryAccount {
    return this.#book.account()
  }

  /**
   * Advances time until every accepted message has been delivered or reported by `undelivered`, and no call
   * is pending.
   *
   * @throws AssertionError that lists lost and duplicated messages
   */
  async expectNothingLost(options: WaitOptions = {}): Promise<DeliveryAccount> {
    const limitMs = options.withinMs ?? this.#timeoutMs
    const isSettled = (): boolean => this.#book.isSettled && this.#book.account().lost.length === 0
    await this.#time.until(isSettled, limitMs)
    const account = this.#book.account()
    const wrong = [
      ...account.lost.map((text) => `lost: ${text}`),
      ...account.duplicated.map((text) => `handled twice: ${text}`),
      ...(this.#book.isSettled ? [] : ['some calls are still pending']),
    ]
    if (wrong.length === 0) return account
    throw this.#failure(
      `messages were lost, duplicated or left pending:\n  ${wrong.slice(0, 20).join('\n  ')}`,
    )
  }

  /** A hash of all packets so far. In virtual time, identical runs have the same hash. */
  get traceHash(): string {
    return this.#trace.digest()
  }

  /** Closes all nodes, including paused and partitioned ones. Never rejects. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    this.heal()
    for (const member of this.#members.values()) member.resume()
    await this.run(Promise.all(this.nodes.map((node) => node.close()))).catch(() => undefined)
  }

  #add(member: TestMember, client: boolean): Promise<Node> {
    // As with a table of nodes, discovery forgets the replicas that have been replaced.
    for (const seed of this.#seeds) if (seed.hasExited) this.#seeds.delete(seed)
    const isFirst = !client && this.#seeds.size === 0
    if (!client) this.#seeds.add(member)
    return this.#start(member, isFirst ? { alone: true } : {}, client)
  }

  async #start(
    member: TestMember,
    join: NonNullable<NodeOptions['join']>,
    client = false,
  ): Promise<Node> {
    const { options, logger, applications, time } = this.#config
    const { voters, ...given } = options(member.id)
    // Options that are shared with production may name voters that this cluster does not have.
    const areForeign = Array.isArray(voters) && !voters.some((id) => this.#members.has(id))
    const membership = { ...(time === 'real' && quickMembership), ...given.layers?.membership }
    const node = await member.start({
      ...given,
      voters: areForeign ? undefined : voters,
      applications:
        typeof applications === 'function' || applications === undefined
          ? given.applications
          : [...applications, ...(given.applications ?? [])],
      cluster: clusterName,
      nodeId: member.id,
      listen: { host: member.address, port: testPort },
      ...(client && { client }),
      discovery: () => [...this.#seeds].map(({ address }) => `${address}:${testPort}`),
      join: { ...join, timeoutMs: this.#timeoutMs },
      layers: { ...given.layers, membership },
      logger: given.logger ?? logger,
    })
    if (typeof applications === 'function') await applications(node)
    return node
  }

  #member(id: string): TestMember {
    const member = this.#members.get(id)
    if (member !== undefined) return member
    const message = `unknown node ${inspect(id)}; the test cluster has ${this.ids.join(', ')}`
    throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', message)
  }

  #canReach(a: string, b: string): boolean {
    const groupOf = (id: string): number => this.#groups.findIndex((group) => group.includes(id))
    const [first, second] = [groupOf(a), groupOf(b)]
    return first === -1 || second === -1 || first === second
  }

  #traceNetwork(): void {
    const { scheduler } = this.#time
    this.#network.packets.onDelivery = (bytes, from, to) => {
      this.#trace.number(scheduler.nowMs())
      this.#trace.text(from.host)
      this.#trace.text(to.host)
      this.#trace.bytes(bytes)
    }
  }

  #failure(message: string): AssertionError {
    const { seed, time } = this.#config
    const seedHint = time === 'virtual' ? ` (reproduce with seed ${inspect(seed)})` : ''
    const { errors } = this.#book
    const thrown =
      errors.length === 0 ? '' : ['\nthe latest errors of handlers:', ...errors].join('\n  ')
    return new AssertionError({ message: message + seedHint + thrown, stackStartFn: this.#failure })
  }
}

function isFromWith(entry: RecordedDelivery | RecordedEvent, match: DeliveryMatch): boolean {
  if (entry.from !== (match.from ?? entry.from)) return false
  return !('payload' in match) || isDeepStrictEqual(asDelivered(match.payload), entry.payload)
}

function matches(delivery: RecordedDelivery, match: DeliveryMatch): boolean {
  const { to = delivery.to, lane = delivery.lane } = match
  if (delivery.to !== to || delivery.lane !== lane || !isFromWith(delivery, match)) return false
  return match.where?.(delivery) ?? true
}

function describeMatch({ from, to, lane, payload }: DeliveryMatch): string {
  const words = { from, to, lane, ...(payload === undefined ? {} : { payload: brief(payload) }) }
  return Object.entries(words)
    .flatMap(([name, value]) => (value === undefined ? [] : [` ${name} ${value}`]))
    .join('')
}
