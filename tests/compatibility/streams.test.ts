/**
 * Compatibility tests for the public API of @nodosum/streams. Documented behaviour must keep working: only
 * add lines here, never change or remove one.
 */
import {
  type NodeId,
  newBootId,
  parseClusterName,
  parseNodeId,
  seededRandom,
  silentLogger,
} from '@nodosum/kernel'
import { systemScheduler } from '@nodosum/kernel/node'
import {
  type Attachment,
  type ByteStream,
  type Carriage,
  type Connection,
  type ConnectionCloseReason,
  chooseAttachment,
  type IncomingLane,
  type LaneClass,
  type OutgoingLane,
  type Session,
  SessionTable,
  streamsOptions,
} from '@nodosum/streams'
import { expect, it, onTestFinished } from 'vitest'

/** One end of a byte stream in memory. */
class MyStream implements ByteStream {
  readonly id: number
  readonly bufferedBytes = 0
  onWritable: (() => void) | null = null
  onData: ((chunk: Uint8Array) => void) | null = null
  onEnd: (() => void) | null = null
  onReset: ((code: number) => void) | null = null
  other: MyStream | null = null

  constructor(id: number) {
    this.id = id
  }

  write(chunk: Uint8Array): boolean {
    const copy = chunk.slice()
    const deliver = (): void => {
      if (this.other?.onData === null) setImmediate(deliver)
      else this.other?.onData(copy)
    }
    setImmediate(deliver)
    return true
  }

  pause(): void {}
  resume(): void {}

  end(): void {
    setImmediate(() => this.other?.onEnd?.())
  }

  reset(code: number): void {
    this.other?.onReset?.(code)
    this.other = null
  }
}

/** One end of an in-memory connection, with only the members that a session needs. */
class MyConnection implements Connection {
  readonly kind = 'mine'
  readonly remote = { host: '10.0.0.1', port: 1 }
  readonly peer: { readonly nodeId: NodeId; readonly uri: string }
  onStream: ((stream: ByteStream) => void) | null = null
  onClosed: ((reason: ConnectionCloseReason) => void) | null = null
  other: MyConnection | null = null
  #streams: MyStream[] = []

  constructor(peer: string) {
    this.peer = { nodeId: parseNodeId(peer), uri: `spiffe://test/${peer}` }
  }

  openStream(): ByteStream {
    const id = this.#streams.length
    const [near, far] = [new MyStream(id), new MyStream(id)]
    near.other = far
    far.other = near
    this.#streams.push(near, far)
    const announce = (): void => {
      if (this.other?.onStream === null) setImmediate(announce)
      else this.other?.onStream(far)
    }
    setImmediate(announce)
    return near
  }

  async close({ code = 0, reason = '' } = {}): Promise<void> {
    await new Promise((resolve) => setTimeout(resolve, 5))
    const { other } = this
    this.ended({ code, reason, remote: false, error: null })
    other?.ended({ code, reason, remote: true, error: null })
  }

