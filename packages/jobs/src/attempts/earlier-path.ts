import { keepMarks, quoting } from '@nodosum/kernel/internal'
import { described } from '@nodosum/kernel/options/internal'
import { PermanentError } from '@nodosum/messaging'

/** The step that a run must reach, because of the copy that it got for the step `failed`. */
interface Goal {
  readonly failed: string
  readonly name: string
}

/**
 * Compares a run with the earlier runs of its job. An inexact copy of an error can send the handler down another branch, so
 * a run that gets one has a **goal**: the last step that was begun. It may omit the steps before that one, as a loop
 * over the rows that are left does.
 */
export class EarlierPath {
  /** The steps that the job had begun when this run got its first such copy, oldest first. */
  #begun: readonly string[] | null = null
  #known: ReadonlySet<string> = new Set()
  /** For each step that this run has called: the number of calls at its end. Bounded by the limit on steps. */
  readonly #called = new Map<string, number>()
  readonly #retried: string[] = []
  #calls = 0
  #goal: Goal | null = null

  get isLoaded(): boolean {
    return this.#begun !== null
  }

  /** The error for a run that goes no further than it is now. Null if it has no goal left. */
  get departure(): PermanentError | null {
    const goal = this.#goal
    return goal && departureError(goal.failed, goal.name, 'has taken another branch')
  }

  get hasGoal(): boolean {
    return this.#goal !== null
  }

  load(begun: readonly string[]): void {
    if (this.#begun !== null) return
    this.#begun = begun
    this.#known = new Set(begun)
  }

  /** Returns the number of the call. */
  called(name: string): number {
    this.#called.set(name.toWellFormed(), Number.POSITIVE_INFINITY)
    if (this.#goal?.name === name.toWellFormed()) this.#goal = null
    return ++this.#calls
  }

  ended(name: string): void {
    this.#called.set(name.toWellFormed(), this.#calls)
  }

  hasCalled(name: string): boolean {
    return this.#called.has(name)
  }

  /** Whether the step must wait until the run has reached its goal. */
  holds(name: string): boolean {
    return this.#goal !== null && !this.#known.has(name.toWellFormed())
  }

  /** @param stands whether a step has followed the failure. A rollback can put the failed step behind it in the list */
  copied(failed: string, call: number, stands: boolean): void {
    // A step that precedes the failure, such as one that a release has added, says nothing about the branch.
    const mayFollow = (name: string): boolean => (this.#called.get(name) ?? call) >= call
    if (this.#retried.some(mayFollow)) return
    const own = failed.toWellFormed()
    const name = this.#begun?.findLast((one) => (one === own ? !stands : mayFollow(one)))
    if (name !== undefined && !this.#called.has(name)) this.#goal ??= { failed, name }
  }

  /** Call for a step whose failure an earlier run has reacted to, and then thrown. That reaction need not recur. */
  retried(name: string): void {
    this.#retried.push(name.toWellFormed())
    this.#goal = null
  }
}

export function departureError(
  failed: string,
  skipped: string,
  deed: string,
  options?: ErrorOptions,
): PermanentError {
  const failure = quoting('the step ', described(failed), ' failed in an earlier run')
  const next = quoting('which went on to the step ', described(skipped))
  const remedy =
    "Test the error's name or code, not its class, and replay the job. If the job's data decides which steps it has, catch the error inside the step, and rename that step"
  const message = `${failure}, ${next}. This run got a copy of that error, and ${deed}. ${remedy}`
  return keepMarks(new PermanentError(message, options))
}
