import { parseNodeId } from '@nodosum/kernel'
import { describe, expect, it, vi } from 'vitest'
import type { Schema } from '../../src/base/standard-schema.ts'
import { Claims } from '../../src/state/claims.ts'
import { Handover } from '../../src/state/handover.ts'
import type { Page, Permission, Prepare, Pull } from '../../src/state/messages.ts'
import { Pieces } from '../../src/state/pieces.ts'
import { advance, nextTurn } from '../virtual-time.ts'
import { FakeHost, keyRanking, newCounters } from './fake-host.ts'

const anyValue: Schema = {
  '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) },
}
const ownKey = keyRanking('b', 'a', 'c')
const keyOfA = keyRanking('a', 'b', 'c')
const keyOfC = keyRanking('c', 'b', 'a')
const pageWith = (key: string): Page => ({
  values: [[key, Buffer.of(7), true]],
  busy: [],
  isLast: false,
})
const unavailable = { code: 'ERR_NODOSUM_STATE_UNAVAILABLE' }

type Reply = Partial<Permission | Page>

/** Node `b`. Unless a test scripts other replies, its peers grant every claim and have no entries. */
class Claimant extends FakeHost {
  readonly handover = new Handover(
    this.host,
    this.table,
    newCounters(),
    anyValue,
    new Pieces(this.peers, this.scheduler),
  )
  readonly checkAbsence = vi.fn()
  readonly claimed = vi.fn()
  readonly checkPeerView = (): void => {}
  readonly suspended = (): void => {}
  readonly claims: Claims = new Claims(this)
  readonly sent: ((Prepare | Pull) & { to: string })[] = []
  readonly #scripts = new Map<string, (Reply | Error | Promise<Reply>)[]>()

  override answer = async (to: string, request: Prepare | Pull): Promise<Reply> => {
    if (this.sent.push({ ...request, to }) > 500) throw new Error('too many requests')
    const boot = this.members.get(to)?.bootId ?? ''
    const reply = await this.#scripts.get(`${request.type} ${to}`)?.shift()
    if (reply instanceof Error) throw reply
    return request.type === 'pull'
      ? { values: [], busy: [], isLast: true, ...reply }
      : { answer: 'granted', boot, completed: 0, peers: [], ...reply }
  }

  get requests(): string[] {
    return this.sent.map(({ type, to }) => `${type} ${to}`)
  }

  script(request: string, ...replies: (Reply | Error | Promise<Reply>)[]): void {
    this.#scripts.set(request, replies)
  }

  /** Delays the next reply until the returned function is called. */
  delay(request: string): (reply?: Reply) => Promise<void> {
    const { promise, resolve } = Promise.withResolvers<Reply>()
    this.script(request, promise)
    return (reply = {}) => {
      resolve(reply)
      return nextTurn()
    }
  }

  holds(key = ownKey): boolean {
    return this.claims.holds(key, this.peers.candidates)
  }

  claim(): Promise<void> {
    this.claims.ensure()
    return nextTurn()
  }

  pass(durationMs: number): Promise<void> {
    return advance(this.scheduler, durationMs)
  }

  change(...change: Parameters<FakeHost['set']>): Promise<void> {
    this.set(...change)
    this.claims.viewChanged()
    return this.pass(0)
  }

  prepareFrom(node: string, changes: Partial<Prepare> = {}): Promise<Permission | Page> {
    const request = { type: 'prepare', boot: `${node}1`, stamp: 5, completed: 0, ...changes }
    return this.claims.handle(request, parseNodeId(node))
  }

  pullFrom(node: string, changes: Partial<Pull> = {}): Promise<Permission | Page> {
    const view = this.peers.candidates
    const request = { type: 'pull', boot: `${node}1`, stamp: 5, view, bytesMax: 100, stored: 0 }
    return this.claims.handle({ ...request, ...changes }, parseNodeId(node))
  }
}

