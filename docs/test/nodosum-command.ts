import { writeFileSync } from 'node:fs'
import { nodosum } from '../../apps/cli/test/in-process.ts'

export interface Output {
  /** The command produced a result, even if it is a warning or critical. */
  readonly isDone: boolean
  readonly text: string
}

/** Runs the `nodosum` CLI in-process, which is about 50 times faster than spawning it. */
export async function output(words: string): Promise<Output> {
  // Shorten profiling for the test.
  const quick = words.replace(/^profile (.*?)( --seconds \d+)?$/, 'profile $1 --seconds 0.2')
  const { code, stdout, stderr } = await nodosum(quick.split(' '), process.env)
  // 1 is a warning, and 2 is critical.
  return { isDone: code <= 2, text: stdout + stderr }
}

/** Creates certificates and a gossip key as the production guide describes. */
export async function issueKeys(): Promise<void> {
  await output('cert init')
  await output('cert issue shop-1 shop-2 shop-3 shop-4 --cluster shop')
  writeFileSync('certs/gossip.key', (await output('keys generate')).text)
}
