import { subscribe } from 'node:diagnostics_channel'
import type { ServerResponse } from 'node:http'
import type { Server, Socket } from 'node:net'

/** The fields that node:http adds to a socket that it has accepted. */
interface HttpSocket extends Socket {
  /** Null after an upgrade. */
  readonly parser?: unknown
  readonly _httpMessage?: (ServerResponse & { readonly _header?: string | null }) | null
}

/** The WebSocket close code "going away" (RFC 6455, section 7.4.1). */
const goingAway = 1001

/** How long a client may take to close its side. A client that has lost its network never does. */
const closeTimeoutMs = 2_000

/** Ends the connections of a server that never end on their own, so that their clients reconnect elsewhere. */
export class LongLivedConnections {
  readonly #server: object
  readonly #endedAtMs = new WeakMap<Socket, number>()

  constructor(server: object) {
    this.#server = server
  }

  /** Call it repeatedly: a request in flight can still become a WebSocket or an event stream. */
  end(nowMs: number): void {
    for (const socket of socketsOf(this.#server)) {
      const endedAtMs = this.#endedAtMs.get(socket)
      if (endedAtMs === undefined) {
        if (endIfLongLived(socket)) this.#endedAtMs.set(socket, nowMs)
      } else if (nowMs - endedAtMs >= closeTimeoutMs) socket.destroy()
    }
  }

  /** Destroys the sockets that are left. `closeAllConnections` skips upgraded ones. */
  destroy(): void {
    for (const socket of socketsOf(this.#server)) socket.destroy()
  }
}

/** Returns a function that tells whether any of the requests that are open now is still unanswered. */
export function watchOpenRequests(server: object): () => boolean {
  const sockets: HttpSocket[] = socketsOf(server)
  const requests = sockets
    .map((socket) => ({ socket, response: socket._httpMessage }))
    .filter(({ response }) => response)
  // A request in flight can still become an event stream.
  return () =>
    requests.some(
      ({ socket, response }) =>
        !socket.destroyed && socket._httpMessage === response && kindOf(socket) === null,
    )
}

/** Returns null for a connection that is idle, or whose request ends by itself. */
function kindOf(socket: HttpSocket): 'upgraded' | 'event stream' | 'poll' | null {
  if (socket.parser === null) return 'upgraded'
  const response = socket._httpMessage
  // A client repeats only a GET. An event stream that answers a POST is a request in flight.
  if (response?.req.method !== 'GET' || response.writableEnded) return null
  if (isEventStream(response)) return 'event stream'
  return !response.headersSent && isSocketIoPoll(response.req.url ?? '') ? 'poll' : null
}

function endIfLongLived(socket: HttpSocket): boolean {
  const kind = kindOf(socket)
  if (kind === 'upgraded') endUpgraded(socket)
  else if (kind === 'event stream') endEventStream(socket)
  else if (kind === 'poll') socket.destroy()
  return kind !== null
}

function endEventStream(socket: HttpSocket): void {
  // The application writes until it sees `close`, and an unhandled write after the end would crash it.
  socket._httpMessage
    ?.on('error', () => undefined)
    .once('finish', () => socket.end())
    .end()
}

/** Leaves the close frame to `ws`, which may have messages queued. Other protocols get a TCP FIN. */
function endUpgraded(socket: Socket): void {
  socket.on('error', () => undefined)
  const key = Object.getOwnPropertySymbols(socket).find((one) => one.description === 'websocket')
  const webSocket = key && (Reflect.get(socket, key) as { close?: unknown } | undefined)
  if (typeof webSocket?.close === 'function') webSocket.close(goingAway, 'server is shutting down')
  else socket.end()
}

function isEventStream(response: NonNullable<HttpSocket['_httpMessage']>): boolean {
  // `getHeader` does not return the headers that were passed to `writeHead`.
  const headers = response._header ?? `content-type: ${response.getHeader('content-type')}`
  return /^content-type: *text\/event-stream/im.test(headers)
}

function isSocketIoPoll(url: string): boolean {
  return /[?&]EIO=/.test(url) && /[?&]transport=polling\b/.test(url)
}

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

/** Lists the sockets of an HTTP server. It has no such method, and `node.drain` receives it too late to track them. */
function socketsOf(server: object): Socket[] {
  const handles =
    (process as { _getActiveHandles?(): AcceptedSocket[] })._getActiveHandles?.() ?? []
  return handles.filter((one) => one.server === server).map((one) => tlsSockets.get(one) ?? one)
}