/** A node that has completed its first claim and stored `ownKey`. */
async function owner(...nodes: string[]): Promise<Claimant> {
  const node = new Claimant(nodes)
  await node.claim()
  await node.pass(1_000)
  node.store(ownKey)
  node.sent.length = 0
  return node
}

describe('a claim', () => {
  it('pulls once every peer has granted it, and ends once every peer has answered', async () => {
    const node = new Claimant(['a', 'b', 'c'])
    const [grant, finish] = [node.delay('prepare c'), node.delay('pull c')]
    await node.claim()
    await node.claim()
    expect(node.requests).toEqual(['prepare a', 'prepare c'])
    expect(node.claims.isTransferring).toBe(false)
    await grant()
    expect(node.requests.slice(2)).toEqual(['pull a', 'pull c'])
    expect([node.holds(), node.claims.isTransferring]).toEqual([false, true])
    expect(node.claims.obstacle(ownKey)).toContain('still claiming')
    await finish()
    expect([node.holds(), node.claims.isTransferring]).toEqual([true, false])
    expect(node.claimed).toHaveBeenCalledOnce()
    expect(node.scheduler.pendingTimers).toBe(0)
  })

  it('stores the values of each page and confirms them in the next pull', async () => {
    const node = new Claimant(['a', 'b'])
    node.script('pull a', pageWith(ownKey))
    await node.claim()
    expect(node.table.get(ownKey)?.value).toBe(7)
    const pull = {
      to: 'a',
      type: 'pull',
      boot: 'b1',
      stamp: 1,
      view: ['a', 'b'],
      bytesMax: 100,
      takesPieces: true,
      isClear: true,
      keysMax: 40,
    }
    expect(node.sent.slice(1)).toEqual([
      { ...pull, stored: 0 },
      { ...pull, stored: 1 },
    ])
  })

  it('leaves out a key that a peer is still using, and returns for it', async () => {
    const node = new Claimant(['a', 'b'])
    node.script('pull a', { busy: [keyOfC] })
    await node.claim()
    expect([node.holds(), node.holds(keyOfC)]).toEqual([true, false])
    expect(node.claims.obstacle(keyOfC)).toBe('a call on a is still using it')
    await node.pass(10)
    expect(node.holds(keyOfC)).toBe(true)
  })

  it('asks again when it is told to wait', async () => {
    const node = new Claimant(['a', 'b'])
    node.script('prepare a', { answer: 'wait' })
    await node.claim()
    expect(node.requests).toEqual(['prepare a', 'prepare a', 'pull a'])
  })

  it('stops asking once it has failed at another peer', async () => {
    const node = new Claimant(['a', 'b', 'c'])
    node.script('prepare a', new Error('no route'))
    const answer = node.delay('prepare c')
    await node.claim()
    await answer({ answer: 'wait' })
    expect(node.requests).toEqual(['prepare a', 'prepare c'])
  })

  it('also asks a member that appears meanwhile', async () => {
    const node = new Claimant(['a', 'b'])
    const grant = node.delay('prepare a')
    await node.claim()
    await node.change('c', 'alive')
    await grant()
    expect(node.requests).toEqual(['prepare a', 'prepare c', 'pull a', 'pull c'])
  })

  it.each<[string, Reply]>([
    ['does not know this node', { answer: 'unknown' }],
    ['has restarted', { boot: 'a2' }],
    ['names an unknown member', { peers: [['d', 'd1']] }],
    ['names another process of a member', { peers: [['b', 'b0']] }],
    ['names a member whose state is not announced here', { peers: [['c', 'c1']] }],
  ])('fails without pulling if a peer %s', async (_, reply) => {
    const node = await owner('a', 'b')
    node.set('c', 'alive', { applications: [] })
    node.script('prepare a', reply)
    node.claims.suspend()
    await node.claim()
    expect(node.requests).toEqual(['prepare a'])
    expect(node.holds()).toBe(false)
    expect(node.claims.obstacle(ownKey)).toBe('cannot claim keys: a has a different member list')
  })

  it('succeeds if a peer still names a member that has failed', async () => {
    const node = new Claimant(['a', 'b'])
    node.set('c', 'failed')
    node.script('prepare a', {
      peers: [
        ['b', 'b1'],
        ['c', 'c1'],
      ],
    })
    await node.claim()
    expect(node.holds()).toBe(true)
  })

  it('is repeated after a failed pull, but not before the other pulls have ended', async () => {
    const node = new Claimant(['a', 'b', 'c'])
    node.script('pull a', new Error('no route'))
    const finish = node.delay('pull c')
    await node.claim()
    await node.pass(5_000)
    await finish()
    expect(node.holds()).toBe(false)
    await node.pass(10)
    expect(node.holds()).toBe(true)
  })

  it('backs off to two attempts a second, and tries at once when the members change', async () => {
    const node = new Claimant(['a', 'b'])
    node.script('prepare a', ...Array.from({ length: 50 }, () => new Error('no route')))
    await node.claim()
    await node.claim()
    expect(node.sent).toHaveLength(1)
    await node.pass(5_000)
    node.sent.length = 0
    await node.pass(1_000)
    expect(node.sent).toHaveLength(2)
    await node.change('a', 'suspect')
    await node.pass(10)
    expect(node.sent).toHaveLength(4)
    expect(node.scheduler.pendingTimers).toBe(1)
  })

  it.each([
    [20, 100],
    [80, 1_000],
  ])('among %i members is not repeated within %i ms', async (size, quietMs) => {
    const node = new Claimant(['a', 'b', ...Array.from({ length: size - 2 }, (_, at) => `n${at}`)])
    node.script('prepare a', new Error('no route'))
    await node.claim()
    await node.pass(quietMs - 1)
    expect(node.claimed).toHaveBeenCalledTimes(1)
    await node.pass(1)
    expect(node.claimed).toHaveBeenCalledTimes(2)
  })

  it('stops waiting for a peer that fails', async () => {
    const node = new Claimant(['a', 'b'])
    node.delay('prepare a')
    await node.claim()
    await node.change('a', 'failed')
    await node.pass(10)
    expect(node.holds()).toBe(true)
  })

  it('pulls nothing if this node has begun to drain', async () => {
    const node = new Claimant(['a', 'b'])
    const grant = node.delay('prepare a')
    await node.claim()
    await node.change('b', 'draining')
    await grant()
    expect(node.requests).toEqual(['prepare a'])
  })

  it('is needed for the keys of a draining peer, while the other keys stay in use', async () => {
    const node = await owner('a', 'b')
    const finish = node.delay('pull a')
    await node.change('a', 'draining')
    expect([node.holds(), node.holds(keyOfA)]).toEqual([true, false])
    await finish()
    expect(node.holds(keyOfA)).toBe(true)
  })

  it('stores nothing that arrives after close', async () => {
    const node = new Claimant(['a', 'b'])
    const finish = node.delay('pull a')
    await node.claim()
    node.claims.close()
    await finish(pageWith(ownKey))
    expect([node.holds(), node.has(ownKey)]).toEqual([false, false])
  })

  it('never starts after close, which discards the entries', async () => {
    const node = await owner('a', 'b')
    node.script('prepare a', new Error('no route'))
    await node.change('a', 'draining')
    node.claims.close()
    expect(node.scheduler.pendingTimers).toBe(0)
    await node.change('c', 'alive')
    expect(node.requests).toEqual(['prepare a'])
    expect([node.holds(), node.has(ownKey)]).toEqual([false, false])
  })
})

