/** Chat rooms: plain Socket.IO, with an adapter that connects the instances. */
import { createAdapter } from '@nodosum/adapters/socket.io'
import type { Node } from 'nodosum'
import type { Server } from 'socket.io'
import { z } from 'zod'
import { Name } from './schemas.ts'

const Visitor = z.object({ user: Name, room: Name })

export async function serveChat(io: Server, node: Node): Promise<void> {
  const adapter = createAdapter(node, { onGap: () => io.local.emit('gap') })
  io.adapter(adapter)
  io.on('connection', (socket) => {
    const { data: visitor } = Visitor.safeParse(socket.handshake.auth)
    if (!visitor) return void socket.disconnect(true)
    socket.data.user = visitor.user
    void socket.join(visitor.room)
    socket.on('say', (text: unknown) => {
      if (typeof text === 'string') io.to(visitor.room).emit('said', visitor.user, text)
    })
  })
  await adapter.ready
}
