import { join } from 'node:path'
import {
  type ApplicationId,
  type BootId,
  type ClusterName,
  errorFields,
  type HostPort,
  type Logger,
  type NodeId,
  newBootId,
  type Random,
  RepeatedLines,
  type Scheduler,
  Supervisor,
  type TableSizes,
} from '@nodosum/kernel'
import { type Admission, MembershipService, snapshotFile } from '@nodosum/membership'
import { MessagingService } from '@nodosum/messaging'
import {
  createPacketSeal,
  type GossipKeyRing,
  type PacketSeal,
  sealOverheadBytes,
} from '@nodosum/security'
import { SessionTable } from '@nodosum/streams'
import { type Connection, refusalCodes } from '@nodosum/transport'
import { Access } from './access.ts'
import { safeAdmission } from './admission.ts'
import { AuditedAdmission, type NodeAudit, noAudit, openAudit } from './audit.ts'
import { PeerBans } from './bans.ts'
import { ClusterDirectory } from './cluster-directory.ts'
import type { Credentials } from './credentials.ts'
import { PeerQuestions } from './diagnosis/peer-question.ts'
import { discoveryOf, WatchedDiscovery } from './discovery-source.ts'
import { EventTap } from './event-tap.ts'
import { FileWatch } from './file-watch.ts'
import { GossipForwarding } from './gossip-forwarding.ts'
import { KeyRotation, keptKeys } from './gossip-keys.ts'
import { encryptedStoreApplication, isInternal, storeApplication } from './internal-applications.ts'
import { KeyExchange } from './key-exchange.ts'
import { forwardEvents } from './layer-events.ts'
import { missedForMs, shownMember } from './member.ts'
import { mayHaveMessages, storeOf } from './message-store.ts'
import type { Network } from './network.ts'
import { listenOf } from './node-config.ts'
import type { NodeConfig } from './node-options.ts'
import type { NodePorts } from './node-ports.ts'
import { OwnCertificate, watchedFiles } from './own-certificate.ts'
import { PeerTrust } from './peer-trust.ts'
import { ProcessAddresses } from './process-addresses.ts'
import { Quorum } from './quorum.ts'
import { openRelays, type Relays } from './relays.ts'
import { Revocations } from './revocations.ts'
import { RevokedPeers } from './revoked-peers.ts'
import { SessionDetour } from './session-detour.ts'
import { announcedTags } from './shared-configuration.ts'
import { supervisedScheduler } from './supervised-scheduler.ts'
import { TracerWatch } from './tracer-watch.ts'
import { Undo } from './undo.ts'

/** The layers of one node. */
export interface Layers {
  readonly config: NodeConfig
  readonly access: Access
  readonly ports: NodePorts
  readonly credentials: Credentials
  readonly nodeId: NodeId
  readonly bootId: BootId
  readonly logger: Logger
  readonly events: EventTap
  /** Every decision on security is told to it. */
  readonly audit: NodeAudit
  readonly network: Network
  readonly seal: PacketSeal
  readonly ring: GossipKeyRing
  /** Null in a simulated network. */
  readonly relays: Relays | null
  readonly sessions: SessionTable
  readonly messaging: MessagingService
  readonly keys: KeyRotation
  /** Null without voters. */
  readonly quorum: Quorum | null
  readonly membership: MembershipService
  readonly discovery: WatchedDiscovery
  /** How this node may form a cluster. */
  readonly formation: { readonly expect: number | null; readonly alone: boolean }
  readonly directory: ClusterDirectory
  readonly trust: PeerTrust
  readonly certificate: OwnCertificate
  readonly revocations: Revocations
  readonly bans: PeerBans
  readonly scheduler: Scheduler
  readonly random: Random
  readonly undo: Undo
  /** Whoever holds bounded tables, so that the metrics have their sizes. */
  readonly tableOwners: Set<{ countTables(tables: TableSizes): void }>
}

/** Connects the layers of a node with each other. If it rejects, nothing stays behind. */
export async function wireLayers(
  config: NodeConfig,
  logger: Logger,
  ports: NodePorts,
): Promise<Layers> {
  const undo = new Undo()
  try {
    return await wire(config, logger, ports, undo)
  } catch (error) {
    await undo.run()
    throw error
  }
}

