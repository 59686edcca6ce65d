import { once } from 'node:events'
import { createServer } from 'node:http'
import type { Node } from 'nodosum'
import { Server } from 'socket.io'
import { expect, it, onTestFinished } from 'vitest'
import { createPubSub } from '../src/graphql-subscriptions.ts'
import { createAdapter } from '../src/socket-io.ts'
import { loopbackCluster } from './skipped-traffic.ts'

async function startPair(): Promise<[Node, Node]> {
  const addNode = loopbackCluster()
  return [await addNode({ peerMetrics: true }), await addNode({ peerMetrics: true })]
}

/** Returns the messages of an application from one node to another, as each of them has counted. */
function counted(from: Node, to: Node, application: string): [sent: number, received: number] {
  return [
    from.metrics().peers?.[to.id]?.applications[application]?.messagesSent ?? 0,
    to.metrics().peers?.[from.id]?.applications[application]?.messagesReceived ?? 0,
  ]
}

async function startServer(node: Node): Promise<Server> {
  const adapter = createAdapter(node)
  const io = new Server(createServer(), { adapter })
  onTestFinished(() => io.close())
  await adapter.ready
  return io
}

it('peerMetrics counts GraphQL events', async () => {
  const [a, b] = await startPair()
  const { promise: heard, resolve } = Promise.withResolvers<unknown>()
  await (await createPubSub(b)).subscribe('sold', resolve)
  await (await createPubSub(a)).publish('sold', 'tea')
  await heard
  expect(counted(a, b, 'graphql')).toEqual([1, 1])
})

it('peerMetrics counts Socket.IO events', async () => {
  const [a, b] = await startPair()
  const [atA, atB] = [await startServer(a), await startServer(b)]
  const emit = async (): Promise<void> => {
    const heard = once(atB, 'sold')
    atA.serverSideEmit('sold')
    await heard
  }
  // The first event follows what the servers exchange at their start.
  await emit()
  const [before] = counted(a, b, 'socket-io')
  await emit()
  expect(counted(a, b, 'socket-io')).toEqual([before + 1, before + 1])
})
