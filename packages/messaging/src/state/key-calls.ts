import { type Clock, type ErrorCode, NodosumError } from '@nodosum/kernel'
import { type IdleWatch, isThenable } from '@nodosum/kernel/internal'
import { type AsyncScope, captureScope } from '../base/current-handler.ts'
import type { Entry, EntryTable } from './entry-table.ts'
import type { StateCounters, StateEntry } from './types.ts'
import { type Backup, EntryHandle, type ValueSource } from './value-source.ts'

/** Longer than failure detection usually takes, so that a call outlasts a dead peer. */
export const waitMs = 10_000
const waitingPerKeyMax = 1_024
export const waitingMax = 65_536

/** The handler on whose behalf a key is used. */
export interface Caller {
  /** True for a message, which has no deadline and is never repeated. It waits while the key's queue advances. */
  isPatient?(): boolean
  isAborted(): boolean
  /** Whether the key stays on this node for the handler, whoever owns it now. */
  hasReservation?(): boolean
  /** Ends a wait for the key's handover or `unload`, which is not the handler's own time. */
  waitedSince?(sinceMs: number): void
  toError(rejection: NodosumError): Error
}

export interface KeyCall {
  readonly key: string
  readonly caller: Caller | null
  run(entry: StateEntry<unknown>): unknown
  resolve(result: unknown): void
  reject(error: unknown): void
}

interface WaitingCall extends KeyCall {
  readonly untilMs: number
  /** False if it only waits for earlier calls. */
  readonly awaitsMove: boolean
  /** Restores the caller's async context, which would otherwise be that of the key's previous call. */
  readonly scope: AsyncScope
}

/** The call of a message whose key is on another node. */
export interface MovedCall extends KeyCall {
  readonly scope: AsyncScope
  /** Rejects the call with `NOT_OWNER`. */
  giveUp(): void
}

type End = { readonly result: unknown } | { readonly error: unknown }

/** `claiming`: this node owns the key, but a peer may still hold it. */
export type KeyStatus = 'held' | 'claiming' | 'moved' | 'closed'

interface KeyCallsDependencies {
  readonly application: string
  readonly table: EntryTable
  readonly counters: StateCounters
  readonly idleWatch: IdleWatch
  readonly clock: Clock
  readonly source: ValueSource
  status(key: string): KeyStatus
  /** Invalidates or suspends the entries if this node may have been away. */
  checkAbsence(): void
  /** Whether a peer may have taken keys although they were locked. */
  isInDoubt(): boolean
  /** Describes what a `claiming` key is waiting for. */
  obstacle(key: string): string
  borrow(call: MovedCall): void
  /** Is told why an entry is discarded. */
  discarded(error: unknown): void
}

/** Runs the calls of each key one at a time, in order of arrival. */
export class KeyCalls {
  /** The number of entries that were invalidated because a callback threw. */
  discarded = 0
  waiting = 0
  readonly #queues = new Map<string, WaitingCall[]>()
  /** When each pending `load` or callback started, oldest first. Bounded by the locked entries. */
  readonly #startedMs = new Map<string, number>()
  readonly #deps: KeyCallsDependencies

  constructor(deps: KeyCallsDependencies) {
    this.#deps = deps
  }

  /** Returns the ages of the loads and callbacks that have run for longer than other calls wait, oldest first. */
  stuckMs(): number[] {
    const nowMs = this.#deps.clock.nowMs()
    return [...this.#startedMs.values()].map((ms) => nowMs - ms).filter((ms) => ms >= waitMs)
  }

  submit(call: KeyCall): void {
    const { key } = call
    const { table } = this.#deps
    const status = this.#statusOf(call)
    if (status === 'moved' || status === 'closed') return this.#rejectAs(call, status)
    const queue = this.#queues.get(key)
    const entry = table.live(key)
    if (entry?.isLeaving) table.unloader?.hurry(entry)
    if (status === 'held' && queue === undefined && entry?.isLocked !== true) {
      this.#start(call, entry)
      // A synchronous callback may have queued another call for its own key.
      return this.#advance(key, false)
    }
    if (this.waiting >= waitingMax) {
      return this.#reject(call, 'ERR_NODOSUM_OVERLOAD', `${waitingMax} calls are waiting`)
    }
    if ((queue?.length ?? 0) >= waitingPerKeyMax) {
      return this.#reject(
        call,
        'ERR_NODOSUM_OVERLOAD',
        `${waitingPerKeyMax} calls are waiting for this key`,
      )
    }
    this.#enqueue(call, 'push', status === 'claiming' || entry?.isLeaving === true)
  }

