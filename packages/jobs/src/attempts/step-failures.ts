import { isError } from '@nodosum/kernel'
import {
  decodeErrors,
  describeError,
  encodeErrors,
  restoreError,
  type StepError,
} from '../records/step-error.ts'

interface FailedStep {
  /** A handler may call a failed step again, so each call has its own error. */
  readonly errors: StepError[]
  /** How many of them this run of the handler has seen. */
  thrown: number
  /** How many of them the store has, or -1 if its record is out of date. */
  stored: number
}

interface Thrown {
  readonly name: string
  readonly record: StepError
  readonly isCopy: boolean
}

/**
 * The failures of one attempt's steps. They are in the store only while the attempt moves to another worker.
 * The attempt's number alone would not do, because it recurs after a postponement or the retry of a dead letter.
 */
export class StepFailures {
  readonly #attempt: number
  readonly #write: (name: string, value: string) => Promise<void>
  /** Bounded by the limit on steps. */
  readonly #steps = new Map<string, FailedStep>()
  /** What steps have thrown since the handler last called one. */
  readonly #latest = new Map<unknown, Thrown>()
  /** The handler has taken a copy for its final failure, which it did not do with the original. */
  #hasDiverged = false
  #isMoving = false
  #written: Promise<unknown> = Promise.resolve()

  constructor(attempt: number, write: (name: string, value: string) => Promise<void>) {
    this.#attempt = attempt
    this.#write = write
  }

  /** Takes over the record that an earlier worker has left. */
  inherit(name: string, record: string): void {
    if (this.#steps.has(name)) return
    const [attempt, text = ''] = record.split(' ')
    const errors = Number(attempt) === this.#attempt ? decodeErrors(text) : []
    // A record of another attempt matches no count, so it is always overwritten.
    this.#steps.set(name, { errors, thrown: 0, stored: errors.length || -1 })
    this.#sync([name])
  }

  /** Throws if this call of the step has already failed on an earlier worker. */
  replay(name: string): void {
    const step = this.#steps.get(name)
    if (step === undefined || step.thrown >= step.errors.length) return
    const record = step.errors[step.thrown++] as StepError
    const copy = restoreError(record)
    this.#latest.set(copy, { name, record, isCopy: true })
    throw copy
  }

  stepCalled(): void {
    if (!this.#hasDiverged) this.#latest.clear()
  }

  /** Call when the handler asks whether a failure is final. It is not, if the handler got past the same one before. */
  admitsLastAttempt(): boolean {
    for (const { name, record, isCopy } of this.#latest.values()) {
      if (record.wasNotFinal !== true) continue
      if (isCopy) this.#hasDiverged = true
      if (this.#hasDiverged) break
      record.wasNotFinal = false
      ;(this.#steps.get(name) as FailedStep).stored = -1
      this.#sync([name])
    }
    return !this.#hasDiverged
  }

  /** Whether a handler has ended with a copy that it has just received, probably because it is no instance of the original's class. */
  hasEscaped(error: unknown): boolean {
    const thrown = this.#latest.get(error) ?? this.#latest.get(isError(error) && error.cause)
    return this.#hasDiverged || thrown?.isCopy === true
  }

  /**
   * Drops the failures behind the latest copies, and of the steps that this run has not reached.
   *
   * @param stored the steps whose failures are in the store
   */
  forget(stored: readonly string[]): void {
    const unreached = stored.filter((name) => !this.#steps.has(name))
    const copies = [...this.#latest.values()].filter(({ isCopy }) => isCopy)
    for (const name of [...copies.map((copy) => copy.name), ...unreached])
      this.#steps.set(name, { errors: [], thrown: 0, stored: -1 })
  }

  add(name: string, error: unknown): void {
    const step = this.#steps.get(name) ?? { errors: [], thrown: 0, stored: 0 }
    const record = { ...describeError(error), wasNotFinal: true }
    step.thrown = step.errors.push(record)
    this.#latest.set(error, { name, record, isCopy: false })
    this.#steps.set(name, step)
    this.#sync([name])
  }

  /** Stores the failures, including later ones, or withdraws them. Never rejects. */
  async setMoving(isMoving: boolean): Promise<void> {
    this.#isMoving = isMoving
    this.#sync([...this.#steps.keys()])
    await this.#written
  }

  /** A step must not await this: its transaction may hold the pool's last connection. */
  #sync(names: readonly string[]): void {
    const write = async (name: string): Promise<void> => {
      const step = this.#steps.get(name) as FailedStep
      const count = this.#isMoving ? step.errors.length : 0
      if (count === step.stored) return
      // A change during the write resets this, and so is written too.
      step.stored = count
      const value = count === 0 ? '' : `${this.#attempt} ${encodeErrors(step.errors)}`
      await this.#write(name, value).catch(() => {
        step.stored = -1
      })
    }
    this.#written = this.#written.then(() => Promise.allSettled(names.map(write)))
  }
}
