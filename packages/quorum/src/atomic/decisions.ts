import { type Clock, NodosumError } from '@nodosum/kernel'
import type { Change } from '../core/attempt.ts'
import { DecisionLog, type TransactionState } from '../core/decision-log.ts'
import { readTransactionId } from '../core/transaction-id.ts'
import type { Registers } from '../voters/registers.ts'
import { DecisionQueue, type DecisionRegisters, type QueueLimits } from './decision-queue.ts'

/** How long a transaction may stay open past its deadline. Must exceed the clock skew between nodes. */
const openMarginMs = 60_000

/**
 * Stores transaction decisions in registers. Only an open transaction can be committed, and the first commit
 * or abort wins. Every method rejects with the errors of `Registers.change`.
 */
export class Decisions {
  readonly #registers: DecisionRegisters
  readonly #clock: Clock
  readonly #bytesMax: number

  /**
   * @param bytesMax maximum size of a register value
   * @param limits lets commits pass the transactions that wait to begin. Without it, changes run in their order.
   */
  constructor(
    registers: Pick<Registers, 'change'>,
    clock: Clock,
    bytesMax: number,
    limits?: QueueLimits,
  ) {
    const direct: DecisionRegisters = { change: (key, change) => registers.change(key, change) }
    this.#registers = limits === undefined ? direct : new DecisionQueue(registers, clock, limits)
    this.#clock = clock
    this.#bytesMax = bytesMax
  }

  /**
   * @param startByMs the monotonic time until which it may wait for its turn
   * @throws `LIMIT_PENDING` after that time, and with `details.register` if the register is full
   */
  async open(id: string, deadlineMs: number, startByMs: number = Infinity): Promise<void> {
    const untilMs = this.#clock.wallMs() + deadlineMs + openMarginMs
    const edit = (log: DecisionLog): boolean => {
      log.set(id, 'open', untilMs)
      return true
    }
    await this.#change(id, edit, startByMs)
  }

  /** Returns false if the transaction was already aborted. */
  async commit(id: string): Promise<boolean> {
    const state = await this.#change(id, (log) => {
      if (log.stateOf(id) !== 'open') return false
      log.set(id, 'committed', parseId(id).keptUntilMs)
      return true
    })
    return state === 'committed'
  }

  /**
   * Returns the state of a transaction. With `mayAbort`, an open transaction is aborted first.
   *
   * @throws `TX_IN_DOUBT` if the decision has expired
   */
  async stateOf(id: string, mayAbort: boolean): Promise<TransactionState> {
    const state = await this.#change(id, (log) => {
      if (!mayAbort || log.stateOf(id) !== 'open') return false
      log.delete(id)
      return true
    })
    if (state !== 'aborted' || this.#clock.wallMs() < parseId(id).keptUntilMs) return state
    const message = `the outcome of transaction ${id} has expired: decisions are kept for 8 days`
    throw new NodosumError('ERR_NODOSUM_TX_IN_DOUBT', message, { details: { id } })
  }

  /** Deletes a decision that no member needs any more. */
  async forget(id: string): Promise<void> {
    await this.#change(id, (log) => {
      if (log.stateOf(id) === 'aborted') return false
      log.delete(id)
      return true
    })
  }

  /** @param edit returns whether it changed the log; may run several times */
  async #change(
    id: string,
    edit: (log: DecisionLog) => boolean,
    startByMs?: number,
  ): Promise<TransactionState> {
    const { register } = parseId(id)
    const change: Change = ({ value }) => {
      const log = new DecisionLog(value)
      if (!edit(log)) return undefined
      const bytes = log.encode(this.#clock.wallMs())
      if (bytes.length <= this.#bytesMax || log.stateOf(id) !== 'open') return bytes
      const message = `too many atomic broadcasts are undecided or await a member (layers.quorum.valueBytesMax is ${this.#bytesMax})`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message, { details: { register } })
    }
    const { now } = await this.#registers.change(register, change, startByMs)
    // Return the stored state: an earlier attempt may have taken effect instead of the last `edit` call.
    return new DecisionLog(now.value).stateOf(id)
  }
}

function parseId(id: string): { readonly register: string; readonly keptUntilMs: number } {
  const parsed = readTransactionId(id)
  if (parsed !== null) return parsed
  const message = `${id.slice(0, 100)} is not a transaction id; use details.id of ERR_NODOSUM_TX_IN_DOUBT`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}
