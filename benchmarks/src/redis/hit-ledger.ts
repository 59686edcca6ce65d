/** The `totalHits` that one server received during a round, for each key. */
export type Hits = readonly (readonly number[])[]

/** Checks that all servers together received 1, 2, 3 and so on for each key, as a single counter would return. */
export class HitLedger {
  readonly #totals: number[] = []

  /**
   * Returns the number of increments in a round.
   *
   * @throws if one was lost, repeated or counted locally
   */
  settle(servers: readonly Hits[]): number {
    let count = 0
    for (const key of servers[0]?.keys() ?? []) {
      const hits = servers.flatMap((one) => one[key] ?? []).sort((a, b) => a - b)
      let total = this.#totals[key] ?? 0
      for (const hit of hits) {
        total += 1
        if (hit !== total) throw new Error(`key ${key} returned ${hit} hits instead of ${total}`)
      }
      this.#totals[key] = total
      count += hits.length
    }
    return count
  }
}
