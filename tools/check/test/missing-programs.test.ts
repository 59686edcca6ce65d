import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { requireAbilities } from '../../test-support/src/system-programs.ts'

requireAbilities('shell scripts as programs')

const root = join(import.meta.dirname, '../../..')

/** Runs `npm test` on two test files, with only Node and the workspace's binaries on the PATH. */
function testWithoutSystemPrograms(noSkip: string): { status: number | null; end: string[] } {
  // Node's own folder may hold the other programs too.
  const bin = mkdtempSync(join(tmpdir(), 'nodosum-bin-'))
  onTestFinished(() => rmSync(bin, { recursive: true }))
  symlinkSync(process.execPath, join(bin, 'node'))
  const PATH = [bin, join(root, 'node_modules/.bin')].join(delimiter)
  const args = ['kubernetes-discovery', 'transport-h2/test/adapters/credentials']
  const { status, stdout } = spawnSync('node', ['tools/check/src/run-tests.ts', ...args], {
    cwd: root,
    encoding: 'utf8',
    env: { HOME: tmpdir(), PATH, NODOSUM_NO_SKIP: noSkip },
  })
  const lines = stdout.trimEnd().split('\n')
  return { status, end: lines.slice(lines.lastIndexOf('') + 1) }
}

describe('npm test where dnsmasq and openssl are missing', () => {
  it('passes, and reports what was skipped and how to install it', () => {
    expect(testWithoutSystemPrograms('')).toEqual({
      status: 0,
      end: [
        '4 skipped: dnsmasq not found; on Debian: apt-get install dnsmasq-base',
        '1 skipped: openssl not found; on Debian: apt-get install openssl',
        '6 passed, 0 failed',
      ],
    })
  })

  it('fails with the same report when skipping is forbidden', () => {
    const { status, end } = testWithoutSystemPrograms('1')
    expect(status).toBe(1)
    expect(end.at(-1)).toBe('6 passed, 5 failed')
    expect(end.join('\n')).toContain('dnsmasq not found; on Debian: apt-get install dnsmasq-base')
  })
})
