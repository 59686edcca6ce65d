import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { checkAdminExposure } from '@nodosum/admin/options/internal'
import { defaultListenHost, openDiscovery } from '@nodosum/discovery/internal'
import { isNodosumError, NodosumError } from '@nodosum/kernel'
import type { Environment } from '@nodosum/kernel/node'
import { withEnvironment } from '@nodosum/kernel/node/internal'
import { parseGossipKey } from '@nodosum/security'
import { parsePoolOptions } from '@nodosum/transport/internal'
import { parseH2Options } from '@nodosum/transport-h2/internal'
import type { NodeConfig, NodeOptions } from './node-options.ts'
import { nodeOptions } from './node-schema.ts'

type Overrides = ReturnType<typeof withEnvironment>

/**
 * The options whose empty value is valid and removes a protection or a handler. Lists that grant access, such as
 * `admin.clients.read`, do not belong here: when empty, they must admit nobody.
 */
const protections = [
  'admin.host',
  'applications',
  'layers.messaging.idempotencyCallerNames',
  'middleware',
  'outgoingMiddleware',
  'revoked.crl',
  'revoked.nodeIds',
  'revoked.serialNumbers',
  'revoked.uris',
  'subscribers',
]

/**
 * Applies environment variables, validates the options and fills in defaults.
 *
 * @param warnings receives a line for each variable whose value or file is blank
 * @throws `CONFIG_INVALID` listing each problem's path, expected value and actual value (also in
 * `details.problems`)
 */
export function nodeConfig(
  options: Partial<NodeOptions>,
  environment: Environment | undefined,
  warnings: string[] = [],
): NodeConfig {
  if (environment === undefined || !isObject(options))
    return validated({ options, variables: new Map(), problems: [], warnings: new Map() })
  const overrides = applyEnvironment(options, environment)
  for (const [name, warning] of overrides.warnings) warnings.push(`${name}: ${warning}`)
  // An empty value that is invalid stays an error, even where a valid one is ignored.
  if (overrides.withEmpty !== undefined) validated(overrides.withEmpty)
  return validated(overrides)
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null
}

