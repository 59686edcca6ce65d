import { filesExhausted, redactSecrets } from '@nodosum/kernel/internal'
import type { Environment } from '@nodosum/kernel/node'
import { jsonLogger } from '@nodosum/kernel/node/internal'
import { type CallOptions, checkCallOptions } from '@nodosum/kernel/options/internal'
import { attachMonitoring, Monitoring } from '../admin/monitoring.ts'
import type { Node, StartingNode } from '../api/node.ts'
import { nodeConfig, refuseMisplacedProfile } from '../config/node-config.ts'
import type { LogLevel, NodeOptions } from '../config/node-options.ts'
import { requireNodeVersion } from '../config/node-version.ts'
import { watchTlsSockets } from '../lifecycle/long-lived-connections.ts'
import { type NodePorts, systemPorts } from '../wiring/node-ports.ts'
import type { Partition } from '../wiring/partition.ts'
import { startNode } from './start-node.ts'

const contextOptions: CallOptions = new Map([
  [
    'env',
    {
      takes: 'an object of variables, such as process.env',
      accepts: (value) => typeof value === 'object' && value !== null,
    },
  ],
])

/**
 * Starts a node. Resolves once it has formed a cluster, or has joined one and connected to a member. The
 * returned promise has `readiness()`, `liveness()` and `health()`, so a server can answer probes during
 * start-up.
 *
 * On rejection it leaves no socket or timer open, and no file outside `dataDirectory` and the development
 * directory.
 *
 * @param context.env environment variables that override options: `NODOSUM_LISTEN__PORT=7000` sets
 * `listen.port`, and `NODOSUM_GOSSIP_KEYS_FILE` names a file with the keys. The environment is not read by
 * default.
 * @throws `CONFIG_INVALID` listing all problems, or if Node.js is too old; `LISTEN_FAILED`,
 * `TRANSPORT_UNAVAILABLE`, `CERT_UNTRUSTED`, `CERT_EXPIRED`, `CERT_REVOKED`, `IDENTITY_MISMATCH`,
 * `JOIN_TIMEOUT`, `NODE_ID_CONFLICT`, `LIMIT_FILES`, `CANCELLED`
 */
export function createNode(
  options: NodeOptions,
  context?: { readonly env?: Environment | undefined },
): StartingNode
export function createNode(
  options: Partial<NodeOptions>,
  context: { readonly env: Environment },
): StartingNode
export function createNode(
  options: Partial<NodeOptions>,
  context: { readonly env?: Environment | undefined } = {},
): StartingNode {
  const supervisor = supervisorOf(globalThis)
  return supervisor === null
    ? startingNode(options, context)
    : supervisor.createNode(options, context, startingNode)
}

function startingNode(
  options: Partial<NodeOptions>,
  context: { readonly env?: Environment | undefined },
): StartingNode {
  watchTlsSockets()
  const ports = systemPorts(supervisorOf(globalThis)?.partition)
  const monitoring = new Monitoring(ports.scheduler)
  const { probes } = monitoring
  let node: Node | null = null
  const start = async (): Promise<Node> => {
    try {
      node = await startWithOptions(options, context, ports, monitoring)
      return node
    } catch (error) {
      const failure = filesExhausted(error) ?? (error as Error)
      probes.ended(failure)
      throw failure
    }
  }
  const starting = Object.assign(start(), {
    health: () => node?.health() ?? probes.startingHealth(),
    liveness: () => probes.liveness(),
    readiness: () => probes.readiness(),
  })
  attachMonitoring(starting, monitoring)
  return starting
}

async function startWithOptions(
  options: Partial<NodeOptions>,
  context: { readonly env?: Environment | undefined },
  ports: NodePorts,
  monitoring: Monitoring,
): Promise<Node> {
  requireNodeVersion(process.versions.node)
  checkCallOptions('createNode(options, context)', context, contextOptions)
  const warnings: string[] = []
  const config = nodeConfig(options, context.env, warnings)
  // `nodosum dev` chooses the profile on purpose, whatever the environment says.
  if (supervisorOf(globalThis) === null) refuseMisplacedProfile(config, process.env)
  monitoring.isDevelopment = config.profile === 'development'
  let level: LogLevel = config.logLevel ?? 'warn'
  const write = (line: string): void => void process.stderr.write(line)
  const logger = config.logger ?? jsonLogger({ level: () => level, write })
  for (const warning of warnings)
    logger.warn({ event: 'config.ineffective' }, redactSecrets(warning))
  const setLogLevel = (next: LogLevel): void => {
    level = next
  }
  const own = {
    ...ports,
    environment: { ...context.env },
    ...(config.logger === undefined && { setLogLevel }),
  }
  const { node } = await startNode(config, logger, own, monitoring)
  return node
}

/**
 * Intercepts `createNode`. The CLI installs a supervisor before the user's program loads, so that `nodosum
 * dev` can override the node options and `nodosum doctor` can inspect them.
 */
interface Supervisor {
  createNode(
    options: Partial<NodeOptions>,
    context: { readonly env?: Environment | undefined },
    create: (
      options: Partial<NodeOptions>,
      context: { readonly env?: Environment | undefined },
    ) => StartingNode,
  ): StartingNode
  /** Lets the supervisor disconnect this process's nodes from their peers. */
  readonly partition?: Partition
}

/** A global symbol, because the program and the CLI may load different copies of this package. */
const supervisorKey = Symbol.for('nodosum.supervisor')

function supervisorOf(holder: object): Supervisor | null {
  return (holder as Record<symbol, Supervisor | undefined>)[supervisorKey] ?? null
}
