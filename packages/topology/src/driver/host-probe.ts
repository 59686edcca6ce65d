import type { AbortSignal, NodeId, Scheduler } from '@nodosum/kernel'
import type { TopologyOptions } from '../options.ts'

/**
 * Sends a TCP probe to a member's host. Resolves to `silent` if the signal aborts before a response arrives.
 * The operating system responds even when the process is busy.
 *
 * A busy node must not be reached through relays, which would add to its load. A ping would need 5 to 10 s to
 * tell it from a broken path.
 */
export type ProbeHost = (
  peer: NodeId,
  signal: AbortSignal,
) => Promise<'open' | 'refused' | 'silent'>

export interface HostProbeDependencies {
  readonly knock: ProbeHost
  /** Round-trip time to a member; undefined if it has not been measured. */
  readonly rttMs?: (peer: NodeId) => number | undefined
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
}

/** Whether a TCP probe of a member's host times out. The timeout is at least two round trips. */
export async function isHostSilent(
  peer: NodeId,
  signal: AbortSignal,
  { knock, rttMs, options, scheduler }: HostProbeDependencies,
): Promise<boolean> {
  const late = new AbortController()
  const cancel = (): void => late.abort()
  // Avoid `AbortSignal.any`: it would leak one entry per call on a signal that lives as long as the node.
  signal.addEventListener('abort', cancel, { once: true })
  if (signal.aborted) cancel()
  const waitMs = Math.max(options.relayAfterMs / 2, 2 * (rttMs?.(peer) ?? 0))
  // Defer to an immediate, so that a response that arrived while the event loop was busy is read first.
  const timer = scheduler.after(waitMs, () => scheduler.immediate(cancel))
  try {
    return (await knock(peer, late.signal)) === 'silent'
  } finally {
    timer.cancel()
    signal.removeEventListener('abort', cancel)
  }
}
