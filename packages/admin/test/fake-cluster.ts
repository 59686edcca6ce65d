import { type LogFields, NodosumError, silentLogger, type Tracing } from '@nodosum/kernel'
import type { CanaryCounts } from '@nodosum/kernel/internal'
import { type SimulatedScheduler, simulatedScheduler } from '@nodosum/testkit'
import type { DeadLetter, LetterQuery } from '../src/core/dead-letter.ts'
import { type ApplicationReport, isPresent, type MemberState } from '../src/core/node-report.ts'
import { AdminService } from '../src/driver/admin-service.ts'
import type {
  AdminMember,
  AdminNode,
  AdminSource,
  ApplicationCall,
  CallAnswer,
  ClusterJobs,
  Credentials,
  DeadLetterBox,
  DiagnosisFinding,
  GossipKeys,
  JobInspector,
  KeyStep,
  KnownKey,
  NodeEvent,
  NodeStats,
  ProbeAnswer,
  ProcessStats,
} from '../src/ports.ts'

export const boundsMs: readonly number[] = [1, 10, 100]

const idle: ApplicationReport = {
  accepted: 0,
  delivered: 0,
  rejected: 0,
  expired: 0,
  unknown: 0,
  inFlight: 0,
  received: 0,
  handlerErrors: 0,
  running: 0,
  waiting: 0,
  budgetUsed: 0,
  messages: 0,
  answered: 0,
  failed: 0,
  resent: 0,
  latency: [0, 0, 0, 0],
}

/** A fake node behind the admin ports. Tests change its stats and emit events. */
export class FakeNode implements AdminSource, AdminNode {
  readonly nodeId: string
  readonly cluster = 'shop'
  readonly service: AdminService
  bootId: string
  node: AdminNode | null = null
  waitsFor = 'connecting to a member'
  orders: ApplicationReport = idle
  process: ProcessStats = {
    busy: 0.1,
    blockedMs: 0,
    heapBytes: 100e6,
    heapBytesMax: 1_000e6,
    rssBytes: 200e6,
  }
  statsOverrides: Partial<NodeStats> = {}
  memberOverrides: Partial<AdminMember> = {}
  isAnswering = true
  hasAdmin = true
  isAllowedToAsk = true
  /** The peers it has sent requests to, in order. */
  asked: string[] = []
  drained = 0
  drainError: Error | null = null
  acted: string[] = []
  calls: ApplicationCall[] = []
  tap: Tracing | null = null
  callAnswer: CallAnswer = { reply: null }
  diagnoses = 0
  readonly gossipKeys: FakeKeys = new FakeKeys()
  deadLetters: FakeLetters | null = null
  /** A test of the job routes adds the methods that it calls. */
  readonly jobs = {
    get: async () => null,
    paused: async () => [],
    listSchedules: async () => ({ schedules: [], next: null }),
  } as Partial<ClusterJobs> as ClusterJobs
  /** No store has an id, like one without `queues`. */
  readonly jobInspector = {
    stores: async () =>
      this.members()
        .filter(isPresent)
        .map(({ nodeId }) => ({ sharedId: null, nodes: [nodeId], problem: null })),
    unreachable: () => [],
    isRestricted: () => false,
    status: async () => null,
  } as Partial<JobInspector> as JobInspector
  readonly #cluster: FakeCluster
  #onEvent: (event: NodeEvent) => void = () => undefined
  #handler: (request: unknown, peer: { from: string }) => unknown = () => null

  constructor(nodeId: string, cluster: FakeCluster, boot = 1) {
    this.nodeId = nodeId
    this.bootId = `${nodeId}-${boot}`
    this.#cluster = cluster
    const { scheduler } = cluster
    const run = (): void => void this.acted.push('kill')
    this.service = new AdminService({
      source: this,
      scheduler,
      logger: silentLogger,
      readProcess: () => this.process,
    })
    this.service.offer({ kill: { title: 'Kill', text: 'It ends at once.', run } })
  }

  join(): void {
    this.node = this
    this.service.joined(this)
  }

  emit(event: string, peer: string | null, text: string = event): void {
    this.#onEvent({ event, level: 'info', peer, text })
  }

  warn(event: string, peer: string, fields: LogFields = {}): void {
    this.#onEvent({ event, level: 'warn', peer, text: event, fields })
  }

