/**
 * Runs the fast tier, or with `--ci` or `--release` that tier. Further words select the stages of those two
 * tiers by name. Without a tier, they select test files by path.
 */
import { parseArgs } from 'node:util'
import './compile-cache.ts'
import { installSystemPackages } from './install-system-packages.ts'
import { runVitest } from './run-vitest.ts'
import { type Outcome, runStages, type Stage } from './stage.ts'
import { testFiles } from './test-files.ts'
import { tierStages } from './tier-stages.ts'

const { values, positionals: words } = parseArgs({
  options: { ci: { type: 'boolean' }, release: { type: 'boolean' } },
  allowPositionals: true,
})
const tier = (['release', 'ci'] as const).find((name) => values[name]) ?? 'fast'

function contains(text: string, word: string): boolean {
  return text.toLowerCase().includes(word.toLowerCase())
}

/** Their child processes load the sources, which saves the build. */
async function runNamedFiles(): Promise<Outcome> {
  const files = testFiles('.', 'all').filter(({ path }) =>
    words.some((word) => contains(path, word)),
  )
  await installSystemPackages(files.every(({ tier }) => tier === 'fast') ? 'fast' : 'ci')
  return runVitest({ names: words })
}

function selectStages(): readonly Stage[] {
  const all = tierStages[tier]
  if (words.length === 0) return all
  if (tier === 'fast') return [{ name: `tests of ${words.join(', ')}`, work: runNamedFiles }]
  const unknown = words.find((word) => !all.some(({ name }) => contains(name, word)))
  if (unknown === undefined) {
    return all.filter(({ name }) => name === 'build' || words.some((word) => contains(name, word)))
  }
  const notes = [`There is no such stage. Choose from: ${all.map(({ name }) => name).join(', ')}`]
  return [{ name: unknown, work: async () => ({ passed: 0, failed: 1, notes }) }]
}

const print = (line: string): void => void process.stdout.write(`${line}\n`)
const stages = selectStages()
print(`Stages: ${stages.map(({ name }) => name).join(', ')}`)
process.exitCode = (await runStages(stages, print)) ? 0 : 1
