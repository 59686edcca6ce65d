import type { Node } from 'nodosum'

/** A client is not among the members. */
export function isClient(node: Node): boolean {
  return !node.members().some(({ nodeId }) => nodeId === node.id)
}
