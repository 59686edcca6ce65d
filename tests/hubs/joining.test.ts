// @module-tag ci
import type { Node } from 'nodosum'
import { expect, it } from 'vitest'
import { type AddNode, addNodeKey } from '../../packages/nodosum/src/testing/add-node.ts'
import { hubCluster } from './hub-cluster.ts'

// With seed 11, a dial fails while two handshakes of the same peer overlap.
// In waves of four, both ends of a pair abandon a circuit and yield to the other's.
it.each([
  ...[1, 2, 11].map((seed) => ({ size: 7, atOnce: 1, waves: 6, seed })),
  ...[1, 2, 3, 4].map((seed) => ({ size: 12, atOnce: 4, waves: 3, seed })),
])(
  'no call fails in a deploy of $atOnce at a time in which every node calls each new one at once, seed $seed',
  async ({ size, atOnce, waves, seed }) => {
    const { cluster, sleep } = await hubCluster(size, () => ({}), seed)
    cluster.setNetwork({ delayMs: 5, jitterMs: 40 })
    const add = (cluster as unknown as Record<symbol, AddNode>)[addNodeKey] as AddNode
    const running = [...cluster.nodes]
    const errors: string[] = []
    const ping = (from: Node, to: string) =>
      from
        .application('shop')
        .request(to, null)
        .catch(({ code, message }) => {
          // Any answer shows that the session has opened.
          if (code !== 'ERR_NODOSUM_NO_HANDLER') errors.push(`${from.id}: ${message}`)
        })
    // Topics and state per key contact a member as soon as they learn that it has joined, before it has connected to its hubs.
    const greet = async (from: Node, id: string) => {
      while (!from.members().some(({ nodeId }) => nodeId === id)) await sleep(5)
      await ping(from, id)
    }
    const replace = async (leaving: Node, id: string) => {
      const calls = running.map((from) => greet(from, id))
      const added = await add.call(cluster, id, { client: false })
      const answers = running.map((to) => greet(added, to.id))
      running.push(added)
      await Promise.all([...calls, ...answers, leaving.drain().then(() => leaving.close())])
    }
    for (let wave = 0; wave < waves; wave++) {
      // Of two simultaneous dials, that of the lower id wins.
      const replaced = running
        .splice(0, atOnce)
        .map((leaving, at) =>
          replace(leaving, `${at % 2 === 0 ? 'web' : 'api'}-${seed}-${wave * atOnce + at}`),
        )
      await cluster.run(Promise.all(replaced), { withinMs: 60_000 })
      await cluster.advance(6_000)
    }
    expect(errors).toEqual([])
  },
)