  ended(reason: ConnectionCloseReason): void {
    for (const stream of this.#streams) stream.other = null
    this.other = null
    this.onClosed?.(reason)
  }
}

it('two processes communicate over custom connections', async () => {
  const tables = new Map<string, SessionTable>()
  const heard: unknown[] = []
  const reasons: string[] = []

  function start(name: string): SessionTable {
    const random = seededRandom(name)
    const table = new SessionTable({
      self: {
        cluster: parseClusterName('shop'),
        nodeId: parseNodeId(name),
        bootId: newBootId(random),
      },
      dial: async (peer, { signal }) => {
        signal.throwIfAborted()
        const [near, far] = [new MyConnection(peer), new MyConnection(name)]
        near.other = far
        far.other = near
        setImmediate(() => tables.get(peer)?.accept(far))
        return near
      },
      refuses: () => null,
      scheduler: systemScheduler(),
      random,
      logger: silentLogger,
      options: streamsOptions.parse({ laneIdleMs: 1_000 }),
    })
    table.onSession = (session) => {
      session.handler = {
        control: (type, bytes, start, end) => heard.push([type, bytes.subarray(start, end).length]),
        lane: (lane) => {
          lane.receiver = {
            frame: (type, _sequence, bytes, start, end) => {
              heard.push([lane.application, lane.name, type, bytes[start], end - start])
              lane.pause()
              lane.resume()
            },
            ended: () => undefined,
            closed: () => undefined,
          }
        },
        idle: () => true,
        closed: (reason, unknown) => reasons.push(`${reason.code} ${unknown.length}`),
      }
    }
    tables.set(name, table)
    onTestFinished(() => table.close())
    return table
  }

  function open(session: Session, name: string, laneClass?: LaneClass): OutgoingLane {
    const lane = session.openLane('messages', 'orders', name, laneClass)
    lane.owner = { isIdle: true, closed: (refusal) => reasons.push(refusal?.code ?? 'idle') }
    lane.onRoom = () => undefined
    return lane
  }

  const [one] = [start('shop-1'), start('shop-2')]
  const session = await one.ensure(parseNodeId('shop-2'))
  const lanes = [
    open(session, 'default'),
    open(session, 'b', 'bulk'),
    open(session, 's', 'scheduled'),
  ]
  for (const lane of lanes) {
    expect([lane.hasRoom(1), lane.closed]).toEqual([true, false])
    const at = lane.frame(0x90, 0, 1)
    lane.buffer.set([7], at)
    await expect.poll(() => heard).toContainEqual(['orders', expect.any(String), 0x90, 7, 1])
  }
  const at = session.controlFrame(0x91, 2)
  session.control.buffer.set([1, 2], at)
  await expect.poll(() => heard).toContainEqual([0x91, 2])
  const [snapshot] = one.snapshots(100)
  expect([snapshot?.peer, snapshot?.lanes.length, snapshot?.isConnected]).toEqual([
    'shop-2',
    3,
    true,
  ])
  expect([one.reaped.lanes, one.budgets.buffered.refused]).toEqual([0, 0])
  expect(session.budgets.granted.bytesMax).toBeGreaterThan(0)
  await one.close()
  await expect.poll(() => reasons.length).toBeGreaterThan(0)
})

/** Two connected tables, and the control frames that the second one has received. */
async function connectedPair(onAttached: SessionTable['onAttached'] = null) {
  const received: number[] = []
  const incoming: IncomingLane[] = []
  const create = (name: string): SessionTable => {
    const random = seededRandom(name)
    const table = new SessionTable({
      self: {
        cluster: parseClusterName('shop'),
        nodeId: parseNodeId(name),
        bootId: newBootId(random),
      },
      dial: async (peer) => {
        const [near, far] = [new MyConnection(peer), new MyConnection(name)]
        near.other = far
        far.other = near
        setImmediate(() => (peer === 'shop-1' ? one : two).accept(far))
        return near
      },
      scheduler: systemScheduler(),
      random,
      logger: silentLogger,
      options: streamsOptions.parse({}),
    })
    table.onSession = (session) => {
      session.handler = {
        control: (type) => received.push(type),
        lane: (lane) => void incoming.push(lane),
        idle: () => true,
        closed: () => undefined,
      }
    }
    onTestFinished(() => table.close())
    return table
  }
  const one: SessionTable = create('shop-1')
  const two: SessionTable = create('shop-2')
  one.onAttached = onAttached
  return { table: one, session: await one.ensure(parseNodeId('shop-2')), received, incoming }
}

it('chooseAttachment prefers the higher number, then the lower dialer', () => {
  const of = (attachment: number, dialer: string): Attachment => ({
    attachment,
    dialer: parseNodeId(dialer),
  })
  expect([
    chooseAttachment(of(1, 'a'), of(2, 'b')),
    chooseAttachment(of(2, 'b'), of(1, 'a')),
    chooseAttachment(of(1, 'b'), of(1, 'a')),
    chooseAttachment(of(1, 'a'), of(1, 'b')),
    chooseAttachment(of(1, 'a'), of(1, 'a')),
  ]).toEqual(['new', 'current', 'new', 'current', 'current'])
})

it('Session.carriage is the connection that onAttached reported, until it is retired', async () => {
  const reported: Carriage[] = []
  const { table, session } = await connectedPair((_session, carriage: Carriage) => {
    reported.push(carriage)
  })
  const first = session.carriage as Carriage
  expect(first).toBe(reported[0])
  expect([first.dialer, `${first.attachment}`, first.connection.kind, first.uri]).toEqual([
    'shop-1',
    '1',
    'mine',
    'spiffe://test/shop-2',
  ])
  await expect.poll(() => first.attached.peerHasResumed && session.isIdle).toBe(true)
  expect([session.retire(first), session.carriage]).toEqual([true, null])
  await table.ensure(session.peer)
  expect(chooseAttachment(first, session.carriage as Carriage)).toBe('new')
})

it('Session.writable sends what is buffered at once', async () => {
  const { session, received } = await connectedPair()
  const carriage = session.carriage as Carriage
  await expect.poll(() => carriage.attached.peerHasResumed).toBe(true)
  session.controlFrame(0x91, 0)
  const before = carriage.movedBytes
  session.writable()
  expect(carriage.movedBytes).toBeGreaterThan(before)
  await expect.poll(() => received).toEqual([0x91])
})

it('SessionTable.rumourOfRestart hides the session until a handshake identifies the process', async () => {
  const { table, session } = await connectedPair()
  table.rumourOfRestart(session.peer, newBootId(seededRandom('another process')))
  expect([table.get(session.peer), session.closed]).toEqual([null, false])
  expect(await table.ensure(session.peer)).toBe(session)
})

it('a connection exposes its number, and a buffer counts its chunks', async () => {
  const { session } = await connectedPair()
  expect(session.carriage?.attached.number).toBe(1)
  const lane = session.openLane('messages', 'orders', 'default')
  lane.frame(0x90, 0, 1)
  expect(lane.next()?.slab?.pieces).toBe(1)
})

it('IncomingLane.creditLimit is the offset up to which the sender may send', async () => {
  const { session, incoming } = await connectedPair()
  session.openLane('messages', 'orders', 'default')
  await expect.poll(() => incoming.length).toBe(1)
  expect(incoming[0]?.creditLimit).toBeGreaterThan(0)
  expect(incoming[0]?.creditLimit).toBe(incoming[0]?.grantedBytes)
})
