// @module-tag ci
import type { Node } from 'nodosum'
import { expect, it } from 'vitest'
import { type AddNode, addNodeKey } from '../../packages/nodosum/src/testing/add-node.ts'
import { hubCluster } from './hub-cluster.ts'

// With seed 11, a dial fails while two handshakes of the same peer overlap.
it.each([1, 2, 11])(
  'no call fails in a deploy in which every node calls each new one at once, seed %i',
  async (seed) => {
    const { cluster, sleep } = await hubCluster(7, () => ({}), seed)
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
    for (let step = 0; step < 6; step++) {
      // Of two simultaneous dials, that of the lower id wins.
      const id = `web-${seed}-${step}`
      const leaving = running.shift() as Node
      const calls = running.map((from) => greet(from, id))
      const added = await cluster.run(add.call(cluster, id, { client: false }), {
        withinMs: 60_000,
      })
      const answers = running.map((to) => greet(added, to.id))
      const all = Promise.all([...calls, ...answers, leaving.drain().then(() => leaving.close())])
      await cluster.run(all, { withinMs: 60_000 })
      running.push(added)
      await cluster.advance(6_000)
    }
    expect(errors).toEqual([])
  },
)
