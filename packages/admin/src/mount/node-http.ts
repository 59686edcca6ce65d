import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Server } from 'node:net'
import { ReadableStream } from 'node:stream/web'
import { belowMount, type MountedCall, type MountedHandler } from './mounted-call.ts'

/** A server that is handed its connections, as with sticky sessions, never listens but is not closing. */
const hasListened = new WeakSet<Server>()

/** Describes the connection in `{ incoming, outgoing }`, which other runtimes than Node.js do not provide. */
export function connectionOf(bindings: unknown): MountedCall {
  const { incoming, outgoing } = (bindings ?? {}) as {
    incoming?: IncomingMessage
    outgoing?: ServerResponse
  }
  if (!incoming?.socket || outgoing === undefined) return {}
  const { socket } = incoming
  const { server } = socket as { server?: Server }
  if (server?.listening) hasListened.add(server)
  const isServerClosing = (): boolean => !!server && !server.listening && hasListened.has(server)
  // `server.close()` ends only the connections that are idle, and a dashboard would keep using this one.
  outgoing.once('finish', () => {
    if (isServerClosing() && incoming.httpVersionMajor < 2) socket.destroySoon()
  })
  return { address: socket.remoteAddress, isServerClosing }
}

/** Passes a request of node:http to the handler. */
export async function serveIncoming(
  handler: MountedHandler,
  call: {
    readonly incoming: IncomingMessage
    readonly outgoing: ServerResponse
    readonly native: { readonly body?: unknown; readonly ip?: string | undefined }
    /** The path and query, including `depth` segments of the mount path. */
    readonly target: string
    readonly depth: number
  },
): Promise<Response> {
  const { incoming, outgoing, native, target, depth } = call
  const { method = 'GET', socket } = incoming
  // The Fetch API cannot represent this method.
  if (method === 'TRACE') return new Response(null, { status: 405 })
  const origin = `${'encrypted' in socket ? 'https' : 'http'}://localhost`
  const { url, folder } = belowMount(target.startsWith('/') ? origin + target : target, depth)
  const disconnect = new AbortController()
  if (socket.destroyed) disconnect.abort()
  outgoing.once('close', () => outgoing.writableEnded || disconnect.abort())
  // The unread rest of a rejected body would keep the connection busy.
  outgoing.once('finish', () => incoming.resume())
  const request = new Request(url, {
    method,
    headers: headersOf(incoming),
    body: method === 'GET' || method === 'HEAD' ? null : bodyOf(incoming, native.body),
    duplex: 'half',
    signal: disconnect.signal,
  } as RequestInit)
  const connection = connectionOf(call)
  const address = native.ip ?? connection.address
  const response = await handler(request, { ...connection, address, native, folder })
  if (!disconnect.signal.aborted) return response
  // Nobody will read the body, which holds one of the API's slots.
  await response.body?.cancel()
  return new Response(null, response)
}

function headersOf(incoming: IncomingMessage): Headers {
  const headers = new Headers()
  for (const [name, value] of Object.entries(incoming.headers)) {
    if (name === ':authority') headers.set('host', String(value))
    else if (!name.startsWith(':') && value !== undefined) headers.set(name, String(value))
  }
  return headers
}

/** @param parsed the result of a body parser that may have consumed the stream */
function bodyOf(incoming: IncomingMessage, parsed: unknown): ReadableStream | string | null {
  // Destroying a request whose body is too large would also prevent the response.
  if (!incoming.readableEnded)
    return ReadableStream.from(incoming.iterator({ destroyOnReturn: false }))
  // Parsers turn an empty body into `{}`, which would be a filter that matches everything.
  if (parsed === undefined || !incoming.readableDidRead) return null
  return typeof parsed === 'string' || Buffer.isBuffer(parsed)
    ? String(parsed)
    : JSON.stringify(parsed)
}
