import {
  type AbortSignal,
  type Logger,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { errorFields, isTransient, newAbortController, sleep } from '@nodosum/kernel/internal'
import {
  type CallOptions,
  callSignal,
  checkCallOptions,
  described,
} from '@nodosum/kernel/options/internal'
import type { Backend } from '../backends/backend.ts'
import type { Versioned } from '../core/voter.ts'
import type { QuorumOptions } from '../options.ts'
import type { RegisterCodec } from './register-codec.ts'

/** A small, linearizable value that all nodes share. `T` is not checked at run time. */
export interface Register<T = unknown> {
  readonly name: string
  /** Reads the current value. Before the first write, it is undefined with version 0. */
  get(): Promise<{ readonly version: number; readonly value: T | undefined }>
  /**
   * Writes the value if the register still has this version; `undefined` removes the value. Resolves with
   * whether it was written, and with the resulting version and value.
   *
   * @throws `NO_QUORUM` if nothing was written; `QUORUM_UNKNOWN` if it may have been, so read it again;
   *   `MESSAGE_TOO_LARGE` above `layers.quorum.valueBytesMax`
   */
  compareAndSet(
    version: number,
    value: T | undefined,
  ): Promise<{ readonly isSet: boolean; readonly version: number; readonly value: T | undefined }>
  /**
   * Yields the current state, and then the latest state after each change; it may skip states in between. It
   * continues after an outage, and ends when `signal` aborts or the node closes.
   */
  watch(options?: {
    readonly signal?: AbortSignal | undefined
  }): AsyncIterable<{ readonly version: number; readonly value: T | undefined }>
}

interface RegisterServiceDependencies {
  readonly backend: Pick<Backend, 'change'>
  readonly codec: RegisterCodec
  readonly options: QuorumOptions
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Tells the other nodes to poll these registers. */
  announce(names: readonly string[]): void
}

const signalOptions: CallOptions = new Map([['signal', callSignal]])

/** Writes are announced in one message per interval. Watchers find those that do not fit by polling. */
const announceIntervalMs = 50
const announcedMax = 32

/** The registers of one node, on any back end. */
export class RegisterService {
  readonly #dependencies: RegisterServiceDependencies
  /** The latest read of each register that has one in flight. */
  readonly #reads = new Map<string, { isSent: boolean; readonly result: Promise<Versioned> }>()
  readonly #watchers = new Map<string, Set<() => void>>()
  readonly #written = new Set<string>()
  #announcement: TimerHandle | null = null
  #isClosed = false

  constructor(dependencies: RegisterServiceDependencies) {
    this.#dependencies = dependencies
  }

  open<T>(name: string): Register<T> {
    const { backend, codec } = this.#dependencies
    const decode = ({ version, value }: Versioned) => ({
      version,
      value: codec.decode(value) as T | undefined,
    })
    return {
      name,
      get: async () => decode(await this.#read(name)),
      compareAndSet: async (version, value) => {
        if (!Number.isInteger(version)) {
          const message = `register.compareAndSet(version, value) takes the version from get(), not ${described(version)}`
          throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
        }
        const next = codec.encode(value)
        const { now, changedTo } = await backend.change(keyOf(name), (current) =>
          current.version === version ? next : undefined,
        )
        if (changedTo === null) return { isSet: false, ...decode(now) }
        this.#announce(name)
        return { isSet: true, version: changedTo, value }
      },
      watch: (options) => {
        checkCallOptions('register.watch(options)', options, signalOptions)
        return this.#watch(name, options?.signal, decode)
      },
    }
  }

  /** Reports that a register may have changed. */
  changed(name: string): void {
    for (const wake of this.#watchers.get(name) ?? []) wake()
  }

  close(): void {
    this.#isClosed = true
    this.#announcement?.cancel()
    for (const name of this.#watchers.keys()) this.changed(name)
  }

  /** Callers share the next read. One that is already in flight could miss a write that they know of. */
  #read(name: string): Promise<Versioned> {
    const previous = this.#reads.get(name)
    if (previous?.isSent === false) return previous.result
    const send = async (): Promise<Versioned> => {
      try {
        // Sharing the failure of the previous read keeps the wait within one timeout.
        await previous?.result
        read.isSent = true
        return (await this.#dependencies.backend.change(keyOf(name), () => undefined)).now
      } finally {
        if (this.#reads.get(name) === read) this.#reads.delete(name)
      }
    }
    const read = { isSent: false, result: send() }
    this.#reads.set(name, read)
    return read.result
  }

  async *#watch<State>(
    name: string,
    signal: AbortSignal | undefined,
    decode: (state: Versioned) => State,
  ): AsyncGenerator<State> {
    const { scheduler, options } = this.#dependencies
    const isOver = (): boolean => this.#isClosed || signal?.aborted === true
    let hint = newAbortController()
    const wake = (): void => hint.abort()
    const watchers = this.#watchers.getOrInsert(name, new Set()).add(wake)
    signal?.addEventListener('abort', wake)
    try {
      for (let last: number | undefined; !isOver(); hint = newAbortController()) {
        const state = await this.#read(name).catch((error: unknown) => {
          if (!isOver()) this.#tolerate(name, error)
        })
        // Voters delete an unset register later, which resets its version but is not a change.
        const version = state?.value === null ? 0 : state?.version
        if (state !== undefined && version !== last && !isOver()) yield decode(state)
        last = version ?? last
        // All watchers poll at the same moments, so that they share reads.
        const delayMs = options.waitMaxMs - (Math.floor(scheduler.nowMs()) % options.waitMaxMs)
        await sleep(scheduler, delayMs, hint.signal)
      }
    } finally {
      signal?.removeEventListener('abort', wake)
      watchers.delete(wake)
      if (watchers.size === 0) this.#watchers.delete(name)
    }
  }

  #tolerate(name: string, error: unknown): void {
    if (!isTransient(error)) throw error
    const fields = { event: 'register.stale', register: name, ...errorFields(error) }
    this.#dependencies.logger.warn(fields, `cannot poll the watched register ${name}; retrying`)
  }

  #announce(name: string): void {
    const { scheduler, announce } = this.#dependencies
    this.changed(name)
    // The library's own registers have no watchers.
    if (name.startsWith('nodosum.') || this.#isClosed) return
    if (this.#written.size < announcedMax) this.#written.add(name)
    this.#announcement ??= scheduler.after(announceIntervalMs, () => {
      announce([...this.#written])
      this.#written.clear()
      this.#announcement = null
    })
  }
}

function keyOf(name: string): string {
  return `register/${name}`
}
