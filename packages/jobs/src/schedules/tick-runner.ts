import { type AbortSignal, isNodosumError, NodosumError } from '@nodosum/kernel'
import { isTransient, newAbortController, sleep, stuckAfterMs } from '@nodosum/kernel/internal'
import { withLinkedSignal } from '@nodosum/kernel/node/internal'
import type { Definition, ScheduleContext } from './definition.ts'
import type { JobContext, ScheduleDependencies, ScheduleLease } from './ports.ts'
import { finish, jobIdOf, mayRun, StateRegister, type Tick } from './state.ts'

const retryDelayMs = 250

/**
 * Handles the jobs of one schedule. A tick has two jobs if a store that seemed lost returns, so the handler runs
 * under a lock, and only if the register has not recorded its success.
 */
export class TickRunner {
  readonly #definition: Definition
  readonly #handler: (context: ScheduleContext) => unknown
  readonly #dependencies: ScheduleDependencies
  readonly #register: StateRegister
  readonly #closed: AbortSignal
  /** When each running handler started, oldest first. Bounded by the handler concurrency limit. */
  readonly #startedMs = new Map<JobContext, number>()

  constructor(
    definition: Definition,
    handler: (context: ScheduleContext) => unknown,
    dependencies: ScheduleDependencies,
    closed: AbortSignal,
  ) {
    this.#definition = definition
    this.#handler = handler
    this.#dependencies = dependencies
    this.#register = new StateRegister(dependencies.quorum, definition.name)
    this.#closed = closed
  }

  /** When the oldest run on this node started, if it has taken longer than expected. */
  get stuckSinceMs(): number | null {
    const [startedMs] = this.#startedMs.values()
    if (startedMs === undefined) return null
    const { expectedDurationMs = stuckAfterMs } = this.#definition
    const runningMs = this.#dependencies.scheduler.nowMs() - startedMs
    return runningMs > expectedDurationMs ? startedMs : null
  }

  async run(payload: unknown, job: JobContext): Promise<void> {
    const tick = tickOf(this.#definition.name, payload, job)
    const lease = await this.#retry(() => this.#acquire(tick, job.signal), job.signal).catch(
      (error: unknown) => fail(job, error, error),
    )
    if (lease === null) return
    const lock = new TickLock(lease, (signal) => this.#reacquire(tick, signal))
    try {
      await this.#runLocked(tick, job, lock)
      await lock.release()
    } catch (error) {
      await lock.release()
      await fail(job, error, lock.signal.reason)
    }
  }

  /** Resolves with null if the tick has succeeded. */
  async #acquire(tick: Tick, signal: AbortSignal): Promise<ScheduleLease | null> {
    const { name, overlap } = this.#definition
    const lockName = `nodosum.schedule.run/${overlap === 'allow' ? jobIdOf(name, tick) : name}`
    for (;;) {
      const lease = await this.#dependencies.quorum.lock(lockName, { signal })
      let isKept = false
      try {
        if (!mayRun(await this.#register.read(), tick)) return null
        if (signal.aborted) throw signal.reason
        isKept = !lease.signal.aborted
        if (isKept) return lease
      } finally {
        if (!isKept) await lease.release()
      }
    }
  }

  async #reacquire(tick: Tick, signal: AbortSignal): Promise<ScheduleLease> {
    const acquire = (): Promise<ScheduleLease | null> => this.#acquire(tick, signal)
    // Without a shared store, the planner replaces the job of a node that is cut off, so this run has to stop.
    const lease = await (this.#dependencies.hasSharedStore
      ? this.#retry(acquire, signal)
      : acquire())
    if (lease !== null) return lease
    throw new NodosumError('ERR_NODOSUM_LOCK_LOST', 'another node has finished this tick')
  }

  async #runLocked(tick: Tick, job: JobContext, lock: TickLock): Promise<void> {
    this.#startedMs.set(job, this.#dependencies.scheduler.nowMs())
    try {
      // An operator ends a run because it hangs, so the next one does not wait for its handler.
      const ended = new Promise<never>((_, reject) => {
        this.#dependencies.jobs.onStop?.(job, () => reject(job.signal.reason as Error))
        lock.signal.addEventListener('abort', () => {
          if (isRevocation(lock.signal.reason)) reject(lock.signal.reason as Error)
        })
      })
      const call = Promise.race([this.#call(tick, job, lock.signal), ended])
      if (this.#definition.retry.handlerTimeoutMs === undefined) await call
      else {
        // The job engine fails an attempt that times out, and its retry needs the lock even if the handler hangs.
        await Promise.race([call, aborted(job.signal)])
        if (job.signal.aborted) throw job.signal.reason
      }
    } finally {
      this.#startedMs.delete(job)
    }
    // A handler that a shutdown has aborted may have returned without doing its work.
    if (this.#closed.aborted && job.signal.aborted) throw job.signal.reason
    const finishedMs = Math.floor(this.#dependencies.scheduler.wallMs())
    const result = { outcome: 'succeeded', error: null, finishedMs } as const
    await this.#retry(
      () => this.#register.update((state) => finish(state, tick, result)),
      this.#closed,
    )
  }

  async #call(tick: Tick, job: JobContext, lockLost: AbortSignal): Promise<void> {
    const planned = { plannedAt: new Date(Math.abs(tick)), isManual: tick < 0 }
    await withLinkedSignal([job.signal, lockLost], (signal) =>
      this.#dependencies.jobs.runHandler(job, planned, async () => {
        let mayStopEarly = false
        const result: unknown = await this.#handler.call(undefined, {
          ...planned,
          messageId: job.messageId,
          attempt: job.attempt,
          get signal() {
            mayStopEarly = true
            return signal
          },
          locals: job.locals,
          firstTime: (transaction) => job.firstTime(transaction),
        })
        // As for a job: a handler that can know of the abort may have returned without doing its work.
        if (mayStopEarly && signal.aborted) throw signal.reason
        return result
      }),
    )
  }

  /** Waits out a quorum outage, which must neither use up attempts nor repeat a handler that has returned. */
  async #retry<T>(operation: () => Promise<T>, signal: AbortSignal): Promise<T> {
    for (;;) {
      try {
        return await operation()
      } catch (error) {
        if (!isTransient(error)) throw error
        await sleep(this.#dependencies.scheduler, retryDelayMs, signal)
        if (signal.aborted) throw error
      }
    }
  }
}

