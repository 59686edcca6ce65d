/** Each section starts with a summary that its data supports. */
import type { ApplicationRow, ClusterReport } from '@nodosum/admin'
import type { MemberState } from '@nodosum/admin/internal'
import { describe, expect, it } from 'vitest'
import type { TimelineEvent } from '../../src/cluster/timeline.ts'
import { failuresIn, timelineOf } from '../../src/cluster/timeline.ts'
import { accountSummary } from '../../src/summaries/account.ts'
import { applicationsSummary } from '../../src/summaries/applications.ts'
import { runningFacts } from '../../src/summaries/cluster.ts'
import { eventsSummary, eventWords } from '../../src/summaries/events.ts'
import { stuckRuns } from '../../src/summaries/jobs.ts'
import { linksSummary } from '../../src/summaries/links.ts'
import { nodesSummary, shortWorkOf, workOf } from '../../src/summaries/nodes.ts'
import { requestsSummary } from '../../src/summaries/requests.ts'
import { tabTitle } from '../../src/summaries/tab-title.ts'
import { recordCluster, type Scene } from '../recorded-cluster.ts'
import { overviewOf } from '../recorded-jobs.ts'

type NodeRow = ClusterReport['nodes'][string]

const reportOf = (scene: Scene, size = 6) => recordCluster(scene, size).report
const plain = (words: string): string => words.replaceAll('\u00a0', ' ')
const failed = reportOf('failed')
const well = reportOf('well')

