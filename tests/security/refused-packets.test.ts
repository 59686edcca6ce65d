// @module-tag ci
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { newBootId, parseClusterName, parseNodeId } from '@nodosum/kernel'
import { systemRandom } from '@nodosum/kernel/node'
import { createMembershipCore, membershipOptions } from '@nodosum/membership'
import { createPacketSeal, GossipKeyRing, type PacketSeal, parseGossipKey } from '@nodosum/security'
import { generateGossipKey } from 'nodosum'
import { describe, expect, it, onTestFinished } from 'vitest'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { certificateFor, cluster, scratch, startNode, until } from '../support/start-nodes.ts'

type Refused = Record<string, number>

/** A running node, and a plain UDP socket that has its gossip key. */
interface Fixture {
  /** The join packet of a node named ghost. If it is validly sealed, ghost becomes a member. */
  readonly joining: Uint8Array
  /** Creates the seal of an unknown process. */
  sealOf(options?: { key?: string; cluster?: string }): PacketSeal
  /** Rotates the gossip key of the node, and resolves with the old one. */
  rotate(): Promise<string>
  /** Returns whether the node lists ghost as a member. */
  isMember(): boolean
  /** Sends packets, and returns the drops by reason and any other changes. */
  effectOf(...packets: readonly Uint8Array[]): Promise<{ refused: Refused; changes: string[] }>
  /** Sends a packet and resolves with the next packet received. */
  answerTo(packet: Uint8Array): Promise<Buffer>
}

/** A loopback address for this test only, because nodes of other test runs may probe their former ports. */
const host = '127.83.19.7'

async function bound(): Promise<Socket> {
  const socket = createSocket('udp4').bind(0, host)
  await once(socket, 'listening')
  onTestFinished(() => void socket.close())
  return socket
}

function newProcess(): ReturnType<typeof newBootId> {
  return newBootId(systemRandom())
}

/** Builds the first packet of ghost. Later packets to ghost go to an address that is never read. */
function buildJoinPacket(port: number): Uint8Array {
  const core = createMembershipCore({
    cluster,
    nodeId: parseNodeId('ghost'),
    bootId: newProcess(),
    addresses: [{ host, udpPort: port, tcpPort: 0 }],
    tags: {},
    formation: { expect: null, alone: false },
    options: membershipOptions.parse({}),
    random: systemRandom(),
    nowMs: 0,
  })
  core.join(0, [{ host, port }])
  for (let effect = core.poll(); effect !== undefined; effect = core.poll()) {
    if (effect.kind === 'send') return effect.bytes
  }
  throw new Error('it said nothing')
}

async function startFixture(): Promise<Fixture> {
  requireAbilities('loopback addresses beside 127.0.0.1')
  let key = generateGossipKey()
  const node = await startNode({
    listen: { host, port: 0 },
    identity: await certificateFor('a', scratch()),
    gossipKeys: [key],
    join: { alone: true },
    transport: 'quic',
    // The node sends no probes during the test, so all traffic comes from the test.
    layers: { membership: { probePeriodMs: 60_000, watchPeriodMs: 120_000 } },
  })
  const [socket, nowhere] = [await bound(), await bound()]
  const { port } = node.address
  const answers: Buffer[] = []
  socket.on('message', (bytes) => answers.push(bytes))
  const send = (packet: Uint8Array): void => socket.send(packet, port, host)
  const sealOf: Fixture['sealOf'] = (given = {}) =>
    createPacketSeal({
      purpose: 'gossip',
      ring: new GossipKeyRing([parseGossipKey(given.key ?? key, 'key')]),
      cluster: parseClusterName(given.cluster ?? cluster),
      name: 'ghost',
      bootId: newProcess(),
    })
  const rotate = async (): Promise<string> => {
    const old = key
    key = generateGossipKey()
    const [before] = node.gossipKeys.list()
    const { keyId } = await node.gossipKeys.install(key)
    await node.gossipKeys.use(keyId)
    await node.gossipKeys.remove(before?.id ?? '')
    return old
  }
  const facts = (): { refused: Refused; members: string; answers: number } => ({
    refused: { ...node.metrics().gossip.refused },
    members: JSON.stringify(node.members()),
    answers: answers.length,
  })
  return {
    joining: buildJoinPacket(nowhere.address().port),
    sealOf,
    rotate,
    isMember: () => node.members().some(({ nodeId }) => nodeId === 'ghost'),
    effectOf: async (...packets) => {
      const before = facts()
      const { opened } = node.metrics().gossip
      for (const packet of packets) send(packet)
      // Datagrams from one socket arrive in order. This one is valid and has no effect, so once it is opened,
      // all earlier ones have been processed.
      send(sealOf().seal(new Uint8Array([0])))
      await until(() => node.metrics().gossip.opened > opened)
      const after = facts()
      const rises = Object.entries(after.refused)
        .map(([reason, count]) => [reason, count - (before.refused[reason] ?? 0)] as const)
        .filter(([, rise]) => rise !== 0)
      const changes: string[] = []
      if (node.metrics().gossip.opened !== opened + 1) changes.push('it was opened')
      if (after.members !== before.members) changes.push(`${before.members} -> ${after.members}`)
      if (after.answers !== before.answers) changes.push('it was answered')
      return { refused: Object.fromEntries(rises), changes }
    },
    answerTo: async (packet) => {
      const { length } = answers
      send(packet)
      await until(() => answers.length > length)
      return answers[length] as Buffer
    },
  }
}

