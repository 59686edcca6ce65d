import { methodOf } from '../wire/envelope.ts'

/** Remembers the methods of a lane's unconfirmed messages. A run of equal headers takes one entry. */
export class SentMethods {
  #runs: { readonly from: number; readonly headers: Uint8Array | null; readonly marks: number }[] =
    []
  #headers: Uint8Array | null = null
  #marks = -1

  add(sequence: number, headers: Uint8Array | null, marks: number): void {
    if (headers === this.#headers && marks === this.#marks) return
    this.#headers = headers
    this.#marks = marks
    this.#runs.push({ from: sequence, headers, marks })
  }

  /** Returns the method and the envelope bits of a message. */
  get(sequence: number): { readonly method: string | null; readonly marks: number } {
    const run = this.#runs[this.#indexOf(sequence)]
    return { method: methodOf(run?.headers ?? null), marks: run?.marks ?? 0 }
  }

  /** Forgets the messages before this one. It waits until they fill half of the list, to stay cheap. */
  settled(sequence: number): void {
    if (this.#runs.length < 2) return
    const count = this.#indexOf(sequence)
    if (2 * count >= this.#runs.length) this.#runs = this.#runs.slice(count)
  }

  #indexOf(sequence: number): number {
    let [low, high] = [0, this.#runs.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#runs[middle]?.from ?? 0) <= sequence) low = middle + 1
      else high = middle
    }
    return low - 1
  }
}
