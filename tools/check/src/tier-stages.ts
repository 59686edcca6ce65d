/** The stages of each tier. CONTRIBUTING.md describes them. */
import { existsSync } from 'node:fs'
import { isInstalled } from '../../test-support/src/system-programs.ts'
import { isLongRun } from '../../test-support/src/test-mode.ts'
import { installSystemPackages } from './install-system-packages.ts'
import {
  type LibraryRun,
  nestRelease,
  newestLibraries,
  runWithLibraries,
} from './library-versions.ts'
import { installNewestPostgres, postgresTestFiles } from './newest-postgres.ts'
import { oldestNodeFilters } from './oldest-node.ts'
import { runVitest, skipsForbidden, type VitestRun } from './run-vitest.ts'
import { type Outcome, program, run, type Stage, stageTimeoutMs } from './stage.ts'
import type { Suite, Tier } from './test-files.ts'

const isWindows = process.platform === 'win32'

const isLinuxX64 = process.platform === 'linux' && process.arch === 'x64'

/** Other platforms skip the tests of QUIC or /proc, and would miss the coverage thresholds. */
const hasFullCoverage = isLinuxX64

function script(name: string, ...args: readonly string[]): Stage {
  return { name, work: () => program('node', ...args) }
}

function suite(name: Suite, options: VitestRun = {}): Stage {
  return { name: `${name} tests`, work: () => runVitest({ ...options, env: { TEST_SUITE: name } }) }
}

/** Skips a stage that needs signals and executable scripts, which Windows lacks. */
function unlessWindows(stage: Stage): Stage {
  const skipped = { passed: 0, failed: 0, notes: [`skipped on Windows: ${stage.name}`] }
  return isWindows ? { ...stage, work: async () => skipped } : stage
}

function check(...flags: readonly string[]): Stage {
  return { ...script('static checks', 'tools/check/src/check.ts', ...flags), isGate: true }
}

/** Installs the system packages, and builds what the child processes of later stages load. */
function setUp(tier: Tier): Stage {
  const work = async (): Promise<Outcome> => {
    const [built] = await Promise.all([
      tier === 'fast'
        ? program('node', 'tools/build/src/build-modules.ts', '--apps')
        : program('pnpm', '-r', '--workspace-concurrency=2', 'run', 'build'),
      installSystemPackages(tier),
    ])
    process.env.TEST_BUILT = '1'
    return built
  }
  return { name: tier === 'fast' ? 'module build' : 'build', work, isGate: true, isSetUp: true }
}

/** Users may run Node 26.0.0. tools/floor installs it as optional, because npm has none for Intel Macs. */
async function runOnOldestNode(): Promise<Outcome> {
  const node = `tools/floor/node_modules/node/bin/node${isWindows ? '.exe' : ''}`
  if (!existsSync(node)) {
    const notes = ['skipped the oldest Node: tools/floor has none for this platform']
    return { passed: 0, failed: skipsForbidden ? 1 : 0, notes }
  }
  return await runVitest({ node, names: oldestNodeFilters('.', isLongRun) })
}

/** The other stages use Debian's PostgreSQL, which is several releases older. */
async function runOnNewestPostgres(): Promise<Outcome> {
  if (!isInstalled('micromamba')) {
    const notes = ['skipped the newest PostgreSQL: micromamba not found']
    return { passed: 0, failed: skipsForbidden ? 1 : 0, notes }
  }
  using postgres = await installNewestPostgres()
  process.stdout.write(`${postgres.version}\n`)
  const env = { TEST_POSTGRES_BIN: postgres.programs }
  return await runVitest({ names: postgresTestFiles('.'), env })
}

/** Prints its cases, because a missing emulator skips one. */
async function runOnOtherPlatforms(): Promise<Outcome> {
  if (!isLinuxX64) return { passed: 0, failed: 0, notes: ['skipped platforms: it needs Linux x64'] }
  const args = ['tools/release/src/platforms.ts']
  const { code, output } = await run('node', args, { timeoutMs: stageTimeoutMs })
  const passed = output.match(/^ok /gm)?.length ?? 0
  return { passed, failed: code === 0 ? 0 : 1, notes: output.match(/^(skip|FAIL) .*/gm) ?? [] }
}

function libraries(name: string, options: LibraryRun): Stage {
  return unlessWindows({ name, work: () => runWithLibraries('.', options) })
}

const withoutReleaseTests = { flags: ['--tags-filter=!release'] }
const fast = { ...withoutReleaseTests, fileSecondsMax: 30 }
const buildRelease = unlessWindows(
  script('build of the last release', 'chaos/src/build-release.ts'),
)
const benchmarks = ['-C', 'nodosum-source', 'benchmarks/src/main.ts', '--brief', '--built']

export const tierStages: Readonly<Record<Tier, readonly Stage[]>> = {
  fast: [check('--quick'), setUp('fast'), suite('fast', fast)],
  ci: [
    check('--quick'),
    { ...check('--rest'), name: 'other static checks' },
    setUp('fast'),
    suite('fast', { ...fast, reruns: true }),
    setUp('ci'),
    buildRelease,
    suite('ci', { ...withoutReleaseTests, reruns: true }),
    unlessWindows(script('packed install', 'tools/release/src/packed-install.ts')),
  ],
  release: [
    check(),
    setUp('release'),
    script('sizes and licences', 'tools/check/src/check-contents.ts'),
    suite('coverage', { flags: hasFullCoverage ? ['--coverage'] : [] }),
    buildRelease,
    // It takes most of an hour on two idle cores.
    suite('long', { timeoutMs: 2 * stageTimeoutMs }),
    { name: 'oldest Node', work: runOnOldestNode },
    unlessWindows({ name: 'newest PostgreSQL', work: runOnNewestPostgres }),
    libraries('NestJS 10', nestRelease(10)),
    libraries('NestJS 11', nestRelease(11)),
    libraries('newest libraries', newestLibraries),
    unlessWindows(script('benchmark smoke test', ...benchmarks)),
    { name: 'platforms', work: runOnOtherPlatforms },
    unlessWindows(script('release rehearsal', 'tools/release/src/main.ts', '--built')),
  ],
}