describe('the summary of', () => {
  it('a node names what it runs, unless it has ended', () => {
    const row = { ...(well.applications.payments as ApplicationRow), nodes: ['worker'] }
    const applications = { reports: row, mail: row, 'schedule.nightly': row }
    const work = (name: string, state: MemberState) =>
      plain(workOf({ name, state }, { applications }))
    expect(work('worker', 'alive')).toBe('runs mail, reports and 1 schedule')
    expect(work('web', 'alive')).toBe('runs no application')
    expect(work('web', 'failed')).toBe('')
  })

  it('Nodes counts every state and names the busiest', () => {
    expect(plain(nodesSummary(failed))).toMatch(
      /^Five alive, one failed\. The busiest, shop-\d, is \d+ % busy\.$/,
    )
    expect(nodesSummary(well)).toMatch(/^All 6 are alive\./)
    expect(nodesSummary(reportOf('failed', 100))).toMatch(
      /^97 alive, one failed, one suspect, one draining\./,
    )
    expect(plain(nodesSummary(reportOf('alone')))).toMatch(
      /^One node is alive; it is \d+ % busy\.$/,
    )
  })

  it('Links counts degraded links and reports unreachable nodes', () => {
    expect(linksSummary(well)).toBe('No link between live nodes is broken. One link is degraded.')
    const links = { ...well.links, 'shop-1': { 'shop-2': brokenLink } }
    expect(linksSummary({ ...well, links })).toMatch(/^Some live nodes cannot reach each other\./)
    expect(linksSummary(reportOf('alone'))).toBe('There are no other live nodes.')
  })

  it('Applications names those without a node or near the end of their error budget', () => {
    expect(applicationsSummary(well)).toBe('All four are running.')
    const { payments } = well.applications
    if (payments === undefined) throw new Error('the recording has payments')
    const changed = (change: object) => ({
      applications: { ...well.applications, payments: { ...payments, ...change } },
      topics: {},
      nodes: { ...well.nodes, last: { ...well.nodes['shop-1'], state: 'draining' } as NodeRow },
    })
    expect(applicationsSummary(changed({ nodes: ['last'] }))).toBe(
      'payments runs only on draining nodes.',
    )
    expect(applicationsSummary(changed({ nodes: ['last', 'shop-1'] }))).toBe(
      'All four are running.',
    )
    expect(applicationsSummary(changed({ nodes: [] }))).toBe('payments is not running on any node.')
    expect(plain(applicationsSummary(changed({ budgetUsed: 0.8 })))).toBe(
      'All four are running. payments has used 80 % of its error budget.',
    )
    expect(applicationsSummary({ applications: {}, topics: {}, nodes: {} })).toBe(
      'No applications are running yet.',
    )
  })

  it('Requests shows how many are running, for how long, and the slowest', () => {
    const running = [{ what: 'payments', count: 3, oldestMs: 71 }]
    expect(plain(requestsSummary({ running, slowest: failed.slowest }))).toBe(
      'Three handlers running, the oldest for 71 ms. The slowest on record for the last 15 min took 5.0 s.',
    )
    expect(requestsSummary({ running: [], slowest: [] })).toBe('No handler running.')
    const unknownAge = [{ what: 'payments', count: 1, oldestMs: null }]
    expect(requestsSummary({ running: unknownAge, slowest: [] })).toBe('One handler running.')
  })

  it('Events says how long a failure took', () => {
    const timeline = timelineOf(recordCluster('failed', 6).events)
    const answer = (nowMs: number, failures = failuresIn(timeline)): string =>
      plain(eventsSummary(timeline, failures, nowMs))
    expect(answer(failed.atMs)).toBe(
      'It took 3.9 s from the moment shop-2 was suspected until its last request was rerouted.',
    )
    const early = failuresIn(timeline).map((failure) => ({ ...failure, movedAtMs: null }))
    expect(answer(failed.atMs, early)).toMatch(/until it was declared failed\.$/)
    expect(answer(failed.atMs + 3_600_000)).toBe('No events on record for the last 15 min.')
  })

  it('Events does not count the time in which an idle node had nothing to report', () => {
    const kill = {
      node: 'b',
      stoppedAtMs: 0,
      suspectedAtMs: 5_200,
      failedAtMs: 6_100,
      movedAtMs: null,
    }
    expect(plain(eventsSummary([], [kill], 7_000))).toMatch(
      /^It took (900 ms|0\.9 s) from the moment b was suspected until it was declared failed\.$/,
    )
    expect(eventsSummary([], [{ ...kill, suspectedAtMs: null }], 7_000)).toBe(
      'b was declared failed.',
    )
    const joins = [1, 2].map((atMs) => ({ atMs }) as TimelineEvent)
    expect(plain(eventsSummary(joins, [], 7_000, true))).toBe(
      'No node failed in the last 2 events. Older events are not loaded yet.',
    )
    expect(plain(eventsSummary(joins, [], 7_000))).toBe(
      'No node failure on record for the last 15 min.',
    )
  })

  it('the delivery totals reports unknown outcomes and missing nodes', () => {
    expect(accountSummary({ ...failed.account, inFlight: 0 })).toBe(
      'every accepted call has an outcome',
    )
    expect(accountSummary({ ...failed.account, inFlight: 2 })).toBe(
      'every accepted call has an outcome or is in flight',
    )
    expect(accountSummary({ ...failed.account, incomplete: ['b'] })).toBe(
      'the last calls from b are unknown',
    )
    expect(accountSummary(reportOf('lost messages').account)).toBe(
      'they may or may not have been handled',
    )
    expect(accountSummary(reportOf('partial').account)).toMatch(/; excluding shop-4$/)
  })

  it('a healthy cluster says what it runs', () => {
    const applications = { ...well.applications, 'schedule.report': well.applications.catalog }
    const nodes = { ...well.nodes, 'shop-1': { ...well.nodes['shop-1'], locksHeld: 2 } }
    const jobs = overviewOf({ running: 3 }, { completed: [4, 5] })
    const facts = runningFacts({ ...well, applications, nodes } as typeof well, jobs)
    expect(facts.map(({ term, text }) => plain(`${term}: ${text}`))).toEqual([
      'Applications: catalog, notifications, payments and storefront',
      'Jobs: 3 running, 9 recorded as completed in the last 15 min',
      'Schedules: report',
      'Locks: at least 2 held',
      'Version: 2.14.0',
    ])
  })

  it('a cluster lists an application apart if all its nodes are draining', () => {
    const on = (node: string) => ({ ...well.applications.catalog, nodes: [node] })
    const applications = { mail: on('shop-1'), orders: on('shop-2') }
    const report = { ...well, applications } as typeof well
    expect(applicationsSummary(report)).toBe('Both are running.')
    const nodes = { ...well.nodes, 'shop-1': { ...well.nodes['shop-1'], state: 'draining' } }
    expect(runningFacts({ ...report, nodes } as typeof well, null)[0]?.text).toBe(
      'orders; mail has only draining nodes, which start no jobs',
    )
  })

  it('a cluster counts schedules apart from applications and locks', () => {
    const row = { ...(well.applications.payments as ApplicationRow), nodes: ['shop-1'] }
    const overview = (applications: typeof well.applications, locksHeld: number): string[] => {
      const nodes = { 'shop-1': { ...well.nodes['shop-1'], locksHeld, scheduleLocksHeld: 2 } }
      const report = { ...well, applications, nodes } as typeof well
      return [
        ...runningFacts(report, null).map(({ term, text }) => `${term}: ${text}`),
        shortWorkOf('shop-1', report, () => true),
        applicationsSummary(report),
      ].map(plain)
    }
    const schedules = { 'schedule.digest': row, 'schedule.prune': row }
    expect(overview(schedules, 2)).toEqual([
      'Schedules: digest and prune',
      'Version: 2.14.0',
      '2 schedules',
      'The cluster has 2 schedules, and no applications.',
    ])
    expect(overview({ ...schedules, mail: row }, 3)).toEqual([
      'Applications: mail',
      'Schedules: digest and prune',
      'Locks: 3 held, 2 of them by schedules',
      'Version: 2.14.0',
      'runs mail',
      'mail is running.',
    ])
    expect(overview({}, 2)[0]).toBe('Applications: none yet')
  })

  it('a repeated event says when it last happened', () => {
    const atMs = new Date(2027, 0, 8, 3, 46, 52).getTime()
    const nowMs = atMs + 300_000
    expect(eventWords({ text: 'sync failed' }, nowMs)).toBe('sync failed')
    expect(eventWords({ text: 'sync failed (15 times)', lastAtMs: atMs + 120_000 }, nowMs)).toBe(
      'sync failed (15 times), last at 03:48:52',
    )
  })

  it('the tab begins with the state', () => {
    expect(plain(tabTitle(failed))).toBe('1 node failed, shop')
    expect(tabTitle(well)).toBe('healthy, shop')
    expect(tabTitle(reportOf('alone'))).toBe('shop-1 is the only node, shop')
  })
})

const brokenLink = {
  kind: 'quic',
  rttMs: null,
  usualRttMs: null,
  lost: null,
  messagesPerS: 0,
  isPoor: true,
  problem: 'the connection was refused',
}

it('flags the queue of a stuck schedule', () => {
  expect(
    stuckRuns([{ title: 'Lock till is stuck' }, { title: 'Schedule restock is stuck' }]),
  ).toMatchObject([{ application: 'schedule.restock', kind: 'stuck' }])
})
