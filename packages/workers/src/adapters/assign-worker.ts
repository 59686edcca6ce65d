/**
 * Workers compare their configurations, because an instance number cannot show whether a port is a base or already
 * the worker's own, and `node:cluster` has no stable numbers anyway. They publish them in files, which need no code
 * in the primary: under PM2, that is not the user's program.
 *
 * A successor waits for its predecessor's number. With a spare one it would start sooner, but each reload would
 * change node ids and seed ports, and leave votes and dead letters behind. Waiting costs one worker during each
 * replacement, so workers stop one at a time.
 *
 * Worker 0 keeps the configured values, so it finds the data that a single process has stored.
 */
import { NodosumError } from '@nodosum/kernel'
import { isNodeId } from '@nodosum/kernel/internal'
import type { Sibling } from './worker-registry.ts'
import type { WorkerConfig } from './worker-resources.ts'
import {
  type Assignment,
  commonResources,
  deriveOptions,
  type Resource,
  resourcesOf,
} from './worker-resources.ts'

/**
 * Chooses a worker's number: its predecessor's, or else the lowest free one. Only the options that a sibling
 * has too are derived from it, so a program that gives each worker its own values keeps them.
 *
 * @throws `CONFIG_INVALID` if workers cannot share this configuration
 */
export function assignWorker(
  given: WorkerConfig,
  instance: string | null,
  siblings: readonly Sibling[],
): Assignment & { readonly config: WorkerConfig; readonly predecessors: readonly Sibling[] } {
  const configured = resourcesOf(given)
  const common = (sibling: Sibling): Resource[] => commonResources(configured, sibling.configured)
  const sharing = siblings.filter((sibling) => common(sibling).length > 0)
  const isReplaced = ({ file }: Sibling): boolean =>
    siblings.some((one) => one.predecessors.includes(file))
  const predecessors =
    instance === null
      ? sharing.filter((one) => one.state === 'stopping' && !isReplaced(one)).slice(0, 1)
      : sharing.filter((one) => one.instance === instance)
  const others = sharing.filter((one) => !predecessors.includes(one))
  const [predecessor] = predecessors
  const derived = [...new Set([...others.flatMap(common), ...(predecessor?.derived ?? [])])]
  checkShared(given, derived)

  const configOf = (number: number): WorkerConfig => deriveOptions(given, { number, derived })
  // Values are compared across options, because one worker's node port can be another's admin port.
  const taken = new Set<string | undefined>(
    siblings
      .filter((one) => !predecessors.includes(one))
      .flatMap(({ assigned }) => Object.values(assigned)),
  )
  const isTaken = (number: number): boolean => {
    const wanted = resourcesOf(configOf(number))
    return derived.some((name) => taken.has(wanted[name]))
  }
  let number = predecessor?.number ?? 0
  while (isTaken(number)) number += 1
  const config = configOf(number)
  checkDerived(config, number)
  return { number, derived, config, predecessors }
}

function checkShared(
  { voters, nodeId, identity, dataDirectory }: WorkerConfig,
  shared: readonly Resource[],
): void {
  const isNamedByCertificate = identity !== undefined && identity.match !== 'cluster'
  if (isNamedByCertificate && (shared.includes('identity') || shared.includes('nodeId'))) {
    throw invalid(
      "identity: another worker already runs as the node that this certificate names; use the option secret, set identity.match to 'cluster', or give each worker its own certificate",
    )
  }
  const isNamed = nodeId !== undefined || isNamedByCertificate
  if (voters === undefined || dataDirectory === undefined || !isNamed) return
  // Numbers follow the start order, so a voter could restart with another voter's votes.
  if (shared.includes('nodeId') !== shared.includes('dataDirectory')) {
    throw invalid(
      'dataDirectory: with voters, workers must share both nodeId and dataDirectory, or have their own of both',
    )
  }
}

function checkDerived({ nodeId, listen, advertise, admin }: WorkerConfig, number: number): void {
  if (nodeId !== undefined && !isNodeId(nodeId)) {
    throw invalid(
      `nodeId: worker ${number} needs "${nodeId}", which exceeds 64 characters; shorten it`,
    )
  }
  for (const [name, given] of Object.entries({ listen, advertise, admin })) {
    if (given?.port === undefined || given.port <= 65_535) continue
    throw invalid(
      `${name}.port: worker ${number} needs ${given.port}, which exceeds 65535; lower it`,
    )
  }
}

function invalid(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}
