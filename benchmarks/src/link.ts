/** A network link with an MTU of 1,500 bytes: two network namespaces, joined by a veth pair. */
import { readFileSync } from 'node:fs'
import { makeNetwork, type Network } from '../../chaos/src/network-namespaces.ts'

/**
 * `offload` is the default of veth and of server network cards: TCP hands the device up to 64 KiB at a time.
 * With `no-offload`, the kernel builds and receives every TCP packet separately. Node.js cannot offload UDP.
 */
export type LinkKind = 'offload' | 'no-offload'

/** The packets that one namespace has sent since it was created. */
export interface SentPackets {
  readonly udp: number
  readonly tcp: number
}

let linksOpened = 0

/** @throws without permission to create network namespaces */
export function openLink(kind: LinkKind): Network {
  // An interface name has at most 15 characters.
  const network = makeNetwork(`nb${process.pid.toString(36)}x${linksOpened++}`, 1)
  const remove = (): void => {
    process.off('exit', remove)
    network.remove()
  }
  process.once('exit', remove)
  const settings = ['mtu', '1500', ...(kind === 'no-offload' ? ['gso_max_segs', '1'] : [])]
  for (const side of [0, 1]) {
    // A broker shares the receiver's namespace, so its second hop is that namespace's loopback.
    for (const device of [network.cable(side), 'lo']) {
      network.configure(side, 'ip', 'link', 'set', device, ...settings)
    }
  }
  return { ...network, remove }
}

/** Returns why this process cannot create a link, or null if it can. */
export function linkProblem(): string | null {
  try {
    openLink('offload').remove()
    return null
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

/** Reads the kernel's counters for the namespace of a process. They show which transport carries a link. */
export function sentPackets(pid: number): SentPackets {
  const lines = readFileSync(`/proc/${pid}/net/snmp`, 'utf8').split('\n')
  const counter = (protocol: string, name: string): number => {
    const [names = [], values = []] = lines
      .filter((line) => line.startsWith(`${protocol}:`))
      .map((line) => line.split(' '))
    return Number(values[names.indexOf(name)])
  }
  return { udp: counter('Udp', 'OutDatagrams'), tcp: counter('Tcp', 'OutSegs') }
}

/** Describes the packets that carried `count` messages between two readings. */
export function packetStats(
  before: SentPackets,
  after: SentPackets,
  count: number,
): { udpPercent: number; packetsPerMessage: number } {
  const udp = after.udp - before.udp
  const all = udp + after.tcp - before.tcp
  return { udpPercent: (100 * udp) / all, packetsPerMessage: all / count }
}