describe('the first claim', () => {
  it('waits until a joining node knows another holder', async () => {
    const node = new Claimant(['b'])
    node.isJoining = true
    await node.claim()
    expect(node.holds()).toBe(false)
    await node.change('a', 'alive')
    expect(node.holds()).toBe(true)
  })

  it.each([
    ['fails if a member has the state without having announced it', {}, false],
    ['ignores a member that does not have the state', new Error('no handler'), true],
  ])('%s', async (_, reply, isHeld) => {
    const node = new Claimant(['b'])
    node.set('a', 'alive', { applications: [] })
    node.script('prepare a', reply)
    await node.claim()
    expect(node.holds()).toBe(isHeld)
  })

  it('includes a member whose announcement arrives during the probe', async () => {
    const node = new Claimant(['b'])
    node.set('a', 'alive', { applications: [] })
    const answer = node.delay('prepare a')
    await node.claim()
    node.set('a', 'alive')
    await answer()
    expect(node.requests).toContain('pull a')
  })

  it('accepts values from peers that completed claims before this node started', async () => {
    const node = new Claimant(['a', 'b'])
    node.script('prepare a', { completed: 9 })
    await node.claim()
    expect(node.sent[1]).toMatchObject({ bytesMax: 100 })
    expect(node.holds()).toBe(true)
  })
})

