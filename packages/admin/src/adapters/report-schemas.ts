import { z } from 'zod'
import type { ClusterEvent, ClusterReport, History, NodeRow } from '../core/cluster-report.ts'
import type { EndedNode } from '../core/ended-node.ts'
import type { NodeLocks, PendingRequests } from '../ports.ts'

const count = z.number()
export const at: z.ZodNumber = z.number().describe('Unix time in milliseconds')
const share = z.number().describe('From 0 to 1')
const state = z.enum(['alive', 'suspect', 'failed', 'left', 'draining'])
const status = z.enum(['ok', 'degraded', 'draining', 'fail'])
const severity = z.enum(['minor', 'major', 'critical'])

const room = z.object({
  busy: share,
  busySinceMs: at.optional(),
  blockedMs: z.number(),
  heapBytes: count,
  heapBytesMax: count,
  rssBytes: count,
  heldBytes: count,
  heldBytesMax: count,
  bufferedBytes: count,
  bufferedBytesMax: count,
})

const hubRow = z.object({
  sessions: count.describe("The node's own sessions that run through a hub"),
  rerouted: count.describe('Sessions that left a stalled route for another hub'),
  forwardedRecords: count,
  forwardedRecordsPerS: z.number().describe('Zero until the node has been polled twice'),
  forwardedBytes: count,
  forwardedBytesPerS: z.number(),
  droppedRecords: count.describe('Records that it could not forward, whose data is sent again'),
  sentDirect: count.describe('How often it asked a pair to connect directly'),
  waitingBytes: count.describe('Bytes that wait for slow receivers'),
})

export const nodeRow: z.ZodType<NodeRow> = z.object({
  state,
  sinceMs: at,
  address: z.string(),
  process: z.object({ host: z.string(), pid: z.number() }).optional(),
  isGone: z.boolean().optional().describe('The process of this failed member has ended for good'),
  hasDataDirectory: z.boolean().optional().describe('This failed member may have jobs on its disk'),
  lastFor: z
    .array(z.string())
    .optional()
    .describe('Its applications for which no other node accepts work'),
  tags: z.record(z.string(), z.string()),
  version: z.string().nullable(),
  isAnswering: z.boolean(),
  isDenied: z.boolean().optional(),
  isWithoutAdmin: z.boolean().optional(),
  figuresAtMs: at.nullable(),
  room: room.nullable(),
  checks: z.array(
    z.object({
      name: z.string(),
      status,
      detail: z.string(),
      problems: z
        .array(
          z.object({
            title: z.string(),
            detail: z.string(),
            remedy: z.string(),
            severity: severity.optional(),
            peers: z.array(z.string()).optional(),
            sinceMs: at.optional(),
            subject: z
              .object({
                kind: z.enum(['queue', 'schedule', 'lock', 'application']),
                name: z.string(),
              })
              .optional(),
            explains: z.array(z.string()).optional(),
          }),
        )
        .optional(),
    }),
  ),
  drain: z
    .object({
      left: count,
      isOver: z.boolean().describe('The drain has finished or timed out'),
      stranded: count.describe('Jobs left in the data directory').optional(),
      stateLost: count.describe('State entries that no other node took over').optional(),
    })
    .nullable()
    .describe('Null unless the node is draining'),
  requestsPerS: z.number().nullable(),
  p99Ms: z.number().nullable(),
  running: count.nullable(),
  locksHeld: count.optional(),
  scheduleLocksHeld: count.optional().describe('The part of locksHeld that belongs to schedules'),
  isHub: z.boolean().optional().describe('Set on a current hub'),
  hubs: hubRow.optional().describe('Absent unless the node responds and has the option hubs'),
  startedAtMs: at.nullable(),
  certificateEndsAtMs: at.nullable(),
  page: z.string().nullable().describe("URL of the node's admin port"),
  actions: z.array(z.object({ name: z.string(), title: z.string(), text: z.string() })),
})

export const nodeRows: z.ZodType<ClusterReport['nodes']> = z.record(z.string(), nodeRow)

export const endedNode: z.ZodType<EndedNode> = z.object({
  isFinal: z.boolean().describe('It made its last report while closing'),
  startedAtMs: at,
  figuresAtMs: at,
  version: z.string().nullable(),
  room,
  applications: z.record(
    z.string(),
    z.object({ received: count, running: count, inFlight: count }),
  ),
})

export const pendingRequests: z.ZodType<PendingRequests> = z.record(
  z.string(),
  z.object({
    inFlight: count.describe('Requests and messages sent by the node that have no outcome yet'),
    running: count,
    waiting: count.describe('Requests queued for a handler on the node'),
    streams: count,
    oldest: z
      .array(
        z.object({
          method: z.string().nullable(),
          to: z.string(),
          waitsMs: z.number(),
          leftMs: z.number(),
        }),
      )
      .describe("The node's oldest requests still awaiting a reply, at most 20"),
  }),
)

export const nodeLocks: z.ZodType<NodeLocks> = z.object({
  voters: z.array(z.string()),
  held: z.array(
    z.object({
      name: z.string(),
      token: count.describe('Fencing token; increases with each holder'),
      sinceMs: at,
    }),
  ),
  isVoteReady: z.boolean().nullable().describe('Null if the node is not a voter'),
})

