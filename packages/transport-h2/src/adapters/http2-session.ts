/** The only module that uses `node:http2`. */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type Http2Session,
  performServerHandshake,
  type SecureClientSessionOptions,
} from 'node:http2'
import type { TLSSocket } from 'node:tls'
import { outstandingPingsMax } from '@nodosum/kernel/internal'
import { type EngineSession, frameBytesMax, type SessionEvents } from '../ports.ts'

/** The options that become HTTP/2 settings. */
export interface SessionSettings {
  readonly streamWindowBytes: number
  /**
   * Maximum bytes in flight over all streams. Node replenishes this window as bytes arrive, so that a paused
   * stream does not block the others. Memory is therefore bounded only by the stream windows.
   */
  readonly connectionWindowBytes: number
  readonly streamsMax: number
}

/** A placeholder: `connect` requires an origin, but the peer ignores it. */
const origin = 'https://nodosum'
/** Pings allowed in addition to `outstandingPingsMax`: one for keep-alive and one for closing. */
const ownPings = 2
/** Node refuses new streams when a session holds more. It counts unsent data, so each stream adds one frame. */
const sessionMemoryMegabytes = 64

/** Headers keep Node's default limits, because a tracing agent on the peer may add its own to every request. */
function sessionOptions(settings: SessionSettings): SecureClientSessionOptions {
  return {
    maxOutstandingPings: outstandingPingsMax + ownPings,
    maxSessionMemory:
      sessionMemoryMegabytes + Math.ceil((settings.streamsMax * frameBytesMax) / 1e6),
    settings: {
      enablePush: false,
      initialWindowSize: settings.streamWindowBytes,
      maxFrameSize: frameBytesMax,
      // Set above `streamsMax`, which the driver enforces, because HTTP/2 may still count ended streams.
      maxConcurrentStreams: settings.streamsMax * 2 + 1,
      // Headers do not repeat, so a compression table would waste memory.
      headerTableSize: 0,
    },
  }
}

/** Starts HTTP/2 on a connection whose peer has been verified. */
export function startSession(
  socket: TLSSocket,
  role: 'dialer' | 'acceptor',
  settings: SessionSettings,
  events: SessionEvents,
): EngineSession {
  const options = sessionOptions(settings)
  if (role === 'dialer') {
    const session = connect(origin, { ...options, createConnection: () => socket })
    return new NodeSession(session, session, settings, events)
  }
  const session = performServerHandshake(socket, options)
  session.on('stream', (stream, headers) => {
    stream.on('error', ignored)
    if (stream.closed || stream.destroyed) {
      events.withdrawn()
      return
    }
    const path = headers[':method'] === 'POST' ? headers[':path'] : undefined
    events.requested(stream, path ?? '')
  })
  return new NodeSession(session, null, settings, events)
}

class NodeSession implements EngineSession {
  readonly #session: Http2Session
  readonly #client: ClientHttp2Session | null

  constructor(
    session: Http2Session,
    client: ClientHttp2Session | null,
    settings: SessionSettings,
    events: SessionEvents,
  ) {
    this.#session = session
    this.#client = client
    session.on('error', (error: Error) => events.failed(error))
    session.on('goaway', (_code, _lastStream, opaque?: Uint8Array) => events.closeMessage(opaque))
    session.on('ping', (payload: Uint8Array) => events.pinged(payload))
    session.setLocalWindowSize(settings.connectionWindowBytes)
  }

  get isDestroyed(): boolean {
    return this.#session.destroyed
  }

  request(path: string): ClientHttp2Stream | null {
    if (this.#client === null || this.#client.closed || this.#client.destroyed) return null
    // Tracing agents wrap the method on each session. Their spans would last as long as the connection, so this
    // calls the method of the class.
    const methods: ClientHttp2Session = Object.getPrototypeOf(this.#client)
    const headers = { ':method': 'POST', ':path': path }
    const stream = methods.request.call(this.#client, headers, { endStream: false })
    stream.on('error', ignored)
    return stream
  }

  ping(
    answered: (error: Error | null, roundTripMs: number) => void,
    payload?: Uint8Array,
  ): boolean {
    if (this.#session.destroyed) return false
    let isSent = false
    // Node also calls back for a ping that it did not send: immediately when too many are outstanding, and on
    // the next tick when the session is closing.
    const done = (error: Error | null, roundTripMs: number): void => {
      if (isSent) answered(error, roundTripMs)
    }
    isSent = (payload ? this.#session.ping(payload, done) : this.#session.ping(done)) === true
    return isSent
  }

  goaway(opaque: Uint8Array): void {
    if (!this.#session.destroyed) this.#session.goaway(0, 0, opaque)
  }

  destroy(): void {
    this.#session.destroy()
  }
}

/** A no-op error listener: stream errors are handled in the 'close' event that follows them. */
function ignored(): void {}
