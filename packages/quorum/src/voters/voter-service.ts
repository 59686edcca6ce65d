import type { Clock, ControlCaller } from '@nodosum/kernel'
import { isSame } from '../core/ballot.ts'
import { floorKeys, lockFloorKey } from '../core/floor.ts'
import { decodeLease, isLockKey } from '../core/lease-record.ts'
import { LeaseAges, LockGrace } from '../core/lease-timing.ts'
import { epochsSkipped, recoveredVotes } from '../core/recovery.ts'
import {
  type CollectRequest,
  type PaxosRequest,
  type PaxosResponse,
  type Vote,
  Voter,
} from '../core/voter.ts'
import { historyOf, mayShare, reactionTo } from '../core/voter-history.ts'
import { VoterSet } from '../core/voter-set.ts'
import type { QuorumOptions } from '../options.ts'
import type { VoterDisk } from '../ports.ts'
import { type AccessGate, toDenialResponse } from './access-gate.ts'
import { findLiveVoters } from './ask-voters.ts'
import {
  type KeysPage,
  keysPage,
  type VoterRequest,
  type VoterSetResponse,
  voterRequest,
  voterSetResponse,
  writeVoterSet,
} from './messages.ts'

/** Dependencies of {@link VoterService}. */
export interface VoterServiceDependencies {
  readonly self: string
  /** The initial voters. Once a voter set is stored, it takes precedence. */
  readonly voters: readonly string[]
  /** A name that is unique to this process, such as a boot id. */
  readonly process: string
  readonly disk: VoterDisk
  /** Sends a request to a node. Rejects if the node is unreachable. */
  readonly ask: (node: string, request: VoterRequest) => Promise<unknown>
  readonly options: QuorumOptions
  /** Applies access rules to peers. Default: every request is allowed. */
  readonly gate?: AccessGate | undefined
  /** Number of register names that fit in one response to `ask`. Capped at 1,000. */
  readonly keysPerMessage?: number | undefined
  /**
   * The clock that measures the age of leases. If omitted, each node must watch a dead holder's lock for a
   * full lease, and voters that lost their disks do not wait for earlier leases to expire.
   */
  readonly scheduler?: Clock | undefined
  /**
   * Records an epoch outside the voters' disks. Resolves with true if no other epoch was ever recorded: no
   * earlier holder can exist then, so the first locks are granted without a grace period.
   */
  readonly isFirstEpoch?: ((epoch: number) => Promise<boolean>) | undefined
}

type ExchangeKind = 'compare' | 'nominate'

/** Sent in place of this node's voter set, so that the peer keeps its own. */
const emptyVoterSet = VoterSet.first([])

const keysPerPageMax = 1_000
/** A tombstone takes as much of a message as this many register names, at most. */
const keysPerTombstone = 8

/** Whether locks have a grace period. A voter set that an earlier release has stored has none until it is recovered. */
function hasGrace(epoch: number): boolean {
  return epoch >= epochsSkipped
}

/** Tracks the voter set, and casts this node's votes if it is a voter. */
export class VoterService {
  readonly voter: Voter
  /** Called when the voter set changes. */
  onElectorate: () => void = () => undefined
  /** Called after each vote. */
  onVoted: () => void = () => undefined
  /** Locks of an abandoned history, each with the version that its new fencing tokens must exceed. */
  readonly abandonedTokens: Map<string, number> = new Map()
  readonly #dependencies: VoterServiceDependencies
  readonly #ages: LeaseAges
  /** Registers whose vote is only in memory, because its write failed. */
  readonly #unwritten = new Set<string>()
  #persisted: Promise<void> = Promise.resolve()
  #failure: Error | null = null
  #grace: LockGrace
  #graceChecked: Promise<void> = Promise.resolve()
  #isGraceOverOnDisk = false
  #lostEpoch = 0
  #verifying: Promise<void> | null = null
  #consulting: Promise<boolean> | null = null
  #discards = 0

  private constructor(dependencies: VoterServiceDependencies, voter: Voter) {
    this.#dependencies = dependencies
    this.voter = voter
    this.#ages = new LeaseAges(voter.votes, this.#nowMs())
    this.#grace = new LockGrace(dependencies.options.leaseMs, this.#nowMs())
  }

