import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { HealthProblem } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import type { LinkRow, NodeRow } from '../../src/core/cluster-report.ts'
import { verdictOf } from '../../src/core/verdict.ts'
import type { Evidence } from '../../src/core/verdict-rule.ts'
import { verdictRules } from '../../src/core/verdict-rules.ts'

const atMs = Date.UTC(2026, 0, 1)
const day = 86_400_000

const room: NonNullable<NodeRow['room']> = {
  busy: 0.3,
  blockedMs: 0,
  heapBytes: 100e6,
  heapBytesMax: 1_000e6,
  rssBytes: 200e6,
  heldBytes: 0,
  heldBytesMax: 64e6,
  bufferedBytes: 0,
  bufferedBytesMax: 32e6,
}

const healthy: NodeRow = {
  state: 'alive',
  sinceMs: atMs - day,
  address: '10.0.0.1:6969',
  tags: {},
  version: '1',
  isAnswering: true,
  figuresAtMs: atMs,
  room,
  checks: [],
  drain: null,
  requestsPerS: 10,
  p99Ms: 2,
  running: 0,
  startedAtMs: atMs - day,
  certificateEndsAtMs: atMs + 90 * day,
  page: null,
  actions: [],
}

const link: LinkRow = {
  kind: 'quic',
  rttMs: 1,
  usualRttMs: 1,
  lost: 0,
  messagesPerS: 5,
  problem: null,
  isPoor: false,
}

/** A healthy two-node cluster, with the given overrides. */
function evidence(changes: Partial<Evidence> = {}, second: Partial<NodeRow> = {}): Evidence {
  return {
    cluster: 'shop',
    by: 'a',
    atMs,
    asked: 2,
    silent: [],
    nodes: { a: healthy, b: { ...healthy, ...second } },
    account: {
      accepted: 0,
      delivered: 0,
      rejected: 0,
      expired: 0,
      unknown: 0,
      unknownNew: 0,
      inFlight: 0,
      ended: [],
      incomplete: [],
      missing: [],
    },
    applications: {},
    topics: {},
    state: {},
    links: {},
    slowest: [],
    running: [],
    sides: [],
    signals: {
      atMs,
      answeredPerS: 0,
      failedPerS: 0,
      p50Ms: null,
      p99Ms: null,
      busiest: 0.41,
      busiestNode: 'a',
    },
    incidents: [],
    failures: [],
    ...changes,
  }
}

const application = {
  nodes: ['a'],
  requestsPerS: 1,
  messagesPerS: 0,
  p99Ms: 1,
  waiting: 0,
  failed: 12,
  budgetUsed: 1.2,
}

/** For each rule: an input that triggers it, and the expected text. */
const cases: readonly (readonly [rule: string, given: Evidence, says: string])[] = [
  [
    'a node failed',
    evidence({}, { state: 'failed', sinceMs: atMs - 12_000 }),
    'failed 12 s ago; no call to it is known to be lost.',
  ],
  [
    'outcomes are unknown',
    evidence({ account: { ...evidence().account, unknownNew: 3 } }),
    '3 messages have an unknown outcome.',
  ],
  ...['future', 'certificate', 'transport', 'event-loop', 'heap', 'dead-letters'].map(
    (name) =>
      [
        'a health check has a problem',
        evidence({}, { checks: [{ name, status: 'degraded', detail: 'out of tea' }] }),
        `The ${name} check is degraded (b: out of tea).`,
      ] as const,
  ),
  [
    'the nodes disagree',
    evidence({ sides: [['a'], ['b']] }),
    'Nodes disagree on membership: a sees different members than b.',
  ],
  [
    'memory is low',
    evidence({}, { room: { ...room, heapBytes: 950e6 } }),
    'is about to run out of memory: 950 of 1,000 MB.',
  ],
  [
    'a node is busy',
    evidence({}, { room: { ...room, busy: 0.93, busySinceMs: atMs - 5_000 } }),
    'is 93 % busy, so its replies are delayed.',
  ],
  [
    'a method is far slower on one node than on its peers',
    evidence({
      slowMethods: [
        {
          application: 'shop',
          method: 'ask',
          kind: 'request',
          node: 'b',
          sinceMs: atMs,
          medianMs: 3_812,
          peersMs: 20,
        },
      ],
    }),
    'takes about 3.8 s for shop/ask, and its peers about 20 ms.',
  ],
  [
    'an error budget is exhausted',
    evidence({ applications: { payments: application } }),
    'payments has exhausted its error budget (12 failed requests so far).',
  ],
  [
    'a node is suspect',
    evidence({}, { state: 'suspect', room: { ...room, blockedMs: 640 } }),
    'is responding slowly: its event loop was blocked for 0.6 s.',
  ],
  [
    'a node is draining',
    evidence({}, { state: 'draining', sinceMs: atMs - 21_000, running: 1 }),
    'is draining (requested 21 s ago); 1 handler still running.',
  ],
  [
    'a node is draining',
    evidence({}, { state: 'draining', drain: { left: 0, isOver: true } }),
    'has drained and can be stopped.',
  ],
  [
    'a node is draining',
    evidence(
      {},
      { state: 'draining', drain: { left: 0, isOver: true, stranded: 2, stateLost: 1 } },
    ),
    'has drained, but no other node took 2 jobs and 1 state entry.',
  ],
  [
    'a node recovered',
    evidence({
      failures: [{ node: 'b', failedAtMs: atMs - 40_000, backAtMs: atMs - 34_000 }],
      incidents: [{ atMs: atMs - 39_000, resent: 46, failed: 0, unknown: 0 }],
    }),
    'has recovered: it failed 40 s ago and was down for 6 s; 46 requests rerouted to other nodes; no call to it is known to be lost.',
  ],
  [
    'a node reports no stats',
    evidence({ silent: ['b'] }),
    'b did not report stats and is excluded from the totals',
  ],
  [
    'a link is degraded',
    evidence({
      links: {
        a: { b: { ...link, lost: 0.012, isPoor: true } },
        b: { a: { ...link, lost: 0.02, isPoor: true } },
      },
    }),
    'The link from a to b is losing 1.2 % of its packets',
  ],
  ['versions differ', evidence({}, { version: '2' }), 'Nodes run versions 1 and 2'],
]

