import { hash } from 'node:crypto'
import {
  type DatabaseClient,
  type HandledKey,
  isNodosumError,
  NodosumError,
  type SqlClient,
} from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import {
  type GivenKey,
  type KeyCaller,
  type KeyedWork,
  keyReusedMessage,
  type OnMocked,
  type RecordedCaller,
} from '@nodosum/messaging/internal'
import type { OutboxDependencies } from '../ports.ts'
import { recordGraceMs } from '../records/job-status.ts'
import { requireTransactions } from '../store/require-shared.ts'

const recordRetryMs = 500
const recordAttemptsMax = 60

type CallerScope = 'caller' | 'headers'

interface IdempotencyKeysDependencies
  extends Pick<OutboxDependencies, 'store' | 'self' | 'options' | 'scheduler'> {
  nowMs(): number
  onError(error: unknown): void
}

/** Persistent idempotency keys, which deduplicate messages across restarts. */
export class IdempotencyKeys {
  readonly #dependencies: IdempotencyKeysDependencies

  constructor(dependencies: IdempotencyKeysDependencies) {
    this.#dependencies = dependencies
  }

  /** Like `onceForCall`, for work that has no caller. */
  once(handled: GivenKey, run: () => unknown): Promise<void> {
    const caller = { name: '', headers: undefined }
    return this.onceForCall(handled, { caller, run, repeat: () => undefined })
  }

