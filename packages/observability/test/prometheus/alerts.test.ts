// @module-tag release
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { requirePrograms } from '../../../../tools/test-support/src/system-programs.ts'
import { alerts, type Changes, firing, minutes } from './rule-test.ts'

beforeAll(() => requirePrograms('promtool'))

const requests = 'nodosum_requests_total'
const dropped = 'nodosum_messages_dropped_total'
const connections = 'nodosum_connections_total'
const busy: Changes = {
  nodosum_messages_sent_total: `0+6000x${minutes}`,
  [`${requests}{status="ok"}`]: `0+6000x${minutes}`,
}

const always = (value: number): string => `${value}x${minutes}`
const check = (name: string, instance = ''): string =>
  `nodosum_health_check{check="${name}"${instance && `,instance="${instance}"`}}`
const deadLetters = { [check('dead-letters')]: always(1) }
const nearlyFull = { nodosum_store_bytes: always(1e9), [check('store')]: always(1) }
const allDown = { up: `1x4 ${always(0)}`, nodosum_cluster_size: '3x4 stale' }

/** One fault per alert, and the minute at which the alert should fire. */
const faults: Readonly<Record<string, { changes: Changes; atMinute?: number }>> = {
  NodosumHealthCheckFailing: { changes: { [check('future')]: '0x99 2x9' }, atMinute: 102 },
  NodosumHealthCheckWarning: { changes: { [check('future')]: '0x99 1x9' }, atMinute: 106 },
  NodosumAllTargetsDown: { changes: allDown },
  NodosumTargetDown: {
    changes: {
      'up{instance="a"}': allDown.up,
      'nodosum_cluster_size{instance="a"}': allDown.nodosum_cluster_size,
    },
  },
  NodosumDeadLetters: { changes: deadLetters },
  NodosumStoreFilling: { changes: nearlyFull },
  NodosumMessagesLost: {
    changes: { nodosum_messages_lost_total: '0x200 2x98' },
    atMinute: 203,
  },
  NodosumConnectionFailuresHigh: {
    changes: {
      [`${connections}{state="dialing"}`]: `0+10x${minutes}`,
      [`${connections}{state="failed"}`]: `0+1x${minutes}`,
    },
  },
  NodosumDropsHigh: {
    changes: { ...busy, [`${dropped}{reason="no_handler"}`]: `0+12x${minutes}` },
  },
  NodosumRequestTimeoutsHigh: {
    changes: { ...busy, [`${requests}{status="request_timeout"}`]: `0+120x${minutes}` },
  },
  NodosumClusterSizeDivergence: {
    changes: { 'nodosum_cluster_size{instance="a"}': '3x100 1x200' },
    atMinute: 110,
  },
  NodosumMemoryGrowth: {
    changes: {
      'nodosum_memory_bytes{instance="a",type="rss"}': `200000000+1000000x${minutes}`,
    },
  },
  NodosumCertificateExpiring: {
    changes: { nodosum_certificate_expiry_timestamp_seconds: `190000x${minutes}` },
  },
  NodosumCertificateRenewalLate: {
    changes: { nodosum_certificate_expiry_timestamp_seconds: `900000x${minutes}` },
  },
  NodosumConnectionChurn: {
    changes: {
      [`${connections}{state="open"}`]: `0+60x${minutes}`,
      [`${connections}{state="dialing"}`]: `0+30x${minutes}`,
    },
  },
  NodosumMembersFailing: {
    changes: { 'nodosum_member_events_total{event="failure"}': '0x280 1x2 2x2 4x12' },
    atMinute: 290,
  },
  NodosumStreamGrowth: {
    changes: { nodosum_streams_active: '600x200 2000x98' },
    atMinute: 245,
  },
  NodosumPendingRequestsHigh: { changes: { nodosum_pending_requests: `50x${minutes}` } },
  NodosumProcessingSlow: {
    changes: {
      ...busy,
      ...grows('nodosum_request_duration_seconds_bucket', ['2.5', '5', '10', '30', '+Inf']),
    },
  },
  NodosumErrorBudgetUsedUp: { changes: { nodosum_error_budget_burn: `1.5x${minutes}` } },
  NodosumPeerErrorBudgetUsedUp: {
    changes: { 'nodosum_peer_error_budget_burn{peer="node-2"}': `1.5x${minutes}` },
  },
  NodosumBreakerOpen: {
    changes: { 'nodosum_connection_breakers_open{peer="node-2"}': `1x${minutes}` },
  },
  NodosumEventLoopLag: {
    changes: grows('nodosum_event_loop_lag_seconds_bucket', ['0.5', '1', '2.5', '5', '+Inf']),
  },
  NodosumConfigurationDiffers: {
    changes: { 'nodosum_config_differing_members{instance="a"}': `2x${minutes}` },
  },
}

