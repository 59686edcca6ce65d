import type { Mutant } from './stryker.ts'
import { TestThread } from './test-thread.ts'

/** A `static` mutant is in code that runs only on import, before it can be switched on. */
export type Verdict = 'killed' | 'survived' | 'uncovered' | 'static'

/** What a test does without a mutant. */
interface Baseline {
  readonly test: number
  readonly costMs: number
  readonly hits: Readonly<Record<string, number>>
}

const baselineTimeoutMs = 120_000

export async function* judgeMutants(
  bundle: string,
  mutants: readonly Mutant[],
): AsyncGenerator<[Mutant, Verdict]> {
  const thread = new TestThread(bundle)
  try {
    const { titles, reachedOnImport } = await thread.restart()
    let baselines = await measure(thread, titles)
    for (const mutant of mutants) {
      const covering = baselines.filter(({ hits }) => mutant.id in hits)
      if (covering.length === 0) {
        yield [mutant, reachedOnImport.includes(mutant.id) ? 'static' : 'uncovered']
        continue
      }
      const killer = await findKiller(thread, mutant.id, covering)
      // One test often kills neighbouring mutants too, so it goes first.
      if (killer) baselines = [killer, ...baselines.filter((other) => other !== killer)]
      yield [mutant, killer ? 'killed' : 'survived']
    }
  } finally {
    await thread.stop()
  }
}

async function measure(thread: TestThread, titles: readonly string[]): Promise<Baseline[]> {
  const baselines: Baseline[] = []
  for (const [test, title] of titles.entries()) {
    const first = await thread.run({ test }, baselineTimeoutMs)
    // A test that passes only once would kill every mutant.
    const second = await thread.run({ test }, baselineTimeoutMs)
    const failure = first.failure ?? second.failure
    if (failure !== undefined)
      throw new Error(`"${title}" must pass twice without a mutant: ${failure}`)
    baselines.push({ test, hits: first.hits, costMs: second.costMs })
  }
  return baselines.sort((a, b) => a.costMs - b.costMs)
}

async function findKiller(
  thread: TestThread,
  mutant: string,
  covering: readonly Baseline[],
): Promise<Baseline | undefined> {
  for (const baseline of covering) {
    const { test, hits, costMs } = baseline
    const hitLimit = 1000 + 100 * (hits[mutant] ?? 0)
    const passes = async (active?: string): Promise<boolean> => {
      const { failure } = await thread.run({ test, mutant: active, hitLimit }, 1500 + 5 * costMs)
      return failure === undefined
    }
    if (await passes(mutant)) continue
    if (await passes()) return baseline
    // This mutant or an earlier one has damaged the state of a module.
    await thread.restart()
    if (!(await passes(mutant))) return baseline
  }
  return undefined
}
