import type { ApplicationId, HandledKey, NodeId } from '@nodosum/kernel'
import { type Group, hashText, type TableSizes, within } from '@nodosum/kernel/internal'
import type { Directory } from '@nodosum/messaging'
import {
  type Environment,
  type JobKey,
  type KeyCaller,
  type KeyedWork,
  type KeyVerdict,
  membersOf,
  ownerInGroup,
  ReadyFailure,
  type RecordedCaller,
} from '@nodosum/messaging/internal'
import type { Host, JobChannel, KeyRelease } from '../workers/job-channel.ts'
import { interruptionError } from './job-frames.ts'

/** How long a job waits in its slot for the owner of its key, and then in its queue. */
const waitMs = 1_000
const timeoutMs = 60_000
const grantedMax = 100_000

export interface ReserveRequest extends JobKey {
  readonly kind: 'reserve'
  readonly id: string
  /** Tells the attempts of one job apart, because a release can arrive after the next reservation. */
  readonly ticket: number
  /** Without it, an owner of 669b96c8 does not say who has used the key. */
  readonly withCaller: true
}

interface KeyedJob extends JobKey {
  readonly id: string
  readonly group: Group | null
  readonly isAtOwner: boolean
}

interface KeyReservationsDependencies
  extends Pick<Host, 'self' | 'directory' | 'scheduler' | 'channel'> {
  /** This node's memory of idempotency keys, which jobs share with other calls. */
  readonly keyed: Pick<Environment['keyed'], 'verdictOn' | 'hold'>
}

interface Granted {
  readonly worker: NodeId
  readonly ticket: number
  end(isDone: boolean | null, caller: RecordedCaller): void
}

/** Lets a job run on any worker, while the owner of its idempotency key stays the one place that reserves the key. */
export class KeyReservations {
  readonly running: RunningKeys
  readonly #isShared: () => boolean
  readonly #dependencies: KeyReservationsDependencies
  /** The keys of this node that jobs on other workers hold, by job id. */
  readonly #granted = new Map<string, Granted>()
  /** Owners whose reply is overdue. Their jobs give up their slots at once. */
  readonly #silent = new Set<NodeId>()
  #tickets = 0

  constructor(dependencies: KeyReservationsDependencies, isShared: () => boolean) {
    this.running = new RunningKeys(dependencies.directory, dependencies.channel)
    this.#isShared = isShared
    this.#dependencies = dependencies
  }

