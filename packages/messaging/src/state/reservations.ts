import type { Clock } from '@nodosum/kernel'

/**
 * How long a reservation keeps a key from its new owner. The handler may never use the key, or be waiting
 * for a call to that owner, so this is shorter than the default timeouts.
 */
const graceMs = 3_000

interface Reservation {
  readonly handlers: Set<object>
  untilMs: number | null
}

/**
 * Keeps the keys of running message handlers on this node. A request whose key moves before `use` starts
 * again at the new owner, but a message must not run twice.
 */
export class Reservations {
  /** Bounded by the running handlers. */
  readonly #byKey = new Map<string, Reservation>()
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get size(): number {
    return this.#byKey.size
  }

  keys(): Iterable<string> {
    return this.#byKey.keys()
  }

  /** Reserves a key that this node holds. Returns the function that ends the reservation. */
  add(key: string, handler: object): () => void {
    const reservation = this.#byKey.get(key) ?? { handlers: new Set<object>(), untilMs: null }
    reservation.handlers.add(handler)
    reservation.untilMs = null
    this.#byKey.set(key, reservation)
    return () => {
      reservation.handlers.delete(handler)
      if (reservation.handlers.size === 0 && this.#byKey.get(key) === reservation)
        this.#byKey.delete(key)
    }
  }

  has(key: string, handler: object): boolean {
    return this.#byKey.get(key)?.handlers.has(handler) === true
  }

  /** Whether a peer that asks for the key has to wait. Its first request starts the grace period. */
  withholds(key: string): boolean {
    const reservation = this.#byKey.get(key)
    if (reservation === undefined) return false
    const nowMs = this.#clock.nowMs()
    reservation.untilMs ??= nowMs + graceMs
    if (nowMs < reservation.untilMs) return true
    this.#byKey.delete(key)
    return false
  }

  clear(): void {
    this.#byKey.clear()
  }
}
