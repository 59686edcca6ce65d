/** Closes a cluster with hubs while a call is in progress. Nothing else ends this process. */
import { silentLogger } from '@nodosum/kernel'
import { createNode, type Node } from 'nodosum'
import { until } from '../../../tools/test-support/src/patience.ts'

const nodes = await Promise.all(
  ['hub-1', 'hub-2', 'a', 'b'].map((nodeId) =>
    createNode({
      cluster: 'test',
      nodeId,
      profile: 'development',
      developmentDirectory: process.argv[2],
      hubs: true,
      relay: nodeId.startsWith('hub'),
      logger: silentLogger,
    }),
  ),
)
const [first, second, a, b] = nodes as [Node, Node, Node, Node]
const arrived = Promise.withResolvers<void>()
b.application('shop').onRequest(() => new Promise(() => arrived.resolve()))
await until(() => a.application('shop').nodes().length === 1)
const call = a
  .application('shop')
  .request('b', null)
  .catch(() => undefined)
await arrived.promise
// The loss of a hub leaves a redial pending on every other node.
await first.close()
await Promise.all([call, second.close(), a.close(), b.close()])
process.stdout.write('closed')
