import { type ErrorCode, isError, isNodosumError } from '@nodosum/kernel'
import { attemptAbortOf } from '@nodosum/kernel/node/internal'

/** The errors that a shutdown causes in the calls and locks of a handler. */
const shutdownCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_SHUT_DOWN',
  'ERR_NODOSUM_LOCK_LOST',
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_NO_TARGET',
])

/** How far this worker's shutdown has come. A node can close without the earlier steps. */
export class WorkerDrain {
  /** The node will close, but may still be closing its server. It takes only jobs that no other worker can run. */
  isLeaving = false
  /** Attempts move to other workers at their next step. */
  isDraining = false
  /** The drain's deadline has passed. No job starts or succeeds any more. */
  isReturning = false
  /** Attempts end with their sessions. */
  isClosing = false
  readonly #isAwaitedHere: (application?: string) => boolean

  /** @param isAwaitedHere whether a handler of this node awaits a job that no other worker can run */
  constructor(isAwaitedHere: (application?: string) => boolean) {
    this.#isAwaitedHere = isAwaitedHere
  }

  get isOver(): boolean {
    return this.isReturning || this.isClosing
  }

  /**
   * Whether this draining node has to run the jobs of the application, or of any. If all workers drain at once, a
   * handler that awaits a job's result would otherwise wait until the deadline, and then fail.
   */
  readonly lastResort = (application?: string): boolean =>
    this.isDraining && !this.isOver && this.#isAwaitedHere(application)

  /** Whether a handler's error comes from the shutdown, so that it must not use an attempt. */
  hasCaused(error: unknown, application: string): boolean {
    if (this.isReturning) return true
    // As the last resort, this node would get the job back at once, and fail it again.
    if (!this.isDraining || this.lastResort(application)) return false
    // The cause of an attempt's own abort informs its handler. It is not the error of a call or a lock.
    if (attemptAbortOf(error) !== null) return false
    // Node's APIs wrap the reason of an aborted signal.
    const reason = isError(error) && error.name === 'AbortError' ? error.cause : error
    return isNodosumError(reason) && shutdownCodes.has(reason.code)
  }
}
