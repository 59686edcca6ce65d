import type { Server } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import type { DrainOptions, Node } from 'nodosum'

export interface ShutdownOptions extends Omit<DrainOptions, 'server'> {
  /** The application's HTTP server, if it has one. */
  readonly http: Server | undefined
  /** Whether one of the application's own providers has this hook. */
  hasHook(name: 'onModuleDestroy' | 'beforeApplicationShutdown'): boolean
}

/** Drains a node before Nest's shutdown hooks, and closes it during the last of them. */
export class Shutdown {
  /** Resolves when `onModuleDestroy` may run. */
  readonly handlersEnded: Promise<void>
  readonly #hooksEnded = Promise.withResolvers<void>()
  readonly #closed: Promise<void>
  /** Set if Nest closes the port, instead of the drain. */
  #open:
    | { readonly port: Server; readonly notice: Promise<void>; readonly timeoutMs: number }
    | undefined

  constructor(node: Node, { http, hasHook, ...options }: ShutdownOptions) {
    // A drain cannot close an HTTP/2 server, so that is left to Nest.
    const port = http?.listening && 'closeAllConnections' in http ? http : undefined
    const keepPortOpen = async (noticeMs: number, timeoutMs: number): Promise<void> => {
      if (port === undefined) return
      port.prependListener('request', (_, response) => response.setHeader('Connection', 'close'))
      this.#open = { port, notice: sleep(noticeMs), timeoutMs }
      // Routes need their providers for as long as a load balancer may send requests.
      if (hasHook('onModuleDestroy')) await this.#open.notice
    }
    const drained = Promise.withResolvers<void>()
    const server = {
      // Such a hook, as Terminus has, expects the port to be open.
      ...(port && (hasHook('beforeApplicationShutdown') ? { keepPortOpen } : { server: port })),
      // Nest's remaining hooks run as the drain's close hooks, so they can still use the node.
      close: (): Promise<void> => {
        drained.resolve()
        return this.#hooksEnded.promise
      },
    }
    this.#closed = shutDown(node, { ...options, server })
    this.handlersEnded = Promise.race([drained.promise, this.#closed])
  }

  /** Resolves when Nest may close the port. Nest then waits for open requests, but an event stream would never end. */
  async releasePort(): Promise<void> {
    if (this.#open === undefined) return
    const { port, notice, timeoutMs } = this.#open
    await notice
    setTimeout(() => port.closeAllConnections(), timeoutMs).unref()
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
