/** Routes name the workers that may run a job, so that a job never queues behind one for other workers. */
import { type ApplicationId, hashText, type NodeId } from '@nodosum/kernel'
import { isPinnedId, type StoredCall } from '../durable/stored-call.ts'
import { isGroup, parseRecord } from '../durable/stored-json.ts'
import type { Directory } from '../ports.ts'
import { findNearest } from '../routing/nearest.ts'
import { rendezvousOwner, shareOf } from '../routing/rendezvous.ts'
import { type Group, groupOf, isInGroup, isRule, otherGroup } from '../routing/target.ts'

/** Stored as JSON. Without any field, a route is the empty string and stands for all workers. */
export interface JobRoute {
  /** The only worker. */
  node?: NodeId | undefined
  /** Tag filters. The first that matches a worker applies. */
  groups?: readonly Group[] | undefined
  /** `node` was chosen by a rule, and is chosen again when it is no longer eligible. */
  chosen?: true
  /** Only `node` may claim the job. */
  pinned?: true
  /** The job is pushed without a slot. */
  open?: true
  /** The job has no recorded sender, so any node delivers it in its own name. */
  anonymous?: true
  isolation?: number
  /** Some worker lacks the jobs' method, and is not asked for slots. A hash, because envelopes may be encrypted. */
  method?: number
}

/** Longer routes would not fit in a database index. */
const routeLengthMax = 600

export function methodHash(method: string | null): number {
  return hashText(method ?? '')
}

export function parseRoute(route: string): JobRoute {
  if (!route.startsWith('{')) return {}
  const parsed = parseRecord(route)
  const { node = '', groups = [], isolation = 0 } = parsed
  const hasGroups = Array.isArray(groups) && groups.every(isGroup)
  // The jobs of a damaged route get a new one when they are claimed.
  return hasGroups && typeof node === 'string' && Number.isInteger(isolation) ? parsed : {}
}

/** Returns the ready members that a route's tag filters select. */
export function eligibleNodes(
  { groups }: JobRoute,
  application: string,
  directory: Directory,
): readonly NodeId[] {
  const all = directory.candidates(application as ApplicationId)
  if (groups === undefined) return all
  const matches = groups.map((group) =>
    all.filter((node) => isInGroup(directory.tags(node), group)),
  )
  return matches.find((nodes) => nodes.length > 0) ?? []
}

export function routeOf(
  job: {
    readonly id: string
    readonly application: string
    readonly attempts: number
    readonly route?: string
  },
  { to, sender, method }: StoredCall,
  terms: {
    readonly isolation: number
    readonly isShared: boolean
    readonly isControl: boolean
    readonly isSetAside: boolean
  },
  directory: Directory,
): string {
  const route: JobRoute = {}
  if (!isRule(to)) route.node = to as NodeId
  else {
    // Every node must draw the same for one attempt.
    const group = groupOf(to, (key) => shareOf(key ?? `${job.id} ${job.attempts}`))
    if (group !== null) route.groups = [group, otherGroup(to, group)].filter((one) => one !== null)
    if (to.kind !== 'any') {
      const nodes = eligibleNodes(route, job.application, directory)
      route.chosen = true
      route.node =
        typeof to.key !== 'string'
          ? nearestOf(nodes, parseRoute(job.route ?? '').node, directory)
          : rendezvousOwner(to.key, nodes)
    }
  }
  if (isPinnedId(job.id)) route.pinned = true
  else if (terms.isShared && sender === undefined) route.anonymous = true
  if (terms.isControl) route.open = true
  else if (terms.isolation > 0) route.isolation = terms.isolation
  // A worker that has the method does not know why another has set the job aside, and must not move it back.
  const wasSetAside = job.route?.includes('"method":') && parseRoute(job.route).method !== undefined
  if (terms.isSetAside || wasSetAside) route.method = methodHash(method)
  if (Object.keys(route).length === 0) return ''
  const text = JSON.stringify(route)
  return text.length > routeLengthMax ? '{"open":true}' : text
}

/** Keeps an earlier choice, because the nodes of a shared store would each choose another. */
function nearestOf(
  nodes: readonly NodeId[],
  before: NodeId | undefined,
  directory: Directory,
): NodeId | undefined {
  if (before !== undefined && nodes.includes(before)) return before
  return findNearest(nodes, (node) => directory.rttMs(node))
}
