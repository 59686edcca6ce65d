import { BaseStreamTable, NodosumError } from '@nodosum/kernel'
import { layerCodes } from '../core/close-codes.ts'
import type { QuicSettings } from '../options.ts'
import type { EngineConnection } from '../ports.ts'
import type { PingStreams } from './ping-streams.ts'
import { QuicStream, type StreamOwner, shutDownStream } from './quic-stream.ts'
import type { ReceiveSlab } from './receive-slab.ts'
import type { UnreadBytes } from './unread-bytes.ts'

export interface StreamTableOptions {
  readonly engine: EngineConnection
  readonly isDialer: boolean
  /** Handles the first stream of each end, which is reserved for pings. */
  readonly pings: PingStreams
  readonly slab: ReceiveSlab
  readonly gatherBuffer: Buffer
  readonly limits: QuicSettings
  /** Tracks how much has been read. */
  readonly unread: UnreadBytes
  /** Schedules a turn of the connection that sends. */
  readonly schedule: () => void
  /** Schedules a turn that may only have to read. */
  readonly scheduleRead: () => void
  readonly onCallbackFailed: (error: unknown) => void
}

const nothing = new Uint8Array(0)
/** Maximum bytes read per connection and turn, so that other connections and timers still run. */
const readBudgetBytes = 1024 * 1024
/** After this many consecutive blocked streams, the whole connection is considered blocked. */
const blockedStreamsMax = 32
/** Up to this many streams are polled individually for readable data. */
const polledStreamsMax = 48
const scratchBytes = 4096
const discardReadsMax = 64

/** The streams of one connection: opens and accepts them, and serves their reads and writes fairly. */
export class StreamTable extends BaseStreamTable<QuicStream> implements StreamOwner {
  readonly engine: EngineConnection
  readonly slab: ReceiveSlab
  readonly gatherBuffer: Buffer
  bufferedBytes = 0
  /** Total bytes read from all streams. */
  readBytes = 0
  readonly #options: StreamTableOptions
  #writers: QuicStream[] = []
  #resumed: QuicStream[] = []
  #recentReader: QuicStream | null = null
  #nextLocalId: number
  #nextRemoteId: number
  /** Peer stream ids below `nextRemoteId` whose first bytes have not arrived yet. */
  readonly #skippedRemoteIds = new Set<number>()

  constructor(options: StreamTableOptions) {
    super(options.limits, options.onCallbackFailed)
    this.#options = options
    this.engine = options.engine
    this.slab = options.slab
    this.gatherBuffer = options.gatherBuffer
    // RFC 9000, section 2.1: the low bit identifies the initiator. Ids 0 and 1 are reserved for pings.
    this.#nextLocalId = options.isDialer ? 4 : 5
    this.#nextRemoteId = options.isDialer ? 5 : 4
  }

  /** Throws ERR_NODOSUM_LIMIT_STREAMS when this end's or the peer's limit is reached. */
  open(): QuicStream {
    const { streamsMax } = this
    if (this.streams.size >= streamsMax) {
      throw new NodosumError(
        'ERR_NODOSUM_LIMIT_STREAMS',
        `too many streams on this connection (layers.quic.streamsMax is ${streamsMax}): end some, ` +
          'or reuse streams',
        { details: { streamsMax } },
      )
    }
    if (this.engine.peerStreamsLeftBidi() <= 0) {
      throw new NodosumError(
        'ERR_NODOSUM_LIMIT_STREAMS',
        "the peer's stream limit for this connection is reached; end some streams first",
      )
    }
    const id = this.#nextLocalId
    // An empty write makes the engine count the stream. Nothing is sent until data or the end is written.
    this.engine.streamSend(id, nothing, false)
    this.#nextLocalId += 4
    const stream = new QuicStream(id, this)
    this.streams.set(id, stream)
    return stream
  }

  /** Reads received data. Returns false when this turn's budget ran out first. */
  read(): boolean {
    const { unread, limits } = this.#options
    if (!this.engine.isReadable()) {
      unread.read(0, 0)
      return true
    }
    let bytes = this.#readLikely()
    if (!this.engine.isReadable()) {
      this.readBytes += bytes
      unread.read(bytes, 0)
      return true
    }
    let isComplete = true
    let left = 0
    for (const id of this.engine.readable()) {
      if (this.#options.pings.owns(id)) {
        this.#options.pings.read(id)
        continue
      }
      const stream = this.streams.get(id) ?? this.#adopt(id)
      if (stream === undefined) continue
      const quantum = Math.min(limits.readTurnBytes, readBudgetBytes - bytes)
      if (!stream.isReading) {
        stream.peek()
        left += 1
      } else if (quantum <= 0) {
        left += 1
        isComplete = false
      } else {
        const received = stream.receive(quantum)
        if (received > 0) this.#recentReader = stream
        bytes += received
        if (received < quantum) continue
        left += 1
        isComplete = false
      }
    }
    this.readBytes += bytes
    unread.read(bytes, left)
    return isComplete
  }

