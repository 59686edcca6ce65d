import { BoundedMap, isNodosumError, type TableSizes } from '@nodosum/kernel'
import type { NodeReport } from '../core/node-report.ts'
import { isObject, type PushedReport } from '../core/peer-protocol.ts'
import type { AdminNode } from '../ports.ts'

/** Number of peers that keep this node's last report in case this node crashes. */
const replicasMax = 2

const reportsMax = 128

/** Timeout for pushing a report to a peer. It equals the shortest interval between two reports. */
const pushTimeoutMs = 1_000

/** Errors after which retrying is pointless. */
const permanentErrors: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_NO_HANDLER',
  'ERR_NODOSUM_ACL_DENIED',
])

/**
 * Keeps the last report of other nodes, to show what state a node was in before it crashed. Each node pushes
 * its reports to its successors in name order, alternating between them.
 */
export class LastReports {
  readonly #reports = new BoundedMap<string, NodeReport>(reportsMax)
  /** Boot ids of processes that have no admin service, or whose access rules deny this node. */
  readonly #rejecting = new BoundedMap<string, true>(reportsMax)
  #pushCount = 0

  countTables(tables: TableSizes): void {
    tables.add('last_figures', this.#reports)
    tables.add('nodes_without_admin', this.#rejecting)
  }

  of(nodeId: string): NodeReport | undefined {
    return this.#reports.get(nodeId)
  }

  /** Stores a report that a peer pushed. */
  store(pushed: unknown, from: string): void {
    if (!isObject(pushed) || !isObject(pushed.last) || pushed.last.nodeId !== from) return
    this.#reports.setNewest(from, (pushed as unknown as PushedReport).last)
  }

  /** Pushes this node's report to one peer. */
  push(node: AdminNode, last: NodeReport): void {
    const alive = node.members().filter(({ state }) => state === 'alive' || state === 'draining')
    const others = alive
      .filter(({ nodeId, bootId }) => nodeId !== last.nodeId && !this.#rejecting.has(bootId))
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1))
    const next = others.filter(({ nodeId }) => nodeId > last.nodeId)
    // Wrap around after the last name.
    const replicas = [...new Set([...next, ...others])].slice(0, replicasMax)
    const replica = replicas[this.#pushCount % replicas.length]
    if (replica === undefined) return
    this.#pushCount += 1
    const pushed: PushedReport = { last: { ...last, slowest: [] } }
    node.ask(replica.nodeId, pushed, { timeoutMs: pushTimeoutMs }).catch((error: unknown) => {
      if (isNodosumError(error) && permanentErrors.has(error.code))
        this.#rejecting.setNewest(replica.bootId, true)
    })
  }
}
