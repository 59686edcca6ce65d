import type { Clock, HostPort } from '@nodosum/kernel'
import type { NodeRegistry } from '@nodosum/kernel/internal'
import { abortable } from './adapters/abortable.ts'
import { errorText } from './adapters/error-text.ts'
import type { Discovery, Found } from './discovery.ts'
import { hasClosed } from './outside-topics.ts'
import { addressesOf, isFresh, isRunning, Renewals, recordsMax } from './registry-records.ts'

/** Finds the members for a client: those whose records it sees being renewed. It writes no record itself. */
export function clientDiscovery(registry: NodeRegistry, clock: Clock): Discovery {
  const renewals = new Renewals()
  let hasUnconfirmed = false
  const find = async (): Promise<Found> => {
    const readMs = clock.nowMs()
    try {
      const records = renewals.observe(await registry.list(recordsMax), readMs)
      const members = records.filter(({ isMember }) => isMember)
      hasUnconfirmed = members.some((one) => isFresh(one) && !isRunning(one))
      const running = members.filter(isRunning)
      const detail = `running members in ${registry.description}: ${running.length}`
      const addresses = running.flatMap(addressesOf)
      return { addresses, reason: running.length === 0 ? 'empty' : null, detail }
    } catch (error) {
      hasUnconfirmed = false
      return { addresses: [], reason: 'failed', detail: errorText(error) }
    }
  }
  return {
    find: (signal) => abortable(signal, find),
    expectsPeers: () => hasUnconfirmed,
    withdraw: () => registry.close(),
  }
}

/** Lists the running nodes without registering. */
export function readRegistry(registry: NodeRegistry): Discovery {
  const find = async (): Promise<Found> => {
    try {
      const nodes = (await registry.list(recordsMax)).filter(isFresh)
      const addresses = nodes.flatMap((one) => addressesOf(one).slice(0, 1))
      const detail = `nodes in ${registry.description}: ${nodes.length}`
      return { addresses, reason: nodes.length === 0 ? 'empty' : null, detail }
    } catch (error) {
      return { addresses: [], reason: 'failed', detail: errorText(error) }
    }
  }
  return { find: (signal) => abortable(signal, find), withdraw: () => registry.close() }
}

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
