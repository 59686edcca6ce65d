import { type PacketSize, packetBytesSafe } from '../core/packet-size.ts'
import type { EngineConnection } from '../ports.ts'
import type { ConnectionMeter } from './connection-meter.ts'
import type { Outlet } from './outlet.ts'
import type { FlushResult, PacketSender } from './packet-sender.ts'
import { PathProbes } from './path-probes.ts'
import type { PathSizes } from './path-sizes.ts'

export interface PacketFlowOptions {
  readonly engine: EngineConnection
  readonly outlet: Outlet
  readonly sender: PacketSender
  readonly pathSizes: PathSizes
  readonly meter: ConnectionMeter
  readonly nowMs: number
}

/** Maximum packets per connection and event loop turn, so that no connection starves the others. */
const packetsPerTurnMax = 64
/** Write budget per turn, in packets. It is just below `packetsPerTurnMax`, so one flush usually suffices. */
const writtenPacketsPerTurn = 60
/** For this long after a large packet is sent, packet loss may mean that the size is too large. */
const largeSuspectMs = 10_000
/** Reading the loss count is costly. Lost packets are resent, so a size that is too large soon meets both limits. */
const lossCheck = { intervalMs: 1_000, largeFlushes: 4 }

/** Controls how many packets a connection sends per turn, and their size. */
export class PacketFlow {
  /** False while the engine may hold packets that the last turn could not send. */
  isEmpty = true
  readonly #options: PacketFlowOptions
  readonly #size: PacketSize
  #probes: PathProbes | null = null
  #suspectUntilMs: number = Number.NEGATIVE_INFINITY
  #nextLossCheckMs: number = Number.NEGATIVE_INFINITY
  /** Flushes with a packet above the safe size since the last check for losses. */
  #largeFlushes = 0

  constructor(options: PacketFlowOptions) {
    this.#options = options
    this.#size = options.pathSizes.open(options.outlet.remote, options.nowMs)
  }

  /** Bytes that streams may pass to the engine in one turn. */
  get writeBudgetBytes(): number {
    return this.#size.bytes * writtenPacketsPerTurn
  }

  /** When to call `step`. */
  get deadlineMs(): number {
    return this.#probes?.deadlineMs ?? Number.POSITIVE_INFINITY
  }

  /** Starts path probing once the handshake is complete. */
  open(): void {
    const { engine, pathSizes, outlet } = this.#options
    this.#probes = new PathProbes({
      engine,
      size: this.#size,
      sendOne: (bytesMax) => this.#send(1, bytesMax).bytes,
      onChanged: (bytes) => pathSizes.remember(outlet.remote, bytes),
    })
  }

  /** Call just before the engine's timer fires. */
  timedOut(nowMs: number): void {
    if (nowMs < this.#suspectUntilMs) this.#probes?.timedOut(nowMs)
  }

  /** Reads the peer's path probes and replies. Call it after datagrams have arrived. */
  read(nowMs: number): void {
    this.#probes?.read(nowMs)
  }

  /** Sends a path probe if one is due. Call it before producing other packets. */
  step(nowMs: number): void {
    if (this.#probes === null) return
    const { meter } = this.#options
    if (this.#largeFlushes >= lossCheck.largeFlushes && nowMs >= this.#nextLossCheckMs) {
      this.#nextLossCheckMs = nowMs + lossCheck.intervalMs
      this.#largeFlushes = 0
      this.#probes.lost(meter.lostPackets, nowMs)
    }
    if (nowMs >= this.#probes.deadlineMs) this.#probes.step(nowMs, meter.reading(nowMs).rttMs)
  }

  /** Sends the engine's pending packets, up to the limit for one turn. */
  flush(nowMs: number): void {
    const { complete, largestBytes } = this.#send(packetsPerTurnMax, this.#size.bytes)
    this.isEmpty = complete
    if (largestBytes <= packetBytesSafe) return
    this.#largeFlushes += 1
    this.#suspectUntilMs = nowMs + largeSuspectMs
  }

  #send(packetsMax: number, packetBytes: number): FlushResult {
    const { sender, engine, outlet, meter } = this.#options
    const result = sender.flush(engine, outlet, packetsMax, packetBytes)
    meter.sent(result)
    return result
  }
}
