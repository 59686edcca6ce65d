/** A Socket.IO server and its clients, over WebSocket on loopback. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Backend, RoomEvent } from './backend.ts'

interface SocketServer {
  readonly port: number
  readonly emit: (room: string, event: RoomEvent) => void
  /** Counts the clients of all servers, through the adapter. */
  countClients(): Promise<number>
}

export async function startSocketServer(backend: Backend): Promise<SocketServer> {
  const { Server } = await import('socket.io')
  const http = createServer()
  const io = new Server(http, { adapter: await backend.createSocketIoAdapter() })
  io.on('connection', (socket) => void socket.join(socket.handshake.auth.room))
  await once(http.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (http.address() as AddressInfo).port,
    emit: (room, event) => void io.to(room).emit('said', event),
    countClients: async () => (await io.fetchSockets()).length,
  }
}

export async function connectClient(
  port: number,
  room: string,
  handle: (event: RoomEvent) => void,
): Promise<void> {
  const { io } = await import('socket.io-client')
  const socket = io(`http://127.0.0.1:${port}`, {
    auth: { room },
    transports: ['websocket'],
    forceNew: true,
    reconnection: false,
  })
  socket.on('said', handle)
  await new Promise<void>((resolve, reject) => {
    socket.once('connect', resolve).once('connect_error', reject)
  })
}
