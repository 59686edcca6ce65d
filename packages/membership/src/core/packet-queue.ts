import type { PacketBody } from '../wire/packet.ts'
import { PacketWriter } from '../wire/packet-codec.ts'
import { commonVersion, type ProtocolRange } from '../wire/packet-versions.ts'
import type { Update } from '../wire/update.ts'
import type { AckRate } from './ack-rate.ts'
import type { MembershipCounters } from './counters.ts'
import { type Dissemination, retransmitLimit } from './dissemination.ts'
import type { Effect, PacketAddress } from './effects.ts'
import type { Entry } from './entry.ts'
import { clusterTagsOf } from './hash.ts'
import { addressOf } from './member.ts'
import type { MemberTable } from './member-table.ts'

/** Effects queued for `poll`. */
class EffectQueue {
  #effects: Effect[] = []
  #at = 0

  push(effect: Effect): void {
    this.#effects.push(effect)
  }

  poll(): Effect | undefined {
    const effect = this.#effects[this.#at]
    if (effect === undefined) {
      this.#effects = []
      this.#at = 0
      return undefined
    }
    this.#at += 1
    return effect
  }
}

/** The recipient of a packet: a member, or an address. */
export type Recipient =
  Entry | (PacketAddress & { readonly version?: number; readonly isStranger?: boolean })

interface PacketQueueDependencies {
  readonly self: Entry
  readonly protocol: ProtocolRange
  readonly broadcasts: Dissemination
  readonly table: MemberTable
  readonly counters: MembershipCounters
  readonly answers: AckRate
}

/** Builds outgoing packets and piggybacks gossip on them. */
export class PacketQueue {
  readonly effects: EffectQueue = new EffectQueue()
  formed = false
  readonly #writer = new PacketWriter()
  readonly #deps: PacketQueueDependencies
  readonly #cluster: ReturnType<typeof clusterTagsOf>

  constructor(cluster: string, deps: PacketQueueDependencies) {
    this.#cluster = clusterTagsOf(cluster)
    this.#deps = deps
  }

  isOwnCluster(high: number, low: number): boolean {
    return high === this.#cluster.clusterHigh && low === this.#cluster.clusterLow
  }

  /** Sends one packet with the updates in `first`, plus as much gossip as fits. */
  send(to: Recipient, body: PacketBody, first: readonly Update[] = []): void {
    if (isExcluded(to)) return
    this.#start(to, body)
    for (const update of first) this.#writer.add(update)
    // Retransmit more often on a lossy network.
    const limit = retransmitLimit(this.#deps.table.size) * this.#deps.answers.tries
    this.#deps.broadcasts.take(limit, (update) => this.#writer.add(update))
    this.#finish(to)
  }

  /**
   * Sends exactly these updates, in at least one and at most `packetsMax` packets.
   *
   * @returns the number of updates sent
   */
  sendAll(to: Recipient, body: PacketBody, updates: readonly Update[], packetsMax: number): number {
    if (isExcluded(to)) return 0
    let sent = 0
    let packets = 0
    do {
      this.#start(to, body)
      while (sent < updates.length && this.#writer.add(updates[sent] as Update)) sent += 1
      this.#finish(to)
      packets += 1
    } while (packets < packetsMax && sent < updates.length)
    return sent
  }

  #start(to: Recipient, body: PacketBody): void {
    this.#writer.start(
      {
        version: this.#versionFor(to),
        clusterHigh: this.#cluster.clusterHigh,
        clusterLow: this.#cluster.clusterLow,
        from: this.#deps.self.nodeId,
        fromBootTag: this.#deps.self.bootTag,
        formed: this.formed && !isStranger(to),
      },
      body,
    )
  }

  #finish(to: Recipient): void {
    const address = 'nodeId' in to ? addressOf(to) : { host: to.host, port: to.port }
    if (address === undefined) return
    const bytes = this.#writer.finish()
    this.#deps.counters.packetsSent += 1
    this.#deps.counters.bytesSent += bytes.length
    this.effects.push({ kind: 'send', to: address, bytes })
  }

  /**
   * Returns the highest packet version that both nodes support. An unknown node gets this node's highest
   * version, because it is sent only packets that every version can read.
   */
  #versionFor(to: Recipient): number {
    const { protocol } = this.#deps
    if (!('nodeId' in to)) return Math.min(to.version ?? protocol.max, protocol.max)
    return commonVersion(protocol, to.protocol) ?? protocol.max
  }
}

function isExcluded(to: Recipient): boolean {
  return 'nodeId' in to && to.excludedAs !== null
}

/** Non-members must not receive the `formed` flag; otherwise they would assume that they have joined. */
function isStranger(to: Recipient): boolean {
  return 'isStranger' in to && to.isStranger === true
}
