import { type AbortSignal, NodosumError } from '@nodosum/kernel'
import { isTransient, sleep } from '@nodosum/kernel/internal'
import { withLinkedSignal } from '@nodosum/kernel/node/internal'
import type { Definition, ScheduleContext } from './definition.ts'
import type { JobContext, ScheduleDependencies } from './ports.ts'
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

  async run(payload: unknown, job: JobContext): Promise<void> {
    const { quorum, scheduler } = this.#dependencies
    const { name, overlap, retry } = this.#definition
    const { signal } = job
    const tick = tickOf(name, payload, job)
    const lockName = `nodosum.schedule.run/${overlap === 'allow' ? job.messageId : name}`
    for (;;) {
      const lease = await this.#retry(() => quorum.lock(lockName, { signal }), signal)
      try {
        if (!mayRun(await this.#retry(() => this.#register.read(), signal), tick)) return
        if (signal.aborted) throw signal.reason
        if (lease.signal.aborted) continue
        await this.#call(tick, job, lease.signal)
        // The job engine has already failed an attempt that timed out.
        if (signal.aborted && retry.handlerTimeoutMs !== undefined) throw signal.reason
        const result = {
          outcome: 'succeeded',
          error: null,
          finishedMs: Math.floor(scheduler.wallMs()),
        } as const
        await this.#retry(
          () => this.#register.update((state) => finish(state, tick, result)),
          this.#closed,
        )
        return
      } finally {
        await lease.release()
      }
    }
  }

  async #call(tick: Tick, job: JobContext, lockLost: AbortSignal): Promise<void> {
    const planned = { plannedAt: new Date(Math.abs(tick)), isManual: tick < 0 }
    await withLinkedSignal([job.signal, lockLost], (signal) =>
      this.#dependencies.jobs.runHandler(job, planned, () =>
        this.#handler.call(undefined, {
          ...planned,
          messageId: job.messageId,
          attempt: job.attempt,
          signal,
          locals: job.locals,
          firstTime: (transaction) => job.firstTime(transaction),
        }),
      ),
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

function tickOf(name: string, payload: unknown, { messageId }: JobContext): Tick {
  const { plannedMs, isManual } = (payload ?? {}) as { plannedMs?: unknown; isManual?: unknown }
  const tick = Number(plannedMs) * (isManual === true ? -1 : 1)
  if (Number.isInteger(tick) && jobIdOf(name, tick) === messageId) return tick
  const message = `this message is not a tick of schedule ${name}; use node.schedules.trigger(name)`
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message)
}
