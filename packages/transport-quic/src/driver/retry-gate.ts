import type { HostPort } from '@nodosum/transport'
import type { Engine, RetryTokens } from '../ports.ts'
import type { InitialFields } from '../wire/long-header.ts'
import { connectionIdBytes } from '../wire/long-header.ts'

/** The decision on a dialer's Initial packet. */
export type RetryDecision =
  | { readonly kind: 'retry'; readonly packet: Uint8Array }
  /** The token validates the dialer's address; `commit` consumes the token. */
  | { readonly kind: 'admit'; readonly originalId: Uint8Array; readonly commit: () => void }
  | { readonly kind: 'drop' }

/**
 * Stateless address validation: admits only dialers that return the token sent to their address. Each token
 * opens one connection.
 *
 * Sealed handshakes get a Retry only in a burst, which may be the backlog of a pause: only a dialer that is
 * still waiting answers it, so the others cost no handshake. A reusable token could be replayed until it
 * expires.
 */
export class RetryGate {
  readonly #tokens: RetryTokens
  readonly #randomBytes: (length: number) => Uint8Array
  /** A used token is remembered for this long, so that it cannot be reused before it expires. */
  readonly #lifetimeMs: number
  /** Retry ids that opened a connection in the current and the previous period. */
  #used = new Set<string>()
  #usedBefore = new Set<string>()
  #period = 0

  constructor(
    tokens: RetryTokens,
    randomBytes: (length: number) => Uint8Array,
    lifetimeMs: number,
  ) {
    this.#lifetimeMs = lifetimeMs
    this.#tokens = tokens
    this.#randomBytes = randomBytes
  }

  validate(engine: Engine, packet: InitialFields, from: HostPort, nowMs: number): RetryDecision {
    const { destinationId, sourceId, token } = packet
    if (token.length === 0) {
      const retryId = this.#randomBytes(connectionIdBytes)
      const fresh = this.#tokens.issue({ from, retryId, originalId: destinationId }, nowMs)
      const fields = { sourceId, destinationId, retryId, token: fresh }
      return { kind: 'retry', packet: engine.retry(fields) }
    }
    const originalId = this.#tokens.check(token, { from, retryId: destinationId }, nowMs)
    const use = Buffer.from(destinationId).toString('latin1')
    if (originalId === undefined || this.#wasUsed(use, nowMs)) return { kind: 'drop' }
    return { kind: 'admit', originalId, commit: () => void this.#used.add(use) }
  }

  #wasUsed(use: string, nowMs: number): boolean {
    const period = Math.floor(nowMs / this.#lifetimeMs)
    if (period !== this.#period) {
      this.#usedBefore = period === this.#period + 1 ? this.#used : new Set()
      this.#used = new Set()
      this.#period = period
    }
    return this.#used.has(use) || this.#usedBefore.has(use)
  }
}
