import type { ThreadTimes } from '@nodosum/kernel/internal'

/** No usual CPU quota makes a thread wait this many times as long as it runs. */
const waitRatio = 12
const waitMinMs = 100

/** The CPU time of a full garbage collection beside the first run of some code. */
const workMaxMs = 200

/**
 * Whether other processes have had nearly all the CPU between two readings. Holding handlers back then shortens no
 * turn, and each deferral costs a call up to seconds (benchmark `cold-50-quic`).
 */
export function isSeverelyStarved(before: ThreadTimes, now: ThreadTimes): boolean {
  const ranMs = now.ranMs - before.ranMs
  const starvedMs = now.starvedMs - before.starvedMs
  return ranMs < workMaxMs && starvedMs > Math.max(waitMinMs, waitRatio * ranMs)
}
