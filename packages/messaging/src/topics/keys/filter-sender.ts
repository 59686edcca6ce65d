import type { PeerChannel } from '../../session/peer-channel.ts'
import { topicFrame } from '../../wire/topic-frames.ts'
import type { Interest, InterestedLane } from './interest.ts'
import { encodeHashes, type KeyFilter } from './key-wire.ts'

/** An announcement costs a further message for each of these. */
const announcementBytes = 1_024

/** Gives one publisher a filter, and keeps it current, for as long as that saves more messages than it costs. */
export class FilterSender implements InterestedLane {
  /** The copies since the credit was last brought up to date. */
  copies = 0
  readonly #interest: Interest
  readonly #channel: PeerChannel
  readonly #stream: number
  readonly #mayFilter: () => boolean
  readonly #credit = new FilterCredit()
  #announcements: number
  #sent: KeyFilter | null = null

  constructor(interest: Interest, channel: PeerChannel, stream: number, mayFilter: () => boolean) {
    this.#interest = interest
    this.#channel = channel
    this.#stream = stream
    this.#mayFilter = mayFilter
    this.#announcements = interest.announcements
    interest.lanes.set(channel.session.peer, this)
  }

  /** Call it for a copy that no subscription wanted. */
  unwanted(): void {
    const { keys } = this.#interest
    this.#update()
    this.#credit.unwanted()
    const isRepeat = keys.isCurrent(this.#sent)
    if (!this.#credit.buys(keys.filterBytes, isRepeat)) return
    // One busy key may have been deleted among many that stay.
    if (isRepeat) keys.discardFilter()
    const filter = this.#mayFilter() && this.#interest.expectStubs() ? keys.filter() : null
    if (filter === null) return this.#withdraw()
    const { shapes, hashes } = filter
    if (!this.#fits(4 * shapes.length + hashes.bits.length)) return this.#withdraw()
    this.#write(topicFrame.filter, shapes.length, [encodeHashes(shapes), hashes.bits])
    this.#sent = filter
    this.#interest.filtered.add(this)
  }

  announce(hashes: Uint8Array): void {
    this.#update()
    this.#credit.announcements(Math.floor(hashes.length / announcementBytes), true)
    if (this.#credit.isSpent || !this.#fits(hashes.length) || !this.#mayFilter())
      return this.#withdraw()
    // Its own acknowledgement would double the packets of a new key (`keyed-30`). If the connection is broken,
    // the keep-alives or the publisher's next stubs show that, and the resumed session repeats the frame.
    const { control } = this.#channel.session
    control.expectsResponse = true
    this.#write(topicFrame.keys, 0, [hashes])
    control.expectsResponse = false
  }

  stubs(count: number): void {
    this.#update()
    this.#credit.stubs(count)
  }

  fetched(): void {
    this.#credit.fetched()
  }

  /** Withdraws a filter that matches nearly everything, which only costs the publisher time. */
  review(): void {
    if (this.#sent === null) return
    this.#update()
    if (this.#credit.isSpent) this.#withdraw()
  }

  close(): void {
    const { lanes, filtered } = this.#interest
    const { peer } = this.#channel.session
    if (lanes.get(peer) === this) lanes.delete(peer)
    filtered.delete(this)
    this.#sent = null
  }

  #update(): void {
    const { announcements } = this.#interest
    this.#credit.copies(this.copies)
    this.#credit.announcements(announcements - this.#announcements, this.#sent !== null)
    this.copies = 0
    this.#announcements = announcements
  }

  /** A full control buffer would end the session. */
  #fits(bytes: number): boolean {
    const channel = this.#channel
    return (
      !channel.session.controlIsLate && bytes < channel.sizeLimit({ isControl: true }).bytesMax - 16
    )
  }

  #withdraw(): void {
    if (this.#sent === null) return
    this.#sent = null
    this.#interest.filtered.delete(this)
    this.#write(topicFrame.filter, 0, [])
  }

  #write(type: number, number: number, body: readonly Uint8Array[]): void {
    this.#channel.frame(type, this.#stream, number, body)
  }
}

/** Bounds for how long a filter outlives the traffic that justified it. */
const creditMax = 512

/**
 * The credit that the smallest filter needs. Each KiB needs one more. A lane's first filter is cheap, because it risks two
 * messages once, while a quiet publisher of a large cluster would send every message to all for minutes.
 */
const priceMin = { first: 1, later: 8 }

/** A fetch takes a round trip, during which its lane waits. */
const fetchCost = 4

/** Counts, in messages, what a filter saves or would save on one lane, less what it costs. */
class FilterCredit {
  #credit = 0
  /** Unwanted copies since the last filter. */
  #unwanted = 0
  #priceMin = priceMin.first

  get isSpent(): boolean {
    return this.#credit === 0
  }

  /** Each copy costs one, because with a filter it follows a batch of stubs. */
  copies(count: number): void {
    this.#change(-count)
  }

  /** Takes back the cost of a copy that a filter would have saved. */
  unwanted(): void {
    this.#unwanted += 1
    this.#change(2)
  }

  stubs(count: number): void {
    this.#change(count)
  }

  fetched(): void {
    this.#change(-fetchCost)
  }

  /** They count double while there is no filter, so that it does not switch back and forth. */
  announcements(count: number, hasFilter: boolean): void {
    this.#change(hasFilter ? -count : -2 * count)
  }

  /**
   * Whether to send a filter now. Each filter has to be earned anew.
   *
   * @param isRepeat whether few keys have changed since the last one
   */
  buys(filterBytes: number, isRepeat: boolean): boolean {
    const price = this.#priceMin + (filterBytes >>> 10)
    if (this.#credit < price || this.#unwanted < (isRepeat ? 64 * price : price)) return false
    this.#unwanted = 0
    this.#priceMin = priceMin.later
    return true
  }

  #change(by: number): void {
    this.#credit = Math.max(0, Math.min(creditMax, this.#credit + by))
  }
}
