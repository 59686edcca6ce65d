import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Histogram,
  type HistogramSnapshot,
  latencyBoundsMs,
  lifetimeBoundsMs,
  sizeBoundsBytes,
} from '@nodosum/kernel/internal'
import type {
  ApplicationStats,
  JobStats,
  MetricsSnapshot,
  StateStats,
  TopicStats,
} from '../src/ports.ts'

export function histogram(
  bounds: readonly number[],
  ...values: readonly number[]
): HistogramSnapshot {
  const made = new Histogram(bounds)
  for (const value of values) made.add(value)
  return made.snapshot()
}

export function application(changes: Partial<ApplicationStats> = {}): ApplicationStats {
  return {
    methods: [],
    messages: {
      sent: 10,
      received: 5,
      refused: 0,
      unknown: 0,
      dropped: {},
      payloadBytes: histogram(sizeBoundsBytes, 60, 5_000),
      latencyMs: histogram(latencyBoundsMs, 0.4, 7),
    },
    requests: {
      pending: 2,
      answered: 8,
      failed: { ERR_NODOSUM_REQUEST_TIMEOUT: 1, ERR_NODOSUM_CANCELLED: 0 },
      durationMs: histogram(latencyBoundsMs, 3, 40_000),
    },
    requestBytes: histogram(sizeBoundsBytes, 60),
    hedges: 0,
    requestsShed: 0,
    denied: { refused: 0, dryRun: 0 },
    retries: 1,
    handlerErrors: 0,
    messagesRunning: 0,
    requestsRunning: 1,
    streamsRunning: 0,
    requestsWaiting: 0,
    errorBudget: { burn: 0.5 },
    peerErrorBudgets: [],
    breakers: [],
    ...changes,
  }
}

const runBoundsMs = [5, 25, 100, 500, 1_000, 5_000, 30_000, 120_000, 600_000, 3_600_000]

export function jobStats(name: string, oldestDueMs: number | null = null): JobStats {
  return {
    application: name,
    waiting: 1,
    delayed: 2,
    running: 3,
    retrying: 4,
    dead: 5,
    oldestDueMs,
    completed: 6,
    retried: 7,
    deadLettered: 8,
    runMs: histogram(runBoundsMs, 20, 2_000),
  }
}

export const topicStats: TopicStats = {
  published: 1,
  received: 2,
  dropped: 3,
  subscriptions: 4,
  handlerErrors: 5,
  gaps: { missed: 6, failed: 0, back: 0, late: 0, invalid: 0, denied: 0 },
}

export const stateStats: StateStats = {
  entries: 1,
  entriesMax: 2,
  waiting: 3,
  uses: 4,
  rejected: 5,
  loads: 6,
  evicted: 7,
  invalidated: 8,
  sent: 9,
  received: 10,
  lost: 11,
}

const root = join(import.meta.dirname, '../../..')
const sources = globSync('packages/*/src/**/*.ts', { cwd: root }).map((file) =>
  readFileSync(join(root, file), 'utf8'),
)
/** The names of a node's bounded tables. */
export const tableKinds: readonly string[] = [
  ...new Set(sources.flatMap((text) => text.match(/(?<=tables\.add\(')\w+/g) ?? [])),
].sort()

/** The snapshot of one node in a full mesh where all nodes run the same applications. */
export function snapshotOf(options: {
  readonly nodes: number
  readonly applications: number
  /** Whether every peer fails every application, which yields the most series. */
  readonly isBroken?: boolean
}): Required<MetricsSnapshot> {
  const peers = Array.from({ length: options.nodes - 1 }, (_, index) => `node-${index + 2}`)
  const open = options.isBroken === true ? peers.map((peer) => ({ peer, state: 'open' })) : []
  const applications = Array.from({ length: options.applications }, (_, index) => [
    `application-${index + 1}`,
    application({
      breakers: open,
      peerErrorBudgets: open.map(({ peer }) => ({ peer, burn: 2 })),
    }),
  ])
  const budget = { bytes: 1_000, bytesMax: 1_000_000, refused: 0 }
  return {
    applications: Object.fromEntries(applications),
    peers: null,
    topics: { 'application-1': { changed: topicStats } },
    state: { 'application-1': stateStats },
    memory: { heldBytes: 100, maxBytes: 1_000, refused: 0 },
    bytes: { buffered: budget, granted: budget },
    sessions: peers.length,
    lanes: {
      opened: 12,
      // The streams layer bounds this table itself.
      openedBy: Object.fromEntries(
        applications.slice(0, 64).map(([name]) => [name, { messages: 1, requests: 1, streams: 0 }]),
      ),
      closed: 2,
      refused: 0,
      leaked: 0,
      lifetimeMs: histogram(lifetimeBoundsMs, 500, 700),
    },
    quorum: { held: [{}], vote: { isReady: true } },
    hubs: {
      hubs: [],
      isHub: false,
      routes: [],
      rerouted: 0,
      waitingBytes: 0,
      forwardedRecords: 0,
      forwardedBytes: 0,
      droppedRecords: 0,
      droppedByReason: { unreachable: 0, backlog: 0, refused: 0 },
      sentDirect: 0,
    },
    relays: {
      relayed: [],
      forwarding: 0,
      forwarded: 0,
      bytes: 0,
      refused: { noRoute: 0, off: 0, draining: 0, connections: 0, bytes: 0, load: 0 },
    },
    connections: {
      connections: peers.map(() => ({ kind: 'quic' })),
      dials: [],
      breakers: open,
      counters: {
        dialed: 100,
        dialFailed: 3,
        dialCancelled: 2,
        movedToH2: 0,
        movedToQuic: 0,
        movesFailed: 0,
        opened: 150,
        closed: 51,
        refusedConnectionLimit: 0,
        refusedSourceLimit: 0,
        refusedHalfOpenLimit: 0,
        refusedRate: 0,
      },
      errors: { ERR_NODOSUM_CONNECTION_LOST: 1 },
      lifetimeMs: histogram(lifetimeBoundsMs, 2_000),
    },
    members: { alive: options.nodes, suspect: 0, failed: 0, left: 0, draining: 0 },
    membership: { probes: 10, probesFailed: 0, suspicions: 0, refutations: 0, failures: 0 },
    gossip: {
      sealed: 20,
      opened: 19,
      refused: {
        tooShort: 0,
        unknownVersion: 0,
        unknownKey: 0,
        reflected: 0,
        misdirected: 0,
        replayed: 0,
        forged: 0,
      },
    },
    configuration: { hash: 'abc', version: null, differing: [] },
    audit: { written: 7, missed: 0, problem: null },
    certificate: { notBeforeMs: 1_000, notAfterMs: 9_000_000 },
    stored: {
      pending: 4,
      dead: 1,
      bytes: 40_960,
      bytesMax: 1_073_741_824,
      accepted: 20,
      delivered: 15,
      deadLettered: 1,
      failed: 3,
      jobs: applications.map(([name]) => jobStats(String(name))),
    },
    tables: Object.fromEntries(tableKinds.map((kind) => [kind, { entries: 3, fullest: 0.5 }])),
    health: { checks: [{ name: 'store', status: 'ok', detail: '' }] },
    eventLoop: { lagMs: histogram(latencyBoundsMs, 0.1) },
  }
}
