import { redactSecrets, redactStrings, redactUrl } from '@nodosum/kernel/internal'
import type { NodeConfig } from './node-options.ts'

/**
 * The configuration without secrets. This is an allowlist, so a new option stays hidden until it is added
 * here.
 */
export function redactedConfig(config: NodeConfig): Readonly<Record<string, unknown>> {
  const { discovery, identity, gossipKeys, applications, admin, revoked } = config
  const shown = {
    cluster: config.cluster,
    nodeId: config.nodeId,
    profile: config.profile,
    listen: config.listen,
    advertise: config.advertise,
    // Discovery options may contain tokens.
    discovery: typeof discovery === 'function' ? ['function'] : Object.keys(discovery ?? {}),
    join: config.join,
    secret: config.secret && 'a secret',
    authenticateWith: config.authenticateWith,
    identity: identity === undefined ? undefined : { match: identity.match },
    gossipKeys: Array.isArray(gossipKeys) ? gossipKeys.length : gossipKeys && 'a source',
    transport: config.transport,
    connectAheadMax: config.connectAheadMax,
    hubs: config.hubs,
    applications: applications.map(({ application }) => application),
    ...(config.subscribers && { subscribers: config.subscribers.map(({ id }) => id) }),
    tags: config.tags,
    access: config.access,
    revoked: revoked && { ...revoked, crl: revoked.crl?.map(redactUrl) },
    banMs: config.banMs,
    admit: config.admit && 'a function',
    payloadKeys: config.payloadKeys && 'a key provider',
    configVersion: config.configVersion,
    voters: config.voters,
    dataDirectory: config.dataDirectory,
    workers: config.workers,
    takeoverTimeoutMs: config.takeoverTimeoutMs,
    logLevel: config.logLevel,
    debugLogSampling: config.debugLogSampling,
    peerMetrics: config.peerMetrics,
    audit: config.audit,
    layers: config.layers,
    admin:
      admin === undefined ? undefined : { host: admin.host, port: admin.port, hosts: admin.hosts },
  }
  return redactStrings(shown, redactSecrets)
}