describe('the claim of a peer', () => {
  it('is granted with what this node knows, and precedes its next claim', async () => {
    const node = await owner('a', 'b')
    expect(await node.prepareFrom('a')).toEqual({
      answer: 'granted',
      boot: 'b1',
      completed: 1,
      peers: [['a', 'a1']],
      isClear: true,
      isTrusted: true,
    })
    await node.change('a', 'draining')
    expect(node.sent[0]).toEqual({
      to: 'a',
      type: 'prepare',
      boot: 'b1',
      stamp: 6,
      completed: 1,
      view: ['b'],
    })
  })

  it.each([
    ['is another process', 'alive', { bootId: 'a2' }],
    ['has not announced the state', 'alive', { applications: ['carts'] }],
    ['is draining', 'draining', {}],
  ])('is refused if the member %s', async (_, state, changes) => {
    const node = await owner('a', 'b', 'c')
    node.set('a', state, changes)
    expect(await node.prepareFrom('a')).toMatchObject({ answer: 'unknown', peers: [] })
  })

  it.each([
    ['c', 0, 'prepare a', 'granted'],
    ['a', 1, 'prepare a', 'granted'],
    ['c', 1, 'prepare a', 'wait'],
    ['a', 2, 'prepare a', 'wait'],
    ['a', 0, 'pull a', 'wait'],
  ])(
    'from %s with stamp %i, while b awaits "%s" with stamp 1, is told "%s"',
    async (from, stamp, awaited, answer) => {
      const node = new Claimant(['a', 'b', 'c'])
      node.delay(awaited)
      await node.claim()
      const reply = node.prepareFrom(from, { stamp })
      await node.pass(500)
      expect(await reply).toMatchObject({ answer })
    },
  )

  it('is granted as soon as the claim of this node ends', async () => {
    const node = new Claimant(['a', 'b'])
    const finish = node.delay('pull a')
    await node.claim()
    const answered = vi.fn()
    void node.prepareFrom('a').then(answered)
    await node.pass(499)
    await finish()
    expect(answered.mock.calls).toMatchObject([[{ answer: 'granted' }]])
  })

  it('cannot pull as an unknown process, or while this node pulls with another view', async () => {
    const node = new Claimant(['a', 'b'])
    await expect(node.pullFrom('a', { boot: 'a2' })).rejects.toMatchObject(unavailable)
    node.delay('pull a')
    await node.claim()
    await expect(node.pullFrom('a', { view: ['a'] })).rejects.toMatchObject(unavailable)
  })

  it('takes only its own keys, which this node must claim to use again', async () => {
    const node = await owner('b')
    node.store(keyOfA)
    node.set('a', 'alive')
    expect(await node.pullFrom('a')).toEqual(pageWith(keyOfA))
    node.set('a', 'draining')
    expect([node.has(ownKey), node.has(keyOfA)]).toEqual([true, false])
    expect([node.holds(), node.holds(keyOfA)]).toEqual([true, false])
  })

  it('takes all keys if its view lacks this node', async () => {
    const node = await owner('a', 'b')
    expect(await node.pullFrom('a', { view: ['a'] })).toEqual(pageWith(ownKey))
    expect(node.holds()).toBe(false)
  })

  it.each([
    ['continues after the previous page', 5, []],
    ['starts over with a new stamp', 6, [keyOfC]],
  ])('%s', async (_, stamp, busy) => {
    const node = await owner('a', 'b')
    node.table.lock(node.store(keyOfC))
    expect(await node.pullFrom('a', { view: ['a'] })).toMatchObject({ busy: [keyOfC] })
    expect(await node.pullFrom('a', { view: ['a'], stamp })).toEqual({
      values: [],
      busy,
      isLast: true,
    })
  })

  it.each([
    [0, 1],
    [1, 0],
    [9, 0],
  ])('that reports %i stored values of one leaves %i unconfirmed', async (stored, unconfirmed) => {
    const node = await owner('a', 'b', 'c')
    node.store(keyOfA)
    await node.pullFrom('a')
    expect([node.claims.inFlight, node.claims.isTransferring]).toEqual([1, true])
    await node.pullFrom('a', { stored })
    expect([node.claims.inFlight, node.claims.isTransferring]).toEqual([0, false])
    expect(node.handover.unconfirmed).toBe(unconfirmed)
  })

  it.each<[string, (node: Claimant) => Promise<void>]>([
    ['has been silent for 30 seconds', (node) => node.pass(1)],
    ['fails', (node) => node.change('a', 'failed')],
    [
      'restarts without the state',
      (node) => node.change('a', 'alive', { bootId: 'a2', applications: [] }),
    ],
  ])('counts as a transfer until the peer %s', async (_, end) => {
    const node = await owner('a', 'b')
    node.store(keyOfA)
    await node.pullFrom('a')
    await node.change('a', 'suspect')
    await node.pass(29_999)
    expect(node.claims.isTransferring).toBe(true)
    await end(node)
    expect(node.claims.isTransferring).toBe(false)
  })
})

