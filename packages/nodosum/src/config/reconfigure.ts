import { NodosumError } from '@nodosum/kernel'
import { isPlainObject } from '@nodosum/kernel/internal'
import type { Environment } from '@nodosum/kernel/node'
import type { MessagingOptions } from '@nodosum/messaging'
import { isApplicationOption } from '@nodosum/messaging/internal'
import { refuseLaxerThanVariables, withEndedRelaxations } from './kept-protections.ts'
import type { NodeConfig, NodeOptions } from './node-options.ts'
import { nodeOptions } from './node-schema.ts'

/** Changes that a running node can apply. */
export interface HotChanges {
  readonly identity: NodeOptions['identity'] | null
  readonly logLevel: NodeConfig['logLevel'] | null
  /** Whether `access` changed. */
  readonly access: boolean
  readonly messaging: Partial<MessagingOptions>
  /** The paths of all changed options. */
  readonly paths: readonly string[]
}

/** Maximum nesting depth of options. */
const depthMax = 8

/**
 * Compares the given options with the current configuration.
 *
 * @param environment the variables that the node started with
 * @throws `CONFIG_INVALID` for invalid options, changes that protect less than a variable, or changes that need a
 * restart (`details.restart` lists the paths)
 */
export function hotChanges(
  config: NodeConfig,
  given: Partial<NodeOptions>,
  environment: Environment = {},
): { next: NodeConfig } & HotChanges {
  const { signal: _signal, ...current } = config
  const merged = merge(
    current,
    isPlainObject(given) ? withEndedRelaxations(config, given, environment) : given,
    0,
  )
  const next = nodeOptions.parse(merged)
  // The schema leaves `hubs` unset, which means the same as false.
  const paths = differences(
    { ...current, hubs: current.hubs === true },
    { ...next, hubs: next.hubs === true },
    '',
    0,
  )
  const restart = paths.filter((path) => !isHot(path))
  if (restart.length > 0) throw restartRequired(restart)
  refuseLaxerThanVariables(config, next, given, environment)
  const has = (path: string): boolean =>
    paths.some((one) => one === path || one.startsWith(`${path}.`))
  const messaging = Object.entries(next.layers.messaging).filter(([name]) =>
    has(`layers.messaging.${name}`),
  )
  return {
    next,
    identity: has('identity') ? next.identity : null,
    logLevel: has('logLevel') ? next.logLevel : null,
    access: has('access'),
    messaging: Object.fromEntries(messaging),
    paths,
  }
}

let hotPaths: readonly string[] | null = null

/** Checks whether the schema marks the option as changeable at run time. */
function isHot(path: string): boolean {
  // The rest of `identity` is reloadable, but this decides how every layer identifies peers.
  if (path === 'identity.match') return false
  hotPaths ??= [
    ...nodeOptions
      .reference()
      .filter(({ reload }) => reload === 'hot')
      .map((option) => option.path),
  ]
  return hotPaths.some((hot) => path === hot || path.startsWith(`${hot}.`))
}

function remedyFor(path: string): string {
  if (path.startsWith('gossipKeys'))
    return 'replace the keys of a running cluster with node.gossipKeys.install, use and remove'
  const name = /^layers\.messaging\.(\w+)$/.exec(path)?.[1] ?? ''
  return isApplicationOption(name)
    ? `needs a restart; to change it now for one application or contract, call node.application(id).configure({ ${name} })`
    : 'needs a restart; restart the node, or leave it unchanged'
}

function restartRequired(paths: readonly string[]): NodosumError {
  const lines = paths.map((path) => `${path}: ${remedyFor(path)}`)
  return new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `node.reconfigure changed nothing:\n${lines.map((line) => `  - ${line}`).join('\n')}`,
    { details: { restart: [...paths] } },
  )
}

/** Deep-merges plain objects and replaces other values. `undefined` keeps the current value. */
function merge(current: unknown, given: unknown, depth: number): unknown {
  if (given === undefined) return current
  if (!isPlainObject(current) || !isPlainObject(given) || depth > depthMax) return given
  const merged: Record<string, unknown> = { ...current }
  for (const [key, value] of Object.entries(given)) {
    // Tags are replaced as a whole, so that a tag can be removed.
    merged[key] = key === 'tags' ? (value ?? current[key]) : merge(current[key], value, depth + 1)
  }
  return merged
}

function differences(a: unknown, b: unknown, path: string, depth: number): string[] {
  if (Object.is(a, b)) return []
  if (isPlainObject(a) && isPlainObject(b) && depth <= depthMax) {
    return [...new Set([...Object.keys(a), ...Object.keys(b)])]
      .sort()
      .flatMap((key) =>
        differences(a[key], b[key], path === '' ? key : `${path}.${key}`, depth + 1),
      )
  }
  if (Array.isArray(a) && Array.isArray(b) && a.length === b.length) {
    return a.every((item, index) => differences(item, b[index], path, depth + 1).length === 0)
      ? []
      : [path]
  }
  return [path]
}
