import type { Clock } from './clock.ts'

/** Work counts as stuck if nothing finishes for this long, unless it declares its own duration. */
export const stuckAfterMs = 300_000

/** Formats a duration for the detail of a health problem. */
export function formatAge(ms: number): string {
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 3_600_000)} h`
}

/** Converts a monotonic time to milliseconds since the Unix epoch. */
export function wallTimeOf(clock: Clock, atMs: number): number {
  return Math.round(clock.wallMs() - clock.nowMs() + atMs)
}
