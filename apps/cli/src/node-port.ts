import type { ClusterReport } from '@nodosum/admin'
import type { AdminClient } from './admin-client.ts'
import { Failure } from './failure.ts'

type Nodes = Pick<ClusterReport, 'by' | 'nodes'>

/** Returns a client for one node, for requests that no other node can serve. */
export async function createNodeClient(
  client: AdminClient,
  name: string | undefined,
): Promise<AdminClient> {
  if (name === undefined) return client
  const report = await client.get<Nodes>('/api/v1/cluster')
  if (report.by === name) return client
  if (!Object.hasOwn(report.nodes, name)) throw new Failure('usage', `unknown member "${name}"`)
  if (client.chooseClient()) return client.through(name)
  const url = adminUrlOf(report, name, await client.url())
  if (url !== null) return client.at(url)
  const { page } = report.nodes[name] ?? {}
  throw new Failure(
    'unavailable',
    page == null
      ? `${name} has no admin port; set its admin option`
      : `the admin port of ${name} is only reachable from its own machine; run the command there, or set admin.host`,
  )
}

/**
 * Returns the URL at which this machine can reach a member's admin port. Returns null if the member has no
 * admin port, or if the port is bound to loopback on another machine.
 *
 * @param asked the URL of the node that produced the report
 */
export function adminUrlOf({ by, nodes }: Nodes, name: string, asked: URL): URL | null {
  const { page, address = '' } = nodes[name] ?? {}
  if (page == null) return null
  const url = new URL(page)
  if (isAnyHost(url.hostname)) {
    // The port is bound to all interfaces, so use the host of the node's cluster address.
    url.hostname = hostOf(address)
    return url
  }
  const isNear = isLoopback(asked.hostname) && hostOf(address) === hostOf(nodes[by]?.address ?? '')
  return isLoopback(url.hostname) && !isNear ? null : url
}

/** Extracts the host from `10.0.0.1:6969` or `::1:6969`, in URL syntax. */
function hostOf(address: string): string {
  const host = address.slice(0, address.lastIndexOf(':'))
  return host.includes(':') && !host.startsWith('[') ? `[${host}]` : host
}

function isAnyHost(host: string): boolean {
  return host === '0.0.0.0' || host === '[::]'
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '[::1]' || host.startsWith('127.')
}
