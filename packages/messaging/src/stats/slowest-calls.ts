/** A slow request. */
export interface SlowCall {
  /** The contract method, or null for an untyped call. */
  readonly method: string | null
  /** The target of the last attempt, or null if there was none. */
  readonly to: string | null
  readonly tookMs: number
  readonly attempts: number
  /** The end time, on the scheduler's clock. */
  readonly endedMs: number
  /** The error code, or null if the request received a reply. */
  readonly error: string | null
}

const callsMax = 20
/** A method that is always slow would otherwise hide all others. */
const callsPerMethodMax = 3
const methodsMax = 256
const rememberedMs = 900_000

/** The slowest requests of the last 15 minutes. */
export class SlowestCalls {
  readonly #byMethod = new Map<string | null, SlowestOfMethod>()

  /** Whether a call is slow enough for the list. Call this cheap check before `note`. */
  takes(method: string | null, tookMs: number, endedMs: number): boolean {
    return this.#byMethod.get(method)?.takes(tookMs, endedMs) ?? this.#byMethod.size < methodsMax
  }

  note(call: SlowCall): void {
    this.#byMethod.getOrInsertComputed(call.method, () => new SlowestOfMethod()).note(call)
  }

  snapshot(nowMs: number): readonly SlowCall[] {
    const all = [...this.#byMethod].flatMap(([method, slowest]) => {
      const calls = slowest.snapshot(nowMs)
      if (calls.length === 0) this.#byMethod.delete(method)
      return calls
    })
    return all.sort((a, b) => b.tookMs - a.tookMs).slice(0, callsMax)
  }
}

class SlowestOfMethod {
  /** The duration that a call must exceed to enter the list. Valid until the oldest entry expires. */
  #floorMs = 0
  #floorEndsMs = Number.POSITIVE_INFINITY
  /** Ordered slowest first. */
  #calls: SlowCall[] = []

  takes(tookMs: number, endedMs: number): boolean {
    return tookMs > this.#floorMs || endedMs >= this.#floorEndsMs
  }

  note(call: SlowCall): void {
    this.#calls = [...this.#recent(call.endedMs), call]
      .sort((a, b) => b.tookMs - a.tookMs)
      .slice(0, callsPerMethodMax)
    this.#setFloor()
  }

  snapshot(nowMs: number): readonly SlowCall[] {
    this.#calls = this.#recent(nowMs)
    this.#setFloor()
    return this.#calls
  }

  #recent(nowMs: number): SlowCall[] {
    return this.#calls.filter(({ endedMs }) => nowMs - endedMs < rememberedMs)
  }

  #setFloor(): void {
    const isFull = this.#calls.length === callsPerMethodMax
    this.#floorMs = isFull ? (this.#calls.at(-1)?.tookMs ?? 0) : 0
    const firstMs = Math.min(...this.#calls.map(({ endedMs }) => endedMs))
    this.#floorEndsMs = isFull ? firstMs + rememberedMs : Number.POSITIVE_INFINITY
  }
}
