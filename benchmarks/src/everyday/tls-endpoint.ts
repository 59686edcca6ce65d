/** The control: lines of JSON on TLS sockets, without membership, acknowledgements or deadlines. */
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { connect, createSecureContext, createServer, type TLSSocket } from 'node:tls'
import { fromJson, type Invoice, toJson } from '../../../apps/cli/src/load-test/invoice.ts'
import { firstPort, type Open, review } from './endpoint.ts'

interface Connection {
  readonly socket: TLSSocket
  /** Replies arrive in the order of the requests. */
  readonly callers: ((reply: Invoice) => void)[]
}

function readInvoices(socket: TLSSocket, listener: (invoice: Invoice) => void): void {
  createInterface({ input: socket.setNoDelay() })
    .on('line', (line) => listener(fromJson(line)))
    // Sockets are reset when the cluster stops. An earlier error fails the run through the missing calls.
    .on('error', () => undefined)
}

export const open: Open = async ({ index, host, tls, traffic }, onArrival) => {
  const server = createServer({ ...tls, requestCert: true }, (socket) => {
    const reply = (invoice: Invoice): void =>
      void review(invoice, traffic).then((same) => socket.write(`${toJson(same)}\n`))
    readInvoices(socket, traffic.call === 'request' ? reply : onArrival)
  })
  await once(server.listen(firstPort + index, host), 'listening')
  const options = { secureContext: createSecureContext(tls), checkServerIdentity: () => undefined }
  const connections = new Map<number, Connection>()
  const dial = (peer: number): Connection => {
    const connection: Connection = { socket: connect(firstPort + peer, host, options), callers: [] }
    readInvoices(connection.socket, (reply) => connection.callers.shift()?.(reply))
    connections.set(peer, connection)
    return connection
  }
  const write = (peer: number, json: string): Connection => {
    const connection = connections.get(peer) ?? dial(peer)
    connection.socket.write(`${json}\n`)
    return connection
  }
  return {
    request: (invoice, peer) =>
      new Promise((resolve) => write(peer, toJson(invoice)).callers.push(resolve)),
    message: async (invoice, peer) => write(peer, toJson(invoice)),
    async publish(invoice) {
      const json = toJson(invoice)
      for (let peer = 0; peer < traffic.processes; peer++) write(peer, json)
    },
  }
}
