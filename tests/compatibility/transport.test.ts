/**
 * Compatibility tests for the public API of @nodosum/transport. Documented behaviour must keep working: only
 * add lines here, never change or remove one.
 */
import { parseNodeId, seededRandom, silentLogger } from '@nodosum/kernel'
import { systemScheduler } from '@nodosum/kernel/node'
import {
  type ByteStream,
  bindUdpPort,
  type CloseReason,
  type Connection,
  ConnectionPool,
  type ConnectionStats,
  type ConnectionUse,
  datagramKind,
  type HostPort,
  type Listener,
  type PeerIdentity,
  type Transport,
  type TransportCredentials,
  type TransportLimits,
  type TransportSnapshot,
} from '@nodosum/transport'
import {
  type ConformanceHarness,
  type ConformanceNode,
  clausesFor,
} from '@nodosum/transport/conformance'
import { expect, it, onTestFinished } from 'vitest'

const remote: HostPort = { host: '10.0.0.2', port: 6_969 }
const peer: PeerIdentity = {
  nodeId: parseNodeId('shop-2'),
  uri: 'spiffe://test/nodosum/shop/shop-2',
  fingerprint: 'ab',
  notAfterMs: Number.MAX_SAFE_INTEGER,
}
const stats: ConnectionStats = {
  rttMs: 1,
  sentBytes: 0,
  sentPackets: 0,
  receivedBytes: 0,
  lostPackets: 0,
  congestionWindowBytes: 0,
  bufferedBytes: 0,
  streams: 0,
}

/** Creates a stream that echoes its input. */
function echo(id: number): ByteStream {
  const stream: ByteStream = {
    id,
    bufferedBytes: 0,
    write: (chunk) => {
      setImmediate(() => stream.onData?.(chunk))
      return true
    },
    onWritable: null,
    onData: null,
    onEnd: null,
    onReset: null,
    pause: () => undefined,
    resume: () => undefined,
    end: () => void setImmediate(() => stream.onEnd?.()),
    reset: (code) => stream.onReset?.(code),
  }
  return stream
}

function connection(role: Connection['role']): Connection {
  const { promise: closed, resolve } = Promise.withResolvers<CloseReason>()
  const mine: Connection = {
    kind: 'simulated',
    role,
    local: { host: '10.0.0.1', port: 6_969 },
    remote,
    peer,
    openStream: () => echo(1),
    onStream: null,
    ping: async () => 1,
    stats: () => stats,
    close: async ({ code = 0, reason = '' } = {}) => {
      const why: CloseReason = { code, reason, remote: false, error: null }
      resolve(why)
      mine.onClosed?.(why)
    },
    closed,
    onClosed: null,
  }
  return mine
}

/** Creates a custom transport that connects to one echo peer. */
function echoes(): Transport {
  const snapshot: TransportSnapshot = {
    kind: 'simulated',
    listening: remote,
    connections: [{ role: 'dialer', remote, peer, state: 'open', ageMs: 1, stats }],
    counters: { mine: 1 },
  }
  return {
    kind: 'simulated',
    listen: async (onConnection): Promise<Listener> => {
      onConnection(connection('acceptor'))
      return { address: remote, close: async () => undefined }
    },
    connect: async (_to, { signal, expect: whom } = {}) => {
      signal?.throwIfAborted()
      expect(whom).toBe('shop-2')
      return connection('dialer')
    },
    snapshot: () => snapshot,
    close: async () => undefined,
  }
}

it('the pool manages connections of a custom transport', async () => {
  const pool = new ConnectionPool({
    transports: [echoes()],
    addressesOf: () => [{ host: '10.0.0.2', udpPort: 6_969, tcpPort: 6_969 }],
    expectIdentity: true,
    scheduler: systemScheduler(),
    random: seededRandom(1),
    logger: silentLogger,
    options: { dialsMax: 4, idleTimeoutMs: 60_000 },
  })
  onTestFinished(() => pool.close())
  const accepted: string[] = []
  await pool.listen(({ peer: { uri } }) => accepted.push(uri))
  const dialed = await pool.dial(parseNodeId('shop-2'), { signal: AbortSignal.timeout(20_000) })
  const use: ConnectionUse = {
    peer: parseNodeId('shop-2'),
    activity: () => 0,
    isIdle: () => true,
    owed: () => ({ waitingBytes: 0, movedBytes: 0 }),
    retire: async () => false,
    askToReplace: () => undefined,
    abandon: () => undefined,
    moveTo: async () => false,
  }
  pool.takeIntoUse(dialed, use)
  const stream = dialed.openStream()
  const heard = new Promise((resolve) => {
    stream.onData = (chunk) => resolve(chunk.length)
  })
  if (!stream.write(new Uint8Array(64))) stream.onWritable = () => undefined
  expect([await heard, accepted]).toEqual([64, [peer.uri]])
  pool.probe(parseNodeId('shop-2'))
  const credentials: TransportCredentials = { certificatePem: '', keyPem: '', caPem: '' }
  pool.reloadCredentials(credentials)
  const { counters, connections } = pool.snapshot()
  expect([counters.dialed, counters.accepted, connections[0]?.peer]).toEqual([1, 1, 'shop-2'])
})