describe('a claim that a peer has completed', () => {
  it('changes nothing if this node took part', async () => {
    const node = await owner('a', 'b')
    await node.pullFrom('a', { stamp: 5 })
    await node.prepareFrom('a', { stamp: 6, completed: 5 })
    expect([node.holds(), node.has(ownKey)]).toEqual([true, true])
  })

  it('discards the entries once if this node took no part', async () => {
    const node = await owner('a', 'b')
    await node.prepareFrom('a', { completed: 4 })
    expect([node.holds(), node.has(ownKey)]).toEqual([false, false])
    node.store(ownKey)
    await node.prepareFrom('a', { completed: 4 })
    expect(node.has(ownKey)).toBe(true)
  })

  it('is noticed in the answer to a claim', async () => {
    const node = await owner('a', 'b')
    node.script('prepare a', { completed: 4 })
    await node.change('a', 'draining')
    expect(node.has(ownKey)).toBe(false)
  })

  it('is not mistaken for a claim of its previous process', async () => {
    const node = await owner('a', 'b')
    await node.pullFrom('a', { stamp: 5 })
    node.set('a', 'alive', { bootId: 'a2' })
    await node.prepareFrom('a', { boot: 'a2', completed: 1 })
    expect(node.has(ownKey)).toBe(false)
  })

  it('is found by asking a new peer, one request at a time, until it answers', async () => {
    const node = await owner('a', 'b')
    node.script('prepare c', new Error('no route'))
    await node.change('c', 'alive')
    const answer = node.delay('prepare c')
    node.claims.checkNewPeers()
    node.claims.checkNewPeers()
    await answer({ completed: 1 })
    node.claims.checkNewPeers()
    expect(node.sent).toMatchObject([
      { to: 'c', stamp: 0 },
      { to: 'c', stamp: 0 },
    ])
    expect(node.has(ownKey)).toBe(false)
  })

  it.each([
    ['c2', 'c1'],
    ['c1', 'c2'],
  ])('is ignored if %s reports it while %s is the member', async (boot, bootId) => {
    const node = await owner('b')
    const answer = node.delay('prepare c')
    await node.change('c', 'alive')
    node.set('c', 'alive', { bootId })
    await answer({ boot, completed: 1 })
    expect(node.has(ownKey)).toBe(true)
  })
})

