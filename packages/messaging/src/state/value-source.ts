import { types } from 'node:util'
import { isThenable } from '@nodosum/kernel/internal'
import { copyOfData } from '../base/copy-of-data.ts'
import { invalid } from '../base/failure.ts'
import type { Schema } from '../base/standard-schema.ts'
import { ContractError } from '../contracts/contract-error.ts'
import type { KeyedStateOptions, StateEntry } from './types.ts'
import { immovablePart } from './values.ts'

const otherRemedy = 'or set handover: false if load can rebuild an entry'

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

/** A copy of a value from before its callback, or null if `load` can rebuild the value. */
export type Backup = { readonly value: unknown } | null

/** Whether a handover schema is that of the rate limiter's counters. */
export function isRateLimit(schema: Schema | undefined): boolean {
  return schema?.['~standard'].vendor === 'nodosum/rate-limit'
}

/** Calls `load`, and protects the values that it cannot rebuild. */
export class ValueSource {
  readonly #application: string
  readonly #options: KeyedStateOptions<unknown>
  /** Where the truth is. A `load` that has once returned a promise reads it from elsewhere. */
  #home: 'unknown' | 'memory' | 'elsewhere'

  constructor(application: string, options: KeyedStateOptions<unknown>) {
    const { load, handover } = options
    this.#application = application
    this.#options = options
    // The rate limiter's callback never throws, so its counters need not pay for a copy (benchmark `nodosum-rate-limit`).
    const needsNoCopy = handover === false || isRateLimit(handover)
    this.#home = needsNoCopy || types.isAsyncFunction(load) ? 'elsewhere' : 'unknown'
  }

  /** @throws `CONFIG_INVALID` if the next change of nodes would lose the value */
  load(key: string): unknown {
    const value = this.#call(key)
    if (this.#home === 'elsewhere') return value
    if (this.#options.handover === undefined) {
      throw invalid(
        `every deploy would empty the state of ${this.#application}, because its load returns no promise: give keyedState a handover schema, ${otherRemedy}`,
      )
    }
    const refusal = this.refusal(key, value)
    if (refusal !== null) throw refusal
    return value
  }

  backUp(value: unknown): Backup {
    return this.#home === 'elsewhere' ? null : { value: copyOfData(value, 'copied') }
  }

  /** Returns an error if memory has the only copy of a value that cannot be handed over. */
  refusal(key: string, value: unknown): Error | null {
    if (this.#home === 'elsewhere') return null
    try {
      const part = immovablePart(value)
      if (part === null || !this.#isOnlyCopy(key)) return null
      return invalid(
        `the state of ${this.#application} cannot be handed over, because a value contains ${part}: use plain objects, arrays, maps and sets, ${otherRemedy}`,
      )
    } catch (error) {
      // A getter has thrown.
      return error as Error
    }
  }

  /**
   * Returns whether the entry can stay after its callback has failed, and undoes the callback if need be.
   * A method's own declared error keeps the changes. After any other, the value may be half changed, or
   * ahead of a database write that failed.
   */
  recover(key: string, handle: EntryHandle, backup: Backup, error: unknown): boolean {
    const isDeclared = error instanceof ContractError && error.node === null
    if (isDeclared && (handle.isDeleted || this.refusal(key, handle.value) === null)) return true
    if (backup === null || !this.#isOnlyCopy(key)) return false
    handle.value = backup.value
    handle.isDeleted = false
    return true
  }

  #call(key: string): unknown {
    const { load } = this.#options
    const value = load(key)
    if (this.#home !== 'elsewhere') this.#home = isThenable(value) ? 'elsewhere' : 'memory'
    return value
  }

  #isOnlyCopy(key: string): boolean {
    // A node that has only received entries has yet to call `load`. Only the kind of its result matters.
    if (this.#home === 'unknown') Promise.try(() => this.#call(key)).catch(() => {})
    return this.#home !== 'elsewhere'
  }
}
