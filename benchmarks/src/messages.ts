/** Length-prefixed messages on a byte lane, batched per event loop turn. */
import type { Client, Server } from './subject.ts'

/** The common interface of sockets and byte streams. */
export interface Lane {
  /** Returns false when the caller should wait for `onWritable`. */
  write(chunk: Uint8Array): boolean
  onWritable: (() => void) | null
  onData: ((chunk: Uint8Array) => void) | null
}

const slabBytes = 65_536
export const headBytes = 4

/** Writes messages into slabs. A slab is flushed when it is full, or at the end of the turn. */
export class MessageWriter {
  readonly #lane: Lane
  readonly #take: (bytes: number) => Buffer
  #slab: Buffer
  #used = 0
  #immediate: NodeJS.Immediate | null = null
  #isFull = false
  #onCapacity: (() => void) | null = null

  /** @param take the slab allocator; by default slabs are not reused */
  constructor(lane: Lane, take: (bytes: number) => Buffer = Buffer.allocUnsafeSlow) {
    this.#lane = lane
    this.#take = take
    this.#slab = take(slabBytes)
    lane.onWritable = () => {
      this.#isFull = false
      const onCapacity = this.#onCapacity
      this.#onCapacity = null
      onCapacity?.()
    }
  }

  /** Returns false when the lane is full. The message is accepted either way. */
  write(body: Uint8Array): boolean {
    const bytes = headBytes + body.length
    if (this.#used + bytes > this.#slab.length) this.#flush(bytes)
    const slab = this.#slab
    slab.writeUInt32LE(body.length, this.#used)
    slab.set(body, this.#used + headBytes)
    this.#used += bytes
    this.#immediate ??= setImmediate(this.#endTurn)
    return !this.#isFull
  }

  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#onCapacity = resolve
    })
  }

  readonly #endTurn = (): void => {
    this.#immediate = null
    this.#flush(0)
  }

  #flush(neededBytes: number): void {
    if (this.#used > 0 && !this.#lane.write(this.#slab.subarray(0, this.#used))) {
      this.#isFull = true
    }
    if (this.#used > 0 || neededBytes > this.#slab.length) {
      this.#slab = this.#take(Math.max(slabBytes, neededBytes))
    }
    this.#used = 0
  }
}

/** Splits incoming bytes into messages and calls `onMessage` for each. */
export function readMessages(lane: Lane, onMessage: (body: Uint8Array) => void): void {
  let chunks: Buffer[] = []
  let held = 0
  let needed = headBytes
  lane.onData = (bytes) => {
    let chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    if (held > 0) {
      chunks.push(chunk)
      held += chunk.length
      // A large message spans many chunks; concatenate them once, when it is complete.
      if (held < needed) return
      chunk = Buffer.concat(chunks, held)
      chunks = []
      held = 0
    }
    let at = 0
    while (chunk.length - at >= headBytes) {
      needed = headBytes + chunk.readUInt32LE(at)
      if (chunk.length - at < needed) break
      onMessage(chunk.subarray(at + headBytes, at + needed))
      at += needed
      needed = headBytes
    }
    if (at < chunk.length) {
      chunks.push(chunk.subarray(at))
      held = chunk.length - at
    }
  }
}

/** Starts the receiver: `listen` yields each lane, and `read` consumes it. */
export async function serveLanes(
  onMessage: () => void,
  listen: (onLane: (lane: Lane) => void) => Promise<{ port: number; close(): Promise<void> }>,
  read: (lane: Lane, onMessage: () => void) => void = readMessages,
): Promise<Server> {
  const { port, close } = await listen((lane) => read(lane, onMessage))
  return { address: port, close }
}

/** Creates the sender. */
export function clientOf(lane: Lane, close: () => Promise<void>): Client {
  const writer = new MessageWriter(lane)
  return {
    send: (payload) => (writer.write(payload) ? undefined : writer.room()),
    close,
  }
}
