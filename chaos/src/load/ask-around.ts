import { isNodosumError, type Member, type Node } from 'nodosum'
import { type Tally, TallyRecorder } from './tally.ts'

/** Connections, counted at each end. */
export interface LinkCounts {
  readonly direct: number
  readonly relayed: number
  /** Forwarded connections, counted at each relay. */
  readonly forwarded: number
}

const application = 'around'

/** Registers the handler for these requests. */
export function answerAround(node: Node): void {
  node.application(application).onRequest(() => node.id)
}

/** Sends requests from each node to random peers at the given rate. */
export async function askAround(
  nodes: readonly Node[],
  { perSecond, forMs }: { readonly perSecond: number; readonly forMs: number },
): Promise<Tally> {
  const keeper = new TallyRecorder()
  const startMs = performance.now()
  const ask = async (node: Node, others: readonly Member[], dueMs: number): Promise<void> => {
    const other = others[Math.floor(Math.random() * others.length)]
    keeper.offer()
    if (other === undefined) return keeper.end('nobody', dueMs)
    try {
      const answer = await node.application(application).request(other.nodeId, null)
      keeper.end(answer === other.nodeId ? 'replied' : 'wrong', dueMs)
    } catch (error) {
      keeper.end(isNodosumError(error) ? error.code : String(error), dueMs)
    }
  }
  const asking = nodes.map(async (node, at) => {
    const asked: Promise<void>[] = []
    const others = node.members().filter(({ nodeId }) => nodeId !== node.id)
    // Stagger the nodes.
    for (let made = at / nodes.length; ; made += 1) {
      const dueMs = startMs + (made * 1_000) / perSecond
      if (dueMs - startMs > forMs) break
      const waitMs = dueMs - performance.now()
      // A process that falls behind catches up, because real callers would not wait.
      if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs))
      asked.push(ask(node, others, dueMs))
    }
    await Promise.all(asked)
  })
  await Promise.all(asking)
  return keeper.tally(forMs)
}

/**
 * Sends a request from each node to all peers at once. Resolves with each correct reply's latency in
 * milliseconds.
 */
export async function askEverybody(nodes: readonly Node[], timeoutMs: number): Promise<number[]> {
  const startMs = performance.now()
  const timesMs: number[] = []
  const asked = nodes.flatMap((node) =>
    node.members().map(async ({ nodeId }) => {
      if (nodeId === node.id) return
      const answer = await node.application(application).request(nodeId, null, { timeoutMs })
      if (answer === nodeId) timesMs.push(performance.now() - startMs)
    }),
  )
  await Promise.allSettled(asked)
  return timesMs
}

/** Counts the connections of these nodes; a direct one is counted at both ends. */
export function countLinks(nodes: readonly Node[]): LinkCounts {
  const figures = nodes.map((node) => node.metrics())
  const sum = (of: (one: (typeof figures)[number]) => number): number =>
    figures.reduce((total, one) => total + of(one), 0)
  return {
    direct: sum(({ connections }) => connections.connections.length),
    relayed: sum(({ relays }) => relays.relayed.length),
    forwarded: sum(({ relays }) => relays.forwarding),
  }
}
