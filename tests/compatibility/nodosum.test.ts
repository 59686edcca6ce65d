// @module-tag ci
/**
 * Compatibility tests for the public API of nodosum. Documented behaviour must keep working: only add lines
 * here, never change or remove one.
 */
import {
  type Absence,
  type Admit,
  type Application,
  type ApplicationMetrics,
  anyNode,
  type BroadcastOptions,
  type CloseReason,
  type ConfigurationMetrics,
  type Contract,
  ContractError,
  closeOnSignals,
  contract,
  createNode,
  type DiscoverySources,
  type DrainReport,
  type Environment,
  type ErrorCode,
  type FindSeeds,
  type GossipKeyInfo,
  type GossipKeyStep,
  type GossipKeys,
  generateGossipKey,
  type HandlersOf,
  type Health,
  type HealthCheck,
  type IdentityOptions,
  type Implementation,
  isNodosumError,
  type Lane,
  type LaneClass,
  type LaneOptions,
  type Logger,
  type LogLevel,
  type Member,
  type MemberChange,
  type MessageContext,
  type MessageDefinition,
  type MessageMethod,
  type Metrics,
  message,
  type Node,
  type NodeOptions,
  NodosumError,
  nearest,
  type Outcome,
  ownerOf,
  type Payload,
  type RequestDefinition,
  type RequestMethod,
  type RequestOptions,
  request,
  type Schema,
  type SendOptions,
  type StartingHealth,
  type StartingNode,
  type StreamingMethod,
  type Streams,
  streaming,
  type Target,
  type TargetOptions,
  type TargetRule,
  type TypedBroadcastOptions,
  type TypedCalls,
  type TypedRequestOptions,
  type TypedSendOptions,
  type TypedStreamOptions,
  type Undelivered,
} from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { scratch } from '../support/start-nodes.ts'

const write = (_: Record<string, unknown>, _message: string): void => undefined
const logger: Logger = { debug: write, info: write, warn: write, error: write, child: () => logger }

const Order = z.object({ id: z.string(), sku: z.string() })

/** A contract with inferred types, as a user's module would export it. */
const shop = contract('shop', {
  reserve: request({
    input: z.object({ sku: z.string(), quantity: z.number().default(1) }),
    output: z.object({ left: z.number() }),
    errors: { OUT_OF_STOCK: z.object({ left: z.number() }) },
    idempotent: true,
  }),
  placed: message({ payload: Order }),
  watch: streaming({
    input: z.object({ sku: z.string() }),
    item: Order,
    errors: { CLOSED: z.string() },
  }),
})

const placed: string[] = []
const implementation: Implementation = shop.implement({
  reserve: async ({ sku, quantity }, { from, node }: MessageContext) => {
    if (sku === 'ink') throw shop.reserve.error('OUT_OF_STOCK', { left: 0 }, 'no ink')
    if (sku === 'relayed') return await node.request(shop.reserve, { sku: 'tea' }, { to: from })
    return { left: 7 - quantity }
  },
  placed: (order, { messageId }) => void placed.push(`${order.id} ${messageId.length > 0}`),
  async *watch({ sku }, { signal }) {
    for (let id = 1; !signal.aborted; id++) yield { id: `${id}`, sku }
  },
})

/** Starts a single node that is closed after the test. */
async function start(options: Partial<NodeOptions> = {}): Promise<Node> {
  const node = await createNode({
    cluster: 'shop',
    profile: 'development',
    nodeId: 'shop-1',
    developmentDirectory: scratch(),
    dataDirectory: scratch(),
    tags: { zone: 'a' },
    logger,
    ...options,
  })
  onTestFinished(() => node.close())
  return node
}

