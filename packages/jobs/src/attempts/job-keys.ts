import type { MessageStore } from '@nodosum/kernel'
import type { Group } from '@nodosum/kernel/internal'
import {
  isPinnedId,
  type JobKey,
  type KeyedWork,
  type ScopedKey,
} from '@nodosum/messaging/internal'
import type { IdempotencyKeys } from '../engine/idempotency-keys.ts'
import { JobReporter } from '../waiters/job-reporter.ts'
import type { Attempt } from './attempt.ts'
import type { OutputDependencies } from './attempt-outputs.ts'
import type { KeyReservations } from './key-reservations.ts'

/** The idempotency key of a job that has arrived. */
export interface ArrivedKey {
  readonly key: JobKey
  /** The group within which the key has its owner. */
  readonly group: Group | null
  /** Whether the job was routed to that owner. */
  readonly isAtOwner: boolean
  /**
   * Calls `run` unless this node's memory has a call with the key. Resolves with that call's result, if it was copied.
   *
   * @param isCopied whether the key must be copied to its next owner
   */
  deduplicate(run: () => Promise<void>, isCopied: boolean): Promise<unknown>
}

interface JobKeysDependencies
  extends Pick<OutputDependencies, 'scheduler' | 'channel' | 'results'> {
  readonly reservations: KeyReservations
  readonly stored: {
    readonly store: MessageStore | null
    readonly outbox: { readonly keys: IdempotencyKeys } | null
    onceForKey(key: ScopedKey, work: KeyedWork): Promise<void>
  }
}

/**
 * Runs a job's handler once per idempotency key. The key passes this node's memory, its owner and the store, in that
 * order. A job that repeats a key gets the result of the first.
 */
export class JobKeys {
  readonly #dependencies: JobKeysDependencies

  constructor(dependencies: JobKeysDependencies) {
    this.#dependencies = dependencies
  }

  once(attempt: Attempt, arrived: ArrivedKey, call: KeyedWork): Promise<unknown> {
    const { reservations, stored } = this.#dependencies
    const { id, terms } = attempt
    const { key, group, isAtOwner } = arrived
    const scoped = { ...key, isPinned: isPinnedId(id) }
    reservations.supersede(id)
    const once = (handle: () => unknown): Promise<unknown> => {
      const run = (): Promise<void> => stored.onceForKey(scoped, withRun(call, handle))
      // A job for a named node has no owner.
      if (!isAtOwner && !terms?.isKeyImplied) return arrived.deduplicate(run, false)
      return arrived.deduplicate(
        () => reservations.run({ ...key, id, group, isAtOwner }, withRun(call, run)),
        !stored.store?.shared,
      )
    }
    if (terms?.features?.isKept !== true) return once(() => call.run())
    let hasRun = false
    return once(async () => {
      hasRun = true
      await call.run()
      await this.#keepResult(scoped, attempt)
    }).then((copied) =>
      hasRun || call.caller === null
        ? undefined
        : this.#repeatResult(scoped, attempt, copied as string | undefined),
    )
  }

  /** This comes before the key is recorded, so that a job which finds the key also finds the result. */
  async #keepResult(key: ScopedKey, { application, method, result }: Attempt): Promise<void> {
    const { stored, results } = this.#dependencies
    if (result === undefined) return
    if (stored.outbox !== null) await stored.outbox.keys.keepResult(key, result)
    else results.add(cacheIdOf(key), { application, method, result })
  }

  async #repeatResult(key: ScopedKey, attempt: Attempt, copied: string | undefined): Promise<void> {
    const { stored, results, scheduler, channel } = this.#dependencies
    const { id, application, method } = attempt
    const result =
      results.get(cacheIdOf(key))?.result ?? copied ?? (await stored.outbox?.keys.resultOf(key))
    if (result === undefined) return
    results.add(id, { application, method, result })
    if (attempt.state === 'ended') return
    await new JobReporter(id, { scheduler, channel, holder: () => attempt.holder.peer }).finish(
      result,
    )
  }
}

function withRun(call: KeyedWork, run: () => unknown): KeyedWork {
  return {
    get caller() {
      return call.caller
    },
    run,
    repeat: (firstCaller, first) => call.repeat(firstCaller, first),
  }
}

function cacheIdOf({ application, key, fingerprint }: ScopedKey): string {
  return `${application} ${fingerprint} ${key}`
}
