import { createHash } from 'node:crypto'
import { subscribersTag } from '@nodosum/jobs/internal'
import { reservedPrefix } from '@nodosum/kernel/internal'
import { Subscribers } from '@nodosum/messaging/internal'
import { hubTags, relayTags } from '@nodosum/topology'
import type { Member } from '../base/member.ts'
import type { NodeConfig } from './node-options.ts'

/** Identifies a configuration, so that members can compare it. */
export interface ConfigurationLabel {
  /**
   * A hash of the options that should be the same on all nodes: `profile`, `transport`, `access`, `revoked` and
   * `layers`, defaults included (for `layers.quic` only what was given). 12 hexadecimal characters.
   */
  readonly hash: string
  /** The `configVersion` option, or null. */
  readonly version: string | null
}

/** This node's configuration label, and the members whose label differs. */
export interface ConfigurationMetrics extends ConfigurationLabel {
  /** Live members with a different hash or version, which is normal during a rollout. */
  readonly differing: readonly (ConfigurationLabel & { readonly nodeId: string })[]
}

const tag = `${reservedPrefix}config`

const hashLength = 12

/** Maximum nesting depth of options. */
const depthMax = 8

export function labelOf(config: NodeConfig): ConfigurationLabel {
  const { profile, transport, access, revoked, layers, configVersion } = config
  const text = canonical({ profile, transport, access, revoked, layers }, 0)
  const hash = createHash('sha256').update(text).digest('hex').slice(0, hashLength)
  return { hash, version: configVersion ?? null }
}

/**
 * Returns the user's tags plus internal ones, such as the configuration label. A tag is used because tags reach
 * every member and can change at run time.
 */
export function announcedTags(config: NodeConfig): Readonly<Record<string, string>> {
  const { hash, version } = labelOf(config)
  // Put the label first: only the first tags fit in the member record, and the rest are fetched later.
  const label = version === null ? hash : `${hash} ${version}`
  const { digest } = new Subscribers(config.subscribers)
  const tags = Object.entries({
    [tag]: label,
    ...relayTags(config),
    ...(config.hubs && hubTags(config)),
    ...config.tags,
    ...(digest !== null && { [subscribersTag]: digest }),
  })
  // Other members decode a lone surrogate as U+FFFD, and this node must see the same tags.
  return Object.fromEntries(
    tags.map(([name, value]) => [name.toWellFormed(), value.toWellFormed()]),
  )
}

export function compareConfigurations(
  own: ConfigurationLabel,
  members: readonly Member[],
): ConfigurationMetrics {
  const differing = members.flatMap(({ nodeId, state, tags }) => {
    const text = tags[tag]
    if (text === undefined || state === 'failed' || state === 'left') return []
    const [hash = '', ...rest] = text.split(' ')
    const version = rest.length === 0 ? null : rest.join(' ')
    return hash === own.hash && version === own.version ? [] : [{ nodeId, hash, version }]
  })
  return { ...own, differing }
}

/** Serializes a value independently of key order. */
function canonical(value: unknown, depth: number): string {
  if (typeof value !== 'object' || value === null || depth > depthMax) {
    return typeof value === 'string' ? JSON.stringify(value) : String(value)
  }
  if (Array.isArray(value)) return `[${value.map((item) => canonical(item, depth + 1)).join()}]`
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${fields.map(([key, field]) => `${key}:${canonical(field, depth + 1)}`).join()}}`
}
