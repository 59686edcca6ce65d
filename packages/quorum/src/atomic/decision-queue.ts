import { type Clock, isNodosumError, NodosumError } from '@nodosum/kernel'
import type { Backend, Changed } from '../backends/backend.ts'
import type { Change } from '../core/attempt.ts'
import type { QuorumOptions } from '../options.ts'

/** The registers that hold decisions. */
export interface DecisionRegisters {
  /** @param startByMs is given if the change opens a transaction: the monotonic time after which that is useless */
  change(key: string, change: Change, startByMs?: number): Promise<Pick<Changed, 'now'>>
}

interface Edit {
  readonly change: Change
  readonly queuedMs: number
  readonly startByMs: number
  readonly result: PromiseWithResolvers<Pick<Changed, 'now'>>
}

/** The edits that wait for one register. */
interface Waiting {
  readonly opens: Set<Edit>
  readonly others: Set<Edit>
}

export type QueueLimits = Pick<QuorumOptions, 'pendingMax' | 'attemptMs'>

/**
 * Orders this node's changes of decisions, so that an overload delays only the transactions that have not begun.
 * Each write of a register carries all waiting commits, aborts and lookups, and opens at most one transaction.
 * Opening more would pass a burst on to the members, which hold a limited number of messages.
 */
export class DecisionQueue implements DecisionRegisters {
  readonly #registers: Pick<Backend, 'change'>
  readonly #clock: Clock
  readonly #limits: QueueLimits
  /** By register, while a change of it is in flight. */
  readonly #waiting = new Map<string, Waiting>()
  /** The unfinished edits of all registers. Opens have a limit of their own, so that they crowd out no commit. */
  readonly #pending = { opens: 0, others: 0 }

  constructor(registers: Pick<Backend, 'change'>, clock: Clock, limits: QueueLimits) {
    this.#registers = registers
    this.#clock = clock
    this.#limits = limits
  }

  /** Resolves with the register's state after the whole write. @throws `LIMIT_PENDING` if the change was shed */
  async change(key: string, change: Change, startByMs?: number): Promise<Pick<Changed, 'now'>> {
    const kind = startByMs === undefined ? 'others' : 'opens'
    const { pendingMax } = this.#limits
    if (this.#pending[kind] >= pendingMax) {
      const message = `too many pending register operations (layers.quorum.pendingMax is ${pendingMax})`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    const known = this.#waiting.get(key)
    const waiting = known ?? { opens: new Set<Edit>(), others: new Set<Edit>() }
    const result = Promise.withResolvers<Pick<Changed, 'now'>>()
    const queuedMs = this.#clock.nowMs()
    waiting[kind].add({ change, queuedMs, startByMs: startByMs ?? Infinity, result })
    this.#pending[kind] += 1
    if (known === undefined) void this.#serve(key, waiting)
    try {
      return await result.promise
    } finally {
      this.#pending[kind] -= 1
    }
  }

  /** An edit never joins a change in flight, whose read may be older than what the edit's caller has seen. */
  async #serve(key: string, waiting: Waiting): Promise<void> {
    const { opens, others } = waiting
    this.#waiting.set(key, waiting)
    while (opens.size + others.size > 0) {
      const [open] = opens
      const edits = open === undefined ? [...others] : [...others, open]
      others.clear()
      if (open !== undefined) opens.delete(open)
      try {
        await this.#write(key, edits)
      } catch (error) {
        for (const { result } of edits) result.reject(error)
        this.#shareFailure(waiting, error)
      }
      const nowMs = this.#clock.nowMs()
      reject(opens, ({ startByMs }) => nowMs > startByMs, overloaded)
    }
    this.#waiting.delete(key)
  }

  async #write(key: string, edits: readonly Edit[]): Promise<void> {
    const errors = new Map<Edit, unknown>()
    const changed = await this.#registers.change(key, (current) => {
      let written: ReturnType<Change>
      errors.clear()
      for (const edit of edits) {
        try {
          const value = edit.change(
            written === undefined ? current : { ...current, value: written },
          )
          if (value !== undefined) written = value
        } catch (error) {
          errors.set(edit, error)
        }
      }
      return written
    })
    for (const edit of edits) {
      if (errors.has(edit)) edit.result.reject(errors.get(edit))
      else edit.result.resolve(changed)
    }
  }

  /** Edits that have waited through an outage fail with it, instead of each waiting for its own timeout. */
  #shareFailure({ opens, others }: Waiting, error: unknown): void {
    if (!isNodosumError(error, 'ERR_NODOSUM_NO_QUORUM')) return
    const sinceMs = this.#clock.nowMs() - this.#limits.attemptMs
    const hasWaited = ({ queuedMs }: Edit): boolean => queuedMs < sinceMs
    for (const edits of [opens, others]) reject(edits, hasWaited, () => error)
  }
}

function reject(edits: Set<Edit>, test: (edit: Edit) => boolean, errorOf: () => unknown): void {
  for (const edit of edits) if (test(edit) && edits.delete(edit)) edit.result.reject(errorOf())
}

function overloaded(): NodosumError {
  const message =
    'it has waited behind other atomic broadcasts for most of its deadlineMs; send fewer, or raise deadlineMs'
  return new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
}
