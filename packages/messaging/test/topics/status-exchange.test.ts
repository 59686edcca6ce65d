import { parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it, vi } from 'vitest'
import { Waits } from '../../src/base/waits.ts'
import type { MessageContext } from '../../src/contracts/handler-context.ts'
import type { TopicDependencies } from '../../src/topics/dependencies.ts'
import { HeldGaps } from '../../src/topics/held-gaps.ts'
import { PeerTable } from '../../src/topics/peer-table.ts'
import { StatusExchange } from '../../src/topics/status-exchange.ts'
import type { TopicTable } from '../../src/topics/topic-table.ts'
import type { Status } from '../../src/topics/topic-wire.ts'
import { advance, nextTurn } from '../virtual-time.ts'

const id = 'shop/priced'

function status(fields: object = {}): Status {
  return {
    bootId: 'a1',
    version: 0,
    topics: [],
    nowMs: 0,
    skipped: [],
    present: [],
    departed: [],
    cutOff: [],
    hasEnded: false,
    isPublisher: true,
    witnessed: [],
    ...fields,
  }
}

/** A node whose only peer is `a`, for which `request` answers. */
function setup() {
  const scheduler = simulatedScheduler()
  const members = [{ nodeId: 'a', bootId: 'a1', state: 'alive' }]
  const session = { peerBootId: 'a1', uri: '' }
  const request = vi.fn(async (_node: string, _status: Status) => status())
  const directory = { processes: () => members, isPresent: () => false, isJoining: false }
  const deps = {
    environment: {
      self: 'b',
      bootId: 'b1',
      scheduler,
      directory,
      waits: new Waits(scheduler),
      options: { sendTimeoutMs: 30_000 },
    },
    links: { problem: () => null, open: async () => ({ session }) },
    channel: { application: { request: (node: string, sent: Status) => request(node, sent) } },
  } as unknown as TopicDependencies
  const topic = { id, lastPublishMs: null as number | null }
  const held = new HeldGaps(scheduler)
  const gaps: string[] = []
  const audience = [{ report: (reason: string) => gaps.push(reason) }]
  const events = {
    topicsChanged: vi.fn(),
    isClosed: () => false,
    keepsMessages: () => false,
    discovered: vi.fn(),
    turnCame: vi.fn(),
    skipped: vi.fn(),
    overlooked: vi.fn(),
    peersChanged: () => held.review(),
    hasEnded: vi.fn(() => false),
  }
  const peers: PeerTable = new PeerTable(deps.environment, {
    gap: (reason, peer) => held.add(reason, peer, audience),
    presenceChanged: vi.fn(),
    refreshed: () => exchange.sync(),
  })
  const exchange = new StatusExchange(
    deps,
    peers,
    { byId: new Map([[id, topic]]) } as unknown as TopicTable,
    events,
  )
  peers.refresh()
  const receive = (fields: object, from = 'a') =>
    exchange.respond(status(fields), { from, identity: null } as MessageContext)
  const durationOf = async (work: Promise<unknown> | null): Promise<number | undefined> => {
    const startMs = scheduler.nowMs()
    const duration = work?.then(() => scheduler.nowMs() - startMs)
    await advance(scheduler, 6_000)
    return await duration
  }
  return {
    scheduler,
    members,
    directory,
    session,
    request,
    topic,
    events,
    gaps,
    peers,
    exchange,
    receive,
    durationOf,
  }
}

