import type { Scheduler, TimerHandle } from './clock.ts'
import { blockedAfterMs, loopMeterOf } from './loop-meter.ts'

/** Share of event loop lag that counts toward a timeout. Above 0, so a busy process still times out. */
const busyShare = 1 / 4

const steps = 4

/**
 * Returns how much of a timer's duration counts toward a peer timeout. Time in which the event loop lagged is
 * discounted: the reply may be waiting in a socket, and a false timeout adds load on both sides.
 *
 * @param delayMs the timer's delay
 * @param tookMs the time that actually passed
 */
export function listenedMs(delayMs: number, tookMs: number): number {
  return tookMs - delayMs > blockedAfterMs ? delayMs * busyShare : tookMs
}

/** Like `scheduler.after`, but discounts time in which the event loop lagged; see {@link listenedMs}. */
export function afterListening(
  scheduler: Scheduler,
  delayMs: number,
  run: () => void,
): TimerHandle {
  const stepMs = Math.ceil(delayMs / steps)
  const wait = (leftMs: number): TimerHandle => {
    const waitMs = Math.min(stepMs, leftMs)
    return loopMeterOf(scheduler).after(waitMs, (lateMs) => {
      const restMs = leftMs - listenedMs(stepMs, waitMs + lateMs)
      if (restMs < 1) run()
      else timer = wait(restMs)
    })
  }
  let timer = wait(delayMs)
  return { cancel: () => timer.cancel() }
}
