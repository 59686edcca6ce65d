import { type Ballot, isAbove, isSame, noBallot } from './ballot.ts'
import type { Electorate } from './electorate.ts'
import type { Footing } from './rounds.ts'
import { type Answer, isSameWrite, type Question, type Versioned } from './voter.ts'

/**
 * Returns the next value of a register; undefined leaves it as it is. For a lease, `ageMs` is a lower
 * bound on the time since `current` was written.
 */
export type Change = (current: Versioned, ageMs?: number) => Uint8Array | null | undefined

export type Outcome =
  /** The register was this at some moment since the attempt began. */
  | {
      readonly kind: 'done'
      readonly now: Versioned
      readonly isChanged: boolean
      readonly footing: Footing
    }
  /** Another attempt came first, or other voters decide now. */
  | { readonly kind: 'outbid'; readonly by: Ballot }
  | { readonly kind: 'full' }

/** So many writers are remembered, for those that have to find out whether they were one. */
export const writersMax = 16

function following(
  { version, writers }: Versioned,
  value: Uint8Array | null,
  by: Ballot,
  versionMin = 0,
): Versioned {
  const next = Math.max(version + 1, versionMin)
  const others = writers.filter((writer) => writer.by !== by.by)
  return {
    version: next,
    value,
    writers: [{ ...by, version: next }, ...others].slice(0, writersMax),
  }
}

type Promised = Extract<Answer, { kind: 'promised' }>

function isLater(one: Promised, other: Promised): boolean {
  if (!isSame(one.accepted, other.accepted)) return isAbove(one.accepted, other.accepted)
  // Only reports of an unwritten lock differ here. One voter whose grace period is over is proof enough.
  return one.version === other.version ? one.value === null : one.version > other.version
}

export interface AttemptParts {
  readonly key: string
  readonly ballot: Ballot
  readonly electorate: Electorate
  readonly change: Change
  /** Goes on from there, with its ballot. */
  readonly footing?: Footing | null
  /** Whether some voter is known to have a value for the register. */
  readonly isExisting?: boolean
  /** The lowest version that a change gets. */
  readonly versionMin?: number | undefined
}

/**
 * One attempt to read or change a register. First a majority promises to take nothing older, and tells
 * the latest value; then a majority accepts the next one. Whatever is read is accepted again, unless a
 * majority has it already: else a later reader might not see it. With a footing, the first half is done.
 */
export class Attempt {
  readonly #parts: AttemptParts
  /** Of this phase, by voter. */
  #answers = new Map<string, Answer>()
  readonly #refusals = new Set<string>()
  #next: { readonly now: Versioned; readonly isChanged: boolean } | null = null
  #outbidBy: Ballot = noBallot

  /** For every voter, at the start. */
  readonly question: Question

  constructor(parts: AttemptParts) {
    this.#parts = parts
    const { key, ballot, electorate, footing, isExisting } = parts
    this.question = footing
      ? this.#proposal(footing.now, parts.change(footing.now))
      : { kind: 'prepare', key, ballot, epoch: electorate.epoch, ...(isExisting && { isExisting }) }
  }

  /** The latest attempt that came first at some voter; null if no voter has refused this one. */
  get refusedFor(): Ballot | null {
    return this.#refusals.size === 0 ? null : this.#outbidBy
  }

  /**
   * Takes an answer. Returns the outcome once there is one, or the question that every voter gets next.
   * Answers that come twice or late change nothing.
   */
  answered(voter: string, answer: Answer): Outcome | Question | null {
    const { ballot, electorate } = this.#parts
    if (!electorate.names.includes(voter)) return null
    const isExpected = answer.kind === (this.#next === null ? 'promised' : 'accepted')
    if (isExpected) this.#answers.set(voter, answer)
    else if (answer.kind !== 'promised' && answer.kind !== 'accepted') {
      return this.#refused(voter, answer)
    }
    if (!electorate.isQuorum(this.#answers)) return null
    if (this.#next !== null) {
      return this.#done(this.#next, { ...ballot, step: ballot.step + 1 })
    }
    return this.#promised([...this.#answers.values()] as Promised[])
  }

  #promised(promises: readonly Promised[]): Outcome | Question {
    const { ballot, change } = this.#parts
    const latest = promises.reduce((a, b) => (isLater(b, a) ? b : a))
    const { version, value, writers } = latest
    const current = { version, value, writers }
    const ages = promises.map((one) => (isSameWrite(one, latest) ? (one.ageMs ?? 0) : 0))
    const wanted = change(current, Math.max(...ages))
    if (wanted === undefined && promises.every((one) => isSame(one.accepted, latest.accepted))) {
      return this.#done({ now: current, isChanged: false }, ballot)
    }
    return this.#proposal(current, wanted)
  }

  /** @param next what the voters have promised to take */
  #done(end: { readonly now: Versioned; readonly isChanged: boolean }, next: Ballot): Outcome {
    const { epoch } = this.#parts.electorate
    return { kind: 'done', ...end, footing: { ballot: next, now: end.now, epoch } }
  }

  #proposal(current: Versioned, wanted: Uint8Array | null | undefined): Question {
    const { key, ballot, electorate, versionMin } = this.#parts
    const isChanged = wanted !== undefined
    const now = isChanged ? following(current, wanted, ballot, versionMin) : current
    this.#next = { now, isChanged }
    this.#answers = new Map()
    this.#refusals.clear()
    return { kind: 'accept', key, ballot, epoch: electorate.epoch, ...now }
  }

  #refused(voter: string, answer: Answer): Outcome | null {
    this.#refusals.add(voter)
    if (answer.kind === 'outbid' && isAbove(answer.by, this.#outbidBy)) this.#outbidBy = answer.by
    // As soon as the others cannot decide without them.
    const others = { has: (name: string) => !this.#refusals.has(name) }
    if (this.#parts.electorate.isQuorum(others)) return null
    return answer.kind === 'full' ? { kind: 'full' } : { kind: 'outbid', by: this.#outbidBy }
  }
}
