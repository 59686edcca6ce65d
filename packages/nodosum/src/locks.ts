/** What users see of locks, singletons and registers. */

/** A lock that this node has. */
export interface HeldLock {
  readonly name: string
  readonly token: number
  readonly since: Date
}

/** The part of this node in a singleton. */
export interface SingletonHandle {
  /** Ends the turn of this node, and resolves when another one may begin. */
  stop(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

/** A small value on which all nodes agree. */
export interface Register {
  readonly name: string
  /** The present value; undefined with version 0 before the first one. */
  get(): Promise<{ readonly version: number; readonly value: unknown }>
  /**
   * Sets the value if the register still has this version. `isSet` says whether; version and value are
   * those of the register then. With `undefined` the value is removed.
   *
   * @throws `NO_QUORUM` when nothing has changed; `QUORUM_UNKNOWN` when it may have: read it again;
   *   `MESSAGE_TOO_LARGE` above `layers.quorum.valueBytesMax`
   */
  compareAndSet(
    version: number,
    value: unknown,
  ): Promise<{ readonly isSet: boolean; readonly version: number; readonly value: unknown }>
}

/** Locks and the vote of a node. */
export interface QuorumSnapshot {
  readonly voters: readonly string[]
  /** The locks that this node has. */
  readonly held: readonly HeldLock[]
  /** Unfinished operations of this node. */
  readonly pending: number
  /** The vote of this node; null when it is no voter. */
  readonly vote: {
    /** False until the other voters have helped it, at the first start or after its disk was lost. */
    readonly isReady: boolean
    /** Whether its votes survive the process: with `dataDirectory`. */
    readonly isKept: boolean
    readonly registers: number
  } | null
}
