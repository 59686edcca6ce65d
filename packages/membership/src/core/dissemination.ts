/** Gossip priorities, highest first. */
export const priorities = ['refutation', 'alive', 'gone', 'suspect', 'metadata', 'event'] as const

export type Priority = (typeof priorities)[number]

/** Number of times each update is sent: `ceil(4 * log10(n + 1))`, based on memberlist. */
export function retransmitLimit(clusterSize: number): number {
  return Math.ceil(4 * Math.log10(clusterSize + 1))
}

interface Slot {
  readonly key: string
  bytes: Uint8Array
  priority: number
  sent: number
  /** False once the update was replaced or has reached its retransmit limit. */
  live: boolean
}

/**
 * The queue of updates to gossip. It holds one update per subject and kind, so a newer update replaces the
 * older one. Each update is sent a limited number of times: highest priority first, then least sent first.
 */
export class Dissemination {
  readonly #max: number
  readonly #waiting: number[] = priorities.map(() => 0)
  readonly #slots = new Map<string, Slot>()
  /** Queued updates, indexed by priority and transmission count. Obsolete ones are removed lazily. */
  readonly #queues: Slot[][][] = priorities.map(() => [])

  constructor(slotsMax: number) {
    this.#max = slotsMax
  }

  get size(): number {
    return this.#slots.size
  }

  waiting(priority: Priority): number {
    return this.#waiting[priorities.indexOf(priority)] as number
  }

  has(subject: string, kind: string): boolean {
    return this.#slots.has(`${kind}:${subject}`)
  }

  /** Queues an update. Returns false if the queue is full; anti-entropy then delivers the update. */
  enqueue(subject: string, kind: string, priority: Priority, bytes: Uint8Array): boolean {
    const key = `${kind}:${subject}`
    const before = this.#slots.get(key)
    if (before !== undefined) this.#end(before)
    else if (this.#slots.size >= this.#max && !this.#evict(priorities.indexOf(priority)))
      return false
    const slot = { key, bytes, priority: priorities.indexOf(priority), sent: 0, live: true }
    this.#slots.set(key, slot)
    this.#count(slot, 1)
    this.#queue(slot)
    return true
  }

  /** Replaces the content of a queued update, if any, without resetting its transmission count. */
  amend(subject: string, kind: string, bytes: Uint8Array): void {
    const slot = this.#slots.get(`${kind}:${subject}`)
    if (slot !== undefined) slot.bytes = bytes
  }

  /**
   * Offers updates until the packet is full. `offer` returns whether the update fit.
   *
   * @param limit the retransmit limit
   */
  take(limit: number, offer: (bytes: Uint8Array) => boolean): void {
    if (this.#slots.size === 0) return
    let misses = 0
    const taken: Slot[] = []
    for (const queue of this.#queues) {
      for (let sent = 0; sent < queue.length && misses < missesMax; sent += 1) {
        const slots = queue[sent] as Slot[]
        if (slots.length === 0) continue
        const kept: Slot[] = []
        let at = 0
        for (; at < slots.length && misses < missesMax; at += 1) {
          const slot = slots[at] as Slot
          if (!slot.live) continue
          if (offer(slot.bytes)) taken.push(slot)
          else {
            misses += 1
            kept.push(slot)
          }
        }
        slots.splice(0, at, ...kept)
      }
    }
    // Requeue after the loop, so that no update is added to one packet twice.
    for (const slot of taken) {
      slot.sent += 1
      if (slot.sent >= limit) this.#end(slot)
      else this.#queue(slot)
    }
  }

  #queue(slot: Slot): void {
    const queue = this.#queues[slot.priority] as Slot[][]
    while (queue.length <= slot.sent) queue.push([])
    queue[slot.sent]?.push(slot)
  }

  #end(slot: Slot): void {
    if (!slot.live) return
    slot.live = false
    this.#slots.delete(slot.key)
    this.#count(slot, -1)
  }

  #count({ priority }: Slot, by: 1 | -1): void {
    this.#waiting[priority] = (this.#waiting[priority] as number) + by
  }

  /** Evicts the most-transmitted update of equal or lower priority. */
  #evict(priority: number): boolean {
    for (let at = this.#queues.length - 1; at >= priority; at -= 1) {
      const queue = this.#queues[at] as Slot[][]
      for (let sent = queue.length - 1; sent >= 0; sent -= 1) {
        const slot = queue[sent]?.find(({ live }) => live)
        if (slot === undefined) continue
        this.#end(slot)
        return true
      }
    }
    return false
  }
}

/** The packet counts as full after this many updates did not fit. */
const missesMax = 8
