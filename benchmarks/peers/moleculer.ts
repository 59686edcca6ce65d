/** Moleculer over its TCP transporter, which does not support TLS. */
import { Server } from 'node:net'
import os from 'node:os'
import { ServiceBroker } from 'moleculer'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import type { Subject } from '../src/subject.ts'

const host = '127.0.0.1'
/** `emit` does not wait for the network. */
const messagesPerTurn = 100

// The transporter has no bind address option: it listens on all interfaces and advertises the host name.
const { listen } = Server.prototype
Server.prototype.listen = function onLoopback(this: Server, ...given: unknown[]) {
  const [first, ...more] = given
  const options = typeof first === 'object' ? { ...first, host } : first
  return Reflect.apply(listen, this, [options, ...more])
} as typeof listen
os.hostname = () => host

type Ports = Readonly<Record<string, number>>

function open(nodeID: string, ports: Ports): ServiceBroker {
  const urls = Object.entries(ports)
    .map(([id, port]) => `tcp://${host}:${port}/${id}`)
    .join(',')
  return new ServiceBroker({
    nodeID,
    logger: false,
    transporter: { type: 'TCP', options: { udpDiscovery: false, urls, port: ports[nodeID] } },
    // Its fastest serializer, according to its documentation.
    serializer: 'CBOR',
  })
}

export const moleculer: Subject = {
  async serve(_directory, onMessage) {
    const ports = { receiver: await freePort(), sender: await freePort() }
    const broker = open('receiver', ports)
    broker.createService({
      name: 'benchmark',
      actions: { echo: (context: { params: unknown }) => context.params },
      events: { message: onMessage },
    })
    await broker.start()
    return { address: ports, close: () => broker.stop() }
  },

  async connect(_directory, ports) {
    const broker = open('sender', ports as Ports)
    await broker.start()
    await broker.waitForServices('benchmark')
    let sent = 0
    return {
      send(payload) {
        const emitted = broker.emit('message', { payload })
        sent += 1
        return sent % messagesPerTurn === 0 ? emitted : undefined
      },
      request: (payload) => broker.call('benchmark.echo', { payload }),
      close: () => broker.stop(),
    }
  },
}
