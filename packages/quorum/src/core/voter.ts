import { type Ballot, isAbove, isSame, noBallot } from './ballot.ts'
import { type Electorate, electorateKey } from './electorate.ts'

/** A process that has changed a register, with the latest version that it made. */
export interface Writer extends Ballot {
  readonly version: number
}

/** A value of a register. Each change makes the version larger by one. */
export interface Versioned {
  readonly version: number
  /** Null until it has one, and after it was removed. */
  readonly value: Uint8Array | null
  /** Who made this version and the ones before it, the latest first. */
  readonly writers: readonly Writer[]
}

/**
 * Compares two values by origin. The version alone is not enough: a write that reached only a minority
 * and the write that replaced it have the same one.
 */
export function isSameWrite(one: Versioned, other: Versioned): boolean {
  const [writer = noBallot] = one.writers
  const [otherWriter = noBallot] = other.writers
  return one.version === other.version && isSame(writer, otherWriter)
}

/** What one voter knows of a register. */
export interface Vote extends Versioned {
  /** The voter takes nothing from attempts below. */
  readonly promised: Ballot
  /** The attempt that brought the value. */
  readonly accepted: Ballot
}

interface Asked {
  readonly key: string
  readonly ballot: Ballot
  /** Of the electorate that is asked. */
  readonly epoch: number
}

/** What a voter is asked, in the two rounds of a change. */
export type Question =
  /** First: take nothing older than this attempt, and tell what there is. */
  | (Asked & {
      readonly kind: 'prepare'
      /** The register has a value on some voter, so a full voter must serve it too. */
      readonly isExisting?: boolean | undefined
    })
  /** Then: take this value. */
  | (Asked & Versioned & { readonly kind: 'accept' })

/** What a voter answers to a question. */
export type Answer =
  | ({
      readonly kind: 'promised'
      readonly accepted: Ballot
      /** For a lease: how long the voter has stored this renewal. Older releases omit it. */
      readonly ageMs?: number | undefined
    } & Versioned)
  | { readonly kind: 'accepted' }
  /** A later attempt was there first. */
  | { readonly kind: 'outbid'; readonly by: Ballot }
  /** The asker or this voter does not know yet who votes now. */
  | { readonly kind: 'outdated' }
  /** This voter has as many registers as it may. */
  | { readonly kind: 'full' }
  /** This node has no vote. */
  | { readonly kind: 'unseated' }

/** The answer, and what has to be on disk before it leaves. */
export interface Decision {
  readonly answer: Answer
  readonly vote: Vote | null
}

/** What a voter remembers. */
export interface VoterState {
  /** No other disk ever has this id. */
  readonly diskId: string
  readonly electorate: Electorate
  readonly votes: Iterable<readonly [key: string, vote: Vote]>
}

export const noVote: Vote = {
  version: 0,
  value: null,
  writers: [],
  promised: noBallot,
  accepted: noBallot,
}

/** One vote on registers, after CASPaxos: no leader and no log. */
export class Voter {
  readonly name: string
  #diskId: string
  readonly #registersMax: number
  readonly #votes: Map<string, Vote>
  #electorate: Electorate

  constructor(name: string, { diskId, electorate, votes }: VoterState, registersMax: number) {
    this.name = name
    this.#diskId = diskId
    this.#electorate = electorate
    this.#votes = new Map([...votes].filter(([, { promised }]) => !isSame(promised, noBallot)))
    this.#registersMax = registersMax
  }

  get diskId(): string {
    return this.#diskId
  }

  get electorate(): Electorate {
    return this.#electorate
  }

  get votes(): ReadonlyMap<string, Vote> {
    return this.#votes
  }

  /** How many registers of others it keeps. */
  get registers(): number {
    return this.#votes.size - (this.#votes.has(electorateKey) ? 1 : 0)
  }

  get isSeated(): boolean {
    return this.#electorate.diskOf(this.name) === this.diskId
  }

  /** Whether the vote counts fully: that of a new voter does when the change that brought it has ended. */
  get isReady(): boolean {
    const { former } = this.#electorate.facts
    return this.isSeated && (former === null || former[this.name] === this.diskId)
  }

  /**
   * Hears who votes. From then on it answers nobody who knows older voters. Returns whether that was new;
   * then it has to be on disk before the next answer.
   */
  learn(electorate: Electorate): boolean {
    if (electorate.epoch <= this.#electorate.epoch) return false
    this.#electorate = electorate
    return true
  }

  /** Forgets all votes. Like a voter that has lost its disk, it must continue with a new disk id. */
  discardVotes(diskId: string): void {
    this.#diskId = diskId
    this.#votes.clear()
  }

  /** Continues in another history, whose epoch may be lower. */
  switchTo(electorate: Electorate): void {
    this.#electorate = electorate
  }

  answer(question: Question): Decision {
    const { key, ballot, epoch } = question
    const refused = (answer: Answer): Decision => ({ answer, vote: null })
    if (epoch !== this.#electorate.epoch) return refused({ kind: 'outdated' })
    const isFirst = epoch === 0 && key === electorateKey
    if (!this.isSeated && !isFirst) return refused({ kind: 'unseated' })
    const vote = this.#votes.get(key) ?? noVote
    if (isAbove(vote.promised, ballot)) return refused({ kind: 'outbid', by: vote.promised })
    if (question.kind === 'prepare') {
      // Only new names are limited. Each needs a slot on a majority first, which bounds the rest.
      const isNew = !this.#votes.has(key) && key !== electorateKey && question.isExisting !== true
      if (isNew && this.registers >= this.#registersMax) return refused({ kind: 'full' })
      const { promised: _, ...known } = vote
      return this.#voted(key, { ...vote, promised: ballot }, { kind: 'promised', ...known })
    }
    const { version, value, writers } = question
    const next = { version, value, writers, promised: ballot, accepted: ballot }
    return this.#voted(key, next, { kind: 'accepted' })
  }

  #voted(key: string, vote: Vote, answer: Answer): Decision {
    this.#votes.set(key, vote)
    return { answer, vote }
  }
}
