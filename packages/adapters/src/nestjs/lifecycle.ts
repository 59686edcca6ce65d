import type { Server } from 'node:http'
import { type BeforeApplicationShutdown, Logger, type Type } from '@nestjs/common'
import type { HttpAdapterHost, ModulesContainer } from '@nestjs/core'
import { closeOnSignals, type DrainOptions, type Node } from 'nodosum'
import { attachHandlers } from './attach-handlers.ts'
import { watchBootstrap } from './hook-order.ts'

interface LifecycleOptions {
  readonly drain: Omit<DrainOptions, 'server'>
  readonly processors?: boolean | undefined
  readonly schedules?: boolean | undefined
  /** The modules whose hooks call this class. */
  readonly ownModules: readonly Type[]
}

type NestModule = NonNullable<ReturnType<ModulesContainer['get']>>

/**
 * Runs a node's handlers from the application's last bootstrap hook to its first shutdown hook. Its methods are not
 * named after the hooks, because Nest would then call them in the place of the module that provides it.
 */
export class Lifecycle {
  readonly #node: Node
  readonly #modules: ModulesContainer
  readonly #http: HttpAdapterHost
  readonly #options: LifecycleOptions
  /** The application's modules. Those that it loads lazily get no hooks. */
  readonly #others: readonly NestModule[]
  #notBootstrapped: (() => string[]) | undefined
  #attached: Promise<void> | undefined
  #shutdown: Shutdown | undefined
  #cancelExit: (() => void) | undefined
  /** The own modules whose `beforeApplicationShutdown` is still to come. */
  #hooksLeft: number

  constructor(
    node: Node,
    modules: ModulesContainer,
    http: HttpAdapterHost,
    options: LifecycleOptions,
  ) {
    this.#node = node
    this.#modules = modules
    this.#http = http
    this.#options = options
    this.#others = [...modules.values()].filter(
      ({ metatype }) => !options.ownModules.includes(metatype),
    )
    this.#hooksLeft = modules.size - this.#others.length
  }

  /** Ends the process after a fatal failure of the node, unless the program closes the application. */
  exitAfterFailure(): void {
    void this.#node.closed.then(({ kind }) => {
      if (kind !== 'failed' || this.#shutdown !== undefined) return
      const http: Server | undefined = this.#http.httpAdapter?.getHttpServer()
      // An HTTP/2 server can only be told to close.
      const isHttp1 = typeof http?.closeAllConnections === 'function'
      const server = isHttp1 ? http : { close: () => http?.close() }
      // Only now, because the signals of a running application belong to Nest.
      this.#cancelExit = closeOnSignals(this.#node, { server })
    })
  }

  init(): void {
    // A testing module and the application made from it may both be initialised.
    this.#notBootstrapped ??= watchBootstrap(this.#others)
  }

  start(): Promise<void> {
    const late = this.#notBootstrapped?.() ?? []
    if (late.length > 0)
      Logger.warn(
        `this version of Nest bootstraps ${late.join(', ')} after NodosumModule, so handlers may start too early and outlive onModuleDestroy. ` +
          'To be safe, prepare providers in onModuleInit, and replace enableShutdownHooks() with closeOnSignals(node, { server: app })',
        'Nodosum',
      )
    this.#attached ??= attachHandlers(this.#node, this.#modules, this.#options).catch(
      async (error: unknown) => {
        await this.#node.close()
        throw error
      },
    )
    return this.#attached
  }

  drain(): Promise<void> {
    if (this.#shutdown !== undefined) return this.#shutdown.handlersEnded
    failTerminusProbes(this.#others)
    this.#shutdown = new Shutdown(this.#node, {
      ...this.#options.drain,
      http: this.#http.httpAdapter?.getHttpServer(),
      mayDelay: this.#others
        .flatMap(({ providers, controllers }) => [...providers.values(), ...controllers.values()])
        .map(({ instance }) => instance as Partial<BeforeApplicationShutdown> | undefined)
        .some((instance) => typeof instance?.beforeApplicationShutdown === 'function'),
    })
    return this.#shutdown.handlersEnded
  }

  /** Only the last call follows all of the application's own hooks. */
  beforePortCloses(): void {
    if (--this.#hooksLeft === 0) this.#shutdown?.releasePort()
  }

  async close(): Promise<void> {
    await this.#shutdown?.finish()
    this.#cancelExit?.()
  }
}

interface ShutdownOptions extends Omit<DrainOptions, 'server'> {
  /** The application's HTTP server, if it has one. */
  readonly http: Server | undefined
  /** Whether one of the application's own providers has `beforeApplicationShutdown`. */
  readonly mayDelay: boolean
}

/** Drains a node before Nest's shutdown hooks, and closes it during the last of them. */
class Shutdown {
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

/**
 * Makes the health checks of @nestjs/terminus answer 503 from now on. Terminus does that itself only in
 * `beforeApplicationShutdown`, which runs after the drain's notice, and so too late for a load balancer.
 *
 * It has no public way to do it sooner, so this calls that hook on its internal `HealthCheckExecutor`, of which each
 * import with options has its own. Without a signal, the hook only sets a flag. Nest still calls it later with the
 * signal, and only that call waits for `gracefulShutdownTimeoutMs`.
 */
function failTerminusProbes(modules: readonly NestModule[]): void {
  for (const { metatype, providers } of modules) {
    if (metatype.name !== 'TerminusModule') continue
    for (const { instance } of providers.values()) void failProbe(instance)
  }
}

async function failProbe(provider: unknown): Promise<void> {
  try {
    if (provider?.constructor.name === 'HealthCheckExecutor')
      await (provider as Partial<BeforeApplicationShutdown>).beforeApplicationShutdown?.()
  } catch {
    // A Terminus that has changed must not break the shutdown. Its probe then fails at Nest's own call.
  }
}
