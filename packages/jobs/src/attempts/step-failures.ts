import { isError } from '@nodosum/kernel'
import {
  decodeErrors,
  describeError,
  encodeErrors,
  restoreError,
  type StepError,
} from '../records/step-error.ts'

const causesMax = 8
const standsMark = 'stands'
const releasedMark = 'released'

type Write = (name: string, value: string) => Promise<void>

interface FailedStep {
  readonly name: string
  /** A handler may call a failed step again, so each call has its own error. */
  errors: StepError[]
  /** How many of them this run of the handler has seen. */
  thrown: number
  /** Whether another step has started after the failure. */
  stands: boolean
  /** Whether a failure of it has stood, until the handler threw it. The steps in between were a reaction to it. */
  wasReleased: boolean
  /** The record in the store, or null if that is unknown. */
  stored: string | null
  /** The end of its latest write. It never rejects. */
  written: Promise<unknown>
  /** What the steps that follow the failure wait for. */
  standing: Promise<void> | null
}

/** A step's failure as this run has received it. */
export interface Thrown {
  readonly step: Readonly<Pick<FailedStep, 'name' | 'stands'>>
  readonly isCopy: boolean
}

/**
 * The failures of a job's steps. Once another step follows a failure, it **stands**: every later run gets a copy of the
 * error, until one ends with it. Other failures are in the store only while their attempt moves to another worker.
 */
export class StepFailures {
  /** The first step whose failure stands, and has reached this run as a copy. */
  replayed: string | null = null
  readonly #attempt: number
  readonly #write: Write
  /** All three are bounded by the limit on steps. */
  readonly #steps = new Map<string, FailedStep>()
  readonly #thrown = new Map<unknown, Thrown[]>()
  /** The failures that the handler has seen, and that do not stand in the store yet. */
  readonly #open = new Set<FailedStep>()
  #isMoving = false

  constructor(attempt: number, write: Write) {
    this.#attempt = attempt
    this.#write = write
  }

  /** Whether a step has thrown in this run. */
  get hasAny(): boolean {
    return this.#thrown.size > 0
  }

  /** Takes over the record of an earlier run. */
  inherit(name: string, record: string): void {
    if (this.#steps.has(name)) return
    const [attempt, text = '', mark] = record.split(' ')
    const step = this.#stepOf(name)
    step.stands = mark === standsMark
    step.wasReleased = mark === releasedMark
    step.stored = record
    if (step.stands || Number(attempt) === this.#attempt) step.errors = decodeErrors(text)
    // The attempt's number recurs after a postponement or the retry of a dead letter.
    if (!step.stands) void this.#sync(step)
  }

  wasReleased(name: string): boolean {
    return this.#steps.get(name)?.wasReleased === true
  }

  /** Returns the failure that `replay` will throw for this call, if its copy differs from the error. */
  inexact(name: string): Thrown['step'] | null {
    const step = this.#steps.get(name)
    const error = step?.errors[step.thrown]
    return step && error && !error.isExact ? step : null
  }

  /** Throws if this call of the step has already failed in an earlier run. */
  replay(name: string): void {
    const step = this.#steps.get(name)
    if (step === undefined || step.thrown >= step.errors.length) return
    const copy = restoreError(step.errors[step.thrown++] as StepError)
    this.#thrown.set(copy, [{ step, isCopy: true }])
    if (step.stands) this.replayed ??= name
    else this.#open.add(step)
    throw copy
  }

  add(name: string, error: unknown): void {
    const step = this.#stepOf(name)
    step.thrown = step.errors.push(describeError(error))
    step.standing = null
    // One error, such as that of a lost connection, can fail several steps.
    this.#thrown.getOrInsert(error, []).push({ step, isCopy: false })
    this.#open.add(step)
    if (this.#isMoving) void this.#sync(step)
  }

  /** Returns the failures that a step follows if the handler calls it now. */
  before(name: string): string[] {
    return Array.from(this.#open, (step) => step.name).filter((other) => other !== name)
  }

  /**
   * Stores that these failures stand. The step that follows them must wait for it.
   *
   * @param inTransaction writes in that step's transaction, which may hold the pool's last connection
   */
  async stand(names: readonly string[], inTransaction: Write | null): Promise<void> {
    const store = async (step: FailedStep): Promise<void> => {
      step.stands = true
      try {
        if (inTransaction === null) await this.#store(step)
        else await inTransaction(step.name, this.#recordOf(step))
      } catch (error) {
        step.standing = null
        throw error
      }
      this.#open.delete(step)
      // The transaction may roll back. No step can wait for this write, because that transaction locks the record.
      if (inTransaction !== null) void this.#sync(step)
    }
    await Promise.all(
      names.map((name) => {
        const step = this.#stepOf(name)
        step.standing ??= store(step)
        return step.standing
      }),
    )
  }

  /** Returns the failures that an error is, has as a cause, or aggregates. */
  behind(error: unknown): Thrown[] {
    const found = new Set<unknown>([error])
    let level = [error]
    for (let depth = 0; depth < causesMax; depth++) {
      level = level.flatMap(innerErrors).filter((inner) => !found.has(inner))
      for (const inner of level) found.add(inner)
    }
    return [...found].flatMap((one) => this.#thrown.get(one) ?? [])
  }

  /** Lets the next run repeat these steps, once `setMoving` has stored that. */
  release(failures: readonly Thrown[]): void {
    for (const { step } of failures) {
      const released = this.#stepOf(step.name)
      released.wasReleased ||= released.stands
      Object.assign(released, { errors: [], thrown: 0, stands: false })
      this.#open.delete(released)
    }
  }

  /** Stores the failures that do not stand, including later ones, or withdraws them. Never rejects. */
  async setMoving(isMoving: boolean): Promise<void> {
    this.#isMoving = isMoving
    await Promise.all(Array.from(this.#steps.values(), (step) => this.#sync(step)))
  }

  #stepOf(name: string): FailedStep {
    return this.#steps.getOrInsertComputed(name, () => ({
      name,
      errors: [],
      thrown: 0,
      stands: false,
      wasReleased: false,
      stored: '',
      written: Promise.resolve(),
      standing: null,
    }))
  }

  #recordOf({ errors, stands, wasReleased }: FailedStep): string {
    if (errors.length === 0 || !(stands || this.#isMoving))
      return wasReleased ? `0 ${encodeErrors([])} ${releasedMark}` : ''
    const record = `${this.#attempt} ${encodeErrors(errors)}`
    if (stands) return `${record} ${standsMark}`
    return wasReleased ? `${record} ${releasedMark}` : record
  }

  /** A step with a transaction must not await this. */
  #sync(step: FailedStep): Promise<void> {
    return this.#store(step).catch(() => undefined)
  }

  #store(step: FailedStep): Promise<void> {
    const written = step.written.then(async () => {
      const record = this.#recordOf(step)
      // A failure that stands does so in every attempt, so a new number alone needs no write.
      const isSame = step.stands
        ? step.stored?.endsWith(record.slice(record.indexOf(' ')))
        : step.stored === record
      if (isSame) return
      step.stored = null
      await this.#write(step.name, record)
      step.stored = record
    })
    step.written = written.catch(() => undefined)
    return written
  }
}

function innerErrors(error: unknown): unknown[] {
  if (!isError(error)) return []
  const { cause, errors } = error as Partial<AggregateError>
  return [...(cause === undefined ? [] : [cause]), ...(Array.isArray(errors) ? errors : [])]
}
