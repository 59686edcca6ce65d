import type { DiscoverySources } from '@nodosum/discovery'
import { isNodosumError } from '@nodosum/kernel'
import { isPlainObject, redactSecrets, redactStrings } from '@nodosum/kernel/internal'
import type { Environment } from '@nodosum/kernel/node'
import { isSecretSource } from '@nodosum/kernel/options/internal'
import { parseGossipKey } from '@nodosum/security'
import { secretIds } from '@nodosum/security/internal'
import { ineffectiveOptions } from './ineffective-options.ts'
import { applyEnvironment, nodeConfig, refuseMisplacedProfile } from './node-config.ts'
import type { NodeConfig, NodeOptions } from './node-options.ts'
import { profileDefaults } from './profile-defaults.ts'
import { redactedConfig } from './redacted-config.ts'

/** One configuration value and its source. */
export interface ExplainedOption {
  /** The option's dotted path, such as `layers.pool.pingMs`. */
  readonly path: string
  /** The option's value. Secrets are never included; `secret` and gossip keys appear as their ids. */
  readonly value: unknown
  readonly from: 'default' | 'profile' | 'options' | 'variable'
  /** The name of the environment variable or the profile. */
  readonly name: string | null
}

/** The configuration that a node would use, computed without starting it. */
export interface ConfigurationExplanation {
  /** Errors, each with its fix. The node does not start unless this is empty. */
  readonly problems: readonly string[]
  /** Empty if there are problems. */
  readonly options: readonly ExplainedOption[]
  /** Settings that are valid but probably unintended. */
  readonly warnings: readonly string[]
}

/**
 * Validates options like `createNode`, and reports the source of each value. Certificates, secret sources and
 * `layers.quic` are checked only by `validateConfiguration`.
 *
 * @param environment the variables that the program passes to `createNode`; undefined if it passes none
 * @param present the variables set in the process
 */
export function explainConfiguration(
  options: Partial<NodeOptions>,
  environment: Environment | undefined,
  present: Environment = {},
): ConfigurationExplanation {
  const warnings = environment === undefined ? unread(options, present) : []
  let config: NodeConfig
  try {
    config = nodeConfig(options, environment, warnings)
    refuseMisplacedProfile(config, present)
  } catch (error) {
    if (!isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
    return {
      problems: error.details.problems as readonly string[],
      options: [],
      warnings: warnings.map(redactSecrets),
    }
  }
  const { variables } = applyEnvironment(options, environment ?? {})
  const ofProfile = new Set(profileDefaults[config.profile].map(({ path }) => path))
  const origin = (path: string): Pick<ExplainedOption, 'from' | 'name'> => {
    const variable = variableFor(path, variables)
    if (variable !== undefined) return { from: 'variable', name: variable }
    if (isGiven(options, path.split('.'))) return { from: 'options', name: null }
    if (ofProfile.has(path)) return { from: 'profile', name: config.profile }
    return { from: 'default', name: null }
  }
  const explained = leaves(shown(config), '').map(([path, value]) => {
    return { path, value: redactStrings(value, redactSecrets), ...origin(path) }
  })
  return {
    problems: [],
    options: explained,
    warnings: [...warnings, ...ineffectiveOptions(config)].map(redactSecrets),
  }
}

/** Warns about environment variables that the program does not pass to `createNode`. */
function unread(options: Partial<NodeOptions>, present: Environment): string[] {
  const { variables } = applyEnvironment({}, present)
  // A program may read a variable itself, as in `secret: process.env.NODOSUM_SECRET`.
  const givenAt = (path: string): unknown =>
    path.split('.').reduce<unknown>((value, key) => Object(value)[key], options)
  const names = [...variables]
    .flatMap(([path, name]) => (String(givenAt(path)) === present[name] ? [] : name))
    .join(', ')
  if (names === '') return []
  return [
    `${names}: not read, because the program does not pass { env: process.env } to createNode as its second argument`,
  ]
}

function shown(config: NodeConfig): Readonly<Record<string, unknown>> {
  const { secret, identity, gossipKeys, discovery, admin } = config
  return {
    ...redactedConfig(config),
    relay: config.relay,
    cohort: config.cohort,
    gateway: config.gateway,
    developmentDirectory: config.developmentDirectory,
    store: config.store && 'a store',
    logger: config.logger && 'a logger',
    identity: identity && {
      certificateFile: identity.certificateFile,
      keyFile: identity.keyFile,
      caFile: identity.caFile,
      match: identity.match,
      watch: identity.watch,
    },
    admin: admin && {
      host: admin.host,
      port: admin.port,
      hosts: admin.hosts,
      clients: admin.clients,
      tokens: Object.fromEntries(
        Object.entries(admin.tokens ?? {}).map(([scope, token]) => [scope, token && 'a secret']),
      ),
    },
    secret: isSecretSource(secret) ? 'a source' : secret && secretIds(secret),
    gossipKeys: isSecretSource(gossipKeys)
      ? 'a source'
      : gossipKeys?.map((key) => parseGossipKey(key, 'gossipKeys').id),
    discovery:
      typeof discovery === 'function' ? 'a function' : discovery && withoutToken(discovery),
  }
}

function withoutToken({ consul, ...sources }: DiscoverySources): DiscoverySources {
  if (consul === undefined) return sources
  const { token: _, url, ...shownConsul } = consul
  // Show only the origin, because the URL may contain a password.
  const place = url !== undefined && URL.canParse(url) ? { url: new URL(url).origin } : {}
  return { ...sources, consul: { ...shownConsul, ...place } }
}

/** Flattens nested objects into pairs of path and value. */
function leaves(value: unknown, path: string): (readonly [string, unknown])[] {
  if (value === undefined) return []
  if (!isPlainObject(value)) return [[path, value]]
  return Object.entries(value).flatMap(([key, inner]) =>
    leaves(inner, path === '' ? key : `${path}.${key}`),
  )
}

/** Finds the environment variable that sets this option, directly or through a parent object. */
function variableFor(path: string, variables: ReadonlyMap<string, string>): string | undefined {
  for (let at = path.length; at > 0; at = path.lastIndexOf('.', at - 1)) {
    const name = variables.get(path.slice(0, at))
    if (name !== undefined) return name
  }
  return undefined
}

function isGiven(options: unknown, path: readonly string[]): boolean {
  const [key, ...rest] = path
  if (key === undefined) return options !== undefined
  if (typeof options !== 'object' || options === null) return options !== undefined
  return isGiven((options as Record<string, unknown>)[key], rest)
}
