import { type BootId, type HostPort, type NodeId, newBootId, type Random } from '@nodosum/kernel'
import {
  type DiagnosticIdentity,
  diagnosticPing,
  diagnosticReply,
  diagnosticResponder,
} from '../core/diagnostic-ping.ts'
import type { PacketPort, Seal } from '../ports.ts'

/** The results of pinging an address with small and large UDP packets. */
export interface Echo {
  /** Whether the peer responded to packets of about 100 bytes. */
  readonly small: boolean
  /** Whether the peer responded to maximum-size packets. */
  readonly large: boolean
}

export interface PingDependencies {
  readonly cluster: DiagnosticIdentity['cluster']
  readonly random: Random
  /** Creates the gossip seal of a process with these names. */
  sealOf(name: NodeId, bootId: BootId): Pick<Seal, 'seal' | 'open'>
  /** Binds a free port to send from. */
  bind(): Promise<PacketPort & { close(): Promise<void> }>
}

/** Number of pings to send, because even a healthy network may lose one. */
const tries = 3
const retryMs = 300
const waitMs = 1_200

/** A throwaway identity that has the gossip key but matches no member's id or boot id. */
function createPingIdentity(
  deps: PingDependencies,
): DiagnosticIdentity & { seal: Pick<Seal, 'seal' | 'open'> } {
  const { cluster, random } = deps
  const bootId = newBootId(random)
  const nodeId = `knock-${bootId.slice(0, 16)}` as NodeId
  const seal = deps.sealOf(nodeId, bootId)
  return { cluster, nodeId, bootId, seal }
}

/** Pings a node with small and large packets. The node responds only if the gossip key matches. */
export async function pingUdp(address: HostPort, dependencies: PingDependencies): Promise<Echo> {
  const [small, large] = await Promise.all([
    isAnswered(false, address, dependencies),
    isAnswered(true, address, dependencies),
  ])
  return { small, large }
}

/** Uses one socket per packet size, because a response does not say which ping it answers. */
async function isAnswered(
  isLarge: boolean,
  address: HostPort,
  dependencies: PingDependencies,
): Promise<boolean> {
  const { seal, ...sender } = createPingIdentity(dependencies)
  const udp = await dependencies.bind()
  const { promise, resolve } = Promise.withResolvers<boolean>()
  udp.onPacket = (bytes) => {
    const content = seal.open(bytes)
    if (content !== undefined && diagnosticResponder(content) !== null) resolve(true)
  }
  const send = (): void => udp.send(seal.seal(diagnosticPing(sender, isLarge)), address)
  const timers = Array.from({ length: tries }, (_, at) => setTimeout(send, retryMs * at))
  timers.push(setTimeout(resolve, waitMs, false))
  try {
    return await promise
  } finally {
    for (const timer of timers) clearTimeout(timer)
    await udp.close()
  }
}

/** Responds to diagnostic pings on a port where no node is running. */
export function respondToPings(udp: PacketPort, dependencies: PingDependencies): void {
  const self = createPingIdentity(dependencies)
  udp.onPacket = (bytes, from) => {
    const content = self.seal.open(bytes)
    const answer = content === undefined ? null : diagnosticReply(content, self)
    if (answer !== null) udp.send(self.seal.seal(answer), from)
  }
}
