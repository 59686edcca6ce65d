import { EventEmitter } from 'node:events'
import { isNodosumError, NodosumError } from 'nodosum'
import { Adapter, type BroadcastOptions, type Room } from 'socket.io-adapter'
import { coalesceClientWrites } from './client-writes.ts'
import type { ClusterServer, CommandHandler } from './cluster-server.ts'
import { type Command, fromSelection, type Packet, type Reply, toSelection } from './messages.ts'
import { withTypeHints } from './type-hints.ts'

/** The parts of Socket.IO's `Namespace` that adapters use. */
export interface Namespace {
  readonly name: string
  readonly server: {
    /** Socket.IO 4.5 sets it only after it has created the main namespace. */
    readonly opts?: { readonly connectionStateRecovery?: unknown; readonly parser?: unknown }
    /** Set when the server is attached, which may be after its adapter is created. */
    readonly engine?: unknown
  }
  readonly sockets: ReadonlyMap<string, { readonly acks?: Map<number | undefined, unknown> }>
  _onServerSideEmit(args: unknown[]): void
}

interface SocketDetails {
  readonly id: string
  readonly handshake: object
  readonly rooms: Iterable<Room>
  readonly data: unknown
}

/**
 * Applies each operation to the local sockets, and sends it to the other servers.
 *
 * It does not extend `ClusterAdapter`, which swallows publish errors, counts replies without knowing who owes
 * them, and serves local clients asynchronously, so that `socket.emit` overtakes an earlier `io.emit`.
 */
export class NamespaceAdapter extends Adapter implements CommandHandler {
  declare readonly nsp: Namespace
  readonly #server: ClusterServer
  readonly #requestTimeoutMs: number
  #hasCheckedFields = false