const advice = z.object({ text: z.string(), target: z.string().nullable() })

const slowRequest = z.object({
  what: z.string(),
  from: z.string(),
  to: z.string().nullable(),
  tookMs: z.number(),
  attempts: count,
  endedAtMs: at,
  error: z.string().nullable(),
})

const names = z.array(z.string())

const verdictProblem = z.object({
  id: z.string(),
  check: z.string(),
  severity,
  title: z.string(),
  detail: z.string(),
  remedy: z.string(),
  sinceMs: at.nullable(),
  nodes: names.describe('Empty if all nodes are affected, or if the problem belongs to no node'),
  evidence: z.string().describe('A URL fragment of the dashboard'),
  runbook: z.string().nullable(),
})

const topicRow = z.object({
  nodes: names.describe('Nodes with at least one subscription'),
  subscriptions: count,
  published: count,
  publishedPerS: z.number(),
  received: count.describe('Counted once per node with a matching subscription'),
  receivedPerS: z.number(),
  dropped: count,
  handlerErrors: count,
  gaps: z.record(z.string(), count).describe('By reason'),
})

const stateRow = z.object({
  entries: count,
  fullest: z.number().describe('Fraction of entriesMax in use on the fullest node'),
  waiting: count,
  uses: count,
  usesPerS: z.number(),
  loads: count,
  evicted: count.describe('Entries removed at entriesMax'),
  invalidated: count.describe('Entries removed because they might have been stale'),
  received: count.describe('Entries received in a handover'),
  lost: count.describe('Entries whose handover failed'),
})

export const clusterReport: z.ZodType<ClusterReport> = z.object({
  cluster: z.string(),
  by: z.string().describe('The node that collected the report'),
  atMs: at,
  asked: count,
  silent: names.describe('Nodes that did not respond in time'),
  verdict: z.object({
    level: z.enum(['well', 'trouble', 'alone', 'starting']),
    title: z.string(),
    happened: z.array(z.object({ node: z.string().nullable(), text: z.string() })),
    impact: z.string().nullable(),
    why: z.string().nullable(),
    next: z.array(advice),
    canWait: z.array(advice),
    headline: z.string(),
    problems: z.array(verdictProblem).describe('One for each cause, at most 100'),
    notes: z.array(advice.extend({ node: z.string().nullable() })),
  }),
  nodes: nodeRows,
  account: z.object({
    accepted: count,
    delivered: count,
    rejected: count,
    expired: count,
    unknown: count,
    unknownNew: count.describe('Unknown outcomes in the last 15 minutes'),
    abandoned: count
      .optional()
      .describe('The part of unknown that ended processes last had in flight. Not in unknownNew'),
    inFlight: count,
    ended: names,
    incomplete: names.describe('Ended nodes whose last calls have no reported outcome'),
    missing: names,
    forgotten: count
      .optional()
      .describe('Crashed processes that are no longer members, which the lists omit'),
  }),
  applications: z.record(
    z.string(),
    z.object({
      nodes: names,
      requestsPerS: z.number(),
      messagesPerS: z.number(),
      p99Ms: z.number().nullable(),
      waiting: count,
      failed: count,
      budgetUsed: z.number(),
      unbudgeted: z
        .object({ requests: count, failures: count })
        .optional()
        .describe('Of the nodes that have failures, but too few requests for a budget'),
    }),
  ),
  topics: z
    .record(z.string(), topicRow)
    .describe('By contract/topic, summed over the responding nodes since they started'),
  state: z
    .record(z.string(), stateRow)
    .describe('State per key by application, summed like topics'),
  links: z.record(
    z.string(),
    z.record(
      z.string(),
      z.object({
        kind: z.string(),
        hub: z.string().optional().describe('The hub through which the session runs'),
        rttMs: z.number().nullable(),
        usualRttMs: z.number().nullable(),
        lost: share.nullable(),
        messagesPerS: z.number(),
        problem: z.string().nullable(),
        isPoor: z.boolean().describe('The link is broken, lossy or unusually slow'),
      }),
    ),
  ),
  slowest: z.array(slowRequest),
  running: z.array(z.object({ what: z.string(), count, oldestMs: z.number().nullable() })),
  sides: z.array(names),
  signals: z.object({
    atMs: at,
    answeredPerS: z.number(),
    failedPerS: z.number(),
    p50Ms: z.number().nullable(),
    p99Ms: z.number().nullable(),
    busiest: share,
    busiestNode: z.string().nullable(),
    revision: count.optional().describe('Changes when late samples have changed the history'),
  }),
})

const column = z.array(z.number())

export const history: z.ZodType<History> = z.object({
  atMs: column,
  answeredPerS: column,
  failedPerS: column,
  p50Ms: z.array(z.number().nullable()),
  p99Ms: z.array(z.number().nullable()),
  busiest: column,
})

export const clusterEvent: z.ZodType<ClusterEvent> = z.object({
  id: z.string(),
  atMs: at,
  event: z.string().describe('An event name from docs/logs.md'),
  level: z.enum(['debug', 'info', 'warn', 'error']),
  by: z.string().describe('The node that reported the event'),
  node: z.string().nullable().describe('The node that the event is about'),
  text: z.string(),
  count: count.optional().describe('Occurrences of a repeated failure'),
  lastAtMs: at.optional(),
})
