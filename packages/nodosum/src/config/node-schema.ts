/**
 * Ranges, defaults and descriptions of the `createNode` options. `npm run reference` copies the descriptions
 * to node-options.ts.
 */

import { isIP } from 'node:net'
import { adminOptions } from '@nodosum/admin/options/internal'
import { discoveryOptions } from '@nodosum/discovery'
import { discoverySources } from '@nodosum/discovery/internal'
import { type KeyProvider, type Logger, NodosumError, type StoreSource } from '@nodosum/kernel'
import {
  isClusterName,
  isNewNodeId,
  isNodeId,
  newNodeIdRule,
  ownValue,
  reservedPrefix,
} from '@nodosum/kernel/internal'
import { defineOptions, duration, type OptionTable } from '@nodosum/kernel/options'
import { callSignal, choice, flag, integer, secretSource } from '@nodosum/kernel/options/internal'
import { membershipOptions } from '@nodosum/membership'
import {
  type ErrorHook,
  type Implementation,
  type Middleware,
  messagingOptions,
  type OutgoingMiddleware,
  type SubscribingContract,
} from '@nodosum/messaging'
import { isContract, isImplementation } from '@nodosum/messaging/internal'
import { quorumOptions } from '@nodosum/quorum/options'
import { securityOptions } from '@nodosum/security'
import { securitySchemas } from '@nodosum/security/internal'
import { storeOptions } from '@nodosum/store/options'
import { streamsOptions } from '@nodosum/streams'
import { topologyOptions } from '@nodosum/topology'
import { poolOptions } from '@nodosum/transport'
import { h2Options } from '@nodosum/transport-h2'
import { type RefinementCtx, type ZodType, z } from 'zod'

import { isInternal, mayHaveRules } from '../base/internal-applications.ts'
import type { Admit, NodeConfig, NodeOptions } from './node-options.ts'
import { withProfileDefaults } from './profile-defaults.ts'

const name = (what: string, check: (value: unknown) => boolean): ZodType<string, string> =>
  z.string().refine(check, { error: `${what}: 1 to 64 characters of A-Z a-z 0-9 . _ -` })

const hook = <Hook>(type: string, parameters: string): ZodType<Hook, Hook> =>
  z
    .custom<Hook>(
      (value) => typeof value === 'function',
      `must be a function that takes ${parameters}`,
    )
    .meta({ 'x-nodosum-type': type })

const cohortName = name('cohort name', isClusterName)

const security = securitySchemas((id) => isInternal(id) && !mayHaveRules(id))

/** Wildcard addresses: a node can bind to them, but peers cannot connect to them. */
const wildcardAddresses: ReadonlySet<string> = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0'])

/** Marks an option that `node.reconfigure` can change. */
const hot = { 'x-nodosum-reload': 'hot' } as const

