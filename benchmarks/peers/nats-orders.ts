/** Orders as JSON through NATS with mutual TLS, validated at both ends. */
import type { Product } from '../src/payloads/order-calls.ts'
import { type Order, parsed } from '../src/payloads/orders.ts'
import { startBroker } from './broker.ts'
import { openNats, tlsArgumentsIn } from './nats.ts'

const host = '127.0.0.1'

export const natsOrders: Product = {
  async open(directory) {
    const tls = await tlsArgumentsIn(directory)
    const argumentsOf = (port: number): string[] => ['--addr', host, '--port', `${port}`, ...tls]
    const { port, pid } = await startBroker('nats-server', argumentsOf, host)
    return { address: `${host}:${port}`, brokerPid: pid }
  },

  async join(directory, address, index, { schema, onOrder }) {
    const connection = await openNats(directory, `node-${index}`, address, 'tls')
    const encode = (order: Order): string => JSON.stringify(parsed(schema, order))
    connection.subscribe(`price.${index}`, {
      callback: (_error, message) => {
        const respond = (order: Order): void => void message.respond(encode(order))
        const reply = onOrder(parsed(schema, message.json()))
        if (reply instanceof Promise) void reply.then(respond)
        else respond(reply)
      },
    })
    await connection.flush()
    return {
      meet: () => connection.flush(),
      async call(peer, order) {
        const reply = await connection.request(`price.${peer}`, encode(order), { timeout: 30_000 })
        return parsed(schema, reply.json())
      },
    }
  },
}