  /** @throws the errors of `disk` */
  static async open(dependencies: VoterServiceDependencies): Promise<VoterService> {
    const { self, voters, process, disk, options } = dependencies
    const { facts, votes } = await disk.read()
    const diskId = facts?.diskId ?? process
    const isFirst = facts === null || facts.electorate.epoch === 0
    const electorate = isFirst ? VoterSet.first(voters) : new VoterSet(facts.electorate)
    const voter = new Voter(self, { diskId, electorate, votes }, options.registersMax)
    const service = new VoterService(dependencies, voter)
    if (!isFirst) service.#startGrace()
    if (facts?.isGraceOver === true) service.#grace.end()
    service.#isGraceOverOnDisk = facts?.isGraceOver === true
    if (voter.isStale) service.#discardVotes()
    if (facts === null && electorate.names.includes(self)) await service.#persist()
    return service
  }

  get electorate(): VoterSet {
    return this.voter.electorate
  }

  /** The highest epoch that other nodes remembered while this voter had an empty disk; 0 if there was none. */
  get lostEpoch(): number {
    return this.#lostEpoch
  }

  get hasLeases(): boolean {
    return this.#ages.size > 0
  }

  get tombstonesPerMessage(): number {
    const { keysPerMessage = keysPerPageMax } = this.#dependencies
    return Math.ceil(keysPerMessage / keysPerTombstone)
  }