const table = defineOptions({
  name: 'createNode',
  schema: z
    .strictObject({
      cluster: name('cluster name', isClusterName).describe(
        'Cluster name: 1 to 64 characters of A-Z a-z 0-9 . _ -. Nodes of different clusters never connect.',
      ),
      nodeId: z
        .string()
        .refine(isNewNodeId, { error: `node id: ${newNodeIdRule}` })
        .optional()
        .describe(
          'Unique node name. Default: the id in the certificate, else the one saved in dataDirectory, else a random one.',
        ),
      profile: z
        .enum(['development', 'small', 'medium', 'large', 'production', 'staging'])
        .default('small')
        .describe(
          'Selects defaults: small for about 20 processes, medium for 100, large for 1,000 (profiles.md). production and staging are other names for small. development: creates certificates and a gossip key, finds other nodes through a shared directory, and uses loopback only.',
        ),
      listen: z
        .strictObject({
          host: z
            .string()
            .optional()
            .describe(
              'IP address to bind. Default: 0.0.0.0, or :: on IPv6-only hosts; 127.0.0.1 in profile development.',
            ),
          port: integer({
            min: 0,
            max: 65_535,
            description:
              'Port for both UDP (gossip, QUIC) and TCP (HTTP/2); 0 picks a free one. Default: 6969; 0 in profile development.',
          }).optional(),
        })
        .optional()
        .describe(
          'Address to listen on. Default: 0.0.0.0:6969. Profile development allows only loopback.',
        ),
      advertise: z
        .strictObject({
          host: z
            .string()
            .refine((host) => isIP(host) !== 0, 'must be an IP address, not a host name')
            .refine(
              (host) => !wildcardAddresses.has(host),
              'must be an address that peers can reach; omit it to use the address that a seed observes',
            )
            .optional()
            .describe('IP address at which peers reach this node.'),
          port: integer({
            min: 1,
            max: 65_535,
            description:
              'Port at which peers reach this node through a container or NAT mapping; the same for UDP and TCP.',
          }).optional(),
        })
        .optional()
        .describe(
          'Address to announce to peers. Default: the bound address, or for 0.0.0.0 the one that a seed observes.',
        ),
      discovery: discoverySources
        .optional()
        .describe(
          'How to find other nodes: any of seeds, dns, kubernetes, consul and file, or a function that returns seeds. It is polled, and its result may include this node. Default: a table in the PostgreSQL store, except with join.alone or profile development.',
        ),
      join: z
        .strictObject({
          expect: z
            .number()
            .int()
            .min(1)
            .max(1_000)
            .optional()
            .describe(
              'Forms a cluster once this many nodes see each other. Use a majority of your nodes. After a full restart, a majority of the former members is enough.',
            ),
          alone: z
            .boolean()
            .optional()
            .describe(
              'Forms a single-node cluster if no other node is found. Conflicts with expect. Default: true in profile development, unless expect is set.',
            ),
          timeoutMs: duration({
            default: 30_000,
            min: 100,
            max: 3_600_000,
            description: 'How long createNode tries to join before it rejects with JOIN_TIMEOUT.',
          }),
        })
        .prefault({})
        .describe(
          'Cluster bootstrap. Without expect or alone, this node only joins an existing cluster; with discovery through the store, one node is elected to form it.',
        ),
      secret: z
        .union([z.string(), z.array(z.string()), secretSource])
        .optional()
        .describe(
          'A secret from generateSecret(), the same on all nodes, or a secret source. It replaces identity and gossipKeys. To rotate it, list up to 4, in an array or separated by commas: the node uses the first and accepts all (secret.md).',
        ),
      authenticateWith: z
        .enum(['secret', 'identity'])
        .optional()
        .describe(
          'The credentials that this node presents while a cluster migrates between secret and identity. Required if both are set; the node then accepts both (secret.md).',
        ),
      identity: security.identity
        .optional()
        .meta(hot)
        .describe(
          "This node's certificate, private key and CA. Required, except with secret or in profile development.",
        ),
      revoked: security.revoked
        .optional()
        .meta(hot)
        .describe('Revoked certificates, identities and nodes. Use the same on all nodes.'),
      banMs: duration({
        min: 0,
        max: 86_400_000,
        description:
          "How long to ban a member that repeatedly violates the protocol or floods this node with unauthorized calls; 0 disables bans (security.md). Without it, a ban lasts five minutes. With identity.match 'cluster', members are never banned.",
      }).optional(),
      gossipKeys: z
        .union([z.array(z.string()).min(1).max(8), secretSource])
        .optional()
        .describe(
          'Keys from generateGossipKey(), the same on all nodes, or a secret source that returns them separated by spaces. The first encrypts; all decrypt. Required, except with secret or in profile development.',
        ),
      transport: z
        .enum(['auto', 'quic', 'h2'])
        .default('auto')
        .describe(
          'Protocol for outgoing connections. auto tries HTTP/2, which needs less CPU time, and adds QUIC after one second without a response. If both ends use auto, a link in regular use moves to QUIC when packet loss stalls it, and back when the loss has ended. Nodes listen on both where possible.',
        ),
      connectAheadMax: integer({
        default: 128,
        min: 0,
        max: 10_000,
        description:
          'Clusters up to this size connect all nodes in the background, before the first call. Larger ones connect on first use, which can fail calls while the cluster is cold. Raise it if every node calls every other and a deploy exceeds it, or use hubs, whose sessions open on first use. Lower limits on connections take precedence.',
      }),
      client: z
        .boolean()
        .optional()
        .describe(
          'Makes this process a client, for scripts, consoles and migrations. It can call members, enqueue jobs and take locks on PostgreSQL, but is not a member: it needs no fixed port, runs no work, and can exit in any way.',
        ),
      relay: z
        .boolean()
        .default(true)
        .describe(
          'Whether this node relays connections between members that cannot reach each other. A relay sees only ciphertext. If false, the node can still be reached through other relays.',
        ),
      hubs: z
        .boolean()
        .optional()
        .describe(
          'Routes quiet pairs of nodes through about log2 N of the members, so that the cluster needs O(N log N) connections. A hub reads what it forwards and vouches for the sender, so the option conflicts with identity and cohort. A node with relay: false never becomes a hub. Default: false.',
        ),
      cohort: z
        .union([
          cohortName,
          z.strictObject({
            tag: z.string().min(1).describe("Name of the tag that holds this node's cohort."),
          }),
        ])
        .optional()
        .describe(
          "This node's group of nearby nodes, such as a region or firewall zone: a name, or { tag } to use a tag's value. Cohorts communicate through their gateways. Default: none, so the node connects to all members.",
        ),
      gateway: z
        .boolean()
        .default(false)
        .describe(
          'Set it on nodes that the firewall allows to connect to other cohorts. A cohort elects its gateways from these nodes, or from all members if there are none.',
        ),
      applications: z
        .array(
          z
            .custom<Implementation>(isImplementation, {
              error:
                'must be the result of contract.implement({ … }), such as shop.implement({ … })',
            })
            .meta({ 'x-nodosum-type': 'Implementation' }),
        )
        .max(256)
        .default([])
        .superRefine(checkApplications)
        .describe(
          'Contracts that this node implements, each from contract.implement({ … }). They are registered before the node joins.',
        ),
      subscribers: z
        .array(
          z
            .custom<SubscribingContract>(isContract, {
              error: 'must be the result of contract(), not its implementation',
            })
            .meta({ 'x-nodosum-type': 'Contract' }),
        )
        .optional()
        .describe(
          'The contracts whose jobs subscribe to events. Give every process the same list, whatever it implements.',
        ),
      middleware: z
        .array(hook<Middleware>('Middleware', '(call, next)'))
        .max(64)
        .optional()
        .describe(
          'Functions (call, next) that run around every handler of requests, messages, jobs, streams and schedules, outermost first. At most 64.',
        ),
      outgoingMiddleware: z
        .array(hook<OutgoingMiddleware>('OutgoingMiddleware', '(call, next)'))
        .max(64)
        .optional()
        .describe(
          'Functions (call, next) that run around every request, send, broadcast and stream that this node starts, outermost first. At most 64.',
        ),
      onError: hook<ErrorHook>('ErrorHook', '(error, call)')
        .optional()
        .describe(
          'Error hook (error, call): receives each failure of a handler or its middleware, in the async context of that handler. Errors that a contract declares, and aborts of cancelled calls, are not reported.',
        ),
      tags: z
        .record(z.string(), z.string())
        .default({})
        .superRefine(checkTags)
        .meta(hot)
        .describe(
          'Labels that all members can see and route by, as in anyNode({ tags }). At most 32; names up to 64 bytes, values up to 256 bytes of UTF-8. The name `__proto__` is ignored.',
        ),
      configVersion: z
        .string()
        .regex(/^[\x20-\x7e]{1,64}$/, 'must have 1 to 64 printable ASCII characters')
        .optional()
        .meta(hot)
        .describe(
          'A label for this configuration, such as a commit hash: 1 to 64 printable ASCII characters. Members compare it and a configuration hash, and health reports differences.',
        ),
      store: z
        .custom<StoreSource>(
          (value) => typeof (value as { open?: unknown } | null)?.open === 'function',
          'takes a store, such as postgresStore(pool)',
        )
        .meta({ 'x-nodosum-type': 'StoreSource' })
        .optional()
        .describe(
          'Store for jobs, such as postgresStore(pool) from nodosum/postgres. Default: a SQLite file in dataDirectory.',
        ),
      payloadKeys: z
        .custom<KeyProvider>(isKeyProvider, 'must have the methods current and byId')
        .meta({ 'x-nodosum-type': 'KeyProvider' })
        .optional()
        .describe(
          'Encrypts jobs and dead letters with AES-256-GCM. current() returns the active key as { id, secret }, and byId(id) returns the 32-byte secret of any key in use. Nodes that share a database need the same keys. Existing plaintext jobs stay readable. Default: no encryption.',
        ),
      admit: hook<Admit>('(member: Member) => string | null', 'a member')
        .optional()
        .describe(
          'Admission hook: returns a reason to reject a node, or null. A rejected node fails with JOIN_REFUSED and that reason. Use the same function on all nodes. Default: admits any node with the gossip key and a valid certificate.',
        ),
      access: security.access
        .optional()
        .meta(hot)
        .describe(
          'Access rules by certificate: which nodes may join, and which may call each application. Use the same on all nodes. Default: allow all (access.md).',
        ),
      voters: z
        .array(name('node id', isNodeId))
        .refine((voters) => [1, 3, 5, 7].includes(voters.length), 'must have 1, 3, 5 or 7 node ids')
        .refine((voters) => new Set(voters).size === voters.length, 'has a duplicate node id')
        .optional()
        .describe(
          'Ids of the 1, 3, 5 or 7 nodes that vote on locks, singletons and registers; the same on all nodes. A majority must be reachable. Votes are stored in dataDirectory. Use node.changeVoters to change the set. Default: locks are in the PostgreSQL store, or in developmentDirectory.',
        ),
      dataDirectory: z
        .string()
        .optional()
        .describe(
          "Directory for durable state: the only copy of this node's jobs, dead letters and votes, plus its gossip keys, known addresses and generated node id.",
        ),
      workers: z
        .boolean()
        .optional()
        .describe(
          'Under PM2 or node:cluster, gives each worker its own nodeId, ports, dataDirectory and audit file where workers have the same value (deployment.md). If false, the options apply as given. Default: true.',
        ),
      takeoverTimeoutMs: duration({
        min: 0,
        max: 3_600_000,
        description:
          'How long createNode waits for another node, such as the process that it replaces, to release its port and files. Default: 10000; at least 60000 under PM2 or node:cluster.',
      }).optional(),
      developmentDirectory: z
        .string()
        .optional()
        .describe(
          'Directory shared by nodes in profile development. Default: one per user and cluster.',
        ),
      logger: z
        .custom<Logger>(isLogger, 'must have the methods debug, info, warn, error and child')
        .meta({ 'x-nodosum-type': 'Logger' })
        .optional()
        .describe(
          'The winston module, a winston logger, or a pino-compatible one: debug, info, warn and error take (fields, message), and child takes (fields). Default: warnings and errors as JSON lines on stderr.',
        ),
      logLevel: choice({
        values: ['debug', 'info', 'warn', 'error', 'silent'],
        description: 'Level of the default logger. Conflicts with logger. Default: warn.',
        reload: 'hot',
      }).optional(),
      debugLogSampling: flag({
        description:
          'Of each debug event, logs the first 100 lines in ten seconds, then every 100th, and then the number left out. Default: false, which logs all debug lines.',
        reload: 'hot',
      }).optional(),
      peerMetrics: flag({
        description:
          'Also counts messages and requests by peer, for up to 128 peers (monitoring.md). Default: false.',
      }).optional(),
      admin: adminOptions.schema
        .optional()
        .describe(
          'Opens the admin port, with the dashboard, probes, metrics and an HTTP API. Off by default.',
        ),
      audit: security.audit
        .optional()
        .describe(
          'Writes every security decision to a hash-chained, tamper-evident log file (access.md). Off by default.',
        ),
      signal: z
        .custom<AbortSignal>(callSignal.accepts, `takes ${callSignal.takes}`)
        .meta({ 'x-nodosum-type': 'AbortSignal' })
        .optional()
        .describe('Aborts joining.'),
      // Grouped by layer, under the layer's own names, so nothing is translated. Tables of `limits` and
      // `timeouts` would separate the length of a queue from the time that something may wait in it.
      layers: z
        .strictObject({
          membership: membershipOptions.schema.prefault({}),
          streams: streamsOptions.schema.prefault({}),
          messaging: messagingOptions.schema.prefault({}),
          pool: poolOptions.schema.prefault({}),
          store: storeOptions.schema.prefault({}),
          topology: topologyOptions.schema.prefault({}),
          quorum: quorumOptions.schema.prefault({}),
          discovery: discoveryOptions.schema.prefault({}),
          security: securityOptions.schema.prefault({}),
          h2: h2Options.schema.prefault({}),
          // The optional QUIC package validates the rest. The flag is declared so that a variable can be 1 or 0.
          quic: z.looseObject({ hangWatchdog: z.boolean().optional() }).default({}),
        })
        .prefault({})
        .describe('Limits and timeouts of each layer (options.md).'),
    })
    .superRefine(checkCombination),
}) as unknown as OptionTable<NodeConfig, NodeOptions>