describe('the verdict', () => {
  it.each(cases)('%s', (rule, given, says) => {
    const { happened, canWait } = verdictOf(given)
    expect([...happened, ...canWait].map(({ text }) => text)).toEqual([says])
    expect(
      verdictRules.filter((one) => one.find(given).length > 0).map(({ name }) => name),
    ).toEqual([rule])
  })

  it('has a test case for each rule', () => {
    expect([...new Set(cases.map(([rule]) => rule))]).toEqual(verdictRules.map(({ name }) => name))
  })

  it('reports nothing for a healthy cluster or a node that failed long ago', () => {
    expect(verdictOf(evidence())).toMatchObject({ level: 'well', title: 'All 2 nodes are healthy' })
    const gone = evidence({}, { state: 'failed', sinceMs: atMs - day })
    expect(verdictOf(gone)).toMatchObject({ happened: [], next: [] })
  })

  it('merges a problem of 100 nodes, and shows the most severe one despite many failed nodes', () => {
    const problems = [
      { title: 'Slow', detail: '3 s', remedy: 'Wait.' },
      { title: 'Down', detail: 'refused', remedy: 'Start it.', severity: 'critical' },
    ] as const
    const checks = [{ name: 'store', status: 'degraded', detail: '', problems }] as const
    const rows = Array.from({ length: 110 }, (_, index) => [
      `n${index}`,
      { ...healthy, checks, sinceMs: atMs, state: index < 100 ? 'alive' : 'failed' },
    ])
    const { title, happened, next } = verdictOf(evidence({ nodes: Object.fromEntries(rows) }))
    expect([title, happened[0]?.text, next[0]?.text]).toEqual([
      'Down, and 11 more problems',
      'Down (n0: refused; also reported by n1, n2, n3 and 96 more).',
      'Start it.',
    ])
  })

  it('omits the symptoms of a failed node only while it reports the failure', () => {
    const problems = [
      { title: 'A voter is missing', detail: 'b', remedy: 'Start b.', peers: ['b'] },
    ]
    const a: NodeRow = {
      ...healthy,
      checks: [{ name: 'quorum', status: 'degraded', detail: '', problems }],
    }
    const titleAfter = (ms: number) =>
      verdictOf(evidence({ nodes: { a, b: { ...healthy, state: 'failed', sinceMs: atMs - ms } } }))
        .title
    expect([titleAfter(0), titleAfter(day)]).toEqual([
      '1 of 2 nodes are healthy',
      'A voter is missing',
    ])
  })

  it('lists a minor problem as low priority, and a drain as a problem only when it lasts', () => {
    const problems = [
      { title: 'Untidy', detail: 'dust', remedy: 'Sweep.', severity: 'minor' },
    ] as const
    const checks = [{ name: 'floor', status: 'degraded', detail: '', problems }] as const
    expect(verdictOf(evidence({}, { checks, state: 'draining', sinceMs: atMs }))).toMatchObject({
      level: 'well',
      canWait: [{ text: 'Untidy (b: dust). Sweep.' }],
    })
    expect(verdictOf(evidence({}, { state: 'draining' })).level).toBe('trouble')
  })

  it('ranks a failed node above a warning', () => {
    const a: NodeRow = { ...healthy, checks: [{ name: 'jobs', status: 'degraded', detail: '' }] }
    const b: NodeRow = { ...healthy, state: 'failed', sinceMs: atMs }
    const { title, happened } = verdictOf(evidence({ nodes: { a, b } }))
    expect([title, happened[0]?.node]).toEqual(['1 of 2 nodes are healthy', 'b'])
  })

  it('advises a single node to start a second instance', () => {
    const { level, title, next } = verdictOf(evidence({ nodes: { a: healthy } }))
    expect([level, title]).toEqual(['alone', 'a is the only node'])
    expect(next[0]?.text).toContain('Start a second instance')
  })

  it('links only to runbooks that exist', () => {
    const page = readFileSync(join(import.meta.dirname, '../../../../docs/runbooks.md'), 'utf8')
    const anchors = [...page.matchAll(/^## (\w+)$/gm)].map(([, name = '']) => name.toLowerCase())
    const targets = cases
      .flatMap(([, given]) => verdictOf(given).next)
      .flatMap(({ target }) => target?.split('docs/runbooks.md#')[1] ?? [])
    expect(targets.length).toBeGreaterThan(5)
    expect(targets.filter((target) => !anchors.includes(target))).toEqual([])
  })
})

describe('the list of problems', () => {
  const reporting = (...found: readonly Partial<HealthProblem>[]): NodeRow => {
    const problems = found.map((one) => ({
      title: 'Slow',
      detail: 'dust',
      remedy: 'Sweep.',
      ...one,
    }))
    return { ...healthy, checks: [{ name: 'floor', status: 'degraded', detail: '', problems }] }
  }
  const listOf = (nodes: Evidence['nodes']) => verdictOf(evidence({ nodes })).problems

  it.each(cases)('has one entry with a remedy, or one note, if %s', (_, given) => {
    const { level, headline, problems = [], notes = [] } = verdictOf(given)
    expect(level === 'trouble' ? problems : [...problems, ...notes]).toHaveLength(1)
    for (const { remedy, evidence: link } of problems) {
      expect(`${link} ${remedy}`).toMatch(/^#\S+ \w.*\.$/)
      expect(headline).not.toMatch(/^All/)
    }
  })

  it('has one entry for a cause on several nodes, which is the same whichever node collects it', () => {
    const a = reporting({ sinceMs: 9, detail: '3 calls' })
    const b = reporting({ sinceMs: 5, detail: '4 calls' })
    expect(listOf({ a, b })).toMatchObject([
      {
        sinceMs: 5,
        nodes: [],
        detail: '3 calls (on one node; likewise on 1 more).',
        evidence: '#node:a',
      },
    ])
    expect(listOf({ b, a })).toEqual(listOf({ a, b }))
    expect(listOf({ b, c: healthy, a })).toMatchObject([{ nodes: ['a', 'b'] }])
  })

  it('merges failed nodes, and sorts by severity and then by age', () => {
    const down: NodeRow = { ...healthy, state: 'failed', sinceMs: atMs }
    const a = reporting(
      { title: 'Small', severity: 'minor', sinceMs: 1 },
      { title: 'New', sinceMs: 3 },
      { title: 'Old', sinceMs: 2 },
    )
    const { headline, problems } = verdictOf(evidence({ nodes: { a, c: down, b: down } }))
    expect(headline).toBe('4 problems need attention')
    expect(problems?.map(({ title }) => title)).toEqual(['2 nodes failed', 'Old', 'New', 'Small'])
    expect(problems?.[0]?.nodes).toEqual(['b', 'c'])
  })

  it("omits what another node's problem explains, but never both of two problems", () => {
    const a = reporting({ title: 'Hung', explains: ['Slow'] })
    expect(listOf({ b: reporting({}), a })).toMatchObject([{ title: 'Hung' }])
    expect(listOf({ a, b: reporting({ explains: ['Hung'] }) })).toHaveLength(1)
  })

  it.each([
    ['queue', '#jobs?application=a%26b'],
    ['lock', '#locks?search=a%26b'],
    ['schedule', '#schedules'],
  ] as const)('links to a %s, and does not blame the node that reports it', (kind, link) => {
    const a = reporting({ subject: { kind, name: 'a&b' } })
    expect(listOf({ a, b: healthy })).toMatchObject([{ evidence: link, nodes: [] }])
  })

  it('lists a busy node only after a few seconds', () => {
    const after = (ms: number) =>
      listOf({ a: { ...healthy, room: { ...room, busy: 0.9, busySinceMs: atMs - ms } } })
    expect([after(1_000), after(6_000)]).toMatchObject([[], [{ sinceMs: atMs - 6_000 }]])
  })

  it('lists a minor problem without changing the headline', () => {
    expect(verdictOf(evidence({}, reporting({ severity: 'minor' })))).toMatchObject({
      title: expect.stringMatching(/^All \d nodes are healthy$/),
      headline: expect.stringMatching(/^All \d nodes are healthy$/),
      problems: [{ title: 'Slow', severity: 'minor' }],
    })
  })
})
