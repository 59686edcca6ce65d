import { NodosumError } from 'nodosum'

/** The options of a rate-limit store. */
export interface RateLimitOptions {
  /** Identifies the limiter: stores with the same name on different nodes share their counts. */
  readonly name: string
  /**
   * How long to wait for a key's unresponsive owner before counting in this process, from 1 to 60,000 ms. An
   * owner that responds, but is still receiving its keys, gets 4 s more. Default: 1,000.
   */
  readonly timeoutMs?: number | undefined
  /** Called for each call that falls back to this process's count. Default: a process warning, once a minute. */
  readonly onFallback?: ((error: Error) => unknown) | undefined
}

/** Over 30,000 years, and still a valid date when added to the current time. */
const amountMax = 1e15

export function checkOptions(options: RateLimitOptions | undefined): void {
  const { name, timeoutMs, onFallback, ...rest }: Partial<RateLimitOptions> = options ?? {}
  if (typeof name !== 'string' || name === '') {
    throw invalid("name is required and must be the same in every process, such as { name: 'api' }")
  }
  if (
    timeoutMs !== undefined &&
    !(Number.isInteger(timeoutMs) && timeoutMs >= 1 && timeoutMs <= 60_000)
  ) {
    throw invalid(`timeoutMs must be an integer from 1 to 60,000, not ${timeoutMs}`)
  }
  if (onFallback !== undefined && typeof onFallback !== 'function')
    throw invalid('onFallback must be a function')
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined)
    throw invalid(`unknown option "${unknown}"; use name, timeoutMs or onFallback`)
}

/** Normalizes a library's limit or duration, which may be negative, infinite or an environment variable. */
export function toAmount(what: string, value: unknown): number {
  const amount = Number(value)
  if (Number.isNaN(amount)) throw invalid(`${what} must be a number, not ${String(value)}`)
  return Math.min(Math.max(0, amount), amountMax)
}

export function invalid(problem: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `rate-limit store: ${problem}`)
}
