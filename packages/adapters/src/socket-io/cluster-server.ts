import { type Gap, type Node, NodosumError } from 'nodosum'
import { Reporter } from '../reporter.ts'
import { Channel } from './channel.ts'
import type { Command, Message, Reply } from './messages.ts'
import { Requests } from './requests.ts'
import { restoreTypes, withTypeHints } from './type-hints.ts'

/** Options of the Socket.IO adapter. */
export interface SocketIoOptions {
  /**
   * Servers with the same name share their rooms. It is also the contract id in access rules and metrics.
   * Default: `socket-io`.
   */
  readonly name?: string | undefined
  /**
   * How long `fetchSockets`, `allRooms` and `serverSideEmit` wait for the other servers before they fail with
   * `REQUEST_TIMEOUT`, in milliseconds, from 1 to 2,147,483,647. `io.timeout()` overrides it. Default: 5,000, as
   * in Socket.IO's own adapters.
   */
  readonly requestTimeoutMs?: number | undefined
  /** Called when this node's clients may have missed events from other nodes. Default: a process warning. */
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  /**
   * Called when events could not be published, or one from another node could not be handled or was refused by
   * `middleware`. Errors with the same code are merged into one call a second. Default: a process warning.
   */
  readonly onError?: ((error: Error) => unknown) | undefined
}

/** Options of the Socket.IO emitter. `name` must be that of the servers. */
export type SocketIoEmitterOptions = Pick<SocketIoOptions, 'name' | 'onError'>

/** Beyond it, the oldest event is forgotten, and its caller times out if this server closes. */
const unacknowledgedMax = 10_000

/** Runs the commands of other servers in one namespace. */
export interface CommandHandler {
  readonly nsp: { readonly name: string; readonly server: object }
  readonly rooms: ReadonlyMap<string, unknown>
  handle(command: Command, reply: (reply: Reply) => void): void
}

/** One Socket.IO server in the cluster. Its namespaces share a channel, so creating one sends nothing. */
export class ClusterServer {
  readonly reporter: Reporter
  readonly channel: Channel
  readonly requests: Requests
  readonly #name: string
  readonly #namespaces = new Map<string, CommandHandler>()
  /** The events of `serverSideEmit` that the application has yet to acknowledge, by request id. */
  readonly #unacknowledged = new Map<string, { readonly nsp: string; readonly from: string }>()

  constructor(node: Node, name: string, options: SocketIoOptions) {
    this.#name = name
    this.reporter = new Reporter('Socket.IO', options)
    this.channel = new Channel(node, name, this.reporter, {
      receive: (message, from) => this.#receive(message, from),
      hasRoom: (nsp, room) => this.#namespaces.get(nsp)?.rooms.has(room) === true,
      rooms: () =>
        [...this.#namespaces].flatMap(([nsp, { rooms }]) =>
          [...rooms.keys()].map((room) => [nsp, room] as const),
        ),
    })
    this.requests = new Requests(this.channel)
    node.on('member', ({ kind, member }) => {
      if (member.state === 'failed' || kind === 'restarted') this.requests.nodeFailed(member.nodeId)
    })
    void node.closed.then(() => this.requests.close())
  }

  add(handler: CommandHandler): void {
    const { name, server } = handler.nsp
    if ((this.#namespaces.get(name)?.nsp.server ?? server) !== server) {
      const message = `this node already has a Socket.IO server named "${this.#name}"; close it, or pass another name to createAdapter`
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    this.#namespaces.set(name, handler)
  }

  remove(handler: CommandHandler): void {
    const { name } = handler.nsp
    if (this.#namespaces.get(name) !== handler) return
    this.#namespaces.delete(name)
    for (const [requestId, { nsp, from }] of this.#unacknowledged) {
      if (nsp === name) this.#reply({ requestId }, from, { kind: 'absent' })
    }
  }

  #receive(message: Message, from: string): void {
    try {
      if (message.typeHints !== undefined) restoreTypes(message, message.typeHints)
      if (message.kind === 'reply') this.requests.receive(message.requestId, from, message.reply)
      else this.#handle(message, from)
    } catch (error) {
      // An application's listener has thrown. The rest of the batch must still be delivered.
      this.reporter.error(error)
      if (message.kind !== 'reply') this.#reply(message, from, toErrorReply(error))
    }
  }

  #handle(command: Command, from: string): void {
    const { kind, nsp, requestId } = command
    if (kind === 'server-event' && requestId !== undefined) {
      const [oldest = ''] = this.#unacknowledged.keys()
      if (this.#unacknowledged.size >= unacknowledgedMax) this.#unacknowledged.delete(oldest)
      this.#unacknowledged.set(requestId, { nsp, from })
    }
    const handler = this.#namespaces.get(nsp)
    if (handler === undefined) this.#reply(command, from, { kind: 'absent' })
    else handler.handle(command, (reply) => this.#reply(command, from, reply))
  }

  #reply(
    {
      kind,
      requestId,
      typeHints,
    }: Partial<Pick<Command, 'kind'>> & Pick<Command, 'requestId' | 'typeHints'>,
    to: string,
    reply: Reply,
  ): void {
    if (requestId === undefined) return
    this.#unacknowledged.delete(requestId)
    const options = { to, isServerEvent: kind === 'server-event' }
    try {
      const message: Message = { kind: 'reply', requestId, reply }
      this.channel.send(typeHints === undefined ? message : withTypeHints(message), options)
    } catch (cause) {
      const message = `cannot encode socket.data or an acknowledgement as JSON: ${String(cause)}`
      const error = new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message, { cause })
      this.reporter.error(error)
      this.channel.send({ kind: 'reply', requestId, reply: toErrorReply(error) }, options)
    }
  }
}

function toErrorReply(error: unknown): Reply {
  return { kind: 'error', reason: error instanceof Error ? error.message : String(error) }
}
