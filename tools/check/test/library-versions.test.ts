// @module-tag ci
import { chmodSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { requireAbilities } from '../../test-support/src/system-programs.ts'
import { nestRelease, newestLibraries, runWithLibraries } from '../src/library-versions.ts'
import { fixtureTree } from './fixture-tree.ts'

const adapters = JSON.stringify({
  peerDependencies: { limited: '^2.4.0' },
  devDependencies: {
    '@nestjs/core': '12.7.0',
    limited: '2.4.0',
    old: 'npm:limited@1.0.0',
    nodosum: 'workspace:^',
  },
})

/** Its pnpm fails, and prints the settings and the manifests that it was given. */
function workspace(npm: string): string {
  requireAbilities('shell scripts as programs')
  const { root } = fixtureTree({
    'bin/npm': `#!/bin/sh\n${npm}\n`,
    'bin/pnpm': `#!/bin/sh
echo "age $pnpm_config_minimum_release_age" *.yaml
cat packages/adapters/package.json packages/store/clients/package.json | tr -d ' \\n'
exit 1\n`,
    'pnpm-lock.yaml': '',
    'pnpm-workspace.yaml': '',
    'packages/adapters/package.json': adapters,
    'packages/nodosum/package.json': '{}',
    'packages/observability/package.json': '{}',
    'packages/store/package.json': '{}',
    'tests/package.json': '{}',
    'packages/store/clients/package.json': '{ "dependencies": { "pg": "8.0.0" } }',
  })
  for (const name of ['npm', 'pnpm']) chmodSync(join(root, 'bin', name), 0o755)
  vi.stubEnv('PATH', `${join(root, 'bin')}${delimiter}${process.env.PATH}`)
  onTestFinished(() => void vi.unstubAllEnvs())
  return root
}

const registry = `case $2 in
  *@latest) echo '"13.0.0"';;
  *@^10) echo '["10.4.22", "10.4.9"]';;
  limited@^2.4.0) echo '["2.9.0", "2.10.0", "2.4.0"]';;
esac`

it.each([
  ['the newest libraries', newestLibraries, '13.0.0', '2.10.0', '13.0.0'],
  ['NestJS 10', nestRelease(10), '10.4.22', '2.4.0', '8.0.0'],
])('installs %s in a copy, and reports a failed install', async (_, run, nest, limited, pg) => {
  const root = workspace(registry)
  const failure = await runWithLibraries(root, run).catch(String)
  expect(failure).toContain('failed:\nage 0 pnpm-workspace.yaml\n')
  expect(failure).toContain(
    `{"@nestjs/core":"${nest}","limited":"${limited}","old":"npm:limited@1.0.0","nodosum":"workspace:^"}`,
  )
  expect(failure).toContain(`{"pg":"${pg}"}`)
  expect(readFileSync(join(root, 'packages/adapters/package.json'), 'utf8')).toBe(adapters)
})

it.each([
  [10, ['^10', '^10', '^10', '^4', '^3', undefined]],
  [11, ['^11', '^11', '^11', '^6', '^4', undefined]],
])('takes the modules that go with NestJS %i', (major, ranges) => {
  const names = ['platform-socket.io', 'websockets', 'terminus', 'schedule', 'config', 'throttler']
  expect(names.map((name) => nestRelease(major).wanted(`@nestjs/${name}`, undefined))).toEqual(
    ranges,
  )
})

it.each([
  ['echo "no network" >&2; exit 1', 'no network'],
  ['true', 'npm finds no version of @nestjs/core@^10'],
])('fails if npm runs `%s`', async (npm, problem) => {
  await expect(runWithLibraries(workspace(npm), nestRelease(10))).rejects.toThrow(problem)
})
