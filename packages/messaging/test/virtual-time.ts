import type { SimulatedScheduler } from '@nodosum/testkit'

/** Runs the pending promise callbacks. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** Advances simulated time, and runs promise callbacks after each timer. */
export async function advance(scheduler: SimulatedScheduler, durationMs: number): Promise<void> {
  const untilMs = scheduler.nowMs() + durationMs
  await nextTurn()
  while (scheduler.runNext(untilMs - scheduler.nowMs())) await nextTurn()
  scheduler.runFor(untilMs - scheduler.nowMs())
}
