import {
  type ApplicationId,
  isNodosumError,
  type NodeId,
  NodosumError,
  parseNodeId,
} from '@nodosum/kernel'
import type { Group } from '@nodosum/kernel/internal'
import {
  type Avoided,
  groupOf,
  isRule,
  otherGroup,
  type Target,
  type TargetRule,
} from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { Directory } from '../ports.ts'
import { equallyNear } from '../routing/nearest.ts'
import { type NodeLoad, pickLeastLoaded } from '../routing/node-load.ts'
import { nodesInGroup, servingOwner, shareOf } from '../routing/rendezvous.ts'

/** The node chosen for a call. */
export interface Choice {
  readonly node: NodeId
  /** The subset of members among which the routing key's owner is computed. */
  readonly group: Group | null
}

type LoadOf = (node: NodeId, application: ApplicationId) => NodeLoad

/** Without `drain`, a call never goes to a draining member. */
export type RoutingDependencies = Pick<Environment, 'directory' | 'random'> &
  Partial<Pick<Environment, 'drain' | 'keyGates' | 'missing' | 'memberFeatures'>>

/** An idempotency key moves to a new member at once, whatever the application's state does. */
export function routingFor(
  idempotencyKey: string | undefined,
  environment: Environment,
): RoutingDependencies {
  if (idempotencyKey === undefined) return environment
  const { directory, random, drain, missing, memberFeatures } = environment
  return { directory, random, drain, missing, memberFeatures }
}

/** Draws a random number from 0 to 1, once per call. It decides whether the call goes to the canary. */
export function canaryDraw(to: Target, { random }: RoutingDependencies): number {
  return isRule(to) && to.canary !== undefined ? random.float() : 0
}

/**
 * Chooses the node for the next attempt of a call.
 *
 * @param draw the call's result of `canaryDraw`
 * @param loadOf returns a node's load for this kind of call
 * @param last the error of the previous attempt, if any
 * @throws `NO_TARGET`, `last`, or the reason the named nodes are unavailable
 */
export function chooseNode(
  to: Target,
  application: ApplicationId,
  links: Pick<PeerLinks, 'problem'>,
  deps: RoutingDependencies,
  avoided: Avoided,
  draw: number,
  loadOf: LoadOf,
  last?: unknown,
): Choice {
  if (isRule(to)) return chooseByRule(to, application, deps, avoided, draw, loadOf)
  // Fast path: the id of a known member is already valid, so skip parsing it.
  if (typeof to === 'string' && avoided.busy.size === 0 && links.problem(to as NodeId) === null) {
    return { node: to as NodeId, group: null }
  }
  const nodes = (typeof to === 'string' ? [to] : to).map((id) => parseNodeId(id, 'to'))
  const problemOf = (node: NodeId): NodosumError | null =>
    links.problem(node) ?? deps.directory.servers?.denial(application, node) ?? null
  const present = nodes.filter((node) => problemOf(node) === null)
  const node = pickPreferred(present, (some) => deps.random.pick(some), avoided)
  if (node !== undefined) return { node, group: null }
  const [first] = nodes
  const problem = first === undefined ? null : problemOf(first)
  if (problem !== null) throw problem
  if (isNodosumError(last)) throw last
  throw new NodosumError('ERR_NODOSUM_NO_TARGET', 'none of the target nodes is available')
}

/** Chooses a member by a rule. @throws `NO_TARGET` if no matching member runs the application */
export function chooseByRule(
  rule: TargetRule,
  application: ApplicationId,
  deps: RoutingDependencies,
  avoided: Avoided,
  draw: number,
  loadOf: LoadOf,
): Choice {
  const { directory, drain } = deps
  if (rule.kind === 'owner') deps.memberFeatures?.note('routing and idempotency keys', application)
  const ready = directory.candidates(application)
  let choice = chooseAmong(ready, rule, application, deps, avoided, draw, loadOf)
  if (
    choice === null &&
    drain !== undefined &&
    (avoided.isCommitted === true || drain.isFollowUp)
  ) {
    // No member is ready, so the draining ones finish the work that has begun, and this node is the surest.
    const { self } = directory
    const working = drain.working(application)
    if (rule.kind !== 'owner' && working.includes(self) && !avoided.busy.has(self))
      choice = chooseAmong([self], rule, application, deps, avoided, draw, loadOf)
    choice ??= chooseAmong(working, rule, application, deps, avoided, draw, loadOf)
  }
  if (choice !== null) return choice
  deps.missing?.called(application)
  throw noTarget(rule, application, directory)
}

