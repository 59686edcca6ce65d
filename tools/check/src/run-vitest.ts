/** Runs Vitest as a stage. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mayRerun } from './rerun-rule.ts'
import type { FileResult, Results } from './results-reporter.ts'
import { isVerbose, type Outcome, run, stageTimeoutMs } from './stage.ts'
import { readWithHelpers } from './test-files.ts'

export const skipsForbidden: boolean = process.env.NODOSUM_NO_SKIP === '1'

/** More timeouts in one run are no accident. */
const rerunsMax = 3

export interface VitestRun {
  readonly flags?: readonly string[]
  /** Parts of the paths of the files to run. */
  readonly names?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly node?: string
  readonly cwd?: string
  /** The workspace whose Vitest the tests import. Default: this one. */
  readonly workspace?: string
  readonly timeoutMs?: number
  /** Whether a file that timed out runs once more, alone. */
  readonly reruns?: boolean
  /** The summary names the files that take longer. */
  readonly fileSecondsMax?: number
}

export async function runVitest(options: VitestRun): Promise<Outcome> {
  const { cwd = '.', reruns = false, fileSecondsMax = Number.POSITIVE_INFINITY } = options
  let { files, unhandled } = await runOnce(options)
  const notes = files
    .filter((file) => file.seconds > fileSecondsMax && !hasFailed(file))
    .map(({ path, seconds }) => `slow for its tier: ${path} took ${seconds.toFixed(0)} s`)
  const timedOut = files
    .filter(hasFailed)
    .filter((file) => mayRerun(file, readWithHelpers(join(cwd, file.path)).join('')))
  for (const first of reruns && timedOut.length <= rerunsMax ? timedOut : []) {
    const rerun = await runOnce({ ...options, names: [first.path] })
    const second = rerun.files.find(({ path }) => path === first.path) ?? first
    files = files.with(files.indexOf(first), second)
    unhandled = [...unhandled, ...rerun.unhandled]
    if (!hasFailed(second)) notes.push(...failureLines(first).map((line) => `flaky: ${line}`))
  }
  const failures = [...files.flatMap(failureLines), ...unhandled]
  const skipped = files.flatMap((file) => file.skipped)
  for (const [reason, { length }] of Map.groupBy(skipped.sort(), String)) {
    notes.push(`${length} skipped: ${reason}`)
  }
  return {
    passed: files.reduce((sum, { passed }) => sum + passed, 0),
    failed: failures.length + (skipsForbidden ? skipped.length : 0),
    notes: [...failures, ...notes],
  }
}

async function runOnce(options: VitestRun): Promise<Results> {
  const { node = 'node', flags = [], names = [], cwd = '.' } = options
  const { workspace = join(import.meta.dirname, '../../..') } = options
  const scratch = mkdtempSync(join(tmpdir(), 'nodosum-results-'))
  const file = join(scratch, 'results.json')
  const vitest = [
    join(workspace, 'node_modules/vitest/vitest.mjs'),
    'run',
    `--reporter=${isVerbose ? 'default' : 'minimal'}`,
    `--reporter=${join(import.meta.dirname, 'results-reporter.ts')}`,
  ]
  const { code, output } = await run(node, [...vitest, ...flags, ...names], {
    cwd,
    env: { ...options.env, TEST_RESULTS: file },
    quiet: !isVerbose,
    timeoutMs: options.timeoutMs ?? stageTimeoutMs,
  })
  if (code !== 0 && !isVerbose) process.stdout.write(output)
  const results: Results = existsSync(file)
    ? JSON.parse(readFileSync(file, 'utf8'))
    : { files: [], unhandled: ['Vitest ended without results'] }
  rmSync(scratch, { recursive: true, force: true })
  if (code === 0 || results.unhandled.length > 0 || results.files.some(hasFailed)) return results
  const cause = results.files.length === 0 ? 'no test file matches' : 'coverage may be too low'
  return { ...results, unhandled: [`Vitest failed without a failed test: ${cause}`] }
}

function hasFailed({ failures }: FileResult): boolean {
  return failures.length > 0
}

function failureLines({ path, failures }: FileResult): string[] {
  return failures.map(({ title, messages }) => `${path} > ${title}: ${messages[0]?.slice(0, 300)}`)
}
