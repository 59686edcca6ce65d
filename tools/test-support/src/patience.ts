import { setTimeout as sleep } from 'node:timers/promises'

/** How long a test waits for something that must happen. Only a failing test or a starved machine needs all of it. */
export const patienceMs = 60_000

/** Polls a condition on real time. Pass a timeout only if that time is what the test asserts. */
export async function until(
  condition: () => unknown,
  timeoutMs: number = patienceMs,
): Promise<void> {
  const startedMs = performance.now()
  while (!(await condition())) {
    const waitedMs = performance.now() - startedMs
    if (waitedMs > timeoutMs) throw new Error(`still false after ${timeoutMs} ms: ${condition}`)
    // Short waits end promptly, and long ones cost little CPU time.
    await sleep(Math.min(waitedMs / 20, 20))
  }
}
