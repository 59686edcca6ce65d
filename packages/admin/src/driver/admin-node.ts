import type { Clock, ControlChannel } from '@nodosum/kernel'
import { type ControlAccess, latencyBoundsMs, ownValue } from '@nodosum/kernel/internal'
import { backUpToFile } from '../adapters/store-backup.ts'
import { type HubStats, hubReport } from '../core/hub-report.ts'
import {
  applicationReport,
  countUnfinished,
  linkStats,
  slowestRequests,
} from '../core/layer-stats.ts'
import type { DeadLettersRequest } from '../core/peer-protocol.ts'
import { escapeKeys, unescapeKeys } from '../core/reserved-keys.ts'
import { type TopicSnapshots, topicReports } from '../core/topic-report.ts'
import type { ApplicationSnapshot, Links, Messaging, NodeJobs, Sessions } from '../layer-ports.ts'
import type {
  AdminNode,
  ApplicationCall,
  CallAnswer,
  DetailPart,
  NodeLocks,
  NodeStats,
  PendingRequests,
} from '../ports.ts'

/** The layers and the state of a node, for {@link createAdminNode}. */
export interface AdminNodeDependencies
  extends Pick<
    AdminNode,
    | 'schedules'
    | 'quorum'
    | 'members'
    | 'drain'
    | 'undrain'
    | 'removeMember'
    | 'gossipKeys'
    | 'changeVoters'
    | 'recoverVoters'
  > {
  readonly nodeId: string
  readonly clock: Clock
  /** Carries admin requests between nodes. */
  readonly channel: ControlChannel
  /** Authorizes changes to dead letters, and the payloads of a tap. Default: all are allowed. */
  readonly access?: ControlAccess
  readonly messaging: Messaging
  readonly jobs: NodeJobs
  readonly sessions: Sessions
  /** Where store backups are staged. Default: the system's temporary directory. */
  readonly dataDirectory?: string | undefined
  /** Whether a job store may exist, even if not open yet. If false, queries never create one. */
  mayHaveMessages(): boolean
  /** Called for each report: once a second, and less often while the node is idle and unwatched. */
  status(): Pick<
    NodeStats,
    'status' | 'checks' | 'version' | 'configurationHash' | 'certificateEndsAtMs'
  > & {
    readonly drainState: 'draining' | 'drained' | null
    /** The outcome of the drain, once it is over. */
    readonly drainReport?: { readonly stored: number; readonly stateLost: number } | null
    readonly links: Links
  }
  /** Refreshes old round-trip times. Called only while someone reads the links. */
  measureLinks?(): void
  /** The stats of topics. Default: none. */
  topics?(): TopicSnapshots
  /** The stats of state per key. Default: none. */
  state?(): NodeStats['state']
  /** The snapshot of the hubs, if the node uses them. */
  hubs?(): HubStats | undefined
  /** The response of `/debug/connections`. */
  connections(): unknown
  /** The response of `/debug/configuration`. It must contain no secrets. */
  configuration(): unknown
  /** The quorum layer's snapshot, if the cluster has voters. */
  locks(): QuorumSnapshot | undefined
}

interface QuorumSnapshot {
  readonly voters: readonly string[]
  readonly held: readonly { readonly name: string; readonly token: number; readonly since: Date }[]
  readonly vote: { readonly isReady: boolean } | null
}

/** Adapts a node's layers to the `AdminNode` port of `createAdmin`. */
export function createAdminNode(node: AdminNodeDependencies): AdminNode {
  const { channel, messaging, jobs, members, drain, gossipKeys, changeVoters } = node
  const hasStore = (): boolean => jobs.stored !== null || node.mayHaveMessages()
  return {
    members,
    drain,
    undrain: node.undrain,
    measureLinks: () => node.measureLinks?.(),
    removeMember: node.removeMember,
    canaryCounts: (watch) => messaging.canaryCounts(watch),
    gossipKeys,
    changeVoters,
    recoverVoters: node.recoverVoters,
    jobs: jobs.jobs,
    jobInspector: jobs.jobInspector,
    schedules: node.schedules,
    quorum: node.quorum,
    figures: () => readStats(node),
    applicationStats: () => applicationReports(userApplications(messaging)),
    methodHistories: () =>
      messaging.methodHistories().filter(({ application }) => !application.startsWith('nodosum.')),
    localJobs: () => countLocalJobs(jobs),
    details: (part) => readDetails(node, part),
    ask: async (peer, request, options) =>
      unescapeKeys(await channel.request(peer, escapeKeys(request), options)),
    mayAsk: () =>
      node.access?.allowsSend('nodosum.admin', { from: node.nodeId, identity: null }, 'request') ??
      true,
    answer: (handler) =>
      void channel.onRequest((request, caller) => {
        const what = (request as Partial<DeadLettersRequest> | null)?.letters?.what
        const isChange = what === 'replay' || what === 'purge'
        const denial =
          isChange && node.access?.authorizeControl('manageJobs', caller, `${what} dead letters`)
        return denial
          ? { problem: `${denial.code}: ${denial.message}` }
          : escapeReply(handler(unescapeKeys(request), caller))
      }),
    authorizeJobs: (what) => {
      const denial = node.access?.authorizeControl(
        'manageJobs',
        { from: node.nodeId, identity: null },
        what,
      )
      if (denial) throw denial
    },
    showsPayloads: (application, method, peer) =>
      node.access?.showsPayloads(application, method, peer) ?? true,
    call: (call) => sendManualCall(messaging, call),
    follow: (tap) => {
      messaging.tap = tap
    },
    backUpMessages: async () => (hasStore() ? backUpToFile(jobs, node.dataDirectory) : null),
    openDeadLetters: async (peer, matches) => {
      if (!hasStore()) return null
      await jobs.openOutbox()
      const all = jobs.deadLettersFor(peer ?? { from: node.nodeId })
      const deadLetters = matches ? all.matching(matches) : all
      return {
        isShared: jobs.isStoreShared,
        list: (page) => deadLetters.list(page),
        read: (messageId) => deadLetters.read(messageId),
        replay: (options) => deadLetters.replay(options),
        purge: (query) => deadLetters.purge(query),
      }
    },
  }
}