it('every option of createNode', async () => {
  const admit: Admit = (member: Member) => (member.tags.zone === 'a' ? null : 'another zone')
  const identity: IdentityOptions = {
    certificateFile: 'node.crt',
    keyFile: 'node.key',
    caFile: 'ca.crt',
    match: 'node',
  }
  const gossipKeys = [generateGossipKey()]
  const layers: NodeOptions['layers'] = {
    membership: { probePeriodMs: 1_000 },
    streams: { messageBytesMax: 1_048_576 },
    messaging: { requestTimeoutMs: 2_000 },
    pool: { idleTimeoutMs: 60_000 },
    h2: { streamsMax: 100 },
    quic: { packetBytes: 1_200 },
  }
  const findSeeds: FindSeeds = async (signal) =>
    signal.aborted ? [] : ['10.0.0.1:6969', { host: '10.0.0.2', port: 6_969 }]
  const sources: readonly (DiscoverySources | FindSeeds)[] = [
    findSeeds,
    () => ['10.0.0.1:6969'],
    { seeds: ['10.0.0.1:6969'], dns: 'shop.internal', file: '/etc/shop/seeds' },
    { dns: { name: '_g._udp.shop', records: 'service', port: 7_000, servers: ['10.0.0.1'] } },
    {
      kubernetes: {
        service: 'shop',
        namespace: 'prod',
        portName: 'gossip',
        port: 6_969,
        clusterDomain: 'cluster.local',
        servers: ['10.0.0.1'],
      },
    },
    { kubernetes: { service: 'shop', namespaceFile: '/namespace' } },
    {
      consul: {
        service: 'shop',
        url: 'https://127.0.0.1:8501',
        tag: 'v2',
        datacenter: 'north',
        token: 'secret',
        caFile: '/ca.crt',
        certificateFile: '/node.crt',
        keyFile: '/node.key',
        port: 6_969,
      },
    },
    { consul: { service: 'shop', tokenFile: '/token' } },
  ]
  const one: NodeOptions = {
    cluster: 'shop',
    nodeId: 'shop-1',
    profile: 'large',
    listen: { host: '127.0.0.1', port: 7_000 },
    advertise: { host: '10.0.0.1' },
    join: { expect: 3, timeoutMs: 1_000 },
    identity,
    gossipKeys,
    transport: 'auto',
    connectAheadMax: 10,
    applications: [implementation],
    tags: { zone: 'a' },
    configVersion: 'release 7',
    admit,
    dataDirectory: '/var/lib/shop',
    logLevel: 'warn',
    signal: AbortSignal.timeout(60_000),
    layers,
  }
  const pem: IdentityOptions = { certificate: 'PEM', key: 'PEM', ca: 'PEM', match: 'cluster' }
  const others: readonly Partial<NodeOptions>[] = [
    ...sources.map((discovery) => ({ discovery })),
    { join: { alone: true }, logLevel: undefined, logger, identity: pem },
    { profile: 'medium', transport: 'quic', discovery: { seeds: [] } },
    { profile: 'small', transport: 'h2', discovery: { seeds: [] } },
    {
      profile: 'development',
      developmentDirectory: '/tmp/shop',
      advertise: undefined,
      identity: undefined,
      gossipKeys: undefined,
    },
  ]
  for (const changes of others) {
    // The invalid cluster name must be the only error in these options.
    const options = { ...one, ...changes, cluster: 'not a name' }
    const error = await createNode(options).catch((reason: unknown) => reason)
    if (!isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
    expect(error.details.problems).toEqual([expect.stringMatching(/^cluster: /)])
  }
})

it('environment variables override options', async () => {
  const env: Environment = {
    NODOSUM_LISTEN__HOST: '127.0.0.1',
    NODOSUM_LISTEN__PORT: '0',
    NODOSUM_DATA_DIRECTORY: scratch(),
    NODOSUM_DISCOVERY__SEEDS: '127.0.0.1:1,127.0.0.1:2 127.0.0.1:3',
    NODOSUM_JOIN__ALONE: 'true',
    NODOSUM_TAGS__zone: 'eu',
    NODOSUM_NODE_ID: 'shop-7',
    NODOSUM_LAYERS__MESSAGING__REQUEST_TIMEOUT_MS: '2000',
    NODOSUM_CONFIG_VERSION: '',
    NODOSUM_SERVICE_HOST: '10.0.0.1',
  }
  const developmentDirectory = scratch()
  const given: NodeOptions = {
    cluster: 'shop',
    profile: 'development',
    developmentDirectory,
    logger,
  }
  const node = await createNode(given, { env })
  onTestFinished(() => node.close())
  expect([node.id, node.members()[0]?.tags]).toEqual(['shop-7', { zone: 'eu' }])
  const unread = await createNode(given, { env: { NODOSUM_GOSSIP_KEYS_FILE: '/nowhere' } }).catch(
    (error: unknown) => error,
  )
  expect(isNodosumError(unread, 'ERR_NODOSUM_CONFIG_INVALID')).toBe(true)
})

it('contracts: requests, declared errors, messages, broadcasts and streams', async () => {
  const node = await start({ applications: [implementation] })
  const calls: TypedCalls = node
  const options: TypedRequestOptions = {
    to: ownerOf('tea'),
    timeoutMs: 20_000,
    attemptsMax: 3,
    headers: { trace: 'x' },
    signal: AbortSignal.timeout(60_000),
  }
  expect(await calls.request(shop.reserve, { sku: 'tea' }, options)).toEqual({ left: 6 })
  expect(await node.request(shop.reserve, { sku: 'relayed', quantity: 2 })).toEqual({ left: 6 })
  const error = await node.request(shop.reserve, { sku: 'ink' }).catch((reason: unknown) => reason)
  if (!shop.reserve.isError(error, 'OUT_OF_STOCK')) throw error
  const left: number = error.data.left
  expect([left, error instanceof ContractError, error.code, error.node]).toEqual([
    0,
    true,
    'OUT_OF_STOCK',
    'shop-1',
  ])
  const sending: TypedSendOptions = { to: node.id, lane: 'audit', confirm: 'handled' }
  await node.send(shop.placed, { id: '1', sku: 'tea' }, sending)
  const everywhere: TypedBroadcastOptions = { includeSelf: true, confirm: 'handled', lane: 'audit' }
  const outcomes = await node.broadcast(shop.placed, { id: '2', sku: 'tea' }, everywhere)
  expect([placed, outcomes.get('shop-1')?.status]).toEqual([['1 true', '2 true'], 'delivered'])
  const following: TypedStreamOptions = { to: anyNode(), timeoutMs: 20_000 }
  const ids: string[] = []
  for await (const { id } of node.stream(shop.watch, { sku: 'tea' }, following)) {
    if (ids.push(id) === 3) break
  }
  expect(ids).toEqual(['1', '2', '3'])
  const wrong = node.request(shop.reserve, { sku: 7 as never })
  const refusal = await wrong.catch((reason: unknown) => reason)
  if (!isNodosumError(refusal, 'ERR_NODOSUM_PAYLOAD_INVALID')) throw refusal
  expect(refusal.details.issues).toHaveLength(1)
})

it('contract types can be written explicitly', () => {
  type Text = Schema<string>
  const text: Text = z.string()
  const greet: RequestDefinition<Text, Text, Record<never, Schema>> = request({
    input: text,
    output: text,
  })
  const said: MessageDefinition<Text> = message({ payload: text })
  const chat: Contract<{ greet: typeof greet; said: typeof said }> = contract('chat', {
    greet,
    said,
  })
  const handlers: HandlersOf<{ greet: typeof greet; said: typeof said }> = {
    greet: (name) => `hello ${name}`,
    said: () => undefined,
  }
  const asks: RequestMethod<Text, Text, Record<never, Schema>> = chat.greet
  const says: MessageMethod<Text> = chat.said
  const watches: StreamingMethod['kind'] = shop.watch.kind
  expect([chat.implement(handlers).application, chat.id]).toEqual(['chat', 'chat'])
  expect([asks.name, says.name, watches]).toEqual(['greet', 'said', 'streaming'])
})

it('applications without a contract', async () => {
  const node = await start()
  const heard: unknown[] = []
  const orders: Application = node
    .application('orders')
    .onMessage((payload: Payload, context: MessageContext) => {
      heard.push([payload, context.lane, context.from, context.key])
    })
    .onRequest(async (payload) => payload)
    .configure({ attemptsMax: 3, requestQueueMax: 200, handlerConcurrencyMax: 9, ratePerSecond: 0 })
  const sending: SendOptions = {
    confirm: 'handled',
    timeoutMs: 20_000,
    headers: { trace: 'x' },
    signal: AbortSignal.timeout(60_000),
  }
  const id: string = await orders.send('shop-1', { sku: 'tea' }, sending)
  const ids: readonly string[] = await orders.send(['shop-1'], new Uint8Array([1]), sending)
  expect([id.length > 0, ids.length]).toEqual([true, 1])
  const asking: RequestOptions = {
    timeoutMs: 20_000,
    idempotent: true,
    attemptsMax: 2,
    headers: {},
  }
  const narrowed: TargetOptions = {
    tags: { zone: 'a' },
    canary: { tags: { zone: 'a' }, share: 0.5, key: 'tea' },
  }
  const rules: readonly TargetRule[] = [
    anyNode(narrowed),
    nearest(narrowed),
    ownerOf('tea', narrowed),
  ]
  const targets: readonly Target[] = ['shop-1', ['shop-1'], ...rules]
  for (const to of targets) expect(await orders.request(to, 'tea', asking)).toBe('tea')
  const bulk: LaneOptions = { class: 'bulk' }
  const copies: Lane = orders.lane('copies', bulk)
  const itsClass: LaneClass = copies.class
  await copies.send(ownerOf('tea'), 'copy', { confirm: 'received' })
  const everywhere: BroadcastOptions = { includeSelf: true, timeoutMs: 20_000, confirm: 'handled' }
  const outcomes: ReadonlyMap<string, Outcome> = await copies.broadcast('all', everywhere)
  expect([itsClass, copies.name, outcomes.size, orders.nodes()]).toEqual([
    'bulk',
    'copies',
    1,
    ['shop-1'],
  ])
  expect([orders.trySend('shop-1', 'quick'), orders.trySend('nobody', 1)]).toEqual([
    'accepted',
    'ERR_NODOSUM_PEER_UNKNOWN',
  ])
  await expect.poll(() => heard.length).toBe(5)
  expect(heard[2]).toEqual(['copy', 'copies', 'shop-1', 'tea'])
})

it('a node can be inspected, reconfigured, drained and closed', async () => {
  const node = await start({ logger: undefined, logLevel: 'silent' })
  const changes: MemberChange[] = []
  const lost: Undelivered[] = []
  const stops = [
    node.on('member', (change) => changes.push(change)),
    node.on('undelivered', (undelivered) => lost.push(undelivered)),
  ]
  const feed = node.changes({ signal: AbortSignal.timeout(50) })
  for await (const { kind, member } of feed) changes.push({ kind, member })
  const [self] = node.members()
  expect(self).toMatchObject({
    nodeId: 'shop-1',
    bootId: node.bootId,
    state: 'alive',
    tags: { zone: 'a' },
    applications: [],
    addresses: [{ host: '127.0.0.1', udpPort: node.address.port, tcpPort: expect.any(Number) }],
  })
  expect([node.cluster, node.address.host]).toEqual(['shop', '127.0.0.1'])
  const health: Health = node.health()
  const check: HealthCheck | undefined = health.checks.find(({ name }) => name === 'configuration')
  expect([health.status, check?.detail]).toEqual(['ok', expect.any(String)])
  node.application('orders').onRequest((payload) => payload)
  expect(await node.application('orders').request('shop-1', 1)).toBe(1)
  const metrics: Metrics = node.metrics()
  const orders: ApplicationMetrics | undefined = metrics.applications.orders
  const configuration: ConfigurationMetrics = metrics.configuration
  expect([orders?.delivered, orders?.inFlight, configuration.differing]).toEqual([1, 0, []])
  const streams: Streams = node.streams()
  expect(streams.sessions[0]?.lanes.length).toBeGreaterThan(0)

  const level: LogLevel = 'error'
  const paths = await node.reconfigure({
    tags: { version: '2' },
    configVersion: 'release 8',
    logLevel: level,
    layers: { messaging: { requestTimeoutMs: 3_000 } },
  })
  expect(paths).toContain('layers.messaging.requestTimeoutMs')
  await node.reloadCertificates()

  const keys: GossipKeys = node.gossipKeys
  const [old]: readonly GossipKeyInfo[] = keys.list()
  const step: GossipKeyStep = await keys.install(generateGossipKey())
  await keys.use(step.keyId)
  await keys.remove(old?.id ?? '')
  expect(keys.list()).toEqual([{ id: step.keyId, inUse: true }])

  for (const stop of stops) stop()
  const release = closeOnSignals(node, { deadlineMs: 1_000 })
  const report: DrainReport = await node.drain({ deadlineMs: 1_000 })
  expect([report.complete, report.inFlightAtEnd]).toEqual([true, 0])
  await node.close()
  release()
  const reason: CloseReason = await node.closed
  expect([reason, lost]).toEqual([{ kind: 'closed', error: null }, []])
  await node[Symbol.asyncDispose]()
})

it('errors can be distinguished by code', () => {
  const code: ErrorCode = 'ERR_NODOSUM_NO_TARGET'
  const error: unknown = new NodosumError(code, 'nobody')
  expect([isNodosumError(error), isNodosumError(error, code)]).toEqual([true, true])
})

it('members that join and leave', async () => {
  const starting: StartingNode = createNode({
    cluster: 'shop',
    profile: 'development',
    developmentDirectory: scratch(),
    logger,
  })
  const health: Health | StartingHealth = starting.health()
  expect(health.status).toBe('starting')
  const node = await starting
  onTestFinished(() => node.close())
  expect(starting.health().status).toBe('ok')
  node.on('away', ({ durationMs }: Absence) => durationMs.toFixed())()
  const heldBackUntil: Date | undefined = node.members()[0]?.heldBackUntil
  expect(heldBackUntil).toBe(undefined)
  expect(() => node.removeMember('nobody')).toThrow('unknown member "nobody"')
})