describe('a subscription', () => {
  it('is announced once when it begins and once when it ends', async () => {
    const { exchange, request, durationOf } = setup()
    expect(await durationOf(exchange.add(id, 1_000))).toBe(0)
    exchange.remove([id])
    await nextTurn()
    expect(request.mock.calls).toMatchObject([
      ['a', { version: 1, topics: [id] }],
      ['a', { version: 2, topics: [] }],
    ])
  })

  it('is repeated with backoff until the right process confirms it', async () => {
    const { exchange, request, durationOf } = setup()
    request
      .mockRejectedValueOnce(new Error('no route'))
      .mockResolvedValueOnce(status({ bootId: 'a2' }))
    expect(await durationOf(exchange.add(id, 1_000))).toBe(150)
  })

  it('waits for a silent peer only once', async () => {
    const { exchange, request, durationOf } = setup()
    request.mockRejectedValue(new Error('no route'))
    expect(await durationOf(exchange.add(id, 1_000))).toBe(1_000)
    expect(await durationOf(exchange.add('shop/sold', 1_000))).toBe(0)
  })

  it('waits while this node is joining', async () => {
    const { exchange, directory, durationOf } = setup()
    directory.isJoining = true
    expect(await durationOf(exchange.add(id, 1_000))).toBe(1_000)
  })

  it('waits until this node has learned of the members that a peer names', async () => {
    const { scheduler, members, peers, exchange, request, durationOf } = setup()
    request.mockResolvedValue(status({ present: ['c1'] }))
    scheduler.after(300, () => {
      members.push({ nodeId: 'c', bootId: 'c1', state: 'left' })
      peers.refresh()
    })
    expect(await durationOf(exchange.add(id, 1_000))).toBe(300)
  })
})

describe('a publisher', () => {
  it('first fetches the topics of the peers that have sent none', async () => {
    const { exchange, peers, request } = setup()
    request.mockResolvedValue(status({ topics: [id] }))
    await exchange.discover(1_000)
    expect(peers.all[0]?.topics.has(id)).toBe(true)
  })

  it('waits until a subscriber that was told otherwise knows that it publishes', async () => {
    const { exchange, request, receive, durationOf } = setup()
    expect(receive({ topics: [id] }).isPublisher).toBe(false)
    request.mockRejectedValueOnce(new Error('no route'))
    expect(exchange.discover(1_000)).toBeNull()
    expect(await durationOf(exchange.announced())).toBe(50)
    expect(request.mock.lastCall?.[1].isPublisher).toBe(true)
  })

  it('limits its wait for a frozen subscriber when a witness has confirmed', async () => {
    const { exchange, receive, durationOf } = setup()
    receive({ bootId: 'c1', topics: [id] }, 'c')
    void exchange.discover(1_000)
    expect(await durationOf(exchange.announced())).toBe(250)
  })

  it('names the lost processes that it, or a witness, knows to have published', () => {
    const { members, receive } = setup()
    receive({ isPublisher: false })
    members[0] = { nodeId: 'a', bootId: 'a1', state: 'failed' }
    expect(receive({ bootId: 'c1' }, 'c').witnessed).toEqual([])
    expect(receive({ bootId: 'c1', witnessed: ['a1'] }, 'c').witnessed).toEqual(['a1'])
  })

  it('tells a subscriber of its last publish before it knew of the subscription', () => {
    const { topic, receive } = setup()
    topic.lastPublishMs = 5
    expect(receive({}).skipped).toEqual([])
    expect(receive({ version: 1, topics: [id] }).skipped).toEqual([[id, 5]])
    topic.lastPublishMs = 9
    expect(receive({ version: 2, topics: [id] }).skipped).toEqual([[id, 5]])
  })

  it('signs off with its last publish, even to a peer that has not subscribed', async () => {
    const { exchange, events, topic, request } = setup()
    topic.lastPublishMs = 5
    events.hasEnded.mockReturnValue(true)
    exchange.sync()
    expect(exchange.isSignedOff).toBe(false)
    await nextTurn()
    expect(exchange.isSignedOff).toBe(true)
    expect(request.mock.calls).toMatchObject([['a', { hasEnded: true, skipped: [[id, 5]] }]])
  })
})

