import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { validate } from 'dockerfile-utils'
import { describe, expect, it } from 'vitest'
import { requirePrograms } from '../../tools/test-support/src/system-programs.ts'

const deploy = join(import.meta.dirname, '../deploy')

describe('the systemd unit', () => {
  const analyze = (...args: readonly string[]) =>
    spawnSync('systemd-analyze', [...args, join(deploy, 'systemd/shop.service')], {
      encoding: 'utf8',
    })

  it('passes systemd-analyze verify', () => {
    requirePrograms('systemd-analyze')
    // The unit's executable does not exist on this machine.
    const { stderr } = analyze('verify', '--man=no')
    const problems = stderr.split('\n').filter((line) => line.includes('shop.service'))
    expect(problems.filter((line) => !line.includes('not executable'))).toEqual([])
  })

  it('runs the program with few privileges', () => {
    requirePrograms('systemd-analyze')
    const { status, stdout } = analyze('security', '--offline=true', '--threshold=15')
    expect(stdout).toContain('Overall exposure level')
    expect(status, stdout).toBe(0)
  })
})

it.each(['Dockerfile', 'Dockerfile.alpine'])('%s passes the linter', (name) => {
  const problems = validate(readFileSync(join(deploy, name), 'utf8'))
  expect(problems.map(({ message }) => message)).toEqual([])
})