function escapeReply(reply: unknown): unknown {
  return reply instanceof Promise ? reply.then(escapeKeys) : escapeKeys(reply)
}

/** Lists the user's applications, excluding Nodosum's internal ones. */
export function userApplications(messaging: Messaging): [string, ApplicationSnapshot][] {
  return Object.entries(messaging.snapshot()).filter(([name]) => !name.startsWith('nodosum.'))
}

/** Omits the ticks of schedules, which another node replaces if this one is lost. */
function countLocalJobs(jobs: NodeJobs): number {
  const stored = jobs.isStoreShared ? null : jobs.stored
  if (stored === null) return 0
  const ticks = (stored.jobs ?? [])
    .filter(({ application }) => application.startsWith('schedule.'))
    .reduce((sum, { waiting, running, retrying }) => sum + waiting + running + retrying, 0)
  return Math.max(0, stored.pending - ticks)
}

function readStats(node: AdminNodeDependencies): NodeStats {
  const { nodeId, clock, messaging, sessions } = node
  const { drainState, drainReport, links, ...status } = node.status()
  const hubs = node.hubs?.()
  const { heldBytes, maxBytes } = messaging.memory
  const { buffered } = sessions.budgets
  const applications = userApplications(messaging)
  const left = countUnfinished(applications.map(([, one]) => one))
  const { stored = 0, stateLost = 0 } = drainReport ?? {}
  const stranded = stored === 0 ? 0 : countLocalJobs(node.jobs)
  const drain = {
    left,
    isOver: drainState === 'drained',
    ...(stranded > 0 && { stranded }),
    ...(stateLost > 0 && { stateLost }),
  }
  return {
    ...status,
    drain: drainState === null ? null : drain,
    heldBytes,
    heldBytesMax: maxBytes,
    bufferedBytes: buffered.bytes,
    bufferedBytesMax: buffered.bytesMax,
    latencyBoundsMs,
    applications: applicationReports(applications),
    topics: topicReports(node.topics?.() ?? {}),
    state: node.state?.(),
    ...(hubs && { hubs: hubReport(hubs) }),
    links: linkStats(links, sessions.snapshots(0), hubs?.routes),
    slowest: slowestRequests(nodeId, applications, clock.wallMs() - clock.nowMs()),
  }
}

function applicationReports(
  applications: readonly [string, ApplicationSnapshot][],
): NodeStats['applications'] {
  return Object.fromEntries(applications.map(([name, one]) => [name, applicationReport(one)]))
}

function readDetails(node: AdminNodeDependencies, part: DetailPart): unknown {
  switch (part) {
    case 'connections':
      return node.connections()
    case 'streams':
      return { sessions: node.sessions.snapshots(), reaped: node.sessions.reaped }
    case 'applications':
      return applicationDetails(node)
    case 'configuration':
      return node.configuration()
    case 'pending-requests':
      return pendingRequests(node.messaging)
    case 'locks':
      return nodeLocks(node.locks() ?? { voters: [], held: [], vote: null })
  }
}

/** A contract whose topics this node uses also gets their stats, by `contract/topic`. */
function applicationDetails(node: AdminNodeDependencies): unknown {
  const snapshots = node.topics?.() ?? {}
  const rows = userApplications(node.messaging).map(([name, one]) => {
    const topics = ownValue(snapshots, name)
    return [name, { ...one, ...(topics && { topics: topicReports({ [name]: topics }) }) }] as const
  })
  return Object.fromEntries(rows)
}

function nodeLocks({ voters, held, vote }: QuorumSnapshot): NodeLocks {
  return {
    voters,
    held: held.map(({ name, token, since }) => ({ name, token, sinceMs: since.getTime() })),
    isVoteReady: vote?.isReady ?? null,
  }
}

function pendingRequests(messaging: Messaging): PendingRequests {
  const rows = userApplications(messaging).map(([name, one]) => {
    const { inFlight, requestsRunning: running, requestsWaiting: waiting } = one
    const oldest = messaging.oldestRequests(name)
    return [name, { inFlight, running, waiting, streams: one.streamsRunning, oldest }] as const
  })
  return Object.fromEntries(rows)
}

/** Sends an operator's request or message as application code would. No contract is needed. */
async function sendManualCall(
  messaging: Pick<Messaging, 'application' | 'requestByName'>,
  { kind, application, method, to, payload, timeoutMs, signal }: ApplicationCall,
): Promise<CallAnswer> {
  const target = to ?? ({ kind: 'any', key: null } as const)
  const options = { timeoutMs, signal }
  if (kind === 'message') {
    const client = messaging.application(application)
    const confirmed = { ...options, confirm: 'handled' } as const
    return { messageId: String(await client.send(target, payload, confirmed, method)) }
  }
  try {
    const call = { to: target, payload, options }
    return { reply: await messaging.requestByName(application, method, call) }
  } catch (error) {
    const { name, code, message, data } = error as Error & { code: string; data: unknown }
    if (name !== 'ContractError') throw error
    return { error: { code, message, data } }
  }
}