describe('a received status', () => {
  it('does not undo a newer one', () => {
    const { peers, events, receive } = setup()
    receive({ version: 2, topics: [id] })
    receive({ version: 1 })
    expect(peers.all[0]?.topics.has(id)).toBe(true)
    expect(events.topicsChanged).toHaveBeenCalledOnce()
  })

  it("reports what this node has missed once, on this node's clock", () => {
    const { scheduler, events, receive } = setup()
    for (let copy = 0; copy < 2; copy++) {
      scheduler.runFor(1_000)
      receive({
        nowMs: 9_000,
        skipped: [
          [id, 8_900],
          ['shop/unused', 8_900],
        ],
        departed: [['x', 'x1', 8_800]],
        cutOff: [['y', 'y1', 8_700, false]],
      })
    }
    expect(events.skipped.mock.calls).toMatchObject([[id, 900, { nodeId: 'a' }]])
    expect(events.overlooked.mock.calls).toEqual([
      ['x', 800],
      ['y', 700],
    ])
  })

  it.each([
    ['a client', 'c', { isClient: true, bootId: 'c1' }],
    ['a peer that signs off', 'a', { hasEnded: true }],
  ])('from %s makes no subscription wait for it', async (_, from, fields) => {
    const { exchange, request, receive, durationOf } = setup()
    receive(fields, from)
    expect(await durationOf(exchange.add(id, 1_000))).toBe(0)
    expect(request.mock.calls.map(([node]) => node)).not.toContain(from)
  })

  it('is rejected if it is malformed', () => {
    expect(() => setup().receive({ topics: [1] })).toThrow('malformed topic status')
  })
})

describe('the gap for a failed member that is not known to publish', () => {
  const silent = { isPublisher: false }

  async function subscribed() {
    const node = setup()
    node.request.mockResolvedValue(status(silent))
    await node.exchange.add(id, 1_000)
    const change = async (state: string, bootId = 'a1'): Promise<void> => {
      node.members[0] = { nodeId: 'a', bootId, state }
      node.peers.refresh()
      await nextTurn()
    }
    return { ...node, change }
  }

  it.each([
    ['has published nothing', silent, []],
    ['has published meanwhile', { version: 1, isPublisher: true }, ['failed', 'back']],
  ])('is decided by its reply when it returns and %s', async (_, reply, expected) => {
    const { scheduler, request, gaps, change } = await subscribed()
    await change('failed')
    request.mockResolvedValue(status(reply))
    await change('alive')
    expect(gaps).toEqual(expected)
    await advance(scheduler, 20_000)
    expect(gaps).toEqual(expected)
  })

  it('is reported if the first status of the member does not say whether it publishes', async () => {
    const { members, peers, exchange, gaps } = setup()
    for (const state of ['failed', 'alive']) {
      members[0] = { nodeId: 'a', bootId: 'a1', state }
      peers.refresh()
    }
    await exchange.add(id, 1_000)
    expect(gaps).toEqual(['failed', 'back'])
  })

  it('is not omitted for a status from before its return', async () => {
    const { scheduler, exchange, request, receive, gaps, change } = await subscribed()
    const delayed = Promise.withResolvers<Status>()
    request.mockReturnValueOnce(delayed.promise).mockRejectedValue(new Error('no route'))
    exchange.remove([id])
    await nextTurn()
    await change('failed')
    await change('alive')
    receive(silent)
    delayed.resolve(status(silent))
    await advance(scheduler, 15_000)
    expect(gaps).toEqual(['failed', 'back'])
  })

  it('is followed by `back` if the member returns after 15 s', async () => {
    const { scheduler, gaps, change } = await subscribed()
    await change('failed')
    await advance(scheduler, 14_999)
    expect(gaps).toEqual([])
    await advance(scheduler, 1)
    await change('alive')
    expect([gaps[0], gaps.at(-1)]).toEqual(['failed', 'back'])
  })

  it.each(['exit', 'restart', 'witness'])('waits no longer after its %s', async (evidence) => {
    const { peers, receive, gaps, change } = await subscribed()
    await change('failed')
    if (evidence === 'exit') peers.exited(parseNodeId('a'), 'a1')
    else if (evidence === 'restart') await change('alive', 'a2')
    else receive({ bootId: 'c1', witnessed: ['a1'] }, 'c')
    expect(gaps).toEqual(['failed'])
  })
})
