import {
  errorFields,
  type Logger,
  NodosumError,
  type Random,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import { readMessage, type VoterRequest } from '../adapters/messages.ts'
import { type Election, type Errand, elections, nextNames } from '../core/election.ts'
import { decodeElectorate, type Electorate, electorateKey } from '../core/electorate.ts'
import { foundingEpoch, historyOf } from '../core/voter-history.ts'
import type { QuorumOptions } from '../options.ts'
import { HistoryWatch } from './history-watch.ts'
import type { Registers } from './registers.ts'
import type { VoterService } from './voter-service.ts'

/** What the election needs of its surroundings. */
export interface ElectionServiceParts {
  readonly voters: VoterService
  readonly registers: Pick<Registers, 'change'>
  /** Sends a request to a node. Rejects when it cannot be reached. */
  readonly ask: (node: string, request: VoterRequest) => Promise<unknown>
  /** Nodes that may know who votes, beside those that did when this one last heard of it. */
  readonly others: () => readonly string[]
  /** False while `others` may be incomplete. The first voters are not founded before it is true. */
  readonly hasJoined?: (() => boolean) | undefined
  readonly options: QuorumOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

const maintenance = { isMaintenance: true }
/** Registers that are read at once. */
const readsMax = 16
/** Nodes that are asked whether there are voters already, before the first ones agree. */
const othersMax = 7

/** Changes who votes: when somebody wants that, and when a voter has lost its disk. */
export class ElectionService {
  readonly #parts: ElectionServiceParts
  readonly #watch: HistoryWatch
  #epoch: number
  #wasReady: boolean
  /** False until enough voters have said who votes now: this node may have been away. */
  #isInformed = false
  #next: TimerHandle | null = null
  #isHolding = false
  #isClosed = false

  constructor(parts: ElectionServiceParts) {
    this.#parts = parts
    this.#watch = new HistoryWatch(parts)
    this.#epoch = parts.voters.electorate.epoch
    this.#wasReady = parts.voters.voter.isReady
    parts.voters.onElectorate = () => this.#changed()
    this.#plan()
  }

  /**
   * Makes these nodes the voters, one after the other, and resolves when they are. Repeat it after an error.
   *
   * @throws `PEER_UNKNOWN` for a new voter that does not answer; `NO_QUORUM`; `QUORUM_UNKNOWN`
   */
  async change(wanted: readonly string[]): Promise<void> {
    const { voters } = this.#parts
    let expected: readonly string[] | null = null
    if (!this.#isInformed) await this.#inform()
    for (;;) {
      const { electorate } = voters
      const present = Object.keys(electorate.facts.voters)
      if (electorate.epoch === 0) {
        const message = `the first voters ${present.join(', ')} have not all been there yet`
        throw new NodosumError('ERR_NODOSUM_NO_QUORUM', message)
      }
      if (expected !== null && !isSame(present, expected)) {
        const message = `somebody else changes the voters at the same time: now they are ${present.join(', ')}`
        throw new NodosumError('ERR_NODOSUM_QUORUM_UNKNOWN', message)
      }
      if (electorate.facts.former !== null) {
        await this.#hold(elections.end(electorate))
        continue
      }
      if (isSame(present, wanted)) return
      expected = nextNames(present, wanted)
      const missing = await this.#hold(elections.begin(electorate, expected))
      if (missing.length > 0) {
        const message = `${missing.join(', ')} cannot become a voter, because it does not answer: start it first, with the option voters`
        throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', message, { details: { missing } })
      }
    }
  }

  /** Call it when a member joins or is reachable again. It may know voters that this node has never met. */
  memberAppeared(member: string): void {
    if (this.#parts.hasJoined?.() !== false) this.#watch.check(member)
  }

  countTables(tables: TableSizes): void {
    this.#watch.countTables(tables)
  }

  close(): void {
    this.#watch.close()
    this.#isClosed = true
    this.#next?.cancel()
  }

  #changed(): void {
    const { voters, logger } = this.#parts
    const { voter, electorate } = voters
    const { epoch, former } = electorate.facts
    const names = Object.keys(electorate.facts.voters).join(', ')
    if (former === null) logger.info({ event: 'voters.changed', epoch }, `the voters are ${names}`)
    if (voter.isReady && !this.#wasReady) {
      logger.info({ event: 'voter.ready', epoch }, 'this node votes on locks and registers')
    }
    this.#wasReady = voter.isReady
    const before = this.#epoch
    this.#epoch = epoch
    if (historyOf(before) !== historyOf(epoch)) this.#enteredHistory(before)
    this.#plan()
  }

  #enteredHistory(before: number): void {
    const { voters, logger } = this.#parts
    const { epoch } = voters.electorate
    const lostEpoch = before > 0 ? before : voters.lostEpoch
    if (lostEpoch > epoch && before > 0) {
      const message =
        'this node followed voters that were founded while older ones were out of reach; it now follows the older ones. Registers written in between are lost, and locks may have had two holders: check the options voters and join'
      logger.error({ event: 'voters.conflict', epoch }, message)
    } else if (lostEpoch > 0 && historyOf(lostEpoch) < historyOf(epoch)) {
      const message = 'the voters have lost their disks and started anew: all registers are empty'
      logger.warn({ event: 'voters.reset', epoch }, message)
    }
    // Members that did not respond before the founding get another chance.
    for (const member of this.#sampleOthers()) this.#watch.check(member)
    this.#watch.schedule()
  }

  #sampleOthers(): readonly string[] {
    const { others, random } = this.#parts
    return random.shuffle([...others()]).slice(0, othersMax)
  }

  /** Sees to what is due, until nothing is. */
  #plan(): void {
    const { voters, options, scheduler, random } = this.#parts
    const { electorate, voter } = voters
    this.#next?.cancel()
    if (this.#isClosed || (this.#isInformed && elections.due(voter) === null)) return
    // Whoever has begun a change ends it. The others do that only if it takes long.
    const hasTime = electorate.facts.former !== null
    const pauseMs = random.float() * options.attemptMs + (hasTime ? options.timeoutMs * 2 : 0)
    this.#next = scheduler.after(pauseMs, () => {
      void this.#attend().finally(() => this.#plan())
    })
  }

  async #attend(): Promise<void> {
    if (this.#isHolding) return
    const { voters, hasJoined, logger } = this.#parts
    const mayFound = hasJoined?.() !== false
    try {
      if (!this.#isInformed) await this.#inform()
      if (voters.electorate.epoch === 0 && !mayFound) return
      for (;;) {
        const { epoch } = voters.electorate
        const election = elections.due(voters.voter)
        if (election !== null) await this.#hold(election)
        if (voters.electorate.epoch === epoch) return
      }
    } catch (error) {
      const fields = { event: 'voter.waits', ...errorFields(error) }
      logger.debug(fields, 'too few voters answer')
    }
  }

  async #hold(election: Election): Promise<readonly string[]> {
    this.#isHolding = true
    try {
      let step = election.next()
      while (step.done !== true) step = election.next(await this.#run(step.value))
      return step.value
    } finally {
      this.#isHolding = false
    }
  }

  async #run(errand: Errand): Promise<unknown> {
    const { registers, voters, scheduler } = this.#parts
    switch (errand.kind) {
      case 'disks':
        return await this.#nominate(errand.names)
      case 'keys':
        return await this.#keys(errand.electorate)
      case 'read':
        for (let at = 0; at < errand.keys.length; at += readsMax) {
          const some = errand.keys.slice(at, at + readsMax)
          await Promise.all(some.map((key) => registers.change(key, () => undefined, maintenance)))
        }
        return null
      case 'change': {
        const isFounding = voters.electorate.epoch === 0
        const versionMin = isFounding ? foundingEpoch(scheduler.wallMs(), voters.lostEpoch) : 0
        const options = { ...maintenance, versionMin }
        const { now } = await registers.change(electorateKey, errand.change, options)
        const electorate = now.value && decodeElectorate(now.version, now.value)
        if (!electorate) return null
        await voters.learn(electorate)
        // If only this node knew it, the others could not go on without it.
        const tell = (name: string) => voters.compareWith(name)
        await this.#ask(electorate.names, tell, (told) => electorate.isQuorum(told))
        return null
      }
    }
  }

  /** The first voters do not begin before they have asked some others whether there are voters already. */
  async #inform(): Promise<void> {
    const { voters } = this.#parts
    const names = [...new Set([...voters.electorate.names, ...this.#sampleOthers()])]
    const isEnough = (told: ReadonlyMap<string, unknown>): boolean =>
      voters.electorate.epoch > 0 && voters.electorate.isQuorum(told)
    this.#isInformed = isEnough(
      await this.#ask(names, (name) => voters.compareWith(name), isEnough),
    )
  }

  async #nominate(names: readonly string[]): Promise<Record<string, string>> {
    const nominate = (name: string) => this.#parts.voters.compareWith(name, 'nominate')
    return Object.fromEntries(await this.#ask(names, nominate, () => false))
  }

  async #keys(electorate: Electorate): Promise<readonly string[]> {
    const { voters, ask } = this.#parts
    const collect = async (name: string): Promise<readonly string[]> => {
      await voters.compareWith(name)
      const keys: string[] = []
      for (let from: number | null = 0; from !== null; ) {
        const request = { kind: 'keys', epoch: electorate.epoch, from } as const
        const page = readMessage.keysPage(await ask(name, request))
        keys.push(...page.keys)
        from = page.next
      }
      return keys
    }
    const told = await this.#ask(electorate.names, collect, (some) => electorate.isQuorum(some))
    if (electorate.isQuorum(told)) return [...new Set([...told.values()].flat())]
    const message = `too few of the voters ${electorate.names.join(', ')} have answered; the change goes on when they do`
    throw new NodosumError('ERR_NODOSUM_NO_QUORUM', message)
  }

  /** Resolves with the answers that have come when they are enough, or nobody is left to answer. */
  #ask<Reply>(
    names: readonly string[],
    ask: (name: string) => Promise<Reply>,
    isEnough: (replies: ReadonlyMap<string, Reply>) => boolean,
  ): Promise<ReadonlyMap<string, Reply>> {
    const replies = new Map<string, Reply>()
    const one = async (name: string): Promise<void> => {
      try {
        replies.set(name, await ask(name))
      } catch (error) {
        const fields = { event: 'voter.waits', peer_id: name, ...errorFields(error) }
        this.#parts.logger.debug(fields, `${name} does not answer questions about voters yet`)
      }
    }
    return new Promise((resolve) => {
      const asked = names.map(async (name) => {
        await one(name)
        if (isEnough(replies)) resolve(replies)
      })
      void Promise.all(asked).then(() => resolve(replies))
    })
  }
}

function isSame(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((name) => others.includes(name))
}
