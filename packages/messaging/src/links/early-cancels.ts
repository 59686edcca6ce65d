/** Late cancellations for closed lanes end up here too, and only age out. */
const cancelsMax = 4_096

/** The CANCEL frames of one session that have overtaken the opening of their lane. A session never reuses a lane number. */
export class EarlyCancels {
  /** Oldest first. */
  #cancels: { readonly stream: number; readonly sequence: number }[] = []

  add(stream: number, sequence: number): void {
    if (this.#cancels.push({ stream, sequence }) > cancelsMax) this.#cancels.shift()
  }

  /** Removes a lane's cancellations, and returns the sequence numbers of their requests. */
  take(stream: number): number[] {
    const own = this.#cancels.filter((one) => one.stream === stream)
    if (own.length > 0) this.#cancels = this.#cancels.filter((one) => one.stream !== stream)
    return own.map(({ sequence }) => sequence)
  }
}
