import type { Clock } from '@nodosum/kernel'
import {
  type Acquaintance,
  type KeysPage,
  readMessage,
  type VoterRequest,
} from '../adapters/messages.ts'
import { isSame } from '../core/ballot.ts'
import { Electorate } from '../core/electorate.ts'
import { LeaseAges } from '../core/lease-ages.ts'
import { isLockKey } from '../core/lease-record.ts'
import { LockGrace } from '../core/lock-grace.ts'
import { type Answer, noVote, type Question, type Vote, Voter } from '../core/voter.ts'
import { historyOf, mayShare, reactionTo } from '../core/voter-history.ts'
import type { QuorumOptions } from '../options.ts'
import type { VoterDisk } from '../ports.ts'
import { findLiveVoters } from './find-live-voters.ts'

/** What a voter needs of its surroundings. */
export interface VoterServiceParts {
  readonly self: string
  /** Who votes at first. Later, the voters know it better. */
  readonly voters: readonly string[]
  /** A name that no other process ever has, such as a boot id. */
  readonly process: string
  readonly disk: VoterDisk
  /** Sends a request to a node. Rejects when it cannot be reached. */
  readonly ask: (node: string, request: VoterRequest) => Promise<unknown>
  readonly options: QuorumOptions
  /** Register names that fit in one response of `ask`. At most 1,000 are sent. */
  readonly keysPerMessage?: number | undefined
  /**
   * Measures the age of leases. Without it, each node must watch a dead holder's lock for a whole lease, and
   * new voters do not wait for the leases that were granted before their disks were lost.
   */
  readonly scheduler?: Clock | undefined
  /**
   * Records an epoch outside the voters' disks, and resolves with whether it is the only one ever recorded.
   * Then no earlier holder can exist, and the first locks are granted without waiting for one lease.
   */
  readonly isFirstEpoch?: ((epoch: number) => Promise<boolean>) | undefined
}

/** Sent in place of this node's voter set, so that the peer keeps its own. */
const noElectorate = Electorate.first([])

const keysPerPageMax = 1_000

/** What this node knows of the voters, and its own vote if it has one. */
export class VoterService {
  readonly voter: Voter
  /** Called when others vote than before. */
  onElectorate: () => void = () => undefined
  /** Lock registers of a history that this voter has left, with the versions that they must exceed. */
  readonly abandonedTokens: Map<string, number> = new Map()
  readonly #parts: VoterServiceParts
  readonly #ages: LeaseAges
  #noted: Promise<void> = Promise.resolve()
  #failure: Error | null = null
  #grace: LockGrace
  #graceChecked: Promise<void> = Promise.resolve()
  #isGraceOverOnDisk = false
  #lostEpoch = 0
  #verifying: Promise<void> | null = null
  #discards = 0

  private constructor(parts: VoterServiceParts, voter: Voter) {
    this.#parts = parts
    this.voter = voter
    this.#ages = new LeaseAges(this.#nowMs())
    this.#grace = new LockGrace(parts.options.leaseMs, this.#nowMs())
  }

  /** @throws what the disk throws */
  static async open(parts: VoterServiceParts): Promise<VoterService> {
    const { self, voters, process, disk, options } = parts
    const { facts, votes } = await disk.read()
    const diskId = facts?.diskId ?? process
    const isFirst = facts === null || facts.electorate.epoch === 0
    const electorate = isFirst ? Electorate.first(voters) : new Electorate(facts.electorate)
    const voter = new Voter(self, { diskId, electorate, votes }, options.registersMax)
    const service = new VoterService(parts, voter)
    if (!isFirst) service.#startGrace()
    if (facts?.isGraceOver === true) service.#grace.end()
    service.#isGraceOverOnDisk = facts?.isGraceOver === true
    if (facts === null && electorate.names.includes(self)) await service.#note()
    return service
  }

  get electorate(): Electorate {
    return this.voter.electorate
  }

  /** The highest epoch that other nodes remembered while this voter had an empty disk; 0 if there was none. */
  get lostEpoch(): number {
    return this.#lostEpoch
  }