  /** Runs a job unless its key has been used. Postpones it while the key is in use, or its owner does not respond. */
  async run({ isAtOwner, ...job }: KeyedJob, work: KeyedWork): Promise<void> {
    if (!this.#isShared()) return void (await work.run())
    if (await this.running.mayRunElsewhere(job)) throw this.#busy()
    this.running.own.add(job)
    try {
      await (isAtOwner ? work.run() : this.#runReserved(job, work))
    } finally {
      this.running.own.delete(job)
    }
  }

  async #runReserved(
    { id, group, ...key }: Omit<KeyedJob, 'isAtOwner'>,
    work: KeyedWork,
  ): Promise<unknown> {
    const { directory, scheduler, self } = this.#dependencies
    const workers = directory.candidates(key.application as ApplicationId)
    const owner = ownerInGroup(key.key, group, workers, directory)
    if (owner === undefined || owner === self) return await work.run()
    if (this.#silent.has(owner)) throw this.#busy()
    const ticket = ++this.#tickets
    const release = (caller: KeyCaller | null): void =>
      // If this fails, the end of the session releases the key.
      void this.#dependencies.channel
        .send(owner, {
          kind: 'release',
          id,
          ticket,
          isDone: caller !== null,
          ...(caller !== null && { caller: caller.name, headersHash: caller.headers }),
        })
        .catch(() => undefined)
    const asking = this.#ask(owner, { kind: 'reserve', id, ticket, withCaller: true, ...key })
    const verdict = await within(scheduler, waitMs, asking)
    if (verdict === null) {
      this.#silent.add(owner)
      void asking.then(() => {
        this.#silent.delete(owner)
        release(null)
      })
    }
    if (verdict === null || verdict === 'busy') throw this.#busy()
    if (verdict === 'done') return await work.repeat({})
    if (typeof verdict === 'object' && 'doneFor' in verdict) {
      return await work.repeat({ name: verdict.doneFor, headers: verdict.headersHash }, () => {
        if (verdict.failure !== undefined) throw new ReadyFailure(verdict.failure)
      })
    }
    if (verdict !== 'granted') throw new ReadyFailure(verdict)
    try {
      await work.run()
    } catch (error) {
      release(null)
      throw error
    }
    return release(work.caller)
  }

  reserve({ id, ticket, ...key }: ReserveRequest, worker: NodeId): KeyVerdict {
    const { directory, keyed } = this.#dependencies
    // Only a worker may use up the keys of an application.
    if (!membersOf(directory, key.application).includes(worker)) return 'busy'
    this.supersede(id)
    if (this.#granted.size >= grantedMax) return 'busy'
    const verdict = keyed.verdictOn(key)
    if (verdict === 'granted') this.#granted.set(id, { worker, ticket, end: keyed.hold(key) })
    return verdict
  }

  release(message: KeyRelease, worker: NodeId): void {
    const granted = this.#granted.get(message.id)
    if (granted?.worker === worker && granted.ticket === message.ticket)
      this.#end(message.id, message.isDone, { name: message.caller, headers: message.headersHash })
  }

  /** Call before an attempt. The store starts one only when the earlier one is over. */
  supersede(id: string): void {
    this.#end(id, null)
  }

  sessionLost(peer: NodeId): void {
    for (const [id, { worker }] of this.#granted) if (worker === peer) this.#end(id, null)
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', { size: this.#granted.size, max: grantedMax })
  }

  #busy(): Error {
    return interruptionError({ kind: 'postponed', why: 'key-busy', delayMs: waitMs })
  }

  #end(id: string, isDone: boolean | null, caller: RecordedCaller = {}): void {
    this.#granted.get(id)?.end(isDone, caller)
    this.#granted.delete(id)
  }

  async #ask(owner: NodeId, request: ReserveRequest): Promise<KeyVerdict | null> {
    try {
      return (await this.#dependencies.channel.request(owner, request, { timeoutMs })) as KeyVerdict
    } catch {
      return null
    }
  }
}

/** A worker that does not respond must not stop all keyed jobs. Its own may run again anyway. */
const censusTimeoutMs = 2_000

export interface RunningKeysRequest {
  readonly kind: 'running-keys'
  readonly application: ApplicationId
}

interface RunningKeysReply {
  /** A hash of the members among which the worker finds owners. */
  readonly view: number
  /** Hashes, separated by spaces. */
  readonly keys: string
}

interface Census {
  readonly members: readonly NodeId[]
  readonly keys: Promise<ReadonlySet<string>>
}

/**
 * Finds the idempotency keys of jobs that started under an earlier owner. Neither the new owner nor the store knows
 * them yet, so a worker asks the others once after each change of members.
 */
export class RunningKeys {
  /** The keyed jobs that run on this node. */
  readonly own: Set<HandledKey> = new Set()
  readonly #directory: Directory
  readonly #channel: JobChannel
  /** By application. Only those that this node runs get here. */
  readonly #censuses = new Map<string, Census>()

  constructor(directory: Directory, channel: JobChannel) {
    this.#directory = directory
    this.#channel = channel
  }

  async mayRunElsewhere({ application, key }: HandledKey): Promise<boolean> {
    const members = this.#directory.candidates(application as ApplicationId)
    let census = this.#censuses.get(application)
    if (census?.members !== members) {
      census = { members, keys: this.#ask(application as ApplicationId, viewOf(members)) }
      this.#censuses.set(application, census)
    }
    const isListed = (await census.keys).has(String(hashText(key)))
    // The job's next try needs a new answer.
    if (isListed) this.#censuses.delete(application)
    return isListed
  }

  answer({ application }: RunningKeysRequest, from: NodeId): RunningKeysReply {
    const own = [...this.own].filter((job) => job.application === application)
    const isDenied = Boolean(this.#directory.servers?.denial(application, from))
    const keys = isDenied ? '' : own.map(({ key }) => hashText(key)).join(' ')
    return { view: viewOf(this.#directory.candidates(application)), keys }
  }

  async #ask(application: ApplicationId, view: number): Promise<ReadonlySet<string>> {
    const request: RunningKeysRequest = { kind: 'running-keys', application }
    const others = membersOf(this.#directory, application).filter(
      (node) => node !== this.#directory.self,
    )
    const settled = await Promise.allSettled(
      others.map((node) => this.#channel.request(node, request, { timeoutMs: censusTimeoutMs })),
    )
    const replies = settled.flatMap((one) =>
      one.status === 'fulfilled' ? [one.value as RunningKeysReply] : [],
    )
    // A worker with another view may still start jobs under another owner.
    if (replies.some((reply) => reply.view !== view)) this.#censuses.delete(application)
    return new Set(replies.flatMap(({ keys }) => keys.split(' ')))
  }
}

function viewOf(members: readonly NodeId[]): number {
  return hashText(members.join(' '))
}
