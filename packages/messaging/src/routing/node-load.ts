import type { Clock, NodeId, Random } from '@nodosum/kernel'
import { BoundedMap } from '@nodosum/kernel/internal'

/** Faster responses all count as this long, so that jitter and the local node do not skew the distribution. */
const latencyMinMs = 50

/** The weight of a new sample in the moving averages. */
const smoothing = 0.25

/** The averages halve in this time without samples, so that an avoided node is tried again. */
const halfLifeMs = 2_000

/** A node whose calls all fail counts as ten times slower. Otherwise failing fast would attract calls. */
const failureWeight = 0.9

/** Smaller differences in cost are noise. Larger ones are capped, because a method may be slow anywhere. */
const ratioMin = 2
const ratioMax = 8

/** Three choices, not two, so that a call still finds a healthy node when two slow ones are drawn. */
const choices = 3

/** Moving averages of the latency and failure rate of one kind of call to one node. */
export class CallCost {
  #latencyMs = 0
  #failureRate = 0
  #updatedMs = 0

  record(latencyMs: number, hasFailed: boolean, nowMs: number): void {
    const kept = this.#decay(nowMs) * (1 - smoothing)
    this.#latencyMs = this.#latencyMs * kept + latencyMs * smoothing
    this.#failureRate = this.#failureRate * kept + (hasFailed ? smoothing : 0)
    this.#updatedMs = nowMs
  }

  /** The expected time per successful call. */
  ms(nowMs: number): number {
    const decay = this.#decay(nowMs)
    const successRate = 1 - failureWeight * this.#failureRate * decay
    return Math.max(latencyMinMs, this.#latencyMs * decay) / successRate
  }

  #decay(nowMs: number): number {
    return 0.5 ** (Math.max(0, nowMs - this.#updatedMs) / halfLifeMs)
  }
}

/** A node's load, as this caller sees it. */
export interface NodeLoad {
  /** Calls that the node has not finished. */
  readonly pending: number
  /** The result of `CallCost.ms`, or 0 if unknown. */
  readonly costMs: number
}

/** The load of a node that this caller has not used lately. */
export const noLoad: NodeLoad = { pending: 0, costMs: 0 }

/** Picks the least loaded of a few random nodes ("power of two choices"). Ties keep the random order. */
export function pickLeastLoaded(
  nodes: readonly NodeId[],
  loadOf: (node: NodeId) => NodeLoad,
  random: Random,
): NodeId | undefined {
  let best = random.pick(nodes)
  if (best === undefined || nodes.length === 1) return best
  let least = loadOf(best)
  if (least.pending === 0 && least.costMs < ratioMin * latencyMinMs) return best
  const first = nodes.indexOf(best)
  const stride = 1 + Math.floor(random.float() * (nodes.length - 1))
  for (let choice = 1; choice < choices; choice++) {
    const node = nodes[(first + choice * stride) % nodes.length] as NodeId
    const load = loadOf(node)
    if ((least.pending + 1) * slowdown(least, load) <= load.pending + 1) continue
    best = node
    least = load
  }
  return best
}

/** How many times slower `a` is than `b`. */
function slowdown(a: NodeLoad, b: NodeLoad): number {
  const ratio = Math.max(latencyMinMs, a.costMs) / Math.max(latencyMinMs, b.costMs)
  if (ratio < ratioMin && ratio > 1 / ratioMin) return 1
  return Math.min(ratioMax, Math.max(1 / ratioMax, ratio))
}

const methodsMax = 1_024
const nodesMax = 4_096

/** With fewer requests in flight, a method cannot overload a node, and knows too little about the nodes. */
const pendingMin = 4

/** One method's requests to one node. */
export class MethodLoad {
  pending = 0
  readonly cost: CallCost = new CallCost()
  readonly #method: { pending: number }

  constructor(method: { pending: number }) {
    this.#method = method
  }

  add(requests: number): void {
    this.pending += requests
    this.#method.pending += requests
  }
}

interface MethodRecord {
  pending: number
  readonly nodes: BoundedMap<NodeId, MethodLoad>
  readonly loadOf: (node: NodeId) => NodeLoad
}

/**
 * The load of each method on each node. A busy method is balanced by its own requests. By those of the whole
 * application, it would crowd onto the nodes where another method happens not to hang.
 */
export class MethodLoads {
  readonly #methods = new BoundedMap<string, MethodRecord>(methodsMax)
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Null if the method should be balanced by the application's load. */
  ownLoad(method: string | null): ((node: NodeId) => NodeLoad) | null {
    const record = method === null ? undefined : this.#methods.get(method)
    return record !== undefined && record.pending >= pendingMin ? record.loadOf : null
  }

  /** Counts a request. Call `add(-1)` on the result when it has ended. */
  began(method: string, node: NodeId): MethodLoad {
    const record = this.#methods.get(method) ?? this.#add(method)
    let load = record.nodes.get(node)
    if (load === undefined) {
      load = new MethodLoad(record)
      record.nodes.setNewest(node, load)
    }
    load.add(1)
    return load
  }

  forget(node: NodeId): void {
    for (const { nodes } of this.#methods.values()) nodes.delete(node)
  }

  #add(method: string): MethodRecord {
    const nodes = new BoundedMap<NodeId, MethodLoad>(nodesMax)
    const loadOf = (node: NodeId): NodeLoad => {
      const load = nodes.get(node)
      if (load === undefined) return noLoad
      return { pending: load.pending, costMs: load.cost.ms(this.#clock.nowMs()) }
    }
    const record = { pending: 0, nodes, loadOf }
    this.#methods.setNewest(method, record)
    return record
  }
}