  /** Answers this node. */
  async vote(question: Question): Promise<Answer> {
    if (this.#failure !== null) throw this.#failure
    const { key, epoch } = question
    const before = this.voter.votes.get(key)
    if (this.#prolongsGrace(question, before)) return { kind: 'outbid', by: question.ballot }
    const { answer, vote } = this.voter.answer(question)
    if (vote === null) return answer
    const nowMs = this.#nowMs()
    if (answer.kind === 'accepted') this.#ages.accepted(key, before, vote, nowMs)
    const ageMs = this.#ages.ageMs(key, vote, nowMs)
    this.#noteGraceOver()
    await this.#parts.disk.writeVote(key, vote)
    if (answer.kind !== 'promised') return answer
    if (vote.writers.length === 0 && isLockKey(key) && historyOf(epoch) > 0) {
      await this.#graceChecked
      return { ...answer, ...this.#grace.unwrittenLock(epoch, this.#nowMs()) }
    }
    return ageMs === undefined ? answer : { ...answer, ageMs }
  }

  /** Answers another node. */
  async answer(payload: unknown): Promise<unknown> {
    const request = readMessage.request(payload)
    if (request.kind === 'prepare' || request.kind === 'accept') return await this.vote(request)
    if (request.kind === 'keys') return await this.#keys(request.epoch, request.from)
    const reported = new Electorate(request.electorate)
    await this.#react(reported, false)
    if (request.kind === 'nominate') await this.#note()
    const { diskId, electorate } = this.voter
    const { facts } = mayShare(electorate, reported) ? electorate : noElectorate
    return { diskId, electorate: facts } satisfies Acquaintance
  }

  /** Tells another node who votes, and hears the same from it. Resolves with the disk of that node. */
  async compareWith(node: string, kind: 'compare' | 'nominate' = 'compare'): Promise<string> {
    // Which voter sets a peer may be sent depends on the one that it has.
    const asksFirst = historyOf(this.electorate.epoch) > 0
    const peer = await this.#exchange(node, kind, asksFirst ? noElectorate : this.electorate)
    const theirs = new Electorate(peer.electorate)
    await this.#react(theirs, theirs.diskOf(node) === peer.diskId)
    if (theirs.epoch > 0 && theirs.epoch < this.electorate.epoch) await this.#verifying
    const ours = this.electorate
    if (!asksFirst || ours.epoch === theirs.epoch || !mayShare(ours, theirs)) return peer.diskId
    return (await this.#exchange(node, kind, ours)).diskId
  }

  /** Resolves when it is on disk. */
  async learn(electorate: Electorate): Promise<void> {
    const before = this.electorate
    if (before.epoch === 0 && electorate.epoch > 0) this.#switchTo(electorate)
    else if (
      historyOf(electorate.epoch) === historyOf(before.epoch) &&
      this.voter.learn(electorate)
    ) {
      this.#changedFrom(before)
    }
    await this.#noted
  }

  async close(): Promise<void> {
    this.#noteGraceOver()
    await this.#noted.catch(() => undefined)
    await this.#parts.disk.close()
  }

  async #exchange(
    node: string,
    kind: 'compare' | 'nominate',
    { facts }: Electorate,
  ): Promise<Acquaintance> {
    return readMessage.acquaintance(await this.#parts.ask(node, { kind, electorate: facts }))
  }

  async #react(reported: Electorate, isFromItsVoter: boolean): Promise<void> {
    const reaction = reactionTo(this.voter, reported, isFromItsVoter)
    if (reaction === 'learn') return await this.learn(reported)
    if (reaction === 'remember') this.#lostEpoch = Math.max(this.#lostEpoch, reported.epoch)
    if (reaction === 'switch') this.#switchTo(reported)
    if (reaction === 'verify') this.#verifying ??= this.#verify(reported)
    await this.#noted
  }

  async #verify(older: Electorate): Promise<void> {
    const live = await findLiveVoters(older, (node) =>
      this.#exchange(node, 'compare', noElectorate),
    )
    this.#verifying = null
    if (live !== null && historyOf(live.epoch) < historyOf(this.electorate.epoch))
      this.#switchTo(live)
  }

  /** Enters a history: the first that this node learns, or one that takes precedence over its own. */
  #switchTo(electorate: Electorate): void {
    const { voter } = this
    const before = this.electorate
    const isOwnFounding = before.epoch === 0 && electorate.diskOf(voter.name) === voter.diskId
    if (!isOwnFounding && voter.votes.size > 0) this.#discardVotes()
    voter.switchTo(electorate)
    this.#startGrace()
    this.#changedFrom(before)
  }

  /** Ballots of two histories are not comparable, so no vote may cross from one to the other. */
  #discardVotes(): void {
    const { disk, process } = this.#parts
    const votes = [...this.voter.votes]
    this.#discards += 1
    this.voter.discardVotes(`${process}.${this.#discards}`)
    // The new disk id is written first: after a crash, what is left of the votes has no weight.
    void this.#note().catch(() => undefined)
    for (const [key, { version, writers }] of votes) {
      if (isLockKey(key) && writers.length > 0) this.abandonedTokens.set(key, version)
      disk.writeVote(key, noVote).catch((error: unknown) => {
        this.#failure = error as Error
      })
    }
  }

