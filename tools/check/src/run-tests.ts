/** Runs a test tier, some of its stages, or some test files. */
import { resolve } from 'node:path'
import './compile-cache.ts'
import { installSystemPackages } from './install-system-packages.ts'
import { runVitest } from './run-vitest.ts'
import { type Outcome, runStages, type Stage } from './stage.ts'
import { type TestFile, testFiles } from './test-files.ts'
import { tierStages } from './tier-stages.ts'

const usage = `Usage: npm test                             the fast tier
       npm test -- NAME...                  the test files whose paths contain a name
       .ci/run [STAGE...]                   the CI tier
       npm run test:release [-- STAGE...]   the release tier`

const args = process.argv.slice(2)
const tier = (['release', 'ci'] as const).find((name) => args.includes(`--${name}`)) ?? 'fast'
const words = args.filter((word) => word !== `--${tier}`)

function contains(text: string, word: string): boolean {
  return text.toLowerCase().includes(word.toLowerCase())
}

function mistake(word: string, problem: string): Stage[] {
  return [{ name: word, work: async () => ({ passed: 0, failed: 1, notes: [problem, usage] }) }]
}

/** Their child processes load the sources, which saves the build. */
function selectFiles(): Stage[] {
  const all = testFiles('.', 'all')
  const matches = (word: string): TestFile[] =>
    all.filter(({ path }) => contains(path, word) || resolve(path).startsWith(resolve(word)))
  const unknown = words.find((word) => matches(word).length === 0)
  if (unknown !== undefined) return mistake(unknown, 'No test file has this in its path.')
  const work = async (): Promise<Outcome> => {
    const isFast = words.flatMap(matches).every((file) => file.tier === 'fast')
    await installSystemPackages(isFast ? 'fast' : 'ci')
    return runVitest({ names: words })
  }
  return [{ name: `tests of ${words.join(', ')}`, work }]
}

function selectStages(): readonly Stage[] {
  const all = tierStages[tier]
  if (words.length === 0) return all
  if (tier === 'fast') return selectFiles()
  const names = all.map(({ name }) => name)
  const unknown = words.find((word) => !names.some((name) => contains(name, word)))
  if (unknown !== undefined) return mistake(unknown, `The stages are: ${names.join(', ')}`)
  const isNamed = ({ name }: Stage): boolean => words.some((word) => contains(name, word))
  const last = all.findLastIndex(isNamed)
  return all.filter((stage, index) => isNamed(stage) || (stage.isSetUp && index < last))
}

const print = (line: string): void => void process.stdout.write(`${line}\n`)
const stages = selectStages()
print(`Stages: ${stages.map(({ name }) => name).join(', ')}`)
process.exitCode = (await runStages(stages, print)) ? 0 : 1