/** The options of `createNode`. Profile defaults override layer defaults. */
export const nodeOptions: OptionTable<NodeConfig, NodeOptions> = {
  ...table,
  parse: (input, context) => table.parse(withProfileDefaults(withoutSchemaKey(input)), context),
  jsonSchema: () => ({
    ...table.jsonSchema(),
    patternProperties: { '^\\$schema$': { type: 'string' } },
  }),
}

/** Checks the rules against the applications of a running node. @throws `CONFIG_INVALID` */
export function checkRuleNames({ access }: NodeConfig, applications: readonly string[]): void {
  const [miss] = security.findNearMisses(access?.rules ?? [], applications)
  if (miss === undefined) return
  const message = `access.rules[${miss.index}].application: ${miss.message}`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

/** Drops `$schema`, with which a JSON file names its schema for editors. */
function withoutSchemaKey(input: unknown): unknown {
  if (typeof input !== 'object' || input === null || !('$schema' in input)) return input
  const { $schema: _, ...options } = input
  return options
}

/** Rejects a contract that is implemented more than once on this node. */
function checkApplications(applications: readonly Implementation[], context: RefinementCtx): void {
  const seen = new Set<string>()
  for (const [index, { application }] of applications.entries()) {
    if (seen.has(application)) {
      const message = `contract ${application} is implemented twice; implement it once`
      context.addIssue({ code: 'custom', message, path: [index] })
    }
    seen.add(application)
  }
}

/** Peers reject member records beyond these limits. */
const tagLimits = { count: 32, nameBytes: 64, valueBytes: 256 } as const

function checkTags(tags: Readonly<Record<string, string>>, context: RefinementCtx): void {
  const entries = Object.entries(tags)
  const reject = (message: string, path: string[]): void => {
    context.addIssue({ code: 'custom', message, path })
  }
  const { count, nameBytes, valueBytes } = tagLimits
  if (entries.length > count) reject(`at most ${count} tags, not ${entries.length}`, [])
  for (const [name, value] of entries.slice(0, count)) {
    if (name.startsWith(reservedPrefix)) {
      reject(`the prefix "${reservedPrefix}" is reserved`, [name])
    }
    if (name === '' || Buffer.byteLength(name) > nameBytes) {
      reject(`the name of a tag must have 1 to ${nameBytes} bytes`, [name])
    }
    if (Buffer.byteLength(value) > valueBytes) {
      reject(`the value of a tag must have at most ${valueBytes} bytes`, [name])
    }
  }
}

function isKeyProvider(value: unknown): boolean {
  const { current, byId } = (value ?? {}) as Partial<KeyProvider>
  return typeof current === 'function' && typeof byId === 'function'
}

function isLogger(value: unknown): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    ['debug', 'info', 'warn', 'error', 'child'].every(
      (level) => typeof (value as Record<string, unknown>)[level] === 'function',
    )
  )
}

