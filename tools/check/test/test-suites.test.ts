import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, sep } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { requireAbilities } from '../../test-support/src/system-programs.ts'
import { SourceTree } from '../src/source-tree.ts'
import { oldestNodeFilters, serialTests, suiteOf, testProjects } from '../src/test-suites.ts'

const root = join(import.meta.dirname, '../../..')
const testFiles = new SourceTree(root).files.filter((file) => file.endsWith('.test.ts'))

describe('the test suites', () => {
  it('run every test file exactly once, in the suite that its path selects', () => {
    const runs = testProjects(root).flatMap(({ suite, include, exclude }) =>
      globSync(include, { cwd: root, exclude }).map(
        (file) => `${file.replaceAll(sep, '/')} ${suite}`,
      ),
    )
    expect(runs.sort()).toEqual(testFiles.map((file) => `${file} ${suiteOf(file)}`).sort())
  })

  it('select the release suite by folder or by suffix', () => {
    expect(suiteOf('chaos/test/a.test.ts')).toBe('release')
    expect(suiteOf('packages/store/test/a.slow.test.ts')).toBe('release')
    expect(suiteOf('packages/store/test/a.test.ts')).toBe('main')
  })

  it('list no path that matches no test file', () => {
    const prefixes = [
      ...oldestNodeFilters(root, true),
      ...oldestNodeFilters(root, false),
      ...serialTests,
    ]
    expect(prefixes.filter((prefix) => !testFiles.some((file) => file.startsWith(prefix)))).toEqual(
      [],
    )
  })
})

describe('.ci/run', () => {
  const pass = 'echo "3 passed, 0 failed"'

  it.each([
    [pass, pass, '6 passed, 0 failed', 0],
    ['echo a.test.ts; echo "2 passed, 4 failed"; exit 1', pass, '5 passed, 4 failed', 1],
    [pass, 'echo crashed; exit 1', '3 passed, 1 failed', 1],
    [pass, `${pass}; exit 1`, '6 passed, 1 failed', 1],
    [pass, 'true', '3 passed, 1 failed', 1],
  ])('combines `%s` and `%s` into "%s"', (main, release, lastLine, exitCode) => {
    requireAbilities('shell scripts as programs')
    const folder = mkdtempSync(join(tmpdir(), 'nodosum-ci-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const npm = `#!/bin/sh\ncase "$NODOSUM_NO_SKIP $3" in '1 test') ${main};; '1 test:release') ${release};; esac\n`
    writeFileSync(join(folder, 'npm'), npm, { mode: 0o755 })
    const { stdout, status } = spawnSync(join(root, '.ci/run'), {
      encoding: 'utf8',
      env: { PATH: `${folder}${delimiter}${process.env.PATH}` },
    })
    expect([stdout.trimEnd().split('\n').at(-1), status]).toEqual([lastLine, exitCode])
    const summary = stdout.split('===').at(-1)
    expect(summary?.includes('a.test.ts')).toBe(main.includes('a.test.ts'))
  })
})