  /** Starts or rejects the waiting calls whose status has changed or whose time is up. */
  review(): void {
    const { clock, table } = this.#deps
    const nowMs = clock.nowMs()
    for (const [key, queue] of [...this.#queues]) {
      this.#advance(key, false)
      // An `unload` is repeated until it succeeds, and nobody would repeat a message.
      const isAdvancing =
        table.get(key)?.isLeaving || nowMs - (this.#startedMs.get(key) ?? -Infinity) < waitMs
      for (let at = 0; (queue[at]?.untilMs ?? Infinity) <= nowMs;) {
        if (isAdvancing && queue[at]?.caller?.isPatient?.()) {
          at += 1
          continue
        }
        const entry = table.get(key)
        const user = entry?.isLeaving ? 'its unload' : 'an earlier call'
        const reason = entry?.isLocked ? `${user} is still using it` : this.#deps.obstacle(key)
        const message = `the key was not free within ${waitMs} ms: ${reason}`
        this.#reject(this.#shift(key, queue, at), 'ERR_NODOSUM_STATE_UNAVAILABLE', message)
      }
    }
  }

  /** Call when an entry has been unloaded. */
  resume(key: string): void {
    this.#advance(key, false)
  }

  close(): void {
    for (const [key, queue] of this.#queues) {
      while (queue.length > 0) this.#rejectAs(this.#shift(key, queue), 'closed')
    }
  }

  #statusOf({ key, caller }: KeyCall): KeyStatus {
    const status = this.#deps.status(key)
    return status !== 'held' && caller?.hasReservation?.() ? 'held' : status
  }

  #enqueue(call: KeyCall, end: 'push' | 'unshift', awaitsMove: boolean): void {
    const queue = this.#queues.getOrInsert(call.key, [])
    queue[end]({
      untilMs: this.#deps.clock.nowMs() + waitMs,
      awaitsMove,
      scope: captureScope(),
      ...call,
    })
    this.waiting += 1
  }

