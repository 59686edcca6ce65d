import type { ClusterName, Random } from '@nodosum/kernel'
import type { PingDependencies } from '@nodosum/membership/internal'
import { createPacketSeal, type GossipKeyRing } from '@nodosum/security'
import { bindUdpPort } from '@nodosum/transport'

export interface PingOptions {
  readonly cluster: ClusterName
  readonly ring: GossipKeyRing
  readonly random: Random
  /** The address to send from. */
  readonly host: string
}

/** Gives membership's diagnostic pings their sockets and seals. */
export function udpPings({ cluster, ring, random, host }: PingOptions): PingDependencies {
  return {
    cluster,
    random,
    sealOf: (name, bootId) => createPacketSeal({ purpose: 'gossip', ring, cluster, name, bootId }),
    bind: () => bindUdpPort({ host, port: 0 }),
  }
}
