import { Attempt, type Change, type Outcome, writersMax } from './attempt.ts'
import { type Ballot, isAbove, isSame } from './ballot.ts'
import type { Electorate } from './electorate.ts'
import type { Rounds } from './rounds.ts'
import type { Answer, Question, Versioned } from './voter.ts'

export type Result =
  /** The register was `now` at some moment of the operation. `changedTo` is the version that it made. */
  | { readonly kind: 'done'; readonly now: Versioned; readonly changedTo: number | null }
  /** No majority has answered, and nothing has changed. */
  | { readonly kind: 'noQuorum' }
  /** The change may have taken effect, or may still do so. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'full' }

/** What comes next: a question for every voter, another attempt after a pause, or the end. */
export type Step = Question | { readonly kind: 'again' } | Result

export interface OperationParts {
  readonly key: string
  readonly rounds: Rounds
  readonly change: Change
  /** Whether some voter is known to have a value for the register. */
  readonly isExisting?: boolean
  /** The lowest version that a change gets. */
  readonly versionMin?: number | undefined
}

/**
 * Reads or changes a register, with as many attempts as it takes. It knows a change of its own that took
 * effect although no majority had said so, and makes none twice.
 */
export class Operation {
  readonly #parts: OperationParts
  #attempt: Attempt | null = null
  #ballot: Ballot | null = null
  #electorate: Electorate | null = null
  #asked: Question | null = null
  /** Attempts whose change some voters may have accepted, and the lowest version that one would have. */
  readonly #doubts: Ballot[] = []
  #doubtedFrom = Number.POSITIVE_INFINITY
  #isLost = false
  /** Whether this attempt goes on from where an earlier operation has left the register. */
  #isFooted = false
  #isExisting: boolean

  constructor(parts: OperationParts) {
    this.#parts = parts
    this.#isExisting = parts.isExisting ?? false
  }

  /** Everybody to ask. */
  get names(): readonly string[] {
    return this.#electorate?.names ?? []
  }

  /** Begins the next attempt. The question goes to all `names`. */
  begin(electorate: Electorate): Question {
    const { key, rounds, versionMin } = this.#parts
    const footing = rounds.take(key, electorate.epoch)
    const ballot = footing?.ballot ?? rounds.next()
    this.#isFooted = footing !== null
    this.#electorate = electorate
    this.#ballot = ballot
    this.#attempt = new Attempt({
      key,
      ballot,
      electorate,
      footing,
      versionMin,
      isExisting: this.#isExisting,
      change: (current, ageMs) => this.#changed(current, ballot, ageMs),
    })
    this.#asked = this.#attempt.question
    return this.#asked
  }

  /** Too few have answered in time. Late answers still count, unless somebody has refused or others vote now. */
  repeat(electorate: Electorate): Question {
    const refusedFor = this.#attempt?.refusedFor ?? null
    if (refusedFor !== null) this.#parts.rounds.heard(refusedFor)
    const goesOn = refusedFor === null && electorate === this.#electorate
    return goesOn && this.#asked !== null ? this.#asked : this.begin(electorate)
  }

  /** @param ballot that of the question */
  answered(voter: string, ballot: Ballot, answer: Answer): Step | null {
    if (this.#ballot === null || !isSame(ballot, this.#ballot)) return null
    if (answer.kind === 'promised' && answer.writers.length > 0) this.#isExisting = true
    const step = this.#attempt?.answered(voter, answer) ?? null
    if (step === null) return null
    if (step.kind === 'prepare' || step.kind === 'accept') {
      this.#asked = step
      return step
    }
    this.#ballot = null
    return this.#ended(step)
  }

  /** The time is over. */
  expired(): Result {
    this.#ballot = null
    return { kind: this.#doubts.length === 0 ? 'noQuorum' : 'unknown' }
  }

  #changed(current: Versioned, ballot: Ballot, ageMs?: number): Uint8Array | null | undefined {
    const made = this.#madeIn(current)
    this.#isLost = made === undefined
    if (made !== null) return undefined
    const wanted = this.#parts.change(current, ageMs)
    if (wanted === undefined) return undefined
    this.#doubts.push(ballot)
    this.#doubtedFrom = Math.min(this.#doubtedFrom, current.version + 1)
    return wanted
  }

  /** The version that this operation has made, null if it has made none, undefined if nobody can tell. */
  #madeIn({ writers }: Versioned): number | null | undefined {
    const [first] = this.#doubts
    if (first === undefined) return null
    const last = writers.find(({ by }) => by === first.by)
    if (last === undefined) {
      // So many others have changed it since that a change of this process may be forgotten.
      const oldest = writers[writersMax - 1]
      return oldest !== undefined && oldest.version > this.#doubtedFrom ? undefined : null
    }
    if (this.#doubts.some((one) => isSame(one, last))) return last.version
    // A later change of the same process hides those before.
    return isAbove(last, first) ? undefined : null
  }

  #ended(outcome: Outcome): Step {
    if (outcome.kind === 'outbid') {
      this.#parts.rounds.heard(outcome.by)
      // Others have changed it since. Nobody is in the way now, so there is nothing to wait for.
      return this.#isFooted && this.#electorate ? this.begin(this.#electorate) : { kind: 'again' }
    }
    if (outcome.kind === 'full') return this.#doubts.length === 0 ? outcome : { kind: 'unknown' }
    if (this.#isLost) return { kind: 'unknown' }
    const { now, footing } = outcome
    // The voters end a grace period without a write, so the next operation must ask them again.
    const isGraceLease = now.value !== null && now.writers.length === 0
    if (!isGraceLease) this.#parts.rounds.leave(this.#parts.key, footing)
    return { kind: 'done', now, changedTo: this.#madeIn(now) ?? null }
  }
}
