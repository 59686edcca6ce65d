import type { EngineConnection, EngineStats } from '../ports.ts'

/** Path statistics from the engine. */
export interface EngineReading {
  readonly rttMs: number
  readonly congestionWindowBytes: number
  readonly lostPackets: number
}

/** Readings are cached because iterating the engine's paths takes 9 µs. */
const betweenReadingsMs = 1_000

/**
 * Statistics of a connection. Sent traffic is counted here. Received traffic comes from the engine, because
 * any host that has seen the connection id can send datagrams to it, and the engine silently drops those it
 * cannot decrypt.
 *
 * If forged datagrams counted, they could delay keep-alives or hide a stall from the pool.
 */
export class ConnectionMeter {
  sentBytes = 0
  sentPackets = 0
  readonly #engine: EngineConnection
  #reading: EngineReading = { rttMs: 0, congestionWindowBytes: 0, lostPackets: 0 }
  #readMs: number = Number.NEGATIVE_INFINITY
  #heardPackets = 0
  #counters: EngineStats | null = null

  constructor(engine: EngineConnection) {
    this.#engine = engine
  }

  /** The engine's counters. They are cached, because the binding builds an object of many fields for each read. */
  get counters(): EngineStats {
    this.#counters ??= this.#engine.stats()
    return this.#counters
  }

  /** Call this when the engine has processed a datagram or a timeout, which alone change its counters. */
  changed(): void {
    this.#counters = null
  }

  /** Bytes in authenticated packets from the peer. */
  get receivedBytes(): number {
    return this.counters.recvBytes
  }

  /** The current loss count. It may cost a native call, so do not read it at every flush. */
  get lostPackets(): number {
    return this.counters.lost
  }

  /** Whether a packet from the peer has arrived since the previous call. */
  hasHeardPeer(): boolean {
    const before = this.#heardPackets
    this.#heardPackets = this.counters.recv
    return this.#heardPackets > before
  }

  sent({ bytes, packets }: { readonly bytes: number; readonly packets: number }): void {
    this.sentBytes += bytes
    this.sentPackets += packets
  }

  /** Returns statistics that are at most one second old. */
  reading(nowMs: number): EngineReading {
    if (nowMs - this.#readMs < betweenReadingsMs) return this.#reading
    this.#readMs = nowMs
    const path = this.#engine.pathStats()[0]
    const { lost } = this.counters
    this.#reading = {
      rttMs: path?.rtt ?? 0,
      congestionWindowBytes: path?.cwnd ?? 0,
      lostPackets: lost,
    }
    return this.#reading
  }
}