  #shift(key: string, queue: WaitingCall[], at = 0): WaitingCall {
    if (queue.length === 1) this.#queues.delete(key)
    this.waiting -= 1
    const call = (at === 0 ? queue.shift() : queue.splice(at, 1)[0]) as WaitingCall
    if (call.awaitsMove) call.caller?.waitedSince?.(call.untilMs - waitMs)
    return call
  }

  /**
   * @param wasLocked the key was locked until now, so no peer has it. Its queue then finishes here even if
   * the key has moved, because a one-way message cannot be rerouted once its handler has started.
   */
  #advance(key: string, wasLocked: boolean): void {
    for (let queue = this.#queues.get(key); queue !== undefined; queue = this.#queues.get(key)) {
      const status = this.#statusOf(queue[0] as WaitingCall)
      const entry = this.#deps.table.live(key)
      if (entry?.isLeaving) this.#deps.table.unloader?.hurry(entry)
      if (entry?.isLocked) return
      const isStillHere = wasLocked && entry !== undefined && !this.#deps.isInDoubt()
      const mayRun = status === 'held' || (status === 'moved' && isStillHere)
      if (status === 'claiming') return
      const call = this.#shift(key, queue)
      if (!mayRun) this.#rejectAs(call, status)
      else if (call.caller?.isAborted())
        this.#reject(call, 'ERR_NODOSUM_CANCELLED', 'the caller cancelled or timed out')
      else call.scope.runInAsyncScope(() => this.#start(call, entry))
    }
  }

  #start(call: KeyCall, known: Entry | undefined): void {
    const { table } = this.#deps
    const entry = known ?? table.add(call.key)
    if (entry === null) {
      return this.#reject(call, 'ERR_NODOSUM_OVERLOAD', `all ${table.max} entries are in use`)
    }
    table.lock(entry)
    if (entry.isLoaded) this.#run(call, entry)
    else this.#load(call, entry)
  }

  #load(call: KeyCall, entry: Entry): void {
    const { table, counters } = this.#deps
    counters.loads += 1
    this.#settle(
      call.key,
      () => this.#deps.source.load(call.key),
      (value) => {
        entry.value = value
        entry.isLoaded = !entry.isStale && !this.#deps.isInDoubt()
        if (entry.isLoaded) return this.#run(call, entry)
        // Another node may have changed the source since `load` read it.
        table.unlock(entry)
        this.#enqueue(call, 'unshift', true)
      },
      (error) => {
        table.unlock(entry)
        call.reject(error)
      },
    )
  }

  #run(call: KeyCall, entry: Entry): void {
    const { counters, source } = this.#deps
    counters.uses += 1
    const handle = new EntryHandle(entry.value)
    let backup: Backup = null
    this.#settle(
      call.key,
      () => {
        backup = source.backUp(handle.value)
        return call.run(handle)
      },
      (result) => this.#accept(call, entry, handle, backup, { result }),
      (error) =>
        source.isDeclared(error)
          ? this.#accept(call, entry, handle, backup, { error })
          : this.#fail(call, entry, handle, backup, error),
    )
  }

  /** Keeps the changes of a callback that has ended as it meant to, unless they are refused. */
  #accept(call: KeyCall, entry: Entry, handle: EntryHandle, backup: Backup, end: End): void {
    const keep = (): void => {
      this.#release(call, entry, handle, backup)
      if ('error' in end) call.reject(end.error)
      else call.resolve(end.result)
    }
    if (backup === null) return keep()
    this.#settle(
      call.key,
      () => this.#deps.source.check(handle, backup),
      keep,
      (refusal) => this.#fail(call, entry, handle, backup, 'error' in end ? end.error : refusal),
    )
  }

  #fail(call: KeyCall, entry: Entry, handle: EntryHandle, backup: Backup, error: unknown): void {
    if (!this.#deps.source.recover(handle, backup)) this.#discard(entry, error)
    this.#release(call, entry, handle, backup)
    call.reject(error)
  }

  /** Stores what the callback has left. Rejects the call if the value has no valid time of expiry. */
  #release(call: KeyCall, entry: Entry, handle: EntryHandle, backup: Backup): void {
    const { table } = this.#deps
    const { value, isDeleted } = handle
    entry.value = value
    entry.isLoaded = !isDeleted
    try {
      if (!isDeleted && !entry.isStale) table.expiry?.set(entry, table.expiry.timeOf(value))
    } catch (error) {
      call.reject(error)
      if (!this.#deps.source.recover(handle, backup)) this.#discard(entry, error)
      else if (backup !== null) return this.#release(call, entry, handle, null)
    }
    table.unlock(entry)
    this.#deps.idleWatch.notify()
  }

  #discard(entry: Entry, error: unknown): void {
    this.#deps.discarded(error)
    if (!entry.isStale) this.discarded += 1
    this.#deps.table.invalidate(entry)
  }

  /** Runs user code, and continues synchronously unless it returns a promise. */
  #settle(
    key: string,
    work: () => unknown,
    done: (value: unknown) => void,
    failed: (error: unknown) => void,
  ): void {
    let result: unknown
    try {
      result = work()
    } catch (error) {
      return failed(error)
    }
    if (!isThenable(result)) return done(result)
    this.#startedMs.set(key, this.#deps.clock.nowMs())
    const resume =
      (next: (outcome: unknown) => void) =>
      (outcome: unknown): void => {
        this.#startedMs.delete(key)
        this.#deps.checkAbsence()
        next(outcome)
        this.#advance(key, true)
      }
    Promise.resolve(result).then(resume(done), resume(failed))
  }

  #rejectAs(call: KeyCall, status: KeyStatus): void {
    if (status === 'closed')
      return this.#reject(call, 'ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
    const giveUp = (): void =>
      this.#reject(call, 'ERR_NODOSUM_NOT_OWNER', 'this node does not own the key')
    if (call.caller?.isPatient?.()) this.#deps.borrow({ scope: captureScope(), ...call, giveUp })
    else giveUp()
  }

  #reject(call: KeyCall, code: ErrorCode, reason: string): void {
    this.#deps.counters.rejected += 1
    const error = new NodosumError(
      code,
      `cannot use the state of ${this.#deps.application}: ${reason}`,
    )
    call.reject(call.caller?.toError(error) ?? error)
  }
}
