import type { NodeId, Random } from '@nodosum/kernel'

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