  /**
   * Runs the work and then records its key, or treats it as a repeat if the key is already recorded.
   *
   * @param reuseError creates the error to throw if the key was recorded with a different fingerprint
   */
  async onceForCall(
    handled: GivenKey,
    work: KeyedWork,
    reuseError: (handled: HandledKey) => Error = keyReusedError,
  ): Promise<void> {
    const { store, nowMs, onError } = this.#dependencies
    const row = this.#rowOf(handled)
    const known = await store.fingerprintOf(row.application, row.key, this.#sinceMs)
    if (known === handled.fingerprint)
      return void (await work.repeat(await this.#firstCallerOf(row)))
    if (known !== null) throw reuseError(handled)
    await work.run()
    const { caller } = work
    if (caller === null) return
    // The handler has finished, so a failed write must not fail the delivery.
    await this.#persist(async () => {
      const times = { nowMs: nowMs(), sinceMs: this.#sinceMs }
      // This comes first, so that a repeat which finds the key also finds its caller.
      for (const each of callerRowsOf(row, caller)) await store.recordKey(each, times)
      await store.recordKey(row, times)
    }).catch(onError)
  }

  /** Stores the result of a key's job for a little longer than the key, which is recorded afterwards. */
  async keepResult(handled: GivenKey, result: string): Promise<void> {
    const { store, options, nowMs, onError } = this.#dependencies
    const record = {
      id: this.#resultIdOf(handled),
      name: 'outcome',
      value: JSON.stringify({ fingerprint: handled.fingerprint, result }),
      expiresMs: Math.ceil(nowMs() + options.idempotencyWindowMs + recordGraceMs),
    }
    await this.#persist(() => store.records.write(record, true)).catch(onError)
  }

  async resultOf(handled: GivenKey): Promise<string | undefined> {
    const { store, nowMs } = this.#dependencies
    const [record] = await store.records.read(this.#resultIdOf(handled))
    if (record === undefined || record.expiresMs <= nowMs()) return undefined
    const { fingerprint, result } = JSON.parse(record.value) as Record<string, string>
    return fingerprint === handled.fingerprint ? result : undefined
  }

  /** It is longer than any message id, so no lookup of a job finds the record. */
  #resultIdOf(handled: GivenKey): string {
    const { application, key } = this.#rowOf(handled)
    return `key ${hash('sha256', JSON.stringify([application, key]))}`
  }

  /** Waits out a short outage of a shared store, because a duplicate can start on another worker after the ack. */
  async #persist(write: () => unknown): Promise<void> {
    const { store, scheduler } = this.#dependencies
    for (let attempt = 1; ; attempt++) {
      try {
        return void (await write())
      } catch (error) {
        const isOutage = store.shared !== null && isNodosumError(error, 'ERR_NODOSUM_STORE_FAILED')
        if (!isOutage || attempt === recordAttemptsMax) throw error
        await sleep(scheduler, recordRetryMs)
      }
    }
  }

  /** Whether the key is recorded. @param pinnedTo the node id, for a pinned key */
  async has(application: string, key: string, pinnedTo?: string): Promise<boolean> {
    const scope = this.#scopeOf(application, pinnedTo)
    try {
      return (await this.#dependencies.store.fingerprintOf(scope, key, this.#sinceMs)) !== null
    } catch (error) {
      // The row exists; only its fingerprint cannot be decrypted.
      if (isNodosumError(error, 'ERR_NODOSUM_PAYLOAD_KEY_MISSING')) return true
      throw error
    }
  }

  /** See `Outbox.firstTimeOfKey`. */
  async firstTime(
    transaction: DatabaseClient,
    handled: GivenKey,
    onMocked?: OnMocked,
  ): Promise<boolean> {
    const { store, nowMs } = this.#dependencies
    const transactions = requireTransactions(store, 'context.firstTime(transaction)')
    const times = { nowMs: nowMs(), sinceMs: 0 }
    const row = this.#rowOf(handled)
    const record = async (each: HandledKey): Promise<string | null> => {
      const first = await store.recordKey(each, times, transaction as SqlClient)
      if (first === null)
        onMocked?.(() => transactions.undoMockedRecord(each.application, { key: each.key }))
      return first
    }
    const known = await record(row)
    if (known !== null && known !== handled.fingerprint) throw keyReusedError(handled)
    const { caller = null } = handled
    if (caller === null) return known === null
    if (known === null) {
      for (const each of callerRowsOf(row, caller)) await record(each)
      return true
    }
    // Only a write can use the transaction, and a read outside it could wait for the pool forever.
    if (caller.headers !== undefined) {
      // The empty hash stands for a missing row, so that a stranger's headers cannot lock out the first caller.
      const headers = await record(callerRowOf(row, 'headers', ''))
      if (headers && headers !== caller.headers) throw keyReusedError(handled, 'headers')
    }
    const name = await record(callerRowOf(row, 'caller', caller.name))
    if (name !== null && name !== caller.name) throw keyReusedError(handled)
    return false
  }

  async #firstCallerOf(row: HandledKey): Promise<RecordedCaller> {
    const read = (scope: CallerScope): Promise<string | null> =>
      this.#dependencies.store.fingerprintOf(callerScopeOf(row, scope), row.key, this.#sinceMs)
    const name = (await read('caller')) ?? undefined
    return name ? { name } : { name, headers: (await read('headers')) || undefined }
  }

  #rowOf({ application, key, fingerprint, isPinned }: GivenKey): HandledKey {
    const scope = this.#scopeOf(application, isPinned ? this.#dependencies.self : undefined)
    return { application: scope, key, fingerprint }
  }

  /** Appends the node id for a pinned key. Application names have no spaces, so scopes cannot collide. */
  #scopeOf(application: string, pinnedTo: string | undefined): string {
    const isShared = this.#dependencies.store.shared !== null
    return isShared && pinnedTo !== undefined ? `${application} ${pinnedTo}` : application
  }

  get #sinceMs(): number {
    return this.#dependencies.nowMs() - this.#dependencies.options.idempotencyWindowMs
  }
}

/** Each hash of a key's caller has a row of its own, because earlier releases compare a fingerprint as a whole. */
function callerRowOf(row: HandledKey, scope: CallerScope, fingerprint: string): HandledKey {
  return { application: callerScopeOf(row, scope), key: row.key, fingerprint }
}

function callerScopeOf({ application }: HandledKey, scope: CallerScope): string {
  return `${application} (${scope})`
}

/** An empty hash gets no row, so that a job without headers costs one write. */
function callerRowsOf(row: HandledKey, { name, headers }: KeyCaller): HandledKey[] {
  if (name !== '') return [callerRowOf(row, 'caller', name)]
  return headers ? [callerRowOf(row, 'headers', headers)] : []
}

function keyReusedError(key: HandledKey, differs: 'call' | 'headers' = 'call'): NodosumError {
  return new NodosumError('ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED', keyReusedMessage(key, differs))
}
