/** The filters that lists, counts and changes of many jobs share. */

import { z } from 'zod'
import type { Scope } from '../../options.ts'
import type { JobSelection } from '../../ports.ts'
import { Problem } from '../problem.ts'

export const maxDateMs = 8.64e15
export const labelBytesMax = 200

interface Filters {
  readonly id?: string | undefined
  readonly group?: string | undefined
  readonly scheduleId?: string | undefined
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
}

const label = z
  .string()
  .min(1)
  .refine((text) => Buffer.byteLength(text) <= labelBytesMax, `At most ${labelBytesMax} bytes`)
  .optional()
// Plain coercion would turn null or an empty parameter into the year 1970, and so select every job.
const time = z
  .preprocess(
    (value) => (typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value),
    z.int().min(0).max(maxDateMs),
  )
  .optional()

export const filters: {
  readonly [Name in keyof Filters]-?: z.ZodOptional<z.ZodType<NonNullable<Filters[Name]>>>
} = {
  id: label.describe("The caller's own id"),
  group: label.describe('Needs the payloads scope'),
  scheduleId: label.describe('The id of a stored schedule. Needs the payloads scope.'),
  sinceMs: time.describe('Compared with the time at which a job finished, or else was enqueued'),
  untilMs: time.describe('Like `sinceMs`, but this time itself is excluded'),
}

/** Converts the filters that are set. @throws Problem if the caller may not use them */
export function selectionOf(
  { id, group, scheduleId, sinceMs, untilMs }: Filters,
  scopes: readonly Scope[],
): JobSelection {
  if ((group ?? scheduleId) !== undefined)
    requirePayloadsScope('A filter by group or schedule', scopes)
  return {
    ...(id !== undefined && { id }),
    ...(group !== undefined && { group }),
    ...(scheduleId !== undefined && { scheduleId }),
    ...(sinceMs !== undefined && { since: new Date(sinceMs) }),
    ...(untilMs !== undefined && { until: new Date(untilMs) }),
  }
}

/** For a search whose match would tell the caller whose a job is. @throws Problem */
export function requirePayloadsScope(what: string, scopes: readonly Scope[]): void {
  if (scopes.includes('payloads')) return
  const detail = `${what} also requires the payloads scope; you have ${scopes.join(', ')}. One token can be set for several scopes.`
  throw new Problem(403, 'Forbidden', { code: 'ERR_NODOSUM_ACCESS_DENIED', detail })
}
