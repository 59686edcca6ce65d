import type { HostPort, Random, Scheduler } from '@nodosum/kernel'
import { invariant } from '@nodosum/kernel/internal'
import { LinkQualities, type LinkQuality } from './link-quality.ts'

/** The source or destination of a packet. */
export type SimulatedAddress = HostPort

/** Packet counters of a network. Assert on them to confirm that a fault occurred. */
export interface NetworkCounters {
  readonly sent: number
  readonly sentBytes: number
  readonly delivered: number
  readonly lost: number
  readonly duplicated: number
  /** Packets delayed so that later ones overtake them. */
  readonly reordered: number
  readonly tooLarge: number
  /** Packets dropped by a `cut` or `partition`. */
  readonly blocked: number
  /** Packets sent to an address with no listener. */
  readonly unreachable: number
  /** Packets dropped because the `packetsInFlightMax` limit was reached. */
  readonly overflowed: number
}

/** A simulated UDP socket. Implements membership's packet port. */
export interface SimulatedPort {
  readonly address: SimulatedAddress
  onPacket: ((bytes: Uint8Array, from: SimulatedAddress) => void) | null
  send(bytes: Uint8Array, to: SimulatedAddress): void
  /** Unbinds the port, so that it neither sends nor receives, as if the process had exited. */
  detach(): void
}

/** Delivers packets between simulated hosts, with delays and losses. */
export interface SimulatedNetwork {
  readonly counters: NetworkCounters
  /** Called for each delivered packet, just before the receiver's `onPacket`. */
  onDelivery: ((bytes: Uint8Array, from: SimulatedAddress, to: SimulatedAddress) => void) | null
  /** Binds a port. The address must be unused. */
  attach(address: SimulatedAddress): SimulatedPort
  /** Changes the quality of the whole network, for packets that are sent from now on. */
  setQuality(quality: Partial<LinkQuality>): void
  /** Overrides the quality of the link from `from` to `to`, one way only. Null removes the override. */
  setLink(from: string, to: string, quality: Partial<LinkQuality> | null): void
  /**
   * Adds conditions for packets that leave (`egress`) or enter (`ingress`) a host, on top of their link's
   * quality: losses compound and delays add up. Null removes them.
   */
  setHost(host: string, direction: 'egress' | 'ingress', quality: Partial<LinkQuality> | null): void
  /** Stops packets from one host to another, in this direction only. */
  cut(from: string, to: string): void
  /** Undoes one `cut` of this link; a link that was cut twice stays cut. */
  mend(from: string, to: string): void
  /**
   * Splits hosts into groups that cannot reach each other. A host in no group reaches all hosts. Replaces any
   * earlier partition.
   *
   * @returns a function that undoes this partition, unless another has replaced it
   */
  partition(...groups: readonly (readonly string[])[]): () => void
  /** Undoes every `cut` and `partition`. */
  heal(): void
  /** Whether packets from one host can reach another, given the current cuts and partition. */
  reaches(from: string, to: string): boolean
}

/**
 * Creates an unreliable packet network on simulated time. The same seed gives the same run.
 *
 * @param options.packetsInFlightMax maximum packets in flight; further ones are dropped and counted; default
 * 1,000,000
 */
export function simulatedNetwork(options: {
  scheduler: Scheduler
  random: Random
  quality?: Partial<LinkQuality>
  packetsInFlightMax?: number
}): SimulatedNetwork {
  const { scheduler, random, quality = {}, packetsInFlightMax = 1_000_000 } = options
  return new PacketNetwork(scheduler, random, quality, packetsInFlightMax)
}

class PacketNetwork implements SimulatedNetwork {
  readonly counters = {
    sent: 0,
    sentBytes: 0,
    delivered: 0,
    lost: 0,
    duplicated: 0,
    reordered: 0,
    tooLarge: 0,
    blocked: 0,
    unreachable: 0,
    overflowed: 0,
  }
  onDelivery: SimulatedNetwork['onDelivery'] = null
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #ports = new Map<string, Map<number, SimulatedPort>>()
  /** The number of active cuts on each link. */
  readonly #cuts = new Map<string, number>()
  #groups: ReadonlyMap<string, number> = new Map()
  readonly #qualities: LinkQualities
  readonly #inFlightMax: number
  #inFlight = 0

  constructor(
    scheduler: Scheduler,
    random: Random,
    quality: Partial<LinkQuality>,
    inFlightMax: number,
  ) {
    this.#scheduler = scheduler
    this.#random = random
    this.#qualities = new LinkQualities(quality)
    this.#inFlightMax = inFlightMax
  }

