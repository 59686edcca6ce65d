/** Lists the sockets of an HTTP server. It has no such method, and `node.drain` receives it too late to track them. */
import { subscribe } from 'node:diagnostics_channel'
import type { Server, Socket } from 'node:net'

interface AcceptedSocket extends Socket {
  /** The TCP socket below a TLS socket. */
  readonly _parent?: Socket | null
}

const tlsSockets = new WeakMap<Socket, Socket>()
const watchedServers = new WeakSet<Server>()
let isWatching = false

/** Records the TLS sockets of HTTPS servers from now on, because the process lists only their TCP sockets. */
export function watchTlsSockets(): void {
  if (isWatching) return
  isWatching = true
  subscribe('net.server.socket', (message) => {
    const { server } = (message as { socket: AcceptedSocket }).socket
    if (!server || watchedServers.has(server) || !('closeAllConnections' in server)) return
    watchedServers.add(server)
    server.on('secureConnection', (socket: AcceptedSocket) => {
      if (socket._parent) tlsSockets.set(socket._parent, socket)
    })
  })
}

export function socketsOf(server: object): Socket[] {
  const handles =
    (process as { _getActiveHandles?(): AcceptedSocket[] })._getActiveHandles?.() ?? []
  return handles.filter((one) => one.server === server).map((one) => tlsSockets.get(one) ?? one)
}
