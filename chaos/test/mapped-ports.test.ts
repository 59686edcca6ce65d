/** Nodes in containers, whose published port differs from the bound port. */
import { generateGossipKey } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { certificateFor, scratch, startNode } from '../../tests/support/start-nodes.ts'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { statusIgnoringLoad } from '../../tools/test-support/src/machine-load.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { startTcpProxy, startUdpProxy } from '../src/fault-proxy/index.ts'

const host = '127.0.0.1'

/** Maps a port to another one, for UDP and TCP, as `docker run -p` does. */
async function map(outer: number, inner: number): Promise<void> {
  const options = { listen: { host, port: outer }, to: { host, port: inner } }
  const proxies = [await startUdpProxy(options), await startTcpProxy(options)]
  onTestFinished(async () => void (await Promise.all(proxies.map((proxy) => proxy.close()))))
}

it.each(['quic', 'h2'] as const)(
  'nodes behind mapped ports reach each other by %s',
  async (transport) => {
    const ports = await freePorts(4)
    const directory = scratch()
    const gossipKeys = [generateGossipKey()]
    const [outerA, outerB] = ports as [number, number]
    const start = async (nodeId: string, outer: number, inner = 0) => {
      await map(outer, inner)
      const node = await startNode({
        nodeId,
        transport,
        gossipKeys,
        identity: await certificateFor(nodeId, directory),
        listen: { host, port: inner },
        advertise: { port: outer },
        discovery: { seeds: [`${host}:${outerA}`, `${host}:${outerB}`] },
        join: { expect: 2 },
      })
      node.application('echo').onRequest((text) => `${nodeId}: ${text}`)
      return node
    }
    const [a, b] = await Promise.all([start('a', outerA, ports[2]), start('b', outerB, ports[3])])
    await settled([a, b])

    expect(a.address).toEqual({ host, port: outerA })
    const seen = a.members().find(({ nodeId }) => nodeId === 'b')
    expect(seen?.addresses).toEqual([{ host, udpPort: outerB, tcpPort: outerB }])
    await vi.waitUntil(() => a.application('echo').nodes().length === 2, { timeout: patienceMs })
    await vi.waitUntil(() => b.application('echo').nodes().length === 2, { timeout: patienceMs })
    expect(await a.application('echo').request('b', 'tea')).toBe('b: tea')
    expect(await b.application('echo').request('a', 'tea')).toBe('a: tea')
    expect([statusIgnoringLoad(a), statusIgnoringLoad(b)]).toEqual(['ok', 'ok'])
  },
)
