/**
 * The ranges of layer options and the classes of error codes. Documented behaviour must keep working: only
 * add lines here, never change or remove one.
 */

import { type DiscoveryOptions, discoveryOptions } from '@nodosum/discovery'
import { type ErrorClass, type ErrorCode, errorCatalog } from '@nodosum/kernel'
import { type MembershipOptions, membershipOptions } from '@nodosum/membership'
import { type MessagingOptions, messagingOptions } from '@nodosum/messaging'
import { type SecurityOptions, securityOptions } from '@nodosum/security'
import { type StreamsOptions, streamsOptions } from '@nodosum/streams'
import { type PoolSettings, poolOptions } from '@nodosum/transport'
import { type H2Settings, h2Options } from '@nodosum/transport-h2'
import { type QuicSettings, quicOptions } from '@nodosum/transport-quic'
import { createNode, isNodosumError, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'

type Bounds<Options> = {
  readonly [Name in keyof Options]?: readonly [Options[Name], Options[Name]]
}

/** The minimum and maximum of each option. */
const options: {
  readonly membership: Bounds<MembershipOptions>
  readonly streams: Bounds<StreamsOptions>
  readonly messaging: Bounds<MessagingOptions>
  readonly pool: Bounds<PoolSettings>
  readonly quic: Bounds<QuicSettings>
  readonly h2: Bounds<H2Settings>
  readonly discovery: Bounds<DiscoveryOptions>
  readonly security: Bounds<SecurityOptions>
} = {
  membership: {
    probePeriodMs: [100, 60_000],
    probeTimeoutMs: [50, 30_000],
    indirectProbes: [0, 16],
    watchPeriodMs: [100, 120_000],
    watchers: [1, 16],
    suspicionMinMs: [200, 600_000],
    suspicionMaxMultiple: [1, 100],
    suspicionConfirmations: [0, 3],
    gossipPeriodMs: [20, 10_000],
    gossipFanout: [1, 16],
    newsMax: [16, 65_536],
    syncPeriodMs: [500, 600_000],
    syncQuietMs: [50, 60_000],
    syncBytesPerSecond: [4_096, 67_108_864],
    reconnectPeriodMs: [500, 600_000],
    viewQuietMs: [10, 60_000],
    viewDelayMaxMs: [10, 600_000],
    quarantineMs: [0, 86_400_000],
    quarantineMaxMs: [0, 86_400_000],
    quarantineForgetMs: [1_000, 86_400_000],
    joinRetryMs: [100, 60_000],
    duplicateTimeoutMs: [100, 60_000],
    rememberFailedMs: [10_000, 604_800_000],
    membersMax: [2, 65_536],
  },
  streams: {
    messageBytesMax: [1_024, 16_777_216],
    laneBufferBytesMax: [65_536, 268_435_456],
    laneWindowBytes: [65_536, 134_217_728],
    pathSpareBytes: [131_072, 67_108_864],
    sessionBufferBytesMax: [1_048_576, 4_294_967_296],
    sessionWindowBytes: [1_048_576, 4_294_967_296],
    nodeBufferBytesMax: [1_048_576, 68_719_476_736],
    nodeWindowBytes: [1_048_576, 68_719_476_736],
    scheduledWaitMaxMs: [10, 600_000],
    controlBufferBytesMax: [1_048_576, 268_435_456],
    lanesPerSessionMax: [2, 1_000],
    lanesPerApplicationMax: [1, 1_000],
    laneIdleMs: [10, 86_400_000],
    leakAfterMs: [10, 86_400_000],
    sessionsMax: [1, 65_536],
    helloTimeoutMs: [100, 60_000],
    acknowledgeWithinMs: [1, 1_000],
    retentionMs: [0, 86_400_000],
    detachedMaxMs: [1_000, 86_400_000],
    redialMaxMs: [10, 600_000],
    pooledBuffersMax: [0, 65_536],
    localWindowBytes: [16_384, 67_108_864],
  },
  messaging: {
    applicationsMax: [1, 256],
    lanesMax: [1, 256],
    inFlightMax: [1, 1_048_576],
    waitingSendsMax: [1, 65_536],
    pendingRequestsMax: [1, 1_048_576],
    memoryBytesMax: [65_536, 68_719_476_736],
    handlerTurnMs: [1, 10_000],
    handlerConcurrencyMax: [1, 65_536],
    requestQueueMax: [0, 65_536],
    sendTimeoutMs: [1, 600_000],
    requestTimeoutMs: [1, 600_000],
    attemptsMax: [1, 100],
    retryBaseMs: [1, 10_000],
    retryMaxMs: [1, 60_000],
    retryShare: [0, 1],
    retriesPerSecondMin: [0, 100_000],
    breakerErrorShare: [0.01, 1],
    breakerRequestsMin: [1, 100],
    breakerPauseMs: [1, 600_000],
    ratePerSecond: [0, 100_000_000],
    bytesPerSecond: [0, 1_000_000_000_000],
    peerRatePerSecond: [0, 100_000_000],
    peerBytesPerSecond: [0, 1_000_000_000_000],
    peerRequestsMax: [0, 131_072],
    broadcastMax: [1, 100_000],
    errorBudgetShare: [0.000001, 1],
    errorBudgetWindowMs: [1_000, 86_400_000],
    drainNoticeMs: [0, 60_000],
    flushTimeoutMs: [0, 60_000],
    payloadDepthMax: [1, 128],
    payloadItemsMax: [1, 1_000_000],
    streamsMax: [1, 65_536],
    streamsPerPeerMax: [1, 65_536],
    streamWindowItems: [1, 65_536],
    streamWindowBytes: [1_024, 67_108_864],
  },
  pool: {
    connectionsMax: [1, 65_536],
    connectionsPerSourceMax: [1, 65_536],
    halfOpenMax: [1, 65_536],
    dialsMax: [1, 1_024],
    dialQueueMax: [1, 65_536],
    dialsPerSecond: [1, 100_000],
    dialBurst: [1, 100_000],
    acceptsPerSecond: [1, 100_000],
    acceptBurst: [1, 100_000],
    acceptQueueMax: [1, 65_536],
    addressesMax: [1, 16],
    fallbackAfterMs: [1, 60_000],
    fallbackMemoryMs: [0, 86_400_000],
    fallbacksMax: [1, 65_536],
    backoffBaseMs: [1, 60_000],
    backoffMaxMs: [1, 600_000],
    refusedRetryMs: [100, 3_600_000],
    breakersMax: [1, 65_536],
    sweepMs: [10, 60_000],
    idleTimeoutMs: [1_000, 86_400_000],
    pingMs: [100, 600_000],
    stallTimeoutMs: [500, 600_000],
    probeTimeoutMs: [100, 60_000],
    connectionAgeMaxMs: [10_000, 2_147_483_647],
    connectionPacketsMax: [1_000, 4_294_967_296],
    replaceWithinMs: [1_000, 3_600_000],
    replaceRetryMs: [10, 60_000],
  },
  quic: {
    packetBytes: ['auto', 16_383],
    streamWindowBytes: [65_536, 67_108_864],
    streamCredits: [2_000, 65_536],
    streamsMax: [8, 16_384],
    streamBufferBytes: [16_384, 67_108_864],
    streamBufferBytesMax: [1_048_576, 1_073_741_824],
    unreadBytesMax: [1_048_576, 4_294_967_296],
    writeTurnBytes: [16_384, 1_048_576],
    readTurnBytes: [16_384, 1_048_576],
    keyPacketsMax: [1_000, 8_388_608],
    idleTimeoutMs: [1_000, 600_000],
    keepAliveMs: [250, 200_000],
    connectTimeoutMs: [100, 120_000],
    closeTimeoutMs: [0, 60_000],
    lingerMaxMs: [10, 60_000],
    refusalLingerMs: [10, 60_000],
    connectionsMax: [1, 65_536],
    halfOpenMax: [1, 65_536],
    acceptsPerSecond: [1, 100_000],
    acceptBurst: [1, 100_000],
    noticesPerSecond: [1, 100_000],
    retriesPerSecond: [1, 100_000],
    hangWatchdog: [false, true],
    hangTimeoutMs: [1_000, 3_600_000],
  },
  h2: {
    connectionWindowBytes: [65_536, 2_147_483_647],
    streamWindowBytes: [65_536, 67_108_864],
    streamsMax: [8, 16_384],
    streamBufferBytes: [16_384, 67_108_864],
    streamBufferBytesMax: [1_048_576, 1_073_741_824],
    idleTimeoutMs: [1_000, 600_000],
    keepAliveMs: [250, 200_000],
    connectTimeoutMs: [100, 120_000],
    closeTimeoutMs: [0, 60_000],
    lingerMaxMs: [10, 60_000],
    connectionsMax: [1, 65_536],
    connectionsPerSourceMax: [1, 65_536],
    halfOpenMax: [1, 65_536],
    halfOpenPerSourceMax: [1, 65_536],
    acceptsPerSecond: [1, 100_000],
    acceptBurst: [1, 100_000],
  },
  discovery: {
    addressesMax: [1, 4_096],
    lookupTimeoutMs: [100, 60_000],
    recordsMax: [1, 65_536],
    dnsTtlMinMs: [0, 60_000],
    dnsTtlMaxMs: [0, 3_600_000],
    consulWaitMs: [1_000, 600_000],
    answerBytesMax: [1_024, 67_108_864],
    fileBytesMax: [64, 67_108_864],
  },
  security: {
    gossipSendersMax: [4, 65_536],
    developmentLockWaitMs: [100, 300_000],
  },
}

/** The class of each error code. */
const errors: { readonly [Code in ErrorCode]?: ErrorClass } = {
  ERR_NODOSUM_NOT_CONNECTED: 'temporary',
  ERR_NODOSUM_CONNECT_TIMEOUT: 'temporary',
  ERR_NODOSUM_CONNECTION_LOST: 'temporary',
  ERR_NODOSUM_PEER_DRAINING: 'temporary',
  ERR_NODOSUM_PEER_QUARANTINED: 'temporary',
  ERR_NODOSUM_NO_TARGET: 'temporary',
  ERR_NODOSUM_NOT_OWNER: 'temporary',
  ERR_NODOSUM_CIRCUIT_OPEN: 'temporary',
  ERR_NODOSUM_JOIN_TIMEOUT: 'temporary',
  ERR_NODOSUM_JOIN_REFUSED: 'security',
  ERR_NODOSUM_REQUEST_TIMEOUT: 'ambiguous',
  ERR_NODOSUM_CANCELLED: 'ambiguous',
  ERR_NODOSUM_DELIVERY_UNKNOWN: 'ambiguous',
  ERR_NODOSUM_OVERLOAD: 'overload',
  ERR_NODOSUM_BACKPRESSURE: 'overload',
  ERR_NODOSUM_LIMIT_CONNECTIONS: 'overload',
  ERR_NODOSUM_LIMIT_STREAMS: 'overload',
  ERR_NODOSUM_LIMIT_PENDING: 'overload',
  ERR_NODOSUM_LIMIT_FAN_OUT: 'permanent',
  ERR_NODOSUM_MEMORY_PRESSURE: 'overload',
  ERR_NODOSUM_RATE_LIMITED: 'overload',
  ERR_NODOSUM_CONFIG_INVALID: 'permanent',
  ERR_NODOSUM_LISTEN_FAILED: 'permanent',
  ERR_NODOSUM_TRANSPORT_UNAVAILABLE: 'permanent',
  ERR_NODOSUM_VERSION_INCOMPATIBLE: 'permanent',
  ERR_NODOSUM_NODE_ID_CONFLICT: 'permanent',
  ERR_NODOSUM_NO_HANDLER: 'permanent',
  ERR_NODOSUM_PEER_UNKNOWN: 'permanent',
  ERR_NODOSUM_REMOVED: 'permanent',
  ERR_NODOSUM_REMOTE_ERROR: 'permanent',
  ERR_NODOSUM_PAYLOAD_INVALID: 'permanent',
  ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED: 'permanent',
  ERR_NODOSUM_MESSAGE_TOO_LARGE: 'permanent',
  ERR_NODOSUM_DECODE_FAILED: 'permanent',
  ERR_NODOSUM_SHUT_DOWN: 'permanent',
  ERR_NODOSUM_INVARIANT_VIOLATED: 'permanent',
  ERR_NODOSUM_EVENT_LOOP_STUCK: 'permanent',
  ERR_NODOSUM_CLUSTER_MISMATCH: 'security',
  ERR_NODOSUM_CERT_UNTRUSTED: 'security',
  ERR_NODOSUM_CERT_EXPIRED: 'security',
  ERR_NODOSUM_IDENTITY_MISMATCH: 'security',
  ERR_NODOSUM_GOSSIP_KEY_UNKNOWN: 'permanent',
  ERR_NODOSUM_GOSSIP_KEY_IN_USE: 'permanent',
  ERR_NODOSUM_LIMIT_GOSSIP_KEYS: 'permanent',
  ERR_NODOSUM_GOSSIP_KEY_NOT_EVERYWHERE: 'temporary',
  ERR_NODOSUM_STORE_FULL: 'overload',
  ERR_NODOSUM_STORE_FAILED: 'permanent',
  ERR_NODOSUM_STORE_CORRUPT: 'permanent',
}

const tables = {
  membership: membershipOptions,
  streams: streamsOptions,
  messaging: messagingOptions,
  pool: poolOptions,
  quic: quicOptions,
  h2: h2Options,
  discovery: discoveryOptions,
  security: securityOptions,
} as const

describe.each(Object.entries(options))('options of %s', (layer, known) => {
  const table = tables[layer as keyof typeof tables]
  const reference = new Map(table.reference().map((option) => [option.path, option]))

  it.each(Object.entries(known))('%s still accepts its released range', (name, bounds) => {
    const range = reference.get(name)?.range?.replaceAll(',', '').split(' to ').map(Number)
    const [least, most] = bounds
    if (range === undefined) {
      for (const value of bounds) expect(table.parse({ [name]: value })).toHaveProperty(name, value)
    } else {
      expect(range[0]).toBeLessThanOrEqual(Number(least))
      expect(range[1]).toBeGreaterThanOrEqual(Number(most))
    }
  })
})

it('every node option has an environment variable', async () => {
  const { discovery, security, ...layers } = options
  const env: Record<string, string> = {}
  for (const [layer, known] of Object.entries(layers)) {
    const defaults: Readonly<Record<string, unknown>> = { ...tables[layer as 'streams'].defaults() }
    for (const name of Object.keys(known)) {
      const words = name.replace(/([a-z0-9])([A-Z])/g, '$1_$2').toUpperCase()
      env[`NODOSUM_LAYERS__${layer.toUpperCase()}__${words}`] = String(defaults[name])
    }
  }
  const given: NodeOptions = { cluster: 'not a name', profile: 'development' }
  const error = await createNode(given, { env }).catch((reason: unknown) => reason)
  if (!isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
  expect(error.details.problems).toEqual([expect.stringContaining('cluster')])
  expect(Object.keys(env).length).toBeGreaterThan(100)
})

it.each(Object.entries(errors))('%s is %s', (code, kind) => {
  expect(errorCatalog[code as ErrorCode].class).toBe(kind)
})
