import type { AbortSignal, NodeId, Scheduler } from '@nodosum/kernel'
import type { TopologyOptions } from '../options.ts'

/**
 * Asks the host of a member for a sign of life: `silent` if nothing comes back before the signal aborts. A
 * host also answers for a process that is busy.
 */
export type Knock = (peer: NodeId, signal: AbortSignal) => Promise<'open' | 'refused' | 'silent'>

export interface IsSilentParts {
  readonly knock: Knock
  /** Undefined when it was not measured. */
  readonly rttMs?: (peer: NodeId) => number | undefined
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
}

/** Whether not even the host of a member answers soon, or within two round trips if it is far away. */
export async function isSilent(
  peer: NodeId,
  signal: AbortSignal,
  { knock, rttMs, options, scheduler }: IsSilentParts,
): Promise<boolean> {
  const late = new AbortController()
  const giveUp = (): void => late.abort()
  // Not `AbortSignal.any`: a signal that lives as long as the node would keep an entry for each.
  signal.addEventListener('abort', giveUp, { once: true })
  if (signal.aborted) giveUp()
  const waitMs = Math.max(options.relayAfterMs / 2, 2 * (rttMs?.(peer) ?? 0))
  // An answer may have arrived while this process was busy: it is read before the immediate.
  const timer = scheduler.after(waitMs, () => scheduler.immediate(giveUp))
  try {
    return (await knock(peer, late.signal)) === 'silent'
  } finally {
    timer.cancel()
    signal.removeEventListener('abort', giveUp)
  }
}