const loopback: ReadonlySet<string> = new Set(['127.0.0.1', '::1'])

/** Rejects conflicting options, and options that the profile would ignore. */
function checkCombination(
  options: Omit<NodeOptions, 'admin' | 'audit' | 'revoked' | 'layers'>,
  context: RefinementCtx,
): void {
  const reject = (message: string, ...path: (string | number)[]): void => {
    context.addIssue({ code: 'custom', message, path })
  }
  const { profile, listen, advertise, identity, gossipKeys, join } = options
  if (join?.expect !== undefined && join.expect > 1 && join.alone === true) {
    reject(`conflicts with join.expect: ${join.expect}; remove one of them`, 'join', 'alone')
  }
  if (options.logger !== undefined && options.logLevel !== undefined) {
    reject(
      'applies only to the default logger; set the level in your logger, or remove logger',
      'logLevel',
    )
  }
  checkCohort(options, reject)
  if (options.hubs === true && options.client !== true) checkHubs(options, reject)
  security.checkSecret(options, reject)
  const implemented = (options.applications ?? []).map(({ application }) => application)
  for (const { index, message } of security.findNearMisses(
    options.access?.rules ?? [],
    implemented,
  ))
    reject(message, 'access', 'rules', index, 'application')
  if (identity?.match === 'cluster' && options.access !== undefined) {
    security.checkCallers(options.access, (message, ...path) => reject(message, 'access', ...path))
  }
  if (profile !== 'development') return
  const own = 'profile development generates its own; to use yours, set profile small'
  if (options.secret !== undefined) reject(own, 'secret')
  if (identity !== undefined) reject(own, 'identity')
  if (gossipKeys !== undefined) reject(own, 'gossipKeys')
  const beyond = 'profile development uses only loopback; for other hosts, set profile small'
  if (!loopback.has(listen?.host ?? '127.0.0.1')) reject(beyond, 'listen', 'host')
  if (!loopback.has(advertise?.host ?? '127.0.0.1')) reject(beyond, 'advertise', 'host')
}

