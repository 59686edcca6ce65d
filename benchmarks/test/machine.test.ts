import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { libraryCommit, processorOf } from '../src/machine.ts'

it('rounds belong to the same code until a source or a dependency changes', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'nodosum-library-commit-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const settings = ['user.name=test', 'user.email=test@example.org', 'commit.gpgSign=false']
  const git = (...args: string[]) =>
    execFileSync('git', [...settings.flatMap((one) => ['-c', one]), ...args], {
      cwd,
      stdio: 'pipe',
    })
  const versionAfterAdding = (path: string) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true })
    writeFileSync(join(cwd, path), path)
    git('add', '.')
    git('commit', '-m', path)
    return libraryCommit(cwd)
  }
  git('init')

  const first = versionAfterAdding('packages/a/src/index.ts')
  expect(versionAfterAdding('packages/a/ARCHITECTURE.md')).toBe(first)
  expect(versionAfterAdding('packages/a/test/index.test.ts')).toBe(first)
  const later = ['packages/a/src/core/part.ts', 'packages/a/package.json', 'pnpm-lock.yaml']
  expect(new Set([first, ...later.map(versionAfterAdding)]).size).toBe(4)
})

it.each([
  [
    'AMD EPYC',
    'vendor_id\t: AuthenticAMD\ncpu family\t: 25\nmodel\t\t: 1\n',
    'AMD EPYC (family 25)',
  ],
  [
    'AMD EPYC',
    'vendor_id\t: AuthenticAMD\ncpu family\t: 26\nmodel\t\t: 2\n',
    'AMD EPYC (family 26)',
  ],
  ['AMD EPYC 7763', 'cpu family\t: 25\n', 'AMD EPYC 7763'],
  ['AMD EPYC', '', 'AMD EPYC'],
])('the processor %j with the details %j is named %j', (model, cpuinfo, name) => {
  expect(processorOf(model, cpuinfo)).toBe(name)
})
