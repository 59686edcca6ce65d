/** The load generator of `nodosum load-test` and of the benchmark of everyday traffic. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'

/** One process's part of a cluster's load. */
export interface Share {
  readonly index: number
  readonly processes: number
  /** Calls of the whole cluster. */
  readonly perSecond: number
  readonly ms: number
}

/** The times of a long run are drawn for one window after another. */
const windowMsMax = 60_000

/** A generator that has fallen behind lets replies in after this many calls. */
const callsPerTurn = 64

/** Unlike `performance.now()`, this clock is the same in all processes of a machine. */
export const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6

export function callsOf({ index, processes, perSecond, ms }: Share): number {
  const each = (perSecond * ms) / 1_000 / processes
  return Math.round(each * (index + 1)) - Math.round(each * index)
}

/**
 * A fixed number of calls at uniformly random times is as bursty as a Poisson process, but spreads the idle cost over
 * equally many calls in every run.
 */
function* dueTimes(share: Share, startMs: number): Generator<number> {
  const windows = Math.ceil(share.ms / windowMsMax)
  const each = callsOf(share) / windows
  for (let at = 0; at < windows; at++) {
    const length = Math.round(each * (at + 1)) - Math.round(each * at)
    const draw = (): number => startMs + ((at + Math.random()) * share.ms) / windows
    yield* Float64Array.from({ length }, draw).sort()
  }
}

/**
 * Makes each call when it is due, whether or not the earlier ones have ended. Resolves when the time is over, or the
 * signal has aborted, and all calls have ended.
 *
 * @param call must not reject
 */
export async function runOpenLoop(
  share: Share,
  signal: AbortSignal,
  call: (dueMs: number) => Promise<void>,
): Promise<void> {
  const pause = (ms: number): Promise<void> =>
    sleep(ms, undefined, { signal }).catch(() => undefined)
  const pending = new Set([pause(share.ms)])
  let late = 0
  for (const dueMs of dueTimes(share, nowMs())) {
    const waitMs = dueMs - nowMs()
    if (waitMs > 0) await pause(waitMs)
    else if (++late % callsPerTurn === 0) await nextTurn()
    if (signal.aborted) break
    // A timer may fire up to a millisecond early.
    const made: Promise<void> = call(Math.min(dueMs, nowMs())).then(() => void pending.delete(made))
    pending.add(made)
  }
  await Promise.all(pending)
}
