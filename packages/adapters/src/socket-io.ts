/** The Socket.IO adapter: `io.adapter(createAdapter(node))`. */
import { type Node, NodosumError } from 'nodosum'
import type { Adapter } from 'socket.io-adapter'
import { checkOptions } from './check-options.ts'
import { Reporter } from './reporter.ts'
import type { SocketIoEmitterOptions, SocketIoOptions } from './socket-io/cluster-server.ts'
import { ClusterServer } from './socket-io/cluster-server.ts'
import { Emitter, type SocketIoEmitter } from './socket-io/emitter.ts'
import { EmitterChannel } from './socket-io/emitter-channel.ts'
import { type Namespace, NamespaceAdapter } from './socket-io/namespace-adapter.ts'

export type { SocketIoEmitter, SocketIoEmitterOptions, SocketIoOptions }

const defaultName = 'socket-io'

/** Node.js fires a longer timer at once. */
const timerMaxMs = 2 ** 31 - 1

/** The type of `io.of(name).adapter`. */
export interface SocketIoNamespaceAdapter extends Adapter {
  /**
   * Lists the namespace's rooms on all servers, including the room that each socket has under its id.
   *
   * @throws `REQUEST_TIMEOUT`, `SHUT_DOWN`
   */
  allRooms(): Promise<Set<string>>
}

/** The argument of `io.adapter()`. */
export type SocketIoAdapter = typeof Adapter & {
  /**
   * Resolves once this server receives the events of all other nodes. Events that it emits earlier are queued.
   * Rejects with the errors of `node.subscribe`, which `onError` also receives.
   */
  readonly ready: Promise<void>
}

/** Entries outlive `io.close()`, because `disconnect` handlers still emit, and peers still wait for replies. */
const servers = new WeakMap<Node, Map<string, ClusterServer>>()

/**
 * Creates the adapter that connects a Socket.IO server to those on the other nodes.
 *
 * @throws `CONFIG_INVALID`. `io.adapter()` also throws it for a server with `connectionStateRecovery`, and for
 * a second open server with the same node and `name`
 */
export function createAdapter(node: Node, options: SocketIoOptions = {}): SocketIoAdapter {
  checkNode('createAdapter', node)
  checkOptions('createAdapter', options, ['name', 'onGap', 'onError', 'requestTimeoutMs'])
  const { name = defaultName, requestTimeoutMs = 5_000 } = options
  if (!(requestTimeoutMs >= 1 && requestTimeoutMs <= timerMaxMs)) {
    const message = `createAdapter: requestTimeoutMs is ${requestTimeoutMs}, but must be from 1 to ${timerMaxMs}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  const byName = servers.getOrInsert(node, new Map())
  const server = byName.getOrInsertComputed(name, () => new ClusterServer(node, name, options))
  return class extends NamespaceAdapter {
    static readonly ready = server.channel.ready

    constructor(namespace: Namespace) {
      super(namespace, server, requestTimeoutMs)
      server.reporter.listeners = options
    }
  }
}

/**
 * Creates an emitter, for a process that has no Socket.IO server. The node may be a client.
 *
 * @throws `CONFIG_INVALID`
 */
export async function createEmitter<Events = Record<string, (...args: unknown[]) => void>>(
  node: Node,
  options: SocketIoEmitterOptions = {},
): Promise<SocketIoEmitter<Events>> {
  checkNode('createEmitter', node)
  checkOptions('createEmitter', options, ['name', 'onError'])
  const { name = defaultName } = options
  const reporter = new Reporter('Socket.IO', options)
  const channel = new EmitterChannel(
    node,
    name,
    reporter,
    () => servers.get(node)?.get(name)?.channel,
  )
  await channel.open()
  return new Emitter(channel)
}

function checkNode(caller: string, node: Partial<Node> | undefined): void {
  if (typeof node?.subscribe === 'function') return
  const message = `${caller}(node) takes a node: pass the result of await createNode(…)`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}