/** Returns null if the rule matches none of the nodes. @throws `NO_TARGET` if all its matches are overloaded */
function chooseAmong(
  all: readonly NodeId[],
  rule: TargetRule,
  application: ApplicationId,
  deps: RoutingDependencies,
  avoided: Avoided,
  draw: number,
  loadOf: LoadOf,
): Choice | null {
  const group = groupOf(rule, (key) => (key === null ? draw : shareOf(key)))
  const choice = chooseInGroup(group, all, rule, application, deps, avoided, loadOf)
  if (choice !== null || group === null) return choice
  const other = otherGroup(rule, group)
  return other && chooseInGroup(other, all, rule, application, deps, avoided, loadOf)
}

function chooseInGroup(
  group: Group | null,
  all: readonly NodeId[],
  rule: TargetRule,
  application: ApplicationId,
  deps: RoutingDependencies,
  avoided: Avoided,
  loadOf: LoadOf,
): Choice | null {
  const { directory, random } = deps
  if (rule.kind === 'owner' && rule.key !== null) {
    const owner = servingOwner(rule.key, group, application, all, deps)
    if (owner === undefined) return null
    if (avoided.busy.has(owner)) throw noTarget(rule, application, directory)
    return { node: owner, group }
  }
  const members = nodesInGroup(group, all, directory)
  if (members.length === 0) return null
  const pick = (some: readonly NodeId[]): NodeId | undefined =>
    pickLeastLoaded(
      rule.kind === 'nearest' ? equallyNear(some, directory) : some,
      (node) => loadOf(node, application),
      random,
    )
  const node = pickPreferred(members, pick, avoided)
  if (node === undefined || avoided.busy.has(node)) throw noTarget(rule, application, directory)
  return { node, group: null }
}

/** Picks a node that is not busy. The other avoided nodes are a last resort. */
function pickPreferred(
  nodes: readonly NodeId[],
  pick: (nodes: readonly NodeId[]) => NodeId | undefined,
  avoided: Avoided,
): NodeId | undefined {
  const { busy } = avoided
  const first = pick(nodes)
  if (first === undefined) return undefined
  if (!busy.has(first) && penaltyOf(first, avoided) === 0) return first
  const ranks = Map.groupBy(
    nodes.filter((node) => !busy.has(node)),
    (node) => penaltyOf(node, avoided),
  )
  return pick(ranks.get(Math.min(...ranks.keys())) ?? [])
}

/** Each reason outweighs all that follow it. */
function penaltyOf(node: NodeId, avoided: Avoided): number {
  return (
    (avoided.lacks?.(node) ? 8 : 0) +
    (avoided.isOpen(node) ? 4 : 0) +
    (avoided.failed.has(node) ? 2 : 0) +
    (avoided.isDoubtful?.(node) ? 1 : 0)
  )
}

function noTarget(
  { tags }: TargetRule,
  application: ApplicationId,
  directory: Directory,
): NodosumError {
  const problem = directory.client?.problem
  if (problem) return problem
  const wanted = Object.entries(tags ?? {}).map(([name, value]) => `${name}=${value}`)
  const filter = wanted.length === 0 ? '' : ` with the tags ${wanted.join(', ')}`
  const absences = directory.absences?.(application) ?? []
  const allowed = directory.servers?.restricts(application)
    ? ' that servedBy in access.rules names'
    : ''
  const reason =
    absences.length > 0
      ? absences.map(({ message }) => message).join('; ')
      : `no known member${allowed} implements its contract or has registered an onMessage or onRequest handler`
  const message = `no ready member${filter} runs ${application}: ${reason}`
  return new NodosumError('ERR_NODOSUM_NO_TARGET', message)
}
