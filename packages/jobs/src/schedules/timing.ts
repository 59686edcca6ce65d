import { parseCron } from './cron.ts'

export type Timing =
  { readonly cron: string; readonly timeZone: string } | { readonly everyMs: number }

/** Returns the first tick after a time. */
export type NextTick = (afterMs: number) => number

export function ticksOf(timing: Timing): NextTick {
  if ('cron' in timing) return parseCron(timing.cron, timing.timeZone)
  // Intervals count from the Unix epoch, so that a restart does not shift them.
  return (afterMs) => (Math.floor(afterMs / timing.everyMs) + 1) * timing.everyMs
}

/** Lists the three ticks that a preview shows, or fewer if the timing ends. */
export function ticksFrom(next: NextTick, firstMs: number): number[] {
  const ticks: number[] = []
  for (let ms = firstMs; ticks.length < 3 && Number.isFinite(ms); ms = next(ms)) ticks.push(ms)
  return ticks
}

export function describeTiming(timing: Timing): string {
  return 'cron' in timing ? `${timing.cron} (${timing.timeZone})` : `every ${timing.everyMs} ms`
}

/** Finds the last tick of a period that has one. It bisects, because a long outage can span millions. */
export function lastTick(next: NextTick, afterMs: number, untilMs: number): number {
  let [low, high] = [next(afterMs), untilMs]
  while (next(low) <= untilMs && high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    const tick = next(middle)
    if (tick <= untilMs) low = tick
    else high = middle
  }
  return low
}
