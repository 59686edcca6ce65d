/** Presence: derived from the open sockets, so a killed instance leaves nothing to clean up. */
import type { FastifyInstance } from 'fastify'
import type { Server } from 'socket.io'
import { z } from 'zod'
import { Name } from './schemas.ts'

const Room = z.object({ room: Name })

export function servePresence(app: FastifyInstance, io: Server): void {
  app.get('/rooms/:room/users', async ({ params }) => {
    const sockets = await io.in(Room.parse(params).room).fetchSockets()
    // A user with several tabs counts once.
    return [...new Set<string>(sockets.map(({ data }) => data.user))].sort()
  })
}
