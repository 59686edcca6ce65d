/**
 * Each instrumented source imports this. It appends the mutants that Stryker's counters see to a file, so that
 * threads and child processes count too, however they end.
 */
import { appendFileSync } from 'node:fs'

const log = process.env.MUTATION_REACHED_LOG

if (log && !('__stryker__' in globalThis)) {
  const hits = new Proxy<Record<string, number>>(
    {},
    {
      set(counts, id: string, count: number): boolean {
        if (count === 1) appendFileSync(log, `${id}\n`)
        counts[id] = count
        return true
      },
    },
  )
  Object.assign(globalThis, { __stryker__: { mutantCoverage: { static: hits, perTest: {} } } })
}
