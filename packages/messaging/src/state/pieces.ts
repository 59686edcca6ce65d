import { type NodeId, NodosumError, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import { isBytes } from '@nodosum/kernel/internal'
import type { PageValue, Piece } from './messages.ts'
import type { Peers } from './peers.ts'
import { valueLimits } from './values.ts'

/** Precedes a reference. No CBOR starts with it, so a node that cannot fetch the value loads it. */
const referenceMark = 0xfe
/** The mark, whether the value is CBOR, its id and its length. */
const referenceBytes = 10
/** Fits in a control message, however low `messageBytesMax` is. */
const pieceBytes = 128 * 1_024
export const piecesPerValueMax: number = valueLimits.bytesMax / pieceBytes
const piecesAtOnce = 8
/** The timeout of a request for a piece, and how long a value is kept without one. */
const pieceTimeoutMs = 30_000

interface Offer {
  readonly peer: NodeId
  readonly bytes: Uint8Array
  unsentBytes: number
  timer: TimerHandle
}

/** Moves a value that exceeds one message. The message carries a reference, and its receiver fetches the pieces. */
export class Pieces {
  /** A page or a loan has at most one such value. */
  readonly #offers = new Map<number, Offer>()
  readonly #peers: Peers
  readonly #scheduler: Scheduler
  #lastId = 0

  constructor(peers: Peers, scheduler: Scheduler) {
    this.#peers = peers
    this.#scheduler = scheduler
  }

  /** The number of pieces that members have yet to fetch. */
  get unsent(): number {
    let count = 0
    for (const { peer, unsentBytes } of this.#offers.values())
      if (!this.#peers.isAbsent(peer)) count += Math.ceil(unsentBytes / pieceBytes)
    return count
  }

  /** Replaces the bytes of a value by a reference if they exceed `bytesMax`. */
  offer(value: PageValue, peer: NodeId, bytesMax: number): PageValue {
    const [key, bytes, cbor, ...time] = value
    if (bytes.length <= bytesMax) return value
    const id = ++this.#lastId
    this.#offers.set(id, { peer, bytes, unsentBytes: bytes.length, timer: this.#expiry(id) })
    const reference = Buffer.alloc(referenceBytes)
    reference.set([referenceMark, Number(cbor)])
    reference.writeUInt32BE(id, 2)
    reference.writeUInt32BE(bytes.length, 6)
    return [key, reference, true, ...time]
  }

  /** @throws `STATE_UNAVAILABLE` unless the value is on offer to this peer */
  serve({ id, at }: Piece, from: NodeId): Uint8Array {
    const offer = this.#offers.get(id)
    if (offer?.peer !== from)
      throw new NodosumError('ERR_NODOSUM_STATE_UNAVAILABLE', `no such value is kept for ${from}`)
    const piece = offer.bytes.subarray(at, at + pieceBytes)
    offer.unsentBytes -= piece.length
    offer.timer.cancel()
    if (offer.unsentBytes > 0) offer.timer = this.#expiry(id)
    else this.#offers.delete(id)
    return piece
  }

  /** Returns the whole value that a reference stands for. Rejects if the peer does not deliver it. */
  async fetch(value: PageValue, peer: NodeId): Promise<PageValue> {
    const reference = Buffer.from(value[1])
    const [id, length] = [reference.readUInt32BE(2), reference.readUInt32BE(6)]
    if (length > valueLimits.bytesMax) throw malformed()
    const bytes = Buffer.alloc(length)
    const process = this.#peers.processOf(peer)
    let nextAt = 0
    const fetchRest = async (): Promise<void> => {
      while (nextAt < length) {
        const at = nextAt
        nextAt += pieceBytes
        const piece = await this.#peers.request(process, { type: 'piece', id, at }, pieceTimeoutMs)
        if (!isBytes(piece) || piece.length !== Math.min(pieceBytes, length - at)) throw malformed()
        bytes.set(piece, at)
      }
    }
    await Promise.all(Array.from({ length: piecesAtOnce }, fetchRest))
    return [value[0], bytes, reference[1] === 1]
  }

  close(): void {
    for (const { timer } of this.#offers.values()) timer.cancel()
    this.#offers.clear()
  }

  #expiry(id: number): TimerHandle {
    return this.#scheduler.after(pieceTimeoutMs, () => this.#offers.delete(id))
  }
}

export function isReference([, bytes, cbor]: PageValue): boolean {
  return cbor && bytes.length === referenceBytes && bytes[0] === referenceMark
}

function malformed(): NodosumError {
  return new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed piece of a value')
}
