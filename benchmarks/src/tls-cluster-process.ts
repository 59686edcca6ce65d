/**
 * One process of the control for a measured cluster: `tls-cluster-process.ts <id>`. It has one mutual TLS socket
 * per peer and length-prefixed messages, without membership, acknowledgements or delivery outcomes.
 */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import {
  connect,
  createSecureContext,
  createServer,
  type SecureContext,
  type TLSSocket,
} from 'node:tls'
import { Arrivals } from './arrivals.ts'
import { handleCommands } from './child.ts'
import type { Start } from './cluster-process.ts'
import {
  connectsInFlight,
  peersToContact,
  resourcesReply,
  sendRoundRobin,
  type TrafficCommand,
  type TrafficReply,
} from './cluster-traffic.ts'
import { laneOf } from './duplex-lane.ts'
import { MessageWriter, readMessages } from './messages.ts'

export type TlsCommand =
  | TrafficCommand
  | { readonly command: 'listen'; readonly identity: Start['identity'] }
  | { readonly command: 'connect'; readonly ports: ReadonlyMap<string, number> }

export type TlsReply = TrafficReply | { readonly reply: 'listening'; readonly port: number }

const [self = ''] = process.argv.slice(2)
const host = '127.0.0.1'
const writers = new Map<string, MessageWriter>()
const arrivals = new Arrivals()
let secureContext: SecureContext | undefined

/** The dialer sends its id, and the acceptor replies with its own, like a node's first request. */
function greet(socket: TLSSocket, isDialer: boolean): Promise<void> {
  const lane = laneOf(socket.setNoDelay())
  const writer = new MessageWriter(lane)
  if (isDialer) writer.write(Buffer.from(self))
  return new Promise((resolve, reject) => {
    socket.once('error', reject)
    readMessages(lane, (peer) => {
      writers.set(Buffer.from(peer).toString(), writer)
      if (!isDialer) writer.write(Buffer.from(self))
      readMessages(lane, arrivals.one)
      resolve()
    })
  })
}

async function listen({ certificate, key, ca }: Start['identity']): Promise<number> {
  const options = { cert: certificate, key, ca, minVersion: 'TLSv1.3' } as const
  secureContext = createSecureContext(options)
  const server = createServer(
    { ...options, requestCert: true },
    (socket) => void greet(socket, false),
  )
  await once(server.listen(0, host), 'listening')
  return (server.address() as AddressInfo).port
}

async function connectToPeers(ports: ReadonlyMap<string, number>): Promise<void> {
  const next = peersToContact(
    self,
    [...ports.keys()].filter((id) => id !== self),
  )
  // Node certificates have no host names.
  const options = { host, secureContext, checkServerIdentity: () => undefined }
  const one = async (): Promise<void> => {
    for (let to = next.pop(); to !== undefined; to = next.pop()) {
      await greet(connect({ ...options, port: ports.get(to) }), true)
    }
  }
  await Promise.all(Array.from({ length: connectsInFlight }, one))
}

async function handle(command: TlsCommand): Promise<TlsReply | null> {
  switch (command.command) {
    case 'listen':
      return { reply: 'listening', port: await listen(command.identity) }
    case 'connect':
      await connectToPeers(command.ports)
      return { reply: 'done' }
    case 'resources':
      return resourcesReply()
    case 'send':
      return sendRoundRobin([...writers.keys()], command.ms, (to, payload) => {
        const writer = writers.get(to) as MessageWriter
        return writer.write(payload) ? undefined : writer.room()
      })
    case 'expect':
      return { reply: 'received', atNs: await arrivals.all(command.total) }
    case 'close':
      process.disconnect?.()
      return null
  }
}

handleCommands(handle)
process.send?.({ reply: 'ready' } satisfies TlsReply)
