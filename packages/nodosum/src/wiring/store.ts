import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ForeignMembers } from '@nodosum/discovery/internal'
import type { JobService } from '@nodosum/jobs'
import { isNodosumError, type Logger, type MessageStore, type NodeId } from '@nodosum/kernel'
import { errorFields, type NodeRegistry } from '@nodosum/kernel/internal'
import type { MembershipService } from '@nodosum/membership'
import type { NodeSecurity } from '@nodosum/security'
// Not imported lazily: an import that fails for lack of file descriptors would fail forever.
import { encryptedStore, openSqliteStore, StoreWait } from '@nodosum/store/facade/internal'
import { usesStoreDiscovery } from '../config/node-config.ts'
import type { NodeConfig } from '../config/node-options.ts'
import type { Base } from './base.ts'

export const storeFileIn = (dataDirectory: string): string => join(dataDirectory, 'messages.db')

/** Returns a function that opens the configured message store, or null if there is none. */
export function storeOf(
  config: NodeConfig,
  nodeId: NodeId,
  logger: Logger,
): (() => Promise<MessageStore>) | null {
  const { store, dataDirectory, layers, payloadKeys, cluster } = config
  if (store === undefined && dataDirectory === undefined) return null
  const isDevelopment = config.profile === 'development'
  // In production, the same options would create the tables along with the table of nodes.
  const createsTables = isDevelopment && usesStoreDiscovery({ ...config, profile: 'small' })
  const scope = {
    cluster,
    logger,
    hasPayloadKeys: payloadKeys !== undefined,
    hasOwnDiscovery: isDevelopment ? undefined : hasOwnDiscovery(config),
    isDevelopment,
    createsTables,
    isClient: config.client,
  }
  return async () => {
    // Wrap the store even without keys: another node or an earlier process may have encrypted messages.
    const wrap = (opened: MessageStore): MessageStore =>
      encryptedStore(opened, payloadKeys ?? null, nodeId, layers.store.keyProviderTimeoutMs)
    if (store !== undefined) return wrap(await store.open(scope))
    const file = await openSqliteStore(storeFileIn(dataDirectory as string), layers.store)
    if (file.problem !== null) {
      logger.error({ event: 'store.damaged', ...errorFields(file.problem) }, file.problem.message)
    }
    return wrap(file)
  }
}

/** Undefined for a node that looks for no other, such as a script with `join.alone`. */
function hasOwnDiscovery(config: NodeConfig): boolean | undefined {
  if (config.discovery !== undefined) return true
  return usesStoreDiscovery(config) ? false : undefined
}

/** A client may start before its cluster's first server. It then opens the store when one appears, or with its next call. */
export async function openOutbox(
  jobs: JobService,
  membership: MembershipService,
  whenAvailable: StoreWait['retry'],
): Promise<void> {
  await whenAvailable(() => jobs.openOutbox()).catch((error: unknown) => {
    if (!isNodosumError(error) || error.details.knownClusters === undefined) throw error
    membership.onChange(() => void jobs.openOutbox().catch(() => undefined))
  })
}

/** Returns a function that runs a start-up step as soon as the database is available. */
export function storeWaitOf({ config, scheduler, logger }: Base): StoreWait['retry'] {
  const {
    store: source,
    signal,
    join: { timeoutMs },
  } = config
  if (source === undefined) return (step) => step()
  const wait = new StoreWait({ source, timeoutMs, signal, scheduler, logger })
  return (step) => wait.retry(step)
}

/** Opens the store's table of nodes, if discovery uses it. */
export function openRegistry(config: NodeConfig): NodeRegistry | undefined {
  const { store, cluster } = config
  return usesStoreDiscovery(config) ? store?.openRegistry?.({ cluster }) : undefined
}

/** Returns the check for a process that uses the database without joining through its table of nodes. */
export function createForeignMembers(
  { config, scheduler, logger, cleanup }: Base,
  { ring }: NodeSecurity,
  membership: MembershipService,
): ForeignMembers | null {
  if (usesStoreDiscovery(config) && !config.client) return null
  const registry = config.store?.openRegistry?.({ cluster: config.cluster })
  if (registry === undefined) return null
  const foreignMembers = new ForeignMembers({
    ...{ registry, scheduler, logger },
    isDevelopment: config.profile === 'development',
    keyIds: () => ring.list().map(({ id }) => id),
    hasPeers: () => membership.members().length > 1,
  })
  cleanup.add(() => registry.close())
  cleanup.add(() => foreignMembers.close())
  return foreignMembers
}

/** Whether another node or an earlier process may have left messages to deliver. */
export function mayHaveMessages({ store, dataDirectory }: NodeConfig): boolean {
  return (
    store !== undefined || (dataDirectory !== undefined && existsSync(storeFileIn(dataDirectory)))
  )
}
