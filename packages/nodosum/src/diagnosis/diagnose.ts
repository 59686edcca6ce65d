import { existsSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import {
  type Conclusion,
  checkSocketBuffers,
  clockRemedy,
  conclude,
  type Dates,
  datesOf,
  evaluateDiscovery,
  evaluatePort,
  examineCluster,
  type Finding,
  passed,
  problem,
} from '@nodosum/admin/internal'
import { openDiscovery } from '@nodosum/discovery/internal'
import {
  type ClusterName,
  type HostPort,
  isNodosumError,
  type NodeId,
  type NodosumError,
  type Random,
  silentLogger,
} from '@nodosum/kernel'
import { type Environment, systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { type PingDependencies, respondToPings } from '@nodosum/membership/internal'
import type { GossipKeyRing } from '@nodosum/security'
import { type Credentials, loadCredentials, loadKeyRing } from '@nodosum/security/internal'
import { bindUdpPort } from '@nodosum/transport'
import { listenFailed, socketBufferBytesDefault } from '@nodosum/transport/internal'
import {
  listenOf,
  nodeConfig,
  refuseMisplacedProfile,
  usesStoreDiscovery,
} from '../config/node-config.ts'
import type { NodeConfig, NodeOptions } from '../config/node-options.ts'
import { atFreePort } from '../wiring/free-port.ts'
import { findCredentials } from '../wiring/node-ports.ts'
import { openRegistry } from '../wiring/store.ts'
import { udpPings } from '../wiring/udp-pings.ts'
import { examinePeer } from './examine-peer.ts'

/**
 * Dry-runs the join of a node with these options: loads its credentials, binds its port, queries discovery
 * and probes each node found. The cluster sees no new member, and a running node with the same id keeps its
 * sessions.
 *
 * @returns each finding as soon as its check is done, then the conclusion
 */
export async function* diagnose(
  options: Partial<NodeOptions>,
  environment: Environment | undefined,
): AsyncGenerator<Finding | Conclusion> {
  const findings: Finding[] = []
  const record = (finding: Finding): Finding => {
    findings.push(finding)
    return finding
  }
  const end = (): Conclusion => conclude(findings, [], noCluster)
  let config: NodeConfig
  let own: OwnCredentials
  const random = systemRandom()
  try {
    config = nodeConfig(options, environment)
    refuseMisplacedProfile(config, process.env)
    yield record(passed('options', 'valid'))
    own = await ownCredentials(config, random)
  } catch (error) {
    yield record(startErrorFinding(error))
    yield end()
    return
  }
  yield record(evaluateCertificate(own))
  const buffers = await checkSocketBuffers(socketBufferBytesDefault)
  if (buffers !== null) yield record(buffers)

  const scheduler = systemScheduler()
  const { credentials, ring, dates } = own
  const { identity, match } = credentials
  const listen = listenOf(config)
  const cluster = config.cluster as ClusterName
  const join = config.access?.join
  const shared = { cluster, ring, random, host: listen.host, identity, match, join, scheduler }
  const held = await holdPort(listen, udpPings(shared), random)
  try {
    const isTaken = held.error?.details.errno === 'EADDRINUSE'
    const holder = isTaken
      ? await examinePeer(localAddress(listen), { ...shared, port: held.port })
      : null
    const isSelf = holder !== null && holder.nodeId === credentials.nodeId
    const node = holder?.link?.error === null ? { nodeId: holder.nodeId, isSelf } : null
    yield record(evaluatePort(listen, held.error, node))
    if (held.error !== null && !isTaken) {
      yield end()
      return
    }

    const registry = openRegistry(config)
    const discovery = openDiscovery({
      sources: config.discovery,
      registry,
      developmentDirectory: credentials.developmentDirectory,
      options: config.layers.discovery,
      listenHost: listen.host,
    })
    const found = await discovery.find(new AbortController().signal)
    await registry?.close()
    const others = found.addresses.filter((address) => !isOwn(address, listen))
    yield record(evaluateDiscovery(found, others.length))

    const port = config.advertise?.port ?? (isSelf ? listen.port : held.port)
    yield* examineCluster(
      {
        examine: (address) => examinePeer(address, { ...shared, port }),
        nodeId: credentials.nodeId,
        addresses: others,
        own: { dates, port, gossipKeys: ring.list().map(({ id }) => id) },
        config,
        usesRegistry: usesStoreDiscovery(config),
        discovery: found.detail,
        isFormed: false,
      },
      findings,
    )
  } finally {
    await held.close()
  }
}

const noCluster = {
  join: {},
  alone: true,
  discovery: '',
  seen: [],
  isFormed: null,
  addresses: 0,
}

/** Converts an error in the options or credentials into a finding. */
function startErrorFinding(error: unknown): Finding {
  if (!isNodosumError(error)) throw error
  const { message } = error
  switch (error.code) {
    case 'ERR_NODOSUM_CERT_EXPIRED':
      return problem('certificate', 'expired certificate', message, 'renew the certificate')
    case 'ERR_NODOSUM_CERT_UNTRUSTED':
      return problem(
        'certificate',
        'wrong CA',
        message,
        'use a certificate issued by this CA, or configure the CA that issued this certificate',
      )
    case 'ERR_NODOSUM_IDENTITY_MISMATCH':
      return problem('certificate', 'wrong certificate', message, "use this node's own certificate")
    default:
      return problem('options', 'wrong options', message, 'fix the options')
  }
}

function evaluateCertificate({ credentials, dates, error }: OwnCredentials): Finding {
  const { nodeId, identity } = credentials
  if (error === null && credentials.selfIssuedAt !== undefined) {
    return passed('certificate', `issued for ${nodeId} from the secret, renewed automatically`)
  }
  if (error === null) {
    const end = new Date(identity.notAfterMs).toISOString()
    return passed('certificate', `issued for ${nodeId} by the CA, expires ${end}`)
  }
  const { message } = error
  return dates === 'early'
    ? problem('certificate', 'wrong clock', message, clockRemedy)
    : problem('certificate', 'expired certificate', message, 'renew the certificate')
}

/** Whether an address belongs to this node. Seed lists often include the node itself. */
function isOwn({ host, port }: HostPort, listen: HostPort): boolean {
  if (port !== listen.port) return false
  const isBound = listen.host === host
  const isEvery = listen.host === '0.0.0.0' || listen.host === '::'
  const interfaces = Object.values(networkInterfaces()).flatMap((all = []) => all)
  return isBound || (isEvery && interfaces.some(({ address }) => address === host))
}

/** Maps a wildcard bind address to loopback, to reach the process that listens on it. */
function localAddress({ host, port }: HostPort): HostPort {
  return { host: host === '0.0.0.0' ? '127.0.0.1' : host === '::' ? '::1' : host, port }
}

/** A node's credentials, loaded even if they are expired or not valid yet by this machine's clock. */
interface OwnCredentials {
  readonly credentials: Credentials
  readonly ring: GossipKeyRing
  readonly dates: Dates
  /** The error that `createNode` would reject with. */
  readonly error: NodosumError | null
}

/** @throws the error that `createNode` would reject with, if no identity can be loaded */
async function ownCredentials(config: NodeConfig, random: Random): Promise<OwnCredentials> {
  const { credentials, dates, error } = await found(withoutNewFiles(config), random)
  // A node with a secret ignores saved keys.
  const directory = config.secret === undefined ? config.dataDirectory : undefined
  const { ring } = await loadKeyRing(credentials.gossipKeys, directory, silentLogger)
  return { credentials, ring, dates, error }
}

/** Keeps the diagnosis from creating `node-id`: if root created it, the node could not read it. */
function withoutNewFiles({ dataDirectory, ...config }: NodeConfig): NodeConfig {
  const hasId = dataDirectory !== undefined && existsSync(join(dataDirectory, 'node-id'))
  return hasId ? { ...config, dataDirectory } : config
}

async function found(config: NodeConfig, random: Random): Promise<Omit<OwnCredentials, 'ring'>> {
  try {
    return { credentials: await findCredentials(config, random), dates: 'valid', error: null }
  } catch (error) {
    if (!isNodosumError(error, 'ERR_NODOSUM_CERT_EXPIRED') || config.identity === undefined)
      throw error
    // The local clock may be wrong. Load the certificate anyway, so that peers can check its dates.
    const loaded = await loadCredentials({ ...config, dataDirectory: undefined }, random, {
      ignoreDates: true,
    })
    const { nodeId, notBeforeMs, notAfterMs } = loaded.identity
    const credentials = { ...loaded, nodeId: nodeId ?? ((config.nodeId ?? 'this-node') as NodeId) }
    return { credentials, dates: datesOf(notBeforeMs, notAfterMs, Date.now()), error }
  }
}

/** The node's port, bound during a diagnosis so that peers can probe it. */
interface OwnPort {
  readonly port: number
  /** The error from binding the configured port. If set, `port` is a random free port instead. */
  readonly error: NodosumError | null
  close(): Promise<void>
}

async function holdPort(
  listen: HostPort,
  dependencies: PingDependencies,
  random: Random,
): Promise<OwnPort> {
  const holdFree = (wanted: HostPort): Promise<Omit<OwnPort, 'error'>> =>
    atFreePort(wanted, random, (address) => hold(address, dependencies))
  try {
    return { ...(await holdFree(listen)), error: null }
  } catch (error) {
    if (!isNodosumError(error, 'ERR_NODOSUM_LISTEN_FAILED')) throw error
    return { ...(await holdFree({ host: '0.0.0.0', port: 0 })), error }
  }
}

async function hold(
  { host, port }: HostPort,
  dependencies: PingDependencies,
): Promise<Omit<OwnPort, 'error'>> {
  const udp = await bindUdpPort({ host, port })
  // Accept connections and close them at once, because peers would remember a refused dial.
  const tcp = createServer((socket) => socket.on('error', () => undefined).destroy())
  try {
    await listening(tcp, { host, port: udp.address.port })
  } catch (error) {
    await udp.close()
    throw error
  }
  respondToPings(udp, dependencies)
  const close = async (): Promise<void> => {
    tcp.close()
    await udp.close()
  }
  return { port: udp.address.port, close }
}

function listening(server: Server, address: HostPort): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(listenFailed('TCP', address, error)))
    server.listen({ ...address, exclusive: true }, resolve)
  })
}
