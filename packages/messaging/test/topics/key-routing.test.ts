import { ByteReader } from '@nodosum/kernel/internal'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import type { OutgoingLane } from '../../src/ports.ts'
import type { PeerChannel } from '../../src/session/peer-channel.ts'
import { BloomFilter, filterBytesFor } from '../../src/topics/keys/bloom-filter.ts'
import { FilterSender } from '../../src/topics/keys/filter-sender.ts'
import { Interest, Labels } from '../../src/topics/keys/interest.ts'
import { type KeptMessage, KeptMessages } from '../../src/topics/keys/kept-messages.ts'
import { hashOf, routeOf } from '../../src/topics/keys/key-hashes.ts'
import { decodeStubs, encodeStubs } from '../../src/topics/keys/key-wire.ts'
import { StubReader } from '../../src/topics/keys/stub-reader.ts'
import { StubSender } from '../../src/topics/keys/stub-sender.ts'
import type { Topic } from '../../src/topics/topic-table.ts'
import { topicFrame } from '../../src/wire/topic-frames.ts'

const topicId = 'chat/said'
const parts = ['tenant', 'room']
const lane = { stream: 1, closed: false } as OutgoingLane
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)
const routeTo = (room: string, labels?: string[], key = parts) =>
  routeOf(topicId, { method: { key }, values: ['acme', room], labels })

/** Both ends of a lane. The subscriber's frames reach the publisher at once. */
function connect() {
  const scheduler = simulatedScheduler()
  const interest = new Interest(scheduler)
  const kept = new KeptMessages(scheduler, 65_536)
  const batches: Uint8Array[] = []
  const publisher = new StubSender(kept, scheduler, {
    send: (batch) => batches.push(batch),
    mayRead: () => true,
    fetched: () => undefined,
  })
  const frame = (type: number, _stream: number, number: number, body: Uint8Array[] = []): void => {
    const reader = new ByteReader(Buffer.concat(body))
    if (type === topicFrame.fetched) expect(stubs.fetched(number, reader)).toBe(true)
    else expect(publisher.control(channel, lane, type, number, reader)).toBeNull()
  }
  const channel = {
    session: { peer: 'a', control: {} },
    replies: { hasCapacity: () => true },
    sizeLimit: () => ({ bytesMax: 1_048_576 }),
    frame,
    mark: frame,
  } as unknown as PeerChannel
  const filter = new FilterSender(interest, channel, 1, () => true)
  const stubs = new StubReader(interest, channel, 1, scheduler)
  const hashOfRoom = (room: string): number => interest.hashOf(topicId, parts, ['acme', room])
  const keep = (room: string): KeptMessage | null =>
    kept.keep(
      {} as Topic,
      routeTo(room),
      new Uint8Array(),
      { bytes: Buffer.from(room), cbor: false },
      1,
    )
  return {
    ...{ scheduler, interest, kept, publisher, channel, stubs, hashOfRoom, keep },
    join: (room: string) => interest.add(hashOfRoom(room)),
    unwanted(count: number): void {
      for (const _ of range(count)) {
        filter.copies += 1
        filter.unwanted()
      }
    },
    skip: (room: string) => publisher.add(keep(room) as KeptMessage),
    /** Returns the rooms of the messages that were fetched. */
    async read(): Promise<string[]> {
      const rooms: string[] = []
      scheduler.runFor(1)
      for (const bytes of batches.splice(0)) {
        const batch = decodeStubs(new ByteReader(bytes))
        const read = stubs.read(batch as NonNullable<typeof batch>, (message) => {
          rooms.push(Buffer.from(message.subarray(1)).toString())
          return null
        })
        scheduler.runFor(1)
        await read
      }
      return rooms
    },
  }
}

function filtered(): ReturnType<typeof connect> {
  const both = connect()
  both.join('7')
  both.unwanted(100)
  return both
}

describe('the wire format', () => {
  it('keeps its hashes, filter bits and stubs', () => {
    const bloom = new BloomFilter(new Uint8Array(256))
    bloom.add(hashOf(0, topicId))
    const bits = range(2_048).filter((bit) => (bloom.bits[bit >> 3] as number) & (1 << (bit & 7)))
    const stubs = encodeStubs({ id: 3, stubs: [{ ageMs: 200.9, hashes: [-2] }] })
    const hex = Buffer.from(stubs).toString('hex')
    expect([routeTo('é7'), routeTo('7', ['/#lobby']), bits, hex]).toMatchInlineSnapshot(`
      [
        {
          "hashes": [
            -68298854,
            -484477084,
            -1740098790,
          ],
          "shape": -1285230121,
        },
        {
          "hashes": [
            -68298854,
            -417462273,
          ],
          "shape": 226729144,
        },
        [
          1872,
          1909,
          1946,
        ],
        "03c80101feffffff",
      ]
    `)
  })

  it.each([
    ['a cut hash', [1, 0, 1, 9, 9]],
    ['too many hashes', [1, 0, 18, ...range(72)]],
    ['too many stubs', [1, ...range(2 * 257).fill(0)]],
  ])('rejects stubs with %s', (_, bytes) => {
    expect(decodeStubs(new ByteReader(Uint8Array.from(bytes)))).toBeNull()
  })

  it.each([
    ['a filter whose size is no power of two', topicFrame.filter, 0, 300],
    ['a filter that is too large', topicFrame.filter, 0, 524_288],
    ['a filter without its shapes', topicFrame.filter, 5, 0],
    ['a cut key', topicFrame.keys, 0, 5],
    ['a fetch without a stub', topicFrame.fetch, 1, 0],
  ])('rejects %s', (_, type, number, length) => {
    const { publisher, channel } = connect()
    const reader = new ByteReader(new Uint8Array(length))
    expect(publisher.control(channel, lane, type, number, reader)).toBe('is malformed')
  })
})

