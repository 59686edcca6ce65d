import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  generateSecret,
  isNodosumError,
  type Node,
  type NodeOptions,
  type Undelivered,
} from 'nodosum'
import pg from 'pg'
import { freePort } from '../../../tools/test-support/src/free-ports.ts'
import { issueCredentials } from '../../src/issue-credentials.ts'
import { memberOptions } from '../../src/member-options.ts'
import { eventsOf, Journal } from './application.ts'
import { fastForward, timeoutSignal, until } from './clock.ts'
import { GuestProcess } from './guest-process.ts'
import { Tasks } from './job-application.ts'
import { type Library, releasedLibrary, workspaceLibrary } from './libraries.ts'
import { lockClient } from './lock-client.ts'
import { NetworkSwitch } from './network-switch.ts'
import { RateLimits } from './rate-limits.ts'
import { requestIdMiddleware } from './request-ids.ts'
import { hasMiddleware, hasSecret, hasVoters, type Setup } from './setups.ts'
import { shop } from './shop.ts'
import { Lists } from './state-application.ts'
import { implementTreasury, treasuryRule } from './treasury.ts'

export const leaseMs = 1_200
export const handlerSlots = 64
export const connectAheadMax = 3
const nodeCounts = { '1 node': 1, '3 nodes': 3, 'above connectAheadMax': 4 } as const
const guestsMax = 9
const host = '127.0.0.1'

/** Timeouts are long, so that a busy machine fails no call. Buffers are small, so that they fill quickly. */
const layers: NodeOptions['layers'] = {
  membership: {
    probePeriodMs: 10_000,
    probeTimeoutMs: 5_000,
    watchPeriodMs: 20_000,
    suspicionMinMs: 30_000,
    gossipPeriodMs: 50,
    joinRetryMs: 100,
    duplicateTimeoutMs: 300,
    viewQuietMs: 50,
  },
  // As with the defaults, a paused node is suspected before its connection counts as stalled.
  pool: { pingMs: 60_000, sweepMs: 5_000, stallTimeoutMs: 50_000 },
  h2: { closeTimeoutMs: 200 },
  quic: { closeTimeoutMs: 200 },
  streams: { messageBytesMax: 131_072, laneBufferBytesMax: 262_144, laneWindowBytes: 262_144 },
  messaging: {
    sendTimeoutMs: 20_000,
    requestTimeoutMs: 20_000,
    handlerConcurrencyMax: handlerSlots,
    drainNoticeMs: 50,
    flushTimeoutMs: 200,
    redeliveryMaxMs: 500,
  },
  quorum: { leaseMs, timeoutMs: 5_000, waitMaxMs: 200 },
}

/** Neither a pair's rate nor the load of the shared event loop takes the pair off its hub. Megabytes still do. */
const hubLayers: NodeOptions['layers'] = {
  ...layers,
  topology: { directMessagesPerSecond: 1e6, relayLoadMax: 1 },
}

/** One start of a node, and the events that it has emitted. */
export interface Process {
  readonly node: Node
  readonly library: Library
  readonly undelivered: Undelivered[]
  readonly network: NetworkSwitch
  awayCount: number
  /** False from the moment at which it begins to drain, or is killed. */
  isUp: boolean
  isDead: boolean
}

/**
 * The nodes of one set-up, with real certificates, sockets and stores. They share this process: a
 * process for each start of a node would take several times as long.
 */
export class Cluster {
  readonly setup: Setup
  readonly journal = new Journal()
  readonly lists = new Lists()
  readonly limits = new RateLimits()
  readonly tasks = new Tasks()
  readonly directory = mkdtempSync(join(tmpdir(), 'nodosum-guarantees-'))
  /** Null unless the store is PostgreSQL. */
  readonly database: pg.Pool | null
  /** The latest process in each position. The first one sends, the last one receives. */
  readonly processes: Process[] = []
  /** Empty if the locks are in PostgreSQL. */
  voters: readonly string[]
  readonly #started: Process[] = []
  readonly #ports = new Map<string, number>()
  readonly #payloadKey = randomBytes(32)
  readonly #secret: string | undefined
  readonly #size: number
  #guests = 0

