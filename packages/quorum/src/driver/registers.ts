import {
  fullJitter,
  NodosumError,
  type Random,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import type { Change } from '../core/attempt.ts'
import { Operation, type Result, type Step } from '../core/operation.ts'
import { Rounds } from '../core/rounds.ts'
import type { Answer, Question, Versioned } from '../core/voter.ts'
import type { QuorumOptions } from '../options.ts'
import { Turns } from './turns.ts'
import type { VoterService } from './voter-service.ts'

/** What registers need of their surroundings. */
export interface RegistersParts {
  /** Knows who votes. */
  readonly voters: Pick<VoterService, 'electorate' | 'compareWith'>
  /** A name that no other process ever has, such as a boot id. */
  readonly process: string
  /** Asks a voter. Rejects when it cannot be reached. */
  readonly ask: (voter: string, question: Question) => Promise<Answer>
  /** The other members. When the voters do not respond, one of them may know their successors. */
  readonly others?: (() => readonly string[]) | undefined
  readonly options: QuorumOptions
  readonly scheduler: Scheduler
  readonly random: Random
}

/** A register after a change, or after a look at it. */
export interface Changed {
  readonly now: Versioned
  /** The version that the change has made; null when nothing was changed. */
  readonly changedTo: number | null
}

/** Options of `Registers.change`. */
export interface ChangeOptions {
  /**
   * Marks work on an existing register that keeps a lock or the voter set alive. `pendingMax` and
   * `registersMax` do not apply to it, so the caller must bound it.
   */
  readonly isMaintenance?: boolean
  /** A change gets at least this version, instead of the next one. */
  readonly versionMin?: number
}

/** The first pause before another attempt, and the longest one. */
const pauseMs = { baseMs: 10, maxMs: 200 }

/** Reads and changes registers with the votes of a majority. */
export class Registers {
  readonly #parts: RegistersParts
  readonly #rounds: Rounds
  readonly #turns = new Turns()
  /** Nodes that are being asked who votes. */
  readonly #comparing = new Set<string>()
  #pending = 0

  constructor(parts: RegistersParts) {
    this.#parts = parts
    this.#rounds = new Rounds(parts.process)
  }

  get pending(): number {
    return this.#pending
  }

  countTables(tables: TableSizes): void {
    this.#rounds.countTables(tables)
  }

  /**
   * Changes a register, or only reads it when `change` returns undefined. That function may be called
   * several times, with what the register is then.
   *
   * @throws `NO_QUORUM` when nothing has changed; `QUORUM_UNKNOWN` when the change may have taken effect;
   *   `LIMIT_REGISTERS`; `LIMIT_PENDING`
   */
  async change(key: string, change: Change, options: ChangeOptions = {}): Promise<Changed> {
    const { pendingMax } = this.#parts.options
    if (this.#pending >= pendingMax && options.isMaintenance !== true) {
      const message = `${pendingMax} operations on locks and registers are unfinished (layers.quorum.pendingMax)`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    this.#pending += 1
    try {
      const result = await this.#run(key, change, options)
      if (result.kind !== 'done') throw this.#errorOf(result, key)
      return { now: result.now, changedTo: result.changedTo }
    } finally {
      this.#pending -= 1
    }
  }

  #run(
    key: string,
    change: Change,
    { isMaintenance = false, versionMin }: ChangeOptions,
  ): Promise<Result> {
    const { voters, ask, options, scheduler, random } = this.#parts
    const operation = new Operation({
      key,
      rounds: this.#rounds,
      change,
      isExisting: isMaintenance,
      versionMin,
    })
    return new Promise((resolve, reject) => {
      let attempts = 0
      let next: TimerHandle | null = null
      let isOver = false
      let leave = (): void => undefined
      const stop = (): void => {
        isOver = true
        next?.cancel()
        deadline.cancel()
        leave()
      }
      const end = (result: Result): void => {
        stop()
        resolve(result)
      }
      const guarded = (step: () => void): void => {
        if (isOver) return
        try {
          step()
        } catch (error) {
          // What the caller's function throws is for the caller.
          stop()
          reject(error as Error)
        }
      }
      const begin = (): void => {
        guarded(() => {
          attempts += 1
          put(operation.begin(voters.electorate))
        })
      }
      const put = (question: Question): void => {
        next?.cancel()
        next = scheduler.after(options.attemptMs, () => {
          this.#lookUpVoters()
          guarded(() => put(operation.repeat(voters.electorate)))
        })
        for (const voter of operation.names) {
          ask(voter, question).then(
            (answer) => {
              if (answer.kind === 'outdated') this.#compareWith(voter)
              guarded(() => take(operation.answered(voter, question.ballot, answer)))
            },
            () => undefined,
          )
        }
      }
      const take = (step: Step | null): void => {
        if (step === null) return
        if (step.kind === 'prepare' || step.kind === 'accept') return put(step)
        if (step.kind !== 'again') return end(step)
        next?.cancel()
        next = scheduler.after(fullJitter({ ...pauseMs, attempt: attempts }, random), begin)
      }
      const deadline = scheduler.after(options.timeoutMs, () => end(operation.expired()))
      leave = this.#turns.take(key, begin)
      if (isOver) leave()
    })
  }

  /** Asks one member at a time who votes: all voters may have been replaced while this node was idle. */
  #lookUpVoters(): void {
    const { others, voters, random } = this.#parts
    if (this.#comparing.size > 0) return
    const candidates = others?.().filter((node) => !voters.electorate.names.includes(node)) ?? []
    const member = random.pick(candidates)
    if (member !== undefined) this.#compareWith(member)
  }

  #compareWith(voter: string): void {
    if (this.#comparing.has(voter)) return
    this.#comparing.add(voter)
    const { voters, scheduler, options } = this.#parts
    const end = (): unknown => this.#comparing.delete(voter)
    // The answer may be lost.
    scheduler.after(options.attemptMs, end)
    voters.compareWith(voter).then(end, end)
  }

  #errorOf({ kind }: Exclude<Result, { kind: 'done' }>, key: string): NodosumError {
    const { options } = this.#parts
    const voters = this.#parts.voters.electorate.names
    const details = { key, voters }
    const who = `of the voters ${voters.join(', ')}`
    if (kind === 'full') {
      const message = `the voters have as many locks and registers as they may (layers.quorum.registersMax)`
      return new NodosumError('ERR_NODOSUM_LIMIT_REGISTERS', message, { details })
    }
    if (kind === 'unknown') {
      const message = `${key}: no majority ${who} has confirmed the change within ${options.timeoutMs} ms; it may have taken effect`
      return new NodosumError('ERR_NODOSUM_QUORUM_UNKNOWN', message, { details })
    }
    const message = `${key}: no majority ${who} has answered within ${options.timeoutMs} ms; nothing has changed`
    return new NodosumError('ERR_NODOSUM_NO_QUORUM', message, { details })
  }
}
