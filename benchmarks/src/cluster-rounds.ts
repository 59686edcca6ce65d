/**
 * Runs several rounds of one cluster: `cluster-rounds.ts <nodes> <rounds> [--built]`.
 * It fails unless every round completes without a false death. Unlike `npm run bench`, it continues after a round
 * that fails. `--built` skips the build of the packages.
 */
import { parseArgs } from 'node:util'
import { clusterCase } from './cases.ts'
import { clusterRound } from './cluster.ts'
import { clusterTable } from './pages/part-tables.ts'
import type { Round } from './pair.ts'
import { buildPackages } from './prepare.ts'
import { resultOf } from './statistics.ts'

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { built: { type: 'boolean', default: false } },
})
const [nodes = 100, rounds = 5] = positionals.map(Number)
if (!Number.isInteger(nodes) || nodes < 2) throw new Error(`invalid node count ${positionals[0]}`)
if (!Number.isInteger(rounds) || rounds < 1)
  throw new Error(`invalid round count ${positionals[1]}`)
const cluster = clusterCase(nodes)

/** Runs a round and prints its outcome. Resolves to null if it fails. */
async function attempt(label: string): Promise<Round | null> {
  const startMs = performance.now()
  const print = (text: string): void =>
    console.log(`${label}, ${Math.round((performance.now() - startMs) / 1_000)} s: ${text}`)
  const victims = new Set<string>()
  try {
    const round = await clusterRound(cluster.work, (nodeId) => {
      if (!victims.has(nodeId)) print(`FALSE DEATH of ${nodeId}`)
      victims.add(nodeId)
    })
    const { allConnectedS = 0, firstPerSecond = 0, laterPerSecond = 0 } = round.more
    print(
      `full mesh after ${allConnectedS.toFixed(1)} s, ${Math.round(firstPerSecond)} msg/s, later ${Math.round(laterPerSecond)}`,
    )
    return round
  } catch (error) {
    print(`FAILED: ${error}`)
    return null
  }
}

buildPackages({ hasLibraries: flags.built })
const completed: Round[] = []
for (let round = 1; round <= rounds; round++) {
  const result = await attempt(`round ${round} of ${cluster.name}`)
  if (result !== null) completed.push(result)
}

if (completed.length > 0) console.log(`\n${clusterTable([resultOf(cluster, completed)])}\n`)
const clean = completed.filter(({ more }) => more.falseDeaths === 0).length
console.log(
  `${clean} of ${rounds} rounds completed without a false death; the floor is all of them`,
)
if (clean < rounds) process.exitCode = 1
