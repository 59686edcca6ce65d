import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Area, root } from './area.ts'
import { instrument } from './instrument.ts'
import { judgeMutants } from './judge-mutants.ts'
import type { Mutant } from './stryker.ts'

const cache = join(root, 'node_modules/.cache/mutation')

export async function mutateArea(name: string, area: Area, skipsKilled: boolean): Promise<void> {
  const bundle = join(cache, `${name}.mjs`)
  const mutants = await instrument(area, bundle)
  const killLog = join(cache, `${name}.killed`)
  if (!skipsKilled || !existsSync(killLog)) writeFileSync(killLog, '')
  const logged = new Set(readFileSync(killLog, 'utf8').split('\n'))
  const lineOf = ({ id, description }: Mutant): string => `${id} ${description}`
  const alive = mutants.filter((mutant) => !logged.has(lineOf(mutant)))
  console.log(`${name}: testing ${alive.length} of ${mutants.length} mutants`)

  const counts = { killed: mutants.length - alive.length, survived: 0, uncovered: 0, static: 0 }
  for await (const [mutant, verdict] of judgeMutants(bundle, alive)) {
    counts[verdict]++
    if (verdict === 'killed') appendFileSync(killLog, `${lineOf(mutant)}\n`)
    else if (verdict !== 'static') console.log(`${verdict} ${mutant.description}`)
  }
  const total = mutants.length - counts.static
  console.log(
    `${name}: ${((100 * counts.killed) / total).toFixed(1)} %, ${counts.killed} of ${total} killed, ` +
      `${counts.survived} survived, ${counts.uncovered} uncovered (${counts.static} static not counted)`,
  )
}
