import type { AdminOptions } from '@nodosum/admin/options/internal'
import type { DiscoveryOptions, DiscoverySources, FindSeeds } from '@nodosum/discovery'
import type { KeyProvider, Logger, SecretSource, StoreSource } from '@nodosum/kernel'
import type { MembershipOptions } from '@nodosum/membership'
import type {
  ErrorHook,
  Implementation,
  MessagingOptions,
  Middleware,
  OutgoingMiddleware,
  SubscribingContract,
} from '@nodosum/messaging'
import type { QuorumOptions } from '@nodosum/quorum/options'
import type {
  AccessOptions,
  AuditOptions,
  IdentityOptions,
  RevokedOptions,
  SecurityConfig,
  SecurityOptions,
} from '@nodosum/security'
import type { StoreOptions } from '@nodosum/store/options'
import type { StreamsOptions } from '@nodosum/streams'
import type { TopologyOptions } from '@nodosum/topology'
import type { PoolOptions } from '@nodosum/transport'
import type { H2Settings } from '@nodosum/transport-h2'
import type { QuicSettings } from '@nodosum/transport-quic'
import type { Member } from '../base/member.ts'
import type { ProfileName } from './profile-defaults.ts'

/**
 * Admission hook: returns a reason to reject a node, or null. Called once for each start of that node. If it
 * connects before gossip has announced it, the member record contains only its ids.
 */
export type Admit = (member: Member) => string | null

