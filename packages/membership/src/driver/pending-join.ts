import { NodosumError } from '@nodosum/kernel'
import { UnblockedClock } from '@nodosum/kernel/internal'
import type { Refusal } from '../core/effects.ts'
import { joinRefused } from './join-errors.ts'
import type { NodeSearch } from './node-search.ts'
import type { MembershipServiceOptions } from './service-options.ts'

/** Waits until this node is in a cluster, is refused, runs out of time, or the caller aborts. */
export class PendingJoin {
  #outcome: { resolve(): void; reject(error: NodosumError): void } | null = null
  readonly #settings: MembershipServiceOptions
  readonly #search: NodeSearch

  constructor(settings: MembershipServiceOptions, search: NodeSearch) {
    this.#settings = settings
    this.#search = search
  }

  get isPending(): boolean {
    return this.#outcome !== null
  }

  /** @param begin starts the protocol, which may form a cluster before it returns */
  async run(
    { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
    begin: () => void,
  ): Promise<void> {
    const joined = new Promise<void>((resolve, reject) => {
      this.#outcome = { resolve, reject }
    })
    const abort = (): void => {
      this.fail(new NodosumError('ERR_NODOSUM_CANCELLED', 'joining was aborted'))
    }
    signal?.addEventListener('abort', abort, { once: true })
    if (signal?.aborted) abort()
    const clock = new UnblockedClock(this.#settings.scheduler)
    const timer = clock.after(timeoutMs, () => this.fail(this.#search.timeoutError(timeoutMs)))
    try {
      begin()
      await joined
    } finally {
      timer.cancel()
      clock.stop()
      signal?.removeEventListener('abort', abort)
      this.#outcome = null
    }
  }

  formed(): void {
    this.#outcome?.resolve()
  }

  fail(error: NodosumError): void {
    this.#outcome?.reject(error)
  }

  /** A refusal ends the wait, unless the cluster is only full. */
  refused(refusal: Refusal): void {
    const error = joinRefused(refusal)
    const fields = { event: 'join.refused', peer_id: refusal.from, code: refusal.code }
    this.#settings.logger.warn(fields, error.message)
    this.#search.detail = error.message
    if (refusal.code !== 'full') this.fail(error)
  }
}
