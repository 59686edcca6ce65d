import { type Node, NodosumError } from 'nodosum'
import { Reporter } from '../reporter.ts'
import { Channel } from './channel.ts'
import type { Command, Message, Reply } from './messages.ts'
import type { SocketIoOptions } from './options.ts'
import { Requests } from './requests.ts'

/** Runs the commands of other servers in one namespace. */
export interface CommandHandler {
  readonly nsp: { readonly name: string; readonly server: object }
  handle(command: Command, reply: (reply: Reply) => void): void
}

/** One Socket.IO server in the cluster. Its namespaces share a channel, so creating one sends nothing. */
export class ClusterServer {
  readonly reporter: Reporter
  readonly channel: Channel
  readonly requests: Requests
  readonly #name: string
  readonly #namespaces = new Map<string, CommandHandler>()

  constructor(node: Node, name: string, options: SocketIoOptions) {
    this.#name = name
    this.reporter = new Reporter('Socket.IO', options)
    this.channel = new Channel(node, name, this.reporter, (message, from) =>
      this.#receive(message, from),
    )
    this.requests = new Requests(this.channel)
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
    if (this.#namespaces.get(name) === handler) this.#namespaces.delete(name)
  }

  #receive(message: Message, from: string): void {
    try {
      if (message.kind === 'reply') this.requests.receive(message.requestId, from, message.reply)
      else this.#handle(message, from)
    } catch (error) {
      // An application's listener has thrown. The rest of the batch must still be delivered.
      this.reporter.error(error)
      if (message.kind !== 'reply') this.#reply(message, from, toErrorReply(error))
    }
  }

  #handle(command: Command, from: string): void {
    const handler = this.#namespaces.get(command.nsp)
    if (handler === undefined) this.#reply(command, from, { kind: 'absent' })
    else handler.handle(command, (reply) => this.#reply(command, from, reply))
  }

  #reply({ requestId }: Command, to: string, reply: Reply): void {
    if (requestId === undefined) return
    try {
      this.channel.send({ kind: 'reply', requestId, reply }, { to })
    } catch (cause) {
      const message = `cannot encode socket.data or an acknowledgement as JSON: ${String(cause)}`
      const error = new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message, { cause })
      this.reporter.error(error)
      this.channel.send({ kind: 'reply', requestId, reply: toErrorReply(error) }, { to })
    }
  }
}

function toErrorReply(error: unknown): Reply {
  return { kind: 'error', reason: error instanceof Error ? error.message : String(error) }
}