  constructor(setup: Setup, database: pg.PoolConfig | null) {
    this.setup = setup
    this.database = database && new pg.Pool(database)
    // `end` resolves before the connections have closed, and the server may stop first.
    this.database?.on('error', () => undefined)
    this.#secret = hasSecret(setup) ? generateSecret() : undefined
    this.#size = nodeCounts[setup.size]
    this.voters = hasVoters(setup) ? this.#firstNames().slice(0, 3) : []
  }

  get sender(): Process {
    return this.processes[0] as Process
  }

  get receiver(): Process {
    return this.setup.path === 'same node' ? this.sender : (this.processes.at(-1) as Process)
  }

  get payloadKeysOption() {
    if (this.setup.encryption === 'plain') return {}
    const key = { id: 'only', secret: this.#payloadKey }
    return { payloadKeys: { current: async () => key, byId: async () => key.secret } }
  }

  get #transport(): 'quic' | 'h2' {
    return this.setup.path === 'QUIC' ? 'quic' : 'h2'
  }

  get #votersOption(): Partial<NodeOptions> {
    return this.voters.length > 0 ? { voters: this.voters } : {}
  }

  async start(): Promise<void> {
    const names = this.#firstNames()
    const later = names.map(newNameOf)
    const guests = Array.from({ length: guestsMax }, (_, index) => `guest-${index + 1}`)
    // All now: TLS checks dates by the real clock, so one issued after hours of idling is not valid yet.
    await issueCredentials(this.directory, [...names, ...later, ...guests])
    if (this.database !== null) {
      await this.#libraryAt(this.#size - 1).store.createPostgresTables(this.database)
      await workspaceLibrary.store.createPostgresTables(this.database)
    }
    await Promise.all(names.map((name, position) => this.startAt(position, name)))
    await this.settle()
    await this.closeBypass()
  }

  /**
   * A node that hears of the other cohort before it hears of the gateway connects directly, and no firewall
   * stops it here. Once all nodes know each other, this breaks such a connection, so that its session is relayed.
   * Likewise, a node connects directly before it has heard of a hub, and closes that connection once it is quiet.
   */
  async closeBypass(): Promise<void> {
    const { node, network } = this.sender
    const isDirect = (): boolean =>
      node.metrics().connections.connections.some(({ peer }) => peer === this.receiver.node.id)
    if (this.setup.path === 'through a hub')
      for (let seconds = 0; isDirect() && seconds < 60; seconds++) await fastForward(1_000, 50)
    if (this.setup.path !== 'relayed' || !isDirect()) return
    network.disconnect()
    network.reconnect()
    await until('the direct connection has ended', () => !isDirect())
    await this.settle()
  }

  /** The hub through which the sender reaches the receiver, if any. */
  get hub(): string | undefined {
    const routes = this.sender.node.metrics().hubs?.routes
    return routes?.find(({ peer }) => peer === this.receiver.node.id)?.via
  }

  /** Waits for a pair that has connected directly, after megabytes or while it had no hub, to return to a hub. */
  async returnToHub(): Promise<void> {
    if (this.setup.path !== 'through a hub') return
    for (let seconds = 0; ; seconds++) {
      if (seconds % 10 === 0)
        await this.sender.node.request(shop.echo, null, { to: this.receiver.node.id })
      if (this.hub !== undefined) return
      if (seconds === 60) throw new Error('the sender has not returned to a hub')
      await fastForward(1_000, 50)
    }
  }

  /** Starts a node in a position, in place of the process that was there. */
  async startAt(
    position: number,
    name: string,
    library = this.#libraryAt(position),
  ): Promise<void> {
    // The second node is the only gateway of its cohort, so it relays between the first and the rest.
    const cohorts = { cohort: position === 0 ? 'east' : 'west', gateway: position <= 1 }
    // A node that joined through the other cohort would keep that direct connection.
    const discovery = () => this.#seeds((other) => position === 1 || other.startsWith('node-2'))
    const relayed = { ...cohorts, discovery }
    // The nodes between the sender and the receiver are the hubs.
    const hubs = { hubs: true, relay: position > 0 && position < this.#size - 1, layers: hubLayers }
    const hasHubs = this.setup.path === 'through a hub'
    const more = this.setup.path === 'relayed' ? relayed : hasHubs ? hubs : {}
    const process = await this.#start(name, library, more)
    this.limits.open(library, process.node)
    this.processes[position] = process
  }

  /** Starts a further node that is not a voter and runs no application. Rules that name nodes deny its calls. */
  async startGuest(): Promise<Process> {
    const name = `guest-${++this.#guests}`
    const hubs = this.setup.path === 'through a hub' && {
      hubs: true,
      relay: false,
      layers: hubLayers,
    }
    return await this.#start(name, workspaceLibrary, { applications: [], ...hubs })
  }

  /** Starts a guest in a process of its own, which can be paused. Its clock is the real one. */
  async startGuestProcess(): Promise<GuestProcess> {
    const endpoint = { nodeId: `guest-${++this.#guests}`, host, port: await freePort() }
    writeFileSync(join(this.directory, 'seeds'), this.#seeds(() => true).join('\n'))
    const options = {
      transport: this.#transport,
      secret: this.#secret,
      ...this.#votersOption,
      layers,
    }
    return await GuestProcess.start({ endpoint, directory: this.directory, options })
  }

  /** Drains and closes a node, as SIGTERM does. */
  async stop(process: Process): Promise<void> {
    process.isUp = false
    await process.node.drain()
    await process.node.close()
  }

  /** Stands in for SIGKILL: no further packet leaves the node, and none of its handlers finishes. */
  async kill(process: Process): Promise<void> {
    process.isUp = false
    process.isDead = true
    process.network.disconnect()
    await process.node.close()
  }

  /** Kills every node, and starts all of them again under their names. */
  async crashAndRestart(disks: 'kept' | 'empty'): Promise<void> {
    await Promise.all(this.processes.map((process) => this.kill(process)))
    const names = this.processes.map(({ node }) => node.id)
    if (disks === 'empty') rmSync(join(this.directory, 'data'), { recursive: true, force: true })
    await Promise.all(names.map((name, position) => this.startAt(position, name)))
  }

  /** Waits until all nodes see each other, all voters can vote, and locks are granted. */
  async settle(): Promise<void> {
    await this.converge()
    await until('all voters have their votes', () =>
      this.processes.every(({ node }) => node.metrics().quorum?.vote?.isReady !== false),
    )
    const lease = await lockEventually(this.sender.node, 'settled')
    await lease.release()
  }

  /** Waits until every node sees the latest process of every other one, with its applications. */
  async converge(): Promise<void> {
    const nodes = this.processes.map(({ node }) => node)
    const sees = (node: Node, other: Node): boolean =>
      node.application('shop').nodes().includes(other.id) &&
      node.application('rate-limits').nodes().includes(other.id) &&
      node.members().some(({ bootId, state }) => bootId === other.bootId && state === 'alive')
    await until('all nodes see each other', () =>
      nodes.every((node) => nodes.every((other) => sees(node, other))),
    )
  }

  dataDirectoryOf(name: string): string {
    return join(this.directory, 'data', name)
  }

  async close(): Promise<void> {
    await Promise.all(this.#started.map((process) => this.kill(process)))
    await this.database?.end()
    rmSync(this.directory, { recursive: true, force: true })
  }

  #seeds(isSeed: (name: string) => boolean): string[] {
    return [...this.#ports].flatMap(([name, port]) => (isSeed(name) ? [`${host}:${port}`] : []))
  }

  #firstNames(): string[] {
    return Array.from({ length: this.#size }, (_, position) => `node-${position + 1}`)
  }

  /** In a mixed cluster, the sender and the second node run the workspace, and so does a receiver behind a hub. */
  #libraryAt(position: number): Library {
    const { history, path } = this.setup
    if (path === 'through a hub' && position === this.#size - 1) return workspaceLibrary
    return history === 'mixed releases' && position >= 2 ? releasedLibrary() : workspaceLibrary
  }

  async #start(name: string, library: Library, more: Partial<NodeOptions>): Promise<Process> {
    const port = this.#ports.get(name) ?? (await freePort())
    this.#ports.set(name, port)
    const network = new NetworkSwitch()
    let process: Process | undefined
    // Only one node runs this subscriber. In a mixed cluster, that node starts and ends on the last release.
    const hasSearch = name.startsWith(`node-${Math.min(3, this.#size)}`)
    const isDead = () => !!process?.isDead
    const applications = this.journal.implement(library.nodosum, name, isDead, hasSearch)
    const hasTreasury = this.setup.access === 'rules' && !hasSecret(this.setup)
    const options = {
      ...this.#optionsOf(name, port, hasTreasury ? [...commonRules, treasuryRule] : commonRules),
      ...this.#storeOption(library, network),
      subscribers: eventsOf(library.nodosum).subscribers,
      applications: [
        ...applications,
        ...this.lists.implement(library),
        ...this.tasks.implement(library, name),
        ...(hasTreasury ? [implementTreasury(library, name)] : []),
      ],
      ...(hasMiddleware(this.setup) && requestIdMiddleware),
      ...more,
    }
    const node = await network.connect(() => library.nodosum.createNode(options))
    const started: Process = {
      node,
      library,
      network,
      undelivered: [],
      awayCount: 0,
      isUp: true,
      isDead: false,
    }
    process = started
    node.on('undelivered', (message) => started.undelivered.push(message))
    node.on('away', () => started.awayCount++)
    this.#started.push(started)
    return started
  }

  #storeOption({ store }: Library, network: NetworkSwitch): Partial<NodeOptions> {
    if (this.database === null) return {}
    const { open } = store.postgresStore(this.database)
    return { store: { ...store.postgresStore(lockClient(this.database, network)), open } }
  }

  #optionsOf(nodeId: string, port: number, rules: typeof commonRules): NodeOptions {
    const { size, store, access } = this.setup
    const rulesOption = hasSecret(this.setup)
      ? { rules: namelessRules }
      : { join: ['node-*', 'guest-*'], rules }
    return {
      ...memberOptions({ nodeId, host, port }, this.directory, this.#secret),
      discovery: () => this.#seeds(() => true),
      join: this.#size === 1 ? { alone: true } : { expect: this.#size },
      transport: this.#transport,
      ...this.#votersOption,
      layers,
      ...(size === 'above connectAheadMax' && { connectAheadMax }),
      ...(store !== 'no store' && { dataDirectory: this.dataDirectoryOf(nodeId) }),
      ...(access === 'rules' && { access: rulesOption }),
      ...this.payloadKeysOption,
    }
  }
}

const commonRules = [
  ...['shop', 'news', 'alerts', 'stored-lists', 'memory-lists', 'rate-limits'].map(
    (application) => ({
      application,
      from: ['node-*'],
    }),
  ),
  { application: 'tasks', from: ['node-*', 'database-client'] },
  { application: 'errands', from: ['node-*', 'database-client'] },
  { application: 'billing', from: ['node-*'] },
  { application: 'search', from: ['node-*'] },
  { application: 'vault', from: ['auditor-*'] },
  { application: 'secrets', from: ['auditor-*'] },
]

/** With a secret, rules cannot name nodes. These deny the same applications, by allowing only a method that none has. */
const namelessRules = commonRules.map(({ application, from }) => ({
  application,
  from: ['*'],
  ...(!from.includes('node-*') && { methods: ['absent'] }),
}))

/** The name of the node that replaces this one. */
export function newNameOf(name: string): string {
  return `${name}-new`
}

/** Takes a lock, and tries again while locks are unavailable or the timeout of an attempt expires. */
export async function lockEventually(node: Node, name: string, attemptMs = 5_000) {
  let lease: Awaited<ReturnType<Node['lock']>> | undefined
  await until(`${node.id} has the lock ${name}`, async () => {
    try {
      lease = await node.lock(name, { signal: timeoutSignal(attemptMs) })
    } catch (error) {
      const isRefused = isNodosumError(error, 'ERR_NODOSUM_NO_QUORUM')
      if (!isRefused && !isNodosumError(error, 'ERR_NODOSUM_CANCELLED')) throw error
    }
    return lease !== undefined
  })
  return lease as NonNullable<typeof lease>
}
