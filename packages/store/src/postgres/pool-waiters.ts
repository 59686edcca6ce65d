/** Counts whose calls are waiting for a `pg.Pool`, which the pool's own figures do not tell. */
import type { Pool, PoolClient } from './pg-pool.ts'

type Callback = (...outcome: unknown[]) => void

/** The number of unanswered calls of `connect`, by owner. An owner without any has no entry. */
type Waiters = Map<string, number>

const waitersByPool = new WeakMap<Pool, Waiters>()
let isStoreCalling = false

/**
 * Returns how many of an owner's calls are waiting for a connection. Counting starts with the first question.
 *
 * @param ownerOfCaller names the owner of the running async context; null for calls that need no counting
 */
export function waitersOf(pool: Pool, owner: string, ownerOfCaller: () => string | null): number {
  let waiters = waitersByPool.get(pool)
  if (waiters === undefined) {
    waiters = new Map()
    waitersByPool.set(pool, waiters)
    countCalls(pool, waiters, ownerOfCaller)
  }
  return waiters.get(owner) ?? 0
}

/** Connects for the store, whose statements belong to no owner: they take a spare connection instead of waiting. */
export function connectUncounted(pool: Pool): Promise<PoolClient> {
  isStoreCalling = true
  try {
    return pool.connect()
  } finally {
    isStoreCalling = false
  }
}

/** The pool emits no event when a call has to wait, so this wraps `connect` as tracing agents do. `query` calls it too. */
function countCalls(pool: Pool, waiters: Waiters, ownerOfCaller: () => string | null): void {
  const original = pool.connect as (this: Pool, callback?: Callback) => Promise<unknown> | undefined
  const add = (owner: string, change: number): void => {
    const count = (waiters.get(owner) ?? 0) + change
    if (count === 0) waiters.delete(owner)
    else waiters.set(owner, count)
  }
  function connect(this: Pool, ...given: [callback?: Callback]): unknown {
    const owner = isStoreCalling || pool.idleCount > pool.waitingCount ? null : ownerOfCaller()
    if (owner === null) return original.apply(this, given)
    const [callback] = given
    const answered = (): void => add(owner, -1)
    const result =
      typeof callback === 'function'
        ? original.call(this, (...outcome) => {
            answered()
            callback(...outcome)
          })
        : Promise.resolve(original.apply(this, given)).finally(answered)
    add(owner, 1)
    return result
  }
  Reflect.defineProperty(pool, 'connect', { value: connect, writable: true, configurable: true })
}
