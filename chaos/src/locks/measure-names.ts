import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { Child } from '../child.ts'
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
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-names-'))
  const program = join(import.meta.dirname, 'voter-process.ts')
  const flags = [...packageFlags, '--expose-gc']
  const nodes = voters.map(
    (id) => new Child<VoterOrder>(program, [id, directory, JSON.stringify(options)], { flags }),
  )
  const largest = async (order: 'stored' | 'memory'): Promise<number> =>
    Math.max(...(await Promise.all(nodes.map((node) => node.ask({ order })))).map(Number))
  try {
    await Promise.all(nodes.map((node) => node.ready))
    await setTimeout(settleMs)
    const startMs = performance.now()
    await nodes.at(-1)?.ask({ order: 'lock', from: 0, to: names })
    const locksPerSecond = Math.round((names * 1_000) / (performance.now() - startMs))
    await setTimeout(settleMs)
    const [stored, heapBytes] = [await largest('stored'), await largest('memory')]
    await Promise.all(nodes.map((node) => node.stop({ order: 'close' })))
    const sizes = voters.map((id) => statSync(join(directory, id, 'votes.db')).size)
    return { names, locksPerSecond, stored, heapBytes, diskBytes: Math.max(...sizes) }
  } finally {
    await Promise.all(nodes.map((node) => node.kill()))
    rmSync(directory, { recursive: true, force: true })
  }
}
