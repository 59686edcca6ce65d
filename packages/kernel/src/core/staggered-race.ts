import { type AbortSignal, newAbortController, notNeeded } from './abort.ts'
import { afterListening } from './after-listening.ts'
import { isError } from './any-realm.ts'
import type { Scheduler, TimerHandle } from './clock.ts'

/**
 * Starts attempts in order, as Happy Eyeballs does, and resolves to the first result. The next attempt
 * starts when one fails, or when the latest has reported no progress for `staggerMs`. Time during which
 * the event loop is overloaded counts less, see {@link afterListening}.
 *
 * @param attempts each gets a signal that aborts when the race is decided or cancelled, and an
 *   `onProgress` callback that restarts its stagger delay
 * @throws AggregateError once every started attempt has settled, with their errors in the order of
 *   `attempts`. An attempt that succeeded after `signal` aborted is listed as {@link notNeeded}.
 */
export function staggeredRace<Result>(
  attempts: readonly ((signal: AbortSignal, onProgress: () => void) => Promise<Result>)[],
  options: {
    readonly staggerMs: number
    /** Asked when the stagger delay has passed. While it returns true, only a failure starts the next attempt. */
    readonly holds?: (() => boolean) | undefined
    readonly signal?: AbortSignal | undefined
    readonly scheduler: Scheduler
    /** Releases a result that arrives after the race is decided or cancelled. */
    readonly discard: (late: Result) => void
  },
): Promise<Result> {
  const { staggerMs, signal, scheduler, discard } = options
  if (attempts.length === 0 || signal?.aborted === true) {
    return Promise.reject(new AggregateError([], 'no attempt was started'))
  }
  const { promise, resolve, reject } = Promise.withResolvers<Result>()
  const race = newAbortController()
  const errors: Error[] = []
  let started = 0
  let failed = 0
  let progressAtMs = 0
  let timer: TimerHandle | null = null

  const stop = (): void => {
    timer?.cancel()
    signal?.removeEventListener('abort', stop)
    race.abort(notNeeded)
  }
  const waitForStall = (hasPolledSockets: boolean): void => {
    const leftMs = progressAtMs + staggerMs - scheduler.nowMs()
    if (leftMs > 0) timer = afterListening(scheduler, leftMs, () => waitForStall(hasPolledSockets))
    // Timers run before I/O, so a reply may still be waiting in a socket.
    else if (!hasPolledSockets) timer = scheduler.immediate(() => waitForStall(true))
    else if (options.holds?.() !== true) startNext()
    else timer = afterListening(scheduler, staggerMs / 4, () => waitForStall(false))
  }
  const fail = (index: number, error: unknown): void => {
    errors[index] = isError(error) ? error : new Error(String(error))
    failed += 1
    startNext()
    if (failed < started) return
    signal?.removeEventListener('abort', stop)
    reject(new AggregateError(errors, errors.map(({ message }) => message).join('; ')))
  }
  const succeed = (index: number, result: Result): void => {
    if (race.signal.aborted) {
      discard(result)
      fail(index, notNeeded)
    } else {
      resolve(result)
      stop()
    }
  }
  const startNext = (): void => {
    timer?.cancel()
    const index = started
    const attempt = attempts[index]
    if (attempt === undefined || race.signal.aborted) return
    started += 1
    progressAtMs = scheduler.nowMs()
    if (started < attempts.length) waitForStall(false)
    attempt(race.signal, () => {
      if (index === started - 1) progressAtMs = scheduler.nowMs()
    }).then(
      (result) => succeed(index, result),
      (error: unknown) => fail(index, error),
    )
  }

  signal?.addEventListener('abort', stop, { once: true })
  startNext()
  return promise
}
