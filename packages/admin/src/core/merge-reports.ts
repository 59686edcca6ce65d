import { ownValue } from '@nodosum/kernel/internal'
import type {
  Account,
  ApplicationRow,
  ClusterReport,
  NodeRow,
  RunningRow,
} from './cluster-report.ts'
import type { DepartedProcess, KnownNode } from './known-node.ts'
import { quantileMs, sumBuckets } from './latency.ts'
import {
  isDisposed,
  isPresent,
  type MemberState,
  type NodeReport,
  type ProcessFacts,
  type SlowRequest,
  slowestAmong,
} from './node-report.ts'
import { isRecent } from './process-history.ts'
import { sumOf } from './samples.ts'
import type { StateRow } from './state-report.ts'
import { sumTopics, type TopicRow } from './topic-report.ts'

export interface SeenMember extends ProcessFacts {
  readonly nodeId: string
  readonly state: MemberState
  readonly addresses: readonly { readonly host: string; readonly udpPort: number }[]
  readonly tags: Readonly<Record<string, string>>
  readonly applications: readonly string[]
  readonly isHub?: boolean | undefined
}

/** Empty if the member has no address. */
export function addressOf({ addresses: [address] }: Pick<SeenMember, 'addresses'>): string {
  return address === undefined ? '' : `${address.host}:${address.udpPort}`
}

/** The input for a cluster report, available once the nodes have responded. */
export interface MergeInput {
  readonly by: string
  readonly members: readonly SeenMember[]
  /** When each member entered its current state. */
  readonly sinceMs: ReadonlyMap<string, number>
  readonly known: ReadonlyMap<string, KnownNode>
  /** The latest report of each member, including those that are down. */
  readonly last: ReadonlyMap<string, NodeReport>
  readonly departed: readonly DepartedProcess[]
  /** Nodes that ended in the last 15 minutes, and whose stats are unavailable. */
  readonly unrecorded: readonly string[]
  /** Nodes that crashed in the last 15 minutes, and are no longer members. */
  readonly forgotten: ReadonlySet<string>
  /** Members that were queried but did not respond. */
  readonly silent: ReadonlySet<string>
  /** The silent members whose access rules denied the query. */
  readonly denied: ReadonlySet<string>
  /** The silent members that have no admin service. */
  readonly withoutAdmin: ReadonlySet<string>
  /** Outcomes that became unknown in the last 15 minutes. */
  readonly unknownNew: number
  readonly atMs: number
}

/** Builds the parts of a cluster report that derive from the node reports. */
export function mergeReports(
  input: MergeInput,
): Omit<ClusterReport, 'cluster' | 'by' | 'atMs' | 'asked' | 'silent' | 'verdict' | 'signals'> {
  const answering = input.members.flatMap((member) => {
    const known = input.known.get(member.nodeId)
    return known && isAnswering(input, member) ? [[member.nodeId, known] as const] : []
  })
  const findLastFor = lastApplicationsAmong(input.members)
  const nodes = input.members.map((member) => {
    const lastFor = findLastFor(member)
    const row = { ...nodeRow(input, member), ...(lastFor.length > 0 && { lastFor }) }
    return [member.nodeId, row] as const
  })
  return {
    nodes: Object.fromEntries(nodes),
    account: accountOf(input),
    applications: applicationsOf(input, answering),
    topics: topicsOf(answering),
    state: stateOf(answering),
    links: linksOf(input, answering),
    slowest: slowestOf(input, answering),
    running: runningOf(answering),
    sides: sidesOf(answering, input.by),
  }
}

/** A suspect member counts as accepting work, because that state is transient. */
function lastApplicationsAmong(members: readonly SeenMember[]): (member: SeenMember) => string[] {
  const accepts = (member: SeenMember): boolean => isPresent(member) && member.state !== 'draining'
  const served = members.filter(accepts).flatMap(({ applications }) => applications)
  const copies = Map.groupBy(served, (name) => name)
  return (member) =>
    (isPresent(member) ? member.applications : [])
      .filter((name) => (copies.get(name)?.length ?? 0) === Number(accepts(member)))
      .toSorted()
}

/** Omits the links to clients and to processes that are gone. */
function linksOf({ members }: MergeInput, answering: Answering): ClusterReport['links'] {
  const peers = new Set(members.filter((one) => !isDisposed(one)).map(({ nodeId }) => nodeId))
  return Object.fromEntries(
    answering.map(([nodeId, { links }]) => [
      nodeId,
      Object.fromEntries(Object.entries(links).filter(([peer]) => peers.has(peer))),
    ]),
  )
}

function isAnswering({ silent }: MergeInput, member: SeenMember): boolean {
  return isPresent(member) && !silent.has(member.nodeId)
}

