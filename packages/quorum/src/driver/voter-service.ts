import type { Clock } from '@nodosum/kernel'
import {
  type Acquaintance,
  type KeysPage,
  readMessage,
  type VoterRequest,
} from '../adapters/messages.ts'
import { Electorate } from '../core/electorate.ts'
import { LeaseAges } from '../core/lease-ages.ts'
import { type Answer, type Question, Voter } from '../core/voter.ts'
import type { QuorumOptions } from '../options.ts'
import type { VoterDisk } from '../ports.ts'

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
  /** Measures the age of leases. Without it, each node must watch a dead holder's lock for a whole lease. */
  readonly scheduler?: Clock | undefined
}

const keysPerPageMax = 1_000

/** What this node knows of the voters, and its own vote if it has one. */
export class VoterService {
  readonly voter: Voter
  /** Called when others vote than before. */
  onElectorate: () => void = () => undefined
  readonly #parts: VoterServiceParts
  readonly #ages: LeaseAges
  #noted: Promise<void> = Promise.resolve()
  #failure: Error | null = null

  private constructor(parts: VoterServiceParts, voter: Voter) {
    this.#parts = parts
    this.voter = voter
    this.#ages = new LeaseAges(this.#nowMs())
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
    if (facts === null && electorate.names.includes(self)) await service.#note()
    return service
  }

  get electorate(): Electorate {
    return this.voter.electorate
  }

  /** Answers this node. */
  async vote(question: Question): Promise<Answer> {
    if (this.#failure !== null) throw this.#failure
    const { key } = question
    const before = this.voter.votes.get(key)
    const { answer, vote } = this.voter.answer(question)
    if (vote === null) return answer
    const nowMs = this.#nowMs()
    if (answer.kind === 'accepted') this.#ages.accepted(key, before, vote, nowMs)
    const ageMs = this.#ages.ageMs(key, vote, nowMs)
    await this.#parts.disk.writeVote(key, vote)
    return answer.kind === 'promised' && ageMs !== undefined ? { ...answer, ageMs } : answer
  }

  /** Answers another node. */
  async answer(payload: unknown): Promise<unknown> {
    const request = readMessage.request(payload)
    if (request.kind === 'prepare' || request.kind === 'accept') return await this.vote(request)
    if (request.kind === 'keys') return await this.#keys(request.epoch, request.from)
    await this.learn(new Electorate(request.electorate))
    if (request.kind === 'nominate') await this.#note()
    const { diskId, electorate } = this.voter
    return { diskId, electorate: electorate.facts } satisfies Acquaintance
  }

  /** Tells another node who votes, and hears the same from it. Resolves with the disk of that node. */
  async compareWith(node: string, kind: 'compare' | 'nominate' = 'compare'): Promise<string> {
    const request = { kind, electorate: this.electorate.facts }
    const { diskId, electorate } = readMessage.acquaintance(await this.#parts.ask(node, request))
    await this.learn(new Electorate(electorate))
    return diskId
  }

  /** Resolves when it is on disk. */
  async learn(electorate: Electorate): Promise<void> {
    const { self } = this.#parts
    const wasAsked = this.electorate.names.includes(self)
    if (this.voter.learn(electorate)) {
      // Whoever never votes needs no disk.
      if (wasAsked || electorate.names.includes(self)) void this.#note().catch(() => undefined)
      this.onElectorate()
    }
    await this.#noted
  }

  close(): Promise<void> {
    return this.#parts.disk.close()
  }

  #nowMs(): number {
    return this.#parts.scheduler?.nowMs() ?? 0
  }

  #note(): Promise<void> {
    const { diskId, electorate } = this.voter
    this.#noted = this.#parts.disk
      .writeFacts({ diskId, electorate: electorate.facts })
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
