/** Routes name the workers that may run a job, so that a job never queues behind one for other workers. */
import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { type Group, hashText, isInGroup } from '@nodosum/kernel/internal'
import type { Directory } from '@nodosum/messaging'
import { isRecord, isTextMap, parseRecord } from '../json-checks.ts'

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
  /** The jobs are copies of broadcasts, which matter only while `node` is a member. */
  disposable?: true
  isolation?: number
  /** The jobs' method, if it is paused or some worker lacks it. A hash, because envelopes may be encrypted. */
  method?: number
  /** The `processHash` of each worker that has rejected the jobs. It gets them only if no other is left. */
  except?: readonly number[]
  /** The jobs have `features`, which need a store with records. */
  upgraded?: true
}

/** The stored format names this as the only worker of an `upgraded` job. No node has that id. */
export const upgradedWorker = 'nodosum.upgraded-worker' as NodeId

/** The route of most jobs. One string spares building and hashing it for each (benchmark `sqlite-jobs`). */
const anyUpgradedWorker = `{"node":"${upgradedWorker}","for":{}}`

/** Longer routes would not fit in a database index. */
const routeLengthMax = 600

export function parseRoute(route: string): JobRoute {
  if (!route.startsWith('{')) return {}
  let parsed = parseRecord(route)
  if (parsed.node === upgradedWorker) {
    // A route stored by a release before 3039cf92 can lack `for`, so the job needs a new one.
    parsed = {
      ...(isRecord(parsed.for) ? parsed.for : { node: upgradedWorker, chosen: true }),
      upgraded: true,
    }
  }
  const { node = '', groups = [], isolation = 0, except = [] } = parsed
  const hasGroups = Array.isArray(groups) && groups.every(isGroup)
  // The jobs of a damaged route get a new one when they are claimed.
  return hasGroups &&
    typeof node === 'string' &&
    Number.isInteger(isolation) &&
    Array.isArray(except)
    ? parsed
    : {}
}

/** Returns the ready members that a route's tag filters select. */
export function eligibleNodes(
  { groups }: JobRoute,
  application: string,
  directory: Directory,
  all: readonly NodeId[] = directory.candidates(application as ApplicationId),
): readonly NodeId[] {
  if (groups === undefined) return all
  const matches = groups.map((group) =>
    all.filter((node) => isInGroup(directory.tags(node), group)),
  )
  return matches.find((nodes) => nodes.length > 0) ?? []
}

/** Identifies a worker's process, because a node may come back under the same id with other code. */
export function processHash(node: NodeId, directory: Directory): number {
  return hashText(`${node} ${directory.bootId?.(node) ?? ''}`)
}

/** Returns the eligible workers that have yet to see a route's rejected jobs; none for other routes. */
export function untriedNodes(
  route: JobRoute,
  application: string,
  directory: Directory,
): readonly NodeId[] {
  const { except, node: only } = route
  if (except === undefined) return []
  const untried = directory
    .candidates(application as ApplicationId)
    .filter((node) => node === (only ?? node) && !except.includes(processHash(node, directory)))
  return eligibleNodes(route, application, directory, untried)
}

export function formatRoute(route: JobRoute): string {
  if (route.upgraded) {
    if (Object.keys(route).length === 1) return anyUpgradedWorker
    const { upgraded: _, ...workers } = route
    return `{"node":"${upgradedWorker}","for":${formatRoute(workers) || '{}'}}`
  }
  if (Object.keys(route).length === 0) return ''
  const text = JSON.stringify(route)
  return text.length > routeLengthMax ? '{"open":true}' : text
}

function isGroup(group: unknown): group is Group {
  return (
    isRecord(group) && isTextMap(group.match) && (group.except === null || isTextMap(group.except))
  )
}

export function methodHash(method: string | null): number {
  return hashText(method ?? '')
}
