import type { Server } from 'node:http'
import type { DrainOptions, Node } from 'nodosum'

export interface ShutdownOptions extends Omit<DrainOptions, 'server'> {
  /** The application's HTTP server, if it has one. */
  readonly http: Server | undefined
  /** Whether one of the application's own providers has `beforeApplicationShutdown`. */
  readonly mayDelay: boolean
}

/** Drains a node before Nest's shutdown hooks, and closes it during the last of them. */
export class Shutdown {
  /** Resolves when `onModuleDestroy` may run. */
  readonly handlersEnded: Promise<void>
  readonly #hooksEnded = Promise.withResolvers<void>()
  readonly #portClosing = Promise.withResolvers<void>()
  readonly #closed: Promise<void>

  constructor(node: Node, { http, mayDelay, ...options }: ShutdownOptions) {
    // A drain cannot close an HTTP/2 server, so that is left to Nest.
    const port = http?.listening && 'closeAllConnections' in http ? http : undefined
    const closing = this.#portClosing.promise
    const drained = Promise.withResolvers<void>()
    const server = {
      // The hook may be a delay that expects the port to be open, as in Terminus. Nest then closes the port.
      ...(port && (mayDelay ? { openPort: { server: port, closing } } : { server: port })),
      // Nest's remaining hooks run as the drain's close hooks, so they can still use the node.
      close: (): Promise<void> => {
        drained.resolve()
        return this.#hooksEnded.promise
      },
    }
    this.#closed = shutDown(node, { ...options, server })
    this.handlersEnded = Promise.race([drained.promise, this.#closed])
  }

  /** Call it when Nest is about to close the port. Nest waits for all connections, but a WebSocket would never end. */
  releasePort(): void {
    this.#portClosing.resolve()
  }

  async finish(): Promise<void> {
    this.#hooksEnded.resolve()
    await this.#closed
  }
}

async function shutDown(
  node: Node,
  options: DrainOptions & { server: { close(): unknown } },
): Promise<void> {
  try {
    await Promise.race([node.closed, node.drain(options)])
    // Under `closeOnSignals`, the drain has called the hook, and so does not call `close`.
    await options.server.close()
  } finally {
    await node.close()
  }
}
