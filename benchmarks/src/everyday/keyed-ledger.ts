import type { Delivery, Observed } from './keyed-load.ts'

/** Checks that each event arrives once at every process that wants its key, and nowhere else. */
export class KeyedLedger {
  readonly #problems: string[] = []
  readonly #pending = new Set<Delivery>()
  #delaysMs: number[] = []

  get problems(): readonly string[] {
    return this.#problems
  }

  get pending(): number {
    return this.#pending.size
  }

  expect(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) this.#pending.add(delivery)
  }

  record({ arrivals, problems }: Observed): void {
    this.#problems.push(...problems)
    for (const [delivery, delayMs] of arrivals) {
      if (this.#pending.delete(delivery)) this.#delaysMs.push(delayMs)
      else this.#problems.push(`${delivery} is doubled, misdirected or too late`)
    }
  }

  /** Counts what is still pending as missing, and returns the delays of what has arrived in this phase. */
  endPhase(): number[] {
    for (const delivery of this.#pending) this.#problems.push(`${delivery} is missing`)
    this.#pending.clear()
    const delaysMs = this.#delaysMs
    this.#delaysMs = []
    return delaysMs
  }
}
