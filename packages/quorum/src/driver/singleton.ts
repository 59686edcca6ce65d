import {
  type AbortSignal,
  errorFields,
  isNodosumError,
  type Logger,
  newAbortController,
  type Scheduler,
} from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node'
import type { Lease, Locks } from './locks.ts'

/** What the function of a singleton gets. */
export interface Turn {
  /** Aborts when another node may take over, or this one stops. End then. */
  readonly signal: AbortSignal
  /** Grows with each turn; see `Lease`. */
  readonly token: number
}

/** What singletons need of their surroundings. */
export interface SingletonParts {
  readonly locks: Pick<Locks, 'acquire'>
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Pause after a failure, so that another node has its turn. */
const pauseMs = 1_000

/** Runs a function on one of the nodes that want to. */
export class Singleton {
  readonly #name: string
  readonly #run: (turn: Turn) => unknown
  readonly #parts: SingletonParts
  readonly #stopping = newAbortController()
  readonly #done: Promise<void>

  constructor(name: string, run: (turn: Turn) => unknown, parts: SingletonParts) {
    this.#name = name
    this.#run = run
    this.#parts = parts
    // It outlives the call that creates it, so it must not keep that call's AsyncLocalStorage stores.
    this.#done = inRootContext(() => this.#take())
  }

  /** Ends its turn, and resolves when the function has ended and the next node may begin. */
  stop(): Promise<void> {
    this.#stopping.abort()
    return this.#done
  }

  async #take(): Promise<void> {
    const { locks, logger } = this.#parts
    const { signal } = this.#stopping
    while (!signal.aborted) {
      try {
        const lease = await locks.acquire(`singleton/${this.#name}`, signal)
        await this.#turn(lease)
      } catch (error) {
        const isOver = isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN') || signal.aborted
        if (isOver) return
        const fields = { event: 'singleton.waits', singleton: this.#name, ...errorFields(error) }
        logger.debug(fields, `${this.#name} waits for its turn`)
        await this.#pause()
      }
    }
  }

  /** A function that returns has no more to do: the lock stays here, so that no other node does it again. */
  async #turn(lease: Lease): Promise<void> {
    const { logger } = this.#parts
    const end = newAbortController()
    const stop = (): void => inRootContext(() => end.abort())
    const over = new Promise<void>((resolve) => {
      end.signal.addEventListener('abort', () => resolve(), { once: true })
    })
    for (const { aborted } of [lease.signal, this.#stopping.signal]) if (aborted) stop()
    lease.signal.addEventListener('abort', stop, { once: true })
    this.#stopping.signal.addEventListener('abort', stop, { once: true })
    try {
      await inRootContext(this.#run, { signal: end.signal, token: lease.token })
      await over
    } catch (error) {
      const fields = { event: 'singleton.failed', singleton: this.#name, ...errorFields(error) }
      if (!end.signal.aborted)
        logger.error(fields, `${this.#name} failed; another node may take over`)
      await lease.release()
      await this.#pause()
    } finally {
      this.#stopping.signal.removeEventListener('abort', stop)
      await lease.release()
    }
  }

  #pause(): Promise<void> {
    const { signal } = this.#stopping
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        signal.removeEventListener('abort', end)
        resolve()
      }
      const timer = this.#parts.scheduler.after(pauseMs, end)
      signal.addEventListener('abort', end, { once: true })
      if (signal.aborted) end()
    })
  }
}