  /** Lists the locks that this voter has not seen renewed for two of their leases. */
  expiredLeases(): readonly (readonly [key: string, vote: Vote])[] {
    const nowMs = this.#nowMs()
    return this.#ages.keys().flatMap((key) => {
      const vote = this.voter.voteOf(key)
      const lease = vote.value && decodeLease(vote.value)
      const ageMs = this.#ages.ageMs(key, vote, nowMs) ?? 0
      return lease && ageMs >= lease.leaseMs * 2 ? [[key, vote] as const] : []
    })
  }

  /** Rejects if a node is unreachable, or its disk has failed. */
  async probe(node: string): Promise<void> {
    const request = { kind: 'inspect', epoch: this.electorate.epoch, tombstones: [] } as const
    keysPage.parse(await this.#dependencies.ask(node, request))
  }

  /** Handles a prepare or accept request that is already parsed, such as one from this node. */
  async vote(question: PaxosRequest): Promise<PaxosResponse> {
    if (this.#failure !== null) throw this.#failure
    const { key, epoch } = question
    const before = this.voter.votes.get(key)
    if (this.#prolongsGrace(question, before)) return { kind: 'outbid', by: question.ballot }
    const { answer, vote } = this.voter.answer(question)
    if (vote === null) return answer
    const nowMs = this.#nowMs()
    if (answer.kind === 'accepted') this.#ages.accepted(key, before, vote, nowMs)
    const ageMs = this.#ages.ageMs(key, vote, nowMs)
    this.#persistGraceOver()
    this.onVoted()
    try {
      await this.#dependencies.disk.writeVote(key, vote)
    } catch (error) {
      this.#unwritten.add(key)
      throw error
    }
    if (answer.kind !== 'promised') return answer
    if (vote.writers.length === 0 && isLockKey(key) && hasGrace(epoch)) {
      await this.#graceChecked
      return {
        ...answer,
        ...this.#grace.unwrittenLock(Math.max(epoch, answer.version), this.#nowMs()),
      }
    }
    return ageMs === undefined ? answer : { ...answer, ageMs }
  }

  /** Parses and handles a request from a peer, or without `caller` from this node. */
  async answer(payload: unknown, caller?: ControlCaller): Promise<unknown> {
    const request = voterRequest.parse(payload)
    const denial =
      caller && this.#dependencies.gate?.authorizeRequest(request, caller, this.electorate)
    if (denial) return toDenialResponse(denial)
    if (request.kind === 'prepare' || request.kind === 'accept') return await this.vote(request)
    if (request.kind === 'keys') return await this.#keys(request.epoch, request.from)
    if (request.kind === 'recover') return await this.#recover(request.epoch)
    if ('tombstones' in request) return await this.#collect(request)
    const reported = new VoterSet(request.electorate)
    await this.#react(reported, false, caller?.from)
    if (request.kind === 'nominate') await this.#persist()
    const { diskId, electorate } = this.voter
    const { facts } = mayShare(electorate, reported) ? electorate : emptyVoterSet
    return { diskId, electorate: writeVoterSet(facts) } satisfies VoterSetResponse
  }

  /** Exchanges voter sets with a peer. Resolves with the peer's disk id. */
  async compareWith(node: string, kind: ExchangeKind = 'compare'): Promise<string> {
    // Fetch the peer's voter set first: it determines whether ours is safe to send.
    const asksFirst = historyOf(this.electorate.epoch) > 0
    const peer = await this.#exchange(node, kind, asksFirst ? emptyVoterSet : this.electorate)
    const theirs = new VoterSet(peer.electorate)
    await this.#react(theirs, theirs.diskOf(node) === peer.diskId, node)
    if (theirs.epoch > 0 && theirs.epoch < this.electorate.epoch) await this.#verifying
    const ours = this.electorate
    if (!asksFirst || ours.epoch === theirs.epoch || !mayShare(ours, theirs)) return peer.diskId
    return (await this.#exchange(node, kind, ours)).diskId
  }

  /** Adopts a newer voter set. Resolves when it is persisted. */
  async learn(electorate: VoterSet): Promise<void> {
    const before = this.electorate
    const isSameHistory = historyOf(electorate.epoch) === historyOf(before.epoch)
    if (before.epoch === 0 && electorate.epoch > 0) this.#switchTo(electorate)
    else if (isSameHistory && this.voter.learn(electorate)) {
      // After a recovery, the holders that only the lost voters knew may still be running.
      if (electorate.epoch - before.epoch >= epochsSkipped / 2) this.#restartGrace()
      if (this.voter.isStale) this.#discardVotes()
      this.#changedFrom(before)
    }
    await this.#persisted
  }

  async close(): Promise<void> {
    this.#persistGraceOver()
    await this.#persisted.catch(() => undefined)
    await this.#dependencies.disk.close()
  }

  async #exchange(
    node: string,
    kind: ExchangeKind,
    { facts }: VoterSet,
  ): Promise<VoterSetResponse> {
    return voterSetResponse.parse(
      await this.#dependencies.ask(node, { kind, electorate: writeVoterSet(facts) }),
    )
  }

  /** @param reporter omitted if the report needs no authorization */
  async #react(reported: VoterSet, isFromItsVoter: boolean, reporter?: string): Promise<void> {
    const reaction = reactionTo(this.voter, reported, isFromItsVoter)
    const { gate } = this.#dependencies
    const known = this.electorate
    const isNew = reaction === 'learn' ? reported.epoch > known.epoch : reaction !== 'ignore'
    if (isNew && reporter !== undefined && gate?.trusts(reporter, known) === false) {
      this.#consulting ??= this.#consultVoters()
      const hasLiveVoter = (await this.#consulting) || this.voter.isSeated
      if (this.electorate !== known) return await this.#react(reported, isFromItsVoter, reporter)
      // If all known voters were replaced, ordinary members are the only source of the new ones.
      if (hasLiveVoter && gate.authorizeReport(reporter, reported) !== null) return
      return await this.#react(reported, isFromItsVoter)
    }
    if (reaction === 'learn') return await this.learn(reported)
    if (reaction === 'remember') this.#lostEpoch = Math.max(this.#lostEpoch, reported.epoch)
    if (reaction === 'switch') this.#switchTo(reported)
    if (reaction === 'verify') this.#verifying ??= this.#verify(reported)
    await this.#persisted
  }

  /** Fetches the voter set from the known voters. Resolves with whether any of them has one. */
  async #consultVoters(): Promise<boolean> {
    const known = this.electorate
    const changed = Promise.withResolvers<void>()
    let isFound = false
    const consult = async (node: string): Promise<void> => {
      const { diskId, electorate } = await this.#exchange(node, 'compare', emptyVoterSet)
      const theirs = new VoterSet(electorate)
      isFound ||= theirs.epoch > 0
      await this.#react(theirs, theirs.diskOf(node) === diskId)
      if (this.electorate !== known) changed.resolve()
    }
    const others = known.names.filter((name) => name !== this.voter.name)
    await Promise.race([changed.promise, Promise.allSettled(others.map(consult))])
    this.#consulting = null
    return isFound
  }

  async #verify(older: VoterSet): Promise<void> {
    const live = await findLiveVoters(older, (node) =>
      this.#exchange(node, 'compare', emptyVoterSet),
    )
    this.#verifying = null
    if (live !== null && historyOf(live.epoch) < historyOf(this.electorate.epoch))
      this.#switchTo(live)
  }

  /** Adopts a voter history: either this node's first, or one that overrides its current history. */
  #switchTo(electorate: VoterSet): void {
    const { voter } = this
    const before = this.electorate
    const isOwnBootstrap = before.epoch === 0 && electorate.diskOf(voter.name) === voter.diskId
    if (!isOwnBootstrap && voter.votes.size > 0) {
      for (const [key, { version, writers }] of voter.votes) {
        const hasToken = isLockKey(key) || key === lockFloorKey
        if (hasToken && writers.length > 0) this.abandonedTokens.set(key, version)
      }
      // Ballots of two histories are not comparable.
      this.#discardVotes()
    }
    voter.switchTo(electorate)
    this.#startGrace()
    this.#changedFrom(before)
  }

  #discardVotes(): void {
    const keys = [...this.voter.votes.keys()]
    this.#discards += 1
    this.voter.discardVotes(`${this.#dependencies.process}.${this.#discards}`)
    this.#ages.clear()
    // Write the new disk id first, so that votes left over after a crash do not count.
    void this.#persist().catch(() => undefined)
    void this.#stopOnFailure(this.#dependencies.disk.deleteVotes(keys)).catch(() => undefined)
  }

  /** The floors replace the promises of these registers, so they must be on disk first. */
  async #deleteCollected(keys: readonly string[]): Promise<void> {
    await Promise.all(floorKeys.map((key) => this.#rewrite(key)))
    await this.#dependencies.disk.deleteVotes(keys.filter((key) => !this.voter.votes.has(key)))
  }

  /** Stops voting if a write fails, because a restart would bring back votes that no longer count. */
  async #stopOnFailure(write: Promise<unknown>): Promise<void> {
    try {
      await write
    } catch (error) {
      this.#failure = error as Error
      throw error
    }
  }

  async #collect(request: CollectRequest): Promise<KeysPage> {
    if (this.#failure !== null) throw this.#failure
    const { refused, deleted } = this.voter.collect(request)
    if (deleted.length > 0) await this.#stopOnFailure(this.#deleteCollected(deleted))
    if (request.kind === 'inspect' && refused.length < request.tombstones.length) {
      // Writes take effect in order, so after these, all that this voter has confirmed is durable.
      await Promise.all(floorKeys.map((key) => this.#rewrite(key)))
      await Promise.all([...this.#unwritten].map((key) => this.#rewrite(key)))
    }
    return { keys: refused, next: null }
  }

  async #rewrite(key: string): Promise<void> {
    const vote = this.voter.votes.get(key)
    if (vote !== undefined) await this.#dependencies.disk.writeVote(key, vote)
    if (vote === this.voter.votes.get(key)) this.#unwritten.delete(key)
  }

  async #recover(epoch: number): Promise<VoterSetResponse> {
    const { self, disk, scheduler } = this.#dependencies
    const { voter, electorate: before } = this
    if (this.#failure !== null) throw this.#failure
    const changed = `the voters of ${self} have changed during the recovery`
    if (epoch - before.epoch < epochsSkipped) throw new Error(changed)
    const electorate = new VoterSet({ epoch, voters: { [self]: voter.diskId }, former: null })
    const votes = recoveredVotes(voter.votes, electorate, scheduler?.wallMs() ?? 0)
    const dropped = [...voter.votes.keys()].filter((key) => !votes.has(key))
    // Each step must be durable before the next: the floor replaces the locks, and the voter set comes last,
    // so that a crash or a failed write leaves the recovery repeatable. No vote may come in between.
    const recovering = new Error(`${self} is recovering the voters`)
    this.#failure = recovering
    await this.#stopOnFailure(
      Promise.all([...votes].map(([key, vote]) => disk.writeVote(key, vote))),
    )
    await this.#stopOnFailure(this.#dependencies.disk.deleteVotes(dropped))
    if (this.#failure !== recovering) throw this.#failure
    this.#failure = null
    voter.replaceVotes(votes)
    if (this.electorate !== before) {
      this.#discardVotes()
      this.onElectorate()
      throw new Error(changed)
    }
    voter.switchTo(electorate)
    this.#ages.clear()
    this.#restartGrace()
    this.#changedFrom(before)
    await this.#persisted
    return { diskId: voter.diskId, electorate: writeVoterSet(electorate.facts) }
  }

  #changedFrom(before: VoterSet): void {
    // A node that never votes needs no disk.
    const needsDisk = [...before.names, ...this.electorate.names].includes(this.#dependencies.self)
    if (needsDisk) void this.#persist().catch(() => undefined)
    this.onElectorate()
  }

  #restartGrace(): LockGrace {
    const { options, scheduler } = this.#dependencies
    this.#grace = new LockGrace(options.leaseMs, this.#nowMs())
    this.#isGraceOverOnDisk = false
    if (scheduler === undefined) this.#grace.end()
    return this.#grace
  }

  #startGrace(): void {
    const { isFirstEpoch } = this.#dependencies
    const grace = this.#restartGrace()
    if (isFirstEpoch === undefined || !this.voter.isSeated) return
    this.#graceChecked = isFirstEpoch(this.electorate.epoch).then(
      (isFirst) => {
        if (isFirst && this.#lostEpoch === 0) grace.end()
      },
      // If the check fails, the grace period runs in full.
      () => undefined,
    )
  }

  /**
   * Whether a request would extend an expired grace period. A caller that wrote back the value it had read,
   * without a prepare phase, would keep the lock taken. Rejecting that write makes it prepare and read again.
   */
  #prolongsGrace(question: PaxosRequest, vote: Vote | undefined): boolean {
    if (question.kind !== 'accept' || question.value === null) return false
    if (question.writers.length > 0 || !isLockKey(question.key)) return false
    const isPrepared = vote !== undefined && isSame(vote.promised, question.ballot)
    return !isPrepared && this.#grace.isOver(this.#nowMs())
  }

  /** Persists the end of the grace period, so that a restart does not repeat it. */
  #persistGraceOver(): void {
    if (this.#isGraceOverOnDisk || !hasGrace(this.electorate.epoch)) return
    if (!this.voter.isSeated || !this.#grace.isOver(this.#nowMs())) return
    this.#isGraceOverOnDisk = true
    void this.#persist().catch(() => undefined)
  }

  #nowMs(): number {
    return this.#dependencies.scheduler?.nowMs() ?? 0
  }

  #persist(): Promise<void> {
    const { diskId, electorate } = this.voter
    this.#persisted = this.#dependencies.disk
      .writeFacts({ diskId, electorate: electorate.facts, isGraceOver: this.#isGraceOverOnDisk })
      .catch((error: unknown) => {
        // Stop voting. Otherwise, after a restart, this voter would accept requests of an outdated epoch.
        this.#failure = error as Error
        throw error
      })
    return this.#persisted
  }

  async #keys(epoch: number, from: number): Promise<KeysPage> {
    await this.#persisted
    if (this.electorate.epoch !== epoch || !this.voter.isSeated) {
      throw new Error(`${this.#dependencies.self} is not a voter in epoch ${epoch}`)
    }
    // Registers are not deleted during a voter change, so offsets are stable.
    const size = Math.min(this.#dependencies.keysPerMessage ?? keysPerPageMax, keysPerPageMax)
    const page = [...this.voter.votes].slice(from, from + size)
    // Skip registers that were only read: they have no value to copy.
    const keys = page.filter(([, { accepted }]) => accepted.round > 0).map(([key]) => key)
    const next = from + page.length
    return { keys, next: next < this.voter.votes.size ? next : null }
  }
}
