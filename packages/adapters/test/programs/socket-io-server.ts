import { existsSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createAdapter } from '@nodosum/adapters/socket.io'
import type { Gap } from 'nodosum'
import { Server } from 'socket.io'
import { joinCluster, serve } from './cluster-member.ts'

const node = await joinCluster()
const server = createServer()
const gaps: Gap[] = []
const errors: string[] = []
const adapter = createAdapter(node, {
  onGap: (gap) => gaps.push(gap),
  onError: (error) => errors.push(String(error)),
})
// Clients stay connected however long the test pauses this process.
const io = new Server(server, { adapter, pingInterval: 600_000 })
io.on('connection', (socket) => {
  socket.on('say', (value) => io.emit('event', value))
  socket.on('disconnect', () => io.emit('left', socket.handshake.auth.name))
})
await adapter.ready
await serve(node, server, {
  gaps: () => gaps,
  errors: () => errors,
  emit: (value: unknown) => io.emit('event', value),
  emitTo: (room: string, value: unknown) => io.to(room).emit('event', value),
  receivedBytes: () =>
    node.metrics().connections.connections.reduce((sum, { stats }) => sum + stats.receivedBytes, 0),
  /** Creates the file, blocks until it is gone, and puts all clients into the room before it reads anything. */
  blockThenJoin: (file: string, room: string) => {
    writeFileSync(file, '')
    while (existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
    io.local.socketsJoin(room)
  },
  serverCount: () => io.sockets.adapter.serverCount(),
  who: async (ids: string[] = []) => (await io.to(ids).timeout(60_000).emitWithAck('who')).sort(),
  names: async (timeoutMs = 60_000) => {
    const sockets = await io.timeout(timeoutMs).fetchSockets()
    return sockets.map(({ handshake }) => String(handshake.auth.name)).sort()
  },
})
