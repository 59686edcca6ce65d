import { type ClusterMethods, MethodTable, type NodeMethods } from '../core/cluster-methods.ts'
import type { ReportResponse } from '../core/peer-protocol.ts'
import { retainedS } from '../core/sample-ring.ts'

/** The pause between two readings grows with the cluster, so that their cost per second does not. */
const pause = { minMs: 1_500, perNodeMs: 100 }

/** Keeps the latest figures of each member's methods, while a client is watching. */
export class MethodWatch {
  readonly #byNode = new Map<string, NodeMethods>()
  #table = new MethodTable([], 0)
  #present: readonly string[] = []
  #hasChanged = false
  #atMs = 0
  #dueMs = Number.NEGATIVE_INFINITY

  get slow(): MethodTable['slow'] {
    return this.#table.slow
  }

  /** Whether the next poll has to ask for them. */
  takeTurn(nodes: number, nowMs: number): boolean {
    if (nowMs < this.#dueMs) return false
    this.#dueMs = nowMs + Math.max(pause.minMs, nodes * pause.perNodeMs)
    return true
  }

  add({ report: { nodeId: node, atMs, startedAtMs }, methods }: ReportResponse): void {
    if (methods === undefined) return
    const windowMs = Math.max(1_000, Math.min(retainedS * 1_000, atMs - startedAtMs))
    this.#byNode.set(node, { node, windowMs, methods })
    this.#hasChanged = true
  }

  /** Call it after each poll. */
  update(present: readonly string[], atMs: number): void {
    this.#present = present
    for (const node of this.#byNode.keys())
      if (!present.includes(node)) this.#hasChanged = this.#byNode.delete(node)
    if (!this.#hasChanged) return
    this.#table = new MethodTable([...this.#byNode.values()], atMs)
    this.#atMs = atMs
    this.#hasChanged = false
  }

  read(filter: Parameters<MethodTable['rows']>[0]): ClusterMethods {
    const missing = this.#present.filter((node) => !this.#byNode.has(node))
    return { atMs: this.#atMs, methods: this.#table.rows(filter), missing }
  }
}
