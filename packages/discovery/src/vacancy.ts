import type { HostPort } from '@nodosum/kernel'
import type { NodeRegistry } from '@nodosum/kernel/internal'
import { hasClosed } from './outside-topics.ts'
import { addressesOf, isFresh, recordsMax } from './registry-records.ts'

/**
 * Whether the registry proves that no node runs. Any doubt counts against it.
 *
 * A killed process leaves its record behind, but so does one that is paused or has lost the database. Only a port
 * that refuses connections tells them apart.
 *
 * @throws `CONFIG_INVALID` if the cluster's servers would have no records; `STORE_FAILED`
 */
export async function isVacant(
  registry: Pick<NodeRegistry, 'list' | 'checkCluster'>,
  isRefusing: (address: HostPort) => Promise<boolean>,
): Promise<boolean> {
  const records = await registry.list(recordsMax).catch(() => null)
  if (records === null || records.length >= recordsMax) return false
  const open = records.filter((one) => !hasClosed(one))
  // A node with `join.alone` records no port.
  if (open.some((one) => isFresh(one) || one.port === 0)) return false
  await registry.checkCluster()
  return (await Promise.all(open.flatMap(addressesOf).map(isRefusing))).every(Boolean)
}
