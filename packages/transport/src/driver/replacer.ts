import type { Connection, Logger, NodeId, Random, Scheduler } from '@nodosum/kernel'
import { postponed } from '../core/replacement.ts'
import type { PoolSettings } from '../options.ts'
import type { ConnectionUse } from '../ports.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { PooledConnection } from './pooled-connection.ts'

export interface ReplacerDependencies {
  readonly settings: Pick<PoolSettings, 'replaceRetryMs' | 'replaceWithinMs'>
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly counters: PoolCounters
  readonly dial: (peer: NodeId, signal: AbortSignal) => Promise<Connection>
}

/** Replaces connections without a gap: the new one is established before the old one is closed. */
export class Replacer {
  readonly #dependencies: ReplacerDependencies

  constructor(dependencies: ReplacerDependencies) {
    this.#dependencies = dependencies
  }

  /** Tries once to replace the connection. On failure it stays in use, and a retry is scheduled. */
  async replace(pooled: PooledConnection): Promise<void> {
    const { use, replacement } = pooled
    if (use === null || replacement === null) return
    const { counters, logger, random, scheduler, settings, dial } = this.#dependencies
    if (await migrate(pooled, use, (signal) => dial(use.peer, signal))) {
      counters.replaced += 1
      const fields = { event: 'connection.replaced', peer_id: use.peer, reason: replacement.reason }
      logger.info(fields, `the connection to ${use.peer} was replaced`)
      return
    }
    counters.replacementsPostponed += 1
    pooled.replacement = postponed(replacement, scheduler.nowMs(), settings, random)
  }
}

/**
 * Dials a connection and moves the session to it. Resolves to false if the old connection stays in use.
 *
 * @param dial reports its own failures; its signal aborts when the old connection closes
 */
export async function migrate(
  pooled: PooledConnection,
  use: ConnectionUse,
  dial: (signal: AbortSignal) => Promise<Connection>,
): Promise<boolean> {
  pooled.state = 'replacing'
  const gone = new AbortController()
  void pooled.connection.closed.then(() => gone.abort())
  const next = await dial(gone.signal).catch(() => null)
  if (next !== null && (await use.moveTo(next))) return true
  void next?.close({ reason: 'not used' })
  if (pooled.state === 'replacing') pooled.state = 'active'
  return false
}
