/** The CLI's ways to the admin API without an admin port. Each starts a client, which never becomes a member. */
import { storeOnlyNode, TunnelClient } from '@nodosum/admin/internal'
import { type StoreSource, silentLogger } from '@nodosum/kernel'
import type { Environment } from '@nodosum/kernel/node'
import { generateSecret } from '@nodosum/security'
import { Monitoring } from '../admin/monitoring.ts'
import { tunnelApplication } from '../base/internal-applications.ts'
import { nodeConfig } from '../config/node-config.ts'
import type { NodeOptions } from '../config/node-options.ts'
import { systemPorts } from '../wiring/node-ports.ts'
import { startNode } from './start-node.ts'

export interface AdminConnection {
  /** The node that serves the requests. */
  readonly nodeId: string
  /** @param member serves this request instead */
  fetch(request: Request, member?: string): Promise<Response>
  close(): Promise<unknown>
}

/** Sends the requests to a member. @throws why no member serves them */
export async function connectAsClient(
  options: Partial<NodeOptions>,
  environment: Environment,
): Promise<AdminConnection> {
  const config = nodeConfig({ ...options, client: true }, environment)
  const { node, layers } = await startNode(config, silentLogger, systemPorts())
  const { messaging, membership } = layers
  const tunnel = new TunnelClient(messaging.application(tunnelApplication), () => node.members())
  const close = () => node.close()
  try {
    await messaging.whenMembersKnown()
    // The reports name a member whose service does not start.
    membership.onChange(() => queueMicrotask(() => void tunnel.start().catch(() => undefined)))
    const nodeId = await tunnel.start()
    return { nodeId, fetch: (request, member = nodeId) => tunnel.fetch(member, request), close }
  } catch (error) {
    await close()
    throw error
  }
}

/** Serves the requests about jobs and schedules in this process. It neither creates nor migrates tables. */
export async function connectToStore(
  store: StoreSource,
  { cluster, schedules }: { readonly cluster: string; readonly schedules: readonly string[] },
): Promise<AdminConnection> {
  const { openRegistry: _, ...source } = store
  const options: NodeOptions = {
    cluster,
    client: true,
    nodeId: 'database',
    // No other process has this secret, so none can connect.
    secret: generateSecret(),
    listen: { host: '127.0.0.1' },
    join: { alone: true },
    store: {
      ...source,
      open: () => store.open({ cluster, skipsMigrations: true, hasPayloadKeys: false }),
    },
  }
  const ports = systemPorts()
  const monitoring = new Monitoring(ports.scheduler)
  const { node, layers } = await startNode(nodeConfig(options, {}), silentLogger, ports, monitoring)
  layers.schedules?.assumeDeclared(schedules)
  const replays: Promise<number>[] = []
  const admin = await monitoring
    .admin((own) => storeOnlyNode(own, node.id, (replay) => replays.push(replay)))
    .catch(async (error: unknown) => {
      await node.close()
      throw error
    })
  return {
    nodeId: node.id,
    fetch: async (request) => {
      const response = await admin.serve(request, {
        user: node.id,
        scopes: ['operate', 'payloads'],
      })
      await Promise.all(replays.splice(0))
      return response
    },
    close: () => node.close(),
  }
}
