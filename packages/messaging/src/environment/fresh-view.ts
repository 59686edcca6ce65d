import { type ApplicationId, isNodosumError, type NodeId, NodosumError } from '@nodosum/kernel'
import { limitReached } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import type { NodeContext } from '../base/node-context.ts'
import type { Waits } from '../base/waits.ts'

/** Holds back a client's calls while its list of members may be out of date. A member's calls never wait. */
export class FreshView {
  /** Set while a closing client waits for its accepted messages. New calls fail with this error. */
  closing: NodosumError | null = null
  /** Whether this node has broadcast, which a member that it does not know yet would have missed. */
  hasBroadcast = false
  readonly #node: NodeContext
  readonly #waits: Waits
  #waiting = 0

  constructor(node: NodeContext, waits: Waits) {
    this.#node = node
    this.#waits = waits
  }

  /** Whether a call must go through `whenFresh`. This includes waiting behind earlier calls, to keep their order. */
  get isStale(): boolean {
    const { client } = this.#node.directory
    return this.#waiting > 0 || this.closing !== null || client?.isStale === true || this.#isLate
  }

  /** Whether the client has no list because a member is slow to respond, rather than absent. */
  get #isLate(): boolean {
    return this.#node.directory.client?.problem?.details.isPeerSlow === true
  }

  /** Call this when a member announces a drain on its session. Its replacement may be newer than a client's list. */
  memberDraining(peer: NodeId): void {
    const { directory } = this.#node
    if (directory.client === undefined) return
    const member = directory.processes?.().find(({ nodeId }) => nodeId === peer)
    if (member?.applications?.some((id) => directory.candidates(id as ApplicationId).length === 0))
      void directory.client.refresh?.()
  }

  /**
   * Delays a client's result until the transport has had its turn to write. A script may block right after a send,
   * and find its connections closed when it continues.
   */
  whenWritten<Result>(sent: Promise<Result>): Promise<Result> {
    const { directory, scheduler } = this.#node
    if (directory.client === undefined) return sent
    // The session flushes at the end of this turn, and HTTP/2 in the next.
    return sent.then(
      (result) =>
        new Promise((resolve) =>
          scheduler.immediate(() => scheduler.immediate(() => resolve(result))),
        ),
    )
  }

  /**
   * Waits for a current list, and then calls `run` with the time that is left. Calls continue in order.
   * With `run`, it also waits for a member that is slow to send its list.
   *
   * @throws `NOT_CONNECTED` after `timeoutMs`, `CANCELLED`, `LIMIT_PENDING`, `SHUT_DOWN`
   */
  async whenFresh<Result = void>(
    timeoutMs: number,
    signal: AbortSignal | undefined,
    run?: (leftMs: number) => Result | Promise<Result>,
  ): Promise<Result> {
    if (this.closing !== null) throw this.closing
    const { directory, options, scheduler } = this.#node
    const { client } = directory
    const endMs = scheduler.nowMs() + timeoutMs
    if (this.#waiting >= options.waitingSendsMax) {
      const limit = messagingLimit('waitingSendsMax', options.waitingSendsMax)
      const message = 'too many calls are waiting for the list of members'
      throw limitReached('ERR_NODOSUM_LIMIT_PENDING', message, limit)
    }
    this.#waiting += 1
    try {
      const awaitsMember = (): boolean => run !== undefined && this.#isLate && this.closing === null
      do {
        const refreshed = client?.isStale || awaitsMember() ? client?.refresh?.() : undefined
        await this.#waits.during(refreshed ?? Promise.resolve(), endMs - scheduler.nowMs(), signal)
      } while (awaitsMember() && client?.refresh !== undefined)
    } catch (error) {
      if (!isNodosumError(error, 'ERR_NODOSUM_NOT_CONNECTED')) throw error
      const message = `this client reaches no member: none has responded within ${Math.round(timeoutMs)} ms`
      throw client?.problem ?? new NodosumError('ERR_NODOSUM_NOT_CONNECTED', message)
    } finally {
      this.#waiting -= 1
    }
    return (await run?.(Math.max(1, Math.ceil(endMs - scheduler.nowMs())))) as Result
  }
}
