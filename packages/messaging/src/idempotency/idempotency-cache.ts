import type { CallResult, KeyRoute, Payload } from '../wire/key-messages.ts'

/** Estimated memory used by one cache entry, excluding the cached reply. */
const keyBytes = 600

/** The cached state of the first call with a key. */
export interface CacheEntry {
  /** A hash of the method and payload, used to detect key reuse. */
  readonly fingerprint: string
  /** Null if the key stays on this node. */
  readonly route: KeyRoute | null
  /** Resolves with the call's result, or with null if a duplicate should run the handler again. */
  readonly outcome: Promise<CallResult | null>
  /** Set once the call has finished. */
  readonly result?: CallResult | undefined
}

export interface FinishedEntry extends CacheEntry {
  readonly result: CallResult
  readonly bytes: number
  readonly finishedMs: number
  /** The boot id of the last process that has got a copy. */
  copiedTo: string | null
}

/** Running and recently finished calls, by idempotency key. */
export class IdempotencyCache {
  readonly #running = new Map<string, CacheEntry>()
  /** In the order in which they were added. */
  readonly #finished = new Map<string, FinishedEntry>()
  #replyBytes = 0

  get size(): number {
    return this.#running.size + this.#finished.size
  }

  get bytes(): number {
    return this.size * keyBytes + this.#replyBytes
  }

  /** Ignores a call that finished at or before `untilMs`. */
  get(key: string, untilMs: number): CacheEntry | undefined {
    const finished = this.#finished.get(key)
    return finished !== undefined && finished.finishedMs > untilMs
      ? finished
      : this.#running.get(key)
  }

  running(): Iterable<CacheEntry> {
    return this.#running.values()
  }

  finished(): Iterable<[string, FinishedEntry]> {
    return this.#finished
  }

  began(key: string, call: CacheEntry): void {
    this.#running.set(key, call)
  }

  /** @param result null to drop the entry */
  ended(key: string, result: CallResult | null, nowMs: number): FinishedEntry | null {
    const call = this.#running.get(key)
    this.#running.delete(key)
    return call === undefined || result === null ? null : this.add(key, call, result, nowMs)
  }

  add(key: string, call: CacheEntry, result: CallResult, finishedMs: number): FinishedEntry {
    const entry = { ...call, result, bytes: bytesOf(result), finishedMs, copiedTo: null }
    this.#delete(key)
    this.#finished.set(key, entry)
    this.#replyBytes += entry.bytes
    return entry
  }

  /** Evicts the calls that finished at or before `untilMs`. */
  evict(untilMs: number): void {
    for (const [key, { finishedMs }] of this.#finished) {
      if (finishedMs > untilMs) return
      this.#delete(key)
    }
  }

  /**
   * Evicts the calls that were added first. It frees a little more, because finding the first is slow in a map with many deletions.
   *
   * @returns how many of them had finished after `untilMs`
   */
  trim(bytesMax: number, untilMs: number): number {
    if (this.bytes <= bytesMax) return 0
    let unexpired = 0
    for (const [key, { finishedMs }] of this.#finished) {
      if (this.bytes <= 0.99 * bytesMax || this.#finished.size === 1) break
      if (finishedMs > untilMs) unexpired += 1
      this.#delete(key)
    }
    return unexpired
  }

  #delete(key: string): void {
    this.#replyBytes -= this.#finished.get(key)?.bytes ?? 0
    this.#finished.delete(key)
  }
}

/** Returns the cache key, scoped by application. Ids contain no spaces, so it is unambiguous. */
export function idOf({ application, key }: { application: string; key: string }): string {
  return `${application} ${key}`
}

/** Copies encoded bytes, so that the cache does not retain the larger buffer that they are part of. */
export function compactResult(result: CallResult): CallResult {
  return 'failure' in result
    ? { ...result, failure: { ...result.failure, data: compact(result.failure.data) } }
    : { ...result, reply: compact(result.reply) }
}

function compact(payload: Payload): Payload {
  return payload && { bytes: new Uint8Array(payload.bytes), cbor: payload.cbor }
}

function bytesOf(result: CallResult): number {
  if ('reply' in result) return result.reply?.bytes.length ?? 2 * (result.jobResult?.length ?? 0)
  const { message, data } = result.failure
  return 2 * message.length + (data?.bytes.length ?? 0)
}
