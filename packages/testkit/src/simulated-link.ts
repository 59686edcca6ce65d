import type { ErrorCode, HostPort, Random, Scheduler } from '@nodosum/kernel'

/** Network conditions for connections. Changes apply to data sent afterwards. */
export interface PathQuality {
  /** One-way delay in milliseconds. */
  readonly delayMs: number
  /** Maximum extra delay per segment, in milliseconds. Each stream stays in order. */
  readonly jitterMs: number
  /** Share of segments that are lost, 0 to 1. Each is retransmitted after `resendMs`. */
  readonly loss: number
  readonly resendMs: number
  /** Probability (0 to 1) that a segment stalls its direction of the connection for `stallMs`. */
  readonly stallRate: number
  readonly stallMs: number
  /** Bandwidth of each direction of a connection. Excess data is queued in order. */
  readonly bytesPerMs: number
  /** Data is split into segments of 1 to this many bytes, regardless of chunk boundaries. */
  readonly segmentBytesMax: number
  /** Breaks a connection after exactly this many stream bytes have arrived, counting both directions. */
  readonly breakAfterBytes: number
}

/** A unit of data sent between the ends of a connection. */
export type Segment =
  /** Handshake: the dialer's hello, the acceptor's reply, and the dialer's certificate. */
  | {
      readonly kind: 'hello' | 'welcome' | 'finish'
      readonly protocol: string
      readonly chain: readonly Uint8Array[]
      readonly windowBytes: number
      readonly idleTimeoutMs: number
    }
  /** The handshake failed for this reason. */
  | { readonly kind: 'refuse'; readonly code: ErrorCode; readonly words: string }
  | { readonly kind: 'data'; readonly stream: number; readonly bytes: Uint8Array }
  | { readonly kind: 'end'; readonly stream: number }
  | { readonly kind: 'reset'; readonly stream: number; readonly code: number }
  /** Flow control: the reader has consumed this many more bytes. */
  | { readonly kind: 'credit'; readonly stream: number; readonly bytes: number }
  /** Acknowledges a segment, and echoes the time at which it was sent. */
  | { readonly kind: 'ack'; readonly sentMs: number }
  | { readonly kind: 'ping' | 'pong'; readonly number: number }
  | { readonly kind: 'alive' }
  | { readonly kind: 'close'; readonly code: number; readonly reason: string }
  /** Bytes that are not part of the protocol. */
  | { readonly kind: 'noise'; readonly bytes: Uint8Array }

/** The receiver at one end of a link. */
export interface LinkEnd {
  receive(segment: Segment, sentMs: number): void
  /** Called when the network breaks the connection. */
  broken(): void
}

/** State shared by all links. `SimulatedMesh` implements it. */
export interface LinkPath {
  readonly quality: PathQuality
  readonly counters: { lost: number; stalls: number; broken: number }
  reaches(from: HostPort, to: HostPort): boolean
}

interface Lane {
  readonly queue: { readonly segment: Segment; readonly sentMs: number }[]
  /** The number of queued segments that are waiting for a blocked path to reopen. */
  held: number
  lastMs: number
}

/** Per-segment overhead of headers and tags, in bytes. */
const overheadBytes = 40

/** Whether the receiver acknowledges this segment. */
export function asksForAck({ kind }: Segment): boolean {
  return kind === 'data' || kind === 'end' || kind === 'reset' || kind === 'alive'
}

/** The wire size of a segment. Control segments count as 8 bytes plus overhead. */
export function sizeOf(segment: Segment): number {
  return overheadBytes + (segment.kind === 'data' ? segment.bytes.length : 8)
}

/** The reliable link under one connection: ordered per stream, and delayed according to the path quality. */
export class SimulatedLink {
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #path: LinkPath
  readonly #addresses: readonly [HostPort, HostPort]
  readonly #ends: [LinkEnd | null, LinkEnd | null] = [null, null]
  readonly #lanes: readonly [Map<number, Lane>, Map<number, Lane>] = [new Map(), new Map()]
  readonly #stalledMs: [number, number] = [0, 0]
  /** The time until which each direction is busy transmitting. */
  readonly #busyMs: [number, number] = [0, 0]
  #arrivedBytes = 0
  #isBroken = false

  constructor(
    path: LinkPath,
    scheduler: Scheduler,
    random: Random,
    addresses: readonly [HostPort, HostPort],
  ) {
    this.#path = path
    this.#scheduler = scheduler
    this.#random = random
    this.#addresses = addresses
  }

