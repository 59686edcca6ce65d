import { NodosumError, type Random, type TimerHandle } from '@nodosum/kernel'
import { errorFields, type TableSizes } from '@nodosum/kernel/internal'
import { type Election, type ElectionStep, elections, nextNames } from '../core/election.ts'
import { isLockKey } from '../core/lease-record.ts'
import { epochsSkipped, Survivors } from '../core/recovery.ts'
import { bootstrapEpoch, historyOf } from '../core/voter-history.ts'
import { decodeVoterSet, VoterSet, voterSetKey } from '../core/voter-set.ts'
import { Collector } from './collector.ts'
import type { HistoryWatchDependencies } from './history-watch.ts'
import { HistoryWatch } from './history-watch.ts'
import { keysPage, type VoterRequest, voterSetResponse } from './messages.ts'
import type { ChangeOptions } from './registers.ts'

/** Dependencies of {@link ElectionService}. */
export interface ElectionServiceDependencies extends HistoryWatchDependencies {
  /** Sends a request to a node. Rejects if the node is unreachable. */
  readonly ask: (node: string, request: VoterRequest) => Promise<unknown>
  /** Other members that may know the current voter set. */
  readonly others: () => readonly string[]
  /** False while `others` may be incomplete. The first voter set is not bootstrapped until it is true. */
  readonly hasJoined?: (() => boolean) | undefined
  /** False if this node loses its votes when it restarts. It then logs a warning once it votes. */
  readonly isDurable?: boolean | undefined
  readonly random: Random
}

const noDisk =
  'this voter has no disk: if a majority of the voters restarts together, locks stop until you run "nodosum voters recover", and if all do, the registers are lost; set dataDirectory'
const maintenance = { isMaintenance: true }
/** Maximum number of concurrent register reads. */
const readsMax = 128
/** Maximum number of members to ask for an existing voter set before bootstrapping one. */
const othersMax = 7

/** Changes the voter set, on request or when a voter has lost its disk. */
export class ElectionService {
  readonly #dependencies: ElectionServiceDependencies
  readonly #watch: HistoryWatch
  readonly #collector: Collector
  /** Ends the wait of `awaitVote`. */
  #onVote: () => void = () => undefined
  #epoch: number
  #wasReady: boolean
  /** Whether a quorum has confirmed the voter set, which may have changed while this node was down. */
  #isUpToDate = false
  #next: TimerHandle | null = null
  #isRunning = false
  #isClosed = false