  /** Counts requests as completed within 10 ms. */
  answers(count: number): void {
    const { answered, accepted, delivered, latency } = this.orders
    const [first = 0, second = 0, ...rest] = latency
    this.orders = {
      ...this.orders,
      answered: answered + count,
      accepted: accepted + count,
      delivered: delivered + count,
      latency: [first, second + count, ...rest],
    }
  }

  async changeVoters(): Promise<void> {
    throw new Error('not used by any test')
  }

  members(): readonly AdminMember[] {
    return this.#cluster.membersFor(this.nodeId)
  }

  figures(): NodeStats {
    return {
      status: 'ok',
      checks: [{ name: 'node', status: 'ok', detail: 'the node is running' }],
      drain: null,
      version: '1',
      configurationHash: 'abc',
      certificateEndsAtMs: this.#cluster.scheduler.wallMs() + 90 * 86_400_000,
      heldBytes: 0,
      heldBytesMax: 64e6,
      bufferedBytes: 0,
      bufferedBytesMax: 32e6,
      latencyBoundsMs: boundsMs,
      applications: { orders: this.orders },
      links: {},
      slowest: [],
      topics: {},
      ...this.statsOverrides,
    }
  }

  applicationStats(): NodeStats['applications'] {
    return this.figures().applications
  }

  localJobs(): number {
    return 0
  }

  canaryCounts(): CanaryCounts {
    return { methods: [], isTruncated: false }
  }

  mayAsk(): boolean {
    return this.isAllowedToAsk
  }

  authorizeJobs(): void {}

  details(part: string): unknown {
    return { part, of: this.nodeId }
  }

  async drain(): Promise<void> {
    this.drained += 1
    if (this.drainError !== null) throw this.drainError
  }

  async ask(peer: string, request: unknown): Promise<unknown> {
    const other = this.#cluster.node(peer)
    this.asked.push(peer)
    if (!other.isAnswering) throw new Error('no answer')
    if (!other.hasAdmin) throw new NodosumError('ERR_NODOSUM_NO_HANDLER', 'no admin part')
    // Clone both ways, as serialization would.
    return structuredClone(await other.#handler(structuredClone(request), { from: this.nodeId }))
  }

  async backUpMessages(): Promise<string | null> {
    return null
  }

  async openDeadLetters(): Promise<FakeLetters | null> {
    return this.deadLetters
  }

  follow(tap: Tracing | null): void {
    this.tap = tap
  }

  async call(call: ApplicationCall): Promise<CallAnswer> {
    this.calls.push(call)
    return this.callAnswer
  }

  showsPayloads(): boolean {
    return true
  }

  answer(handler: (request: unknown, peer: { from: string }) => unknown): void {
    this.#handler = handler
  }

  onEvent(listener: (event: NodeEvent) => void): void {
    this.#onEvent = listener
  }

  liveness(): ProbeAnswer {
    return { status: 'ok', checks: [{ name: 'event loop', status: 'ok' }] }
  }

  readiness(): ProbeAnswer {
    return { status: this.node === null ? 'starting' : 'ok', checks: [{ name: 'joined' }] }
  }

  credentials(): Credentials {
    return { certificatePem: '', keyPem: '', caPem: '' }
  }

  async metricsText(): Promise<string> {
    return 'nodosum_cluster_size 1\n'
  }

  async diagnose(): Promise<readonly DiagnosisFinding[]> {
    this.diagnoses += 1
    const text = `${this.nodeId} reaches all`
    return [{ check: null, status: 'ok', text, cause: null, remedy: null }]
  }
}

/** Dead letters that differ only in their id, at positions 1, 2, … */
export class FakeLetters implements DeadLetterBox {
  ids: readonly string[]
  readonly isShared: boolean
  /** The arguments of each replay and purge call. */
  readonly operations: unknown[] = []

  constructor(ids: readonly string[], isShared = false) {
    this.ids = ids
    this.isShared = isShared
  }

  async list({
    messageId,
    after,
    limit,
  }: LetterQuery & { readonly after: number; readonly limit: number }): Promise<
    readonly DeadLetter[]
  > {
    const failure = { atMs: 1, code: 'ERR_NODOSUM_REMOTE_ERROR', message: 'no such product' }
    const letters = this.ids.map((id, index) => ({
      ...{ messageId: id, application: 'shop', method: 'placed', to: 'b', correlationId: null },
      ...{ reason: failure.code, attempts: 2, failures: [failure, failure], headers: {} },
      ...{ acceptedMs: 1, diedMs: 2, payloadBytes: 3, position: index + 1 },
    }))
    const fitting = letters.filter((letter) => letter.messageId === (messageId ?? letter.messageId))
    return fitting.filter(({ position }) => position > after).slice(0, limit)
  }

