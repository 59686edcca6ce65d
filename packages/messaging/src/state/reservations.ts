import type { Clock } from '@nodosum/kernel'

/**
 * How long a reservation keeps a key from its new owner. The handler may never use the key, or be waiting
 * for a call to that owner, so this is shorter than the default timeouts.
 */
const graceMs = 3_000

/** The same for a handler that is expected to use the key, and would be lost. Calls wait 10 s for their key. */
const expectedGraceMs = 9_000

type Handler = object & { readonly method?: string | null }

interface Reservation {
  readonly handlers: Set<Handler>
  askedMs: number | null
}

/**
 * Keeps the keys of running message handlers on this node. A request whose key moves before `use` starts
 * again at the new owner, but a message must not run twice.
 */
export class Reservations {
  /** Bounded by the running handlers. */
  readonly #byKey = new Map<string, Reservation>()
  /** The methods whose handlers have used the state. The contract bounds it. */
  readonly #methods = new Set<Handler['method']>()
  readonly #users = new WeakSet<Handler>()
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
  add(key: string, handler: Handler): () => void {
    const reservation = this.#byKey.get(key) ?? { handlers: new Set<Handler>(), askedMs: null }
    reservation.handlers.add(handler)
    reservation.askedMs = null
    this.#byKey.set(key, reservation)
    return () => {
      reservation.handlers.delete(handler)
      if (reservation.handlers.size === 0 && this.#byKey.get(key) === reservation)
        this.#byKey.delete(key)
    }
  }

  /** Call this when a handler uses its key. */
  used(key: string, handler: Handler): void {
    if (!this.has(key, handler)) return
    this.#methods.add(handler.method)
    this.#users.add(handler)
  }

  has(key: string, handler: Handler): boolean {
    return this.#byKey.get(key)?.handlers.has(handler) === true
  }

  /** Whether a peer that asks for the key has to wait. Its first request starts the grace period. */
  withholds(key: string): boolean {
    const reservation = this.#byKey.get(key)
    if (reservation === undefined) return false
    const nowMs = this.#clock.nowMs()
    reservation.askedMs ??= nowMs
    const isExpected = [...reservation.handlers].some(
      (one) => this.#methods.has(one.method) && !this.#users.has(one),
    )
    if (nowMs - reservation.askedMs < (isExpected ? expectedGraceMs : graceMs)) return true
    this.#byKey.delete(key)
    return false
  }

  clear(): void {
    this.#byKey.clear()
  }
}
