import { NodosumError, type Scheduler } from '@nodosum/kernel'

/** Tracks the backoff delays and connection attempts that calls are waiting on, and rejects them on close. */
export class Waits {
  readonly #scheduler: Scheduler
  readonly #open = new Set<(error: NodosumError) => void>()
  #closed: NodosumError | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Rejects all current and future waits. */
  close(error: NodosumError): void {
    this.#closed = error
    for (const reject of [...this.#open]) reject(error)
  }

  /** Waits up to `leftMs` for `work`. @throws `NOT_CONNECTED` on timeout, `CANCELLED` on abort */
  during<Value>(
    work: Promise<Value>,
    leftMs: number,
    signal: AbortSignal | undefined,
  ): Promise<Value> {
    return this.#wait(signal, (resolve, reject) => {
      work.then(resolve, reject)
      return this.#scheduler.after(Math.max(1, leftMs), () => {
        reject(new NodosumError('ERR_NODOSUM_NOT_CONNECTED', 'no session before the deadline'))
      })
    })
  }

  /** Waits before a retry. @throws `CANCELLED` if the caller aborts */
  pause(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
    return this.#wait(signal, (resolve) => this.#scheduler.after(delayMs, () => resolve()))
  }

  #wait<Value>(
    signal: AbortSignal | undefined,
    begin: (resolve: (value: Value) => void, reject: (error: Error) => void) => { cancel(): void },
  ): Promise<Value> {
    return new Promise((resolve, reject) => {
      const over = (): void => {
        timer.cancel()
        this.#open.delete(fail)
        signal?.removeEventListener('abort', abort)
      }
      const fail = (error: Error): void => {
        over()
        reject(error)
      }
      const abort = (): void => fail(cancelled('request'))
      const timer = begin((value) => {
        over()
        resolve(value)
      }, fail)
      this.#open.add(fail)
      signal?.addEventListener('abort', abort, { once: true })
      if (this.#closed !== null) fail(this.#closed)
    })
  }
}

export function cancelled(what: 'request' | 'send' | 'stream'): NodosumError {
  return new NodosumError('ERR_NODOSUM_CANCELLED', `the caller aborted the ${what}`)
}
