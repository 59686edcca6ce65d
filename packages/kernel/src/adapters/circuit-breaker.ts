import { EventEmitter } from 'node:events'
import Opossum from 'opossum'
import type { Clock } from '../core/clock.ts'

type Action = () => Promise<unknown>

/**
 * A circuit breaker built on opossum. It times its pause with an injected clock and sets no timer. Run calls
 * through {@link fire}. If a promise per call costs too much, count failures yourself instead, and call
 * {@link open} and {@link close}.
 *
 * opossum's reset timer is disabled, because it cannot be simulated, and has no jitter to keep many nodes from
 * dialing a returning peer at once.
 */
export class CircuitBreaker {
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #isIgnored: (error: unknown) => boolean
  /** Created by the first `fire` or `open`, so a breaker that never trips stays small. */
  #circuit: Opossum<[Action]> | null = null
  /** Replaces the interval timer that rotates the statistics of `#circuit`. */
  #rotation: EventEmitter | null = null
  #retryAtMs = 0

  /** @param isIgnored selects the errors that `fire` does not count as failures */
  constructor(clock: Pick<Clock, 'nowMs'>, isIgnored: (error: unknown) => boolean = () => false) {
    this.#clock = clock
    this.#isIgnored = isIgnored
  }

  get isClosed(): boolean {
    return this.#circuit === null || this.#circuit.closed
  }

  /** `half-open` as soon as the pause has elapsed. */
  get state(): 'closed' | 'open' | 'half-open' {
    if (this.isClosed) return 'closed'
    return this.retryInMs > 0 ? 'open' : 'half-open'
  }

  /** Milliseconds left of the pause; 0 unless the breaker is open. */
  get retryInMs(): number {
    if (this.#circuit?.opened !== true) return 0
    return Math.max(0, Math.ceil(this.#retryAtMs - this.#clock.nowMs()))
  }

  /** Opens the breaker for `pauseMs`. */
  open(pauseMs: number): void {
    this.#circuit ??= this.#createCircuit(false)
    this.#circuit.open()
    this.#retryAtMs = this.#clock.nowMs() + pauseMs
  }

  close(): void {
    this.#circuit?.close()
  }

  /** Allows one trial call if the breaker is open and its pause has elapsed. Returns whether it did. */
  tryHalfOpen(): boolean {
    if (this.#circuit?.opened !== true || this.retryInMs > 0) return false
    this.#circuit = this.#createCircuit(true)
    return true
  }

  /**
   * Runs `action`. Any failure opens the breaker, and a successful trial call closes it. After a pause,
   * call {@link tryHalfOpen} first.
   *
   * @param onFailure returns the length of the pause in milliseconds
   * @throws the error of `action`, or opossum's `EOPENBREAKER` while the breaker is open
   */
  async fire<T>(action: () => Promise<T>, onFailure: (error: unknown) => number): Promise<T> {
    this.#circuit ??= this.#createCircuit(false)
    const { halfOpen } = this.#circuit
    try {
      return (await this.#circuit.fire(action)) as T
    } catch (error) {
      if (!this.#isIgnored(error)) this.#retryAtMs = this.#clock.nowMs() + onFailure(error)
      // opossum counts an ignored error as a success and has closed the circuit.
      else if (halfOpen) this.#circuit = this.#createCircuit(true)
      throw error
    } finally {
      // Rotate the statistics window, or opossum would keep a latency sample for every call.
      this.#rotation?.emit('rotate')
    }
  }

  /** opossum has no method that half-opens a circuit, but it can construct one in that state. */
  #createCircuit(halfOpen: boolean): Opossum<[Action]> {
    this.#rotation = new EventEmitter()
    const options = {
      name: 'nodosum',
      timeout: false as const,
      errorThresholdPercentage: 0,
      errorFilter: this.#isIgnored,
      rollingCountBuckets: 1,
      rollingPercentilesEnabled: false,
      enableSnapshots: false,
      rotateBucketController: this.#rotation,
      state: { closed: !halfOpen, halfOpen },
    }
    const circuit = new Opossum<[Action]>((action) => action(), options as Opossum.Options)
    // opossum's own listener would start a reset timer on the system clock.
    return circuit.removeAllListeners('open')
  }
}