  attach(address: SimulatedAddress): SimulatedPort {
    const { host, port: number } = address
    const ports = this.#ports.getOrInsertComputed(host, () => new Map<number, SimulatedPort>())
    invariant(!ports.has(number), `${host}:${number} is in use`)
    const port: SimulatedPort = {
      address,
      onPacket: null,
      send: (bytes, to) => {
        if (ports.get(number) === port) this.#send(bytes, address, to)
      },
      detach: () => {
        if (ports.get(number) === port) ports.delete(number)
      },
    }
    ports.set(number, port)
    return port
  }

  setQuality(quality: Partial<LinkQuality>): void {
    this.#qualities.setBase(quality)
  }

  setLink(from: string, to: string, quality: Partial<LinkQuality> | null): void {
    this.#qualities.setLink(from, to, quality)
  }

  setHost(
    host: string,
    direction: 'egress' | 'ingress',
    quality: Partial<LinkQuality> | null,
  ): void {
    this.#qualities.setHost(host, direction, quality)
  }

  cut(from: string, to: string): void {
    const link = `${from}>${to}`
    this.#cuts.set(link, (this.#cuts.get(link) ?? 0) + 1)
  }

  mend(from: string, to: string): void {
    const link = `${from}>${to}`
    const times = this.#cuts.get(link) ?? 0
    if (times > 1) this.#cuts.set(link, times - 1)
    else this.#cuts.delete(link)
  }

  partition(...groups: readonly (readonly string[])[]): () => void {
    const split = new Map<string, number>()
    for (const [index, hosts] of groups.entries()) {
      for (const host of hosts) split.set(host, index)
    }
    this.#groups = split
    return () => {
      if (this.#groups === split) this.#groups = new Map()
    }
  }

  heal(): void {
    this.#cuts.clear()
    this.#groups = new Map()
  }

  reaches(from: string, to: string): boolean {
    if (this.#groups.size > 0) {
      const [a, b] = [this.#groups.get(from), this.#groups.get(to)]
      if (a !== undefined && b !== undefined && a !== b) return false
    }
    return this.#cuts.size === 0 || !this.#cuts.has(`${from}>${to}`)
  }

  #send(bytes: Uint8Array, from: SimulatedAddress, to: SimulatedAddress): void {
    const { counters } = this
    const quality = this.#qualities.between(from.host, to.host)
    counters.sent += 1
    counters.sentBytes += bytes.length
    // Always draw the random numbers, so that a cut does not change what happens to other packets.
    const isLost = this.#draw(quality.loss)
    const isDoubled = this.#draw(quality.duplication)
    const firstMs = this.#delayMs(quality)
    const secondMs = this.#delayMs(quality)
    if (bytes.length > quality.mtuBytes) counters.tooLarge += 1
    else if (!this.reaches(from.host, to.host)) counters.blocked += 1
    else if (isLost) counters.lost += 1
    else {
      // The sender may reuse its buffer.
      const copy = new Uint8Array(bytes)
      this.#post(copy, from, to, firstMs)
      if (!isDoubled) return
      counters.duplicated += 1
      this.#post(copy, from, to, secondMs)
    }
  }

  #draw(share: number): boolean {
    return this.#random.float() < share
  }

  #delayMs(quality: LinkQuality): number {
    const jitterMs = this.#random.float() * quality.jitterMs
    const isReordered = quality.reordering > 0 && this.#draw(quality.reordering)
    if (isReordered) this.counters.reordered += 1
    return quality.delayMs + jitterMs + (isReordered ? quality.reorderedByMs : 0)
  }

  #post(bytes: Uint8Array, from: SimulatedAddress, to: SimulatedAddress, delayMs: number): void {
    if (this.#inFlight >= this.#inFlightMax) {
      this.counters.overflowed += 1
      return
    }
    this.#inFlight += 1
    this.#scheduler.after(delayMs, () => {
      this.#inFlight -= 1
      this.#deliver(bytes, from, to)
    })
  }

  #deliver(bytes: Uint8Array, from: SimulatedAddress, to: SimulatedAddress): void {
    const port = this.#ports.get(to.host)?.get(to.port)
    if (port === undefined || port.onPacket === null) this.counters.unreachable += 1
    else {
      this.counters.delivered += 1
      this.onDelivery?.(bytes, from, to)
      port.onPacket(bytes, from)
    }
  }
}
