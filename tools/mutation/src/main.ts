/** `npm run mutate -- AREA... [--survivors]`: see docs/contributing/mutation.md. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type Area, loadAreas, root } from './area.ts'
import { instrument, type Mutant } from './instrument.ts'
import { judgeMutants } from './judge-mutants.ts'

const cache = join(root, 'node_modules/.cache/mutation')

async function mutate(name: string, area: Area, skipsKilled: boolean): Promise<void> {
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

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { survivors: { type: 'boolean', default: false } },
})
const areas = await loadAreas()
if (positionals.length === 0 || positionals.some((name) => !Object.hasOwn(areas, name))) {
  console.error(
    `Usage: npm run mutate -- AREA... [--survivors]\nAreas: ${Object.keys(areas).join(', ')}`,
  )
  process.exit(2)
}
for (const [name, area] of Object.entries(areas)) {
  if (positionals.includes(name)) await mutate(name, area, values.survivors)
}
