import { type Node, NodosumError, type Schema } from 'nodosum'
import { keyedState, type LocalState } from 'nodosum/state'

import {
  applyCommand,
  type Command,
  type Count,
  clock,
  countOf,
  expiryOf,
  isReset,
  type OwnedCounter,
  operations,
  readClock,
  type Scope,
  unknownScope,
} from './counter.ts'
import { RecentMap } from './recent-map.ts'
import { throttledWarning } from './warning.ts'
import { parseCounter, prefixLength, prefixOf, type Result } from './wire.ts'

/** One for all limiters, because every application takes space in gossip. */
export const applicationId = 'rate-limits'
/** A node that takes longer to hear of a reset is declared failed, and drops all its last counts when it returns. */
export const noticeTimeoutMs = 60_000
const scopesMax = 100_000
const recentResets = 10_000
/** Ids only have to differ between successive counters of one key. */
const idMax = 2 ** 24

/** The counters that this node owns. */
export class CounterTable {
  readonly #state: LocalState<OwnedCounter>
  readonly #onReset: (key: string, caller: string) => void
  readonly #scopes = new Map<string, Scope>()
  /** Until when a key or prefix is not restored, because a caller may not have heard of its reset yet. */
  readonly #resets = new RecentMap<number>(recentResets)
  readonly #warn = throttledWarning()
  #lastId: number
  #evicted = 0
  /** Only a new or received counter can evict another. */
  #hasGrown = false

  /** @param onReset called when the counts that other callers have seen of a key no longer hold */
  constructor(
    node: Node,
    entriesMax: number | undefined,
    onReset: (key: string, caller: string) => void,
  ) {
    this.#onReset = onReset
    // A random start would make simulated runs differ.
    this.#lastId = Buffer.from(prefixOf(node.id, node.bootId), 'base64url').readUInt32BE()
    const handover: Schema<unknown, OwnedCounter> = {
      '~standard': {
        version: 1,
        vendor: 'nodosum',
        validate: (sent) => {
          const value = parseCounter(sent)
          if (value === null) return { issues: [{ message: 'malformed rate-limit counter' }] }
          this.#hasGrown = true
          value.scope = this.#scopeOf(value.scope.prefix)
          return { value }
        },
      },
    }
    this.#state = node.state(
      applicationId,
      keyedState({
        load: (key) => this.#create(key),
        handover,
        // The callback never throws, so a counter need not pay for a copy (benchmark `nodosum-rate-limit`).
        onThrow: 'reload',
        onlyCallersOwn: true,
        entriesMax,
        // The clocks round separately, and a counter must not vanish in its last millisecond.
        expiresAt: (counter) => expiryOf(counter) - readClock() + Date.now() + 1,
      }),
    )
  }

  get entriesMax(): number {
    return this.#state.stats().entriesMax
  }

  owner(key: string): string | null {
    return this.#state.owner(key)
  }

  /** Returns a promise only if the command has to wait for its key (benchmark `nodosum-rate-limit`). */
  apply(command: Command, caller: string): Count | Promise<Result> {
    const key = command[0]
    let count: Count | undefined
    const used = this.#state.use(key, (entry) => {
      const nowMs = readClock()
      if (entry.value.scope.prefix === '') entry.value.scope = this.#scopeOf(key)
      if (isReset(entry.value)) entry.value = this.#create(key)
      count = this.#update(entry.value, command, caller, nowMs)
      if (expiryOf(entry.value) <= nowMs) entry.delete()
    })
    return (
      count ??
      used.then(
        () => count as Count,
        (error: Error) => error.message,
      )
    )
  }

  /** Marks the scope instead of visiting its counters, which also covers those on their way to this node. */
  beginReset(prefix: string): void {
    const scope = this.#scopeOf(prefix)
    if (scope === unknownScope) {
      throw new NodosumError(
        'ERR_NODOSUM_OVERLOAD',
        `cannot reset a rate limit: the cluster has over ${scopesMax} limiters`,
      )
    }
    scope.resetMs = timeIn(scope)
    this.#resets.set(prefix, readClock() + noticeTimeoutMs)
    if (this.#scopes.size === 1) this.#state.clear()
  }

  endReset(prefix: string): void {
    this.#resets.set(prefix, 0)
  }

  reportEvictions(): void {
    if (!this.#hasGrown) return
    this.#hasGrown = false
    const { evicted, entriesMax } = this.#state.stats()
    if (evicted === this.#evicted) return
    this.#evicted = evicted
    this.#warn(
      `the rate-limit table is full of ${entriesMax} live counters and has evicted ${evicted}, so clients may exceed their limits; raise entriesMax`,
    )
  }

  #update(counter: OwnedCounter, command: Command, caller: string, nowMs: number): Count {
    const { 0: key, 1: operation } = command
    if (operation === operations.restore || operation === operations.restoreSliding) {
      const isRefused = [key, counter.scope.prefix].some(
        (one) => (this.#resets.get(one) ?? 0) > nowMs,
      )
      return isRefused ? countOf(counter, nowMs) : applyCommand(counter, command, nowMs)
    }
    const { endMs, blockEndMs } = counter
    const count = applyCommand(counter, command, nowMs)
    const overwrites =
      operation === operations.reset ||
      operation === operations.remove ||
      operation === operations.set
    // To other callers, a window that ends early would also look like a lost counter.
    const isBlockShorter = counter.blockEndMs !== 0 && counter.blockEndMs < blockEndMs
    if (overwrites || counter.endMs < endMs || isBlockShorter) {
      this.#resets.set(key, nowMs + noticeTimeoutMs)
      this.#onReset(key, caller)
    }
    return count
  }

  #create(key: string): OwnedCounter {
    const scope = this.#scopeOf(key)
    this.#hasGrown = true
    return {
      id: this.#nextId(),
      hits: 0,
      endMs: 0,
      blockEndMs: 0,
      buckets: null,
      isRegular: false,
      createdMs: timeIn(scope),
      scope,
      clock,
    }
  }

  #nextId(): number {
    this.#lastId = (this.#lastId % idMax) + 1
    return this.#lastId
  }

  #scopeOf(key: string): Scope {
    const prefix = key.slice(0, prefixLength)
    if (!this.#scopes.has(prefix) && this.#scopes.size < scopesMax)
      this.#scopes.set(prefix, { prefix, resetMs: null })
    return this.#scopes.get(prefix) ?? unknownScope
  }
}

/** Returns the current time, but always one after the scope's last reset, to order the events of a millisecond. */
function timeIn({ resetMs }: Scope): number {
  return Math.max(readClock(), (resetMs ?? 0) + 1)
}
