/** The Socket.IO adapter: `io.adapter(createAdapter(node))`. */
import { type Node, NodosumError } from 'nodosum'
import type { Adapter } from 'socket.io-adapter'
import { checkOptions } from './check-options.ts'
import { ClusterServer } from './socket-io/cluster-server.ts'
import { type Namespace, NamespaceAdapter } from './socket-io/namespace-adapter.ts'
import type { SocketIoOptions } from './socket-io/options.ts'

export type { SocketIoOptions }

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
  if (typeof (node as Partial<Node> | undefined)?.subscribe !== 'function') {
    const message = 'createAdapter(node) takes a node: pass the result of await createNode(…)'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  checkOptions('createAdapter', options)
  const { name = 'socket-io' } = options
  const byName = servers.get(node) ?? new Map<string, ClusterServer>()
  const server = byName.get(name) ?? new ClusterServer(node, name, options)
  servers.set(node, byName.set(name, server))
  return class extends NamespaceAdapter {
    static readonly ready = server.channel.ready

    constructor(namespace: Namespace) {
      super(namespace, server)
      server.reporter.listeners = options
    }
  }
}
