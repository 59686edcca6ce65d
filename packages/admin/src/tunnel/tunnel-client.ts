import { type ControlChannel, isNodosumError, NodosumError, type Scheduler } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { isPresent } from '../core/node-report.ts'
import type { AdminMember, AdminSource } from '../ports.ts'
import { pollMs, type TunnelReply, type TunnelRequest } from './tunnel-protocol.ts'

const timeoutMs = pollMs + 8_000
/** A member that takes longer is not waited for, and the reports name it as not responding. */
const startTimeoutMs = 5_000

type Member = Pick<AdminMember, 'nodeId' | 'bootId' | 'state'>

const intervalMs = 1_000
const firstWaitMs = 2_000

/** Sends requests of the HTTP API to members, which need no admin port. */
export class TunnelClient {
  readonly #channel: Pick<ControlChannel, 'request'>
  readonly #members: () => readonly Member[]
  /** By the boot id of each present member. A start resolves with its error, or with null. */
  #starts = new Map<string, Promise<Error | null>>()

  constructor(channel: Pick<ControlChannel, 'request'>, members: () => readonly Member[]) {
    this.#channel = channel
    this.#members = members
  }

  /**
   * Starts the admin service of each new member, and resolves with a member that serves requests.
   *
   * @throws `ACL_DENIED` or `NOT_CONNECTED` if there is none
   */
  async start(): Promise<string> {
    const members = this.#members()
      .filter(isPresent)
      .sort((one, other) => (one.nodeId < other.nodeId ? -1 : 1))
    const start = (nodeId: string): Promise<Error | null> =>
      this.#ask(nodeId, { do: 'start' }).then(
        () => null,
        (error: Error) => error,
      )
    this.#starts = new Map(
      members.map(({ nodeId, bootId }) => [bootId, this.#starts.get(bootId) ?? start(nodeId)]),
    )
    const errors = await Promise.all(this.#starts.values())
    const ready = members.filter((_, at) => errors[at] === null)
    for (const member of members) if (!ready.includes(member)) this.#starts.delete(member.bootId)
    const chosen = ready.find(({ state }) => state === 'alive') ?? ready[0]
    if (chosen !== undefined) return chosen.nodeId
    throw (
      errors.find((error) => isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED')) ??
      errors[0] ??
      new NodosumError('ERR_NODOSUM_NOT_CONNECTED', 'no member is running')
    )
  }

  /** Never repeats a request, because it may have taken effect. */
  async fetch(member: string, request: Request): Promise<Response> {
    const { pathname, search } = new URL(request.url)
    const { id } = (await this.#ask(member, {
      do: 'open',
      method: request.method,
      path: pathname + search,
      headers: Object.fromEntries(request.headers),
      body: request.body && (await request.text()),
    })) as TunnelReply & { kind: 'opened' }
    const cancel = (): void => void this.#ask(member, { do: 'cancel', id }).catch(() => undefined)
    const read = async (): Promise<TunnelReply> => {
      try {
        for (;;) {
          const reply = await this.#ask(member, { do: 'read', id }, request.signal)
          if (reply.kind !== 'pending') return reply
        }
      } catch (error) {
        cancel()
        throw request.signal.aborted ? request.signal.reason : error
      }
    }
    const { status, headers } = (await read()) as TunnelReply & { kind: 'head' }
    const body = new ReadableStream<Uint8Array>({
      cancel,
      async pull(controller) {
        const reply = await read()
        if (reply.kind === 'data') controller.enqueue(reply.bytes)
        else controller.close()
      },
    })
    return new Response(status === 204 ? null : body, { status, headers })
  }

  async #ask(member: string, request: TunnelRequest, signal?: AbortSignal): Promise<TunnelReply> {
    const options = { timeoutMs: request.do === 'start' ? startTimeoutMs : timeoutMs, signal }
    const reply = (await this.#channel.request(member, request, options)) as TunnelReply
    if (reply.kind === 'error') throw new NodosumError(reply.code, reply.message)
    return reply
  }
}

/**
 * Returns a function that starts the admin service of new members, so that a mounted dashboard shows workers
 * without admin options. Call it while someone is watching. It waits only for its first round, and never rejects.
 */
export function peerStarter(
  channel: Pick<ControlChannel, 'request'>,
  source: AdminSource,
  scheduler: Scheduler,
): () => Promise<unknown> {
  const peers = () => source.node?.members().filter(({ nodeId }) => nodeId !== source.nodeId) ?? []
  const tunnel = new TunnelClient(channel, peers)
  let first: Promise<unknown> | undefined
  let dueMs = Number.NEGATIVE_INFINITY
  return async () => {
    const { node } = source
    if (node !== null && scheduler.nowMs() >= dueMs && node.mayAsk()) {
      dueMs = scheduler.nowMs() + intervalMs
      // The reports name the members that could not be started.
      const round = tunnel.start().catch(() => undefined)
      first ??= within(scheduler, firstWaitMs, round)
    }
    await first
  }
}
