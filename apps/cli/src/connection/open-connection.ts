import { userInfo } from 'node:os'
import { type AdminConnection, connectAsClient } from 'nodosum/internal'
import { Failure, failureOf } from '../failure.ts'
import { printNotice } from '../output.ts'
import { type Database, openDatabase } from './database.ts'
import { type ClusterSettings, isStoreRoute } from './settings.ts'
import { needsNode, openStoreConnection } from './store-connection.ts'

/**
 * Connects as a client if there is a secret, because members apply their access rules and write their audit logs.
 * The database serves the command if no member can be reached, but never after one has refused.
 *
 * @param path the route that the command needs
 */
export async function openConnection(
  settings: ClusterSettings,
  path: string,
): Promise<AdminConnection> {
  const { via, postgres, hasSecret, member, seeds } = settings
  const needsClient = via === 'client' || (member ?? seeds) !== undefined
  if (needsClient && !hasSecret)
    throw new Failure('config', 'Set NODOSUM_SECRET to connect as a client')
  let database: Database | undefined
  const requireDatabase = async (): Promise<Database> => {
    if (postgres === undefined) {
      const other =
        hasSecret && via !== 'database' ? '--cluster and --seeds' : 'the --url of an admin port'
      throw new Failure(
        'unavailable',
        `Cannot find the cluster. Set DATABASE_URL, or pass ${other}`,
      )
    }
    database ??= await openDatabase(postgres, settings)
    return database
  }
  const open = async (): Promise<AdminConnection> => {
    if (hasSecret && via !== 'database') {
      try {
        return await openClient(settings, requireDatabase)
      } catch (error) {
        const { kind, code, message } = failureOf(error)
        const isUnreachable = code !== null && (kind === 'unavailable' || kind === 'deadline')
        if (!isUnreachable || needsClient || !postgres || !isStoreRoute(path)) throw error
        printNotice(`Using the database alone: ${message}`)
      }
    }
    if (!isStoreRoute(path)) throw needsNode()
    return await openStoreConnection(await requireDatabase())
  }
  try {
    const connection = await open()
    const close = async (): Promise<void> => {
      try {
        await connection.close()
      } finally {
        await database?.close()
      }
    }
    return { ...connection, close }
  } catch (error) {
    await database?.close()
    throw explainUntrusted(failureOf(error))
  }
}

/** The handshake speaks of certificates, but the operator has only set a secret. */
function explainUntrusted(failure: Failure): Failure {
  const { kind, code, message } = failure
  if (!message.includes('not among the configured CAs')) return failure
  const text = message.includes('CN=Nodosum secret')
    ? "NODOSUM_SECRET differs from the cluster's secret. Set it to the value that the nodes have"
    : 'The nodes use their own certificates instead of NODOSUM_SECRET. Pass the --url of an admin port'
  return new Failure(kind, text, { code, cause: failure })
}

async function openClient(
  { cluster: named, hasDiscovery, variables }: ClusterSettings,
  database: () => Promise<Database>,
): Promise<AdminConnection> {
  const options = { cluster: named ?? (await database()).cluster, nodeId: clientName() }
  if (hasDiscovery) return await connectAsClient(options, variables)
  const seeds = await (await database()).seeds()
  if (seeds.length > 0)
    return await connectAsClient({ ...options, discovery: { seeds } }, variables)
  throw new Failure(
    'unavailable',
    'the database lists no running node. Start one, or pass --seeds if the nodes use another discovery, or the --url of an admin port if they have join.alone',
    { code: 'ERR_NODOSUM_NOT_CONNECTED' },
  )
}

/** The name in the members' audit logs. */
function clientName(): string {
  try {
    const words = userInfo()
      .username.toLowerCase()
      .slice(0, 32)
      .match(/[a-z0-9]+/g)
    return ['cli', ...(words ?? [])].join('-')
  } catch {
    // A container's user may have no name.
    return 'cli'
  }
}