  async read(messageId: string): Promise<{ readonly payload: unknown } | null> {
    const [letter] = await this.list({ messageId, after: 0, limit: 1 })
    return letter === undefined ? null : { ...letter, payload: new Uint8Array([1]) }
  }

  async replay(options: LetterQuery): Promise<number> {
    this.operations.push(options)
    return this.ids.length
  }

  async purge(query: LetterQuery): Promise<number> {
    this.operations.push(query)
    const { length } = this.ids
    this.ids = []
    return length
  }
}

/** The keys of one node, without acknowledgements from peers. */
class FakeKeys implements GossipKeys {
  ids: string[] = ['aaaaaaaa']

  list(): readonly KnownKey[] {
    return this.ids.map((id, at) => ({ id, inUse: at === 0 }))
  }

  async install(key: string): Promise<KeyStep> {
    this.ids.push(key)
    return this.#step(key)
  }

  async use(id: string): Promise<KeyStep> {
    this.ids = [id, ...this.ids.filter((other) => other !== id)]
    return this.#step(id)
  }

  async remove(id: string): Promise<KeyStep> {
    this.ids = this.ids.filter((other) => other !== id)
    return this.#step(id)
  }

  #step(keyId: string): KeyStep {
    return { keyId, acknowledged: ['a'], missing: [] }
  }
}

/** Nodes that call each other in memory, in simulated time. */
export class FakeCluster {
  readonly scheduler: SimulatedScheduler = simulatedScheduler({ turns: 'real' })
  readonly states: Map<string, MemberState> = new Map()
  readonly #nodes: FakeNode[]

  constructor(names: readonly string[]) {
    for (const name of names) this.states.set(name, 'alive')
    this.#nodes = names.map((name) => new FakeNode(name, this))
    for (const node of this.#nodes) node.join()
  }

  node(name: string): FakeNode {
    const found = this.#nodes.findLast(({ nodeId }) => nodeId === name)
    if (found === undefined) throw new Error(`no node ${name}`)
    return found
  }

  membersFor(self: string): readonly AdminMember[] {
    const names = [...this.states.keys()].toSorted(
      (a, b) => Number(b === self) - Number(a === self) || a.localeCompare(b),
    )
    return names.map((nodeId) => ({
      nodeId,
      bootId: this.node(nodeId).bootId,
      state: this.states.get(nodeId) ?? 'left',
      addresses: [{ host: `${nodeId}.internal`, udpPort: 6_969 }],
      tags: {},
      applications: ['orders'],
      ...this.node(nodeId).memberOverrides,
    }))
  }

  /** Advances time by whole seconds and lets the resulting requests complete. */
  async pass(seconds: number): Promise<void> {
    for (let each = 0; each < seconds; each += 1) {
      this.scheduler.runFor(1_000)
      for (let turn = 0; turn < 5; turn += 1) await new Promise((next) => setImmediate(next))
    }
  }

  /** Starts a process, under a new name or that of an ended one. */
  add(name: string): FakeNode {
    const node = new FakeNode(name, this, this.#nodes.length + 1)
    this.#announce('member.joined', name)
    this.#nodes.push(node)
    this.states.set(name, 'alive')
    node.join()
    return node
  }

  /** Closes a node gracefully. It is no longer listed, as on a node that joins later. */
  async leave(name: string): Promise<void> {
    await this.node(name).service.handOff()
    this.#end(name, 'member.left')
    this.states.delete(name)
  }

  /** Crashes a node and notifies the others. */
  kill(name: string): void {
    this.states.set(name, 'failed')
    this.#end(name, 'member.failed')
  }

  #end(name: string, event: string): void {
    this.node(name).isAnswering = false
    this.node(name).service.close()
    this.#announce(event, name)
  }

  #announce(event: string, name: string): void {
    for (const node of this.#nodes) if (node.isAnswering) node.emit(event, name)
  }

  close(): void {
    for (const { service } of this.#nodes) service.close()
  }
}
