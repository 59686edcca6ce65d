import { isNodosumError, type Logger, type NodeId, NodosumError } from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { SqliteError } from '@nodosum/store/facade/internal'
import { startWorker, type Worker } from '@nodosum/workers'
import { serveAdminTunnel } from '../admin/admin-tunnel.ts'
import { Monitoring } from '../admin/monitoring.ts'
import { RunningNode } from '../api/running-node.ts'
import { clientConfig } from '../config/client-config.ts'
import { listenOf } from '../config/node-config.ts'
import type { NodeConfig } from '../config/node-options.ts'
import type { NodePorts } from '../wiring/node-ports.ts'
import { type Layers, wireLayers } from '../wiring/wire-layers.ts'
import { connectWorker } from '../wiring/worker.ts'

interface Started {
  readonly node: RunningNode
  readonly layers: Layers
}

/**
 * Wires a node and joins a cluster, releasing everything on failure. The node does not inherit the caller's
 * async context, such as a start-up span.
 */
export function startNode(
  config: NodeConfig,
  logger: Logger,
  ports: NodePorts,
  monitoring: Monitoring = new Monitoring(ports.scheduler),
): Promise<Started> {
  return inRootContext(() => start(config, logger, ports, monitoring)).catch((error: unknown) => {
    // Its timer would keep the process alive.
    monitoring.probes.loop.close()
    throw error
  })
}

/** How long the start waits for a voter's admission. It then continues unready, so that it can be recovered. */
const voteWaitMs = 10_000

async function start(
  given: NodeConfig,
  logger: Logger,
  ports: NodePorts,
  monitoring: Monitoring,
): Promise<Started> {
  const layers = await openLayers(given, logger, ports)
  monitoring.listening(layers)
  serveAdminTunnel(layers, () => monitoring.admin())
  let adminUrl: string | null = null
  const { config, membership, discovery, network, nodeId, bootId } = layers
  try {
    if (config.admin !== undefined) adminUrl = await openAdminPort(config.admin, monitoring, layers)
    if (!config.client) await discovery.announce?.({ nodeId, bootId, address: network.udp.address })
    const { timeoutMs } = config.join
    const { signal } = config
    await membership.start({ timeoutMs, signal })
    if (!config.client) await openFirstSession(layers, { timeoutMs, signal })
    await layers.quorum?.awaitVote(voteWaitMs)
  } catch (error) {
    // Tell the members that saw this node that it has left, unless another process owns its id.
    if (!isNodosumError(error, 'ERR_NODOSUM_NODE_ID_CONFLICT')) membership.leave()
    await discovery.withdraw?.().catch(() => undefined)
    await layers.cleanup.run()
    throw error
  }
  layers.messaging.joined()
  monitoring.probes.joined()
  layers.ports.worker?.publish({ state: 'ready' })
  const node = new RunningNode(layers, monitoring.probes, adminUrl)
  monitoring.joined(node)
  return { node, layers }
}

/** Opens the admin port, which responds even while the node is starting. @throws `LISTEN_FAILED` */
async function openAdminPort(
  options: NonNullable<NodeConfig['admin']>,
  monitoring: Monitoring,
  layers: Layers,
): Promise<string> {
  const admin = await monitoring.admin()
  const server = await admin.listen(options)
  layers.cleanup.add(() => server.close())
  layers.logger.info({ event: 'admin.listening', url: server.url }, `admin port: ${server.url}`)
  return server.url
}

/** Maximum number of members to dial for the first session. More would not change the result. */
const triedMax = 3

/**
 * Opens a session with one member. Gossip needs only the gossip key, so without this step a node would look
 * ready even if no member accepts its certificate. Also resolves if there is no other member, or if the
 * members are unreachable for another reason.
 *
 * @throws `CERT_UNTRUSTED`, `CERT_EXPIRED`, `CERT_REVOKED`, `IDENTITY_MISMATCH` or `CLUSTER_MISMATCH` if
 * every attempt fails on a certificate; `NODE_ID_CONFLICT`, `CANCELLED`
 */
async function openFirstSession(
  layers: Layers,
  options: { readonly timeoutMs: number; readonly signal: AbortSignal | undefined },
): Promise<void> {
  const { membership, relays, hubs, security, sessions, nodeId, scheduler, random } = layers
  const { signal, timeoutMs } = options
  const alive = membership.members().filter(({ state }) => state === 'alive')
  relays?.topology.membersChanged()
  const others = alive
    .map((member) => member.nodeId as NodeId)
    .filter((id) => id !== nodeId && relays?.topology.mayConnect(id) !== false)
    // Only a connection of its own shows whether this node's certificate is accepted.
    .filter((id) => hubs?.isBehindHub(id) !== true)
  const tried = random.shuffle(others).slice(0, triedMax)
  if (tried.length === 0) return
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const waiting = new Set(tried)
  const errors: unknown[] = []
  const ended = (peer: NodeId): void => {
    if (!waiting.delete(peer) || waiting.size > 0) return
    const error = security.trust.startError(tried, errors)
    if (error === null) resolve()
    else reject(error)
  }
  const failed = (peer: NodeId, error: unknown): void => {
    if (!waiting.has(peer)) return
    errors.push(error)
    ended(peer)
  }
  const abort = (): void => {
    reject(new NodosumError('ERR_NODOSUM_CANCELLED', 'joining was aborted'))
  }
  signal?.addEventListener('abort', abort, { once: true })
  if (signal?.aborted) abort()
  const timer = scheduler.after(timeoutMs, resolve)
  // Stop waiting for a member that becomes suspect.
  const unsubscribe = membership.onChange(({ member }) => {
    if (member.state !== 'alive') ended(member.nodeId as NodeId)
  })
  membership.onConflict = reject
  // Dial even members that would normally dial us, because only the dialer sees a rejection.
  for (const peer of tried) {
    sessions.ensure(peer).then(
      () => resolve(),
      (error: unknown) => failed(peer, error),
    )
  }
  try {
    await promise
  } finally {
    timer.cancel()
    unsubscribe()
    signal?.removeEventListener('abort', abort)
    membership.onConflict = null
  }
}

const sqliteBusy = 5

/** Wires a node with its worker's id, ports and paths, once its predecessor has released them. */
function openLayers(config: NodeConfig, logger: Logger, ports: NodePorts): Promise<Layers> {
  if (config.client) return wireLayers(clientConfig(config, ports.random), logger, ports)
  const open = async (own: NodeConfig, worker: Worker | null): Promise<Layers> => {
    if (worker === null) return await wireLayers(config, logger, ports)
    const layers = await wireLayers(worker.record.number === 0 ? config : own, logger, {
      ...ports,
      worker,
    })
    layers.cleanup.addLast(() => worker.close())
    connectWorker(worker, layers)
    return layers
  }
  return startWorker({ ...config, listen: listenOf(config) }, open, {
    manager: ports.processManager ?? null,
    logger,
    isFileLocked: ({ cause }) => cause instanceof SqliteError && cause.number === sqliteBusy,
  })
}
