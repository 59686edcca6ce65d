import { NodosumError } from '@nodosum/kernel'
import { outstandingPingsMax } from '@nodosum/kernel/internal'
import type { EngineSession } from '../ports.ts'

/** Weight of a new RTT sample (RFC 6298, section 2). */
const smoothing = 1 / 8

/** Sends the pings of one connection and tracks its round-trip time. */
export class Pinger {
  /** Smoothed round-trip time; 0 before the first sample. */
  rttMs = 0
  readonly #peer: string
  readonly #waiting = new Set<(error: NodosumError) => void>()
  #session: EngineSession | null = null
  /** Number of unanswered `ping()` calls, including cancelled ones. */
  #outstanding = 0
  #isKeepAlivePending = false

  /** @param peer the peer's address, for error messages */
  constructor(peer: string) {
    this.#peer = peer
  }

  use(session: EngineSession): void {
    this.#session = session
  }

  ping(signal?: AbortSignal, payload?: Uint8Array): Promise<number> {
    const session = this.#session
    if (session === null) return Promise.reject(this.#lost())
    if (signal?.aborted === true) return Promise.reject(this.#cancelled())
    if (this.#outstanding >= outstandingPingsMax) {
      const message = `too many pings to ${this.#peer}: ${outstandingPingsMax} are unanswered; wait for those first`
      return Promise.reject(new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message))
    }
    const { promise, resolve, reject } = Promise.withResolvers<number>()
    const onAbort = (): void => fail(this.#cancelled())
    const fail = (error: NodosumError): void => {
      signal?.removeEventListener('abort', onAbort)
      this.#waiting.delete(fail)
      reject(error)
    }
    const isSent = session.ping((error, roundTripMs) => {
      this.#outstanding -= 1
      if (error !== null) {
        fail(this.#lost())
        return
      }
      this.#sampled(roundTripMs)
      signal?.removeEventListener('abort', onAbort)
      this.#waiting.delete(fail)
      resolve(roundTripMs)
    }, payload)
    if (!isSent) return Promise.reject(this.#lost())
    this.#outstanding += 1
    this.#waiting.add(fail)
    signal?.addEventListener('abort', onAbort, { once: true })
    return promise
  }

  /** Sends a keep-alive ping unless one is already outstanding. */
  sendKeepAlive(): void {
    if (this.#isKeepAlivePending || this.#session === null) return
    this.#isKeepAlivePending = this.#session.ping((error, roundTripMs) => {
      this.#isKeepAlivePending = false
      if (error === null) this.#sampled(roundTripMs)
    })
  }

  /** Rejects all outstanding pings when the connection closes. */
  close(): void {
    this.#session = null
    for (const fail of [...this.#waiting]) fail(this.#lost())
  }

  #sampled(roundTripMs: number): void {
    this.rttMs =
      this.rttMs === 0 ? roundTripMs : this.rttMs + (roundTripMs - this.rttMs) * smoothing
  }

  #lost(): NodosumError {
    const message = `the connection to ${this.#peer} is closing or closed: dial again`
    return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message)
  }

  #cancelled(): NodosumError {
    return new NodosumError('ERR_NODOSUM_CANCELLED', `the ping to ${this.#peer} was cancelled`)
  }
}
