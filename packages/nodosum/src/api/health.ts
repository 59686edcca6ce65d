import type { HealthCheck } from '@nodosum/kernel'
import { healthCheck, listNames } from '@nodosum/kernel/internal'
import { messagingHealth } from '@nodosum/messaging/internal'
import type { Health, Probes } from '@nodosum/observability/health'
import { transportHealth } from '@nodosum/transport/internal'
import type { Member } from '../base/member.ts'
import type { ConfigurationMetrics } from '../config/shared-configuration.ts'
import type { Layers } from '../wiring/wire-layers.ts'
import { applicationsOf } from './metrics.ts'

/**
 * Collects the health checks of all layers, in the order in which they are reported. The cluster status,
 * the CLI, the metrics and the alerts take every check from here.
 */
export function healthOf(
  layers: Layers,
  probes: Probes,
  configuration: ConfigurationMetrics,
): Health {
  const present = layers.membership.members().filter(isPresent)
  const whileOpen = (): HealthCheck[] => [
    layers.membership.health(layers.relays?.topology.relayed()),
    transportCheck(layers, present),
    messagingHealth(
      applicationsOf(layers.messaging),
      layers.messaging.memory,
      layers.sessions.budgets.buffered,
      layers.messaging.callProblems(),
    ),
    layers.messaging.handlerHealth(),
    layers.jobs.storeHealth(),
    ...(layers.foreignMembers?.health() ?? []),
    ...(layers.outsiders?.health() ?? []),
    ...layers.jobs.jobHealth(),
    ...(layers.jobs.subscriberLists?.health(layers.config.profile !== 'development') ?? []),
    ...layers.messaging.topics.health(),
    ...(layers.schedules?.health() ?? []),
    ...(layers.quorum?.isUsed !== true
      ? []
      : [layers.quorum.health(present.map(({ nodeId }) => nodeId))]),
  ]
  return probes.health(whileOpen, [
    ...layers.peerSecurity.health(),
    configurationCheck(configuration),
    ...layers.peerSecurity.accessHealth(),
  ])
}

function transportCheck(layers: Layers, present: readonly Member[]): HealthCheck {
  const { network, config, relays, security, sessions } = layers
  const hubs = layers.hubs?.snapshot()
  const summaries = [relays?.topology.health().detail, layers.hubs?.summary()]
  return transportHealth({
    ...network.pool.links(),
    present: present.map(({ nodeId }) => nodeId),
    sessionsOpen: [...sessions.sessions()].length,
    distrusted: security.trust.distrusted,
    relayed: [...(relays?.topology.relayed() ?? []), ...(hubs?.routes ?? [])],
    relaySummary: summaries.filter(Boolean).join('; '),
    withoutUdp: layers.membership.detoured,
    fallbackReasonOf: (peer) => network.pool.fallbackReasonOf(peer),
    transport: config.transport,
    dialsFirst: network.dialsFirst,
    quicProblem: network.quicProblem,
  })
}

/** Always `ok`, because configurations differ during every rolling upgrade. */
function configurationCheck({ differing, ...own }: ConfigurationMetrics): HealthCheck {
  const format = ({ hash, version }: typeof own): string =>
    version === null ? hash : `${hash}, version ${version}`
  const names = differing.map((other) => `${other.nodeId} (${format(other)})`)
  const others = names.length === 0 ? 'no member differs' : `others have ${listNames(names)}`
  return healthCheck('configuration', `${format(own)}; ${others}`, [])
}

function isPresent({ state }: Member): boolean {
  return state !== 'failed' && state !== 'left'
}
