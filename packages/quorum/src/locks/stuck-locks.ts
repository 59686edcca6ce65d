import { type Clock, type HealthProblem, listNames } from '@nodosum/kernel'
import { formatAge, stuckAfterMs, wallTimeOf } from '@nodosum/kernel/internal'
import type { LockQueue } from './lock-queue.ts'

/** If more locks are stuck at once, they probably have one cause. */
const namedMax = 3

/** The `schedules` check reports a tick that keeps its lock. */
const tickLockPrefix = 'nodosum.schedule.run/'

/** Reports the locks that have not changed hands for a long time although callers on this node need them. */
export function stuckLockProblems(
  queues: ReadonlyMap<string, LockQueue>,
  self: string,
  clock: Clock,
): HealthProblem[] {
  const stuck = [...queues].flatMap(([name, { stalledSinceMs, waiters, lease, blockedBy }]) => {
    const waitedMs = clock.nowMs() - stalledSinceMs
    const holder = lease === null ? blockedBy : self
    if (waitedMs < stuckAfterMs || holder === null || name.startsWith(tickLockPrefix)) return []
    // Singletons and `tryLock` expect the lock to be taken.
    const callers = [...waiters].filter(({ onBusy }) => onBusy === undefined).length
    // A node's only caller may be a standby for the leader on another node.
    if (callers <= (holder === self ? 0 : 1)) return []
    return { name, holder, callers, waitedMs, sinceMs: wallTimeOf(clock, stalledSinceMs) }
  })
  if (stuck.length > namedMax) {
    return [
      {
        title: 'Several locks are stuck',
        detail: `callers are waiting for ${stuck.length} locks that are not released: ${listNames(stuck.map(({ name }) => name))}`,
        remedy:
          'Find their holders with "nodosum locks", then run "nodosum locks revoke NAME --yes" or press Revoke in the dashboard.',
        sinceMs: stuck.reduce((ms, { sinceMs }) => Math.min(ms, sinceMs), Infinity),
      },
    ]
  }
  return stuck.map(({ name, holder, callers, waitedMs, sinceMs }) => ({
    title: `Lock ${name} is stuck`,
    detail: `${callers === 1 ? '1 caller is' : `${callers} callers are`} waiting on this node for lock ${name}, which ${holder} has held for at least ${formatAge(waitedMs)}`,
    remedy: `If its holder hangs, run "nodosum locks revoke ${asArgument(name)} --yes" or press Revoke in the dashboard.`,
    sinceMs,
    subject: { kind: 'lock', name },
  }))
}

/** Operators paste the remedy into a shell, so it leaves out a name that any shell could run as code. */
function asArgument(name: string): string {
  if (/^\w[\w./:@-]*$/.test(name)) return name
  return /^(?!-)[\p{L}\p{N} _./:@#=+,[\]{}-]+$/u.test(name) ? `'${name}'` : 'NAME'
}