function nodeRow(input: MergeInput, member: SeenMember): NodeRow {
  const { nodeId, state, tags } = member
  const known = input.known.get(nodeId)
  const isResponding = known !== undefined && isAnswering(input, member)
  const report = input.last.get(nodeId)
  const hubs = isResponding ? known.hubs : undefined
  // The queried node knows the hubs only if it uses them itself, and a hub without admin sends no report.
  const isHub = member.isHub === true || (isResponding && report?.hubs?.isHub === true)
  const applications = Object.values(report?.applications ?? {})
  return {
    state,
    sinceMs: input.sinceMs.get(nodeId) ?? input.atMs,
    address: addressOf(member),
    ...(member.process && { process: member.process }),
    ...(member.isGone && { isGone: true }),
    ...(member.hasDataDirectory && { hasDataDirectory: true }),
    tags,
    version: report?.version ?? null,
    isAnswering: isResponding,
    ...(input.denied.has(nodeId) && { isDenied: true }),
    ...(input.withoutAdmin.has(nodeId) && { isWithoutAdmin: true }),
    figuresAtMs: report?.atMs ?? null,
    room: report?.room ?? null,
    checks: report?.checks ?? [],
    drain: report?.drain ?? null,
    requestsPerS: isResponding ? known.requestsPerS : null,
    p99Ms: isResponding ? known.p99Ms : null,
    running: isResponding ? sumOf(applications, 'running') : null,
    ...(isResponding && report?.locksHeld !== undefined && { locksHeld: report.locksHeld }),
    ...(isResponding &&
      report?.scheduleLocksHeld && { scheduleLocksHeld: report.scheduleLocksHeld }),
    ...(isHub && { isHub }),
    ...(hubs && { hubs }),
    startedAtMs: report?.startedAtMs ?? null,
    certificateEndsAtMs: report?.certificateEndsAtMs ?? null,
    page: report?.page ?? null,
    actions: isResponding ? (report?.actions ?? []) : [],
  }
}

function accountOf(input: MergeInput): Account {
  const { members, last, silent, departed, unrecorded, forgotten } = input
  const listed = (names: readonly string[]): string[] =>
    [...new Set(names)].filter((name) => !forgotten.has(name))
  const present = members.filter(isPresent).map(({ nodeId }) => nodeId)
  const stale = present.filter((nodeId) => silent.has(nodeId) && last.has(nodeId))
  const running = present.flatMap((nodeId) => Object.values(last.get(nodeId)?.applications ?? {}))
  const ended = departed.flatMap(({ report }) => Object.values(report.applications))
  const all = [...running, ...ended]
  const incomplete = departed.filter(
    ({ isFinal, report }) => !isFinal || sumOf(Object.values(report.applications), 'inFlight') > 0,
  )
  const namesOf = (processes: readonly DepartedProcess[]): string[] =>
    listed([...stale, ...processes.map(({ report }) => report.nodeId)])
  // A process that has ended never reports the outcomes of the calls that it had in flight.
  const abandoned = sumOf(ended, 'inFlight')
  return {
    accepted: sumOf(all, 'accepted'),
    delivered: sumOf(all, 'delivered'),
    rejected: sumOf(all, 'rejected'),
    expired: sumOf(all, 'expired'),
    unknown: sumOf(all, 'unknown') + abandoned,
    unknownNew: input.unknownNew,
    ...(abandoned > 0 && { abandoned }),
    inFlight: sumOf(running, 'inFlight'),
    ended: namesOf(departed),
    incomplete: namesOf(incomplete),
    missing: listed([...present.filter((nodeId) => !last.has(nodeId)), ...unrecorded]),
    ...(forgotten.size > 0 && { forgotten: forgotten.size }),
  }
}

type Answering = readonly (readonly [nodeId: string, known: KnownNode])[]

function applicationsOf(
  { members, departed }: MergeInput,
  answering: Answering,
): Readonly<Record<string, ApplicationRow>> {
  const present = members.filter(isPresent)
  const names = new Set(present.flatMap(({ applications }) => applications))
  for (const [, { report }] of answering) {
    const topics = Object.keys(report?.topics ?? {})
    for (const [name, { accepted }] of Object.entries(report?.applications ?? {})) {
      // A contract that is used only for topics needs no node that runs it.
      const isTopicsOnly = accepted === 0 && topics.some((topic) => topic.startsWith(`${name}/`))
      if (!isTopicsOnly) names.add(name)
    }
  }
  const failedEarlier = new Map<string, number>()
  for (const [name, { failed }] of departed.flatMap(({ report }) =>
    Object.entries(report.applications),
  )) {
    failedEarlier.set(name, (failedEarlier.get(name) ?? 0) + failed)
    if (failed > 0) names.add(name)
  }
  const slowest = answering.flatMap(([, { report }]) => report?.slowest ?? [])
  const byApplication = Map.groupBy(slowest, ({ what }) => what.split('/')[0])
  const rows = [...names].toSorted().map((name) => {
    const nodes = present.filter(({ applications }) => applications.includes(name))
    const rates = answering.flatMap(([, known]) => known.ratesOf(name) ?? [])
    const reports = answering.flatMap(
      ([, { report }]) => ownValue(report?.applications, name) ?? [],
    )
    const buckets = sumBuckets(rates.map(({ latency }) => latency))
    const boundsMs = answering[0]?.[1].report?.latencyBoundsMs ?? []
    const slowestMs = Math.max(
      0,
      ...(byApplication.get(name) ?? slowest).map(({ tookMs }) => tookMs),
    )
    const few = reports.flatMap(({ unbudgeted }) => unbudgeted ?? [])
    const unbudgeted = { requests: sumOf(few, 'requests'), failures: sumOf(few, 'failures') }
    const row: ApplicationRow = {
      nodes: nodes.map(({ nodeId }) => nodeId),
      requestsPerS: sumOf(rates, 'requestsPerS'),
      messagesPerS: sumOf(rates, 'messagesPerS'),
      p99Ms: quantileMs(buckets, boundsMs, 0.99, slowestMs),
      waiting: sumOf(reports, 'waiting'),
      failed: sumOf(reports, 'failed') + (failedEarlier.get(name) ?? 0),
      budgetUsed: Math.max(0, ...reports.map(({ budgetUsed }) => budgetUsed)),
      ...(few.length > 0 && { unbudgeted }),
    }
    return [name, row] as const
  })
  return Object.fromEntries(rows)
}

