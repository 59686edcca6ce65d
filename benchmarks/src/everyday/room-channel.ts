/** Socket.IO's rooms as a channel. Stand-ins replace the clients, whose connections cost the same with every adapter. */
import { Server, type ServerOptions, type Socket } from 'socket.io'
import type { Invoice } from '../../../apps/cli/src/load-test/invoice.ts'
import type { Channel } from './endpoint.ts'

/** Redis's sharded adapter recognises a socket's own room by the length of its id. */
const socketIdLength = 20

export function roomChannel(adapter: ServerOptions['adapter']): Channel {
  const io = new Server({ adapter })
  const namespace = io.of('/')
  let sockets = 0
  return {
    async subscribe(room, receive) {
      const id = `${process.pid}-${sockets++}-`.padEnd(socketIdLength, '_')
      // A packet is the digit of its type, followed by the event's name and arguments as JSON.
      const writeToEngine = ([packet]: [string]): void =>
        receive((JSON.parse(packet.slice(1)) as [string, Invoice])[1])
      namespace.sockets.set(id, {
        id,
        acks: new Map(),
        client: { writeToEngine },
      } as unknown as Socket)
      await namespace.adapter.addAll(id, new Set([id, room]))
      return () => {
        namespace.adapter.delAll(id)
        namespace.sockets.delete(id)
      }
    },
    publish: async (room, invoice) => io.to(room).emit('issued', invoice),
  }
}
