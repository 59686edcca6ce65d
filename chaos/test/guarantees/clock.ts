import { performance } from 'node:perf_hooks'
import { setImmediate } from 'node:timers/promises'
import { vi } from 'vitest'

/** Only a failing check waits this long. */
const waitTimeoutMs = 30_000
const pollMs = 20

/** Polls a condition. Its deadline is on the virtual clock. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
): Promise<void> {
  const deadlineMs = Date.now() + waitTimeoutMs
  while (!(await condition())) {
    if (Date.now() > deadlineMs) throw new Error(`timed out waiting until ${what}`)
    await delay(pollMs)
  }
}

/** Resolves after this time on the virtual clock. */
export function delay(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

/** `AbortSignal.timeout` on the virtual clock. */
export function timeoutSignal(ms: number): AbortSignal {
  const controller = new AbortController()
  setTimeout(() => controller.abort(), ms)
  return controller.signal
}

/** Shorter than every timeout for a reply, so that no step lets one expire. */
const stepMsMax = 1_000
/** Turns of the event loop in which a packet and its reply cross the loopback interface. */
const turnsPerStep = 4

const tickMs = 5

/**
 * Replaces the timers and clocks of this process. They follow real time, but advance by at most one
 * tick in a turn of the event loop: a starved process then runs slowly, and loses no lease. Sockets and
 * stores stay real; quiche, SQLite's thread and PostgreSQL keep the real time.
 */
export function useVirtualClock(): Disposable {
  const originMs = Date.now() - performance.now()
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'Date'],
    shouldAdvanceTime: true,
    advanceTimeDelta: tickMs,
  })
  // Fake timers replace only the global `performance`, not the export of node:perf_hooks.
  performance.now = () => Date.now() - originMs
  return {
    [Symbol.dispose]: () => {
      Reflect.deleteProperty(performance, 'now')
      vi.useRealTimers()
    },
  }
}

/** Runs every timer of this period, and lets the sockets work in between. */
export async function fastForward(durationMs: number, stepMs: number = stepMsMax): Promise<void> {
  for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
    vi.advanceTimersByTime(stepMs)
    for (let turn = 0; turn < turnsPerStep; turn++) await setImmediate()
  }
}
