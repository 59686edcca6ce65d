import type { HostPort, Random, Scheduler } from '@nodosum/kernel'
import { formatHostPort } from '@nodosum/kernel/internal'
import type { PortAnswer } from '@nodosum/membership'
import {
  type LinkQuality,
  type SimulatedMesh,
  type SimulatedNetwork,
  type SimulatedProcess,
  simulatedMesh,
  simulatedNetwork,
} from '@nodosum/testkit'
import { simulatedIdentity } from '@nodosum/testkit/internal'
import { ConnectionPool, type UdpPort } from '@nodosum/transport'
import { Cleanup } from '../wiring/cleanup.ts'
import { type Network, type NetworkParts, oneOffQueries } from '../wiring/system-network.ts'
import { testAuthority } from './test-credentials.ts'

/** Conditions of the simulated network. */
export interface NetworkQuality {
  /** One-way delay, in milliseconds. */
  readonly delayMs?: number | undefined
  /** Maximum extra random delay, in milliseconds. */
  readonly jitterMs?: number | undefined
  /** Share of lost packets, 0 to 1. Connections retransmit lost data. */
  readonly loss?: number | undefined
  /** Share of packets that arrive twice, 0 to 1. Does not affect connections. */
  readonly duplication?: number | undefined
  /** Share of packets that are delayed by 50 ms, 0 to 1. Connections keep their order. */
  readonly reordering?: number | undefined
}

/** Simulates packets and connections, with the same faults for both. */
export class MemoryNetwork {
  readonly packets: SimulatedNetwork
  readonly mesh: SimulatedMesh
  /** Listening addresses of running processes, including paused ones. */
  readonly #listening = new Set<string>()

  constructor(scheduler: Scheduler, random: Random, quality: NetworkQuality) {
    this.packets = simulatedNetwork({ scheduler, random: random.stream('packets') })
    this.mesh = simulatedMesh({ scheduler, random: random.stream('connections') })
    this.setQuality(quality)
  }

  setQuality({ delayMs, jitterMs, loss, duplication, reordering }: NetworkQuality): void {
    const quality: Partial<LinkQuality> = {
      ...(delayMs !== undefined && { delayMs }),
      ...(jitterMs !== undefined && { jitterMs }),
      ...(loss !== undefined && { loss }),
    }
    this.packets.setQuality({
      ...quality,
      ...(duplication !== undefined && { duplication }),
      ...(reordering !== undefined && { reordering }),
    })
    this.mesh.setQuality(quality)
  }

  /** Isolates groups of hosts from each other. A host in no group reaches all hosts. */
  partition(groups: readonly (readonly string[])[]): void {
    this.heal()
    this.packets.partition(...groups)
    for (const [index, group] of groups.entries()) {
      for (const to of groups.flatMap((other, at) => (at === index ? [] : other))) {
        for (const from of group) this.mesh.cut(from, to)
      }
    }
  }

  cut(from: string, to: string): void {
    this.packets.cut(from, to)
    this.mesh.cut(from, to)
  }

  heal(): void {
    this.packets.heal()
    this.mesh.heal()
  }

  /** Opens the ports of a process. `silence` closes them without notifying peers, like `kill -9`. */
  async open(
    process: SimulatedProcess,
    dependencies: NetworkParts,
  ): Promise<{ network: Network; silence: () => void }> {
    const { listen, scheduler, random, logger } = dependencies
    const { identity, checkRevocation } = dependencies.security
    const transport = this.mesh.transport({
      address: listen,
      scheduler: process.scheduler,
      certificate: {
        uri: identity.uri,
        authority: testAuthority,
        notAfterMs: identity.notAfterMs,
      },
      authority: testAuthority,
      verifyPeer: (chain) => {
        const peer = simulatedIdentity(chain)
        checkRevocation(peer)
        return peer
      },
    })
    const cleanup = new Cleanup()
    const port = process.attach(listen.port)
    const udp = packetPort(port)
    cleanup.add(() => udp.close())
    cleanup.add(() => transport.close())
    const pool = new ConnectionPool({
      self: dependencies.self,
      transports: [transport],
      addressesOf: dependencies.addressesOf,
      expectIdentity: true,
      scheduler,
      random,
      logger,
      options: dependencies.config.layers.pool,
    })
    cleanup.add(() => pool.close())
    if (!dependencies.config.client) await pool.listen(dependencies.accept)
    const own = formatHostPort(listen)
    this.#listening.add(own)
    cleanup.add(async () => void this.#listening.delete(own))
    const network: Network = {
      udp,
      pool,
      tcpPort: listen.port,
      dialsFirst: transport.kind,
      quicProblem: null,
      ...oneOffQueries(transport, dependencies),
      overStreams: null,
      expectIdentity: true,
      checkPort: async (address) => this.#probePort(listen.host, address),
      close: async () => void (await cleanup.run()),
    }
    const silence = (): void => {
      this.#listening.delete(own)
      port.detach()
      transport.sever()
    }
    return { network, silence }
  }

  /** Simulates a TCP probe. The port of a paused process still counts as open. */
  #probePort(from: string, to: HostPort): PortAnswer {
    const isReached = this.packets.reaches(from, to.host) && this.packets.reaches(to.host, from)
    if (!isReached) return 'silent'
    return this.#listening.has(formatHostPort(to)) ? 'open' : 'refused'
  }
}

/** Adapts a simulated port to the interface of the UDP port. */
function packetPort(port: ReturnType<SimulatedProcess['attach']>): UdpPort {
  const counts = { receivedPackets: 0, receivedBytes: 0, sentPackets: 0, sentBytes: 0 }
  const udp: UdpPort = {
    address: port.address,
    sendsInFlight: 0,
    onQuic: null,
    onPacket: null,
    send: (bytes, to) => {
      counts.sentPackets += 1
      counts.sentBytes += bytes.length
      port.send(bytes, to)
    },
    stats: () => ({ ...counts, sendErrors: 0, ignoredPackets: 0, droppedBySystem: null }),
    close: async () => port.detach(),
  }
  port.onPacket = (bytes, from) => {
    counts.receivedPackets += 1
    counts.receivedBytes += bytes.length
    udp.onPacket?.(bytes, from)
  }
  return udp
}
