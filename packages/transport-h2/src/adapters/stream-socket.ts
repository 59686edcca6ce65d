import { Duplex } from 'node:stream'
import type { ByteStream } from '@nodosum/transport'
import { readAheadBytesMax } from './read-ahead.ts'
import type { RawSocket } from './tls-link.ts'

export interface StreamSocketSettings {
  readonly relayedSocketBufferBytes: number
  readonly connectionWindowBytes: number
}

/** Adapts a byte stream to the Duplex that TLS needs. */
export class StreamSocket extends Duplex implements RawSocket {
  bytesRead = 0
  bytesWritten = 0
  readonly #stream: ByteStream
  readonly #readAheadBytesMax: number
  /** The pending write callback, called when the stream drains. */
  #written: (() => void) | null = null

  /** @param resetError returns the error for a reset code; code 0 is a graceful close */
  constructor(
    stream: ByteStream,
    resetError: (code: number) => Error,
    settings: StreamSocketSettings,
  ) {
    // HTTP/2 needs a half-open socket: otherwise closing throws inside Node (nodejs/node#46094).
    super({
      allowHalfOpen: true,
      readableHighWaterMark: settings.relayedSocketBufferBytes,
      writableHighWaterMark: settings.relayedSocketBufferBytes,
    })
    this.#stream = stream
    this.#readAheadBytesMax = readAheadBytesMax(settings.connectionWindowBytes)
    stream.onEnd = () => void this.push(null)
    stream.onWritable = () => {
      const written = this.#written
      this.#written = null
      written?.()
    }
    stream.onReset = (code) => void this.destroy(code === 0 ? undefined : resetError(code))
    stream.onData = (chunk) => this.received(chunk)
  }

  /** Pushes bytes from the stream, including any that were read before this socket existed. */
  received(chunk: Uint8Array): void {
    this.bytesRead += chunk.length
    if (!this.push(chunk) && !this.#readsAhead()) this.#stream.pause()
  }

  override _read(): void {
    this.#stream.resume()
  }

  override _write(chunk: Uint8Array, _encoding: string, written: () => void): void {
    this.bytesWritten += chunk.length
    // No copy is needed: Node has already copied these bytes for a JavaScript stream.
    if (this.#stream.write(chunk)) return written()
    this.#written = written
    if (this.#readsAhead()) this.#stream.resume()
  }

  override _final(done: () => void): void {
    this.#stream.end()
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#stream.reset(0)
    done(error)
  }

  /** HTTP/2 reads nothing during a write, so two ends that both paused their stream would wait forever. */
  #readsAhead(): boolean {
    return this.#written !== null && this.readableLength < this.#readAheadBytesMax
  }
}
