import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { ProcessHarness } from '../process-harness.ts'
import type { VoterOrder } from './voter-process.ts'

/** Sizes are those of the largest voter. */
export interface Footprint {
  readonly names: number
  readonly locksPerSecond: number
  readonly stored: number
  readonly heapBytes: number
  /** The size of `votes.db` after a shutdown, which merges its write-ahead log of up to 4 MiB. */
  readonly diskBytes: number
}

const voters = ['a', 'b', 'c']
/** The long timeout lets a run outlast the stalls of a busy machine. */
const options = { voters, layers: { quorum: { timeoutMs: 20_000 } } }
/** Time for the voters to bootstrap, and later to delete the last names. */
const settleMs = 5_000

/** Acquires and releases distinct locks on three new voters, and measures what is left. */
export async function measureNames(names: number): Promise<Footprint> {
  const program = join(import.meta.dirname, 'voter-process.ts')
  await using harness = new ProcessHarness<VoterOrder>(program)
  const { directory } = harness
  const flags = [...packageFlags, '--expose-gc']
  const nodes = voters.map((id) => harness.spawn(id, [id, directory, options], { flags }))
  const largest = async (order: 'stored' | 'memory'): Promise<number> =>
    Math.max(...(await harness.askAll({ order })).map(Number))
  await harness.ready()
  await setTimeout(settleMs)
  const startMs = performance.now()
  await nodes.at(-1)?.ask({ order: 'lock', from: 0, to: names })
  const locksPerSecond = Math.round((names * 1_000) / (performance.now() - startMs))
  await setTimeout(settleMs)
  const [stored, heapBytes] = [await largest('stored'), await largest('memory')]
  await harness.stopAll({ order: 'close' })
  const sizes = voters.map((id) => statSync(join(directory, id, 'votes.db')).size)
  return { names, locksPerSecond, stored, heapBytes, diskBytes: Math.max(...sizes) }
}
