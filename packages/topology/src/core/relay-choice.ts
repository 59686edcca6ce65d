import type { NodeId, Random } from '@nodosum/kernel'
import type { Overlay } from './overlay.ts'

/** What the choice of a relay depends on. */
export interface RelayChoiceParts {
  readonly self: NodeId
  readonly overlay: Overlay
  /** Whether this node has a direct connection with a member, so that asking it costs no handshake. */
  readonly isLinked: (member: NodeId) => boolean
  /** Undefined when it was not measured. */
  readonly rttMs: (member: NodeId) => number | undefined
  readonly random: Random
}

/** If so many members could not help, a member beside the target is worth a handshake. */
const linkedFirst = 3

/** How much chance counts among the further ones, so that the next search asks others. */
const chanceSteps = 3

/** Which members are asked to forward towards another one. */
export class RelayChoice {
  readonly #parts: RelayChoiceParts

  constructor(parts: RelayChoiceParts) {
    this.#parts = parts
  }

  /**
   * What a relay tries to get on towards a target, in this order: other members, and the target itself,
   * which stands for a new connection with it.
   *
   * @param passed members that the connection has come through
   * @param isLast whether the connection may take no further relay
   */
  onward(target: NodeId, passed: readonly NodeId[], isLast: boolean): readonly NodeId[] {
    const relays = isLast ? [] : this.towards(target, Number.POSITIVE_INFINITY, passed)
    return this.#isBeside(target) ? [target, ...relays] : [...relays, target]
  }

  /** Whether two members can only reach each other through gateways, so that no other relay could help. */
  needsGateways(one: NodeId, other: NodeId): boolean {
    return !this.#parts.overlay.mayConnect(one, other)
  }

  /** Whether this node should have a direct connection with a member. */
  #isBeside(member: NodeId): boolean {
    const { self, overlay } = this.#parts
    if (!overlay.mayConnect(self, member)) return false
    return !overlay.isSparse || overlay.neighboursOf(self).has(member)
  }

  /**
   * The members to ask, the best first: those with a connection, then those with the fewest steps to the
   * target, then the nearest. Round trips that differ by less than half count as the same, so that the
   * work is spread. In a large cluster, only steps and chance count after the first few.
   *
   * @param passed members that the connection has come through
   */
  towards(target: NodeId, most: number, passed: readonly NodeId[] = []): readonly NodeId[] {
    const { overlay, isLinked, rttMs, random } = this.#parts
    const steps = overlay.stepsTo(target)
    const ranked = this.#willing(this.#candidates(target), target, passed).map((nodeId) => {
      const rtt = rttMs(nodeId)
      const distance = rtt === undefined ? Number.MAX_VALUE : Math.round(Math.log2(rtt + 1))
      const unlinked = isLinked(nodeId) ? 0 : 1
      return { nodeId, unlinked, steps: steps(nodeId), distance, draw: random.float() }
    })
    ranked.sort(
      (a, b) =>
        a.unlinked - b.unlinked || a.steps - b.steps || a.distance - b.distance || a.draw - b.draw,
    )
    const further = overlay.isSparse ? ranked.splice(linkedFirst) : []
    further.sort((a, b) => a.steps - b.steps + chanceSteps * (a.draw - b.draw))
    return [...ranked, ...further].slice(0, most).map(({ nodeId }) => nodeId)
  }

  /**
   * The members to ask when the direct way is cut. In a large cluster the best ones all lead to the same few
   * neighbours of the target, and the cut may have hit those too. So the further ones are any members.
   */
  aroundCut(target: NodeId, most: number): readonly NodeId[] {
    const { self, overlay, random } = this.#parts
    const best = this.towards(target, most)
    if (!overlay.isSparse || this.needsGateways(self, target)) return best
    const first = best.slice(0, linkedFirst)
    const others = this.#willing(this.#everybody(), target, first)
    return [...first, ...random.shuffle(others)].slice(0, most)
  }

  /** Whether there is anybody to ask. */
  hasAny(target: NodeId): boolean {
    return this.#willing(this.#candidates(target), target, []).length > 0
  }

  #willing(among: Iterable<NodeId>, target: NodeId, passed: readonly NodeId[]): NodeId[] {
    const { self, overlay } = this.#parts
    if (!overlay.hasWay(target)) return []
    return [...among].filter((node) => {
      const member = overlay.get(node)
      const isWilling = member?.ability === 'relays' && member.state === 'alive'
      if (!isWilling || node === target || node === self || passed.includes(node)) return false
      return overlay.mayConnect(self, node)
    })
  }

  /** In a large cluster only those are looked at that are beside one of both ends. */
  #candidates(target: NodeId): Iterable<NodeId> {
    const { self, overlay } = this.#parts
    if (!overlay.mayConnect(self, target)) {
      return [self, target].flatMap((node) => [...overlay.gatewaysOf(node)])
    }
    if (!overlay.isSparse) return this.#everybody()
    return new Set([...overlay.neighboursOf(self), ...overlay.neighboursOf(target)])
  }

  #everybody(): readonly NodeId[] {
    return [...this.#parts.overlay.members()].map(({ nodeId }) => nodeId)
  }
}