  constructor(namespace: Namespace, server: ClusterServer, requestTimeoutMs: number) {
    super(namespace)
    if (namespace.server.opts?.connectionStateRecovery) {
      const message =
        'connectionStateRecovery is not supported, because events are not stored; remove it, and reload state when a client connects'
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    this.#server = server
    this.#requestTimeoutMs = requestTimeoutMs
    server.add(this)
  }

  override addAll(id: string, rooms: Set<Room>): Promise<void> | void {
    const { engine } = this.nsp.server
    if (engine instanceof EventEmitter) coalesceClientWrites(engine)
    if (!this.#hasCheckedFields) this.#checkPrivateFields(id)
    return super.addAll(id, rooms)
  }

  /** A listener would not do: the application may remove it, and this server would then miss events. */
  override emit(event: string | symbol, ...args: unknown[]): boolean {
    if (event === 'create-room') this.#server.channel.roomCreated(this.nsp.name, args[0] as Room)
    if (event === 'delete-room') this.#server.channel.roomDeleted(this.nsp.name, args[0] as Room)
    return super.emit(event, ...args)
  }

  override close(): Promise<void> {
    this.#server.remove(this)
    return this.#server.channel.flushed()
  }

  /** Never rejects, because Socket.IO would leave that unhandled. */
  override serverCount(): Promise<number> {
    return this.#server.channel.recipients().then(
      (nodes) => nodes.length + 1,
      // Matches no number of replies, so an acknowledged broadcast cannot succeed.
      () => Number.NaN,
    )
  }

  override broadcast(packet: Packet, options: BroadcastOptions): void {
    if (!options.flags?.local) this.#server.channel.send(this.#toBroadcast(packet, options))
    this.#broadcastLocally(packet, options)
  }

  override broadcastWithAck(
    packet: Packet,
    options: BroadcastOptions,
    onClientCount: (count: number) => void,
    onAck: (value: unknown) => void,
  ): void {
    if (options.flags?.local) {
      // Socket.IO waits for a count from every server, even for a local broadcast.
      this.serverCount()
        .then((count) => {
          for (let other = 1; other < count; other += 1) onClientCount(0)
        })
        .catch((error: unknown) => this.#server.reporter.error(error))
      super.broadcastWithAck(packet, options, onClientCount, onAck)
      return
    }
    const tally = new ClientTally(options, onClientCount)
    const onReply = (reply: Reply): void => {
      if (reply.kind === 'ack') onAck(reply.value)
      else if (reply.kind === 'clients') tally.add(reply.count, reply.socketIds ?? 0)
      else tally.add(0, 0)
    }
    const command = this.#toBroadcast(packet, options)
    this.#request(command, options, onReply, () => tally.hasFoundAll).catch((error: unknown) => {
      // Socket.IO reports every failure as a timeout, so other causes go to onError.
      if (!isNodosumError(error, 'ERR_NODOSUM_REQUEST_TIMEOUT')) this.#server.reporter.error(error)
    })
    super.broadcastWithAck(
      packet,
      options,
      (count) => tally.add(count, this.#countSocketIds(options)),
      onAck,
    )
  }

  override addSockets(options: BroadcastOptions, rooms: Room[]): void {
    this.#send(options, { kind: 'join', nsp: this.nsp.name, to: toSelection(options), rooms })
    super.addSockets(options, rooms)
  }

  override delSockets(options: BroadcastOptions, rooms: Room[]): void {
    this.#send(options, { kind: 'leave', nsp: this.nsp.name, to: toSelection(options), rooms })
    super.delSockets(options, rooms)
  }

  override disconnectSockets(options: BroadcastOptions, close: boolean): void {
    this.#send(options, { kind: 'disconnect', nsp: this.nsp.name, to: toSelection(options), close })
    super.disconnectSockets(options, close)
  }

  override async fetchSockets(options: BroadcastOptions): Promise<SocketDetails[]> {
    const local: Promise<SocketDetails[]> = super.fetchSockets(options)
    if (options.flags?.local) return local
    const remote: SocketDetails[][] = []
    const command: Command = { kind: 'fetch', nsp: this.nsp.name, to: toSelection(options) }
    await this.#request(command, options, (reply) => {
      if (reply.kind === 'result') remote.push(reply.value as SocketDetails[])
    })
    return (await local).concat(...remote)
  }

  /** Serves the deprecated `allSockets()`. */
  override async sockets(rooms: Set<Room>): Promise<Set<string>> {
    return new Set((await this.fetchSockets({ rooms })).map(({ id }) => id))
  }

  async allRooms(): Promise<Set<Room>> {
    const all = new Set(this.rooms.keys())
    const to = toSelection({ rooms: new Set() })
    await this.#request({ kind: 'fetch', nsp: this.nsp.name, to, roomsOnly: true }, {}, (reply) => {
      if (reply.kind !== 'result') return
      for (const { rooms } of reply.value as Pick<SocketDetails, 'rooms'>[]) {
        for (const room of rooms) all.add(room)
      }
    })
    return all
  }

  override serverSideEmit(args: unknown[]): void {
    const callback = args.at(-1)
    if (typeof callback !== 'function') {
      this.#send({}, { kind: 'server-event', nsp: this.nsp.name, args })
      return
    }
    const values: unknown[] = []
    const command: Command = { kind: 'server-event', nsp: this.nsp.name, args: args.slice(0, -1) }
    this.#request(command, {}, (reply) => {
      if (reply.kind === 'result') values.push(reply.value)
    })
      .then(
        () => callback(null, values),
        (error: unknown) => callback(error, values),
      )
      .catch((error: unknown) => this.#server.reporter.error(error))
  }

  handle(command: Command, reply: (reply: Reply) => void): void {
    switch (command.kind) {
      case 'broadcast': {
        const options = fromSelection(command.to)
        if (command.requestId === undefined) this.#broadcastLocally(command.packet, options)
        else this.#forwardAcks(command.packet, options, reply)
        break
      }
      case 'join':
        super.addSockets(fromSelection(command.to), command.rooms)
        break
      case 'leave':
        super.delSockets(fromSelection(command.to), command.rooms)
        break
      case 'disconnect':
        super.disconnectSockets(fromSelection(command.to), command.close)
        break
      case 'fetch':
        if (command.roomsOnly) {
          reply({ kind: 'result', value: [{ rooms: [...this.rooms.keys()] }] })
          break
        }
        void super.fetchSockets(fromSelection(command.to)).then((sockets) => {
          reply({ kind: 'result', value: sockets.map(toDetails) })
        })
        break
      case 'server-event': {
        const { args, requestId } = command
        const acknowledge = (value: unknown): void => reply({ kind: 'result', value })
        this.nsp._onServerSideEmit(requestId === undefined ? args : [...args, acknowledge])
        break
      }
      default:
        throw new NodosumError(
          'ERR_NODOSUM_VERSION_INCOMPATIBLE',
          'unknown Socket.IO command; upgrade @nodosum/adapters on this node',
        )
    }
  }

  /** Checks the fields whose absence would cause no error. They all exist only once a client has connected. */
  #checkPrivateFields(id: string): void {
    const socket = this.nsp.sockets.get(id)
    if (socket === undefined) return
    this.#hasCheckedFields = true
    if (socket.acks instanceof Map && this.nsp.server.opts !== undefined) return
    this.#server.reporter.warn(
      'fields',
      'this version of Socket.IO lacks socket.acks or server.opts, so unanswered broadcasts may leak memory, and a custom parser may receive JSON values; upgrade @nodosum/adapters',
    )
  }

  #send({ flags }: Partial<BroadcastOptions>, command: Command): void {
    if (!flags?.local) this.#server.channel.send(command)
  }

  #request(
    command: Command,
    { flags }: Partial<BroadcastOptions>,
    onReply: (reply: Reply) => void,
    maySkipFailed?: () => boolean,
  ): Promise<void> {
    const timeoutMs = flags?.timeout ?? this.#requestTimeoutMs
    return this.#server.requests.send(command, timeoutMs, onReply, maySkipFailed)
  }

  #toBroadcast(packet: Packet, options: BroadcastOptions): Command {
    const command: Command = {
      kind: 'broadcast',
      nsp: this.nsp.name,
      to: toSelection(options),
      packet,
    }
    // The default parser is JSON, so hints would change nothing for its clients.
    return this.nsp.server.opts?.parser ? withTypeHints(command) : command
  }

  #countSocketIds({ rooms }: BroadcastOptions): number {
    return [...rooms].filter((room) => this.sids.has(room)).length
  }

  /** The base class encodes a packet even if it has no recipient, which is usual for small rooms. */
  #broadcastLocally(packet: Packet, options: BroadcastOptions): void {
    let hasRecipient = options.rooms.size === 0 && this.sids.size > 0
    for (const room of options.rooms) hasRecipient ||= this.rooms.has(room)
    if (hasRecipient) super.broadcast(packet, options)
  }

  #forwardAcks(packet: Packet, options: BroadcastOptions, reply: (reply: Reply) => void): void {
    let owed = 0
    // Socket.IO removes the callbacks of silent clients only on the emitting server.
    const cleanup = setTimeout(() => {
      for (const socket of this.nsp.sockets.values()) socket.acks?.delete(packet.id)
    }, options.flags?.timeout ?? this.#requestTimeoutMs).unref()
    const forward = (change: number, message: Reply): void => {
      owed += change
      if (owed === 0) clearTimeout(cleanup)
      reply(message)
    }
    super.broadcastWithAck(
      packet,
      options,
      (count) =>
        forward(count, { kind: 'clients', count, socketIds: this.#countSocketIds(options) }),
      (value) => forward(-1, { kind: 'ack', value }),
    )
  }
}

function toDetails({ id, handshake, rooms, data }: SocketDetails): SocketDetails {
  // express-session adds its store to the handshake, and that has cycles.
  return { id, handshake: { ...handshake, sessionStore: undefined }, rooms: [...rooms], data }
}

/**
 * Counts the recipients of an event with acknowledgements. Socket.IO reports success once every server has given
 * a count and that many clients have answered. An adapter can cause a failure only by withholding a count.
 */
class ClientTally {
  readonly #report: (count: number) => void
  readonly #rooms: number
  /** Whether the event is for one socket of `fetchSockets`, whose caller expects a reply and not a list. */
  readonly #isForOneSocket: boolean
  readonly #withheld: number[] = []
  #clients = 0
  #socketIds = 0

  constructor({ rooms, flags = {} }: BroadcastOptions, report: (count: number) => void) {
    this.#report = report
    this.#rooms = rooms.size
    this.#isForOneSocket = 'expectSingleResponse' in flags && flags.expectSingleResponse === true
  }

  /** Whether the event is only for sockets that have been found, so that a failed server had none of them. */
  get hasFoundAll(): boolean {
    if (this.#isForOneSocket) return this.#clients > 0
    return this.#rooms > 0 && this.#socketIds === this.#rooms
  }

  /** Adds a server's recipients, and the number of selected rooms that are ids of its sockets. */
  add(clients: number, socketIds: number): void {
    this.#clients += clients
    this.#socketIds += socketIds
    this.#withheld.push(clients)
    // If the socket is gone, Socket.IO would succeed with `undefined` as its reply.
    if (this.#isForOneSocket && !this.hasFoundAll) return
    for (const count of this.#withheld.splice(0)) this.#report(count)
  }
}
