import {
  afterCoarse,
  errorFields,
  type Logger,
  type NodeId,
  newAbortController,
  type TimerHandle,
} from '@nodosum/kernel'
import { type HostProbeDependencies, isHostSilent } from './host-probe.ts'

export interface DeadPathDetectorDependencies extends HostProbeDependencies {
  /** Returns the members that have left data unacknowledged for longer than `forMs`. */
  readonly unanswered: (
    forMs: number,
  ) => Iterable<{ readonly peer: NodeId; readonly isRelayed: boolean }>
  /** Pings the connections to a member and replaces those that do not respond. */
  readonly probe: (peer: NodeId) => void
  readonly logger: Logger
}

const pollIntervalMs = 1_000
/** If a poll is later than this, the event loop was blocked and received data may still be unread. */
const lateMsMax = 50
/**
 * A poll probes this many hosts, and the others only if one of these is silent. When many members are late
 * together, the usual cause is load, and probing all of them took 6 % of the CPU time in `cluster-100`.
 */
const sampledHosts = 3

/**
 * Detects a broken network path early. A host responds to a TCP probe even when its process is busy. If both
 * the connection and the probe get no response, the path is probably down and the connection is checked.
 */
export class DeadPathDetector {
  readonly #deps: DeadPathDetectorDependencies
  readonly #probing = new Set<NodeId>()
  /** When the host last responded, for each member that was unresponsive in the last poll. */
  readonly #respondedMs = new Map<NodeId, number>()
  readonly #closed = newAbortController()
  #timer: TimerHandle
  #dueMs: number
  /** The unresponsive members that the last poll left out. */
  #unsampled: NodeId[] = []

  constructor(deps: DeadPathDetectorDependencies) {
    this.#deps = deps
    this.#timer = afterCoarse(deps.scheduler, pollIntervalMs, this.#poll)
    this.#dueMs = deps.scheduler.nowMs() + pollIntervalMs
  }

  /** Probes the host of a directly connected member that has become unresponsive. */
  reportUnresponsive(peer: NodeId): void {
    if (this.#probing.has(peer) || this.#respondedMs.has(peer)) return
    if (!this.#closed.signal.aborted) void this.#probeHost(peer)
  }

  close(): void {
    this.#closed.abort()
    this.#timer.cancel()
  }

  readonly #poll = (): void => {
    const { scheduler, unanswered, probe, options } = this.#deps
    this.#timer = afterCoarse(scheduler, pollIntervalMs, this.#poll)
    const nowMs = scheduler.nowMs()
    const isLate = nowMs > this.#dueMs + lateMsMax
    this.#dueMs = nowMs + pollIntervalMs
    const members = [...unanswered(pollIntervalMs / 2)]
    for (const [known, atMs] of this.#respondedMs) {
      const isCurrent =
        nowMs - atMs < options.hostReprobeMs && members.some(({ peer }) => peer === known)
      if (!isCurrent) this.#respondedMs.delete(known)
    }
    this.#unsampled = []
    for (const { peer, isRelayed } of members) {
      // For a relayed connection, ping the peer: a TCP probe of its host would not test the relayed route.
      if (isRelayed) probe(peer)
      else if (!isLate && !this.#respondedMs.has(peer)) this.#unsampled.push(peer)
    }
    for (const peer of this.#unsampled.splice(0, sampledHosts)) this.reportUnresponsive(peer)
  }

  async #probeHost(peer: NodeId): Promise<void> {
    const { probe, scheduler, logger } = this.#deps
    this.#probing.add(peer)
    try {
      const { signal } = this.#closed
      const isSilent = await isHostSilent(peer, signal, this.#deps)
      if (!isSilent) this.#respondedMs.set(peer, scheduler.nowMs())
      else if (!signal.aborted) {
        probe(peer)
        for (const other of this.#unsampled.splice(0)) this.reportUnresponsive(other)
      }
    } catch (error) {
      const fields = { event: 'task.failed', task: 'knock', peer_id: peer, ...errorFields(error) }
      logger.error(fields, `TCP probe of ${peer} failed`)
    } finally {
      this.#probing.delete(peer)
    }
  }
}
