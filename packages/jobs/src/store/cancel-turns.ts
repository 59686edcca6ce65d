/**
 * A local store cancels a job in two writes: it deletes the row, and then stores the outcome. In between, the job
 * is nowhere. So reads of kept jobs take turns with these cancellations.
 */
import type { MessageStore } from '@nodosum/kernel'

type Side = 'cancel' | 'read'

const inProgress = new WeakMap<MessageStore, Record<Side, Set<Promise<unknown>>>>()

/** Runs `work` once the earlier calls of the other side have ended. */
export function inTurn<Result>(
  store: MessageStore,
  side: Side,
  work: () => Promise<Result>,
): Promise<Result> {
  const calls = inProgress.get(store) ?? { cancel: new Set(), read: new Set() }
  inProgress.set(store, calls)
  const earlier = calls[side === 'read' ? 'cancel' : 'read']
  const call = earlier.size === 0 ? work() : Promise.allSettled(earlier).then(work)
  calls[side].add(call)
  return call.finally(() => calls[side].delete(call))
}
