/** NATS under everyday traffic. */
import { connect, type Msg } from '@nats-io/transport-node'
import { Invoice } from '../../apps/cli/src/load-test/invoice.ts'
import {
  type Endpoint,
  type Open,
  review,
  type Setup,
  timeoutMs,
} from '../src/everyday/endpoint.ts'
import { startBroker } from './broker.ts'

const toJson = (invoice: Invoice): string => JSON.stringify(Invoice.parse(invoice))
const fromJson = (text: string): Invoice => Invoice.parse(JSON.parse(text))

async function startServer({ directory, host }: Setup): Promise<Endpoint['broker']> {
  // This module loads Nodosum's certificate code, which the other clients do not need.
  const tls = await (await import('./nats.ts')).tlsArgumentsIn(directory)
  const argumentsFor = (port: number) => ['--addr', host, '--port', String(port), ...tls]
  const { port, pid } = await startBroker('nats-server', argumentsFor, host)
  return { port, pid }
}

export const open: Open = async (setup, onArrival) => {
  const { host, index, traffic } = setup
  const broker = setup.broker ?? (await startServer(setup))
  const tls = { ...setup.tls, checkServerIdentity: () => undefined }
  const client = await connect({ servers: `${host}:${broker?.port}`, tls, noAsyncTraces: true })
  const callback = (_error: unknown, message: Msg): void => {
    const invoice = fromJson(message.string())
    if (traffic.call !== 'request') onArrival(invoice)
    else void review(invoice, traffic).then((same) => message.respond(toJson(same)))
  }
  client.subscribe(`node.${index}`, { callback })
  client.subscribe('all', { callback })
  await client.flush()
  return {
    broker,
    channel: async (_kind, onProblem) => ({
      async subscribe(key, receive) {
        const subscription = client.subscribe(`keyed.${key}`, {
          callback: (error, message) =>
            error ? onProblem(error) : receive(fromJson(message.string())),
        })
        return () => subscription.unsubscribe()
      },
      publish: async (key, invoice) => client.publish(`keyed.${key}`, toJson(invoice)),
      flush: () => client.flush(),
    }),
    async request(invoice, peer) {
      const reply = await client.request(`node.${peer}`, toJson(invoice), { timeout: timeoutMs })
      return fromJson(reply.string())
    },
    message: async (invoice, peer) => client.publish(`node.${peer}`, toJson(invoice)),
    publish: async (invoice) => client.publish('all', toJson(invoice)),
  }
}
