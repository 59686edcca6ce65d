import type { ByteStream } from '@nodosum/kernel'
import { encodeCode, frameType, noBytes, payloadBytesMax } from '../wire/hub-records.ts'

/** The circuit, as its streams see it. */
export interface StreamOwner {
  send(type: number, stream: number, payload: Uint8Array): void
  /** Returns whether the trunk has room. If not, it calls `onWritable` later. */
  hasRoom(stream: CircuitStream): boolean
  /** Counts bytes that wait for a reader. */
  hold(bytes: number): void
  forget(stream: CircuitStream): void
}

/** A byte stream of a circuit. It has no window of its own, because the lanes of the session have credit. */
export class CircuitStream implements ByteStream {
  readonly id: number
  /** The trunk copies each write at once. */
  readonly bufferedBytes: number = 0
  onWritable: (() => void) | null = null
  onEnd: (() => void) | null = null
  onReset: ((code: number) => void) | null = null
  readonly #owner: StreamOwner
  /** Chunks that wait for a reader. Null stands for the end. */
  readonly #held: (Uint8Array | null)[] = []
  #onData: ((chunk: Uint8Array) => void) | null = null
  #writing: 'new' | 'open' | 'over'
  #isReading = true
  #isPaused = false

  /** @param isOwn whether this end has opened the stream, so that the peer does not know it yet */
  constructor(owner: StreamOwner, id: number, isOwn: boolean) {
    this.#owner = owner
    this.id = id
    this.#writing = isOwn ? 'new' : 'open'
  }

  get onData(): ((chunk: Uint8Array) => void) | null {
    return this.#onData
  }

  set onData(callback: ((chunk: Uint8Array) => void) | null) {
    this.#onData = callback
    if (this.#held.length > 0) this.#readLater()
  }

  write(chunk: Uint8Array): boolean {
    if (this.#writing === 'over') return false
    for (let at = 0; at < chunk.length; at += payloadBytesMax)
      this.#sendData(chunk.subarray(at, at + payloadBytesMax))
    return this.#owner.hasRoom(this)
  }

  end(): void {
    if (this.#writing === 'over') return
    if (this.#writing === 'new') this.#sendData(noBytes)
    this.#writing = 'over'
    this.#owner.send(frameType.end, this.id, noBytes)
    if (!this.#isReading) this.#owner.forget(this)
  }

  reset(code: number): void {
    const isKnown = this.#writing === 'open' || (this.#writing === 'over' && this.#isReading)
    if (isKnown) this.#owner.send(frameType.reset, this.id, encodeCode(code))
    this.#discard()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#readLater()
  }

  /** @param chunk null for the end of the peer's data */
  received(chunk: Uint8Array | null): void {
    if (!this.#isReading || chunk?.length === 0) return
    this.#held.push(chunk)
    this.#owner.hold(chunk?.length ?? 0)
    this.#read()
  }

  resetByPeer(code: number): void {
    this.#discard()
    this.onReset?.(code)
  }

  #sendData(payload: Uint8Array): void {
    const type = this.#writing === 'new' ? frameType.first : frameType.data
    this.#writing = 'open'
    this.#owner.send(type, this.id, payload)
  }

  #readLater(): void {
    void Promise.resolve().then(() => this.#read())
  }

  #read(): void {
    while (this.#held.length > 0 && !this.#isPaused && this.#onData !== null) {
      const chunk = this.#held.shift() as Uint8Array | null
      if (chunk === null) return this.#ended()
      this.#owner.hold(-chunk.length)
      this.#onData(chunk)
    }
  }

  #ended(): void {
    this.#stopReading()
    if (this.#writing === 'over') this.#owner.forget(this)
    this.onEnd?.()
  }

  #discard(): void {
    this.#writing = 'over'
    this.#stopReading()
    this.#owner.forget(this)
  }

  #stopReading(): void {
    this.#isReading = false
    for (const chunk of this.#held.splice(0)) this.#owner.hold(-(chunk?.length ?? 0))
  }
}
