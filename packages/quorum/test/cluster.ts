/** Nodes with voters, registers and locks on simulated time, in a network that can be partitioned. */
import {
  isNodosumError,
  type NodeId,
  type Scheduler,
  seededRandom,
  silentLogger,
} from '@nodosum/kernel'
import { type SimulatedScheduler, settle, simulatedScheduler } from '@nodosum/testkit'
import type { Vote } from '../src/core/voter.ts'
import { encodeVoterSet, voterSetKey } from '../src/core/voter-set.ts'
import type { Lease } from '../src/locks/lease.ts'
import { Locks } from '../src/locks/locks.ts'
import { Singleton, type SingletonContext } from '../src/locks/singleton.ts'
import { type QuorumOptions, quorumOptions } from '../src/options.ts'
import type { VoterDisk, VoterFacts } from '../src/ports.ts'
import { ElectionService } from '../src/voters/election-service.ts'
import { paxosResponse, type VoterRequest } from '../src/voters/messages.ts'
import { Registers } from '../src/voters/registers.ts'
import { VoterService } from '../src/voters/voter-service.ts'

const passMs = 1

/** A disk that survives restarts of its process. */
class MemoryDisk implements VoterDisk {
  facts: VoterFacts | null = null
  readonly votes = new Map<string, Vote>()
  read = async () => ({ facts: this.facts, votes: new Map(this.votes) })
  writeVote = async (key: string, vote: Vote) => void this.votes.set(key, vote)
  deleteVotes = async (keys: readonly string[]) => {
    for (const key of keys) this.votes.delete(key)
  }
  writeFacts = async (facts: VoterFacts) => {
    this.facts = facts
  }
  close = async () => undefined
}

export interface TestNode {
  readonly id: NodeId
  readonly voters: VoterService
  readonly elections: ElectionService
  readonly registers: Registers
  readonly locks: Locks
  singleton(name: string, run: (turn: SingletonContext) => unknown): Singleton
}

/** Whether the node is a voter and no voter change is in progress. */
export function hasSettled({ voters: { voter, electorate } }: TestNode): boolean {
  return voter.isSeated && electorate.facts.former === null
}

interface StartOptions {
  /** The option `voters` of this process. */
  readonly voters?: readonly string[]
  readonly hasJoined?: () => boolean
  readonly clockOffsetMs?: number
}

function withClockOffset(scheduler: Scheduler, offsetMs: number): Scheduler {
  return {
    nowMs: () => scheduler.nowMs(),
    wallMs: () => scheduler.wallMs() + offsetMs,
    after: (...parameters) => scheduler.after(...parameters),
    immediate: (...parameters) => scheduler.immediate(...parameters),
  }
}

export class QuorumCluster {
  readonly scheduler: SimulatedScheduler = simulatedScheduler()
  readonly #random = seededRandom(5)
  readonly #names: readonly string[]
  readonly #options: QuorumOptions
  readonly #nodes = new Map<string, TestNode>()
  /** The latest process of each node. Earlier ones send nothing. */
  readonly #processes = new Map<string, string>()
  readonly #disks = new Map<string, MemoryDisk>()
  /** Partition by node. Only nodes in the same partition reach each other. */
  #sides = new Map<string, number>()
  #starts = 0

  constructor(names: readonly string[], options: Partial<QuorumOptions> = {}) {
    this.#names = names
    this.#options = quorumOptions.parse(options)
  }