/** Minimum level of the default logger. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent'

// `npm run reference` writes the comments on these fields from the descriptions in node-schema.ts.

/** The options of `createNode`. docs/options.md lists defaults and ranges. */
export interface NodeOptions {
  /** Cluster name: 1 to 64 characters of A-Z a-z 0-9 . _ -. Nodes of different clusters never connect. */
  readonly cluster: string
  /**
   * Unique node name. Default: the id in the certificate, else the one saved in dataDirectory, else a random
   * one.
   */
  readonly nodeId?: string | undefined
  /**
   * Selects defaults: small for about 20 processes, medium for 100, large for 1,000 (profiles.md). production
   * and staging are other names for small. development: creates certificates and a gossip key, finds other
   * nodes through a shared directory, and uses loopback only. Default: small.
   */
  readonly profile?: ProfileName | 'production' | 'staging' | undefined
  /** Address to listen on. Default: 0.0.0.0:6969. Profile development allows only loopback. */
  readonly listen?: { readonly host?: string; readonly port?: number } | undefined
  /**
   * Address to announce to peers. Default: the bound address, or for 0.0.0.0 the one that a seed observes.
   */
  readonly advertise?:
    | { readonly host?: string | undefined; readonly port?: number | undefined }
    | undefined
  /**
   * How to find other nodes: any of seeds, dns, kubernetes, consul and file, or a function that returns
   * seeds. It is polled, and its result may include this node. Default: a table in the PostgreSQL store,
   * except with join.alone or profile development.
   */
  readonly discovery?: DiscoverySources | FindSeeds | undefined
  /**
   * Cluster bootstrap. Without expect or alone, this node only joins an existing cluster; with discovery
   * through the store, one node is elected to form it.
   */
  readonly join?:
    | {
        /**
         * Forms a cluster once this many nodes see each other. Use a majority of your nodes. After a full
         * restart, a majority of the former members is enough.
         */
        readonly expect?: number | undefined
        /**
         * Forms a single-node cluster if no other node is found. Conflicts with expect. Default: true in
         * profile development, unless expect is set.
         */
        readonly alone?: boolean | undefined
        /** How long createNode tries to join before it rejects with JOIN_TIMEOUT. Default: 30000. */
        readonly timeoutMs?: number | undefined
      }
    | undefined
  /**
   * A secret from generateSecret(), the same on all nodes, or a secret source. It replaces identity and
   * gossipKeys. To rotate it, list up to 4, in an array or separated by commas: the node uses the first and
   * accepts all (secret.md).
   */
  readonly secret?: string | readonly string[] | SecretSource | undefined
  /**
   * The credentials that this node presents while a cluster migrates between secret and identity. Required if
   * both are set; the node then accepts both (secret.md).
   */
  readonly authenticateWith?: 'secret' | 'identity' | undefined
  /** This node's certificate, private key and CA. Required, except with secret or in profile development. */
  readonly identity?:
    | (IdentityOptions & {
        /**
         * Reloads the files when they change, once all are written. If false, call node.reloadCertificates().
         * Default: true.
         */
        readonly watch?: boolean | undefined
      })
    | undefined
  /** Revoked certificates, identities and nodes. Use the same on all nodes. */
  readonly revoked?: RevokedOptions | undefined
  /**
   * How long to ban a member that repeatedly violates the protocol or floods this node with unauthorized
   * calls; 0 disables bans (security.md). Without it, a ban lasts five minutes. With identity.match
   * 'cluster', members are never banned.
   */
  readonly banMs?: number | undefined
  /**
   * Keys from generateGossipKey(), the same on all nodes, or a secret source that returns them separated by
   * spaces. The first encrypts; all decrypt. Required, except with secret or in profile development.
   */
  readonly gossipKeys?: readonly string[] | SecretSource | undefined
  /**
   * Protocol for outgoing connections. auto tries HTTP/2, which needs less CPU time, and adds QUIC after one
   * second without a response. If both ends use auto, a link in regular use moves to QUIC when packet loss
   * stalls it, and back when the loss has ended. Nodes listen on both where possible. Default: auto.
   */
  readonly transport?: 'auto' | 'quic' | 'h2' | undefined
  /**
   * Clusters up to this size connect all nodes in the background, before the first call. Larger ones connect
   * on first use, which can fail calls while the cluster is cold. Raise it if every node calls every other
   * and a deploy exceeds it, or use hubs, whose sessions open on first use. Lower limits on connections take
   * precedence. Default: 128.
   */
  readonly connectAheadMax?: number | undefined
  /**
   * Routes quiet pairs of nodes through about log2 N of the members, so that the cluster needs O(N log N)
   * connections. A hub reads what it forwards and vouches for the sender, so the option conflicts with
   * identity and cohort. A node with relay: false never becomes a hub. Default: false.
   */
  readonly hubs?: boolean | undefined
  /**
   * Whether this node relays connections between members that cannot reach each other. A relay sees only
   * ciphertext. If false, the node can still be reached through other relays. Default: true.
   */
  readonly relay?: boolean | undefined
  /**
   * Makes this process a client, for scripts, consoles and migrations. It can call members, enqueue jobs and
   * take locks on PostgreSQL, but is not a member: it needs no fixed port, runs no work, and can exit in any
   * way.
   */
  readonly client?: boolean | undefined
  /**
   * This node's group of nearby nodes, such as a region or firewall zone: a name, or { tag } to use a tag's
   * value. Cohorts communicate through their gateways. Default: none, so the node connects to all members.
   */
  readonly cohort?: string | { readonly tag: string } | undefined
  /**
   * Set it on nodes that the firewall allows to connect to other cohorts. A cohort elects its gateways from
   * these nodes, or from all members if there are none. Default: false.
   */
  readonly gateway?: boolean | undefined
  /**
   * Contracts that this node implements, each from contract.implement({ … }). They are registered before the
   * node joins.
   */
  readonly applications?: readonly Implementation[] | undefined
  /**
   * The contracts whose jobs subscribe to events. Give every process the same list, whatever it implements.
   */
  readonly subscribers?: readonly SubscribingContract[] | undefined
  /**
   * Functions (call, next) that run around every handler of requests, messages, jobs, streams and schedules,
   * outermost first. At most 64.
   */
  readonly middleware?: readonly Middleware[] | undefined
  /**
   * Functions (call, next) that run around every request, send, broadcast and stream that this node starts,
   * outermost first. At most 64.
   */
  readonly outgoingMiddleware?: readonly OutgoingMiddleware[] | undefined
  /**
   * Error hook (error, call): receives each failure of a handler or its middleware, in the async context of
   * that handler. Errors that a contract declares, and aborts of cancelled calls, are not reported.
   */
  readonly onError?: ErrorHook | undefined
  /**
   * Labels that all members can see and route by, as in anyNode({ tags }). At most 32; names up to 64 bytes,
   * values up to 256 bytes of UTF-8. The name `__proto__` is ignored.
   */
  readonly tags?: Readonly<Record<string, string>> | undefined
  /**
   * A label for this configuration, such as a commit hash: 1 to 64 printable ASCII characters. Members
   * compare it and a configuration hash, and health reports differences.
   */
  readonly configVersion?: string | undefined
  /**
   * Admission hook: returns a reason to reject a node, or null. A rejected node fails with JOIN_REFUSED and
   * that reason. Use the same function on all nodes. Default: admits any node with the gossip key and a valid
   * certificate.
   */
  readonly admit?: Admit | undefined
  /**
   * Access rules by certificate: which nodes may join, and which may call each application. Use the same on
   * all nodes. Default: allow all (access.md).
   */
  readonly access?: AccessOptions | undefined
  /**
   * Store for jobs, such as postgresStore(pool) from nodosum/postgres. Default: a SQLite file in
   * dataDirectory.
   */
  readonly store?: StoreSource | undefined
  /**
   * Encrypts jobs and dead letters with AES-256-GCM. current() returns the active key as { id, secret }, and
   * byId(id) returns the 32-byte secret of any key in use. Nodes that share a database need the same keys.
   * Existing plaintext jobs stay readable. Default: no encryption.
   */
  readonly payloadKeys?: KeyProvider | undefined
  /**
   * Ids of the 1, 3, 5 or 7 nodes that vote on locks, singletons and registers; the same on all nodes. A
   * majority must be reachable. Votes are stored in dataDirectory. Use node.changeVoters to change the set.
   * Default: locks are in the PostgreSQL store, or in developmentDirectory.
   */
  readonly voters?: readonly string[] | undefined
  /**
   * Directory for durable state: the only copy of this node's jobs, dead letters and votes, plus its gossip
   * keys, known addresses and generated node id.
   */
  readonly dataDirectory?: string | undefined
  /**
   * Under PM2 or node:cluster, gives each worker its own nodeId, ports, dataDirectory and audit file where
   * workers have the same value (deployment.md). If false, the options apply as given. Default: true.
   */
  readonly workers?: boolean | undefined
  /**
   * How long createNode waits for another node, such as the process that it replaces, to release its port and
   * files. Default: 10000; at least 60000 under PM2 or node:cluster.
   */
  readonly takeoverTimeoutMs?: number | undefined
  /** Directory shared by nodes in profile development. Default: one per user and cluster. */
  readonly developmentDirectory?: string | undefined
  /**
   * The winston module, a winston logger, or a pino-compatible one: debug, info, warn and error take (fields,
   * message), and child takes (fields). Default: warnings and errors as JSON lines on stderr.
   */
  readonly logger?: Logger | undefined
  /** Level of the default logger. Conflicts with logger. Default: warn. */
  readonly logLevel?: LogLevel | undefined
  /**
   * Of each debug event, logs the first 100 lines in ten seconds, then every 100th, and then the number left
   * out. Default: false, which logs all debug lines.
   */
  readonly debugLogSampling?: boolean | undefined
  /** Also counts messages and requests by peer, for up to 128 peers (monitoring.md). Default: false. */
  readonly peerMetrics?: boolean | undefined
  /** Opens the admin port, with the dashboard, probes, metrics and an HTTP API. Off by default. */
  readonly admin?: Partial<AdminOptions> | undefined
  /**
   * Writes every security decision to a hash-chained, tamper-evident log file (access.md). Off by default.
   */
  readonly audit?: AuditOptions | undefined
  /** Aborts joining. */
  readonly signal?: AbortSignal | undefined
  /** Limits and timeouts of each layer (options.md). */
  readonly layers?:
    | {
        readonly membership?: Partial<MembershipOptions>
        readonly streams?: Partial<StreamsOptions>
        readonly messaging?: Partial<MessagingOptions>
        readonly pool?: PoolOptions
        readonly store?: Partial<StoreOptions>
        readonly topology?: Partial<TopologyOptions>
        readonly quorum?: Partial<QuorumOptions>
        readonly discovery?: Partial<DiscoveryOptions>
        readonly security?: Partial<SecurityOptions>
        readonly h2?: Partial<H2Settings>
        readonly quic?: Partial<QuicSettings>
      }
    | undefined
}

type Filled<Options> = {
  readonly [Name in keyof Options]-?: Exclude<Options[Name], undefined>
}
type Defaulted =
  'profile' | 'transport' | 'connectAheadMax' | 'relay' | 'gateway' | 'applications' | 'tags'
type Layers = Filled<NodeOptions>['layers']
/** Unlike `Filled`, this keeps the options that have no default optional. */
type Parsed<Given> = NonNullable<Given> extends Partial<infer Settings> ? Settings : never

/** The options with every default filled in. */
export interface NodeConfig
  extends Omit<
      NodeOptions,
      Defaulted | 'admin' | 'audit' | 'join' | 'identity' | 'revoked' | 'layers'
    >,
    Pick<SecurityConfig, 'audit' | 'identity' | 'revoked'>,
    Filled<Pick<NodeOptions, Defaulted>> {
  readonly profile: ProfileName
  readonly join: NonNullable<NodeOptions['join']> & { readonly timeoutMs: number }
  readonly admin?: AdminOptions | undefined
  readonly layers: { readonly [Layer in keyof Layers]-?: Parsed<Layers[Layer]> }
}
