/**
 * `npm test`: the static checks and the main suite, with coverage. `npm test -- NAME...` runs only the test
 * files, of either suite, whose paths contain one of the names.
 *
 * `npm run test:release`: the release suite, the oldest Node, the newest PostgreSQL, the released programs,
 * the packages and the benchmark smoke test.
 * `npm run test:release -- WORD...` runs only the stages whose names contain one of the words.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { isLongRun } from '../../test-support/src/test-mode.ts'
import { BackgroundProgram } from './background-program.ts'
import './compile-cache.ts'
import { isInstalled } from '../../test-support/src/system-programs.ts'
import { installSystemPackages } from './install-system-packages.ts'
import { installNewestPostgres, postgresTestFiles } from './newest-postgres.ts'
import { type Counts, program, run, type StageResult, stage } from './stage.ts'
import { oldestNodeFilters, type Suite, testProjects } from './test-suites.ts'
import { countTests, failures, skipReasons } from './vitest-report.ts'

const skipsForbidden = process.env.NODOSUM_NO_SKIP === '1'
const { values, positionals: names } = parseArgs({
  options: { release: { type: 'boolean', default: false } },
  allowPositionals: true,
})
const scratch = mkdtempSync(join(tmpdir(), 'nodosum-test-'))
/** Failures and remarks, repeated in the final summary. */
const notes: string[] = []
/** The number of skipped tests by reason. */
const skipped = new Map<string, number>()

/** A suite takes 10 to 15 minutes on two idle cores. This ends a hung one before the CI job times out. */
const testsTimeoutMs = 3_000_000

/** Other platforms skip the tests of QUIC or /proc, and would miss the coverage thresholds. */
const hasFullCoverage = process.platform === 'linux' && process.arch === 'x64'

const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=default', '--reporter=json']

