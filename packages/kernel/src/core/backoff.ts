import { invariant } from './invariant.ts'
import type { Random } from './random.ts'

/** Returns a delay that doubles with each attempt, up to `maxMs`. @param attempt 0 for the first retry */
export function backoffMs(baseMs: number, maxMs: number, attempt: number): number {
  return Math.min(maxMs, baseMs * 2 ** attempt)
}

/**
 * Returns a retry delay drawn uniformly from 0 to `min(maxMs, baseMs * 2^attempt)`: "full jitter" from Marc
 * Brooker, "Exponential Backoff And Jitter" (AWS, 2015). It keeps nodes that failed together from retrying
 * together.
 *
 * @param options.baseMs maximum first delay, in milliseconds; above 0
 * @param options.maxMs maximum delay, in milliseconds; at least `baseMs`
 * @param options.attempt 0 for the first retry
 * @returns milliseconds, possibly fractional
 */
export function fullJitter(
  options: { baseMs: number; maxMs: number; attempt: number },
  random: Random,
): number {
  invariant(
    options.baseMs > 0 && options.maxMs >= options.baseMs && options.attempt >= 0,
    'backoff requires a positive base delay within the maximum, and an attempt of 0 or more',
  )
  return random.float() * backoffMs(options.baseMs, options.maxMs, options.attempt)
}
