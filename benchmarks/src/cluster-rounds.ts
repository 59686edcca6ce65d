/**
 * Repeats a cluster case and reports the false deaths of each round: `cluster-rounds.ts <nodes> <rounds>`.
 * Unlike `npm run bench`, it continues after a round that fails.
 */
import { cases } from './cases.ts'
import { clusterRound } from './cluster.ts'
import { buildPackages } from './prepare.ts'

const [nodes = '100', roundsText = '5'] = process.argv.slice(2)
const rounds = Number(roundsText)
const work = cases.find(({ name }) => name === `cluster-${nodes}`)?.work
if (work?.kind !== 'cluster') throw new Error(`there is no benchmark case cluster-${nodes}`)
if (!Number.isInteger(rounds) || rounds < 1) throw new Error(`invalid round count ${roundsText}`)

buildPackages()
let clean = 0
for (let round = 1; round <= rounds; round++) {
  const startMs = performance.now()
  const seconds = (): number => Math.round((performance.now() - startMs) / 1_000)
  const deaths: { readonly nodeId: string; readonly atSeconds: number }[] = []
  const result = await clusterRound(work, (nodeId) => {
    deaths.push({ nodeId, atSeconds: seconds() })
  }).then(
    ({ value = 0, more }) => ({
      isComplete: true,
      text: `${Math.round(value)} msg/s, full mesh after ${Math.round(more.allConnectedS ?? 0)} s`,
    }),
    (error: unknown) => ({ isComplete: false, text: `FAILED: ${error}` }),
  )
  const victims = new Set(deaths.map(({ nodeId }) => nodeId)).size
  const detail =
    victims === 0 ? '' : ` of ${victims} nodes, the first after ${deaths[0]?.atSeconds} s`
  console.log(
    `round ${round} (${seconds()} s): ${deaths.length} false deaths${detail}; ${result.text}`,
  )
  if (result.isComplete && deaths.length === 0) clean += 1
}
console.log(`${clean} of ${rounds} rounds completed without a false death`)
if (clean < rounds) process.exitCode = 1
