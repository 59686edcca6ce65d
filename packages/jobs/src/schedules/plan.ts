import type { Definition } from './definition.ts'
import { type State, unfinishedMax } from './state.ts'
import { describeTiming, lastTick, type NextTick, ticksOf } from './timing.ts'

/** A period whose ticks do not run. */
export interface Skipped {
  readonly reason: 'missed' | 'overlap'
  readonly fromMs: number
  readonly untilMs: number
}

/**
 * Moves the cursor over the ticks that are due. Returns the same state if there is nothing to do.
 *
 * @param declaredMs where the cursor of a new schedule starts
 */
export function plan(
  state: State,
  definition: Definition,
  declaredMs: number,
  nowMs: number,
): { state: State; skipped: readonly Skipped[] } {
  const { timing } = definition
  if (state.timing === null) {
    const cursorMs = Math.max(state.cursorMs, Math.min(declaredMs, nowMs))
    return plan({ ...state, timing, cursorMs }, definition, declaredMs, nowMs)
  }
  // The stored timing governs the past. A new one would find ticks there that were never due.
  const next = ticksOf(state.timing)
  const isDue = ({ isPaused, cursorMs }: State): boolean => !isPaused && next(cursorMs) <= nowMs
  const planned = isDue(state) ? planDue(state, definition, next, nowMs) : { state, skipped: [] }
  if (describeTiming(state.timing) === describeTiming(timing)) return planned
  // Set the remaining ticks of the old timing aside at once: a slow handler might never catch up with them.
  const overlap = definition.overlap === 'wait' ? 'allow' : definition.overlap
  const rest = isDue(planned.state)
    ? planDue(state, { ...definition, overlap }, next, nowMs)
    : planned
  if (isDue(rest.state)) return planned
  return { ...rest, state: { ...rest.state, timing, cursorMs: Math.max(state.cursorMs, nowMs) } }
}

function planDue(
  state: State,
  { missed, missedAfterMs, overlap }: Definition,
  next: NextTick,
  nowMs: number,
): ReturnType<typeof plan> {
  const skipped: Skipped[] = []
  const unfinished = [...state.unfinished]
  let { cursorMs } = state
  const skip = (reason: Skipped['reason'], untilMs: number): void => {
    if (next(cursorMs) > untilMs) return
    skipped.push({ reason, fromMs: next(cursorMs), untilMs: lastTick(next, cursorMs, untilMs) })
    cursorMs = untilMs
  }
  if (overlap === 'skip' && unfinished.length > 0) skip('overlap', nowMs)
  const capacity = overlap === 'allow' ? unfinishedMax : 1
  const missedMs = Math.floor(nowMs - missedAfterMs)
  if (missed !== 'all' && unfinished.length < capacity && next(cursorMs) <= missedMs) {
    const sparedMs = missed === 'latest' ? lastTick(next, cursorMs, nowMs) : nowMs
    skip('missed', Math.min(missedMs, sparedMs - 1))
  }
  // Of several ticks that are due at once, only one can run without overlap, and the newest is the most useful.
  if (overlap === 'skip' && next(cursorMs) <= nowMs)
    skip('overlap', lastTick(next, cursorMs, nowMs) - 1)
  while (unfinished.length < capacity && next(cursorMs) <= nowMs) {
    cursorMs = next(cursorMs)
    unfinished.push(cursorMs)
  }
  return {
    state: cursorMs === state.cursorMs ? state : { ...state, cursorMs, unfinished },
    skipped,
  }
}
