import type { Environment } from '@nodosum/kernel/node'
import type { StartingNode } from '../api/starting-node.ts'
import type { NodeOptions } from '../config/node-options.ts'
import type { Partition } from '../wiring/partition.ts'

/**
 * Intercepts `createNode`. The CLI installs a supervisor before the user's program loads, so that `nodosum
 * dev` can override the node options and `nodosum doctor` can inspect them.
 */
export interface Supervisor {
  createNode(
    options: Partial<NodeOptions>,
    context: { readonly env?: Environment | undefined },
    create: (
      options: Partial<NodeOptions>,
      context: { readonly env?: Environment | undefined },
    ) => StartingNode,
  ): StartingNode
  /** Lets the supervisor disconnect this process's nodes from their peers. */
  readonly partition?: Partition
}

/** A global symbol, because the program and the CLI may load different copies of this package. */
const supervisorKey = Symbol.for('nodosum.supervisor')

export function supervisorOf(holder: object): Supervisor | null {
  return (holder as Record<symbol, Supervisor | undefined>)[supervisorKey] ?? null
}
