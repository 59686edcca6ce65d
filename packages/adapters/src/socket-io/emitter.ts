import { NodosumError } from 'nodosum'
import type { EmitterChannel } from './emitter-channel.ts'
import type { Selection } from './messages.ts'
import { withTypeHints } from './type-hints.ts'

type Rooms = string | readonly string[]

/**
 * Sends to the clients of Socket.IO servers, with the methods of `@socket.io/redis-emitter`. A method that selects
 * clients returns a new emitter. `Events` maps event names to listener types, as in Socket.IO.
 */
export interface SocketIoEmitter<Events = Record<string, (...args: unknown[]) => void>> {
  /** Selects a namespace. Default: `/`. */
  of(namespace: string): SocketIoEmitter<Events>
  /** Adds rooms or socket ids to the selection. An empty list alone selects nobody. */
  to(rooms: Rooms): SocketIoEmitter<Events>
  /** The same as `to`. */
  in(rooms: Rooms): SocketIoEmitter<Events>
  /** Excludes rooms or socket ids. */
  except(rooms: Rooms): SocketIoEmitter<Events>
  /** Sets whether the servers compress the event. */
  compress(compress: boolean): SocketIoEmitter<Events>
  /** Lets the servers skip clients that are not ready to receive. */
  readonly volatile: SocketIoEmitter<Events>
  /**
   * Queues an event for the selected clients.
   *
   * @throws `CONFIG_INVALID` for a reserved event name or an acknowledgement callback
   */
  emit<Name extends keyof Events & string>(
    event: Name,
    ...args: Events[Name] extends (...args: infer Args) => unknown ? Args : never
  ): true
  /** Adds the selected clients to rooms. */
  socketsJoin(rooms: Rooms): void
  /** Removes the selected clients from rooms. */
  socketsLeave(rooms: Rooms): void
  /** Disconnects the selected clients from the namespace. With `close`, it also closes their connections. */
  disconnectSockets(close?: boolean): void
  /** Queues an event for the servers themselves. Throws as `emit` does. */
  serverSideEmit(event: string, ...args: unknown[]): void
  /**
   * Resolves when all earlier calls have been published. On a client node, every server then has them,
   * except those that have failed or deny them, which get a gap.
   *
   * @throws the first error of `node.publish` since the previous `flush`
   */
  flush(): Promise<void>
}

/** The type of an event in the Socket.IO protocol. */
const eventPacket = 2

const reservedForClients = new Set([
  'connect',
  'connect_error',
  'disconnect',
  'disconnecting',
  'newListener',
  'removeListener',
])
const reservedForServers = new Set(['connect', 'connection', 'new_namespace'])
const everyClient: Selection = { rooms: [], except: [], flags: {} }

export class Emitter {
  readonly #channel: EmitterChannel
  readonly #target: { readonly nsp: string; readonly to: Selection }
  /** Whether `to` was called. Socket.IO takes a selection without rooms for every client. */
  readonly #isAddressed: boolean

  constructor(
    channel: EmitterChannel,
    nsp = '/',
    to: Selection = everyClient,
    isAddressed = false,
  ) {
    this.#isAddressed = isAddressed
    this.#channel = channel
    this.#target = { nsp, to }
  }

  of(namespace: string): Emitter {
    const nsp = namespace.startsWith('/') ? namespace : `/${namespace}`
    return new Emitter(this.#channel, nsp, this.#target.to, this.#isAddressed)
  }

  to(rooms: Rooms): Emitter {
    return this.#select({ rooms: this.#target.to.rooms.concat(rooms) }, true)
  }

  in(rooms: Rooms): Emitter {
    return this.to(rooms)
  }

  except(rooms: Rooms): Emitter {
    return this.#select({ except: this.#target.to.except.concat(rooms) })
  }

  compress(compress: boolean): Emitter {
    return this.#select({ flags: { ...this.#target.to.flags, compress } })
  }

  get volatile(): Emitter {
    return this.#select({ flags: { ...this.#target.to.flags, volatile: true } })
  }

  emit(event: string, ...args: unknown[]): true {
    checkEvent(event, args, reservedForClients)
    const packet = { type: eventPacket, data: [event, ...args] }
    // An emitter cannot know which parser the servers use.
    this.#sendToClients(withTypeHints({ kind: 'broadcast', ...this.#target, packet }))
    return true
  }

  socketsJoin(rooms: Rooms): void {
    this.#sendToClients({ kind: 'join', ...this.#target, rooms: [rooms].flat() })
  }

  socketsLeave(rooms: Rooms): void {
    this.#sendToClients({ kind: 'leave', ...this.#target, rooms: [rooms].flat() })
  }

  disconnectSockets(close = false): void {
    this.#sendToClients({ kind: 'disconnect', ...this.#target, close })
  }

  serverSideEmit(event: string, ...args: unknown[]): void {
    checkEvent(event, args, reservedForServers)
    this.#channel.send({ kind: 'server-event', nsp: this.#target.nsp, args: [event, ...args] })
  }

  flush(): Promise<void> {
    return this.#channel.flush()
  }

  #sendToClients(command: Parameters<EmitterChannel['send']>[0]): void {
    if (!this.#isAddressed || this.#target.to.rooms.length > 0) this.#channel.send(command)
  }

  #select(change: Partial<Selection>, isAddressed = this.#isAddressed): Emitter {
    return new Emitter(
      this.#channel,
      this.#target.nsp,
      { ...this.#target.to, ...change },
      isAddressed,
    )
  }
}

function checkEvent(event: string, args: readonly unknown[], reserved: ReadonlySet<string>): void {
  const invalid = (reason: string): NodosumError =>
    new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `cannot emit "${event}": ${reason}`)
  if (reserved.has(event)) throw invalid('Socket.IO reserves this name; choose another')
  if (typeof args.at(-1) === 'function')
    throw invalid('an emitter receives no acknowledgements; emit from a Socket.IO server')
}
