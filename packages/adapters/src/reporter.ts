import { type Gap, isNodosumError } from 'nodosum'
import { refusalError } from './own-traffic.ts'

interface Listeners {
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  readonly onError?: ((error: Error) => unknown) | undefined
}

const mergeMs = 1_000

/** Reports gaps and errors to the application's listeners, or else as process warnings. */
export class Reporter {
  listeners: Listeners
  readonly #library: string
  /** The error codes that were reported within `mergeMs`, each with its latest deferred report. */
  readonly #recent = new Map<string, (() => unknown) | null>()
  /** The errors with which `outgoingMiddleware` has refused a call. */
  readonly #refusals = new WeakSet<object>()
  #hasWarnedOfClient = false

  constructor(library: string, listeners: Listeners) {
    this.#library = library
    this.listeners = listeners
  }

  gap(gap: Gap): void {
    const { onGap = () => this.#warnOfGap(gap) } = this.listeners
    this.#call(() => onGap(gap))
  }

  error(thrown: unknown): void {
    const problem = this.#refusals.has(thrown as object)
      ? refusalError('outgoingMiddleware', this.#library, thrown)
      : thrown
    const error = problem instanceof Error ? problem : new Error(String(problem))
    const { onError = () => this.#warn(error) } = this.listeners
    this.#merge(isNodosumError(error) ? error.code : 'other', () => onError(error))
  }

  incomingRefusal(cause: unknown): void {
    this.error(refusalError('middleware', this.#library, cause))
  }

  /** Reports nothing yet: the call rejects with `cause`, which goes either to its caller or to `error`. */
  outgoingRefusal(cause: unknown): void {
    if (typeof cause === 'object' && cause !== null) this.#refusals.add(cause)
  }

  /** Emits a process warning, at most once a second for each `kind`. */
  warn(kind: string, message: string): void {
    this.#merge(kind, () => this.#warn(message))
  }

  /** Without this, a listener that emits would fail in the same way, and be called in an endless loop. */
  #merge(code: string, report: () => unknown): void {
    if (this.#recent.has(code)) {
      this.#recent.set(code, report)
      return
    }
    this.#recent.set(code, null)
    setTimeout(() => {
      const latest = this.#recent.get(code)
      this.#recent.delete(code)
      if (latest) this.#merge(code, latest)
    }, mergeMs).unref()
    this.#call(report)
  }

  #call(listener: () => unknown): void {
    Promise.try(listener).catch((error: unknown) => this.#warn(error))
  }

  #warnOfGap({ reason, nodes }: Gap): void {
    // A client node has a gap every second.
    if (this.#hasWarnedOfClient) return
    this.#hasWarnedOfClient = reason === 'client'
    this.#warn(
      `clients may have missed events (${reason}: ${nodes.join(', ')}); handle this with onGap`,
    )
  }

  #warn(problem: unknown): void {
    process.emitWarning(`${this.#library} adapter: ${String(problem)}`, 'NodosumWarning')
  }
}
