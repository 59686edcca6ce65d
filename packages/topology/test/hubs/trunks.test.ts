import { type ByteStream, parseNodeId, silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import { HubForwarder } from '../../src/hubs/hub-forwarder.ts'
import type { HubSession, HubSessions } from '../../src/hubs/ports.ts'
import { Trunks } from '../../src/hubs/trunks.ts'
import { topologyOptions } from '../../src/options.ts'
import { frameType, RecordDecoder, recordKind } from '../../src/wire/hub-records.ts'

const [a, b, c] = [parseNodeId('a'), parseNodeId('b'), parseNodeId('c')]
const mebibyte = 1_048_576
const turn = () => new Promise((resolve) => setImmediate(resolve))
const frameOf = (length: number) => ({
  ...{ type: frameType.data, circuit: 2, sequence: 1, stream: 2 },
  payload: new Uint8Array(length),
})

/** A tunnel whose reader accepts one write, and further ones only while it reads. */
function newTunnel(onReset: () => void = () => undefined) {
  const decoder = new RecordDecoder()
  const tunnel = {
    isReading: true,
    kinds: [] as number[],
    onWritable: null as ByteStream['onWritable'],
    onReset: null as ByteStream['onReset'],
    write: (chunk: Uint8Array) => {
      tunnel.kinds.push(...decoder.push(chunk).map(({ kind }) => kind))
      return tunnel.isReading
    },
    reset: onReset,
  }
  return tunnel
}

function sessionWith(peer: string, openTunnel: (head: Uint8Array) => object): HubSession {
  const connection = { peer: { nodeId: peer, uri: `spiffe://test/shop/${peer}` } }
  return { peer, attached: { connection }, openTunnel } as unknown as HubSession
}

function newTrunks(sessionOf: (peer: string) => HubSession, scheduler = simulatedScheduler()) {
  const ignore = () => undefined
  return new Trunks({
    abortDial: () => false,
    sessions: { ensure: async (peer: string) => sessionOf(peer) } as unknown as HubSessions,
    direct: () => Promise.reject(new Error('all members are connected')),
    backlogBytesMax: 32 * mebibyte,
    ...{ onRecord: ignore, onInvalid: ignore, onAwaited: ignore, onLost: ignore },
    scheduler,
    logger: silentLogger,
  })
}

async function newHub(relayedBufferBytesMax = 64 * mebibyte) {
  const scheduler = simulatedScheduler()
  const tunnels = { a: newTunnel(), b: newTunnel(), c: newTunnel() }
  const trunks = newTrunks((peer) => sessionWith(peer, () => tunnels[peer as 'a']), scheduler)
  const forwarder = new HubForwarder({
    trunks,
    mayForwardTo: () => true,
    options: topologyOptions.parse({ relayedBufferBytesMax }),
    scheduler,
  })
  const [ofA, ofB] = [trunks.ensure(a), trunks.ensure(b), trunks.ensure(c)]
  await turn()
  return { scheduler, tunnels, trunks, forwarder, ofA, ofB }
}

describe('a trunk', () => {
  it('that is lost before its answer arrives does not begin an endless exchange of tunnels', async () => {
    const inFlight: (() => void)[] = []
    const sessionOf = (peer: string): HubSession =>
      sessionWith(peer, (head) => {
        const near = newTunnel(() => void inFlight.push(() => far.onReset?.(0)))
        const far = newTunnel(() => void inFlight.push(() => near.onReset?.(0)))
        const [trunks, from] = peer === a ? [ofA, b] : [ofB, a]
        const tunnel = { head, bytes: far as unknown as ByteStream, early: [] }
        inFlight.push(() => trunks.arrived(sessions[from === a ? 0 : 1], tunnel))
        return near
      })
    const sessions = [sessionOf(a), sessionOf(b)] as const
    const [ofA, ofB] = [newTrunks(() => sessions[1]), newTrunks(() => sessions[0])]
    const deliver = () => {
      for (let events = 0; events < 100; events++) inFlight.shift()?.()
    }
    const trunk = ofA.ensure(b)
    await turn()
    trunk.lose()
    deliver()
    expect([inFlight.length, ofA.get(b), ofB.get(a)]).toEqual([0, undefined, undefined])

    const both = [ofA.ensure(b), ofB.ensure(a)]
    await turn()
    deliver()
    expect(both.map(({ state, isAnswered }) => [state, isAnswered])).toEqual([
      ['open', true],
      ['open', true],
    ])
  })

  it('pauses a writer while its member does not read, and wakes it afterwards', async () => {
    const { tunnels, trunks, ofB } = await newHub()
    let wakes = 0
    const writer = { onWritable: () => void wakes++ }
    tunnels.b.isReading = false
    for (let frames = 0; frames < 20; frames++)
      ofB.send({ kind: recordKind.forward, name: c, frame: frameOf(32_768) })
    expect(ofB.hasRoom(writer)).toBe(false)
    await turn()
    expect(wakes).toBe(0)
    tunnels.b.isReading = true
    tunnels.b.onWritable?.()
    expect([wakes, tunnels.b.kinds.length, trunks.backlog.bytes]).toEqual([1, 20, 0])
  })

  it('is given up when its backlog exceeds the limit', async () => {
    const { tunnels, trunks, ofB } = await newHub()
    tunnels.b.isReading = false
    for (let frames = 0; frames < 1_100; frames++)
      ofB.send({ kind: recordKind.forward, name: c, frame: frameOf(32_768) })
    await turn()
    expect([ofB.state, trunks.backlog.bytes]).toEqual(['lost', 0])
  })
})

describe('a hub', () => {
  it.each([
    [64, 8],
    [1, 1],
  ])(
    'with a buffer of %i MiB holds %i MiB for a member that does not read, and serves the others',
    async (buffer, held) => {
      const { tunnels, trunks, forwarder, ofA } = await newHub(buffer * mebibyte)
      tunnels.b.isReading = false
      for (let frames = 0; frames < 400; frames++) forwarder.forward(ofA, b, frameOf(32_768))
      forwarder.forward(ofA, c, frameOf(1))
      await turn()
      expect(trunks.backlog.bytes / mebibyte).toBeCloseTo(held, 0)
      expect(new Set(tunnels.a.kinds)).toEqual(new Set([recordKind.busy, recordKind.gone]))
      expect(tunnels.c.kinds).toEqual([recordKind.deliver])
    },
  )

  it('queues no unlimited notices for a member that sends but does not read', async () => {
    const { tunnels, forwarder, ofA, ofB } = await newHub()
    tunnels.a.isReading = false
    for (let frames = 0; frames < 300; frames++) forwarder.forward(ofB, a, frameOf(32_768))
    const [unknown, frame] = [parseNodeId('n'.repeat(64)), frameOf(1)]
    for (let frames = 0; frames < 20_000; frames++) forwarder.forward(ofA, unknown, frame)
    expect(ofA.backlogBytes / mebibyte).toBeLessThan(8.25)
  })

  it.each([
    ['works all the time', 0, 3],
    ['mostly waits for a CPU', 0.7, 0],
  ])(
    'that %s, with a starved share of %d, sends %i pairs direct',
    async (_, starvedShare, notices) => {
      const { scheduler, tunnels, forwarder, ofA } = await newHub()
      scheduler.idleMs = () => 0
      scheduler.threadTimes = () => ({
        ranMs: (1 - starvedShare) * scheduler.nowMs(),
        starvedMs: starvedShare * scheduler.nowMs(),
      })
      for (let frames = 0; frames < 125; frames++) {
        scheduler.runFor(100)
        forwarder.forward(ofA, b, frameOf(1))
      }
      await turn()
      expect(tunnels.a.kinds).toEqual(new Array(notices).fill(recordKind.busy))
      expect(tunnels.b.kinds).toHaveLength(125)
    },
  )
})