describe('a node that may have been away', () => {
  it('gives no value to a peer', async () => {
    const node = await owner('a', 'b')
    node.store(keyOfA)
    node.checkAbsence.mockImplementationOnce(() => node.claims.doubt())
    expect(await node.pullFrom('a')).toMatchObject({ values: [] })
    expect([node.holds(), node.has(ownKey), node.has(keyOfA)]).toEqual([false, true, false])
  })

  it.each([
    ['keeps', 'was reset for that absence', { resetAgoMs: 500, refutations: 0 }],
    ['discards', 'was reset before that absence', { resetAgoMs: 5_000, refutations: 0 }],
    ['discards', 'was accused after its reset', { resetAgoMs: 500, refutations: 1 }],
    ['discards', 'was not reset', { resetAgoMs: null, refutations: 0 }],
  ])('%s its entries at the report of an absence if it %s', async (verb, _, history) => {
    const node = await owner('a', 'b')
    if (history.resetAgoMs !== null) node.claims.reset()
    await node.pass(history.resetAgoMs ?? 0)
    node.store(ownKey)
    node.counters.refutations += history.refutations
    node.claims.wasAway(4_000)
    expect([node.holds(), node.has(ownKey)]).toEqual([false, verb === 'keeps'])
  })

  it('asks for no values until it has completed a claim', async () => {
    const node = await owner('a', 'b')
    const grant = node.delay('prepare a')
    await node.change('a', 'draining')
    node.checkAbsence.mockImplementationOnce(() => node.claims.doubt())
    await grant()
    await node.pass(1_000)
    node.claims.suspend()
    await node.claim()
    expect(
      node.sent.flatMap((request) => (request.type === 'pull' ? request.bytesMax : [])),
    ).toEqual([0, 0, 100])
  })

  it.each([
    ['keeps', 'suspend', true],
    ['discards', 'doubt', false],
  ] as const)('%s the values in flight after %s(), and claims again', async (_, event, isKept) => {
    const node = new Claimant(['a', 'b'])
    const finish = node.delay('pull a')
    await node.claim()
    node.claims[event]()
    await finish(pageWith(ownKey))
    expect([node.holds(), node.has(ownKey)]).toEqual([false, isKept])
    await node.pass(10)
    expect(node.holds()).toBe(true)
  })

  it('distrusts a claim during whose last pull it was paused', async () => {
    const node = new Claimant(['a', 'b'])
    const finish = node.delay('pull a')
    await node.claim()
    node.checkAbsence.mockImplementationOnce(() => node.claims.reset())
    await finish()
    expect(node.holds()).toBe(false)
  })
})

