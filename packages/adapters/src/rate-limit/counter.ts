/** The counting rules. Commands and counts hold only durations, so the clocks of nodes need not agree. */

/** The values are part of the wire format. */
export const operations = {
  read: 0,
  reset: 1,
  decrement: 2,
  /** Increments in a window that starts with the first hit. */
  fixed: 3,
  /** Like `fixed`, but each hit over the limit restarts the window. */
  restarting: 4,
  /** Like `restarting`, but each further hit also doubles the window. */
  doubling: 5,
  /** Each hit expires on its own, and exceeding the limit blocks the key for `blockMs`. */
  sliding: 6,
} as const

export type Operation = (typeof operations)[keyof typeof operations]

export type Command = readonly [
  key: string,
  operation: Operation,
  windowMs: number,
  limit: number,
  blockMs: number,
]

/** `blockedMs` is 0 unless a sliding window rejects the hit. */
export type Count = readonly [hits: number, resetMs: number, blockedMs: number]

export interface Bucket {
  hits: number
  endMs: number
}

export interface Counter {
  hits: number
  endMs: number
  blockEndMs: number
  /** The unexpired hits of a sliding window. */
  buckets: Bucket[] | null
  /** The clock of the times above. A handover encodes its reading, by which the new owner converts them. */
  readonly clock: { readonly nowMs: number }
}

/** Above this limit, a sliding window groups its hits into as many slots, to bound the memory per key. */
const slots = 16
export const bucketsMax: number = slots + 2

/** Monotonic, so that setting the system time neither ends nor extends a window. */
export const clock: Counter['clock'] = {
  get nowMs(): number {
    return Math.floor(performance.now())
  },
}

export function createCounter(): Counter {
  return { hits: 0, endMs: 0, blockEndMs: 0, buckets: null, clock }
}

export function isUnused(counter: Counter): boolean {
  return counter.endMs === 0 && counter.buckets === null
}

export function applyCommand(counter: Counter, command: Command, nowMs: number): Count {
  const [, operation, windowMs, limit] = command
  if (operation === operations.sliding) return slide(counter, command, nowMs)
  if (counter.endMs <= nowMs || operation === operations.reset) {
    counter.hits = 0
    counter.endMs = 0
  }
  if (operation === operations.decrement) counter.hits = Math.max(0, counter.hits - 1)
  else if (operation !== operations.read && operation !== operations.reset) {
    counter.hits += 1
    const excess = counter.hits - limit
    if (counter.endMs === 0 || (excess > 0 && operation === operations.restarting)) {
      counter.endMs = nowMs + windowMs
    } else if (excess > 0 && operation === operations.doubling) {
      const factor = 2 ** Math.min(excess - 1, 53)
      counter.endMs = Math.min(nowMs + windowMs * factor, Number.MAX_SAFE_INTEGER)
    }
  }
  return [counter.hits, Math.max(0, counter.endMs - nowMs), 0]
}

/** Follows the in-memory storage of `@nestjs/throttler`. */
function slide(counter: Counter, command: Command, nowMs: number): Count {
  const [, , windowMs, limit, blockMs] = command
  if (counter.blockEndMs !== 0 && counter.blockEndMs <= nowMs) {
    counter.blockEndMs = 0
    counter.buckets = null
  }
  const buckets = counter.buckets?.filter(({ endMs }) => endMs > nowMs) ?? []
  const hits = buckets.reduce((sum, bucket) => sum + bucket.hits, 0)
  counter.buckets = buckets
  if (counter.endMs <= nowMs) counter.endMs = nowMs + windowMs
  const resetMs = counter.endMs - nowMs
  if (counter.blockEndMs !== 0) return [hits, resetMs, counter.blockEndMs - nowMs]
  const isOver = hits + 1 > limit
  if (isOver && blockMs === 0) {
    return [hits + 1, resetMs, Math.max(1, (buckets[0] ?? counter).endMs - nowMs)]
  }
  counter.buckets = addHit(buckets, command, nowMs)
  if (isOver) counter.blockEndMs = nowMs + blockMs
  return [hits + 1, resetMs, isOver ? blockMs : 0]
}

/** Grouped hits expire with the last of them, so grouping never admits more than the limit. */
function addHit(buckets: Bucket[], [, , windowMs, limit]: Command, nowMs: number): Bucket[] {
  const endMs = nowMs + windowMs
  const last = buckets.at(-1)
  const slotOf = (ms: number): number => Math.floor((ms * slots) / windowMs)
  const isGrouped =
    last !== undefined &&
    (buckets.length >= bucketsMax || (limit > slots && slotOf(last.endMs) === slotOf(endMs)))
  // Unlike `push`, `concat` allocates no spare capacity for each of many keys.
  if (!isGrouped) return buckets.concat({ hits: 1, endMs })
  last.hits += 1
  last.endMs = Math.max(last.endMs, endMs)
  return buckets
}