  constructor(dependencies: ElectionServiceDependencies) {
    this.#dependencies = dependencies
    this.#watch = new HistoryWatch(dependencies)
    this.#epoch = dependencies.voters.electorate.epoch
    this.#wasReady = dependencies.voters.voter.isReady
    this.#collector = new Collector({
      ...dependencies,
      suspend: async (names) => {
        await this.#runElection(elections.suspend(dependencies.voters.electorate, names))
        await this.#runPendingChanges()
      },
    })
    this.#collector.schedule()
    dependencies.voters.onVoted = () => this.#collector.schedule()
    dependencies.voters.onElectorate = () => this.#changed()
    this.#schedule()
  }

  /**
   * Changes the voter set to these nodes, step by step. Safe to retry after an error.
   *
   * @throws `PEER_UNKNOWN` if a new voter does not respond; `NO_QUORUM`; `QUORUM_UNKNOWN`
   */
  async change(wanted: readonly string[]): Promise<void> {
    const { voters, logger } = this.#dependencies
    let expected: readonly string[] | null = null
    if (!this.#isUpToDate) await this.#fetchVoterSet()
    const before = Object.keys(voters.electorate.facts.voters).length
    for (;;) {
      const { electorate } = voters
      const present = Object.keys(electorate.facts.voters)
      if (electorate.epoch === 0) {
        const message = `the initial voters ${present.join(', ')} have not all started yet`
        throw new NodosumError('ERR_NODOSUM_NO_QUORUM', message)
      }
      if (expected !== null && !isSame(present, expected)) {
        const message = `the voters were changed concurrently and are now ${present.join(', ')}`
        throw new NodosumError('ERR_NODOSUM_QUORUM_UNKNOWN', message)
      }
      if (electorate.facts.former !== null) {
        await this.#runElection(elections.end(electorate))
        continue
      }
      if (isSame(present, wanted)) break
      expected = nextNames(present, wanted)
      const missing = await this.#runElection(elections.begin(electorate, expected))
      if (missing.length > 0) {
        const message = `cannot add ${missing.join(', ')} as a voter: no response; start it first, with the option voters`
        throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', message, { details: { missing } })
      }
    }
    if (wanted.length >= before) return
    const message = `the voters were reduced from ${before} to ${wanted.length}: locks now stop if ${Math.ceil(wanted.length / 2)} of them cannot be reached`
    logger.warn({ event: 'voters.reduced' }, message)
  }

  /**
   * Replaces voters that have lost their majority for good. Merges the registers of the surviving voters,
   * makes one node the only voter, and then changes to `wanted`. Resolves with the survivors.
   *
   * @throws `CONFIG_INVALID` if a majority responds; `PEER_UNKNOWN`; `NO_QUORUM`; `QUORUM_UNKNOWN`
   */
  async recover(wanted: readonly string[]): Promise<readonly string[]> {
    const { voters, ask, random, logger } = this.#dependencies
    const compare = (names: readonly string[]) =>
      this.#ask([...new Set(names)], (name) => voters.compareWith(name))
    await compare([...voters.electorate.names, ...wanted, ...this.#sampleOthers()])
    const lost = voters.electorate
    const disks = await compare(lost.names)
    const left = new Map([...disks].filter(([name, disk]) => lost.diskOf(name) === disk))
    if (lost.isQuorum(left) || voters.electorate !== lost) {
      const message = `a majority of the voters ${lost.names.join(', ')} responds, so there is nothing to recover; use "voters change"`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    // The random part keeps two concurrent recoveries from sharing an epoch.
    const epoch = lost.epoch + Math.floor(epochsSkipped * (1 + random.float() / 2))
    if (lost.epoch === 0 || historyOf(epoch) !== historyOf(lost.epoch)) {
      const message = `this node knows no voter set to recover; use a node that ran before the loss, or start all of ${lost.names.join(', ')} with empty disks`
      throw new NodosumError('ERR_NODOSUM_NO_QUORUM', message)
    }
    const survivors = [...left.keys()].sort()
    const seed = (survivors[0] ?? wanted[0]) as string
    const needed = [...new Set([seed, ...wanted])]
    const able = await this.#ask(needed, (name) => voters.probe(name))
    const missing = needed.filter((name) => !able.has(name))
    if (missing.length > 0) {
      const message = `cannot recover with ${missing.join(', ')}: no response; start it first, with the option voters`
      throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', message, { details: { missing } })
    }
    if (survivors.length > 1) {
      const facts = { epoch: lost.epoch, voters: Object.fromEntries(left), former: null }
      const electorate = new Survivors(facts)
      const keys = (await this.#keys(electorate)).filter((key) => !isLockKey(key))
      await this.#read(keys, { ...maintenance, writesBack: true, electorate })
    }
    const reply = voterSetResponse.parse(await ask(seed, { kind: 'recover', epoch }))
    const message = `the voters ${lost.names.join(', ')} were replaced without a majority (survivors: ${survivors.join(', ') || 'none'}); register writes that no survivor had are lost`
    logger.warn({ event: 'voters.recovered', epoch }, message)
    await voters.learn(new VoterSet(reply.electorate))
    await this.change(wanted)
    await compare([...survivors, ...this.#sampleOthers()])
    return survivors
  }

  /**
   * Whether this node belongs to an existing voter set but cannot vote yet. False before the bootstrap, which
   * needs all voters: an orchestrator may start the next one only when this one is ready.
   */
  get isAwaitingVote(): boolean {
    const { voter, electorate } = this.#dependencies.voters
    return (
      electorate.epoch > 0 && Object.hasOwn(electorate.facts.voters, voter.name) && !voter.isReady
    )
  }

  /** Call this once after joining. Resolves when `isAwaitingVote` is known to be false, or after `waitMs`. */
  async awaitVote(waitMs: number): Promise<void> {
    const { voters, others, scheduler } = this.#dependencies
    const { names } = voters.electorate
    if (!names.includes(voters.voter.name)) return
    const present = others().filter((name) => names.includes(name))
    const isEnough = (replies: ReadonlyMap<string, unknown>): boolean =>
      voters.electorate.epoch > 0 && replies.size * 2 >= present.length
    await this.#ask(present, (name) => voters.compareWith(name), isEnough)
    if (!this.isAwaitingVote || this.#isClosed) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = scheduler.after(waitMs, resolve)
    this.#onVote = resolve
    await promise
    timer.cancel()
  }

  /** Call this when a member joins or becomes reachable again. It may know a different voter set. */
  memberAppeared(member: string): void {
    if (this.#dependencies.hasJoined?.() !== false) this.#watch.check(member)
  }

  countTables(tables: TableSizes): void {
    this.#watch.countTables(tables)
  }

  close(): void {
    this.#watch.close()
    this.#collector.close()
    this.#onVote()
    this.#isClosed = true
    this.#next?.cancel()
  }

  #changed(): void {
    const { voters, logger } = this.#dependencies
    const { voter, electorate } = voters
    const { epoch, former } = electorate.facts
    const names = Object.keys(electorate.facts.voters).join(', ')
    if (former === null) logger.info({ event: 'voters.changed', epoch }, `the voters are ${names}`)
    if (voter.isReady && !this.#wasReady) {
      const message = 'this node is now a voter for locks and registers'
      logger.info({ event: 'voter.ready', epoch }, message)
      if (this.#dependencies.isDurable === false) logger.warn({ event: 'voter.no_disk' }, noDisk)
    }
    this.#wasReady = voter.isReady
    if (!this.isAwaitingVote) this.#onVote()
    const before = this.#epoch
    this.#epoch = epoch
    if (historyOf(before) !== historyOf(epoch)) this.#enteredHistory(before)
    this.#schedule()
  }

  #enteredHistory(before: number): void {
    const { voters, logger } = this.#dependencies
    const { epoch } = voters.electorate
    const lostEpoch = before > 0 ? before : voters.lostEpoch
    if (lostEpoch > epoch && before > 0) {
      const message =
        'this node followed a voter set that was bootstrapped while an older one was unreachable, and has switched to the older one. Registers written in between are lost, and locks may have had two holders: check the options voters and join'
      logger.error({ event: 'voters.conflict', epoch }, message)
    } else if (lostEpoch > 0 && historyOf(lostEpoch) < historyOf(epoch)) {
      const message =
        'the voters lost their disks and were bootstrapped again: all registers are empty'
      logger.warn({ event: 'voters.reset', epoch }, message)
    }
    // Retry the members that did not respond before the bootstrap.
    for (const member of this.#sampleOthers()) this.#watch.check(member)
    this.#watch.schedule()
  }

  #sampleOthers(): readonly string[] {
    const { others, random } = this.#dependencies
    return random.shuffle([...others()]).slice(0, othersMax)
  }

  /** Schedules pending voter set changes until none is left. */
  #schedule(): void {
    const { voters, options, scheduler, random } = this.#dependencies
    const { electorate, voter } = voters
    this.#next?.cancel()
    if (this.#isClosed || (this.#isUpToDate && elections.pending(voter) === null)) return
    // The node that started a change normally completes it. Other voters step in after a delay.
    const isJoint = electorate.facts.former !== null
    const pauseMs = random.float() * options.attemptMs + (isJoint ? options.timeoutMs * 2 : 0)
    this.#next = scheduler.after(pauseMs, () => {
      void this.#runPendingChanges().finally(() => this.#schedule())
    })
  }

  async #runPendingChanges(): Promise<void> {
    if (this.#isRunning) return
    const { voters, hasJoined, logger } = this.#dependencies
    const mayBootstrap = hasJoined?.() !== false
    try {
      if (!this.#isUpToDate) await this.#fetchVoterSet()
      if (voters.electorate.epoch === 0 && !mayBootstrap) return
      for (;;) {
        const { epoch } = voters.electorate
        const election = elections.pending(voters.voter)
        if (election !== null) await this.#runElection(election)
        if (voters.electorate.epoch === epoch) return
      }
    } catch (error) {
      const fields = { event: 'voter.waits', ...errorFields(error) }
      logger.debug(fields, 'too few voters responded')
    }
  }

  async #runElection(election: Election): Promise<readonly string[]> {
    this.#isRunning = true
    try {
      let step = election.next()
      while (step.done !== true) step = election.next(await this.#run(step.value))
      return step.value
    } finally {
      this.#isRunning = false
    }
  }

  async #run(action: ElectionStep): Promise<unknown> {
    const { registers, voters, scheduler } = this.#dependencies
    switch (action.kind) {
      case 'disks': {
        const nominate = (name: string) => voters.compareWith(name, 'nominate')
        return Object.fromEntries(await this.#ask(action.names, nominate))
      }
      case 'keys':
        return await this.#keys(action.electorate)
      case 'read':
        await this.#read(action.keys, maintenance)
        return null
      case 'change': {
        const isBootstrap = voters.electorate.epoch === 0
        const versionMin = isBootstrap ? bootstrapEpoch(scheduler.wallMs(), voters.lostEpoch) : 0
        const options = { ...maintenance, versionMin }
        const { now } = await registers.change(voterSetKey, action.change, options)
        const electorate = now.value && decodeVoterSet(now.version, now.value)
        if (!electorate) return null
        await voters.learn(electorate)
        // Publish the new voter set to a quorum, so that the others can continue if this node fails.
        const tell = (name: string) => voters.compareWith(name)
        await this.#ask(electorate.names, tell, (replies) => electorate.isQuorum(replies))
        return null
      }
    }
  }

  async #read(keys: readonly string[], options: ChangeOptions): Promise<void> {
    const { registers } = this.#dependencies
    for (let at = 0; at < keys.length; at += readsMax) {
      const some = keys.slice(at, at + readsMax)
      await Promise.all(some.map((key) => registers.change(key, () => undefined, options)))
    }
  }

  /** Fetches the current voter set from the voters and a sample of members. Runs before any bootstrap. */
  async #fetchVoterSet(): Promise<void> {
    const { voters } = this.#dependencies
    const names = [...new Set([...voters.electorate.names, ...this.#sampleOthers()])]
    const isEnough = (replies: ReadonlyMap<string, unknown>): boolean =>
      voters.electorate.epoch > 0 && voters.electorate.isQuorum(replies)
    const replies = await this.#ask(names, (name) => voters.compareWith(name), isEnough)
    this.#isUpToDate = isEnough(replies)
  }

  async #keys(electorate: VoterSet): Promise<readonly string[]> {
    const { voters, ask } = this.#dependencies
    const collect = async (name: string): Promise<readonly string[]> => {
      await voters.compareWith(name)
      const keys: string[] = []
      for (let from: number | null = 0; from !== null;) {
        const request = { kind: 'keys', epoch: electorate.epoch, from } as const
        const page = keysPage.parse(await ask(name, request))
        keys.push(...page.keys)
        from = page.next
      }
      return keys
    }
    const replies = await this.#ask(electorate.names, collect, (some) => electorate.isQuorum(some))
    if (electorate.isQuorum(replies)) return [...new Set([...replies.values()].flat())]
    const message = `too few of the voters ${electorate.names.join(', ')} responded; the change continues when they do`
    throw new NodosumError('ERR_NODOSUM_NO_QUORUM', message)
  }

  /** Resolves with the replies once there are enough, or once every request has settled. */
  #ask<Reply>(
    names: readonly string[],
    ask: (name: string) => Promise<Reply>,
    isEnough: (replies: ReadonlyMap<string, Reply>) => boolean = () => false,
  ): Promise<ReadonlyMap<string, Reply>> {
    const replies = new Map<string, Reply>()
    const { promise, resolve } = Promise.withResolvers<typeof replies>()
    const asked = names.map(async (name) => {
      try {
        replies.set(name, await ask(name))
      } catch (error) {
        const fields = { event: 'voter.waits', peer_id: name, ...errorFields(error) }
        this.#dependencies.logger.debug(fields, `${name} has not responded to a voter request yet`)
      }
      if (isEnough(replies)) resolve(replies)
    })
    void Promise.all(asked).then(() => resolve(replies))
    return promise
  }
}

function isSame(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((name) => others.includes(name))
}