describe('a later claim', () => {
  const clear = { isClear: true }
  const gained = keyRanking('a', 'b', 'c', 'd')

  /** An owner whose peers have each said that they are clear, except for the named ones. */
  async function amongClear(...unclear: string[]): Promise<Claimant> {
    const node = new Claimant(['a', 'b', 'c', 'd'])
    for (const peer of ['a', 'c', 'd'])
      if (!unclear.includes(peer)) node.script(`pull ${peer}`, clear)
    await node.claim()
    await node.pass(1_000)
    node.sent.length = 0
    return node
  }

  it.each([
    ['draining', ['prepare a', 'pull a']],
    ['left', []],
    ['failed', []],
  ])('for the keys of a peer that is %s spares the others', async (state, requests) => {
    const node = await amongClear()
    await node.change('a', state)
    expect([node.requests, node.holds(gained)]).toEqual([requests, true])
    expect(await node.prepareFrom('c')).toMatchObject({ completed: 1 })
  })

  it('tells a peer that it has left out, also after one that has spared it', async () => {
    const node = await amongClear()
    await node.change('d', 'left')
    await node.change('a', 'failed')
    node.set('a', 'alive')
    expect(await node.prepareFrom('a')).toMatchObject({ completed: 3 })
    expect(await node.prepareFrom('c')).toMatchObject({ completed: 1 })
  })

  it('returns to a draining peer alone for a key that is still in use', async () => {
    const node = await amongClear()
    node.script('pull a', { busy: [gained] })
    await node.change('a', 'draining')
    expect(node.holds(gained)).toBe(false)
    await node.pass(10)
    expect(node.requests).toEqual(['prepare a', 'pull a', 'prepare a', 'pull a'])
    expect(node.holds(gained)).toBe(true)
  })

  it('spares a peer that had no key when it pulled from this node', async () => {
    const node = await amongClear('c', 'd')
    await node.pullFrom('c', clear)
    await node.pullFrom('d')
    await node.change('a', 'failed')
    expect(node.requests).toEqual(['prepare d', 'pull d'])
  })

  it.each<[string, (node: Claimant) => unknown]>([
    ['this node may have been away', (node) => node.claims.suspend()],
    ['a peer has taken all keys of this node', (node) => node.pullFrom('c', { view: ['c', 'd'] })],
    [
      'that peer has been away',
      async (node) => {
        await node.change('d', 'failed')
        await node.change('d', 'alive')
      },
    ],
  ])('asks a clear peer if %s', async (_, prepare) => {
    const node = await amongClear()
    await prepare(node)
    await node.change('a', 'failed')
    expect(node.requests).toContain('pull d')
  })

  it('only asks after a suspension, unless a peer cannot confirm that it is clear', async () => {
    const node = await amongClear()
    for (const peer of ['a', 'c']) node.script(`prepare ${peer}`, clear)
    node.claims.suspend()
    await node.claim()
    expect(node.requests).toEqual(['prepare a', 'prepare c', 'prepare d', 'pull d'])
    expect(node.holds()).toBe(true)
    expect(await node.prepareFrom('c')).toMatchObject({ completed: 1 })
  })

  it.each<[string, Reply, number[]]>([
    ['a few peers and the suspects, if they have kept this node', clear, [3, 4]],
    ['every peer, if one has not', {}, [9]],
  ])('after an accusation asks %s', async (_, reply, counts) => {
    const peers = [...'acdefghij']
    const node = new Claimant(['b', ...peers])
    for (const peer of peers) node.script(`pull ${peer}`, clear)
    await node.claim()
    await node.pass(1_000)
    node.sent.length = 0
    for (const peer of peers) node.script(`prepare ${peer}`, reply)
    node.set('j', 'suspect')
    node.claims.accused()
    expect(node.holds()).toBe(false)
    await node.claim()
    const asked = node.requests.filter((request) => request.startsWith('prepare'))
    expect(asked).toContain('prepare j')
    expect(counts).toContain(asked.length)
    expect(node.holds()).toBe(true)
  })

  it.each(['draining', 'failed'])('ends the confirmation to a peer that was %s', async (state) => {
    const node = await amongClear()
    await node.change('a', state)
    await node.change('a', 'alive')
    expect(await node.prepareFrom('a')).not.toHaveProperty('isClear')
    expect(await node.prepareFrom('c')).toMatchObject(clear)
  })

  it('lets the pull of a spared peer with another view wait for its end', async () => {
    const node = await amongClear()
    const finish = node.delay('pull a')
    await node.change('a', 'draining')
    const page = node.pullFrom('c', { view: ['a', 'b', 'c', 'd'] })
    await finish()
    expect(await page).toMatchObject({ isLast: true })
  })

  it('asks every peer after all if another takes all keys of this node meanwhile', async () => {
    const node = await amongClear()
    const grant = node.delay('prepare a')
    await node.change('a', 'draining')
    await node.pullFrom('c', { view: ['c', 'd'] })
    await grant()
    expect(node.requests).toEqual(
      ['prepare', 'pull'].flatMap((type) => ['a', 'c', 'd'].map((peer) => `${type} ${peer}`)),
    )
  })
})

