/** Next.js does not expose its HTTP server, and its signal listeners would exit in the middle of a drain. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { Server } from 'node:http'
import type { Socket } from 'node:net'

/** The second channel reveals a request that arrived while `register()` was running. */
const channels = ['http.server.request.start', 'http.server.response.finish']

/** True under `next start`, `next dev` and the standalone `server.js`. False in a custom server. */
export function isNextServer(): boolean {
  // On Windows, reading the title aborts the process if its console has none.
  if (process.platform === 'win32' && process.env.NEXT_RUNTIME === undefined) return false
  return process.title.startsWith('next-server')
}

/** The title is undocumented, unlike `NEXT_RUNTIME`. Call this if the title differs and no server was given. */
export function warnOfUnknownNextServer(): void {
  if (process.env.NEXT_RUNTIME !== 'nodejs' || process.listenerCount('SIGTERM') === 0) return
  process.emitWarning(
    'closeOnSignals cannot find the HTTP server of Next.js, so the process may exit before the node has drained; in a custom server, pass { server }',
    'NodosumWarning',
  )
}

/** Finds the HTTP server of Next.js, and defers the existing signal listeners until the node has closed. */
export class NextServer {
  readonly #deferred: ReadonlyMap<NodeJS.Signals, readonly NodeJS.SignalsListener[]>
  /** Next.js sets `PORT` to the port that it has bound. */
  readonly #port = Number(process.env.PORT)
  #server: Server | undefined
  #isReleased = false

  constructor(signals: readonly NodeJS.Signals[]) {
    this.#deferred = new Map(
      signals.map((signal) => [signal, process.rawListeners(signal) as NodeJS.SignalsListener[]]),
    )
    for (const signal of signals) process.removeAllListeners(signal)
    for (const channel of channels) subscribe(channel, this.#onRequest)
  }

  /** Undefined until the first request. */
  get server(): Server | undefined {
    return this.#server
  }

  /** Restores the deferred listeners. */
  release(): void {
    if (this.#isReleased) return
    this.#isReleased = true
    this.#unsubscribe()
    for (const [signal, listeners] of this.#deferred) {
      for (const listener of listeners) process.on(signal, listener)
    }
  }

  /** Calls the deferred listeners. Next.js then waits for its `after()` callbacks and exits. */
  forward(signal: NodeJS.Signals): void {
    const server = this.#server
    if (server?.listening === false) {
      // Next.js closes the server again, and would print ERR_SERVER_NOT_RUNNING.
      server.close = (done) => {
        done?.()
        return server
      }
    }
    for (const listener of this.#deferred.get(signal) ?? []) listener(signal)
  }

  readonly #onRequest = (message: unknown): void => {
    const { server, socket } = message as { server: Server; socket: Socket }
    if (socket.localPort !== this.#port) return
    this.#server = server
    // Unsubscribing during a publication can make Node.js skip another subscriber.
    queueMicrotask(() => this.#unsubscribe())
  }

  #unsubscribe(): void {
    for (const channel of channels) unsubscribe(channel, this.#onRequest)
  }
}