  #changedFrom(before: Electorate): void {
    // A node that never votes needs no disk.
    const needsDisk = [...before.names, ...this.electorate.names].includes(this.#parts.self)
    if (needsDisk) void this.#note().catch(() => undefined)
    this.onElectorate()
  }

  #startGrace(): void {
    const { options, scheduler, isFirstEpoch } = this.#parts
    const grace = new LockGrace(options.leaseMs, this.#nowMs())
    this.#grace = grace
    this.#isGraceOverOnDisk = false
    if (scheduler === undefined) grace.end()
    if (isFirstEpoch === undefined || !this.voter.isSeated) return
    this.#graceChecked = isFirstEpoch(this.electorate.epoch).then(
      (isFirst) => {
        if (isFirst && this.#lostEpoch === 0) grace.end()
      },
      // Without the proof, the grace period runs in full.
      () => undefined,
    )
  }

  /**
   * A caller of an earlier release polls a lock without the prepare phase, by writing back what it has
   * read. It must prepare again to see that the grace period is over.
   */
  #prolongsGrace(question: Question, vote: Vote | undefined): boolean {
    if (question.kind !== 'accept' || question.value === null) return false
    if (question.writers.length > 0 || !isLockKey(question.key)) return false
    const isPrepared = vote !== undefined && isSame(vote.promised, question.ballot)
    return !isPrepared && this.#grace.isOver(this.#nowMs())
  }

  /** Spares the next process on this disk another grace period. */
  #noteGraceOver(): void {
    if (this.#isGraceOverOnDisk || historyOf(this.electorate.epoch) === 0) return
    if (!this.voter.isSeated || !this.#grace.isOver(this.#nowMs())) return
    this.#isGraceOverOnDisk = true
    void this.#note().catch(() => undefined)
  }

  #nowMs(): number {
    return this.#parts.scheduler?.nowMs() ?? 0
  }

  #note(): Promise<void> {
    const { diskId, electorate } = this.voter
    this.#noted = this.#parts.disk
      .writeFacts({ diskId, electorate: electorate.facts, isGraceOver: this.#isGraceOverOnDisk })
      .catch((error: unknown) => {
        // It would forget after a restart whom it must not answer any more.
        this.#failure = error as Error
        throw error
      })
    return this.#noted
  }

  async #keys(epoch: number, from: number): Promise<KeysPage> {
    await this.#noted
    if (this.electorate.epoch !== epoch || !this.voter.isSeated) {
      throw new Error(`${this.#parts.self} does not vote in epoch ${epoch}`)
    }
    // Registers are never removed, so they keep their places.
    const size = Math.min(this.#parts.keysPerMessage ?? keysPerPageMax, keysPerPageMax)
    const page = [...this.voter.votes].slice(from, from + size)
    // A name that was only read has no value to hand over.
    const keys = page.filter(([, { writers }]) => writers.length > 0).map(([key]) => key)
    const next = from + page.length
    return { keys, next: next < this.voter.votes.size ? next : null }
  }
}
