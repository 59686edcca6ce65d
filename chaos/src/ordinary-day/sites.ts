/** Where the processes of a real day run, and what stores their jobs and locks. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { NodeOptions } from 'nodosum'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { loopbackEndpoints } from '../process-harness.ts'
import { makeSwitchedNetwork, type SwitchedNetwork } from '../switched-network.ts'
import { diskNodeIds } from './records.ts'

/** What one process gets from its site. */
export interface Place {
  readonly options: Partial<NodeOptions>
  readonly wrapper?: readonly string[]
  readonly databaseUrl?: string
  /** Called when the process has exited. */
  vacate?(): void
}

export interface Site {
  readonly database?: PostgresServer
  place(name: string): Place
}

export interface DatabaseSite extends Site {
  readonly database: PostgresServer
}

export interface NetworkSite extends DatabaseSite {
  readonly network: SwitchedNetwork
  readonly replicaHosts: readonly number[]
}

export const primaryHost = 0
export const standbyHost = 1
let networks = 0

export async function startDatabase(
  cleanup: AsyncDisposableStack,
  processes: number,
  options?: Parameters<typeof PostgresServer.start>[1],
): Promise<PostgresServer> {
  return cleanup.adopt(await PostgresServer.start(30 + 20 * processes, options), (one) =>
    one.stop(),
  )
}

/** The processes share the machine's network and a PostgreSQL server. */
export async function onLoopback(cleanup: AsyncDisposableStack): Promise<DatabaseSite> {
  const database = await startDatabase(cleanup, 6)
  const listen = { host: '127.0.0.1', port: 0 }
  return {
    database,
    place: (nodeId) => ({ options: { nodeId, listen }, databaseUrl: database.url() }),
  }
}

/** Each process has a network namespace, a random id and no disk, like a pod of a Kubernetes Deployment. */
export async function inNamespaces(
  cleanup: AsyncDisposableStack,
  replicas: number,
  family: 'ip' | 'ip6' = 'ip',
): Promise<NetworkSite> {
  // With one host to spare, a replacement gets a new address or that of a dead process.
  const replicaHosts = Array.from({ length: replicas + 1 }, (_, at) => standbyHost + 1 + at)
  const network = makeSwitchedNetwork(`nd${process.pid}-${networks++}-`, replicas + 3, family)
  cleanup.defer(() => network.remove())
  const database = await startDatabase(cleanup, replicas + 1, { enter: network.enter(primaryHost) })
  // pg does not read an IPv6 address in a URL, so such a network uses the Unix socket.
  const databaseUrl = database.url(family === 'ip' ? { host: network.addressOf(primaryHost) } : {})
  const free = [...replicaHosts]
  const place = (): Place => {
    const host = free.shift() as number
    return { options: {}, wrapper: network.enter(host), databaseUrl, vacate: () => free.push(host) }
  }
  return { database, network, replicaHosts, place }
}

/** There is no database. A process takes over the id, the port and the SQLite files of a dead one, and three nodes vote. */
export async function onDisks(directory: string): Promise<Site> {
  const free = await loopbackEndpoints(diskNodeIds)
  const file = join(directory, 'seeds')
  writeFileSync(file, free.map(({ host, port }) => `${host}:${port}\n`).join(''))
  const place = (): Place => {
    const endpoint = free.shift() as (typeof free)[number]
    const { nodeId, ...listen } = endpoint
    const options: Place['options'] = {
      nodeId,
      listen,
      discovery: { file },
      dataDirectory: join(directory, 'data', nodeId),
      voters: diskNodeIds.slice(0, 3),
      join: { expect: diskNodeIds.length, timeoutMs: 60_000 },
    }
    return { options, vacate: () => free.push(endpoint) }
  }
  return { place }
}