describe('the last page for a peer', () => {
  it.each<[string, (node: Claimant) => unknown, boolean]>([
    ['has only its own keys left', () => undefined, true],
    [
      'keeps a key for a third node, in which the peer ranks lower',
      (node) => node.store(keyOfC),
      true,
    ],
    [
      'keeps a key for a third node, in which the peer is next',
      (node) => node.store(keyRanking('c', 'a', 'b')),
      false,
    ],
    ['withholds a key of the peer', (node) => node.handover.reservations.add(keyOfA, node), false],
  ])('says whether this node is clear if it %s', async (_, prepare, isClear) => {
    const node = await owner('a', 'b', 'c')
    prepare(node)
    const page = (await node.pullFrom('a')) as Page
    expect([page.isLast, page.isClear === true]).toEqual([true, isClear])
  })
})

describe("claims of nodes that are in each other's view", () => {
  it.each([
    ['takes part', ['a', 'b', 'c'], true],
    ['does not know of a third node', ['a', 'b'], true],
    ['has left this node out', ['a', 'c'], false],
  ])('overlap only then, while this node pulls and the peer %s', async (_, view, isShared) => {
    const node = new Claimant(['a', 'b', 'c'])
    node.delay('pull c')
    await node.claim()
    const permission = node.prepareFrom('a', { view })
    await node.pass(500)
    expect(await permission).toMatchObject({ answer: isShared ? 'granted' : 'wait' })
    expect(await node.pullFrom('a', { view }).catch(() => null)).toEqual(
      isShared ? expect.objectContaining({ isLast: true }) : null,
    )
  })

  it('do not overlap if the peer has appeared since this node began to pull', async () => {
    const node = new Claimant(['b', 'c'])
    node.delay('pull c')
    await node.claim()
    await node.change('a', 'alive')
    await expect(node.pullFrom('a')).rejects.toMatchObject(unavailable)
  })

  it('go on if a third node leaves before they pull', async () => {
    const node = new Claimant(['a', 'b', 'c'])
    const grant = node.delay('prepare a')
    await node.claim()
    await node.prepareFrom('a', { view: ['a', 'b', 'c'] })
    node.set('c', 'draining')
    await grant()
    expect(node.holds()).toBe(true)
  })

  it('start over if one of them leaves the view before they pull', async () => {
    const node = new Claimant(['a', 'b'])
    const grant = node.delay('prepare a')
    await node.claim()
    expect(await node.prepareFrom('a', { view: ['a', 'b'] })).toMatchObject({ isShared: true })
    node.set('a', 'draining')
    await grant()
    expect(node.requests).toEqual(['prepare a'])
  })
})

describe('a key that a call wants during a claim', () => {
  it.each<[string, Reply, boolean]>([
    ['is usable once the peer has given it up', { served: 1 }, true],
    ['waits while the peer uses it', { served: 1, busy: [ownKey] }, false],
    ['waits for the last page if the peer does not serve it first', {}, false],
  ])('%s', async (_, reply, isUsable) => {
    const node = new Claimant(['a', 'b'])
    node.claimed.mockImplementation(() => node.holds())
    node.script('pull a', { isLast: false }, { ...reply, isLast: false }, new Promise(() => null))
    await node.claim()
    expect(node.sent[2]).toMatchObject({ wanted: [ownKey] })
    expect(node.holds()).toBe(isUsable)
    expect(await node.prepareFrom('a', { view: ['a', 'b'] })).toMatchObject({
      completed: Number(isUsable),
    })
  })
})

describe('a key that a message handler has reserved', () => {
  it('is withheld from its new owner for three seconds, even without an entry', async () => {
    const node = await owner('a', 'b')
    node.handover.reservations.add(keyOfA, node)
    expect(await node.pullFrom('a')).toMatchObject({ busy: [keyOfA] })
    await node.pass(3_000)
    expect(await node.pullFrom('a', { stamp: 6 })).toMatchObject({ busy: [] })
    expect(node.handover.reservations.has(keyOfA, node)).toBe(false)
  })
})