function topicsOf(answering: Answering): Readonly<Record<string, TopicRow>> {
  const all = answering.flatMap(([nodeId, known]) =>
    Object.entries(known.report?.topics ?? {}).map(([name, stats]) => ({
      ...stats,
      name,
      nodeId,
      publishedPerS: known.rateOf(({ topics }) => ownValue(topics, name)?.published),
      receivedPerS: known.rateOf(({ topics }) => ownValue(topics, name)?.received),
    })),
  )
  return mergeByName(all, (group) => ({
    ...sumTopics(group),
    nodes: group.filter(({ subscriptions }) => subscriptions > 0).map(({ nodeId }) => nodeId),
    publishedPerS: sumOf(group, 'publishedPerS'),
    receivedPerS: sumOf(group, 'receivedPerS'),
  }))
}

function stateOf(answering: Answering): Readonly<Record<string, StateRow>> {
  const all = answering.flatMap(([, known]) =>
    Object.entries(known.report?.state ?? {}).map(([name, stats]) => ({
      ...stats,
      name,
      usesPerS: known.rateOf(({ state }) => ownValue(state, name)?.uses),
    })),
  )
  return mergeByName(all, (group) => ({
    fullest: Math.max(...group.map(({ entries, entriesMax }) => entries / entriesMax)),
    entries: sumOf(group, 'entries'),
    waiting: sumOf(group, 'waiting'),
    uses: sumOf(group, 'uses'),
    usesPerS: sumOf(group, 'usesPerS'),
    loads: sumOf(group, 'loads'),
    evicted: sumOf(group, 'evicted'),
    invalidated: sumOf(group, 'invalidated'),
    received: sumOf(group, 'received'),
    lost: sumOf(group, 'lost'),
  }))
}

function mergeByName<Item extends { readonly name: string }, Row>(
  items: readonly Item[],
  merge: (group: readonly Item[]) => Row,
): Readonly<Record<string, Row>> {
  const groups = Map.groupBy(items, ({ name }) => name)
  return Object.fromEntries([...groups].map(([name, group]) => [name, merge(group)]))
}

function slowestOf({ departed, atMs }: MergeInput, answering: Answering): readonly SlowRequest[] {
  const earlier = departed
    .flatMap(({ report }) => report.slowest)
    .filter(({ endedAtMs }) => isRecent(endedAtMs, atMs))
  const all = [...answering.flatMap(([, { report }]) => report?.slowest ?? []), ...earlier]
  return slowestAmong(all)
}

function runningOf(answering: Answering): readonly RunningRow[] {
  const counts = new Map<string, number>()
  for (const [, { report }] of answering) {
    for (const [name, { running }] of Object.entries(report?.applications ?? {})) {
      if (running > 0) counts.set(name, (counts.get(name) ?? 0) + running)
    }
  }
  const rows = [...counts].map(([what, count]) => ({ what, count, oldestMs: null }))
  return rows.toSorted((a, b) => b.count - a.count)
}

/**
 * Groups nodes by their view of the membership, starting with the group of node `by`. Returns no groups if
 * all agree. A suspect member counts as present, because that state is transient.
 */
function sidesOf(answering: Answering, by: string): readonly (readonly string[])[] {
  const groups = Map.groupBy(answering, ([, { report }]) => {
    const present = Object.entries(report?.sees ?? {}).filter(([, state]) => isPresent({ state }))
    return present
      .map(([id]) => id)
      .toSorted()
      .join(' ')
  })
  if (groups.size < 2) return []
  const sides = [...groups.values()].map((group) => group.map(([nodeId]) => nodeId))
  return sides.toSorted((a, b) => Number(b.includes(by)) - Number(a.includes(by)))
}