function validated(overrides: Overrides): NodeConfig {
  const problems = [...overrides.problems]
  let config: NodeConfig | null = null
  try {
    config = nodeOptions.parse(overrides.options)
    problems.push(...layerProblems(config).map((line) => withVariableName(line, overrides)))
  } catch (error) {
    if (!isNodosumError(error)) throw error
    for (const line of error.details.problems as readonly string[]) {
      problems.push(withVariableName(line, overrides))
    }
  }
  if (isObject(overrides.options))
    problems.push(...findMissing(overrides.options as Partial<NodeOptions>, overrides.variables))
  if (config !== null && problems.length === 0) return config
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`
  throw new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `The options of createNode have ${count}:\n${problems.map((line) => `  - ${line}`).join('\n')}`,
    { details: { options: 'createNode', problems } },
  )
}

/** Overrides options with environment variables, without validating the result. */
export function applyEnvironment(
  options: Partial<NodeOptions>,
  environment: Environment,
): Overrides {
  const watchedKeys = { revoked: ['serialNumbers', 'nodeIds', 'uris'] }
  const result = withEnvironment(
    { ...options },
    environment,
    () => nodeOptions.jsonSchema(),
    watchedKeys,
    protections,
    ['access.rules'],
  )
  // Earlier releases kept the line ending, so their data is in a directory whose name ends with it.
  const directory = environment.NODOSUM_DATA_DIRECTORY ?? ''
  if (/[\r\n]$/.test(directory) && existsSync(directory)) result.options.dataDirectory = directory
  return result
}

/** Returns the listen address from the option or the profile's default. */
export function listenOf({ profile, listen }: Pick<NodeConfig, 'profile' | 'listen'>): {
  readonly host: string
  readonly port: number
} {
  const isLocal = profile === 'development'
  const port = listen?.port ?? (isLocal ? 0 : 6_969)
  try {
    return { host: listen?.host ?? (isLocal ? '127.0.0.1' : defaultListenHost()), port }
  } catch (cause) {
    const message = `cannot list the network interfaces (${(cause as Error).message}); check the limit of open files, or set listen.host`
    throw new NodosumError('ERR_NODOSUM_LISTEN_FAILED', message, { cause })
  }
}

/** Whether the node finds its peers through its store, because no other option says how. */
export function usesStoreDiscovery({
  profile,
  discovery,
  join,
  store,
}: Pick<NodeOptions, 'profile' | 'discovery' | 'join' | 'store'>): boolean {
  if (profile === 'development' || discovery !== undefined || join?.alone === true) return false
  return typeof store?.openRegistry === 'function'
}

/** Appends the environment variable's name to a problem, if a variable set that option. */
function withVariableName(
  line: string,
  { variables, warnings }: Pick<Overrides, 'variables' | 'warnings'>,
): string {
  const [path = ''] = line.split(/:? /, 1)
  const variable = variables.get(path.replace(/\[\d+\]$/, ''))
  if (variable === undefined) return line
  const warning = warnings.get(variable)
  return `${line} (from ${variable})${warning === undefined ? '' : `: ${warning}`}`
}

/** Reports invalid gossip keys, and missing options that are required outside profile development. */
function findMissing(options: Partial<NodeOptions>, variables: Overrides['variables']): string[] {
  const { profile, identity, gossipKeys, join } = options
  if (profile === 'development') return []
  const without =
    'or set profile: "development" for a cluster on this machine (NODOSUM_PROFILE=development does that)'
  const problems: string[] = []
  // An option whose variable was refused has its problem already.
  const lacks = (name: keyof NodeOptions): boolean =>
    options[name] === undefined && !variables.has(name)
  // `secret: process.env.NODOSUM_SECRET` shows which kind of credentials the program is meant to have.
  const usesSecret =
    !lacks('secret') || ('secret' in options && (identity ?? gossipKeys) === undefined)
  if (usesSecret && lacks('secret'))
    problems.push(
      'secret: is undefined; set the environment variable that the program reads it from',
    )
  if (lacks('identity') && !usesSecret) {
    problems.push(
      `identity: required and missing; pass secret instead (or set NODOSUM_SECRET, with { env: process.env } as the second argument), or the certificate, key and CA of this node, ${without}`,
    )
  }
  if (lacks('gossipKeys') && !usesSecret) {
    problems.push(
      'gossipKeys: required and missing; pass secret instead, or at least one key from generateGossipKey()',
    )
  }
  if (lacks('discovery') && join?.alone !== true && !usesStoreDiscovery(options)) {
    problems.push(
      'discovery: required and missing; pass a source such as { seeds: ["10.0.0.1:6969"] } or store: postgresStore(pool), or set join.alone: true for a cluster of one',
    )
  }
  for (const [index, key] of (Array.isArray(gossipKeys) ? gossipKeys : []).entries()) {
    if (typeof key !== 'string') continue
    try {
      parseGossipKey(key, `gossipKeys[${index}]:`)
    } catch (error) {
      problems.push((error as Error).message)
    }
  }
  return problems
}

/** Runs the layers' own checks that need no I/O, so that their problems are reported together and early. */
function layerProblems({ listen, discovery, admin, layers }: NodeConfig): string[] {
  const problems = [
    () => openDiscovery({ sources: discovery }),
    () => parsePoolOptions(layers.pool),
    () => parseH2Options(layers.h2),
    () => admin && checkAdminExposure(admin),
  ].flatMap(problemsOf)
  if (listen?.host !== undefined && isIP(listen.host) === 0) {
    problems.push(
      `listen.host must be an IP address of this machine (or 0.0.0.0, ::), got ${JSON.stringify(listen.host)}`,
    )
  }
  return problems
}

function problemsOf(check: () => unknown): string[] {
  try {
    check()
    return []
  } catch (error) {
    if (!isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
    return [error.message]
  }
}

/**
 * Throws `CONFIG_INVALID` if the development profile would run in production.
 * Running in a container is no evidence of production, because CI jobs and development containers do too.
 */
export function refuseMisplacedProfile({ profile }: NodeConfig, environment: Environment): void {
  if (profile !== 'development') return
  const secret = ['NODOSUM_SECRET', 'NODOSUM_SECRET_FILE'].find((name) => environment[name])
  if (secret === undefined && environment.NODE_ENV !== 'production') return
  const evidence = secret === undefined ? 'NODE_ENV is production' : `${secret} is set`
  const message =
    `${evidence}, but this node has the development profile, so each replica would form its own cluster and hold the same locks. ` +
    'In production, set NODOSUM_PROFILE=production and NODOSUM_SECRET, and pass { env: process.env } as the second argument of createNode. ' +
    `On your own machine, unset ${secret ?? 'NODE_ENV'} or run the program with nodosum dev.`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, {
    details: { problems: [message] },
  })
}
