import {
  listenedMs,
  type NodeId,
  type NodosumError,
  type Random,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import type { PoolSettings } from '../options.ts'
import { cancelled, shutDown } from './pool-errors.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { ProcessWatch } from './process-watch.ts'

export interface DialHoldsDependencies {
  readonly settings: Pick<PoolSettings, 'probeTimeoutMs' | 'dialQueueMax'>
  readonly scheduler: Scheduler
  readonly random: Random
  readonly counters: PoolCounters
  readonly watch: (peer: NodeId) => ProcessWatch | null
}

interface Hold {
  readonly peer: NodeId
  readonly watch: ProcessWatch
  readonly waiters: Set<(error: NodosumError | null) => void>
  timer: TimerHandle | null
  /** Time for which this node has listened. After a late poll, the host's response may still be unread. */
  ageMs: number
  busyMs: number
}

/** Polls per `probeTimeoutMs`. A silent host delays a dial by one poll. */
const pollsPerProbe = 4

/** After a hold, dials are spread over this share of its duration, because all members were waiting. */
const jitterShare = 1 / 4
const jitterMaxMs = 2_000

/**
 * Holds back dials to a busy process until it responds again. Their handshakes would time out in its socket
 * buffers, and then cost it CPU time when it has the least to spare. A held dial takes no dial slot.
 */
export class DialHolds {
  readonly #dependencies: DialHoldsDependencies
  readonly #holds = new Map<NodeId, Hold>()

  constructor(dependencies: DialHoldsDependencies) {
    this.#dependencies = dependencies
  }

  has(peer: NodeId): boolean {
    return this.#holds.has(peer)
  }

  countTables(tables: TableSizes): void {
    const max = this.#dependencies.settings.dialQueueMax
    tables.add('held_dials', { size: this.#holds.size, max })
  }

  /**
   * Resolves when the peer may be dialed: at once if it cannot be watched or the table is full.
   *
   * @throws CANCELLED; SHUT_DOWN
   */
  wait(peer: NodeId, signal: AbortSignal | undefined): Promise<void> {
    if (signal?.aborted === true) return Promise.reject(cancelled(peer))
    const hold = this.#holds.get(peer) ?? this.#start(peer)
    if (hold === null) return Promise.resolve()
    return new Promise((resolve, reject) => {
      const settle = (error: NodosumError | null): void => {
        signal?.removeEventListener('abort', onAbort)
        if (error === null) resolve()
        else reject(error)
      }
      const onAbort = (): void => {
        hold.waiters.delete(settle)
        settle(cancelled(peer))
        if (hold.waiters.size === 0) this.#end(hold, null)
      }
      hold.waiters.add(settle)
      signal?.addEventListener('abort', onAbort, { once: true })
    })
  }

  /** Lets the dials to a peer start now. */
  release(peer: NodeId): void {
    const hold = this.#holds.get(peer)
    if (hold !== undefined) this.#end(hold, null)
  }

  close(): void {
    for (const hold of [...this.#holds.values()]) this.#end(hold, shutDown())
  }

  #start(peer: NodeId): Hold | null {
    if (this.#holds.size >= this.#dependencies.settings.dialQueueMax) return null
    const watch = this.#dependencies.watch(peer)
    if (watch === null) return null
    const hold: Hold = { peer, watch, waiters: new Set(), timer: null, ageMs: 0, busyMs: 0 }
    this.#holds.set(peer, hold)
    watch.onChange = () => {
      if (!watch.isBusy) this.#endWithJitter(hold)
    }
    this.#poll(hold)
    return hold
  }

  #poll(hold: Hold): void {
    const { scheduler, settings, counters } = this.#dependencies
    const intervalMs = settings.probeTimeoutMs / pollsPerProbe
    const sinceMs = scheduler.nowMs()
    hold.timer = scheduler.after(intervalMs, () => {
      const elapsedMs = listenedMs(intervalMs, scheduler.nowMs() - sinceMs)
      hold.watch.advance(elapsedMs)
      hold.ageMs += elapsedMs
      if (hold.watch.isBusy) {
        if (hold.busyMs === 0) counters.dialsHeld += 1
        hold.busyMs += intervalMs
      } else if (hold.ageMs >= intervalMs / 2) return this.#end(hold, null)
      this.#poll(hold)
    })
  }

  #endWithJitter(hold: Hold): void {
    const { scheduler, random } = this.#dependencies
    if (hold.busyMs === 0 || !hold.watch.isAnswered) return this.#end(hold, null)
    hold.watch.stop()
    hold.timer?.cancel()
    const delayMs = random.float() * Math.min(jitterShare * hold.busyMs, jitterMaxMs)
    hold.timer = scheduler.after(delayMs, () => this.#end(hold, null))
  }

  #end(hold: Hold, error: NodosumError | null): void {
    this.#holds.delete(hold.peer)
    hold.watch.stop()
    hold.timer?.cancel()
    for (const settle of hold.waiters) settle(error)
  }
}