  /**
   * Reads the streams most likely to have data, and returns the byte count. This avoids `engine.readable()`,
   * which costs as much as polling fifty streams and leaves 2 KiB of garbage that only a major GC frees.
   */
  #readLikely(): number {
    const { engine } = this
    const { pings } = this.#options
    const { readTurnBytes } = this.#options.limits
    const recent = this.#recentReader
    let bytes =
      recent !== null && engine.streamReadable(recent.id) ? recent.receive(readTurnBytes) : 0
    if (bytes > 0 && !engine.isReadable()) return bytes
    pings.readBoth()
    if (this.streams.size > polledStreamsMax) return bytes
    if (engine.streamReadable(this.#nextRemoteId)) this.#adopt(this.#nextRemoteId)
    for (const stream of this.streams.values()) {
      // After a full share of data, stop polling and use the engine's list, which serves streams fairly.
      if (bytes >= readTurnBytes) break
      if (!engine.streamReadable(stream.id)) continue
      this.#recentReader = stream
      bytes += stream.receive(readTurnBytes)
    }
    return bytes
  }

  /** Delivers the `onEnd` calls that a pause delayed; the engine has already dropped those streams. */
  settle(): void {
    if (this.#resumed.length === 0) return
    const resumed = this.#resumed
    this.#resumed = []
    for (const stream of resumed) stream.deliverEnd()
  }

  /** Passes queued bytes to the engine, round robin. Returns false when the budget ran out first. */
  write(budgetBytes: number): boolean {
    const { pings, limits } = this.#options
    pings.write()
    let budget = budgetBytes
    let blocked = 0
    while (this.#writers.length > 0 && budget > 0 && blocked < blockedStreamsMax) {
      const round = this.#writers
      this.#writers = []
      const stuck: QuicStream[] = []
      let moved = 0
      for (let index = 0; index < round.length; index += 1) {
        const stream = round[index] as QuicStream
        if (budget <= 0 || blocked >= blockedStreamsMax) {
          // Streams that were not served go first next time.
          this.#writers.unshift(...round.slice(index))
          break
        }
        const before = stream.bufferedBytes
        const outcome = stream.transmit(Math.min(limits.writeTurnBytes, budget))
        const bytes = Math.max(0, before - stream.bufferedBytes)
        budget -= bytes
        moved += bytes
        if (outcome === 'blocked') {
          blocked += 1
          stuck.push(stream)
        } else if (outcome === 'more') {
          this.#writers.push(stream)
        } else {
          stream.isListedWriter = false
        }
        stream.notifyWritable()
      }
      this.#writers.push(...stuck)
      if (moved === 0) break
    }
    return budget > 0
  }

  /** Checks half-closed streams for a STOP_SENDING. Too costly to run on every turn. */
  probeHalfClosed(): void {
    for (const stream of this.streams.values()) {
      if (!stream.isHalfClosed) continue
      stream.probe()
      this.#options.schedule()
    }
  }

  override get isFlushed(): boolean {
    return this.bufferedBytes === 0 && super.isFlushed
  }

  override destroyAll(code: number): void {
    super.destroyAll(code)
    this.#writers = []
    this.#resumed = []
  }

  wantsWrite(stream: QuicStream): void {
    stream.isListedWriter = true
    this.#writers.push(stream)
    this.#options.schedule()
  }

  wantsRead(stream: QuicStream): void {
    this.#resumed.push(stream)
    this.#options.scheduleRead()
  }

  wantsFlush(): void {
    this.#options.schedule()
  }

  override forget(stream: QuicStream): void {
    if (this.#recentReader === stream) this.#recentReader = null
    this.streams.delete(stream.id)
  }

  bufferedChanged(bytes: number): void {
    this.bufferedBytes += bytes
  }

  /** Accepts a new stream from the peer. If the stream is already closed, discards its data instead. */
  #adopt(id: number): QuicStream | undefined {
    if (!this.#isNewRemote(id)) {
      this.#discard(id)
      return undefined
    }
    if (this.streams.size >= this.streamsMax) {
      shutDownStream(this.engine, id, layerCodes.streamRefused)
      return undefined
    }
    const stream = new QuicStream(id, this)
    this.streams.set(id, stream)
    this.emitStream(stream)
    return stream
  }

  #isNewRemote(id: number): boolean {
    if ((id & 1) !== (this.#nextRemoteId & 1)) return false
    if (id < this.#nextRemoteId) return this.#skippedRemoteIds.delete(id)
    // This loop is bounded, because the engine rejects ids beyond the stream credits.
    for (let skipped = this.#nextRemoteId; skipped < id; skipped += 4) {
      this.#skippedRemoteIds.add(skipped)
    }
    this.#nextRemoteId = id + 4
    return true
  }

  /** Reads and discards a closed stream, because the engine keeps it until its reset error has been read. */
  #discard(id: number): void {
    const scratch = Buffer.allocUnsafe(scratchBytes)
    try {
      for (let reads = 0; reads < discardReadsMax; reads += 1) {
        if (this.engine.streamRecv(id, scratch) === null) return
      }
    } catch {
      // Reading the error has made the engine drop the stream.
    }
  }
}