function grows(metric: string, buckets: readonly string[]): Changes {
  return Object.fromEntries(buckets.map((le) => [`${metric}{le="${le}"}`, `0+600x${minutes}`]))
}

it('promtool accepts the rules', () => {
  const file = join(import.meta.dirname, '../../prometheus/nodosum.rules.yml')
  const { status, stdout } = spawnSync('promtool', ['check', 'rules', file], { encoding: 'utf8' })
  expect(stdout).toContain('SUCCESS')
  expect(status).toBe(0)
})

describe('the alert', () => {
  it.each(alerts)('%s fires with its fault, and not before', async (name) => {
    const { changes, atMinute = minutes - 1 } = faults[name] ?? { changes: {} }
    const expected = [{ atMinute, alerts: [name] }]
    if (atMinute < minutes - 1) expected.unshift({ atMinute: 60, alerts: [] })
    expect(await firing(changes, expected, name)).toBe('')
  })
})

it.each<[problem: string, alert: string, Changes]>([
  ['dead letters', 'NodosumDeadLetters', deadLetters],
  ['a nearly full store', 'NodosumStoreFilling', nearlyFull],
  ['a full store', 'NodosumHealthCheckFailing', { ...nearlyFull, [check('store')]: always(2) }],
  [
    'a lost quorum',
    'NodosumHealthCheckFailing',
    { [check('quorum')]: always(2), [check('schedules')]: always(1) },
  ],
  [
    'a database outage',
    'NodosumHealthCheckFailing',
    { [check('quorum')]: always(2), [check('store')]: always(2), nodosum_vote_ready: '_' },
  ],
  [
    'a closed node',
    'NodosumHealthCheckFailing',
    { [check('node')]: always(2), [check('messaging')]: always(2) },
  ],
  [
    'an expired certificate',
    'NodosumCertificateExpiring',
    { nodosum_certificate_expiry_timestamp_seconds: always(0), [check('certificate')]: always(2) },
  ],
  [
    'timeouts',
    'NodosumRequestTimeoutsHigh',
    {
      ...faults.NodosumRequestTimeoutsHigh?.changes,
      nodosum_error_budget_burn: `0 ${always(2)}`,
      nodosum_peer_error_budget_burn: always(2),
      [check('messaging')]: always(1),
    },
  ],
  ['a total outage', 'NodosumAllTargetsDown', allDown],
])('%s: three nodes raise only one %s', async (_problem, alert, changes) => {
  const expected = [8, 12, 20].map((atMinute) => ({ atMinute, alerts: [alert] }))
  expect(await firing(changes, expected)).toBe('')
})

it('a loss before the first scrape of an application raises an alert, which ends', async () => {
  const expected = [
    { atMinute: 12, alerts: ['NodosumMessagesLost'] },
    { atMinute: 20, alerts: [] },
  ]
  expect(await firing({ nodosum_messages_lost_total: '_x10 1x20' }, expected)).toBe('')
})

it.each<[string, Changes, string[]]>([
  [
    'a smaller cluster in another namespace',
    { 'nodosum_cluster_size{cluster="shop",namespace="test",instance="d"}': always(1) },
    [],
  ],
  ['an unrelated target that is down', { 'up{namespace="prod",instance="d"}': always(0) }, []],
  [
    'a labelled target that never responded',
    { 'up{nodosum="shop",namespace="test",instance="d"}': always(0) },
    ['NodosumAllTargetsDown'],
  ],
])('beside a healthy cluster: %s', async (_situation, others, alerts) => {
  expect(await firing({}, [{ atMinute: 20, alerts }], '.+', others)).toBe('')
})