/** A hub vouches for the sender of what it forwards, which only the holders of one secret can do anyway. */
function checkHubs(
  { identity, cohort }: Pick<NodeOptions, 'identity' | 'cohort'>,
  reject: (message: string, ...path: string[]) => void,
): void {
  if (identity !== undefined)
    reject(
      'conflicts with identity, because a hub could speak as any node; turn hubs off on all nodes before you add certificates',
      'hubs',
    )
  if (cohort !== undefined)
    reject(
      'conflicts with cohort, because every member must reach every hub; remove one of them',
      'hubs',
    )
}

/** Rejects an unresolved cohort. A node without its cohort would dial peers that a firewall blocks. */
function checkCohort(
  { cohort, tags, gateway, relay }: Pick<NodeOptions, 'cohort' | 'tags' | 'gateway' | 'relay'>,
  reject: (message: string, ...path: string[]) => void,
): void {
  if (typeof cohort === 'object') {
    const value = ownValue(tags, cohort.tag)
    if (value === undefined) {
      reject(`this node has no tag "${cohort.tag}"; add it to tags`, 'cohort', 'tag')
    } else if (!isClusterName(value)) {
      reject(`is a cohort name: 1 to 64 characters of A-Z a-z 0-9 . _ -`, 'tags', cohort.tag)
    }
  }
  if (gateway !== true) return
  if (cohort === undefined) reject('needs a cohort; set cohort as well', 'gateway')
  if (relay === false) reject('conflicts with relay: false, because gateways are relays', 'gateway')
}
