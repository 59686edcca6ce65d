import { within } from '@nodosum/kernel/internal'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'

/** How often `close` checks whether the handlers of all sent messages have started. */
const flushCheckMs = 5

/** A script has no drain, so its `close` waits for its messages while they can still be rerouted. */
export async function flushClient(environment: Environment, links: PeerLinks): Promise<void> {
  const { view, directory, rerouting, broadcasts, scheduler } = environment
  // A member that this reveals gets a gap notice for the broadcasts that it has missed.
  const refreshed = view.hasBroadcast ? directory.client?.refresh?.() : undefined
  if (refreshed !== undefined)
    await within(scheduler, environment.options.flushTimeoutMs, refreshed)
  await flushed(environment, () => links.notStarted + rerouting.messages + broadcasts.notices, true)
}

/** @param followsProgress restarts the timeout whenever fewer messages are pending than ever before */
export function flushed(
  environment: Environment,
  pending: () => number,
  followsProgress = false,
): Promise<void> {
  const { scheduler } = environment
  let sinceMs = scheduler.nowMs()
  let fewest = Infinity
  return new Promise((resolve) => {
    const check = (): void => {
      const [count, nowMs] = [pending(), scheduler.nowMs()]
      if (followsProgress && count < fewest) [fewest, sinceMs] = [count, nowMs]
      if (count === 0 || nowMs - sinceMs >= environment.options.flushTimeoutMs) resolve()
      else scheduler.after(flushCheckMs, check)
    }
    check()
  })
}
