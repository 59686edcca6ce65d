/**
 * Compatibility tests for the public API of @nodosum/transport-h2 and @nodosum/transport-quic. Documented
 * behaviour must keep working: only add lines here, never change or remove one.
 */
import { newBootId, parseClusterName, parseNodeId, silentLogger } from '@nodosum/kernel'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import {
  createPacketSeal,
  createPeerVerifier,
  developmentIdentity,
  GossipKeyRing,
  generateGossipKey,
  parseGossipKey,
  sealOverheadBytes,
} from '@nodosum/security'
import {
  bindUdpPort,
  type Transport,
  type TransportCredentials,
  type UdpPort,
  type VerifyPeer,
} from '@nodosum/transport'
import { createH2Transport } from '@nodosum/transport-h2'
import { createQuicTransport, type SealedHandshakes } from '@nodosum/transport-quic'
import { expect, it, onTestFinished } from 'vitest'
import { scratch } from '../support/start-nodes.ts'

const cluster = parseClusterName('shop')

async function trust(): Promise<{ credentials: TransportCredentials; verifyPeer: VerifyPeer }> {
  const credentials = await developmentIdentity({
    directory: scratch(),
    cluster,
    nodeId: parseNodeId('shop-1'),
    wallMs: Date.now(),
  })
  const { caPem } = credentials
  const checks = { cluster, match: 'node', caPem, trustDomain: 'development' } as const
  return { credentials, verifyPeer: createPeerVerifier({ ...checks, now: Date.now }) }
}

/** Checks that a listening transport can dial itself and respond. */
async function speaksWithItself(transport: Transport): Promise<void> {
  onTestFinished(() => transport.close())
  const { address } = await transport.listen((connection) => {
    connection.onStream = (stream) => {
      stream.onData = (chunk) => stream.write(chunk)
      stream.onEnd = () => stream.end()
    }
  })
  const connection = await transport.connect(address, { expect: parseNodeId('shop-1') })
  const stream = connection.openStream()
  const answer = new Promise((resolve) => {
    stream.onData = (chunk) => resolve(chunk[0])
  })
  stream.write(new Uint8Array([7]))
  expect([await answer, connection.peer.nodeId]).toEqual([7, 'shop-1'])
  expect(await connection.ping()).toBeGreaterThan(0)
  await connection.close({ code: 0, reason: 'done' })
}

it('HTTP/2', async () => {
  const transport = createH2Transport({
    host: '127.0.0.1',
    port: 0,
    ...(await trust()),
    scheduler: systemScheduler(),
    logger: silentLogger,
    options: { streamsMax: 16, connectionsPerSourceMax: 10 },
  })
  await speaksWithItself(transport)
})

it('QUIC', async () => {
  const udp = await bindUdpPort({ host: '127.0.0.1', port: 0 })
  onTestFinished(() => udp.close())
  const transport = await createQuicTransport({
    udp,
    ...(await trust()),
    scheduler: systemScheduler(),
    random: systemRandom(),
    logger: silentLogger,
    options: { packetBytes: 1_200, hangWatchdog: false },
  })
  await speaksWithItself(transport)
})

it("QUIC wrapped in the cluster's packet seal", async () => {
  const shared = await trust()
  const ring = new GossipKeyRing([parseGossipKey(generateGossipKey(), 'a key')])
  const processes = new Map<number, string>()

  async function start(name: string): Promise<{ transport: Transport; udp: UdpPort }> {
    const udp = await bindUdpPort({ host: '127.0.0.1', port: 0 })
    const bootId = newBootId(systemRandom())
    processes.set(udp.address.port, bootId)
    const handshakes: SealedHandshakes = {
      seal: createPacketSeal({ purpose: 'handshake', ring, cluster, name, bootId }),
      overheadBytes: sealOverheadBytes,
      processAt: ({ port }) => processes.get(port),
    }
    const transport = await createQuicTransport({
      udp,
      ...shared,
      handshakes,
      scheduler: systemScheduler(),
      random: systemRandom(),
      logger: silentLogger,
    })
    onTestFinished(() => transport.close().then(() => udp.close()))
    return { transport, udp }
  }

  const [one, two] = [await start('shop-1'), await start('shop-2')]
  await two.transport.listen(() => undefined)
  const connection = await one.transport.connect(two.udp.address)
  expect(connection.remote).toEqual(two.udp.address)
})