  /** Starts or restarts a node. */
  async start(name: string, options: StartOptions = {}): Promise<TestNode> {
    const { voters: first = this.#names, hasJoined, clockOffsetMs = 0 } = options
    const scheduler = withClockOffset(this.scheduler, clockOffsetMs)
    this.#starts += 1
    const process = `${name}.${this.#starts}`
    const disk = this.diskOf(name)
    const common = { scheduler, random: this.#random, logger: silentLogger, options: this.#options }
    this.#processes.set(name, process)
    const ask = async (voter: string, request: VoterRequest): Promise<unknown> => {
      if (this.#processes.get(name) !== process) throw new Error(`${process} has ended`)
      return await this.#carry(name, voter, () => this.#nodes.get(voter)?.voters.answer(request))
    }
    const voters = await VoterService.open({
      ...common,
      self: name,
      voters: first,
      process,
      disk,
      ask,
    })
    const registers = new Registers({
      ...common,
      voters,
      process,
      ask: async (other, question) => paxosResponse.parse(await ask(other, question)),
    })
    const onReleased = (lock: string): void => {
      for (const other of this.#nodes.keys()) {
        void this.#carry(name, other, async () =>
          this.#nodes.get(other)?.locks.released(lock),
        ).catch(() => undefined)
      }
    }
    const others = (): string[] => [...this.#nodes.keys()].filter((other) => other !== name)
    const elections = new ElectionService({ ...common, voters, registers, ask, others, hasJoined })
    const self = name as NodeId
    const locks = new Locks({ ...common, self, process, registers, onReleased })
    const node: TestNode = {
      id: self,
      voters,
      elections,
      registers,
      locks,
      singleton: (singleton, run) => new Singleton(singleton, run, { ...common, locks }),
    }
    this.#nodes.get(name)?.elections.close()
    this.#nodes.set(name, node)
    return node
  }

  async startAll(): Promise<TestNode[]> {
    const nodes = await Promise.all(this.#names.map((name) => this.start(name)))
    await this.until(() => nodes.every(hasSettled))
    return nodes
  }

  stop(name: string): void {
    this.#nodes.get(name)?.elections.close()
    this.#nodes.delete(name)
    this.#processes.delete(name)
  }

  diskOf(name: string): VoterDisk {
    const disk = this.#disks.get(name) ?? new MemoryDisk()
    this.#disks.set(name, disk)
    return disk
  }

  /** Fills the disks as a release without histories and deletion does at its first start. */
  async bootstrapAsEarlierRelease(): Promise<void> {
    const voters = Object.fromEntries(this.#names.map((name) => [name, name]))
    const electorate = { epoch: 1, voters, former: null }
    const ballot = { round: 1, by: 'earlier', step: 0 }
    for (const name of this.#names) {
      await this.diskOf(name).writeFacts({ diskId: name, electorate })
      await this.diskOf(name).writeVote(voterSetKey, {
        version: 1,
        value: encodeVoterSet(electorate),
        writers: [{ ...ballot, version: 1 }],
        promised: ballot,
        accepted: ballot,
      })
    }
  }

  loseDisk(name: string): void {
    this.#disks.delete(name)
  }

  /** Partitions the network into groups. Nodes that are not listed are isolated. */
  split(...groups: readonly (readonly TestNode[])[]): void {
    this.#sides = new Map([...this.#nodes.keys()].map((name, at) => [name, -1 - at]))
    for (const [side, group] of groups.entries()) {
      for (const { id } of group) this.#sides.set(id, side)
    }
  }

  heal(): void {
    this.#sides.clear()
    for (const { id, elections } of this.#nodes.values()) {
      for (const other of this.#nodes.keys()) if (other !== id) elections.memberAppeared(other)
    }
  }

  /** Advances time until the promise settles. */
  settle<Value>(work: Promise<Value>): Promise<Value> {
    return settle(this.scheduler, work, 120_000)
  }

  /** Resolves with null if the lock is not granted in time. */
  async tryLock(locks: Locks, name: string, timeoutMs: number): Promise<Lease | null> {
    const timeout = new AbortController()
    this.scheduler.after(timeoutMs, () => timeout.abort())
    try {
      return await this.settle(locks.acquire(name, timeout.signal))
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_CANCELLED')) return null
      throw error
    }
  }

  pass(ms: number): Promise<void> {
    return this.settle(this.#after(ms))
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.pass(10)
  }

  #after(ms: number): Promise<void> {
    return new Promise((resolve) => void this.scheduler.after(ms, resolve))
  }

  async #carry<Reply>(
    from: string,
    to: string,
    arrive: () => Promise<Reply> | undefined,
  ): Promise<Reply> {
    const cross = async (): Promise<void> => {
      await this.#after(passMs)
      if (this.#sides.get(from) === this.#sides.get(to)) return
      await this.#after(this.#options.timeoutMs)
      throw new Error(`${to} does not answer ${from}`)
    }
    await cross()
    const reply = await arrive()
    if (reply === undefined) throw new Error(`${to} does not run`)
    await cross()
    return reply
  }
}
