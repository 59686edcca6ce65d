import type { NodeId } from '@nodosum/kernel'
import type { RelayMember } from '../ports.ts'
import { Cohorts } from './cohorts.ts'
import { HashRings } from './hash-rings.ts'

/**
 * Decides which members stay connected. Small clusters form a full mesh. In larger ones, a member stays
 * connected only to its neighbours on the {@link HashRings}. With cohorts, this applies within each cohort,
 * and only gateways connect across them. The result depends only on the member list, so nodes with the same
 * view agree without coordination.
 */
export class Overlay {
  readonly #fullMeshMax: number
  /** The hash rings of each cohort. Members without a cohort are under the key null. */
  readonly #rings = new Map<string | null, HashRings>()
  readonly #cohorts: Cohorts
  #members: ReadonlyMap<NodeId, RelayMember> = new Map()

  /** @param gatewaysMax the number of gateways per cohort, if enough members are eligible */
  constructor(fullMeshMax: number, gatewaysMax = 2) {
    this.#fullMeshMax = fullMeshMax
    this.#cohorts = new Cohorts(gatewaysMax)
  }

  /** Replaces the member list. Members without relay support are omitted: they are always dialed directly. */
  update(members: Iterable<RelayMember>): void {
    const known = [...members].filter(({ ability }) => ability !== 'none')
    const present = new Map(
      known.filter(({ state }) => state !== 'gone').map((member) => [member.nodeId, member]),
    )
    for (const [node, { cohort = null }] of this.#members) {
      const now = present.get(node)
      if (now === undefined || (now.cohort ?? null) !== cohort) this.#leave(node, cohort)
    }
    for (const [node, { cohort = null }] of present) this.#ringsOf(cohort).add(node)
    this.#members = present
    this.#cohorts.update(known)
  }

  /** Whether any cohort is too large for a full mesh. */
  get isSparse(): boolean {
    return [...this.#rings.values()].some((rings) => this.#isSparse(rings))
  }

  /** Returns undefined for a member that is gone or has no relay support. */
  get(node: NodeId): RelayMember | undefined {
    return this.#members.get(node)
  }

  /** Whether a relay may have a route to a member. Can be true even if this node considers it gone. */
  hasWay(node: NodeId): boolean {
    return this.#members.has(node) || this.#cohorts.of(node) !== null
  }

  /** Returns the members with relay support. */
  members(): Iterable<RelayMember> {
    return this.#members.values()
  }

  /** The gateways of each cohort. */
  get gateways(): ReadonlyMap<string, ReadonlySet<NodeId>> {
    return this.#cohorts.gateways
  }

  /** The gateways of the cohort to which a member belongs. */
  gatewaysOf(node: NodeId): ReadonlySet<NodeId> {
    return this.#cohorts.gatewaysOf(this.#cohorts.of(node))
  }

  /** Whether two members may connect directly. Across cohorts, both must be gateways. */
  mayConnect(one: NodeId, other: NodeId): boolean {
    return this.#cohorts.mayConnect(one, other)
  }

  /** Returns the members that a node stays connected to even when idle. */
  neighboursOf(node: NodeId): ReadonlySet<NodeId> {
    const cohort = this.#cohorts.of(node)
    const rings = this.#rings.get(cohort)
    const neighbours = new Set(this.#isSparse(rings) ? rings?.neighboursOf(node) : [])
    if (cohort === null || this.gateways.size < 2) return neighbours
    const own = this.#cohorts.gatewaysOf(cohort)
    for (const gateway of own) neighbours.add(gateway)
    if (own.has(node)) {
      for (const [other, gateways] of this.gateways) {
        for (const near of other === cohort ? (rings?.members() ?? []) : gateways) {
          neighbours.add(near)
        }
      }
    }
    for (const near of neighbours) {
      if (near === node || !this.#members.has(near)) neighbours.delete(near)
    }
    return neighbours
  }

  /** Returns a function that gives the minimum number of hops from a member to `target`. */
  stepsTo(target: NodeId): (from: NodeId) => number {
    const cohort = this.#cohorts.of(target)
    const rings = this.#rings.get(cohort)
    const inside = this.#isSparse(rings) ? rings?.stepsTo(target) : undefined
    const isGateway = (node: NodeId): boolean => this.#cohorts.isGateway(node)
    return (from) => {
      if (from === target) return 0
      if (this.#cohorts.of(from) === cohort) return inside?.(from) ?? 1
      if (this.mayConnect(from, target)) return 1
      return 1 + (isGateway(from) ? 0 : 1) + (isGateway(target) ? 0 : 1)
    }
  }

  #isSparse(rings: HashRings | undefined): boolean {
    return (rings?.size ?? 0) > this.#fullMeshMax
  }

  #ringsOf(cohort: string | null): HashRings {
    return this.#rings.getOrInsertComputed(cohort, () => new HashRings())
  }

  #leave(node: NodeId, cohort: string | null): void {
    const rings = this.#rings.get(cohort)
    rings?.remove(node)
    if (rings?.size === 0) this.#rings.delete(cohort)
  }
}
