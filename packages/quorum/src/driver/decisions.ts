import { type Clock, NodosumError } from '@nodosum/kernel'
import { DecisionLog, type TransactionState } from '../core/decision-log.ts'
import { readTransactionId } from '../core/transaction-id.ts'
import type { Registers } from './registers.ts'

/** How much longer than its coordinator a transaction may be open. Clocks differ by less. */
const openMarginMs = 60_000

/**
 * Decides with the voters whether transactions are committed. Only what is open can be committed, and whoever
 * ends it first decides. Each call rejects with what `Registers.change` throws.
 */
export class Decisions {
  readonly #registers: Pick<Registers, 'change'>
  readonly #clock: Clock
  readonly #bytesMax: number

  /** @param bytesMax of the value of a register */
  constructor(registers: Pick<Registers, 'change'>, clock: Clock, bytesMax: number) {
    this.#registers = registers
    this.#clock = clock
    this.#bytesMax = bytesMax
  }

  /** @throws `LIMIT_PENDING` with `details.register` when the register is full of others */
  async open(id: string, deadlineMs: number): Promise<void> {
    const untilMs = this.#clock.wallMs() + deadlineMs + openMarginMs
    await this.#change(id, (log) => {
      log.set(id, 'open', untilMs)
      return true
    })
  }

  /** False if somebody has aborted it before. */
  async commit(id: string): Promise<boolean> {
    const state = await this.#change(id, (log) => {
      if (log.stateOf(id) !== 'open') return false
      log.set(id, 'committed', keptUntilOf(id))
      return true
    })
    return state === 'committed'
  }

  /**
   * How it has ended. Aborts it if it is open and `mayAbort`.
   *
   * @throws `TX_IN_DOUBT` when that was too long ago
   */
  async stateOf(id: string, mayAbort: boolean): Promise<TransactionState> {
    const state = await this.#change(id, (log) => {
      if (!mayAbort || log.stateOf(id) !== 'open') return false
      log.delete(id)
      return true
    })
    if (state !== 'aborted' || this.#clock.wallMs() < keptUntilOf(id)) return state
    const message = `nobody knows any more how the transaction ${id} ended: decisions are kept for 8 days`
    throw new NodosumError('ERR_NODOSUM_TX_IN_DOUBT', message, { details: { id } })
  }

  /** Makes room, when nobody will ask any more. */
  async forget(id: string): Promise<void> {
    await this.#change(id, (log) => {
      if (log.stateOf(id) === 'aborted') return false
      log.delete(id)
      return true
    })
  }

  /** @param edit returns whether it has changed something. It may run several times */
  async #change(id: string, edit: (log: DecisionLog) => boolean): Promise<TransactionState> {
    const register = registerOf(id)
    const { now } = await this.#registers.change(register, ({ value }) => {
      const log = new DecisionLog(value)
      if (!edit(log)) return undefined
      const bytes = log.encode(this.#clock.wallMs())
      if (bytes.length <= this.#bytesMax || log.stateOf(id) !== 'open') return bytes
      const message = `too many atomic broadcasts are undecided or await a member (layers.quorum.valueBytesMax is ${this.#bytesMax})`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message, { details: { register } })
    })
    // The last run of `edit` may have lost: a retry that finds an earlier attempt decided does not run it again.
    return new DecisionLog(now.value).stateOf(id)
  }
}

function partsOf(id: string): { readonly register: string; readonly keptUntilMs: number } {
  const parts = readTransactionId(id)
  if (parts !== null) return parts
  const message = `${id.slice(0, 100)} is no id of a transaction: it comes with ERR_NODOSUM_TX_IN_DOUBT`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

const registerOf = (id: string): string => partsOf(id).register
const keptUntilOf = (id: string): number => partsOf(id).keptUntilMs
