import type { Random } from '@nodosum/kernel'
import type { NodeConfig } from './node-options.ts'

/** Leaves room for the suffix in a node id. */
const prefixLengthMax = 50

/**
 * Returns the configuration of a client. A script usually has the options and variables of the server beside it,
 * and must not take that server's ports, files or name.
 */
export function clientConfig(config: NodeConfig, random: Random): NodeConfig {
  const isNamedByCertificate = config.identity !== undefined && config.identity.match !== 'cluster'
  const prefix = config.nodeId?.slice(0, prefixLengthMax) ?? 'client'
  const suffix = Buffer.from(random.bytes(6)).toString('hex')
  const { audit } = config
  return {
    ...config,
    nodeId: isNamedByCertificate ? config.nodeId : `${prefix}-${suffix}`,
    listen: { ...config.listen, port: 0 },
    advertise: undefined,
    admin: undefined,
    audit: audit?.required ? { ...audit, file: `${audit.file}-client-${suffix}` } : undefined,
    dataDirectory: undefined,
    applications: [],
    transport: 'h2',
    relay: false,
    hubs: false,
    cohort: undefined,
    gateway: false,
  }
}
