import { frameBytesMax, frameType } from '../wire/frame.ts'
import { FrameDecoder, type FrameSink } from '../wire/frame-decoder.ts'
import { decodeOpen, type Open } from '../wire/open.ts'
import type { ReceiveHost, ReceiveStream } from './receive-stream.ts'
import type { ConnectionState } from './session-types.ts'

/** Callbacks from a `StreamReader` to its session. */
export interface ReaderHost extends ReceiveHost {
  /** The stream with this number; undefined when the peer has not opened it. */
  incoming(stream: number): ReceiveStream | undefined
  /** Whether this end has refused the lane with this number. */
  isRefused(stream: number): boolean
  /** Handles an OPEN frame. Returns null if the lane is refused. */
  opened(open: Open): ReceiveStream | null
  /** Handles a connection-level frame. */
  connectionFrame(type: number, bytes: Uint8Array, start: number, end: number): void
  /** Bytes have arrived on a lane. */
  arrived(connection: ConnectionState): void
  /** Reports a protocol violation by the peer. */
  broken(what: string): void
}

/** Reads one byte stream of one connection and passes its frames to the lane they belong to. */
export class StreamReader implements FrameSink {
  /** The lane; null before its first frame. */
  stream: ReceiveStream | null
  /** The tunnel header, if the byte stream is a tunnel. Its consumer must call `takeRest` first. */
  tunnelHead: Uint8Array | null = null
  readonly #decoder: FrameDecoder
  #isRefused = false
  /** Bytes received before the first complete frame. ACKs include them only if the stream is a lane. */
  #uncountedBytes = 0
  readonly #isControl: boolean
  readonly #connection: ConnectionState
  readonly #host: ReaderHost

  /** @param stream null if the first frame identifies the lane */
  constructor(host: ReaderHost, connection: ConnectionState, stream: ReceiveStream | null) {
    this.#host = host
    this.#connection = connection
    this.stream = stream
    this.#isControl = stream !== null
    this.#decoder = new FrameDecoder({ frameBytesMax, sink: this })
  }

  /** Whether this end has refused the lane, so that its byte stream can be reset. */
  get isRefused(): boolean {
    return this.#isRefused || this.stream?.receiver === null
  }

  /** Returns the bytes received after the tunnel header. Call it once. */
  takeRest(): Uint8Array[] {
    return this.#decoder.takeHeld()
  }

  push(chunk: Uint8Array): void {
    const connection = this.#connection
    if (connection.isFenced) return
    this.#decoder.push(chunk)
    // A handler may have moved the session to another connection.
    if (connection.isFenced) return
    if (!this.#isControl) {
      this.#uncountedBytes += chunk.length
      if (this.stream !== null || this.#isRefused) {
        connection.arrivedBytes += this.#uncountedBytes
        this.#uncountedBytes = 0
        this.#host.arrived(connection)
      }
    }
    const { problem } = this.#decoder
    if (problem !== null) return this.#host.broken(problem)
    const stream = this.stream
    if (stream === null) return
    this.#host.handedOn(stream)
    if (this.#isControl) return
    // The last frame may start below the credit limit and end above it.
    const most = stream.grantedBytes + frameBytesMax + 4
    if (stream.handedOnBytes + this.#decoder.heldBytes > most) {
      this.#host.broken('the peer exceeded its flow-control credit')
    }
  }

  frame(
    type: number,
    flags: number,
    stream: number,
    sequence: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    // A lane may keep the frames that had arrived when its connection ended.
    if (this.#connection.isFenced && this.stream?.decoder !== this.#decoder) return true
    if (sequence === 0) {
      // Only the first frame of a byte stream opens a tunnel.
      if (type === frameType.tunnel && stream === 0 && this.stream === null && !this.#isRefused) {
        this.tunnelHead = bytes.slice(start, end)
        this.#decoder.pause()
      } else if (stream === 0) this.#host.connectionFrame(type, bytes, start, end)
      else this.#host.broken('a lane frame has no sequence number')
      return true
    }
    let lane = this.stream
    if (lane === null) {
      if (this.#isRefused) return true
      lane = this.#bind(type, stream, bytes, start, end)
      if (lane === null) return true
      if (lane.isPaused) return false
    }
    if (stream !== lane.stream) {
      this.#host.broken('a byte stream carries frames of another lane')
      return true
    }
    const { frameBytes } = this.#decoder
    const problem = lane.take(type, flags, sequence, bytes, start, end, frameBytes)
    if (problem !== null) this.#host.broken(problem)
    return true
  }

  /** Binds the byte stream to the existing or new lane that its first frame names. */
  #bind(
    type: number,
    stream: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): ReceiveStream | null {
    let found = stream === 0 ? undefined : this.#host.incoming(stream)
    if (this.#host.isRefused(stream)) {
      this.#isRefused = true
      return null
    }
    if (found === undefined) {
      const open = type === frameType.open ? decodeOpen(bytes.subarray(start, end)) : null
      if (open === null || open.stream !== stream) {
        this.#host.broken('a lane does not start with OPEN')
        return null
      }
      found = this.#host.opened(open) ?? undefined
      if (found === undefined) {
        this.#isRefused = true
        return null
      }
    }
    this.stream = found
    found.decoder = this.#decoder
    return found
  }
}
