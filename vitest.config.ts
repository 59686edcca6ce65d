import { readdirSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, sep } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { startRank, testProjects } from './tools/check/src/test-suites.ts'

const root = import.meta.dirname

const coverageMin = { lines: 90, functions: 90, statements: 90, branches: 85 }
/** Parts of these packages run only in worker threads, child processes or the release suite, which are not measured. */
const lowerCoverage: Readonly<Record<string, Partial<typeof coverageMin>>> = {
  store: { lines: 87, functions: 87, statements: 87, branches: 81 },
  workers: { branches: 78 },
}
/** Without these, the large packages would hide a gap in a small one. */
const packageThresholds = readdirSync(join(root, 'packages')).map((name) => [
  `packages/${name}/src/**`,
  { ...coverageMin, ...lowerCoverage[name] },
])

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId, project }: TestSpecification): number =>
      startRank(relative(root, moduleId).replaceAll(sep, '/'), project.name)
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

export default defineConfig({
  ssr: { resolve: { conditions: ['nodosum-source'] } },
  test: {
    runner: './tools/check/src/skipping-runner.ts',
    setupFiles: ['./tools/check/src/compile-cache.ts', './tools/check/src/reject-bare-patterns.ts'],
    // Mixed-release tests load 6894512, whose `openLane` throws while a connection closes. That
    // release cannot be fixed, so only this one error from its files is ignored.
    onUnhandledError: ({ message, stack = '' }) =>
      !(message.includes('is closing or closed') && /openLane .*releases.6894512/.test(stack)),
    // Tests poll for conditions, which takes long on a slow machine.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // Print whole values in failures, not `[ Array(1) ]`.
    chaiConfig: { truncateThreshold: 0 },
    // Many tests start whole clusters. With more workers, their nodes starve and suspect each other.
    maxWorkers: availableParallelism() + 1,
    sequence: { sequencer: LongestFirst },
    projects: testProjects(root).map(({ name, include, exclude }) => ({
      extends: true,
      test: {
        name,
        include,
        exclude,
        ...(name === 'unit' && { isolate: false }),
        ...(name === 'alone' && { maxWorkers: 1, sequence: { groupOrder: 1 } }),
      },
    })),
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      // Otherwise a failing test hides a missed threshold until the next run.
      reportOnFailure: true,
      thresholds: { ...coverageMin, ...Object.fromEntries(packageThresholds) },
    },
  },
})
