import { NodosumError, type Scheduler } from '@nodosum/kernel'
import { systemScheduler } from '@nodosum/kernel/node'
import { simulatedScheduler } from '@nodosum/testkit'

/** The clock of a test cluster. */
export interface ClusterTime {
  readonly scheduler: Scheduler
  /** Advances time by `ms`. */
  advance(ms: number): Promise<void>
  /** Like `advance`, but runs only the timers of the last minute. */
  skip(ms: number): Promise<void>
  /** Advances time until the condition holds. Returns false on timeout. */
  until(condition: () => boolean, limitMs: number): Promise<boolean>
}

/** Poll interval for a condition in real time. */
const pollIntervalMs = 5

/** The end of a skip runs normally, so that the nodes notice the new time and settle. */
const settleMs = 60_000

/** Uses the system clock. */
export function realTime(): ClusterTime {
  const scheduler = systemScheduler()
  const sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => void scheduler.after(ms, resolve))
  return {
    scheduler,
    advance: sleep,
    skip: () =>
      Promise.reject(
        new NodosumError('ERR_NODOSUM_CONFIG_INVALID', "cluster.skip(ms) needs time: 'virtual'"),
      ),
    until: async (condition, limitMs) => {
      const untilMs = scheduler.nowMs() + limitMs
      for (;;) {
        if (condition()) return true
        if (scheduler.nowMs() >= untilMs) return false
        await sleep(pollIntervalMs)
      }
    },
  }
}

/** Uses a simulated clock that jumps from timer to timer, and only during calls to the cluster. */
export function virtualTime(): ClusterTime {
  const scheduler = simulatedScheduler()
  const advanceUntil = async (condition: () => boolean, limitMs: number): Promise<boolean> => {
    const untilMs = scheduler.nowMs() + limitMs
    for (;;) {
      await turn()
      if (condition()) return true
      // A concurrent call may have moved the clock beyond this limit.
      const leftMs = untilMs - scheduler.nowMs()
      if (leftMs < 0) return false
      if (scheduler.runNext(leftMs)) continue
      scheduler.runFor(leftMs)
      await turn()
      return condition()
    }
  }
  return {
    scheduler,
    advance: async (ms) => void (await advanceUntil(() => false, ms)),
    skip: async (ms) => {
      if (!Number.isFinite(ms) || ms < 0)
        throw new NodosumError(
          'ERR_NODOSUM_CONFIG_INVALID',
          `cluster.skip(ms) takes a number of milliseconds, not ${ms}`,
        )
      scheduler.stepWallClock(Math.max(0, ms - settleMs))
      await advanceUntil(() => false, Math.min(ms, settleMs))
    },
    until: advanceUntil,
  }
}

/** Runs promise callbacks and immediates that are due. */
function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