it('the UDP port carries packets and demultiplexes them by kind', async () => {
  const ports = [
    await bindUdpPort({ host: '127.0.0.1', port: 0 }),
    await bindUdpPort({ host: '127.0.0.1', port: 0 }),
  ] as const
  onTestFinished(() => Promise.all(ports.map((port) => port.close())).then(() => undefined))
  const [near, far] = ports
  const heard = new Promise((resolve) => {
    far.onPacket = (bytes, from) => resolve([bytes.length, from.port])
    far.onQuic = () => undefined
  })
  const repeat = setInterval(() => near.send(new Uint8Array(5), far.address), 20)
  expect(await heard).toEqual([5, near.address.port])
  clearInterval(repeat)
  expect(near.stats().sentPackets).toBeGreaterThan(0)
  expect([0x00, 0x10, 0x40, 0xc0, 0x20].map(datagramKind)).toEqual([
    'gossip',
    'handshake',
    'short',
    'long',
    'none',
  ])
})

it('a custom harness gets every conformance test that it does not exclude', () => {
  const transport = echoes()
  const limits: Partial<TransportLimits> = { connectionsMax: 1, streamsMax: 8 }
  const start = async (): Promise<ConformanceNode> => ({
    transport,
    address: remote,
    kill: async () => undefined,
    isolate: () => undefined,
    close: () => transport.close(),
  })
  const harness = (exceptions: Readonly<Record<string, string>>): ConformanceHarness => ({
    scheduler: systemScheduler(),
    timeScale: 1 / 60,
    patienceMs: 15_000,
    handshakesMax: 2,
    volumes: { streamsInTurn: 100, lanes: 2, streamsAtOnce: 10, bulkBytes: 1_024 },
    exceptions,
    start: ({ name, flaw, logger }) => {
      expect([name, flaw, logger, limits]).toBeDefined()
      return start()
    },
    listenOnTakenPort: async ({ address }) => expect(address).toBe(remote),
    approach: async (_node, _stranger) => ({ leave: async () => undefined }),
    listenAs: async (_stranger) => ({ address: remote, close: async () => undefined }),
  })
  const exceptions = Object.fromEntries(clauses.map((name) => [name, 'cannot be shown here']))
  const all = clausesFor(harness({}))
  expect(all.length - clausesFor(harness(exceptions)).length).toBe(clauses.length)
  expect(all.every(({ run }) => typeof run === 'function')).toBe(true)
})

/** Test names that a harness can list in `exceptions`. An unknown name is an error. */
const clauses = [
  'both ends know each other by their certificates',
  'a dialer with an expired certificate is refused and told why',
  'an acceptor with an expired certificate is refused',
  'a dialer with a certificate of another CA is refused and told why',
  'an acceptor with a certificate of another CA is refused',
  'a dialer with a certificate of another cluster is refused and told why',
  'an acceptor with a certificate of another cluster is refused',
  'a dialer without a certificate is refused',
  'another node than the one that was dialed is refused',
  'a dialer of another protocol version is refused',
  'an acceptor of another protocol version is refused with a coded error',
  'garbage on the port disturbs nothing',
  'a stranger that falls silent in its handshake is let go',
  'a listener that cannot bind rejects with a coded error',
  'a node listens once at a time',
  'a closed listener accepts no more, and its connections live on',
  'a port that never answers times out, and the error names it',
  'a dial is cancelled by its signal, before and while it runs',
  'an address that is no IP literal with a port is refused',
  'connectionsMax of this end refuses a dial, and a closed one makes room',
  'connectionsMax of the peer refuses a dial and touches nothing else',
  'a transport that is closed ends everything and refuses what comes later',
  'a stream carries bytes both ways and is known by the same id at both ends',
  'the acceptor opens streams too',
  'half close: end reaches the peer after all bytes, and its direction lives on',
  'reset: its code arrives as it is, once, and both directions are over',
  'a code that is no integer from 0 to 2^32-1 throws',
  'a stream that was only opened reaches the peer with its end or its reset',
  'a peer that stops reading is noticed although it had ended its direction',
  'chunks stay valid after their callback',
  'a reader at the acceptor that stops for 60 s bounds its writer',
  'a reader at the dialer that stops for 60 s bounds its writer',
  'bytes wait while nobody listens to them, and then arrive in order',
  'streams wait while nobody listens to them',
  'pause inside onData holds back the next onData and onEnd',
  'onWritable follows each false once, at half of the limit',
  'a slow reader holds up no other stream',
  'a writer that ignores every false loses its stream and nothing else',
  'streamsMax of this end refuses a stream, and an ended one makes room',
  'streamsMax of the peer refuses a stream and touches no other',
  'ping measures the round trip, from both ends and several at once',
  'ping waits for an answer of the peer, in bounded number, until the end',
  'ping is cancelled by its signal, before and while it waits',
  'an idle connection stays',
  'silence of the network ends a connection at both ends',
  'a peer that is killed while it writes is noticed, and its bytes stay valid',
  'close brings over everything that was written before',
  'the reason of a close reaches both ends, and the first one holds',
  'a long reason is cut at 128 bytes, between two characters',
  'streams die with their connection and its code',
  'close gives up on a reader that does not read after closeTimeoutMs',
  'a callback that throws ends its connection and nothing else',
  'snapshot and stats tell what is there',
  '10,000 streams one after another are each answered and forgotten',
  'thousands of resets cost nothing that a later stream would need',
  '500 streams at once are each answered with their own bytes',
  '64 MiB through one stream arrive byte for byte',
]
