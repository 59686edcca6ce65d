/** Requests over the shortest path and over a long one: within one node, and between two regions. */
import { createNode, generateGossipKey } from 'nodosum'
import { startTcpProxy, startUdpProxy } from '../../chaos/src/fault-proxy/index.ts'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import { cluster, identityOf } from './credentials.ts'
import type { Subject } from './subject.ts'

const host = '127.0.0.1'
/** The delay in each direction. */
const delayMs = 25
/** The proxy's timers may fire a millisecond early. */
const roundTripMinMs = 2 * (delayMs - 1)
/** Open-loop load continues during a pause, which should show as latency and not as rejections. */
const layers = { messaging: { requestQueueMax: 65_536 } }

/** A node that calls its own handler. The receiving process of the pair stays idle. */
export const withinOneNode: Subject = {
  serve: async () => ({ address: null, close: async () => undefined }),
  async connect(developmentDirectory) {
    const node = await createNode({
      cluster,
      profile: 'development',
      developmentDirectory,
      join: { alone: true },
      layers,
    })
    const application = node.application('benchmark').onRequest((payload) => payload)
    return {
      request: (payload) => application.request(node.id, payload),
      close: () => node.close(),
    }
  },
}

interface Invitation {
  readonly seed?: string
  readonly gossipKey: string
}

/** Two nodes with the default transport. Either may dial, so each advertises a fault proxy in its own process. */
export const overDelayedLink: Subject = {
  async serve(directory) {
    const gossipKey = generateGossipKey()
    const { node, seed, close } = await startBehindProxy(directory, 'receiver', { gossipKey })
    node.application('benchmark').onRequest((payload) => payload)
    return { address: { seed, gossipKey }, close }
  },
  async connect(directory, address) {
    const { node, close } = await startBehindProxy(directory, 'sender', address as Invitation)
    const application = node.application('benchmark')
    const request = async (payload: Buffer): Promise<void> => {
      const sentMs = performance.now()
      await application.request('receiver', payload)
      if (performance.now() - sentMs < roundTripMinMs)
        throw new Error('a request bypassed the delay')
    }
    return { request, close }
  },
}

async function startBehindProxy(
  directory: string,
  nodeId: string,
  { seed, gossipKey }: Invitation,
) {
  const listen = { host, port: await freePort() }
  const advertise = { host, port: await freePort() }
  const link = { listen: advertise, to: listen, faults: { delayMs } }
  const proxies = [await startUdpProxy(link), await startTcpProxy(link)]
  const node = await createNode({
    ...{ cluster, nodeId, listen, advertise, layers },
    ...(seed === undefined ? { join: { alone: true } } : { discovery: { seeds: [seed] } }),
    identity: await identityOf(directory, nodeId),
    gossipKeys: [gossipKey],
    logLevel: 'error',
  })
  const close = async (): Promise<void> => {
    await node.close()
    await Promise.all(proxies.map((proxy) => proxy.close()))
  }
  return { node, seed: `${host}:${advertise.port}`, close }
}