/** Returns the drop reason for a packet that is modified at this offset. */
function reasonAt(offset: number): string {
  if (offset === 0) return 'unknownVersion'
  if (offset < 5) return 'unknownKey'
  return offset >= 29 && offset < 33 ? 'misdirected' : 'forged'
}

describe('a rejected packet changes nothing, gets no reply, and is counted once', () => {
  it('of another cluster with the same key', async () => {
    const { sealOf, joining, effectOf } = await startFixture()
    const packet = sealOf({ cluster: 'other' }).seal(joining)
    expect(await effectOf(packet)).toEqual({ refused: { forged: 1 }, changes: [] })
  })

  it('of another cluster with its own key', async () => {
    const { sealOf, joining, effectOf } = await startFixture()
    const packet = sealOf({ cluster: 'other', key: generateGossipKey() }).seal(joining)
    expect(await effectOf(packet)).toEqual({ refused: { unknownKey: 1 }, changes: [] })
  })

  it('sealed with a key that the cluster has removed', async () => {
    const { sealOf, joining, effectOf, rotate, isMember, answerTo } = await startFixture()
    const old = await rotate()
    const packet = sealOf({ key: old }).seal(joining)
    expect(await effectOf(packet)).toEqual({ refused: { unknownKey: 1 }, changes: [] })
    // The same content is accepted with the current key.
    await answerTo(sealOf().seal(joining))
    expect(isMember()).toBe(true)
  })

  it('that is replayed', async () => {
    const { sealOf, joining, effectOf, answerTo, isMember } = await startFixture()
    const packet = sealOf().seal(joining)
    await answerTo(packet)
    expect(isMember()).toBe(true)
    expect(await effectOf(packet)).toEqual({ refused: { replayed: 1 }, changes: [] })
    const thrice = [packet, packet, packet]
    expect(await effectOf(...thrice)).toEqual({ refused: { replayed: 3 }, changes: [] })
  })

  it('truncated to any length', async () => {
    const { sealOf, joining, effectOf, isMember, answerTo } = await startFixture()
    const packet = sealOf().seal(joining)
    // The seal overhead alone is 49 bytes. An empty datagram is not gossip at all.
    const cuts = Array.from({ length: packet.length - 1 }, (_, at) => packet.subarray(0, at + 1))
    expect(await effectOf(...cuts)).toEqual({
      refused: { tooShort: 48, forged: packet.length - 49 },
      changes: [],
    })
    await answerTo(packet)
    expect(isMember()).toBe(true)
  })

  it('with any one bit flipped', async () => {
    const { sealOf, joining, effectOf, isMember, answerTo } = await startFixture()
    const packet = sealOf().seal(joining)
    const expected: Refused = {}
    const flipped = Array.from(packet, (byte, at) => {
      const reason = reasonAt(at)
      expected[reason] = (expected[reason] ?? 0) + 1
      const changed = packet.slice()
      changed[at] = byte ^ (1 << (at % 8))
      return changed
    })
    expect(await effectOf(...flipped)).toEqual({ refused: expected, changes: [] })
    await answerTo(packet)
    expect(isMember()).toBe(true)
  })

  it('that is reflected back to its sender', async () => {
    const { sealOf, joining, effectOf, answerTo } = await startFixture()
    const own = await answerTo(sealOf().seal(joining))
    expect(await effectOf(own)).toEqual({ refused: { reflected: 1 }, changes: [] })
  })

  it('that is addressed to another node', async () => {
    const { sealOf, joining, effectOf, isMember, answerTo } = await startFixture()
    const packet = sealOf().seal(joining, 'b')
    expect(await effectOf(packet)).toEqual({ refused: { misdirected: 1 }, changes: [] })
    await answerTo(sealOf().seal(joining, 'a'))
    expect(isMember()).toBe(true)
  })
})
