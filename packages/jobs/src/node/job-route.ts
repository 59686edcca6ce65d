/** Turns the target of a job into the route of its queue. */

import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { type Group, isInGroup } from '@nodosum/kernel/internal'
import type { Directory } from '@nodosum/messaging'
import {
  findNearest,
  groupOf,
  isPinnedId,
  isRule,
  otherGroup,
  ownerInGroup,
  shareOf,
  stateChannelOf,
} from '@nodosum/messaging/internal'
import type { Workers } from '../engine/workers.ts'
import type { StoredCall } from '../records/stored-call.ts'
import {
  eligibleNodes,
  formatRoute,
  type JobRoute,
  methodHash,
  parseRoute,
  untriedNodes,
} from '../workers/worker-route.ts'

/** What a route depends on, beside the job's target. */
interface RouteTerms {
  readonly isolation: number
  readonly isShared: boolean
  readonly isControl: boolean
  readonly isSetAside: boolean
}

export function routeOf(
  job: Parameters<Workers<StoredCall>['routeOf']>[0],
  { to, sender, method, features, isDisposable }: StoredCall,
  terms: RouteTerms,
  directory: Directory,
): string {
  const route: JobRoute = {}
  if (!isRule(to)) route.node = to as NodeId
  else {
    // Every node must draw the same for one attempt.
    const group = groupOf(to, (key) => shareOf(key ?? `${job.id} ${job.attempts}`))
    if (group !== null) route.groups = [group, otherGroup(to, group)].filter((one) => one !== null)
    if (job.except !== undefined) route.except = job.except
    if (to.kind !== 'any') route.chosen = true
    if (to.kind !== 'any' && typeof to.key === 'string') {
      const all = directory.candidates(job.application as ApplicationId)
      for (const one of route.groups ?? [null])
        route.node ??= ownerInGroup(to.key, one, all, directory)
    } else if (to.kind !== 'any') {
      const nodes = eligibleNodes(route, job.application, directory)
      const untried = untriedNodes(route, job.application, directory).filter((node) =>
        nodes.includes(node),
      )
      const before = parseRoute(job.route ?? '').node
      route.node = nearestOf(untried.length > 0 ? untried : nodes, before, directory)
    }
  }
  if (isPinnedId(job.id)) route.pinned = true
  else if (terms.isShared && sender === undefined) route.anonymous = true
  if (terms.isControl) route.open = true
  else if (terms.isolation > 0) route.isolation = terms.isolation
  // A worker that has the method does not know why another has set the job aside, and must not move it back.
  const wasSetAside = job.route?.includes('"method":') && parseRoute(job.route).method !== undefined
  if (terms.isSetAside || wasSetAside) route.method = methodHash(method)
  if (features) route.upgraded = true
  if (isDisposable) route.disposable = true
  return formatRoute(route)
}

/** Returns the call for any worker, unless its handler may use the state of its key. */
export function withoutOwner(
  application: string,
  call: StoredCall,
  directory: Directory,
): StoredCall {
  const { to } = call
  if (!isRule(to) || directory.candidates(stateChannelOf(application)).length > 0) return call
  return { ...call, to: { ...to, kind: 'any' } }
}

/** Returns the group in which the worker of a job finds the owner of its idempotency key. */
export function ownerGroupOf(
  { to, isOwnerImplied }: StoredCall,
  tags: Parameters<typeof isInGroup>[0],
): Group | null {
  if (!isOwnerImplied || !isRule(to)) return null
  const group = groupOf(to, (key) => shareOf(key as string))
  return group === null || isInGroup(tags, group) ? group : otherGroup(to, group)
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
