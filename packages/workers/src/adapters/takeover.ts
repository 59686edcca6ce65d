import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer, isIPv6 } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { type HostPort, isNodosumError, type Logger, NodosumError } from '@nodosum/kernel'
import type { ProcessManager } from './process-manager.ts'
import type { WorkerConfig } from './worker-resources.ts'

const pollIntervalMs = 50
const closingMs = 250

/** Without a process manager, a conflict is more often a mistake than a restart, so it is reported sooner. */
const defaultTimeoutMs = { single: 10_000, worker: 60_000 }

export interface TakeoverDependencies {
  readonly manager: ProcessManager | null
  readonly logger: Logger
  /** Recognises an error that means that another process holds the file in its `details.path`. */
  readonly isFileLocked?: ((error: NodosumError) => boolean) | undefined
}

/** The bounded wait of a starting node for the process that it replaces. */
export class Takeover {
  readonly timeoutMs: number
  readonly #manager: ProcessManager | null
  readonly #signal: AbortSignal | undefined
  readonly #logger: Logger
  readonly #isFileLocked: TakeoverDependencies['isFileLocked']
  #startedMs: number | null = null

  constructor(config: WorkerConfig, { manager, logger, isFileLocked }: TakeoverDependencies) {
    this.#isFileLocked = isFileLocked
    this.timeoutMs =
      config.takeoverTimeoutMs ??
      (manager === null
        ? defaultTimeoutMs.single
        : manager.listenTimeoutMs + Math.max(defaultTimeoutMs.worker, manager.killTimeoutMs ?? 0))
    this.#manager = manager
    this.#signal = config.signal
    this.#logger = logger
  }

  /** Waits before the next attempt. Resolves to false once the time is up. @throws `CANCELLED` */
  async pause(subject: string, advice = ''): Promise<boolean> {
    const isFirst = this.#startedMs === null
    this.#startedMs ??= performance.now()
    if (performance.now() - this.#startedMs >= this.timeoutMs) return false
    if (isFirst) {
      const message = `waiting up to ${this.timeoutMs} ms for another process to release ${subject}${advice}`
      this.#logger[this.#manager === null ? 'warn' : 'info']({ event: 'takeover.waiting' }, message)
      this.#manager?.stopPredecessor()
    }
    await delay(pollIntervalMs)
    if (this.#signal?.aborted)
      throw new NodosumError('ERR_NODOSUM_CANCELLED', 'joining was aborted')
    return true
  }

  /** Repeats `open` while another node holds the port or the data directory, and then throws its last error. */
  async retry<Opened>(config: WorkerConfig, open: () => Promise<Opened>): Promise<Opened> {
    for (;;) {
      try {
        return await open()
      } catch (error) {
        if (!(await this.#awaitRelease(config, error))) throw error
      }
    }
  }

  async #awaitRelease(config: WorkerConfig, error: unknown): Promise<boolean> {
    if (!isNodosumError(error)) return false
    const { details, code } = error
    if (this.#isFileLocked?.(error)) {
      return await this.pause(String(details.path ?? details.file))
    }
    if (code !== 'ERR_NODOSUM_LISTEN_FAILED' || details.errno !== 'EADDRINUSE') return false
    const address = config.listen
    let held = await countHeldProtocols(address)
    // A node holds its port for both protocols, except for a moment while it closes.
    if (held === 1) held = await delay(closingMs).then(() => countHeldProtocols(address))
    if (held === 1) return false
    const advice = '; if both should run, give each its own listen.port (NODOSUM_LISTEN__PORT)'
    while (await this.pause(`port ${address.port}`, advice)) {
      if ((await countHeldProtocols(address)) === 0) return true
    }
    return false
  }
}

async function countHeldProtocols({ host, port }: HostPort): Promise<number> {
  const sockets = [
    createServer((socket) => socket.destroy()).listen({ host, port, exclusive: true }),
    createSocket(isIPv6(host) ? 'udp6' : 'udp4').bind({ address: host, port, exclusive: true }),
  ]
  const results = await Promise.allSettled(sockets.map((socket) => once(socket, 'listening')))
  await Promise.all(sockets.map((socket) => once(socket.close(), 'close')))
  return results.filter(({ status }) => status === 'rejected').length
}