/** A closing node ends its locks before its jobs. An error in between would cost the tick an attempt. */
async function fail(job: JobContext, error: unknown, lockError: unknown): Promise<never> {
  if (isNodosumError(lockError, 'ERR_NODOSUM_SHUT_DOWN')) await aborted(job.signal)
  throw error
}

function tickOf(name: string, payload: unknown, { messageId }: JobContext): Tick {
  const { plannedMs, isManual } = (payload ?? {}) as { plannedMs?: unknown; isManual?: unknown }
  const tick = Number(plannedMs) * (isManual === true ? -1 : 1)
  if (Number.isInteger(tick) && jobIdOf(name, tick) === messageId) return tick
  const message = `this message is not a tick of schedule ${name}; use node.schedules.trigger(name)`
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message)
}

/**
 * The lock of a running tick. Its lease is much shorter than a job's, and a blocked event loop is enough to lose
 * it. So the handler continues while the lock is acquired again.
 */
class TickLock {
  readonly #lost = newAbortController()
  readonly #released = newAbortController()
  readonly #acquire: (signal: AbortSignal) => Promise<ScheduleLease>
  #lease: ScheduleLease

  constructor(lease: ScheduleLease, acquire: (signal: AbortSignal) => Promise<ScheduleLease>) {
    this.#lease = lease
    this.#acquire = acquire
    void this.#keep().catch((error: unknown) => {
      if (!this.#released.signal.aborted) this.#lost.abort(error)
    })
  }

  /** Aborts with the error of `acquire`, or when an operator revokes the lock. */
  get signal(): AbortSignal {
    return this.#lost.signal
  }

  release(): Promise<void> {
    this.#released.abort()
    return this.#lease.release()
  }

  async #keep(): Promise<void> {
    const { signal } = this.#released
    while (!signal.aborted) {
      await aborted(this.#lease.signal)
      if (signal.aborted) return
      if (isRevocation(this.#lease.signal.reason)) throw this.#lease.signal.reason
      this.#lease = await this.#acquire(signal)
    }
    await this.#lease.release()
  }
}

function isRevocation(reason: unknown): boolean {
  return isNodosumError(reason, 'ERR_NODOSUM_LOCK_LOST') && reason.details.isRevoked === true
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}
