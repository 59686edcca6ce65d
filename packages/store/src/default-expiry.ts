/**
 * Recognises the jobs that have the default expiry, for the notice of the health check. A store cannot read their
 * options, so it goes by their times. The two forms must agree.
 */
import type { JobCounts, StoredMessage } from '@nodosum/kernel'

const dayMs = 86_400_000
const defaultMs = 7 * dayMs
const noticeMs = 2 * dayMs
/** A job that is handed to another store gets its times from another clock. */
const slackMs = 60_000
const totalMinMs = defaultMs - slackMs
/** The week of a delayed or replayed job starts when it is due. Retries may have used up to a day of it since. */
const [leftMinMs, leftMaxMs] = [defaultMs - dayMs + slackMs, defaultMs + slackMs]

export function hasDefaultExpiry({ expiresMs, acceptedMs, runAtMs }: StoredMessage): boolean {
  const leftMs = expiresMs - (runAtMs ?? acceptedMs)
  return expiresMs - acceptedMs >= totalMinMs && leftMs >= leftMinMs && leftMs <= leftMaxMs
}

/** The SQL aggregate for the first such expiry. */
export const firstDefaultExpirySql: string = `min(expires_ms) FILTER (WHERE expires_ms - accepted_ms >= ${totalMinMs}
  AND expires_ms - coalesce(run_at_ms, accepted_ms) BETWEEN ${leftMinMs} AND ${leftMaxMs})`

/** Adds the first default expiry of the waiting jobs to their counts, if it is near. */
export function withExpiry(counts: JobCounts, firstMs: number, nowMs: number): JobCounts {
  return firstMs - nowMs <= noticeMs ? { ...counts, nearExpiryMs: firstMs } : counts
}
