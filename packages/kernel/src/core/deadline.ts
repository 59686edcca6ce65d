import type { AbortSignal } from './abort.ts'
import type { Timers } from './clock.ts'

/** Resolves after the delay, or as soon as one of the signals aborts. */
export function sleep(timers: Timers, delayMs: number, ...signals: AbortSignal[]): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel()
      for (const signal of signals) signal.removeEventListener('abort', end)
      resolve()
    }
    const timer = timers.after(delayMs, end)
    for (const signal of signals) signal.addEventListener('abort', end, { once: true })
    if (signals.some(({ aborted }) => aborted)) end()
  })
}
