/** Counts whose calls are waiting for a `pg.Pool`, which the pool's own figures do not tell. */
import type { Pool, PoolClient } from './pg-pool.ts'

type Callback = (...outcome: unknown[]) => void
type Connect = (this: Pool, callback?: Callback) => Promise<unknown> | undefined

/** The number of unanswered calls of `connect`, by owner. An owner without any has no entry. */
type Waiters = Map<string, number>

/** An owner with so few waiters is no cause of the others' wait. A queue that is held back may have as many. */
const fewWaiters = 8

const waitersByPool = new WeakMap<Pool, Waiters>()
let isStoreCalling = false

/**
 * Starts to count a pool's waiters, unless that has begun.
 *
 * @param ownerOfCaller names the owner of the running async context; null for calls that need no counting
 */
export function countWaiters(pool: Pool, ownerOfCaller: () => string | null): void {
  if (waitersByPool.has(pool)) return
  const waiters: Waiters = new Map()
  waitersByPool.set(pool, waiters)
  countCalls(pool, waiters, ownerOfCaller)
}

/**
 * Returns how many waiting calls are charged to an owner, or null if they are not being counted. Owners share one
 * allowance, so each is charged as if all had as many waiters as it has, up to their real total.
 */
export function waitersChargedTo(pool: Pool, owner: string): number | null {
  const waiters = waitersByPool.get(pool)
  if (waiters === undefined) return null
  const own = waiters.get(owner) ?? 0
  if (own <= fewWaiters) return own
  let total = 0
  for (const count of waiters.values()) total += count
  return Math.min(own * waiters.size, total)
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
  // A Proxy may answer `pool.connect` with a function that calls this wrapper again.
  const holder = Reflect.getOwnPropertyDescriptor(pool, 'connect')
  const method: unknown = holder ? holder.value : Object.getPrototypeOf(pool)?.connect
  if (typeof method !== 'function') return
  const original = method as Connect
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
