import {
  isNodosumError,
  type Logger,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { errorFields, sleep, type TableSizes } from '@nodosum/kernel/internal'
import type { Conclusion } from './atomic-coordinator.ts'
import type { Decisions } from './decisions.ts'

/** A stored message that handlers must not see until it is committed. */
export interface HeldMessage<Message> {
  /** The transaction id. */
  readonly id: string
  /** Node id of the coordinator. */
  readonly coordinator: string
  /** The time after which this node may abort the transaction, in Unix milliseconds by its own clock. */
  readonly endMs: number
  readonly message: Message
}

/** Dependencies of {@link AtomicParticipant}. */
export interface AtomicParticipantDependencies<Message> {
  readonly decisions: Pick<Decisions, 'stateOf'>
  /**
   * Stores the message durably. The store must then call `resume` with it, also after a restart, until one
   * call resolves.
   */
  readonly hold: (held: HeldMessage<Message>) => Promise<void>
  /** Whether the store has a record of this message, held or released. */
  readonly wasHeld: (id: string) => Promise<boolean>
  /** Durably enqueues the message for its handler. Must be idempotent. */
  readonly release: (held: HeldMessage<Message>) => Promise<void>
  /** Limits on held messages. A single message may exceed `bytesMax`. */
  readonly limits: { readonly messagesMax: number; readonly bytesMax: number }
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** How long after the deadline a participant still waits for the coordinator. */
const graceMs = 500
const retryDelayMs = 1_000

/** In-memory state of a held message. */
interface Waiting {
  readonly coordinator: string
  readonly bytes: number
  readonly resolver: InDoubtResolver
  /** Resolves when the message is released or dropped. */
  readonly ended: Promise<void>
}

/** The participant of two-phase commit: holds messages until their transactions are decided. */
export class AtomicParticipant<Message> {
  readonly #dependencies: AtomicParticipantDependencies<Message>
  readonly #waiting = new Map<string, Waiting>()
  #isClosed = false

  constructor(dependencies: AtomicParticipantDependencies<Message>) {
    this.#dependencies = dependencies
  }

  countTables(tables: TableSizes): void {
    const { messagesMax } = this.#dependencies.limits
    tables.add('held_messages', { size: this.#waiting.size, max: messagesMax })
  }

  /** Stores the message. Resolving is the vote to commit. @throws `LIMIT_PENDING`, and the errors of `hold` */
  async prepare(held: HeldMessage<Message>, bytes: number): Promise<void> {
    const { messagesMax, bytesMax } = this.#dependencies.limits
    let sum = bytes
    for (const waiting of this.#waiting.values()) sum += waiting.bytes
    const count = this.#waiting.size
    if (count >= messagesMax || (count > 0 && sum > bytesMax)) {
      const message = `too many undecided atomic broadcasts: the member already holds ${count} messages`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    const leftMs = held.endMs - this.#dependencies.scheduler.wallMs()
    const waiting = this.#wait(held, bytes, leftMs + graceMs)
    try {
      await this.#dependencies.hold(held)
    } catch (error) {
      waiting.resolver.resolve(false)
      this.#waiting.delete(held.id)
      throw error
    }
  }

  /** Applies the coordinator's decision. */
  async conclude(id: string, isCommitted: boolean, from: string): Promise<Conclusion> {
    const waiting = this.#waiting.get(id)
    if (waiting !== undefined) {
      if (waiting.coordinator !== from) {
        const message = `${from} is not the coordinator of transaction ${id}`
        throw new NodosumError('ERR_NODOSUM_ACL_DENIED', message)
      }
      waiting.resolver.resolve(isCommitted)
      await waiting.ended
      return 'released'
    }
    return (await this.#dependencies.wasHeld(id)) ? 'held' : 'lost'
  }

  /** Resumes a held message from the store. Resolves when the store can delete it. */
  async resume(held: HeldMessage<Message>): Promise<void> {
    // After a restart, the transaction may have been decided long ago, so poll the voters immediately.
    const waiting = this.#waiting.get(held.id) ?? this.#wait(held, 0, 0)
    try {
      await waiting.ended
    } finally {
      this.#waiting.delete(held.id)
    }
  }

  /** Stops waiting for decisions. Undecided messages stay in the store. */
  close(): void {
    this.#isClosed = true
    for (const { resolver } of this.#waiting.values()) resolver.stop()
  }

  #wait(held: HeldMessage<Message>, bytes: number, pollAfterMs: number): Waiting {
    const resolver = new InDoubtResolver(this.#dependencies, held, pollAfterMs)
    const ended = resolver.outcome.then(async (isCommitted) => {
      if (isCommitted) await this.#release(held)
    })
    // Avoid an unhandled rejection; `resume` reports the error.
    ended.catch(() => undefined)
    const waiting = { coordinator: held.coordinator, bytes, resolver, ended }
    this.#waiting.set(held.id, waiting)
    return waiting
  }

  async #release(held: HeldMessage<Message>): Promise<void> {
    const { release, scheduler, logger } = this.#dependencies
    for (;;) {
      try {
        return await release(held)
      } catch (error) {
        // The message stays in the store for the next start.
        if (this.#isClosed) throw error
        const fields = { event: 'store.failed', ...errorFields(error) }
        logger.error(fields, 'cannot deliver committed message: store write failed')
      }
      await sleep(scheduler, retryDelayMs)
    }
  }
}

const pollDelayMs = 1_000
/** The number of failed polls in a row that is logged, once. */
const lastingFailures = 3

interface ResolverDependencies {
  readonly decisions: Pick<Decisions, 'stateOf'>
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Determines the outcome of a transaction, from the coordinator's message or by polling the voters. */
export class InDoubtResolver {
  readonly #end: PromiseWithResolvers<boolean> = Promise.withResolvers()
  /** True if committed. Rejects with `TX_IN_DOUBT` if the decision has expired. */
  readonly outcome: Promise<boolean> = this.#end.promise
  readonly #dependencies: ResolverDependencies
  readonly #transaction: { readonly id: string; readonly endMs: number }
  #timer: TimerHandle
  #isOver = false
  #failures = 0

  /**
   * @param transaction `endMs` is the time after which it may be aborted
   * @param firstMs how long to wait for the coordinator before the first poll
   */
  constructor(
    dependencies: ResolverDependencies,
    transaction: { readonly id: string; readonly endMs: number },
    firstMs: number,
  ) {
    this.#dependencies = dependencies
    this.#transaction = transaction
    this.#timer = this.#schedulePoll(firstMs)
  }

  resolve(isCommitted: boolean): void {
    this.stop()
    this.#end.resolve(isCommitted)
  }

  /** Stops polling. */
  stop(): void {
    this.#isOver = true
    this.#timer.cancel()
  }

  #schedulePoll(ms: number): TimerHandle {
    return this.#dependencies.scheduler.after(ms, () => void this.#poll())
  }

  async #poll(): Promise<void> {
    const { decisions, scheduler, logger } = this.#dependencies
    const { id, endMs } = this.#transaction
    try {
      const state = await decisions.stateOf(id, scheduler.wallMs() >= endMs)
      if (state !== 'open') return this.resolve(state === 'committed')
      this.#failures = 0
    } catch (error) {
      this.#failures += 1
      if (isNodosumError(error, 'ERR_NODOSUM_TX_IN_DOUBT')) {
        this.stop()
        this.#end.reject(error)
      } else if (this.#failures === lastingFailures && !this.#isOver) {
        const fields = { event: 'register.stale', ...errorFields(error) }
        logger.warn(fields, `cannot read the decision of atomic broadcast ${id}; retrying`)
      }
    }
    if (!this.#isOver) this.#timer = this.#schedulePoll(pollDelayMs)
  }
}
