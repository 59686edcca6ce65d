import { randomUUID } from 'node:crypto'
import type { Node } from 'nodosum'
import { Invoice } from '../../../apps/cli/src/load-test/invoice.ts'
import { rendezvousOwner } from '../../../packages/messaging/src/routing/rendezvous.ts'
import { type Channel, firstPort, type Open, review, timeoutMs } from './endpoint.ts'

const indexOf = (nodeId: string): number => Number(nodeId.slice('node-'.length))

async function openRooms(
  node: Node,
  entry: string,
  onProblem: (problem: unknown) => void,
): Promise<Channel> {
  // The baseline runs its own adapter.
  const { createAdapter }: typeof import('@nodosum/adapters/socket.io') = await import(
    entry === 'nodosum'
      ? '@nodosum/adapters/socket.io'
      : new URL('../../adapters/dist/socket-io.js', entry).href
  )
  const adapter = createAdapter(node, { onGap: onProblem, onError: onProblem })
  const channel = (await import('./room-channel.ts')).roomChannel(adapter)
  await adapter.ready
  return channel
}

export const open: Open = async (
  { entry, index, host, secret, traffic, seeds = [0] },
  onArrival,
) => {
  const { contract, createNode, message, request, topic }: typeof import('nodosum') = await import(
    entry
  )
  const billing = contract('billing', {
    review: request({ input: Invoice, output: Invoice }),
    file: message({ payload: Invoice }),
  })
  const { issued } = contract('invoices', { issued: topic({ key: ['region'], payload: Invoice }) })
  const key = { region: 'eu' }
  const node = await createNode({
    cluster: 'benchmark',
    nodeId: `node-${index}`,
    secret,
    listen: { host, port: firstPort + index },
    discovery: { seeds: seeds.map((seed) => `${host}:${firstPort + seed}`) },
    join: { alone: index === 0, timeoutMs: 2 * timeoutMs },
    logLevel: 'error',
    applications: [
      billing.implement({ review: (invoice) => review(invoice, traffic), file: onArrival }),
    ],
    ...traffic.options,
  })
  if (traffic.call === 'publish' && traffic.phases === undefined)
    await node.subscribe(issued, key, onArrival)
  /** Draws a key that the peer owns, so that the same nodes are called as without keys. */
  const keyOf = (peer: string): string => {
    const owners = [...new Set([peer, ...node.application('billing').nodes()])]
    let drawn = randomUUID()
    while (rendezvousOwner(drawn, owners) !== peer) drawn = randomUUID()
    return drawn
  }
  const targetOf = (peer: string) =>
    traffic.hasKeys ? { idempotencyKey: keyOf(peer) } : { to: peer }
  return {
    isReady: () =>
      node.members().filter(({ state }) => state === 'alive').length >= traffic.processes,
    connections: () => node.metrics().connections.connections.length,
    suspicions: () => node.metrics().membership.suspicions,
    members: () =>
      node.members().flatMap(({ nodeId, state }) => (state === 'alive' ? indexOf(nodeId) : [])),
    hubs: () => node.metrics().hubs?.hubs.map(indexOf),
    drain: () => node.drain().then(() => node.close()),
    async channel(kind, onGap) {
      if (kind === 'room') return await openRooms(node, entry, onGap)
      return {
        async subscribe(region, receive) {
          const subscription = await node.subscribe(issued, { region }, receive, { onGap })
          return () => subscription.close()
        },
        publish: (region, invoice) => node.publish(issued, { region }, invoice),
      }
    },
    request: (invoice, peer) =>
      node.request(billing.review, invoice, {
        ...targetOf(`node-${peer}`),
        ...(!traffic.hasDefaultTimeout && { timeoutMs }),
      }),
    message: (invoice, peer) => node.send(billing.file, invoice, { to: `node-${peer}` }),
    publish: (invoice) => node.publish(issued, key, invoice),
  }
}
