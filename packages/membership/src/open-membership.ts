import {
  type BootId,
  type ClusterName,
  type HostPort,
  type NodeId,
  newBootId,
  parseClusterName,
  parseNodeId,
  silentLogger,
} from '@nodosum/kernel'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { checkTcpPort } from './adapters/tcp-port.ts'
import { MembershipService } from './driver/membership-service.ts'
import type { MembershipServiceOptions } from './driver/service-options.ts'
import { type MembershipOptions, membershipOptions } from './options.ts'
import type { PacketPort, Seal } from './ports.ts'

/** Options of {@link openMembership}. Other dependencies of `MembershipService` are passed through. */
export interface OpenMembershipOptions
  extends Partial<Omit<MembershipServiceOptions, 'nodeId' | 'bootId' | 'seal' | 'options'>> {
  readonly cluster: string
  readonly nodeId: string
  /** A bound UDP port, which `close` also closes. By default, peers dial the TCP port with the same number. */
  readonly packets: PacketPort & { readonly address: HostPort; close(): Promise<void> }
  /** Creates the seal of this process, for example with `createPacketSeal` of `@nodosum/security`. */
  seal(sender: { purpose: 'gossip'; cluster: ClusterName; name: NodeId; bootId: BootId }): Seal
  /** The addresses to contact first, unless you pass `discovery`. A node with neither forms a new cluster. */
  readonly seeds?: readonly HostPort[]
  readonly options?: Partial<MembershipOptions>
}

/**
 * Creates the membership of this process. Pass it to the layers above, and then call `start`.
 *
 * @throws `CONFIG_INVALID` for an invalid name or option
 */
export function openMembership(given: OpenMembershipOptions): MembershipService {
  const { packets, seeds = [], scheduler = systemScheduler(), random = systemRandom() } = given
  const { host, port } = packets.address
  const [cluster, nodeId] = [parseClusterName(given.cluster), parseNodeId(given.nodeId)]
  const bootId = newBootId(random)
  const found = { addresses: seeds, detail: `${seeds.length} seeds` }
  const membership = new MembershipService({
    ...given,
    ...{ cluster, nodeId, bootId, scheduler, random },
    addresses: given.addresses ?? [{ host, udpPort: port, tcpPort: port }],
    tags: given.tags ?? {},
    formation: given.formation ?? { expect: null, alone: !given.discovery && seeds.length === 0 },
    discovery: given.discovery ?? { find: async () => found },
    seal: given.seal({ purpose: 'gossip', cluster, name: nodeId, bootId }),
    checkPort: given.checkPort ?? checkTcpPort,
    logger: given.logger ?? silentLogger,
    options: membershipOptions.parse(given.options ?? {}),
  })
  const stop = membership.close.bind(membership)
  membership.close = async () => {
    await stop()
    // Closing the port discards its unsent packets, which may announce that this node has left.
    await new Promise<void>((resolve) => scheduler.immediate(resolve))
    await packets.close()
  }
  return membership
}
