import type {
  Audit,
  BootId,
  ClusterName,
  Logger,
  NodeId,
  NodosumError,
  PeerIdentity,
  Scheduler,
} from '@nodosum/kernel'
import {
  type AuditAction,
  type ControlAccess,
  type ServerRules,
  silentAudit,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { AccessControl } from '../access/access-control.ts'
import { AdmissionAudit, callAdmit } from '../access/admission.ts'
import { type Bans, type Offence, PeerBans } from '../access/bans.ts'
import { PeerTrust } from '../access/peer-trust.ts'
import type { ServerRights } from '../access/server-rights.ts'
import { Standing } from '../access/standing.ts'
import type { AuditLock, AuditLog, AuditSnapshot } from '../audit/audit-log.ts'
import { localRecord } from '../core/audit-records.ts'
import { trustDomainOf } from '../core/spiffe-id.ts'
import type { GossipKeyRing } from '../gossip-keys/gossip-key-ring.ts'
import { createPacketSeal, type PacketSeal } from '../gossip-keys/packet-seal.ts'
import { limitsOf, type SecurityConfig } from '../options/security-config.ts'
import { createClientVerifier } from '../pki/client-verifier.ts'
import { validatingPath } from '../pki/peer-verifier.ts'
import type { CallAuthorizer, Identity, JoiningMember, PeerPorts } from '../ports.ts'
import { Revocations } from '../revocation/revocations.ts'
import { type Credentials, fixedKeyRing, loadKeyRing } from './credentials.ts'
import { connectPeers, type PeerSecurity } from './peer-security.ts'

/** The dependencies of `openNodeSecurity`. */
export interface NodeSecurityDependencies {
  readonly credentials: Credentials
  readonly bootId: BootId
  /** The delay before redialing a member after a rejected dial. */
  readonly refusedRetryMs: number
  /** Locks the audit file against other processes. Called only with the option `audit`. */
  readonly lockAuditFile: (file: string) => Promise<AuditLock>
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** The security layer of one node. Open it before the node starts listening. */
export interface NodeSecurity {
  readonly credentials: Credentials
  /** The identity for new connections. It changes when certificates are reloaded. */
  readonly identity: Identity
  readonly ring: GossipKeyRing
  readonly gossipSeal: PacketSeal
  readonly handshakeSeal: PacketSeal
  /** Without the option `audit`, records are discarded and `snapshot` is null. */
  readonly audit: Audit & { readonly snapshot: AuditSnapshot | null }
  /** The current `access.rules`, or null if there are none. */
  readonly accessRules: CallAuthorizer | null
  /** The current `access.join`. */
  readonly accessJoin: readonly string[] | undefined
  /** Authorizes cluster control by the current rules. */
  readonly access: ControlAccess & { readonly allowsCli?: boolean }
  /** Decides which members may run an application. @internal */
  readonly servers: ServerRules & Pick<ServerRights, 'offer' | 'onChange'>
  readonly bans: Bans
  /** Tracks members that reject this node or are rejected by it. */
  readonly trust: Pick<
    PeerTrust,
    'distrusted' | 'refuses' | 'failed' | 'errorOf' | 'startError' | 'onChange'
  >
  /** Verifies a peer's certificate chain, including revocation. */
  verifyPeer(chainDer: readonly Uint8Array[]): PeerIdentity
  /** Verifies the chain of an admin client. @throws `CERT_UNTRUSTED`, `CERT_EXPIRED`, `CERT_REVOKED` */
  verifyClient(chainDer: readonly Uint8Array[]): void
  /** @throws `CERT_REVOKED` if the peer is revoked */
  checkRevocation(peer: PeerIdentity): void
  /** Returns the reason to reject a joining member, or null. Checks revocations, then `access.join`, then `admit`. */
  admit<Member extends JoiningMember>(
    member: Member,
    admit?: (member: Member) => unknown,
  ): string | null
  /** Returns the reason why `revoked` or `access.join` rejects a member by its id, or null. */
  refusalOfNode(peer: NodeId): NodosumError | null
  /** Returns `PEER_BANNED` for a banned member, otherwise null. */
  banOf(peer: NodeId | null): NodosumError | null
  /** Counts a protocol violation toward a ban. */
  protocolViolated(peer: NodeId): void
  /** Audits an action of this process. Returns `AUDIT_FAILED` if the log is required and cannot be written. */
  record(action: AuditAction, what: string): NodosumError | null
  /** Starts the parts that act on peers. Call it once, and close the result before `NodeSecurity`. */
  connect(ports: PeerPorts): PeerSecurity
  countTables(tables: TableSizes): void
  close(): Promise<void>
}

/**
 * Opens the audit log and loads the gossip keys and the revocations. On failure it closes what it has opened.
 *
 * @throws `CONFIG_INVALID` if a revocation file is unusable or another process is writing the audit log;
 *   `AUDIT_FAILED` if the log is required and cannot be written; `STORE_FAILED` if the saved keys are unreadable
 */
export async function openNodeSecurity(
  config: SecurityConfig,
  dependencies: NodeSecurityDependencies,
): Promise<NodeSecurity> {
  const { credentials, lockAuditFile: lock, scheduler, logger } = dependencies
  let log: AuditLog | null = null
  if (config.audit !== undefined) {
    const { AuditLog } = await import('../audit/audit-log.ts')
    const node = credentials.nodeId
    log = await AuditLog.open({ node, options: config.audit, lock, scheduler, logger })
  }
  try {
    return await assemble(config, dependencies, log)
  } catch (error) {
    // Report the original error, not a failure to close.
    await log?.close().catch(() => undefined)
    throw error
  }
}

async function assemble(
  config: SecurityConfig,
  { credentials, bootId, refusedRetryMs, scheduler, logger }: NodeSecurityDependencies,
  log: AuditLog | null,
): Promise<NodeSecurity> {
  const { nodeId: self, match } = credentials
  const cluster = config.cluster as ClusterName
  const audit = log ?? { ...silentAudit, snapshot: null }
  const runtime = { audit, scheduler, logger }
  const now = (): number => scheduler.wallMs()
  let { identity } = credentials

  const openKeyRing = config.secret === undefined ? loadKeyRing : fixedKeyRing
  const keyRing = await openKeyRing(credentials.gossipKeys, config.dataDirectory, logger)
  const { gossipSendersMax: sendersMax, crlTimeoutMs } = limitsOf(config)
  const sealing = { ring: keyRing.ring, cluster, name: self, bootId, sendersMax }
  const handshakeSeal = createPacketSeal({ purpose: 'handshake', ...sealing })
  const gossipSeal = createPacketSeal({ purpose: 'gossip', ...sealing })
  const isSelfIssued = credentials.selfIssuedAt !== undefined
  const trust = new PeerTrust({ self, isSelfIssued, retryMs: refusedRetryMs, ...runtime })
  const bans = new PeerBans({ self, banMs: config.banMs ?? 300_000, audit, scheduler })
  const countOffence = (peer: NodeId, offence: Offence): void => {
    // Ban only with per-node certificates: a shared certificate does not identify the offender.
    if (match === 'node') bans.offence(peer, offence)
  }
  const access = new AccessControl(config.access, {
    cluster,
    self,
    match,
    audit,
    logger,
    ownUri: () => identity.uri,
    ownRevocation: () => standing.ownRevocation(),
    onDenied: (from) => countOffence(from, 'refusedCalls'),
  })
  const admissions = log === null ? null : new AdmissionAudit(log)
  const authorities = (): string => identity.caPem + identity.certificatePem
  const revocations = new Revocations({
    cluster,
    dataDirectory: config.dataDirectory,
    canNamePeer: (uri) =>
      match === 'cluster' && uri.startsWith(`spiffe://${trustDomainOf(identity.uri)}/`),
    authorities,
    crlTimeoutMs,
    ...runtime,
  })
  if (config.revoked !== undefined) (await revocations.prepare(config.revoked))(true)

  const standing: Standing = new Standing({
    cluster,
    self,
    match,
    identity: () => identity,
    access,
    revocations,
    now,
  })

  const security: NodeSecurity = {
    credentials,
    ring: keyRing.ring,
    gossipSeal,
    handshakeSeal,
    audit,
    access,
    bans,
    trust,
    servers: access.servers,
    get identity() {
      return identity
    },
    get accessRules() {
      return access.rules
    },
    get accessJoin() {
      return access.join
    },
    verifyPeer: validatingPath((chainDer) => {
      const peer = standing.verify(chainDer)
      revocations.check(peer)
      return peer
    }),
    verifyClient: createClientVerifier({
      cluster,
      now,
      caPem: () => identity.caPem,
      refusalOf: (client) => revocations.refusalOf(client),
    }),
    checkRevocation: (peer) => revocations.check(peer),
    admit: (member, admit) => {
      const revoked = revocations.refusalOfNode(member.nodeId)
      const reason =
        revoked === null
          ? (access.joinRefusal(member.nodeId) ?? (admit ? callAdmit(admit, member, logger) : null))
          : `${revoked.code}: ${revoked.message}`
      return admissions === null ? reason : admissions.record(member, reason)
    },
    refusalOfNode: (peer) => standing.refusalOfNode(peer),
    banOf: (peer) => bans.refusalOf(peer),
    protocolViolated: (peer) => countOffence(peer, 'faults'),
    record: (action, what) => audit.note(localRecord(action, what)),
    connect: (ports) =>
      connectPeers(config, ports, {
        ...runtime,
        credentials,
        keyRing,
        verifyPeer: security.verifyPeer,
        access,
        revocations,
        bans,
        trust,
        standing,
        retryMs: refusedRetryMs,
        identity: () => identity,
        useIdentity: (fresh) => {
          for (const pool of ports.pools) pool.reloadCredentials?.(fresh)
          identity = fresh
          standing.reset()
          access.servers.changed()
        },
      }),
    countTables: (tables) => {
      for (const owner of [log, access, admissions, handshakeSeal, gossipSeal, bans])
        owner?.countTables(tables)
    },
    close: async () => {
      await revocations.close()
      await log?.close()
    },
  }
  return security
}
