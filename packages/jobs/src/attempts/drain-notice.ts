import { getEventListeners } from 'node:events'
import { isError } from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { isMove } from '../engine/ending.ts'

const causesMax = 8

/**
 * The signal `context.draining`, and what a handler has learnt from it. A handler decides by `isLastAttempt` whether to
 * undo its work, so the attempt has to keep to the answer that it has given.
 */
export class DrainNotice {
  /** The handler has received an error that the drain has caused. */
  isInterrupted = false
  /** `isLastAttempt` has therefore promised another run. */
  #owesRun = false
  #controller: AbortController | null = null
  #isGiven = false
  readonly #countSuccessors: () => number
  /** Their count when the handler first learnt of the abort. */
  #successorsWhenSeen: number | null = null

  /** @param countSuccessors how many jobs of its own method the handler has enqueued so far */
  constructor(countSuccessors: () => number) {
    this.#countSuccessors = countSuccessors
  }

  get signal(): AbortSignal {
    this.#controller ??= watchedController(
      () => this.#seen(),
      () => {
        this.isInterrupted = true
      },
    )
    return this.#controller.signal
  }

  /** Whether the handler has taken the signal, and it has not aborted yet. */
  get isAwaited(): boolean {
    return this.#controller !== null && !this.#isGiven
  }

  /** Whether a handler that returns now may have left work undone: it has seen the abort, and not enqueued its rest. */
  get mayLeaveWork(): boolean {
    return this.#successorsWhenSeen === this.#countSuccessors()
  }

  give(reason: Error): void {
    this.#isGiven = true
    // A listener learns of the abort without reading the signal.
    if (getEventListeners(this.signal, 'abort').length > 0) this.#seen()
    inRootContext(() => this.#controller?.abort(reason))
  }

  /** Answers `isLastAttempt` for an attempt that is the last by its number. */
  confirmLastAttempt(): boolean {
    this.#owesRun = this.isInterrupted
    return !this.isInterrupted
  }

  /** Whether a run that has ended with this error has to continue elsewhere. */
  requiresMove(error: unknown): boolean {
    return this.#owesRun || (this.#isGiven && hasCause((error as Error | null)?.cause, isMove))
  }

  /** Whether a step has thrown because of the signal. */
  hasAborted(error: unknown): boolean {
    return this.#isGiven && hasCause(error, isAbort)
  }

  #seen(): void {
    this.#successorsWhenSeen ??= this.#countSuccessors()
  }
}

/** Node's APIs, libraries and handlers each wrap the reason of an aborted signal. */
function hasCause(error: unknown, matches: (error: Error) => boolean, depth = 0): boolean {
  if (!isError(error) || depth > causesMax) return false
  return matches(error) || hasCause(error.cause, matches, depth + 1)
}

/** Some libraries replace that reason with an error of their own. */
function isAbort(error: Error): boolean {
  return isMove(error) || /Abort|Cancel/.test(error.name)
}

/**
 * @param onSeen is called when anything finds that the signal has aborted
 * @param onThrow is called when its reason is thrown, or is read by an API that rejects with it
 */
function watchedController(onSeen: () => void, onThrow: () => void): AbortController {
  const controller = new AbortController()
  const { signal } = controller
  const aborted = (): boolean => {
    const isAborted: boolean = Reflect.get(AbortSignal.prototype, 'aborted', signal)
    if (isAborted) onSeen()
    return isAborted
  }
  const reason = (): unknown => {
    if (signal.aborted) onThrow()
    return Reflect.get(AbortSignal.prototype, 'reason', signal)
  }
  const throwIfAborted = (): void => {
    if (signal.aborted) throw reason()
  }
  Object.defineProperties(signal, {
    aborted: { get: aborted },
    reason: { get: reason },
    throwIfAborted: { value: throwIfAborted },
  })
  return controller
}