describe('a filter', () => {
  it('matches all its keys, and few others', () => {
    const bloom = new BloomFilter(new Uint8Array(filterBytesFor(5_000)))
    const matches = (room: number): boolean => bloom.has(hashOf(1, `room-${room}`))
    for (const room of range(5_000)) bloom.add(hashOf(1, `room-${room}`))
    expect(range(5_000).every(matches)).toBe(true)
    expect(range(50_000).filter((room) => matches(room + 5_000)).length).toBeLessThan(100)
  })

  it('starts after the first unwanted copy, and matches keys of another shape', () => {
    const { join, unwanted, publisher } = connect()
    join('7')
    expect(publisher.isFiltering).toBe(false)
    unwanted(1)
    const routes = [routeTo('8'), routeTo('7'), routeTo('8', undefined, ['org', 'room'])]
    expect(routes.map((route) => publisher.wants(route))).toEqual([false, true, true])
  })

  it('is withdrawn when new keys cost more than it saves', () => {
    const { join, publisher, scheduler } = filtered()
    const isFiltering = range(110).map((room) => {
      join(`new-${room}`)
      scheduler.runFor(1)
      return publisher.isFiltering
    })
    expect([isFiltering[50], isFiltering.at(-1)]).toEqual([true, false])
  })

  it('loses one busy key among many that stay', () => {
    const { join, unwanted, interest, hashOfRoom, publisher } = connect()
    for (const room of range(100)) join(String(room))
    unwanted(10)
    interest.keys.delete(hashOfRoom('7'))
    unwanted(600)
    expect(['7', '8'].map((room) => publisher.wants(routeTo(room)))).toEqual([false, true])
  })

  it('keeps a label until its last holder has gone, and matches a message with too many', () => {
    const { interest, unwanted, publisher } = connect()
    const [one, other] = [new Labels(interest, topicId), new Labels(interest, topicId)]
    for (const label of ['kept', 'closed']) one.add(label)
    for (const label of ['kept', 'kept', 'deleted']) other.add(label)
    for (const label of ['kept', 'deleted', 'closed']) other.delete(label)
    one.close()
    unwanted(10)
    const lists = [['x', 'kept'], ['closed'], ['deleted'], [], range(17).map(String)]
    const matches = lists.map((labels) => publisher.wants(routeTo('7', labels)))
    expect(matches).toEqual([true, false, false, true, true])
  })
})

describe('a new key', () => {
  it('gets a message that was published just now, but not an old one', async () => {
    const { skip, join, read, scheduler } = filtered()
    skip('old')
    scheduler.runFor(1_000)
    skip('new')
    for (const room of ['old', 'new']) join(room)
    expect(await read()).toEqual(['new'])
  })

  it('gets an old message whose copy would have waited in the socket of a blocked process', async () => {
    const { skip, join, read, scheduler } = filtered()
    skip('8')
    Object.assign(scheduler, { idleMs: () => 0 })
    scheduler.runFor(40)
    const nowMs = scheduler.nowMs.bind(scheduler)
    scheduler.nowMs = () => nowMs() + 5_000
    join('8')
    expect(await read()).toEqual(['8'])
  })

  it('gets an old message whose copy would have waited in a paused lane', async () => {
    const { skip, join, read, scheduler, stubs } = filtered()
    skip('8')
    scheduler.runFor(1_000)
    join('8')
    stubs.passed()
    expect(await read()).toEqual(['8'])
  })

  it('gets a message that follows the one which middleware still holds', async () => {
    const { skip, read, stubs, publisher } = filtered()
    stubs.delayed(new Promise(() => undefined))
    skip('8')
    publisher.flush()
    expect(await read()).toEqual(['8'])
  })

  it('gets an old message whose copy would have waited in middleware', async () => {
    const { skip, join, read, scheduler, stubs } = filtered()
    const handled = Promise.resolve()
    stubs.delayed(handled)
    scheduler.runFor(1_000)
    await handled
    skip('8')
    scheduler.runFor(900)
    join('8')
    expect(await read()).toEqual(['8'])
  })
})

it('keeps a bounded amount of messages, until their stubs were seen', async () => {
  const { keep, publisher, kept, read, stubs } = filtered()
  for (let message = keep('8'); message !== null; message = keep('8')) publisher.add(message)
  publisher.flush()
  expect(await read()).toEqual([])
  expect(kept.bytes).toBeGreaterThan(15_000)
  expect(kept.bytes).toBeLessThanOrEqual(16_384)
  stubs.confirm()
  expect(kept.bytes).toBe(0)
})