async function wire(
  config: NodeConfig,
  root: Logger,
  ports: NodePorts,
  undo: Undo,
): Promise<Layers> {
  const { random } = ports
  const cluster = config.cluster as ClusterName
  const files = new FileWatch(ports.scheduler)
  undo.add(async () => files.close())
  // Before the files are read, so that no later change is missed.
  await files.follow(watchedFiles(config))
  const credentials = await ports.findCredentials(config, random)
  const { nodeId, identity, match } = credentials
  const bootId = newBootId(random)
  const lines = new RepeatedLines(ports.scheduler)
  const events = new EventTap(lines.of(root.child({ cluster, node_id: nodeId })))
  const { logger } = events
  undo.add(async () => lines.close())
  const supervisor = new Supervisor({ logger, name: 'node' })
  const scheduler = supervisedScheduler(ports.scheduler, supervisor)
  const log =
    config.audit === undefined
      ? null
      : await openAudit(config.audit, { node: nodeId, scheduler, logger })
  // Last of all, so that it has what the others still do.
  if (log !== null) undo.add(() => log.close())
  const audit: NodeAudit = log ?? noAudit

  const isDevelopment = config.profile === 'development'
  const listen = listenOf(config)
  const formation = {
    expect: config.join.expect ?? null,
    alone: config.join.alone ?? (isDevelopment && config.join.expect === undefined),
  }
  const found = discoveryOf(config, credentials.developmentDirectory)
  const discovery = new WatchedDiscovery(found, logger, listen.host)
  // Connections that arrive before the sessions exist are refused. Members dial a node that restarts at any time.
  const node: {
    network?: Network
    sessions?: SessionTable
    membership?: MembershipService
    detour?: SessionDetour
    messaging?: MessagingService
    bans?: PeerBans
  } = {}
  const kept = await keptKeys(config, credentials, logger)
  const sealing = { ring: kept.ring, cluster, name: nodeId, bootId }
  /** A process that ends breaks its connections. So membership probes the member at once. */
  const watched = (connection: Connection, peer: NodeId | null): Connection => {
    void connection.closed.then(({ error }) => {
      if (error !== null && peer !== null) node.membership?.linkLost(peer)
    })
    return connection
  }
  const accept = (connection: Connection): void => {
    const { nodeId: peer } = connection.peer
    const ban = node.bans?.refusalOf(peer) ?? null
    if (ban !== null) void connection.close({ code: refusalCodes.banned, reason: ban.message })
    else if (node.sessions === undefined) void connection.close({ reason: 'not ready' })
    else node.sessions.accept(watched(connection, peer))
  }
  /** Where nodes share a certificate, nobody can tell which one it was. */
  const misbehaved: PeerBans['offence'] = (peer, offence) => {
    if (match === 'node') node.bans?.offence(peer, offence)
  }
  const access = new Access(
    { cluster, nodeId, match, identity: () => network.identity },
    config.access,
    audit,
    (from) => misbehaved(from, 'refusedCalls'),
  )
  const handshakeSeal = createPacketSeal({ purpose: 'handshake', ...sealing })
  const processes = new ProcessAddresses(() => node.membership?.members() ?? [])
  const revocations = new Revocations({
    cluster,
    authorities: () => {
      const { caPem, certificatePem } = node.network?.identity ?? identity
      return caPem + certificatePem
    },
    audit,
    scheduler,
    logger,
  })
  undo.add(async () => revocations.close())
  if (config.revoked !== undefined) (await revocations.prepare(config.revoked))(true)
  const network = await ports.openNetwork({
    self: nodeId,
    config,
    listen,
    cluster,
    identity,
    match,
    join: () => access.join,
    handshakes: {
      seal: handshakeSeal,
      overheadBytes: sealOverheadBytes,
      processAt: (address) => processes.at(address),
    },
    checkRevocation: (peer) => revocations.check(peer),
    scheduler,
    random,
    logger,
    addressesOf: (peer) => {
      const member = node.membership?.members().find((known) => known.nodeId === peer)
      return [...(member?.addresses ?? []), ...(node.detour?.addressesOf(peer) ?? [])]
    },
    accept,
  })
  undo.add(() => network.close())
  node.network = network
  const relays = await openRelays({
    self: nodeId,
    config,
    network,
    sessions: () => node.sessions,
    members: () => node.membership?.members() ?? [],
    rttMs: (peer) => node.membership?.rttMs(peer),
    accept,
    scheduler,
    random,
    logger,
  })
  if (relays !== null) undo.add(() => relays.close())
  const { reloadIdentity } = ports
  const certificate = new OwnCertificate(
    { nodeId, files, reloadIdentity, network, relays, audit, scheduler, logger },
    config,
  )
  undo.add(async () => certificate.close())
  const { udp, pool } = network
  const questions = new PeerQuestions({
    cluster,
    nodeId,
    bootId,
    ring: kept.ring,
    membership: () => node.membership,
    checkPort: network.checkPort,
    host: listen.host,
    scheduler,
    random,
  })
  // After the sessions, because their end says what became of the messages under way.
  undo.add(async () => node.messaging?.closeStore())
  const sessions = new SessionTable({
    self: { cluster, nodeId, bootId },
    answer: (question, connection) => questions.answer(question, connection),
    dial: async (peer, { signal }) => {
      try {
        const ban = node.bans?.refusalOf(peer) ?? null
        if (ban !== null) throw ban
        const dialed = relays?.dial(peer, { signal }) ?? pool.dial(peer, { signal })
        return watched(await dialed, peer)
      } catch (error) {
        trust.failed(peer, error)
        throw error
      }
    },
    refuses: (peer, boot) => node.membership?.refusalOf(peer, boot) ?? null,
    scheduler,
    random,
    logger,
    options: config.layers.streams,
  })
  undo.add(() => sessions.close())
  node.sessions = sessions
  const open = (peer: NodeId): void => {
    sessions.ensure(peer).catch((error: unknown) => {
      const fields = { event: 'session.failed', peer_id: peer, ...errorFields(error) }
      logger.debug(fields, `no session with ${peer} yet`)
      trust.failed(peer, error)
    })
  }
  const trust: PeerTrust = new PeerTrust({
    scheduler,
    audit,
    logger,
    dial: open,
    changed: () => directory.changed(),
    retryMs: config.layers.pool.refusedRetryMs,
  })
  undo.add(async () => trust.close())

  const directory: ClusterDirectory = new ClusterDirectory({
    self: nodeId,
    members: () =>
      (node.membership?.members() ?? []).map((one) => ({
        ...shownMember(one, scheduler),
        applications: one.applications,
      })),
    missing: () => (node.membership?.missing(missedForMs) ?? []).map((one) => one.nodeId),
    isRefused: (peer) => trust.refuses(peer),
    announce: (applications) => node.membership?.setApplications(applications),
    rttMs: (peer) => node.membership?.rttMs(peer),
    absence: (peer) => node.membership?.heldBackError(peer) ?? null,
  })
  const openStore = storeOf(config, nodeId, logger)
  // Messaging reads its options at each call, so they can change at run time.
  const messaging = new MessagingService({
    self: { nodeId, bootId },
    sessions,
    directory,
    scheduler,
    random,
    logger,
    options: config.layers.messaging,
    messageBytesMax: config.layers.streams.messageBytesMax,
    isControl: isInternal,
    audit,
    ...(openStore === null ? {} : { openStore }),
  })
  node.messaging = messaging
  messaging.access = access.rules
  undo.add(() => messaging.close())
  ports.watch?.(messaging)
  const detour = new SessionDetour({
    sessions,
    messaging,
    treatAsPresent: (peer) => directory.treatAsPresent(peer),
    identify: (address, signal) => network.identify(address, signal),
    placeOf: (peer, connection) => {
      if (relays?.topology.routeOf(connection) == null) return connection.remote
      const member = node.membership?.members().find((known) => known.nodeId === peer)
      const [address] = member?.addresses ?? []
      return address === undefined ? null : { host: address.host, port: address.udpPort }
    },
    probe: (peer) => pool.probe(peer),
    scheduler,
    logger,
  })
  node.detour = detour

  const forwarding =
    relays === null
      ? null
      : new GossipForwarding({
          self: nodeId,
          topology: relays.topology,
          sessions,
          messaging,
          treatAsPresent: (peer) => directory.treatAsPresent(peer),
        })

  const seal = createPacketSeal({ purpose: 'gossip', ...sealing })
  const { dataDirectory } = config
  const safeAdmit = config.admit && safeAdmission(config.admit, logger, scheduler)
  const ruled = access.admission(safeAdmit)
  const admit: Admission = (member) => {
    const revoked = revocations.refusalOfNode(member.nodeId)
    return revoked === null ? ruled(member) : `${revoked.code}: ${revoked.message}`
  }
  const audited = log === null ? null : new AuditedAdmission(admit, log)
  const membership: MembershipService = new MembershipService({
    cluster,
    nodeId,
    bootId,
    addresses: [
      {
        host: config.advertise?.host ?? listen.host,
        udpPort: config.advertise?.port ?? udp.address.port,
        tcpPort: config.advertise?.port ?? network.tcpPort,
      },
    ],
    tags: announcedTags(config),
    formation,
    packets: udp,
    seal,
    // With QUIC only, TCP is not wanted.
    ...(config.transport === 'quic' ? {} : { detour }),
    ...(forwarding === null ? {} : { forwarding }),
    checkPort: async (address, signal) => {
      const isFar = relays?.isFarAddress(address) === true
      return isFar ? 'silent' : network.checkPort(address, signal)
    },
    discovery,
    admit: audited === null ? admit : audited.ask,
    ...(dataDirectory === undefined
      ? {}
      : { snapshots: snapshotFile(join(dataDirectory, 'membership'), { cluster }) }),
    scheduler,
    random,
    logger,
    options: config.layers.membership,
  })
  undo.add(() => membership.close())
  node.membership = membership
  processes.changed()
  // Registers handlers before other members see this node.
  for (const implementation of config.applications) messaging.implement(implementation)

  if (openStore !== null) {
    messaging.relayStored(
      config.payloadKeys === undefined ? storeApplication : encryptedStoreApplication,
    )
  }

  const revoked = new RevokedPeers({
    revocations,
    pools: relays === null ? [pool] : [pool, relays.pool],
    sessions,
    membership,
    scheduler,
    logger,
  })
  revocations.onChange = () => revoked.expel()
  const bans = new PeerBans({
    self: nodeId,
    banMs: config.banMs,
    messaging,
    connected: () =>
      membership
        .members()
        .slice(1)
        .map((member) => member.nodeId as NodeId)
        .filter((peer) => sessions.get(peer)?.attached != null),
    expel: (peer, refusal) => {
      trust.failed(peer, refusal)
      sessions.get(peer)?.end(refusal)
      for (const each of relays === null ? [pool] : [pool, relays.pool]) {
        each.expel((one) => (one.nodeId === peer ? refusal : null))
      }
    },
    readmit: open,
    audit,
    scheduler,
  })
  node.bans = bans
  sessions.onBroken = (peer) => misbehaved(peer, 'faults')
  undo.add(async () => revoked.close())

  const exchange = new KeyExchange({
    kept,
    messaging,
    audit,
    treatAsPresent: (peer) => directory.treatAsPresent(peer),
    isConnecting: () => pool.waitingDials > 0,
    scheduler,
    logger,
  })
  const keys = new KeyRotation({
    self: nodeId,
    kept,
    exchange,
    members: () => membership.members(),
    audit,
    logger,
  })
  undo.add(async () => {
    exchange.close()
    keys.close()
  })

  forwardEvents({
    nodeId,
    config,
    membership,
    directory,
    processes,
    pool,
    relays,
    sessions,
    messaging,
    trust,
    exchange,
    scheduler,
    open,
  })

  // Whatever waits comes from here on. A session that arrived before `onSession` is set would stay deaf.
  const { voters } = config
  const quorum =
    voters === undefined
      ? null
      : await Quorum.open({
          self: nodeId,
          bootId,
          config,
          voters,
          messaging,
          others: () =>
            membership
              .members()
              .slice(1)
              .map((member) => member.nodeId),
          hasJoined: () =>
            membership.waitsFor === null &&
            (discovery.hasAnswered || membership.members().length > 1),
          isFirstEpoch: (epoch) => ports.isFirstEpoch(epoch, credentials),
          running: (application) => {
            const ready = new Set<string>(directory.candidates(application as ApplicationId))
            return membership.members().filter(({ nodeId: member }) => ready.has(member))
          },
          scheduler,
          random,
          logger,
        })
  if (quorum !== null) {
    undo.add(() => quorum.close())
    membership.onChange(({ kind, member }) => {
      const hasAppeared = kind === 'joined' || kind === 'alive' || kind === 'restarted'
      if (hasAppeared && member.nodeId !== nodeId) quorum.memberAppeared(member.nodeId)
    })
  }
  // Some may wait for what the voters have decided.
  if (mayHaveMessages(config)) await messaging.openOutbox()

  const tracer = new TracerWatch({
    scheduler,
    logger,
    load: async () => {
      const { openTelemetryTracing } = await import('@nodosum/observability/tracing')
      const addressOf = (peer: string): HostPort | undefined => {
        const [address] = membership.members().find((one) => one.nodeId === peer)?.addresses ?? []
        return address && { host: address.host, port: address.udpPort }
      }
      return openTelemetryTracing({ nodeId, addressOf })
    },
    use: (tracing) => {
      messaging.tracing = tracing
    },
  })
  undo.add(async () => tracer.close())
  await tracer.start()
  return {
    config,
    access,
    ports,
    credentials,
    nodeId,
    bootId,
    logger,
    events,
    audit,
    network,
    seal,
    ring: kept.ring,
    relays,
    sessions,
    messaging,
    keys,
    quorum,
    membership,
    discovery,
    formation,
    directory,
    trust,
    certificate,
    revocations,
    bans,
    scheduler,
    random,
    undo,
    tableOwners: new Set([
      lines,
      ...(log === null ? [] : [log]),
      ...(audited === null ? [] : [audited]),
      discovery,
      handshakeSeal,
      seal,
      exchange,
      bans,
      membership,
      detour,
      pool,
      ...(relays === null ? [] : [relays.pool, relays.topology]),
      sessions,
      messaging,
      ...(quorum === null ? [] : [quorum]),
    ]),
  }
}
