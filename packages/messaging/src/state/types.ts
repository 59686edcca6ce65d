import type { ApplicationId, ControlChannel, HealthProblem, NodeId } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { Schema } from '../base/standard-schema.ts'
import type { MessageContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { KeyGate } from '../routing/state-port.ts'

/**
 * What an error from a callback does to its entry.
 *
 * - `undo`: the value is restored from a copy. A change that the `handover` schema rejects is undone too.
 * - `keep`: the value stays as the callback has left it. Nothing is copied or checked.
 * - `reload`: the entry is discarded, and its next use calls `load`.
 */
export type OnThrow = 'undo' | 'keep' | 'reload'

/**
 * The options of `keyedState`. A synchronous `load` needs `handover` or `unload`. `onThrow` is required with
 * an asynchronous `load` and a schema. With `unload`, it must be `undo` or `keep`.
 */
export type KeyedStateOptions<T> = {
  /** Returns the value of a key that is not in memory. If it throws, so does `use`, and nothing is stored. */
  readonly load: (key: string) => T | Promise<T>
  /**
   * Moves values of up to 64 MiB to their new owner when a node joins, drains or closes. The new owner parses each
   * value with this schema, and calls `load` if it does not fit. With `false` or without it, it always calls `load`.
   */
  readonly handover?: Schema<unknown, T> | false | undefined
  /** A method's own declared error keeps the changes, as a return does. Default: `undo` with a schema, and otherwise `reload`. */
  readonly onThrow?: OnThrow | undefined
  /**
   * Saves a value before it leaves memory without a handover: at an eviction, an expiry, a move or a shutdown. The
   * key's next `load`, on any node, waits for it. If it throws, it is called again, except after a `PermanentError`.
   */
  unload?(key: string, value: T): unknown
  /** Maximum entries per node, from 1 to 10,000,000. The least recently used is evicted. Default: 100,000. */
  readonly entriesMax?: number | undefined
  /**
   * Returns when a value expires, in milliseconds since 1970, or `Infinity`. It is called after each use and
   * for each value that is handed over. An expired entry counts as absent. If it throws, the callback
   * counts as having thrown. Default: entries do not expire.
   */
  expiresAt?(value: T): number
  /** Expires an entry this long after its last use, or at `expiresAt` if that is earlier. Default: never. */
  readonly ttlMs?: number | undefined
  /**
   * Lets a node own keys only if the access rules allow its requests without a method. Set it if nodes use their
   * own keys directly through `node.state`, where no rule is checked. Default: false.
   */
  readonly onlyCallersOwn?: boolean | undefined
} & (
  | {
      readonly load: (key: string) => Promise<T>
      readonly handover?: false | undefined
      readonly unload?: undefined
    }
  | { readonly handover: false; readonly unload?: undefined }
  | {
      readonly load: (key: string) => NoInfer<T>
      readonly handover: Schema<unknown, T> | false
      readonly unload?: undefined
    }
  | ({ readonly onThrow: OnThrow; readonly unload?: undefined } & (
      | { readonly load: (key: string) => Promise<T> }
      | { readonly handover: Schema<unknown, T> | false }
    ))
  | { readonly onThrow: 'undo' | 'keep'; unload(key: string, value: T): unknown }
)

/** The state of one key. Valid only until the callback of `use` ends. */
export interface StateEntry<T> {
  /** Change it in place, or assign a new value. */
  value: T
  /** Discards the entry when the callback ends, without `unload`, so that the next use calls `load`. */
  delete(): void
}

/** The definition of an application's state per key. It holds no entries, so nodes can share it. */
export interface KeyedState<T> {
  /**
   * Runs the callback with exclusive access to a key's entry, in the handler of a call to `ownerOf(key)`.
   * `onThrow` decides what becomes of the entry if the callback throws.
   *
   * @throws `CONFIG_INVALID` if the call had another target; a `PermanentError` if `undo` has refused the change;
   * and the errors of `LocalState.use`. After `NOT_OWNER`, the caller of a request retries at the new owner,
   * where the handler starts again.
   */
  use<R>(
    context: MessageContext,
    key: string,
    run: (entry: StateEntry<T>) => R | Promise<R>,
  ): Promise<R>
}

/** The entries of one node, for code that does its own routing. */
export interface LocalState<T> {
  /** Returns the node that `ownerOf(key)` selects now, or null if no member runs the application. */
  owner(key: string): string | null
  /**
   * Runs the callback with exclusive access to the entry of a key that this node owns.
   *
   * @throws `NOT_OWNER`, `STATE_UNAVAILABLE`, `OVERLOAD` or `SHUT_DOWN`, without running the callback
   */
  use<R>(key: string, run: (entry: StateEntry<T>) => R | Promise<R>): Promise<R>
  /** Returns the size and the counters of this node's part of the state. */
  stats(): StateStats
  /** Discards the entries on this node, without `unload`. One that is in use is discarded when its callback ends. */
  clear(): void
}

/** The size of an application's state on this node, and its counters since start. */
export interface StateStats {
  readonly entries: number
  readonly entriesMax: number
  /** Calls that are waiting for a key. */
  readonly waiting: number
  readonly uses: number
  readonly loads: number
  /** Entries discarded at `entriesMax`. */
  readonly evicted: number
  /** Entries removed by `expiresAt` or `ttlMs`. */
  readonly expired: number
  /** Entries discarded because they might be stale. */
  readonly invalidated: number
  /** Entries handed over to other nodes. */
  readonly sent: number
  readonly received: number
  /** Entries whose handover failed on a limit, the schema, an access rule or `entriesMax`, or that `unload` has not saved. */
  readonly lost: number
  /** Uses that were rejected before their callback ran. */
  readonly rejected: number
}

export type StateCounters = Record<
  Exclude<keyof StateStats, 'entries' | 'entriesMax' | 'waiting'>,
  number
>

export interface StateMember {
  readonly nodeId: NodeId
  readonly bootId: string
  readonly state: string
  readonly applications: readonly string[]
}

/** The services that a node provides to the state of one application. */
export interface StateHost {
  readonly application: ApplicationId
  readonly environment: Environment
  readonly membership: {
    members(): readonly StateMember[]
    readonly counters: { readonly refutations: number }
    onAway(listener: (durationMs: number) => void): unknown
  }
  /** The shortest pause after which other members may have declared this node failed. */
  readonly pauseMs: number
  channel(id: string): ControlChannel
  methods(): ReadonlyMap<string, { readonly kind: string }>
  /** Returns the URI in a connected peer's certificate. */
  identityOf(peer: NodeId): string | null
}

/** The entries that a drain has neither moved nor saved, among those of states with `handover` or `unload`. */
export interface HandoverResult {
  /** Discarded here, rejected by the new owner, or sent without confirmation. */
  readonly lost: number
  /** Still on this node. */
  readonly remaining: number
}

/** A node's view of the state of one application. */
export interface OpenState extends KeyGate {
  readonly definition: object
  readonly local: LocalState<unknown>
  /** Whether leaving now would abandon a running callback, or entries that a peer can take. */
  readonly isBusy: boolean
  /** Whether it has entries, and the peers have yet to confirm them after a pause. */
  awaitsConfirmation(): boolean
  memberChanged(member: StateMember): void
  /** Call when the owners may have changed in another way. */
  review(): void
  stats(): StateStats
  problems(): HealthProblem[]
  countTables(tables: TableSizes): void
  /** Returns a function that reports on the handover since this call. */
  watchHandover(): () => HandoverResult
  /** Whether it has entries that `unload` must save before the node closes. */
  readonly hasUnsaved: boolean
  /** From now on, unloads every entry instead of waiting for a peer to take it; with false, no longer. */
  setEmptying(isEmptying: boolean): void
  /** Resolves when every entry has been handed over or unloaded, or after a timeout. */
  handOver(): Promise<void>
  close(): void
}
