import {
  type AbortSignal,
  BoundedMap,
  errorFields,
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
  newAbortController,
  type Random,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import type { Change } from '../core/attempt.ts'
import { LeaseExpiry } from '../core/lease-expiry.ts'
import { decodeLease, encodeLease, type LeaseRecord, lockKey } from '../core/lease-record.ts'
import { graceClaim } from '../core/lock-grace.ts'
import type { Versioned } from '../core/voter.ts'
import type { QuorumOptions } from '../options.ts'
import type { Registers } from './registers.ts'

/** A lock that this node has. */
export interface Lease {
  readonly name: string
  /** The fencing token: a safe integer that grows with each holder. Store it in 64 bits. */
  readonly token: number
  /**
   * Aborts when the lock is lost, before anybody else can have it; unless this process stands still at
   * that moment. Then only the token protects.
   */
  readonly signal: AbortSignal
  /** Gives the lock to whoever waits. Never rejects; idempotent. */
  release(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

/** A lock that this node has. */
export interface HeldLock {
  readonly name: string
  readonly token: number
  readonly sinceMs: number
}

/** What locks need of their surroundings. */
export interface LocksParts {
  readonly self: NodeId
  /** A name that no other process ever has, such as a boot id. */
  readonly process: string
  readonly registers: Pick<Registers, 'change'>
  /** Tells the other nodes that a lock is free, so that they need not wait for their next look. */
  readonly onReleased: (name: string) => void
  readonly options: QuorumOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/** A lease is renewed so many times before it is over. */
const renewalsPerLease = 3

/** Contended locks whose expiry is tracked between calls. An evicted one is learned again from the voters. */
const expiriesMax = 1_024

/** Locks with leases, on registers. */
export class Locks {
  readonly #parts: LocksParts
  readonly #held = new Map<string, HeldLease>()
  /** Whoever waits for a lock, by its name. */
  readonly #waiting = new Map<string, Set<() => void>>()
  /** Outlives a call, so that callers with short timeouts do not each start the wait again. */
  readonly #expiries = new BoundedMap<string, LeaseExpiry>(expiriesMax)
  readonly #closed = newAbortController()
  #claims = 0
  #hasLoggedGrace = false

  constructor(parts: LocksParts) {
    this.#parts = parts
  }

  /** The locks that this node has. */
  held(): readonly HeldLock[] {
    return [...this.#held.values()].map(({ name, token, sinceMs }) => ({ name, token, sinceMs }))
  }

  countTables(tables: TableSizes): void {
    tables.add('lease_expiries', this.#expiries)
  }

  /** Somebody has released a lock. One of those who wait here looks; the next one when that one is done. */
  released(name: string): void {
    const [look] = this.#waiting.get(name) ?? []
    look?.()
  }

  /**
   * Waits for a lock and takes it.
   *
   * @throws `NO_QUORUM` when no majority of the voters answers; `CANCELLED`; `SHUT_DOWN`; and what
   *   registers throw
   */
  async acquire(name: string, signal?: AbortSignal): Promise<Lease> {
    const { self, process, options, scheduler } = this.#parts
    this.#claims += 1
    const claim = `${process}.${this.#claims}`
    const expiry = this.#expiries.get(name) ?? new LeaseExpiry()
    for (;;) {
      this.#checkGoesOn(name, signal)
      // It is here, so the voters have nothing to tell.
      if (this.#held.has(name)) {
        await this.#pause(name, options.waitMaxMs, signal)
        continue
      }
      let waitMs = 0
      const startMs = scheduler.nowMs()
      const take: Change = (current, ageMs = 0) => {
        const { version, value } = current
        const lease = value === null ? null : decodeLease(value)
        waitMs = lease === null ? 0 : expiry.waitMs(lease, current, ageMs, scheduler.nowMs())
        // Taken by a call before, whose end was not known: renewed, because its time runs since then.
        if (lease?.claim === claim) return value as Uint8Array
        if (waitMs > 0) return undefined
        return encodeLease({
          holder: self,
          claim,
          token: version + 1,
          leaseMs: options.leaseMs,
          sinceMs: Math.floor(scheduler.wallMs()),
        })
      }
      const taken = await this.#change(name, take)
      const record = taken?.value == null ? null : decodeLease(taken.value)
      if (record?.claim === claim) {
        this.#expiries.delete(name)
        const lease = new HeldLease(name, record, startMs, this.#parts, () => {
          if (this.#held.get(name) === lease) this.#held.delete(name)
        })
        this.#held.set(name, lease)
        if (!this.#closed.signal.aborted && signal?.aborted !== true) return lease
        await lease.release()
        continue
      }
      if (record?.claim === graceClaim) this.#logGrace(name, waitMs)
      this.#expiries.setNewest(name, expiry)
      await this.#pause(name, Math.min(waitMs, options.waitMaxMs), signal)
    }
  }

  /** Releases what this node has. */
  async close(): Promise<void> {
    this.#closed.abort()
    for (const waiting of [...this.#waiting.values()]) for (const look of [...waiting]) look()
    await Promise.all([...this.#held.values()].map((lease) => lease.release()))
  }

  /** Null when it is not known what the register is: the next look tells. */
  async #change(name: string, take: Change): Promise<Versioned | null> {
    try {
      return (await this.#parts.registers.change(lockKey(name), take)).now
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_QUORUM_UNKNOWN')) return null
      throw error
    }
  }

  #logGrace(name: string, waitMs: number): void {
    if (this.#hasLoggedGrace) return
    this.#hasLoggedGrace = true
    const message = `lock ${name} is delayed by ${Math.ceil(waitMs)} ms: the voters started with empty disks, so an earlier holder may still have it`
    this.#parts.logger.info({ event: 'lock.delayed', lock: name }, message)
  }

  #checkGoesOn(name: string, signal: AbortSignal | undefined): void {
    if (this.#closed.signal.aborted) {
      throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', `lock ${name}: this node is closed`)
    }
    if (signal?.aborted !== true) return
    const message = `lock ${name}: the caller no longer waits for it`
    throw new NodosumError('ERR_NODOSUM_CANCELLED', message, { cause: signal.reason })
  }

  /** Ends early when the lock is released, or nobody wants it any more. */
  #pause(name: string, longestMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { scheduler, random } = this.#parts
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(name) ?? new Set()
      this.#waiting.set(name, waiting)
      const end = (): void => {
        timer.cancel()
        signal?.removeEventListener('abort', end)
        waiting.delete(end)
        if (waiting.size === 0) this.#waiting.delete(name)
        resolve()
      }
      const timer = scheduler.after(longestMs * (0.5 + random.float() / 2), end)
      waiting.add(end)
      signal?.addEventListener('abort', end, { once: true })
      // The caller may have cancelled while the voters were being asked.
      if (signal?.aborted === true) end()
    })
  }
}

class HeldLease implements Lease {
  readonly name: string
  readonly token: number
  readonly sinceMs: number
  readonly signal: AbortSignal
  readonly #record: LeaseRecord
  readonly #parts: LocksParts
  readonly #ended: () => void
  readonly #lost = newAbortController()
  #renewal: TimerHandle
  #end: TimerHandle
  #releasing: Promise<void> | null = null

  /** @param startMs before the lock was taken: from then on, others count its time */
  constructor(
    name: string,
    record: LeaseRecord,
    startMs: number,
    parts: LocksParts,
    ended: () => void,
  ) {
    this.name = name
    this.token = record.token
    this.sinceMs = record.sinceMs
    this.signal = this.#lost.signal
    this.#record = record
    this.#parts = parts
    this.#ended = ended
    this.#end = this.#endsAt(startMs)
    this.#renewal = this.#renewsNext()
  }

  release(): Promise<void> {
    this.#releasing ??= this.#release()
    return this.#releasing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }

  async #release(): Promise<void> {
    const { registers, onReleased, logger } = this.#parts
    const wasHeld = !this.signal.aborted
    this.#over('it was released')
    if (!wasHeld) return
    try {
      const free = ({ value }: Versioned): null | undefined =>
        this.#isOwn(value) ? null : undefined
      await registers.change(lockKey(this.name), free, { isMaintenance: true })
      onReleased(this.name)
    } catch (error) {
      const fields = { event: 'lock.kept', lock: this.name, ...errorFields(error) }
      logger.warn(
        fields,
        `lock ${this.name} could not be released, and is free when its lease ends`,
      )
    }
  }

  #endsAt(startMs: number): TimerHandle {
    const { scheduler } = this.#parts
    return scheduler.after(startMs + this.#record.leaseMs - scheduler.nowMs(), () => {
      this.#isLostBecause('no majority of the voters has confirmed it in time')
    })
  }

  #renewsNext(): TimerHandle {
    const pauseMs = this.#record.leaseMs / renewalsPerLease
    return this.#parts.scheduler.after(pauseMs, () => void this.#renew())
  }

  async #renew(): Promise<void> {
    const { registers, scheduler, logger } = this.#parts
    const startMs = scheduler.nowMs()
    try {
      const same = ({ value }: Versioned): Uint8Array | undefined =>
        this.#isOwn(value) ? (value as Uint8Array) : undefined
      const { now } = await registers.change(lockKey(this.name), same, { isMaintenance: true })
      if (this.signal.aborted) return
      if (!this.#isOwn(now.value)) return this.#isLostBecause('somebody else has it')
      this.#end.cancel()
      this.#end = this.#endsAt(startMs)
    } catch (error) {
      if (this.signal.aborted) return
      const fields = { event: 'lock.not_renewed', lock: this.name, ...errorFields(error) }
      logger.warn(fields, `lock ${this.name} could not be renewed yet`)
    }
    this.#renewal = this.#renewsNext()
  }

  #isOwn(value: Uint8Array | null): boolean {
    return value !== null && decodeLease(value)?.claim === this.#record.claim
  }

  #isLostBecause(why: string): void {
    const message = `lock ${this.name} is lost: ${why}`
    this.#parts.logger.warn({ event: 'lock.lost', lock: this.name }, message)
    this.#over(message)
  }

  #over(why: string): void {
    this.#end.cancel()
    this.#renewal.cancel()
    this.#ended()
    if (!this.signal.aborted) this.#lost.abort(new NodosumError('ERR_NODOSUM_LOCK_LOST', why))
  }
}
