import { afterEach, describe, expect, it } from 'vitest'
import { FakeCluster } from './fake-cluster.ts'

let cluster = new FakeCluster([])
const three = (): FakeCluster => {
  cluster = new FakeCluster(['a', 'b', 'c'])
  return cluster
}

afterEach(() => cluster.close())

describe('the cluster report', () => {
  it('includes the stats of all nodes, whichever node is queried', async () => {
    const { scheduler } = three()
    for (let second = 0; second < 8; second += 1) {
      for (const name of ['a', 'b']) cluster.node(name).answers(10)
      await cluster.pass(1)
    }
    const reports = await Promise.all(
      ['a', 'c'].map((name) => cluster.node(name).service.watch.report()),
    )
    for (const report of reports) {
      expect(report.verdict).toMatchObject({ level: 'well', title: 'All 3 nodes are healthy' })
      expect(report.account).toMatchObject({ accepted: 160, delivered: 160, missing: [] })
      expect(report.nodes.a).toMatchObject({ state: 'alive', isAnswering: true, requestsPerS: 10 })
      expect(report.nodes.c).toMatchObject({ requestsPerS: 0 })
      expect(report.signals.answeredPerS).toBe(20)
      expect(report.signals.p50Ms).toBeCloseTo(5.5)
      expect(report.silent).toEqual([])
    }
    const { answeredPerS, atMs } = await cluster.node('a').service.watch.history()
    expect(answeredPerS.reduce((sum, one) => sum + one, 0)).toBe(160)
    expect(atMs.at(-1)).toBeLessThanOrEqual(scheduler.wallMs())
  })

  it('does not call a node busy because of its first few milliseconds', async () => {
    const { scheduler } = three()
    scheduler.runFor(1_990 - (scheduler.wallMs() % 1_000))
    const late = cluster.add('d')
    late.process = { ...late.process, busy: 1 }
    const busy = async () => (await late.service.watch.report()).nodes.d?.room?.busy
    scheduler.runFor(20)
    expect(await busy()).toBe(0)
    await cluster.pass(2)
    expect(await busy()).toBe(1)
  })

  it('includes the last report of a node that crashed while no client was watching', async () => {
    three()
    cluster.node('b').process = { ...cluster.node('b').process, heapBytes: 980e6 }
    cluster.node('b').answers(7)
    await cluster.pass(5)
    cluster.kill('b')
    cluster.node('a').orders = { ...cluster.node('a').orders, resent: 3 }
    await cluster.pass(12)
    const { verdict, nodes, account } = await cluster.node('c').service.watch.report()
    expect(verdict.title).toBe('2 of 3 nodes are healthy')
    expect(verdict.happened).toEqual([
      {
        node: 'b',
        text: 'failed 12 s ago; 3 requests rerouted to other nodes; no call to it is known to be lost.',
      },
    ])
    expect(verdict.why).toBe(
      'Probably out of memory: its heap was at 980 of 1,000 MB when it last reported.',
    )
    expect(nodes.b).toMatchObject({ state: 'failed', isAnswering: false, requestsPerS: null })
    expect(account).toMatchObject({ accepted: 7, ended: ['b'] })
    const events = await cluster.node('c').service.watch.events()
    const told = events.filter(({ by, event }) => by === 'c' || event === 'connection.lost')
    expect(new Set(told.map(({ text }) => text))).toEqual(
      new Set([
        '3 requests to b rerouted to other nodes',
        'b declared failed',
        'last response from b',
      ]),
    )
  })

  it('lists unresponsive nodes and continues without them', async () => {
    three()
    await cluster.pass(2)
    cluster.node('b').isAnswering = false
    const report = await cluster.node('a').service.watch.report()
    expect(report).toMatchObject({ asked: 3, silent: ['b'] })
    expect(report.verdict.level).toBe('well')
    expect(report.verdict.canWait[0]?.text).toContain('b did not report stats')
  })

  it('does not blame a late response for a node without admin', async () => {
    three().node('b').hasAdmin = false
    await cluster.pass(2)
    const { verdict, nodes } = await cluster.node('a').service.watch.report()
    expect(nodes.b?.isWithoutAdmin).toBe(true)
    expect(verdict.canWait[0]?.text).toContain('admin is not enabled on b')
    expect(JSON.stringify(verdict)).not.toContain('in time')
  })

  it('reports the sides of a network partition', async () => {
    three()
    const members = cluster.node('c').members()
    cluster.node('c').members = () =>
      members.map((member) => (member.nodeId === 'c' ? member : { ...member, state: 'failed' }))
    const { sides, verdict } = await cluster.node('a').service.watch.report()
    expect(sides).toEqual([['a', 'b'], ['c']])
    expect(verdict.happened[0]?.text).toContain('a and b see different members than c')
  })

  it('polls once a second while a client is watching, then stops', async () => {
    three()
    let asked = 0
    const node = cluster.node('a')
    const { ask } = node
    node.ask = (peer, request) => {
      if ('get' in (request as object)) asked += 1
      return ask.call(node, peer, request)
    }
    const stop = node.service.watch.watch(() => undefined)
    await cluster.pass(5)
    expect(asked).toBe(10)
    stop()
    await cluster.pass(30)
    const before = asked
    await cluster.pass(30)
    expect(asked).toBe(before)
  })

  it('fetches the links of a large cluster every ten seconds', async () => {
    cluster = new FakeCluster(Array.from({ length: 30 }, (_, index) => `n${index}`))
    const link = { kind: 'quic', rttMs: 1, sentPackets: null, lostPackets: null, problem: null }
    const node = cluster.node('n0')
    const rates = new Set<number | undefined>()
    const stop = node.service.watch.watch(({ links }) => rates.add(links.n1?.n2?.messagesPerS))
    for (let second = 0; second < 25; second += 1) {
      cluster.node('n1').statsOverrides = { links: { n2: { ...link, sentMessages: second * 7 } } }
      await cluster.pass(1)
    }
    stop()
    expect([...rates]).toEqual([0, 7])
  })

  it('stops pushing reports to nodes without an admin service', async () => {
    three()
    cluster.node('a').process = { ...cluster.node('a').process, busy: 0.9 }
    cluster.node('b').hasAdmin = false
    await cluster.pass(6)
    // The first push to a peer takes two requests.
    expect(cluster.node('a').asked).toEqual(['b', 'c', 'c', 'c', 'c', 'c'])
  })

  it('pushes a report every 30 s when idle, and at once after a change', async () => {
    const node = three().node('a')
    await cluster.pass(5)
    node.asked = []
    await cluster.pass(60)
    expect(node.asked).toHaveLength(2)
    node.asked = []
    node.answers(1)
    await cluster.pass(2)
    expect(node.asked.toSorted()).toEqual(['b', 'c'])
    node.process = { ...node.process, heapBytes: 900e6 }
    await cluster.pass(2)
    expect(node.asked).toHaveLength(4)
  })

  it('pushes one report a second when busy, alternating between two peers', async () => {
    cluster = new FakeCluster(['a', 'b', 'c', 'd'])
    for (const node of [cluster.node('a'), cluster.node('d')]) {
      node.process = { ...node.process, busy: 0.9 }
    }
    await cluster.pass(5)
    expect(cluster.node('a').asked).toEqual(['b', 'b', 'c', 'c', 'b', 'c'])
    expect(cluster.node('d').asked).toEqual(['a', 'a', 'b', 'b', 'a', 'b'])
  })

  it('keeps polling after a malformed response', async () => {
    three()
    const node = cluster.node('a')
    const { ask } = node
    let isReadable = false
    node.ask = async (peer, request) => {
      const answer = (await ask.call(node, peer, request)) as { report?: object } | undefined
      if (isReadable || answer?.report === undefined) return answer
      return { ...answer, report: { ...answer.report, applications: { orders: null } } }
    }
    const titles: string[] = []
    const stop = node.service.watch.watch(({ verdict }) => titles.push(verdict.title))
    await cluster.pass(3)
    expect(titles).toEqual([])
    isReadable = true
    await cluster.pass(10)
    stop()
    expect(titles.at(-1)).toBe('All 3 nodes are healthy')
  })

  it('does not report a node as busy before its first sample', async () => {
    cluster = new FakeCluster(['a'])
    const { nodes } = await cluster.node('a').service.watch.report()
    expect(nodes.a?.room?.busy).toBe(0)
  })

  it('reports "starting" before the node has joined', async () => {
    three()
    cluster.node('a').node = null
    const { verdict } = await cluster.node('a').service.watch.report()
    expect(verdict).toMatchObject({ level: 'starting', title: 'a is starting' })
  })
})

describe('an open page', () => {
  /** Returns the pings per second of a node with that many connections, if each measurement pings them all. */
  async function pingsPerS(connections: number): Promise<number> {
    const link = {
      kind: 'quic',
      rttMs: 1,
      sentPackets: null,
      lostPackets: null,
      sentMessages: 0,
      problem: null,
    }
    const links = Array.from({ length: connections }, (_, at) => [`peer-${at}`, link])
    // The first measurement only starts the period.
    let pings = -connections
    Object.assign(three().node('b'), {
      statsOverrides: { links: Object.fromEntries(links) },
      measureLinks: () => {
        pings += connections
      },
    })
    const seconds = 200
    for (let second = 0; second < seconds; second += 1) {
      await cluster.node('a').service.watch.report()
      await cluster.pass(1)
    }
    return pings / seconds
  }

  it.each([5, 99])(
    'costs a node with %i connections about two pings a second',
    async (connections) => {
      const rate = await pingsPerS(connections)
      expect(rate).toBeLessThanOrEqual(2)
      // Often enough that no round trip becomes too old to show.
      expect(connections / rate).toBeLessThan(60)
    },
  )
})