  get quality(): PathQuality {
    return this.#path.quality
  }

  /** Whether either end is on this host. */
  touches(host: string): boolean {
    return this.#addresses.some((address) => address.host === host)
  }

  /** Whether both ends have detached. */
  get isDetached(): boolean {
    return this.#ends[0] === null && this.#ends[1] === null
  }

  /** Side 0 is the dialer, side 1 the acceptor. If `end` is null, arriving segments are dropped. */
  attach(side: 0 | 1, end: LinkEnd | null): void {
    this.#ends[side] = end
  }

  /** @returns the number of times the segment was lost and retransmitted */
  send(side: 0 | 1, segment: Segment): number {
    if (this.#isBroken) return 0
    const lanes = this.#lanes[side]
    const key = 'stream' in segment ? segment.stream : -1
    const lane = lanes.getOrInsert(key, { queue: [], held: 0, lastMs: 0 })
    lane.queue.push({ segment, sentMs: this.#scheduler.nowMs() })
    return this.#transmit(side, key, lane)
  }

  /** Resends held segments, because the path may be open again. */
  retry(): void {
    for (const side of [0, 1] as const) {
      for (const [key, lane] of this.#lanes[side]) {
        const held = lane.held
        lane.held = 0
        for (let count = 0; count < held; count += 1) this.#transmit(side, key, lane)
      }
    }
  }

  /** Breaks the link: notifies both ends and drops all segments in transit. */
  break(): void {
    if (this.#isBroken) return
    this.#isBroken = true
    this.#path.counters.broken += 1
    for (const lanes of this.#lanes) lanes.clear()
    for (const side of [0, 1] as const) {
      this.#scheduler.after(0, () => this.#ends[side]?.broken())
    }
  }

  #isOpen(side: 0 | 1): boolean {
    return this.#path.reaches(this.#addresses[side], this.#addresses[1 - side] as HostPort)
  }

  #transmit(side: 0 | 1, key: number, lane: Lane): number {
    if (!this.#isOpen(side)) {
      lane.held += 1
      return 0
    }
    const { delayMs, jitterMs, loss, resendMs, stallRate, stallMs, bytesPerMs } = this.#path.quality
    const nowMs = this.#scheduler.nowMs()
    const last = lane.queue[lane.queue.length - 1] as { readonly segment: Segment }
    const leftMs = Math.max(nowMs, this.#busyMs[side]) + sizeOf(last.segment) / bytesPerMs
    this.#busyMs[side] = leftMs
    let atMs = leftMs + delayMs + (jitterMs === 0 ? 0 : this.#random.float() * jitterMs)
    let losses = 0
    while (loss > 0 && losses < lossesMax && this.#random.float() < loss) losses += 1
    this.#path.counters.lost += losses
    if (stallRate > 0 && this.#random.float() < stallRate) {
      this.#stalledMs[side] = nowMs + stallMs
      this.#path.counters.stalls += 1
    }
    atMs = Math.max(atMs + losses * resendMs, this.#stalledMs[side], lane.lastMs)
    lane.lastMs = atMs
    this.#scheduler.after(atMs - nowMs, () => this.#arrive(side, key, lane))
    return losses
  }

  /** Delivers the oldest queued segment, whichever segment's timer fired, so that order is preserved. */
  #arrive(side: 0 | 1, key: number, lane: Lane): void {
    if (this.#isBroken) return
    if (!this.#isOpen(side)) {
      lane.held += 1
      return
    }
    const next = lane.queue.shift()
    if (next === undefined) return
    if (lane.queue.length === 0) this.#lanes[side].delete(key)
    const { segment, sentMs } = next
    const end = this.#ends[1 - side] ?? null
    if (segment.kind !== 'data') {
      end?.receive(segment, sentMs)
      return
    }
    const left = this.#path.quality.breakAfterBytes - this.#arrivedBytes
    if (segment.bytes.length < left) {
      this.#arrivedBytes += segment.bytes.length
      end?.receive(segment, sentMs)
      return
    }
    const bytes = segment.bytes.subarray(0, Math.max(0, left))
    this.#arrivedBytes += bytes.length
    if (bytes.length > 0) end?.receive({ ...segment, bytes }, sentMs)
    this.break()
  }
}

/** Maximum losses per segment, so that a loss rate of 1 cannot loop forever. */
const lossesMax = 20
