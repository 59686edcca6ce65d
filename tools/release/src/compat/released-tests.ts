/** Runs test files of a released checkout with its own Vitest and configuration. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../../../check/src/stage.ts'
import type { Outcome } from './verdict.ts'

const timeoutMs = 3_600_000
const env = {
  // A skipped test proves nothing, so a missing system program is a failure that names it.
  NODOSUM_NO_SKIP: '1',
  // The release has no build of its own. Its child processes reach ours through the replaced sources.
  TEST_BUILT: '0',
  // The listed differences name the tests of the short forms.
  TEST_LONG: '0',
}

export async function runTests(
  checkout: string,
  files: readonly string[],
  maxWorkers: number,
): Promise<Outcome[]> {
  if (files.length === 0) return []
  const report = join(checkout, 'outcomes.jsonl')
  writeFileSync(report, '')
  const reporters = [[join(import.meta.dirname, 'outcome-reporter.ts'), { report }]]
  const changes = JSON.stringify({ maxWorkers, reporters })
  writeFileSync(
    join(checkout, 'compat.config.ts'),
    `import config from './vitest.config.ts'
const files = ${JSON.stringify(files)}
// Files share a worker only if they did so in the release.
const shared = config.test.projects?.find(({ test }) => test.isolate === false)?.test.include ?? []
const projects = [false, true].map((isolate) => {
  const include = files.filter((file) => shared.includes(file) !== isolate)
  return { extends: true, test: { name: isolate ? 'isolated' : 'unit', include, isolate } }
})
export default { ...config, test: { ...config.test, projects, ...${changes} } }`,
  )
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'compat.config.ts']
  await run('node', vitest, { cwd: checkout, timeoutMs, env })
  const lines = readFileSync(report, 'utf8').split('\n').slice(0, -1)
  const outcomes = lines.map((line) => JSON.parse(line) as Outcome)
  const failure = { line: null, message: 'Vitest ended without a result for this file' }
  const missing = files.filter((file) => !outcomes.some((outcome) => outcome.file === file))
  return [...outcomes, ...missing.map((file) => ({ file, title: 'the whole file', failure }))]
}
