import { spawnSync } from 'node:child_process'
import { chmodSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, it } from 'vitest'
import { requireAbilities } from '../../test-support/src/system-programs.ts'
import { runStages, type Stage } from '../src/stage.ts'
import { tierStages } from '../src/tier-stages.ts'
import { fixtureTree } from './fixture-tree.ts'

const passing = { name: 'last', work: async () => ({ passed: 3, failed: 0 }) }

async function summaryOf(...stages: Stage[]) {
  const lines: string[] = []
  const isOk = await runStages(stages, (line) => lines.push(line))
  return [isOk, ...lines.slice(lines.indexOf('') + 1)]
}

it('a stage that throws fails the run, and later stages still run', async () => {
  const broken = { name: 'first', work: () => Promise.reject(new Error('no disk')) }
  expect(await summaryOf(passing, passing)).toEqual([true, '6 passed, 0 failed'])
  expect(await summaryOf(broken, passing)).toEqual([
    false,
    'FAILED first',
    expect.stringContaining('no disk'),
    '3 passed, 1 failed',
  ])
})

it.each(Object.entries(tierStages))('failed static checks end the %s tier', async (_, [first]) => {
  const failing = { ...(first as Stage), work: async () => ({ passed: 0, failed: 1 }) }
  expect(await summaryOf(failing, passing)).toEqual([
    false,
    'FAILED static checks, so no later stage ran',
    '0 passed, 1 failed',
  ])
})

it.each([
  [['bare-patterns', 'no-such-name'], 'No test file has this in its path'],
  [['--release', 'coverage', 'no-such-name'], 'The stages are: static checks, build'],
])('%j runs nothing and fails', (args, problem) => {
  const { stdout, status } = spawnSync(
    process.execPath,
    ['tools/check/src/run-tests.ts', ...args],
    {
      cwd: join(import.meta.dirname, '../../..'),
      encoding: 'utf8',
    },
  )
  expect(stdout).toContain(`FAILED no-such-name\n${problem}`)
  expect(status).toBe(1)
})

it.each([
  ['echo "3 passed, 0 failed"', '3 passed, 0 failed', 0],
  ['echo "2 passed, 10 failed"; exit 1', '2 passed, 10 failed', 1],
  ['echo "3 passed, 0 failed"; exit 1', '0 passed, 1 failed', 1],
  ['echo crashed; exit 1', '0 passed, 1 failed', 1],
  ['true', '0 passed, 1 failed', 1],
])('after `%s`, .ci/run ends with "%s"', (command, lastLine, exitCode) => {
  requireAbilities('shell scripts as programs')
  const { root } = fixtureTree({
    npm: `#!/bin/sh\ncase "$NODOSUM_NO_SKIP $*" in '1 test '*--ci) ${command};; esac\n`,
  })
  chmodSync(join(root, 'npm'), 0o755)
  const { stdout, status } = spawnSync(join(import.meta.dirname, '../../../.ci/run'), {
    encoding: 'utf8',
    env: { PATH: `${root}${delimiter}${process.env.PATH}` },
  })
  expect([stdout.trimEnd().split('\n').at(-1), status]).toEqual([lastLine, exitCode])
})