async function runVitest(
  node: string,
  report: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Counts> {
  const { code } = await run(node, [...vitest, `--outputFile.json=${report}`, ...args], {
    timeoutMs: testsTimeoutMs,
    env,
  })
  const counts = countsOf(report)
  if (code === 0 || counts.failed > 0) return counts
  notes.push('vitest failed without a failed test: low coverage, or an error outside of a test')
  return { ...counts, failed: 1 }
}

function reportFile(name: string): string {
  return join(scratch, `${name}.json`)
}

function runSuite(suite: Suite, ...args: readonly string[]): Promise<Counts> {
  const projects = testProjects('.').filter((project) => project.suite === suite)
  const filters = projects.map(({ name }) => `--project=${name}`)
  return runVitest('node', reportFile(suite), [...filters, ...args])
}

async function build(): Promise<Counts> {
  const counts = await program('pnpm', ['-r', '--workspace-concurrency=2', 'run', 'build'])
  // The child processes of later stages load this build; see test-mode.ts.
  if (counts.failed === 0) process.env.TEST_BUILT = '1'
  return counts
}

/** Users may run Node 22.18; tools/floor installs it. */
async function runOnOldestNode(): Promise<Counts> {
  const node = `tools/floor/node_modules/node/bin/node${process.platform === 'win32' ? '.exe' : ''}`
  const { output } = await run(node, ['--version'], { quiet: true })
  process.stdout.write(`Node ${output.trim()}\n`)
  return runVitest(node, reportFile('oldest-node'), oldestNodeFilters('.', isLongRun))
}

/** The other stages use Debian's PostgreSQL, which is several releases older. */
async function runOnNewestPostgres(): Promise<Counts> {
  if (!isInstalled('micromamba')) {
    notes.push('skipped the newest PostgreSQL: micromamba not found')
    return { passed: 0, failed: skipsForbidden ? 1 : 0 }
  }
  using postgres = await installNewestPostgres()
  process.stdout.write(`${postgres.version}\n`)
  const env = { TEST_POSTGRES_BIN: postgres.programs }
  return await runVitest('node', reportFile('newest-postgres'), postgresTestFiles('.'), env)
}

function countsOf(report: string): Counts {
  if (!existsSync(report)) {
    notes.push('vitest ended without a report')
    return { passed: 0, failed: 1 }
  }
  const counts = countTests(report, skipsForbidden)
  for (const [reason, count] of skipReasons(report)) {
    skipped.set(reason, (skipped.get(reason) ?? 0) + count)
  }
  notes.push(...failures(report, process.cwd()))
  return counts
}

/** Checks that the suite's test files that docs/ cites have passed. A skipped test is not evidence. */
async function checkCitedTests(suite: Suite): Promise<Counts> {
  const args = ['tools/check/src/readiness.ts', '--suite', suite, '--report', reportFile(suite)]
  if (skipped.size === 0) return program('node', args)
  process.stdout.write('not checked, because tests were skipped\n')
  return { passed: 0, failed: 0 }
}

/** Skips a stage that needs signals and executable scripts, which Windows lacks. */
function unlessWindows(wanted: Stage): Stage {
  if (process.platform !== 'win32') return wanted
  const [name] = wanted
  const skip = async (): Promise<Counts> => {
    notes.push(`skipped on Windows: ${name}`)
    return { passed: 0, failed: 0 }
  }
  return [name, skip]
}

const source = ['-C', 'nodosum-source']
const check = new BackgroundProgram('node', ['tools/check/src/check.ts'])
const oldBuilds = new BackgroundProgram('node', ['chaos/src/build-releases.ts'])
const rehearsal = new BackgroundProgram('node', ['tools/release/src/main.ts', '--built'])
/** A selection of stages may omit the build. */
const built = names.length === 0 ? ['--built'] : []
const benchmarks = [...source, 'benchmarks/src/main.ts', '--brief', ...built]
const compat = ['tools/release/src/compat/main.ts', ...built, ...(isLongRun ? [] : ['--quick'])]
/** `beside` is the program of a later stage, which starts with this one if all stages run. */
type Stage = readonly [name: string, work: () => Promise<Counts>, beside?: BackgroundProgram]
const mainStages: readonly Stage[] = [
  [
    'tests, with coverage',
    () => runSuite('main', ...(hasFullCoverage ? ['--coverage'] : [])),
    check,
  ],
  ['check', () => check.finish()],
  ['cited tests', () => checkCitedTests('main')],
]
const releaseStages: readonly Stage[] = [
  ['build', build, oldBuilds],
  unlessWindows(['packages of the released commits', () => oldBuilds.finish()]),
  ['release suite', () => runSuite('release')],
  ['cited tests of the release suite', () => checkCitedTests('release')],
  ['oldest supported Node', runOnOldestNode],
  unlessWindows(['newest PostgreSQL', runOnNewestPostgres]),
  unlessWindows([
    'released programs',
    () => program('node', compat, { timeoutMs: testsTimeoutMs }),
  ]),
  ['sizes and licences of the build', () => program('node', ['tools/check/src/check-contents.ts'])],
  unlessWindows([
    'benchmark smoke test',
    () => program('node', benchmarks, { timeoutMs: 300_000 }),
    rehearsal,
  ]),
  // The previous stage installs their dependencies.
  unlessWindows([
    'types of the benchmarked peers',
    () => program('tsc', ['-p', 'benchmarks/peers/tsconfig.json']),
  ]),
  unlessWindows(['release rehearsal', () => rehearsal.finish()]),
]

function selectStages(): readonly Stage[] {
  if (names.length === 0) return values.release ? releaseStages : mainStages
  if (!values.release) {
    return [[`tests of ${names.join(', ')}`, () => runVitest('node', reportFile('named'), names)]]
  }
  const named = releaseStages.filter(([name]) => names.some((word) => name.includes(word)))
  if (named.length > 0) return named
  notes.push(`no such stage; choose from: ${releaseStages.map(([name]) => name).join(', ')}`)
  return [[names.join(', '), async () => ({ passed: 0, failed: 1 })]]
}

await installSystemPackages(skipsForbidden)
const results: StageResult[] = []
for (const [name, work, beside] of selectStages()) {
  if (names.length === 0) beside?.start()
  results.push(await stage(name, work))
}
rmSync(scratch, { recursive: true, force: true })

const passed = results.reduce((sum, result) => sum + result.passed, 0)
const failed = results.reduce((sum, result) => sum + result.failed, 0)
process.stdout.write('\n')
for (const { name, seconds, failed: bad } of results) {
  process.stdout.write(`${bad === 0 ? 'ok    ' : 'FAILED'} ${name} (${seconds.toFixed(1)} s)\n`)
}
for (const note of notes) process.stdout.write(`${note}\n`)
for (const [reason, count] of skipped) process.stdout.write(`${count} skipped: ${reason}\n`)
process.stdout.write(`${passed} passed, ${failed} failed\n`)
process.exitCode = failed === 0 ? 0 : 1
