// @module-tag alone
/** Upgrades from releases before the last one. */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { type TransportKind, transportKinds } from '../../src/conformance/transports.ts'
import { runUpgrade } from '../../src/delivery/upgrade.ts'
import { buildRelease, firstRelease, releasedCommits } from '../../src/releases.ts'
import { testUpgrade } from './upgrade-case.ts'

let release = ''
beforeAll(() => {
  release = buildRelease(firstRelease)
}, 300_000)

testUpgrade(
  firstRelease,
  sized<readonly TransportKind[]>({ short: ['quic'], long: transportKinds }),
)
for (const commit of releasedCommits.slice(1, -1)) testUpgrade(commit, transportKinds)

describe('an incompatible release is detected', () => {
  /** Copies the built packages and applies one change. */
  function changed(file: string, from: string, to: string): string {
    const copy = mkdtempSync(join(tmpdir(), 'nodosum-release-'))
    onTestFinished(() => rmSync(copy, { recursive: true, force: true }))
    const options = { recursive: true, verbatimSymlinks: true }
    cpSync(join(release, 'packages'), join(copy, 'packages'), options)
    symlinkSync(join(release, 'node_modules'), join(copy, 'node_modules'))
    const path = join(copy, 'packages', file)
    const text = readFileSync(path, 'utf8')
    expect(text).toContain(from)
    writeFileSync(path, text.replace(from, to))
    return copy
  }

  it('when it uses a different protocol version', async () => {
    const to = changed('streams/dist/index.js', '{ min: 1, max: 1 }', '{ min: 2, max: 2 }')
    const { problems } = await runUpgrade({ from: release, to, transport: 'h2', nodes: 2 })
    expect(problems.join()).toContain('ERR_NODOSUM_VERSION_INCOMPATIBLE')
  })

  it('when it writes data that the other release cannot read', async () => {
    const to = changed('membership/dist/index.js', 'var version = 1;', 'var version = 2;')
    const { problems } = await runUpgrade({ from: release, to, transport: 'h2', nodes: 2 })
    expect(problems.join()).toContain('could not read its own data: n0/membership.newer')
  })
})
