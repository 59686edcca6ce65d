/** The upper bound of the histogram's bucket that holds the quantile; null if the histogram is empty. */
export function quantileOf(
  counts: readonly number[],
  bounds: readonly number[],
  share: number,
): number | null {
  const total = counts.reduce((sum, count) => sum + count, 0)
  let below = 0
  for (const [at, count] of counts.entries()) {
    below += count
    if (below > 0 && below >= share * total) return Number(bounds[at] ?? bounds.at(-1))
  }
  return null
}
