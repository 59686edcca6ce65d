import { clock } from './counter.ts'

const intervalMs = 60_000

/** Returns a function that emits a process warning at most once a minute. */
export function throttledWarning(): (text: string) => void {
  let warnedMs = Number.NEGATIVE_INFINITY
  return (text) => {
    if (clock.nowMs - warnedMs < intervalMs) return
    warnedMs = clock.nowMs
    process.emitWarning(text, 'NodosumWarning')
  }
}
