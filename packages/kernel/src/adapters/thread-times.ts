import { readFileSync } from 'node:fs'
import type { ThreadTimes } from '../core/clock.ts'

let isAvailable = process.platform === 'linux'

/** Reads the scheduler statistics of Linux. Null elsewhere, and in sandboxes that hide them. */
export function threadTimes(): ThreadTimes | null {
  if (!isAvailable) return null
  try {
    const [ranNs, starvedNs] = readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')
    return { ranMs: Number(ranNs) / 1e6, starvedMs: Number(starvedNs) / 1e6 }
  } catch {
    isAvailable = false
    return null
  }
}
