/** Covers a minute of pings at the highest rate of one probe. */
const pingsMax = 256

/**
 * Numbers this node's pings and remembers the latest ones. Every retransmission has its own number, so an ack
 * shows how long the member took to respond, even after the probe has ended.
 */
export class SentPings {
  #last = 0
  readonly #sentMs = new Float64Array(pingsMax)
  readonly #probes = new Float64Array(pingsMax)

  /** @param probe the number of the probe's first ping; omit it for a first ping */
  add(nowMs: number, probe: number = this.#last + 1): number {
    this.#last += 1
    this.#sentMs[this.#last % pingsMax] = nowMs
    this.#probes[this.#last % pingsMax] = probe
    return this.#last
  }

  /** Returns undefined for a ping that is forgotten or was never sent. */
  get(sequence: number): { readonly sentMs: number; readonly probe: number } | undefined {
    if (sequence > this.#last || sequence <= Math.max(0, this.#last - pingsMax)) return undefined
    const at = sequence % pingsMax
    return { sentMs: this.#sentMs[at] as number, probe: this.#probes[at] as number }
  }
}
