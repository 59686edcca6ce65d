import { setImmediate as nextTurn } from 'node:timers/promises'
import { type SimulatedScheduler, simulatedScheduler } from '../../testkit/src/index.ts'

export interface VirtualTime {
  readonly scheduler: SimulatedScheduler
  /** Reads the wall clock. */
  nowMs(): number
  /** Fires the timers of a period, and lets promises settle after each. */
  advance(ms?: number): Promise<void>
}

const timersMax = 10_000

export function virtualTime(wallStartMs = 0): VirtualTime {
  const scheduler = simulatedScheduler({ wallStartMs })
  const advance = async (ms = 0): Promise<void> => {
    const untilMs = scheduler.nowMs() + ms
    for (let timers = 0; timers < timersMax; timers++) {
      await nextTurn()
      const leftMs = untilMs - scheduler.nowMs()
      if (!scheduler.runNext(leftMs)) return scheduler.runFor(leftMs)
    }
    throw new Error(`${timersMax} timers fired within ${ms} ms`)
  }
  return { scheduler, advance, nowMs: () => scheduler.wallMs() }
}
