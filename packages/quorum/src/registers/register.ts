import type { AbortSignal } from '@nodosum/kernel'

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
