import { BaseStreamTable, NodosumError } from '@nodosum/kernel'
import { layerCodes } from '../core/close-codes.ts'
import type { H2Settings } from '../options.ts'
import { cancelCode, type EngineSession, type RequestedStream } from '../ports.ts'
import type { ControlFrame } from '../wire/control-frame.ts'
import { streamOfPath, streamPath } from '../wire/request-path.ts'
import { H2Stream, type StreamOwner } from './h2-stream.ts'

export interface StreamTableOptions {
  readonly isDialer: boolean
  readonly limits: H2Settings
  readonly sendControl: (frame: ControlFrame) => void
  /** Called when a stream has passed bytes to HTTP/2. */
  readonly onWrite: (bytes: number) => void
  /** Called when HTTP/2 holds no such bytes any more. */
  readonly onFlushed: () => void
  /** Called when data has been written to the socket. */
  readonly onProgress: () => void
  readonly onCallbackFailed: (error: unknown) => void
  /** Called when the peer violates the protocol. */
  readonly onViolation: (what: string) => void
  /** Called when the dialer resets an HTTP/2 stream, which only the acceptor may do. */
  readonly onWithdrawn: () => void
  /** Called when HTTP/2 cannot open any more streams on this connection. */
  readonly onExhausted: () => void
  /** Called when a peer stream is rejected because of `streamsMax`. */
  readonly onRefused: () => void
}

/** Limit on open streams plus orphaned HTTP/2 streams, as a multiple of `streamsMax`. */
const orphansFactor = 2

/**
 * Limit on the unsent bytes that HTTP/2 holds for all streams, which it joins into one write. It is twice Linux's
 * largest send buffer, so it does not slow a link. Beyond it, each stream passes one frame at a time: streams that
 * flow control has blocked may fill the limit, and must not stop the others.
 */
const unsentBytesMax = 8 * 1024 * 1024

/**
 * The streams of one connection. Only the dialer can open an HTTP/2 stream, so the acceptor asks for one over
 * the control stream. Streams therefore have their own ids: even for the dialer's, odd for the acceptor's.
 *
 * Resets also use the control stream, since RST_STREAM reserves some codes. Only the acceptor then closes the
 * HTTP/2 stream, because a server treats many RST_STREAM frames from a client as an attack.
 */
export class StreamTable extends BaseStreamTable<H2Stream> implements StreamOwner {
  readonly writeBufferBytes: number
  readonly coalesceBytes: number
  readonly #options: StreamTableOptions
  #session: EngineSession | null = null
  #orphans = 0
  #unsentBytes = 0
  #nextLocalId: number

  constructor(options: StreamTableOptions) {
    super(options.limits, options.onCallbackFailed)
    this.#options = options
    this.writeBufferBytes = options.limits.writeBufferBytes
    this.coalesceBytes = options.limits.coalesceBytes
    this.#nextLocalId = options.isDialer ? 0 : 1
  }

  get bufferedBytes(): number {
    let sum = 0
    for (const stream of this.streams.values()) sum += stream.bufferedBytes
    return sum
  }

  /** True while HTTP/2 holds bytes that have not reached the socket. */
  get hasUnsentBytes(): boolean {
    return this.#unsentBytes > 0
  }

  get isCongested(): boolean {
    return this.#unsentBytes >= unsentBytesMax
  }

  /** Attaches the session once the connection is open. */
  use(session: EngineSession): void {
    this.#session = session
  }

  /** Throws ERR_NODOSUM_LIMIT_STREAMS at the local limit. */
  open(): H2Stream {
    const { streamsMax } = this
    if (this.#isFull()) {
      throw new NodosumError(
        'ERR_NODOSUM_LIMIT_STREAMS',
        `too many streams on this connection (layers.h2.streamsMax is ${streamsMax}): end some, ` +
          'or reuse streams',
        { details: { streamsMax } },
      )
    }
    const stream = new H2Stream(this.#nextLocalId, this)
    this.#nextLocalId += 2
    this.streams.set(stream.id, stream)
    return stream
  }

  /** Handles a request from the dialer: either a new stream, or one that this end asked it to open. */
  requested(engine: RequestedStream, path: string): void {
    const id = streamOfPath(path)
    const known = id === undefined ? undefined : this.streams.get(id)
    const isOwn = id !== undefined && id % 2 === 1
    if (id === undefined || (known === undefined) === isOwn) {
      // The id is local but unknown, so this end has already reset the stream.
      engine.close(cancelCode)
      if (!isOwn) this.#options.onViolation(`requested an invalid stream: ${path}`)
      return
    }
    engine.respond({ ':status': 200 }, { sendDate: false })
    if (known !== undefined) {
      known.attach(engine)
    } else if (this.#isFull()) {
      this.#refuse(id)
      engine.close(cancelCode)
    } else {
      const stream = new H2Stream(id, this)
      this.streams.set(id, stream)
      stream.attach(engine)
      this.emitStream(stream)
    }
  }

  handleControlFrame({ kind, stream: id, code }: ControlFrame): void {
    const known = this.streams.get(id)
    if (kind === 'reset') {
      if (known === undefined) return
      known.destroy(code)
      if (!this.#options.isDialer) known.cancel()
    } else if (!this.#options.isDialer || id % 2 === 0 || known !== undefined) {
      this.#options.onViolation(`asked to open the invalid stream ${id}`)
    } else if (this.#isFull()) {
      this.#refuse(id)
    } else {
      const stream = new H2Stream(id, this)
      this.streams.set(id, stream)
      this.start(stream)
      this.emitStream(stream)
    }
  }

  /** Delivers received data to every stream that is being read. */
  drain(): void {
    for (const stream of [...this.streams.values()]) stream.drain()
  }

  override destroyAll(code: number): void {
    this.#session = null
    super.destroyAll(code)
  }

  start(stream: H2Stream): void {
    if (this.#session === null) return
    if (!this.#options.isDialer) {
      this.#options.sendControl({ kind: 'open', stream: stream.id, code: 0 })
      return
    }
    const engine = this.#session.request(streamPath(stream.id))
    // Null when the session has just ended or has exhausted its 2^30 stream ids.
    if (engine === null) this.#options.onExhausted()
    else stream.attach(engine)
  }

  sendReset(stream: H2Stream, code: number): void {
    if (this.#session === null) return
    this.#options.sendControl({ kind: 'reset', stream: stream.id, code })
    if (!this.#options.isDialer) stream.cancel()
  }

  countUnsent(change: number): void {
    this.#unsentBytes += change
    if (change > 0) this.#options.onWrite(change)
    else if (change < 0 && this.#unsentBytes === 0) this.#options.onFlushed()
  }

  progressed(): void {
    this.#options.onProgress()
  }

  cutOff(): boolean {
    // Report this later: the session may be closing, and its close reason should take precedence.
    if (!this.#options.isDialer) setImmediate(this.#options.onWithdrawn)
    return this.#options.isDialer
  }

  orphaned(change: 1 | -1): void {
    this.#orphans += change
  }

  #isFull(): boolean {
    const { size, streamsMax } = this
    return size >= streamsMax || size + this.#orphans >= streamsMax * orphansFactor
  }

  #refuse(id: number): void {
    this.#options.onRefused()
    this.#options.sendControl({ kind: 'reset', stream: id, code: layerCodes.streamRefused })
  }
}
