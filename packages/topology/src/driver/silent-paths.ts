import {
  errorFields,
  type Logger,
  type NodeId,
  newAbortController,
  type TimerHandle,
} from '@nodosum/kernel'
import { type IsSilentParts, isSilent } from './is-silent.ts'

export interface SilentPathsParts extends IsSilentParts {
  /** Members that owe an answer for longer than this. */
  readonly unanswered: (
    forMs: number,
  ) => Iterable<{ readonly peer: NodeId; readonly isRelayed: boolean }>
  /** Pings the connections of a member, and replaces those that stay silent. */
  readonly probe: (peer: NodeId) => void
  readonly logger: Logger
}

const lookMs = 1_000
/** Whoever looks later than this was busy, and has not read yet what has arrived. */
const lateMsMax = 50

/**
 * Notices early that packets no longer pass between this node and a member. A host answers for a process
 * that is busy. So if the host is silent too, the connection is not worth waiting for.
 */
export class SilentPaths {
  readonly #parts: SilentPathsParts
  readonly #asked = new Set<NodeId>()
  readonly #closed = newAbortController()
  #timer: TimerHandle
  #dueMs: number

  constructor(parts: SilentPathsParts) {
    this.#parts = parts
    this.#timer = parts.scheduler.after(lookMs, this.#look)
    this.#dueMs = parts.scheduler.nowMs() + lookMs
  }

  /** Nothing comes back from a member with a direct connection. */
  doubt(peer: NodeId): void {
    if (!this.#asked.has(peer) && !this.#closed.signal.aborted) void this.#ask(peer)
  }

  close(): void {
    this.#closed.abort()
    this.#timer.cancel()
  }

  readonly #look = (): void => {
    const { scheduler, unanswered, probe } = this.#parts
    this.#timer = scheduler.after(lookMs, this.#look)
    const nowMs = scheduler.nowMs()
    const isLate = nowMs > this.#dueMs + lateMsMax
    this.#dueMs = nowMs + lookMs
    for (const { peer, isRelayed } of unanswered(lookMs / 2)) {
      // Its host says nothing about the way through others.
      if (isRelayed) probe(peer)
      else if (!isLate) this.doubt(peer)
    }
  }

  async #ask(peer: NodeId): Promise<void> {
    const { probe, logger } = this.#parts
    this.#asked.add(peer)
    try {
      const { signal } = this.#closed
      if ((await isSilent(peer, signal, this.#parts)) && !signal.aborted) probe(peer)
    } catch (error) {
      const fields = { event: 'task.failed', task: 'knock', peer_id: peer, ...errorFields(error) }
      logger.error(fields, `cannot ask the host of ${peer}`)
    } finally {
      this.#asked.delete(peer)
    }
  }
}
