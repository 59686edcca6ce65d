import type { Node } from '../api/node.ts'

/** Describes the differences between these nodes' membership views. */
export function* disagreements(
  nodes: readonly Node[],
  reach: (a: string, b: string) => boolean,
): Generator<string, void> {
  // Virtual time checks after every event, so each node's own record is read once, and callers can stop early.
  const ownRecords = new Map(nodes.map((node) => [node, node.members()[0]]))
  for (const node of nodes) {
    const seen = new Map(node.members().map((member) => [member.nodeId, member]))
    const missing = nodes
      .filter(({ id }) => reach(node.id, id))
      .flatMap((other) => {
        const member = seen.get(other.id)
        const itself = ownRecords.get(other)
        if (member === undefined) return `${node.id} does not see ${other.id}`
        if (itself === undefined || itself.state !== 'alive') return []
        if (member.state !== 'alive') return `${node.id} sees ${other.id} as ${member.state}`
        if (member.bootId !== other.bootId)
          return `${node.id} sees a previous process of ${other.id}`
        const [theirs, known] = [itself, member].map(({ applications }) => applications.join(', '))
        if (theirs === known) return []
        return `${node.id} lists the applications of ${other.id} as [${known}] instead of [${theirs}]`
      })
    const running = new Set(nodes.filter(({ id }) => reach(node.id, id)).map(({ id }) => id))
    const tooMany = [...seen.values()]
      .filter(({ nodeId, state }) => !running.has(nodeId) && state !== 'failed' && state !== 'left')
      .map(
        ({ nodeId, state }) =>
          `${node.id} sees ${nodeId} as ${state}, but it is stopped or unreachable`,
      )
    yield* [...missing, ...tooMany]
  }
}