describe('with disposable processes', () => {
  const failures = 'nodosum_member_events_total{event="failure"}'

  it.each<[string, Changes]>([
    [
      'a lost process that is gone after three minutes',
      {
        [failures]: '0x9 1x30',
        [check('membership')]: '0x9 1x3 0x30',
        nodosum_cluster_size: '3x9 2 3x30',
        [`${connections}{state="dialing"}`]: '0x9 20+20x3 80x30',
        [`${connections}{state="failed"}`]: '0x9 20+20x3 80x30',
        'nodosum_connection_breakers_open{peer="node-2"}': '_x10 1x3 stale',
      },
    ],
    [
      'a scale-in',
      {
        nodosum_cluster_size: '3x9 2x30',
        'nodosum_cluster_size{instance="a"}': '3x9 stale',
        'up{instance="a"}': '1x9 0 stale',
      },
    ],
    [
      'twenty clients',
      {
        [`${connections}{state="open"}`]: '0x9 240x30',
        [`${connections}{state="dialing"}`]: '0x39',
      },
    ],
  ])('%s: no alert fires', async (_situation, changes) => {
    const expected = Array.from({ length: 30 }, (_, atMinute) => ({ atMinute, alerts: [] }))
    expect(await firing(changes, expected)).toBe('')
  })

  it.each<[string, string, number, Changes]>([
    [
      'a split into equal halves',
      'NodosumHealthCheckFailing',
      12,
      { [check('membership')]: '0x9 2x30' },
    ],
    [
      'a crash loop',
      'NodosumMembersFailing',
      12,
      { [failures]: '0x9 1+1x30', [check('membership')]: '0x11 1x30' },
    ],
    [
      'a crash loop that outpaces failure detection',
      'NodosumHealthCheckWarning',
      23,
      { [check('membership')]: '0x9 1x30' },
    ],
  ])('%s raises %s', async (_situation, alert, atMinute, changes) => {
    expect(
      await firing(changes, [
        { atMinute: 9, alerts: [] },
        { atMinute, alerts: [alert] },
      ]),
    ).toBe('')
  })
})

/** Healthy scenarios, in which no alert may fire. */
const healthy: Readonly<Record<string, Changes>> = {
  'is idle': {},
  'is busy': busy,
  'has so little traffic that one failure is a large share of it': {
    [`${requests}{status="ok"}`]: `0+1x${minutes}`,
    [`${requests}{status="request_timeout"}`]: `0+1x${minutes}`,
    nodosum_messages_sent_total: `0+1x${minutes}`,
    [`${dropped}{reason="no_handler"}`]: `0+1x${minutes}`,
    [`${connections}{state="dialing"}`]: `0+1x${minutes}`,
    [`${connections}{state="failed"}`]: `0+1x${minutes}`,
  },
  'has callers that cancel half of their requests and dials': {
    ...busy,
    [`${requests}{status="cancelled"}`]: `0+6000x${minutes}`,
    [`${connections}{state="dialing"}`]: `0+60x${minutes}`,
    [`${connections}{state="cancelled"}`]: `0+30x${minutes}`,
  },
  // A rolling restart: each node drains, exits and returns with its counters at zero.
  'is being updated': {
    ...busy,
    'nodosum_messages_sent_total{instance="a"}': '0+6000x100 _x2 0+6000x196',
    [`${requests}{instance="a",status="ok"}`]: '0+6000x100 _x2 0+6000x196',
    [`${dropped}{reason="peer_draining"}`]: '0x98 0+3000x10 30000x190',
    'nodosum_cluster_size{instance="a"}': '3x100 _x2 1 3x195',
    'nodosum_cluster_size{instance="b"}': '3x100 2x3 3x195',
    'nodosum_cluster_size{instance="c"}': '3x101 2x2 3x195',
    'up{instance="a"}': '1x100 0x1 1x197',
    [check('node', 'a')]: '0x99 2 0x199',
    [check('node', 'b')]: '0x100 2 0x198',
    [check('node', 'c')]: '0x101 2 0x197',
    [check('quorum')]: '0x100 1x3 0x195',
    nodosum_config_differing_members: '0x100 1x20 0x178',
    [`${connections}{state="open"}`]: '0x103 4x196',
    [`${connections}{state="closed"}`]: '0x100 4x199',
  },
}

describe('no alert fires in a cluster that', () => {
  it.each(Object.keys(healthy))('%s', async (situation) => {
    const expected = Array.from({ length: minutes / 3 }, (_, index) => ({
      atMinute: index * 3,
      alerts: [],
    }))
    expect(await firing(healthy[situation] ?? {}, expected)).toBe('')
  })
})
