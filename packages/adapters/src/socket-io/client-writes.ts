/**
 * Engine.IO makes one system call for each packet, also when it flushes several to one WebSocket. Events from
 * other nodes arrive in batches, so corking the connection saves most of them (benchmark `nodosum-socket-io`).
 */
import type { EventEmitter } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { Writable } from 'node:stream'

interface EngineClient {
  /** The first request of the session. Applications may delete it to save memory. */
  readonly request?: Partial<IncomingMessage> | null
  readonly transport: { readonly name: string; readonly sid: string }
}

const engines = new WeakSet<EventEmitter>()

/** Makes each flush of an Engine.IO server one write. Further calls for the same server do nothing. */
export function coalesceClientWrites(engine: EventEmitter): void {
  if (engines.has(engine)) return
  engines.add(engine)
  /** The open connections of clients that began with long polling, by session id. */
  const upgraded = new Map<string, Writable>()
  /** Only a client's first transport has its session id. */
  const sessionIds = new WeakMap<EngineClient, string>()
  engine.on('headers', (_: unknown, { headers, url, socket }: IncomingMessage) => {
    if (headers.upgrade === undefined || !(socket instanceof Writable) || socket.destroyed) return
    const id = new URLSearchParams(url?.split('?')[1]).get('sid')
    if (id === null) return
    upgraded.set(id, socket)
    socket.once('close', () => upgraded.delete(id))
  })
  engine.on('flush', (client: EngineClient, packets: readonly unknown[]) => {
    const { name, sid } = client.transport
    if (name === 'polling') sessionIds.set(client, sid)
    if (name !== 'websocket' || packets.length < 2) return
    const id = sessionIds.get(client)
    const socket = id === undefined ? client.request?.socket : upgraded.get(id)
    // uWebSockets.js has no Node.js socket.
    if (!(socket instanceof Writable)) return
    socket.cork()
    // Unlike the `drain` event, this also runs after another listener has thrown.
    process.nextTick(() => socket.uncork())
  })
}
