import type { ApplicationId, HandledKey, NodeId } from '@nodosum/kernel'
import { hashText } from '@nodosum/kernel/internal'
import type { Directory } from '@nodosum/messaging'
import { membersOf } from '@nodosum/messaging/internal'
import type { JobChannel } from '../workers/job-channel.ts'

/** A worker that does not respond must not stop all keyed jobs. Its own may run again anyway. */
const timeoutMs = 2_000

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
      others.map((node) => this.#channel.request(node, request, { timeoutMs })),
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
