import { isDeepStrictEqual } from 'node:util'
import { isThenable, quoting } from '@nodosum/kernel/internal'
import { copyOfData } from '../base/copy-of-data.ts'
import { invalid } from '../base/failure.ts'
import { PermanentError } from '../base/job-errors.ts'
import { type ValidationResult, validate } from '../base/standard-schema.ts'
import { ContractError } from '../contracts/contract-error.ts'
import type { KeyedStateOptions, OnThrow, StateEntry } from './types.ts'
import { encodeValue } from './value-codec.ts'
import { surveyOf } from './values.ts'

const otherRemedy = 'or set handover: false if load can rebuild an entry'
const plainRemedy = 'use plain objects, arrays, maps and sets'

export const asyncLoadWithSchema =
  "keyedState has an asynchronous load and a handover schema, so set onThrow: 'reload' if each change is written to the database at once, and otherwise 'undo' or 'keep'"

/** Separate from the entry, so that a callback that keeps it cannot replace a later call's value. */
export class EntryHandle implements StateEntry<unknown> {
  value: unknown
  isDeleted = false

  constructor(value: unknown) {
    this.value = value
  }

  delete(): void {
    this.isDeleted = true
  }
}

/** A copy of a value from before its callback. Null unless `onThrow` is `undo`. */
export type Backup = { readonly value: unknown } | null

/** Calls `load`, and applies `onThrow`. */
export class ValueSource {
  readonly #application: string
  readonly #options: KeyedStateOptions<unknown>
  readonly #onThrow: OnThrow

  constructor(application: string, options: KeyedStateOptions<unknown>) {
    this.#application = application
    this.#options = options
    this.#onThrow = options.onThrow ?? (options.handover ? 'undo' : 'reload')
  }

  /** @throws `CONFIG_INVALID` if the options leave the value unprotected */
  load(key: string): unknown {
    const { load, handover, onThrow, unload } = this.#options
    const value = load(key)
    if (!isThenable(value)) {
      if (handover !== undefined || unload !== undefined) return this.#loaded(value)
      throw invalid(
        `every deploy would empty the state of ${this.#application}, because its load returns no promise: give keyedState a handover schema, ${otherRemedy}`,
      )
    }
    if (!handover) return value
    const loading = Promise.resolve(value)
    if (onThrow !== undefined) return loading.then((loaded) => this.#loaded(loaded))
    loading.catch(() => undefined)
    throw invalid(asyncLoadWithSchema)
  }

  backUp(value: unknown): Backup {
    return this.#onThrow === 'undo' ? { value: copyOfData(value, 'copied') } : null
  }

  /** Whether an error is the method's own answer, after which the callback's changes stay. */
  isDeclared(error: unknown): boolean {
    return error instanceof ContractError && error.node === null
  }

  /**
   * Throws or rejects unless what a callback has left can be undone later, and would be accepted by the next owner.
   * The error is permanent, because a job's retry would repeat the callback's other effects, and end the same way.
   */
  check({ value, isDeleted }: EntryHandle, backup: Backup): Promise<void> | void {
    if (backup === null || isDeleted) return
    const { handover } = this.#options
    const { immovable, surelyFits } = surveyOf(value)
    if (immovable !== null) throw this.#undone(`the value contains ${immovable}: ${plainRemedy}`)
    if (!handover) return
    // What `load` returns may be incomplete, and the next owner loads it too.
    const isChanged = (): boolean => !isDeepStrictEqual(value, backup.value)
    const encoded = surelyFits ? null : encodeValue(value)
    if (typeof encoded === 'string' && isChanged())
      throw this.#undone(`a deploy would lose it: ${encoded}`)
    const judge = ({ issues }: ValidationResult): void => {
      if (issues !== null && isChanged())
        throw this.#undone('its handover schema rejects the result: ', issues.join('; '))
    }
    const validation = validate(handover, value, 'value')
    return validation instanceof Promise ? validation.then(judge) : judge(validation)
  }

  /** Undoes a failed callback if need be. Returns false if the value may be half changed, and must be loaded again. */
  recover(handle: EntryHandle, backup: Backup): boolean {
    if (backup !== null) Object.assign(handle, { value: backup.value, isDeleted: false })
    return this.#onThrow !== 'reload'
  }

  #loaded(value: unknown): unknown {
    const isOnlyCopy = Boolean(this.#options.handover) && this.#onThrow !== 'reload'
    const part = isOnlyCopy ? surveyOf(value).immovable : null
    if (part === null) return value
    throw invalid(
      `the state of ${this.#application} cannot be handed over, because a value contains ${part}: ${plainRemedy}, ${otherRemedy}`,
    )
  }

  #undone(reason: string, issues?: string): PermanentError {
    const text = `a change of the state of ${this.#application} was undone, because ${reason}`
    return new PermanentError(issues === undefined ? text : quoting(text, issues))
  }
}
